# It uses every field.
results: results
roster: roster.csv
earlier: [last-year]
timeZone: Europe/Berlin
late: { percentPerDay: 10, days: 3, graceMinutes: 15, freeDays: 1 }
drafts: accept
labs:
  - lab: 00
    parts: [A, B]
    weight: 7.5
    points:
      A: { answer-is-told: 18 }
      B: { answered-once: 20 }
    release: 2026-10-12
    due: 2026-10-24 23:59
    solution: 2026-11-09
    answers: 2026-11-10
  - { lab: 01, parts: [A], weight: 5, release: 2026-10-26, due: 2026-11-08 23:59 }
  - { lab: 01, parts: [B], weight: 5, due: 2026-11-15 23:59 }
  - { lab: 04, weight: 0 }
marks:
  - { name: midterm, weight: 10, outOf: 60, file: midterm.csv }
contents: [00, 00b, 04, 01]
chapters:
  - { chapter: 00b, release: 2026-10-14, answers: 2026-11-11 }

# About 40 hours in ten weeks: the shortest path to a replicated key-value store.
# All hours are estimates. Copy this file to course.yaml, and change the dates. "Running a term" explains each field.

title: Distributed Systems # heads the site and the student copy
results: ../results        # grades and feedback; keep them out of the repository
timeZone: Europe/Berlin

late:
  percentPerDay: 10        # of the points earned, for each day or part of a day
  days: 3                  # later work earns nothing

labs:
  - lab: 00                # 1 hour
    weight: 3
    release: 2027-02-01
    due: 2027-02-07 23:59
    answers: 2027-02-11    # to the exercises in this lab's chapters of the notes

  - lab: 01                # 1 hour: only the logical clock, which prepares for Raft's terms
    parts: [A]
    weight: 3
    release: 2027-02-08
    due: 2027-02-14 23:59
    answers: 2027-02-18

  - lab: 05                # 10 hours
    weight: 18
    release: 2027-02-15
    due: 2027-02-28 23:59
    solution: 2027-03-04   # so that everyone can start lab 06 with a working election
    answers: 2027-03-04

  - lab: 06                # 28 hours
    weight: 36
    release: 2027-03-01
    due: 2027-04-11 23:59
    answers: 2027-04-15

# Supervised work is 40 % of the grade. Hold each lab's quiz (10 minutes) and exam (20 minutes) together, once its late
# days are over. `lockstep quiz` and `lockstep quiz --exam` write their files; if you move `results`, change these too.
# The challenge exams count only 10 % together, because their flaws are few and public, so a student could learn them by
# heart. A quiz has only three questions, so it counts little too.
marks:
  - { name: quiz 05, weight: 3, file: ../results/quiz-05/marks.csv }
  - { name: exam 05, weight: 5, file: ../results/exam-05/marks.csv }
  - { name: quiz 06, weight: 3, file: ../results/quiz-06/marks.csv }
  - { name: exam 06, weight: 5, file: ../results/exam-06/marks.csv }
  # You set this written exam, and enter its marks in this file. See "Supervised work" in the syllabus.
  - { name: final exam, weight: 24, outOf: 100, file: ../final-exam.csv }

# The chapters of the notes, in the order of the lectures. Add any of your own.
contents:
  [00, 00b, 01, 05, 00c, 06, 06b, 04, 01b, 02, 08b, 10, appendix, appendix-b]

chapters:                  # the other chapters have the dates of their labs
  - { chapter: 00c, release: 2027-02-22, answers: 2027-03-04 }
  - { chapter: 04, release: 2027-03-08, answers: 2027-03-18 }
  - { chapter: 01b, release: 2027-03-15, answers: 2027-03-25 }
  - { chapter: 02, release: 2027-03-22, answers: 2027-04-01 }
  - { chapter: 08b, release: 2027-03-29, answers: 2027-04-08 }
  - { chapter: 10, release: 2027-04-05, answers: 2027-04-15 }
  - { chapter: appendix, answers: 2027-02-18 }

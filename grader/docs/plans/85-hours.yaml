# About 85 hours in sixteen weeks: the plan for 70 hours, followed by a sharded store that students design themselves.
# All hours are estimates. Copy this file to course.yaml, and change the dates. "Running a term" explains each field.

title: Distributed Systems # heads the site and the student copy
results: ../results        # grades and feedback; keep them out of the repository
timeZone: America/New_York

late:
  percentPerDay: 10        # of the points earned, for each day or part of a day
  days: 3                  # later work earns nothing
  graceMinutes: 15

labs:
  - lab: 00                # 1 hour
    weight: 1
    release: 2027-01-25
    due: 2027-01-31 23:59
    answers: 2027-02-04    # to the exercises in this lab's chapters of the notes

  - lab: 01                # 5 hours, without vector clocks and physical clocks
    parts: [A, B]
    weight: 4
    release: 2027-02-01
    due: 2027-02-07 23:59
    answers: 2027-02-11

  - lab: 02                # 15 hours
    weight: 9
    release: 2027-02-08
    due: 2027-02-28 23:59
    answers: 2027-03-04

  - lab: 04                # 12 hours
    weight: 9
    release: 2027-03-01
    due: 2027-03-14 23:59
    answers: 2027-03-18

  - lab: 05                # 10 hours
    weight: 7
    release: 2027-03-15
    due: 2027-03-28 23:59
    solution: 2027-04-01   # so that everyone can start lab 06 with a working election
    answers: 2027-04-01

  - lab: 06                # 28 hours
    weight: 18
    release: 2027-03-29
    due: 2027-05-02 23:59
    answers: 2027-05-06

  - lab: 10                # 15 hours; only its bonus part needs a working lab 06
    weight: 12
    release: 2027-05-03
    due: 2027-05-16 23:59
    answers: 2027-05-20

# Supervised work is 40 % of the grade. Hold each lab's quiz (10 minutes) and exam (20 minutes) together, once its late
# days are over. `lockstep quiz` and `lockstep quiz --exam` write their files; if you move `results`, change these too.
# The challenge exams count only 10 % together, because their flaws are few and public, so a student could learn them by
# heart. A quiz has only three questions, so it counts little too.
marks:
  - { name: quiz 02, weight: 2, file: ../results/quiz-02/marks.csv }
  - { name: exam 02, weight: 2, file: ../results/exam-02/marks.csv }
  - { name: quiz 04, weight: 2, file: ../results/quiz-04/marks.csv }
  - { name: exam 04, weight: 3, file: ../results/exam-04/marks.csv }
  - { name: quiz 05, weight: 2, file: ../results/quiz-05/marks.csv }
  - { name: exam 05, weight: 2, file: ../results/exam-05/marks.csv }
  - { name: quiz 06, weight: 2, file: ../results/quiz-06/marks.csv }
  - { name: exam 06, weight: 3, file: ../results/exam-06/marks.csv }
  # You set this written exam, and enter its marks in this file. See "Supervised work" in the syllabus.
  - { name: final exam, weight: 12, outOf: 100, file: ../final-exam.csv }
  # You write this file. See "The oral defence of lab 10" in the teacher's guide.
  - { name: defence 10, weight: 10, outOf: 15, file: ../defence-10.csv }

# The chapters of the notes, in the order of the lectures. Add any of your own.
contents:
  [00, 00b, 01, 02, 00c, 01b, 04, 03, 05, 06, 06b, 07, 07b, 08, 08b, 08c, 09, 09b, 10, appendix, appendix-b]

chapters:                  # the other chapters have the dates of their labs
  - { chapter: 00c, release: 2027-02-15, answers: 2027-02-25 }
  - { chapter: 01b, release: 2027-02-22, answers: 2027-03-04 }
  - { chapter: 03, release: 2027-03-08, answers: 2027-03-18 }
  - { chapter: 05, release: 2027-03-08 }
  - { chapter: 06, release: 2027-03-15 }
  - { chapter: 06b, release: 2027-03-22 }
  - { chapter: 07, release: 2027-03-29, answers: 2027-04-08 }
  - { chapter: 07b, release: 2027-03-29, answers: 2027-04-08 }
  - { chapter: 08, release: 2027-04-05, answers: 2027-04-15 }
  - { chapter: 08b, release: 2027-04-05, answers: 2027-04-22 }
  - { chapter: 08c, release: 2027-04-12, answers: 2027-04-22 }
  - { chapter: 09, release: 2027-04-19, answers: 2027-04-29 }
  - { chapter: 09b, release: 2027-04-19, answers: 2027-04-29 }
  - { chapter: 10, release: 2027-04-26 }
  - { chapter: appendix, answers: 2027-02-11 }

# About 40 hours in ten weeks: the shortest path to a replicated key-value store.
# Copy this file to course.yaml at the top of the course, and change the dates. The teacher's guide explains each field.

results: ../results        # grades and feedback; keep them out of the repository
timeZone: Europe/Berlin

late:
  percentPerDay: 10        # of the points earned, for each day or part of a day
  days: 3                  # later work earns nothing

labs:
  - lab: 00                # 1 hour
    weight: 5
    release: 2027-02-01
    due: 2027-02-07 23:59
    answers: 2027-02-11    # to the exercises in this lab's chapter of the notes

  - lab: 01                # 1 hour: only the logical clock, which prepares for Raft's terms
    parts: [A]
    weight: 5
    release: 2027-02-08
    due: 2027-02-14 23:59
    answers: 2027-02-18

  - lab: 05                # 10 hours
    weight: 30
    release: 2027-02-15
    due: 2027-02-28 23:59
    solution: 2027-03-04   # so that everyone can start lab 06 with a working election
    answers: 2027-03-04

  - lab: 06                # 28 hours
    weight: 60
    release: 2027-03-01
    due: 2027-04-11 23:59
    answers: 2027-04-15

/** The code that `npm run test:mutation` mutates: what decides a grade, keeps work or keeps a secret. */

/** One run of Stryker, after which its results are saved. Paths are relative to grader/. */
export interface Batch {
  readonly files: readonly string[];
  /** Kit tests that call this code in their own process. They run in this order, so put the fastest first. */
  readonly tests: readonly string[];
}

/** Each area has a score of its own. */
export const areas: Readonly<Record<string, Readonly<Record<string, Batch>>>> = {
  points: {
    score: {
      files: ['grading/judge/lab/score.ts', 'grading/judge/lab/own-nodes.ts'],
      tests: ['grading/judge/lab/score.test.ts'],
    },
    verdicts: {
      files: [
        'grading/judge/verdict.ts',
        'grading/judge/runs/tally.ts',
        'grading/judge/lab/cut-short.ts',
        'grading/course/rules-of.ts',
      ],
      tests: ['grading/course/rules-of.test.ts', 'grading/judge/verdict.test.ts', 'grading/judge/runs/tally.test.ts'],
    },
    runs: {
      files: ['grading/judge/kinds/metrics.ts', 'grading/judge/lab/reliance.ts', 'grading/judge/lab/extra-runs.ts'],
      tests: [
        'grading/judge/kinds/metrics.test.ts',
        'grading/judge/lab/reliance.test.ts',
        'grading/judge/lab/extra-runs.test.ts',
      ],
    },
    results: {
      files: ['teacher/class/results/result.ts'],
      tests: ['teacher/class/results/result.test.ts'],
    },
    grades: {
      files: [
        'teacher/class/gradebook/grade.ts',
        'teacher/class/gradebook/adjustments.ts',
        'teacher/class/gradebook/read-adjustments.ts',
        'teacher/class/gradebook/marks.ts',
      ],
      tests: [
        'teacher/class/gradebook/grade-of.test.ts',
        'teacher/class/gradebook/adjustments.test.ts',
        'teacher/class/gradebook/marks.test.ts',
      ],
    },
    term: {
      files: [
        'teacher/class/gradebook/term.ts',
        'teacher/class/gradebook/term-table.ts',
        'teacher/class/results/exports.ts',
      ],
      tests: ['teacher/class/results/exports.test.ts', 'teacher/class/gradebook/term-of.test.ts'],
    },
    exam: {
      files: ['teacher/class/exam/mark-answers.ts', 'teacher/class/exam/marks-table.ts'],
      tests: ['teacher/class/exam/mark-answers.test.ts', 'teacher/class/exam/marks-table.test.ts'],
    },
    marking: {
      files: ['teacher/class/marking/edit-marks.ts', 'teacher/class/marking/marks-sheet.ts'],
      tests: ['teacher/desk/marking.test.ts'],
    },
  },
  owners: {
    names: {
      files: [
        'teacher/class/submissions/owners.ts',
        'teacher/class/submissions/names.ts',
        'teacher/class/roster/roster.ts',
        'teacher/class/exam/hand-ins.ts',
      ],
      tests: [
        'teacher/class/roster/roster.test.ts',
        'teacher/class/exam/hand-ins.test.ts',
        'teacher/class/submissions/names.test.ts',
        'teacher/class/submissions/owners-on.test.ts',
      ],
    },
    rosters: {
      files: [
        'teacher/class/roster/read-roster.ts',
        'teacher/class/roster/canvas.ts',
        'teacher/class/roster/moodle.ts',
        'teacher/class/csv.ts',
      ],
      tests: ['teacher/class/roster/read-roster.test.ts'],
    },
    uploads: {
      files: ['grading/work/versions.ts', 'grading/work/uploaded-files.ts', 'teacher/class/submissions/batch.ts'],
      tests: ['grading/work/versions.test.ts', 'teacher/class/submissions/batch.test.ts'],
    },
    layouts: {
      files: ['teacher/class/submissions/layouts.ts'],
      tests: ['teacher/class/submissions/layouts.test.ts'],
    },
    submissions: {
      files: ['teacher/class/submissions/attempts.ts', 'teacher/class/submissions/submission.ts'],
      tests: ['teacher/class/submissions/submission.test.ts'],
    },
  },
  lateness: {
    penalties: {
      files: [
        'teacher/class/gradebook/lateness.ts',
        'teacher/course/time.ts',
        'teacher/course/late-policy.ts',
        'teacher/class/roster/moodle-time.ts',
      ],
      tests: [
        'teacher/course/time.test.ts',
        'teacher/course/late-policy.test.ts',
        'teacher/class/gradebook/lateness.test.ts',
        'teacher/class/roster/moodle-time.test.ts',
      ],
    },
    'course-file': {
      files: ['teacher/course/course-file.ts', 'teacher/course/assignments.ts', 'teacher/course/period.ts'],
      tests: ['teacher/course/assignments.test.ts'],
    },
    'free-days': {
      files: ['teacher/class/gradebook/people.ts'],
      tests: ['teacher/class/gradebook/people.test.ts'],
    },
  },
  'saved-work': {
    records: {
      files: [
        'teacher/class/records/store.ts',
        'teacher/class/records/format.ts',
        'teacher/class/records/durable.ts',
        'teacher/class/records/traces.ts',
        'teacher/class/results/own-files.ts',
        'teacher/class/gradebook/record.ts',
        'teacher/class/gradebook/revisions.ts',
      ],
      tests: [
        'teacher/class/gradebook/record.test.ts',
        'teacher/class/records/recovery.test.ts',
        'teacher/class/results/own-files.test.ts',
      ],
    },
    locks: {
      files: ['teacher/class/records/lock.ts'],
      tests: ['teacher/class/records/lock.test.ts'],
    },
    desk: {
      files: ['teacher/class/gradebook/edit-adjustments.ts'],
      tests: ['teacher/desk/desk.test.ts'],
    },
    writes: {
      files: ['grading/loader/save.ts', 'student/update/write-steps.mjs'],
      tests: ['student/update/write-steps.test.ts', 'grading/loader/save-faults.test.ts'],
    },
    updates: {
      files: ['student/update/update.ts', 'grading/work/merge.ts', 'grading/work/carry-plan.ts'],
      tests: ['grading/work/merge.test.ts', 'grading/work/carry-plan.test.ts', 'student/update/plans.test.ts'],
    },
    browser: {
      files: ['web/editor/work.ts', 'web/editor/store.ts'],
      tests: ['web/editor/store.test.ts', 'web/editor/work.test.ts', 'web/editor/course-backup.test.ts'],
    },
  },
  withheld: {
    releases: {
      files: [
        'teacher/class/results/withheld.ts',
        'teacher/class/grading/seeds.ts',
        'teacher/class/gradebook/released.ts',
        'grading/judge/lab/official.ts',
      ],
      tests: ['teacher/class/results/withheld.test.ts', 'teacher/class/gradebook/released.test.ts'],
    },
    site: {
      files: ['teacher/site/leaks.ts', 'teacher/site/edition.ts'],
      tests: ['teacher/site/leaks.test.ts', 'teacher/site/edition.test.ts'],
    },
    handout: {
      files: ['teacher/handout/canaries.ts', 'teacher/handout/contents.ts'],
      tests: ['teacher/handout/canaries.test.ts', 'teacher/handout/course-files.test.ts'],
    },
    'class-page': {
      files: ['teacher/class/results/anonymous.ts'],
      tests: ['teacher/class/results/anonymous.test.ts'],
    },
  },
};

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
      files: ['grading/judge/lab/score.ts'],
      tests: ['grading/judge/lab/score.test.ts'],
    },
    verdicts: {
      files: [
        'grading/judge/verdict.ts',
        'grading/judge/runs/tally.ts',
        'grading/judge/lab/cut-short.ts',
        'grading/course/rules-of.ts',
      ],
      tests: ['grading/judge/runs/tally.test.ts', 'grading/judge/lab/score.test.ts'],
    },
    grades: {
      files: [
        'teacher/class/gradebook/grade.ts',
        'teacher/class/gradebook/adjustments.ts',
        'teacher/class/gradebook/read-adjustments.ts',
        'teacher/class/gradebook/marks.ts',
      ],
      tests: [
        'teacher/class/gradebook/grade.test.ts',
        'teacher/class/gradebook/term.test.ts',
        'teacher/class/gradebook/exports.test.ts',
        'teacher/class/exam/exam.test.ts',
      ],
    },
    term: {
      files: ['teacher/class/gradebook/term.ts', 'teacher/class/results/exports.ts'],
      tests: [
        'teacher/class/gradebook/grade.test.ts',
        'teacher/class/gradebook/term.test.ts',
        'teacher/class/gradebook/exports.test.ts',
        'teacher/class/gradebook/commands.test.ts',
      ],
    },
    exam: {
      files: ['teacher/class/exam/mark-answers.ts', 'teacher/class/exam/marks-table.ts'],
      tests: ['teacher/class/exam/exam.test.ts'],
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
        'teacher/class/submissions/owners.test.ts',
        'teacher/class/submissions/collect.test.ts',
        'teacher/class/exam/exam.test.ts',
        'teacher/class/gradebook/uploads.test.ts',
      ],
    },
    layouts: {
      files: ['teacher/class/submissions/layouts.ts'],
      tests: [
        'teacher/class/submissions/collect.test.ts',
        'teacher/class/submissions/owners.test.ts',
        'teacher/class/gradebook/uploads.test.ts',
      ],
    },
    submissions: {
      files: ['teacher/class/submissions/attempts.ts', 'teacher/class/submissions/submission.ts'],
      tests: [
        'teacher/class/submissions/collect.test.ts',
        'teacher/class/submissions/owners.test.ts',
        'teacher/class/gradebook/uploads.test.ts',
      ],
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
        'teacher/class/gradebook/lateness.test.ts',
        'teacher/class/gradebook/grade.test.ts',
        'teacher/class/gradebook/term.test.ts',
        'teacher/class/gradebook/commands.test.ts',
        'teacher/class/roster/read-roster.test.ts',
        'teacher/course/course-file.test.ts',
      ],
    },
    'free-days': {
      files: ['teacher/class/gradebook/people.ts'],
      tests: [
        'teacher/class/gradebook/term.test.ts',
        'teacher/class/gradebook/grade.test.ts',
        'teacher/class/submissions/owners.test.ts',
      ],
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
      tests: ['teacher/class/records/store.test.ts', 'teacher/class/gradebook/commands.test.ts'],
    },
    updates: {
      files: ['student/update/update.ts', 'grading/work/merge.ts', 'grading/work/carry-plan.ts'],
      tests: ['student/update/update.test.ts', 'web/editor/work.test.ts'],
    },
    browser: {
      files: ['web/editor/work.ts', 'web/editor/store.ts'],
      tests: ['web/editor/work.test.ts', 'web/editor/course-backup.test.ts'],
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
      tests: [
        'teacher/class/grading/seeds.test.ts',
        'teacher/class/gradebook/commands.test.ts',
        'teacher/course/course-file.test.ts',
      ],
    },
    handout: {
      files: ['teacher/handout/canaries.ts', 'teacher/handout/contents.ts'],
      tests: ['teacher/handout/contents.test.ts'],
    },
    'class-page': {
      files: ['teacher/class/results/anonymous.ts'],
      tests: ['teacher/class/results/class-page.test.ts'],
    },
  },
};

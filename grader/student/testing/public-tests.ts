/**
 * `#editor`: runs a lab's public tests in the editor's test runner (`npx vitest labs/01`), in a guest process as usual.
 */
import { afterAll, beforeAll, describe, test } from 'vitest';
import type { GradeOutcome, Judge } from '../../grading/judge/api.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { withParts } from '../../grading/loader/student-copy.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { renderFailure } from '../../views/reports/text.ts';

/** Declares one test for each public test of the lab. */
export async function editorTests(lab: string): Promise<void> {
  const manifest = withParts(loadManifest(lab));
  const suite = await loadSuite(lab);
  describe(manifest.title, () => {
    let judge: Judge;
    beforeAll(() => {
      judge = openJudge({ warm: true });
    });
    afterAll(() => judge.close());
    for (const part of manifest.parts) {
      describe(`Part ${part.id}: ${part.title}`, () => {
        for (const { id, title } of suite.public.filter((it) => it.part === part.id)) {
          test(title, async () => {
            const program = readProgram(lab, { kind: 'handed-in' });
            const outcome = await judge.grade({ lab, program, test: id, seeds: 50 });
            const text = failureText(outcome);
            if (text !== undefined) fail(text);
          });
        }
      });
    }
  });
}

/** Omits the stack trace, which would show the grader's code below the student's failure. */
function fail(text: string): never {
  throw Object.assign(new Error(`\n${text}`), { name: 'Failed', stack: '' });
}

/** Undefined if the test passed. */
function failureText(outcome: GradeOutcome): string | undefined {
  switch (outcome.kind) {
    case 'graded': {
      const [result] = outcome.report.tests;
      if (result === undefined) return 'the test did not run';
      if (result.verdict === 'passed') return undefined;
      if (result.verdict === 'rejected') return renderProblems(outcome.report.problems);
      const [failure] = outcome.report.failures;
      return failure === undefined ? (result.because ?? result.verdict) : renderFailure(failure);
    }
    case 'course-bug':
      return `This is a mistake in the course, not in your program: ${outcome.text}`;
    case 'interrupted':
      return 'interrupted';
    default:
      return outcome satisfies never;
  }
}

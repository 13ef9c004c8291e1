/**
 * `#editor`: runs a lab's public tests in the editor's test runner (`npx vitest labs/01`), in a guest process as usual.
 */
import { afterAll, beforeAll, describe, test } from 'vitest';
import type { GradeOutcome, Judge } from '#grading';
import { loadManifest, loadSuite, openJudge, readProgram, withParts } from '#grading';
import { renderCounterexample, renderFailure, renderProblems } from '#views';
import { buildFor, loadLab, type PlayedRun } from '../playground/index.ts';

/** Declares one test for each public test of the lab. */
export async function editorTests(lab: string): Promise<void> {
  const manifest = withParts(loadManifest(lab));
  const suite = await loadSuite(lab);
  describe(`${manifest.title}`, () => {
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
            const text = textOf(outcome);
            if (text !== 'passed') fail(text);
          });
        }
      });
    }
  });
}

/** Declares a test that repeats a run from the playground with the student's current program, in this process. */
export function playedTest(lab: string, title: string, run: PlayedRun): void {
  test(title, async ({ annotate }) => {
    const loaded = await loadLab(loadManifest(lab), run.test);
    const { built, problems } = await buildFor(loaded, readProgram(lab, { kind: 'handed-in' }));
    if (problems.length > 0) fail(renderProblems(problems));
    const session = loaded.playground.open(run, built);
    session.finish();
    const counterexample = session.counterexample();
    if (counterexample !== null) fail(renderCounterexample(counterexample));
    const { skipped } = session.frame();
    if (skipped > 0) await annotate(`${skipped} of the actions found no such message or timer this time.`, 'warning');
  });
}

/** Omits the stack trace, which would show the grader's code below the student's failure. */
function fail(text: string): never {
  throw Object.assign(new Error(`\n${text}`), { name: 'Failed', stack: '' });
}

function textOf(outcome: GradeOutcome): string {
  switch (outcome.kind) {
    case 'graded': {
      const [result] = outcome.report.tests;
      if (result?.verdict === 'rejected') return renderProblems(outcome.report.problems);
      if (result === undefined || result.verdict === 'passed')
        return result === undefined ? 'the test did not run' : 'passed';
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

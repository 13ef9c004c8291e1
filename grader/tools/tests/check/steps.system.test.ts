/** What `lockstep check` verifies about the steps of each lesson, without the rest of its work. */
import { expect, test } from 'vitest';
import { gradeLocally, labFolders, loadManifest, readProgram } from '#grading';
import { checkSteps, stepProblems } from '../../check/check-steps.ts';

test.for(labFolders())('the solution of %s, cut off after each step, reports the next one', async (lab) => {
  const problems = await stepProblems(lab);
  const cache = new Map();
  await checkSteps({
    manifest: loadManifest(lab),
    isFull: false,
    async grade(source, asked) {
      const outcome = await gradeLocally({ lab, program: readProgram(lab, source), ...asked }, { cache });
      return outcome.kind === 'graded' ? outcome.report : JSON.stringify(outcome);
    },
    say: (ok, text) => ok || problems.push(text),
  });
  expect(problems).toEqual([]);
});

/** A test that gets fewer runs or states than it needs has no verdict, and says so: the program is not to blame. */
import { expect, test } from 'vitest';
import { type ProgramSource, readProgram } from '../../loader/read-program.ts';
import type { GradeRequest } from '../api.ts';
import { gradeLocally } from '../workers/grade-locally.ts';

async function graded(
  lab: string,
  source: ProgramSource,
  more: Pick<GradeRequest, 'test' | 'states' | 'runs' | 'seed'>,
) {
  const outcome = await gradeLocally({ lab, program: readProgram(lab, source), ...more });
  const [result] = outcome.kind === 'graded' ? outcome.report.tests : [];
  if (result === undefined) throw new Error('not graded');
  return result;
}

const cost = (source: ProgramSource, more: Pick<GradeRequest, 'runs' | 'seed'>) =>
  graded('00-warm-up', source, { test: 'cost', ...more });
const wrong: ProgramSource = { kind: 'variant', id: 'ten-copies' };

test.each<[string, ProgramSource]>([
  ['correct', { kind: 'solution' }],
  ['wrong', wrong],
])('a statistical test with too few runs is not established when the program is %s', async (_, source) => {
  const some = await cost(source, { runs: 3 });
  expect(some).toMatchObject({
    verdict: 'not-established',
    why: 'cut-short',
    because: 'Only 3 of 100 runs were performed: too few to compare their mean.',
    runs: { tried: 3, failed: 0 },
    measured: null,
  });
  const because = 'Only 1 of 100 runs was performed: too few to compare their mean.';
  expect(await cost(source, { seed: 17 })).toMatchObject({ verdict: 'not-established', why: 'cut-short', because });
});

test('a statistical test never makes more runs than it needs', async () => {
  expect(await cost({ kind: 'solution' }, { runs: 1000 })).toMatchObject({ verdict: 'passed', runs: { tried: 100 } });
});

test('a statistical test that stops early on its own keeps its verdict', async () => {
  expect(await cost(wrong, { runs: 1000 })).toMatchObject({ verdict: 'violated', runs: { tried: 4 } });
});

test('a model check with too few states', async () => {
  const small = (source: ProgramSource, states: number) =>
    graded('01-lamport-clock', source, { test: 'two-ask-thrice', states });
  expect(await small({ kind: 'solution' }, 500)).toMatchObject({ verdict: 'not-established', why: 'cut-short' });
  const wrong = await small({ kind: 'variant', id: 'request-repeated-later' }, 30_000);
  expect(wrong).toMatchObject({ verdict: 'violated', why: null });
});

/** Runs in which lab 08's rules once accused a correct program. A quick run does not reach them. */
import { expect, test } from 'vitest';
import { gradeLocally, readProgram } from '#grading';

const lab = '08-redis';

test.for([
  ['announces two flags a tick apart', 'lazy', 'more-clusters', 5],
  ['adopts a configuration and stands in one handler', 'event-driven', 'more-sentinels', 15],
  ['is alone, and repeats an order in the handler in which it stands again', 'event-driven', 'more-sentinels', 89],
  ['refuses a vote, and then flags the master in the same handler', 'event-driven', 'interrupted-elections', 924],
] as const)('a node that %s is accepted', async ([, id, test, seed]) => {
  const outcome = await gradeLocally({ lab, program: readProgram(lab, { kind: 'alternative', id }), test, seed });
  expect(outcome).toMatchObject({ report: { failures: [], tests: [{ runs: { tried: 1, failed: 0 } }] } });
});

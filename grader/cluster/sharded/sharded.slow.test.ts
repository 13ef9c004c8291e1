/** Lab 10 under the nemesis, for long enough that the logs grow and that a wrong program shows. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { FaultSpan } from '../../views/reports/timeline.ts';
import { outputOf } from '../commands.fixture.ts';
import { solutionWith } from './sharded.fixture.ts';

const KILLS = 200;

/** How many processes were killed between the request for a move and its answer. */
function killsDuringMoves(faults: readonly FaultSpan[]): number {
  const isMovingAt = (time: number) => faults.some(({ kind, from, to }) => kind === 'move' && from < time && time < to);
  const kills = faults.filter(({ kind }) => kind === 'kill' || kind === 'poweroff');
  return kills.flatMap(({ from, nodes }) => (isMovingAt(from) ? nodes : [])).length;
}

test(`the solution survives ${KILLS} kills with moves under way`, async ({ annotate }) => {
  for (let kills = 0; kills < KILLS;) {
    const cwd = makeTempFolder();
    const output = await outputOf(cwd, 'cluster 10 --solution --nemesis 480');
    expect(output).toMatch(/^0 .*The history is strictly serializable/);
    const file = join(cwd, '.lockstep/cluster/sharded-store-solution-3-nemesis/history.json');
    kills += killsDuringMoves(JSON.parse(readFileSync(file, 'utf8')).faults);
    await annotate(`${/Transactions.*killed\)/.exec(output)}; so far ${kills} kills during a move`);
  }
});

test('the nemesis catches a store without read locks', async () => {
  const output = await outputOf(makeTempFolder(), 'cluster 10 --variant no-read-locks --nemesis 60');
  expect(output).toMatch(/^1 .*The history is not strictly serializable/);
});

test.for([
  ['transaction', 'aborted', 'did not commit a transaction'],
  ['move', 'refused', 'did not move shard a'],
  ['move', 'moved', 'did not serve shard a only at its new owner'],
] as const)('the nemesis catches a store that ignores every %s, and answers %s', async ([type, answer, why]) => {
  const cwd = solutionWith(
    `if (request.type === '${type}') return this.output({ type: '${answer}', id: request.id });`,
  );
  expect(await outputOf(cwd, 'cluster 10 --path . --servers 1 --nemesis 2')).toMatch(RegExp(`^1 .*${why}`));
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { outputOf } from '../commands.fixture.ts';

/** Runs the experiment, and resolves to whether each row of the partition's table lost a write. */
async function runExperiment(cwd: string) {
  const printed = await outputOf(cwd, 'cluster 08 --solution --experiment');
  const [, table = '', path = ''] = /^0 .*The master is cut off .*? p99 (.*) Page: (\S+)/.exec(printed) ?? [];
  const rows = [...table.matchAll(/(\S.*?) [\d,]+ ([\d,]+) [\d.]+ s [\d.]+ ms [\d.]+ ms/g)];
  const losses = rows.map(([, name = '', lost]) => [name.replace(/\w+ \d[\d.]+/, 'Real'), lost !== '0']);
  return { printed, path, hasLost: Object.fromEntries(losses) };
}

test('in a partition, both Redis stores lose writes unless the client waits, and Raft loses none', {
  timeout: 300_000,
}, async () => {
  const cwd = makeTempFolder();
  const safeRows = { 'Our Redis + WAIT': false, 'Real + WAIT': false, 'Our Raft': false };
  let run = await runExperiment(cwd);
  expect(run.hasLost, run.printed).toMatchObject(safeRows);
  // After a split vote among the sentinels, the partition heals before the next election, and nothing is lost.
  if (!run.hasLost['Our Redis'] || !run.hasLost.Real) run = await runExperiment(cwd);
  expect(run.hasLost, run.printed).toEqual({ ...safeRows, 'Our Redis': true, Real: true });
  expect(readFileSync(join(cwd, run.path), 'utf8').match(/<svg/g)).toHaveLength(10);
});

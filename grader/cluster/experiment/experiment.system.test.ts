import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { outputOf } from '../commands.fixture.ts';

test('in a partition, both Redis stores lose writes unless the client waits, and Raft loses none', {
  timeout: 300_000,
}, async () => {
  const cwd = makeTempFolder();
  const printed = await outputOf(cwd, 'cluster 08 --solution --experiment');
  const [, table = '', path = ''] = /^0 .*The master is cut off .*? p99 (.*) Page: (\S+)/.exec(printed) ?? [];
  const rows = [...table.matchAll(/(\S.*?) [\d,]+ ([\d,]+) [\d.]+ s [\d.]+ ms [\d.]+ ms/g)];
  const losses = rows.map(([, name = '', lost]) => [name.replace(/\w+ \d[\d.]+/, 'Real'), lost !== '0']);
  expect(Object.fromEntries(losses), printed).toEqual({
    'Our Redis': true,
    'Our Redis + WAIT': false,
    Real: true,
    'Real + WAIT': false,
    'Our Raft': false,
  });
  expect(readFileSync(join(cwd, path), 'utf8').match(/<svg/g)).toHaveLength(10);
});

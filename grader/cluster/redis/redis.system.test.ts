import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readProgram } from '../../grading/loader/read-program.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { outputOf } from '../commands.fixture.ts';
import { testRedis } from './redis.fixture.ts';

testRedis('--solution');

test('the experiment says what an unfinished program lacks', async () => {
  const cwd = makeTempFolder();
  for (const [name, text] of readProgram('08-redis', { kind: 'skeleton' }).files) writeFileSync(join(cwd, name), text);
  expect(await outputOf(cwd, 'cluster 08 --experiment --path .')).toMatch(
    /^1 .*not ready for the experiment.*stopped at \S+:\d+: still to do.*npx lockstep grade 08/,
  );
});

test("a wrong status is described in the lab's terms", async () => {
  const cwd = makeTempFolder();
  for (const [name, text] of readProgram('08-redis', { kind: 'solution' }).files)
    writeFileSync(join(cwd, name), text.replace('data: [...this.data] };', 'data: this.data };'));
  expect(await outputOf(cwd, 'cluster 08 --path . --servers 1 --port 0 --data d')).toMatch(/^1 .*status.data must be/);
});

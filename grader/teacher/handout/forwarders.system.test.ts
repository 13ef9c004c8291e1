/** A student copy whose command is in grader/tools/cli/ is updated, and the update is undone. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { kitRoot } from '../../grading/loader/root.ts';
import { pendingUpdatePath } from '../../grading/loader/student-copy.ts';
import { withRecord } from '../../student/update/record.ts';
import { carryOut, planUndo, planUpdate } from '../../student/update/update.ts';
import { forwarders } from './forwarders.ts';

const OLD = 'grader/tools/cli';
const NEW = 'grader/cli';
const source = (name: string) => readFileSync(join(kitRoot, NEW, name), 'utf8');

/** Its command is the real one, except that it only prints its own folder. */
function copyWith(folder: string, more: Iterable<readonly [string, string | Buffer]> = []): string {
  const toRoot = '../'.repeat(folder.split('/').length);
  const files = new Map([
    [`${folder}/command/index.mjs`, source('command/index.mjs')],
    [`${folder}/bin.mjs`, source('bin.mjs').replace("'../../'", `'${toRoot}'`)],
    [`${folder}/load.mjs`, `export const loadStart = async () => console.log('${folder}');`],
    ...more,
  ]);
  return courseOf(Object.fromEntries(withRecord(files, { labs: [], solutions: [] }, '')));
}

/** `npx lockstep`, if the last `npm ci` has linked the command in that folder. */
const run = (root: string, folder: string) =>
  spawnSync(process.execPath, [join(root, folder, 'command/index.mjs')], { encoding: 'utf8' }).stdout.trim();

const options = { labs: [], signal: new AbortController().signal };
const isPending = (root: string) => existsSync(join(root, pendingUpdatePath));

async function update(root = copyWith(OLD)): Promise<string> {
  carryOut(root, await planUpdate(root, copyWith(NEW, forwarders), 'new', options), '');
  return root;
}

test('the old command starts the new one, wherever the update is interrupted', { timeout: 600_000 }, async () => {
  expect(run(await update(), OLD)).toBe(NEW);
  for await (const { root, where } of failingEveryWrite(() => copyWith(OLD), update, ['kill'])) {
    const expected = isPending(root) ? NEW : OLD;
    expect(run(root, OLD), where).toBe(expected);
  }
});

test('wherever an undo is interrupted, a command is left to finish it', { timeout: 600_000 }, async () => {
  const undo = async (root: string) => carryOut(root, await planUndo(root, options), '');
  for await (const { root, where } of failingEveryWrite(() => update(), undo, ['kill'])) {
    if (!isPending(root)) continue;
    run(root, NEW);
    expect([run(root, OLD), isPending(root)], where).toEqual([OLD, false]);
  }
});

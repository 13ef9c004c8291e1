import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { writeZip } from '../../teacher/handout/zip.ts';
import { remove, Unwritten, writeFile } from './files.ts';

const prepare = () => courseOf({ 'a.txt': 'old', 'gone/1': '1', 'gone/2': '2' });

async function command(root: string): Promise<void> {
  writeFile(join(root, 'a.txt'), 'new text');
  writeFile(join(root, 'bin/run'), '#!/bin/sh');
  await writeZip(join(root, 'a.zip'), [['a', 'a']]);
  remove(join(root, 'gone'));
}

test('whichever write fails, no file is half written, and a second attempt leaves nothing behind', async () => {
  const whole = prepare();
  await command(whole);
  const drafts = { 'full disk': 0, kill: 0 };
  for await (const { root, fault, where, outcome } of failingEveryWrite(prepare, command)) {
    expect(outcome, where).toMatchObject({ reason: expect.any(Unwritten) });
    expect(['old', 'new text'], where).toContain(contentsOf(root)['a.txt']);
    drafts[fault] += Object.keys(contentsOf(root)).filter((path) => path.endsWith('.tmp')).length;
    await command(root);
    expect(contentsOf(root), where).toEqual(contentsOf(whole));
    expect(readdirSync(root), where).toEqual(readdirSync(whole));
    expect(statSync(join(root, 'bin/run')).mode, where).toBe(statSync(join(whole, 'bin/run')).mode);
  }
  expect(drafts).toEqual({ 'full disk': 0, kill: 6 });
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { kitRoot } from '../../../grading/loader/root.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { writeFile } from '../../../student/hand-in/files.ts';
import { Busy, exclusively, LOCK } from './lock.ts';

const patient = { signal: new AbortController().signal };
const impatient = { signal: AbortSignal.abort() };
const tryNow = (...folders: string[]) =>
  exclusively(
    () => folders,
    impatient,
    () => 'locked',
  );

test('commands that share a folder never overlap, and all of them finish', async () => {
  const command = fc.record({ names: fc.shuffledSubarray(['a', 'b', 'b/c'], { minLength: 1 }), delay: fc.nat(3) });
  const property = fc.asyncProperty(fc.array(command, { minLength: 2, maxLength: 4 }), async (commands) => {
    const root = makeTempFolder();
    const inUse = new Set<string>();
    const run = async ({ names, delay }: (typeof commands)[number]) => {
      await setTimeout(delay);
      await exclusively(
        () => names.map((it) => join(root, it)),
        patient,
        async () => {
          expect(names.filter((it) => inUse.has(it))).toEqual([]);
          for (const name of names) inUse.add(name);
          await setTimeout(4);
          for (const name of names) inUse.delete(name);
        },
      );
    };
    await Promise.all(commands.map(run));
  });
  await fc.assert(property, { numRuns: 10 });
});

test('a folder is the same under another name, and other folders stay free', async () => {
  const root = makeTempFolder();
  writeFile(join(root, 'results/file'), '');
  symlinkSync(join(root, 'results'), join(root, 'link'), 'junction');
  const both = () => [join(root, 'results'), join(root, 'link')];
  await exclusively(both, impatient, async () => {
    await expect(tryNow(join(root, 'another'), join(root, 'link'))).rejects.toThrow(Busy);
    expect(await tryNow(join(root, 'another'))).toBe('locked');
  });
});

test('a command that fails leaves neither its lock nor the folders that it made for it', async () => {
  const root = makeTempFolder();
  const failing = exclusively(
    () => [join(root, 'a'), join(root, 'a/b/c')],
    patient,
    () => Promise.reject(new Error('no')),
  );
  await expect(failing).rejects.toThrow('no');
  expect(readdirSync(root)).toEqual([]);
});

test('a folder that appears during the wait is locked too', async () => {
  const [first, second] = [makeTempFolder(), makeTempFolder()];
  const folders = [first];
  const onWait = vi.fn();
  let waiting: Promise<unknown> | undefined;
  await exclusively(
    () => [first],
    patient,
    async () => {
      waiting = exclusively(
        () => folders,
        { ...patient, onWait },
        () => tryNow(second).catch((error) => error),
      );
      folders.push(second);
      await setTimeout(120);
    },
  );
  expect(await waiting).toBeInstanceOf(Busy);
  expect(onWait).toHaveBeenCalledOnce();
});

test.skipIf(process.platform === 'win32')('a link in place of the lock does not open up another file', async () => {
  const folder = makeTempFolder();
  writeFileSync(join(folder, 'secret'), '', { mode: 0o600 });
  symlinkSync(join(folder, 'secret'), join(folder, LOCK));
  await expect(tryNow(folder)).rejects.toThrow(`${LOCK} cannot be written`);
  expect(statSync(join(folder, 'secret')).mode & 0o777).toBe(0o600);
});

test('a killed process does not block the next command', async () => {
  const folder = makeTempFolder();
  const script = `const file = require('node:fs').openSync(${JSON.stringify(join(folder, LOCK))}, 'a+');
    console.log(require('fs-native-extensions').tryLock(file));
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=commonjs', '-e', script], { cwd: kitRoot });
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  await expect(tryNow(folder)).rejects.toThrow('another Lockstep command is using');
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(await tryNow(folder)).toBe('locked');
});

test.each([
  "lockstep-records (Ann's conflicted copy 2027-03-01).json",
  'lockstep-records-LAPTOP.json',
  'adjustments.sync-conflict-20270301-120000-ABCDEFG.csv',
  'marks (conflicted copy).csv',
  'adjustments (1).csv',
  'marks(2).csv',
])('%s stops a command', async (name) => {
  const folder = makeTempFolder();
  for (const it of ['lockstep-records.json', 'adjustments-section-2.csv']) writeFile(join(folder, it), '');
  expect(await tryNow(folder)).toBe('locked');
  writeFile(join(folder, name), '');
  await expect(tryNow(folder)).rejects.toThrow('looks like a conflicted copy');
});

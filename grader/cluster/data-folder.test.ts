import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { snapshotOf } from '#dev/disk';
import { failingEveryWrite, losingPowerAtEveryWrite } from '#dev/failing-writes';
import { UsageError } from '../grading/course/errors.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { claimFolder, walOf } from './data-folder.ts';
import { replay } from './node/wal.ts';

const nodes = ['s1', 's2'];
const claim = (folder: string) => claimFolder(folder, 'a cluster', nodes);

/** Claims the folder, and reads every log as its node would. */
function start(folder: string) {
  const { isNew, owner, unlock } = claim(folder);
  for (const node of nodes) replay(walOf(folder, node), { node, owner }, () => {});
  unlock();
  return { isNew, owner };
}

test('a folder is new only once, keeps its owner and its logs, and shares that owner with no other folder', () => {
  const folder = makeTempFolder();
  writeFileSync(join(folder, '.DS_Store'), '');
  const first = start(folder);
  const before = snapshotOf(folder);
  expect([first.isNew, start(folder)]).toEqual([true, { isNew: false, owner: first.owner }]);
  expect(snapshotOf(folder)).toEqual(before);
  expect(start(makeTempFolder()).owner).not.toBe(first.owner);
});

test.each(['another cluster', 'a', 'a cluster of five'])('the folder of "a cluster" is refused to "%s"', (other) => {
  const folder = makeTempFolder();
  start(folder);
  const before = snapshotOf(folder);
  expect(() => claimFolder(folder, other, nodes)).toThrow(/belongs to another cluster: a cluster \(id/);
  expect(snapshotOf(folder)).toEqual(before);
});

test.each([false, true])('the lock of a live process keeps others out (scratch: %s)', (isScratch) => {
  const folder = makeTempFolder();
  start(folder);
  writeFileSync(join(folder, `lock-${process.ppid}`), '');
  const before = snapshotOf(folder);
  expect(() => claimFolder(folder, 'a cluster', nodes, isScratch)).toThrow(`in use by process ${process.ppid}`);
  expect(snapshotOf(folder)).toEqual(before);
});

test('a claim replaces the lock of a dead process with its own, until it is unlocked', () => {
  const folder = makeTempFolder();
  const locks = () => readdirSync(folder).filter((name) => name.startsWith('lock-'));
  writeFileSync(join(folder, `lock-${2 ** 30}`), ''); // no system has such a process id
  const { unlock } = claim(folder);
  expect(locks()).toEqual([`lock-${process.pid}`]);
  unlock();
  expect(locks()).toEqual([]);
});

test('a folder with other files is not used, and stays as it was', () => {
  const folder = makeTempFolder();
  writeFileSync(join(folder, 'notes.txt'), '');
  expect(() => claimFolder(folder, 'a cluster', ['s1'])).toThrow(/contains other files/);
  expect(() => claimFolder(join(folder, 'notes.txt'), 'a cluster', ['s1'])).toThrow(/it is a file/);
  expect(readdirSync(folder)).toEqual(['notes.txt']);
});

test('a scratch folder starts with empty logs, and keeps the report of the last run', () => {
  const folder = makeTempFolder();
  for (const name of ['s1.wal', 'report.html']) writeFileSync(join(folder, name), '');
  const { owner, unlock } = claimFolder(folder, 'a cluster', ['s1'], true);
  expect(replay(join(folder, 's1.wal'), { node: 's1', owner }, () => {}).isTorn).toBe(false);
  unlock();
  expect(readdirSync(folder)).toEqual(['report.html']);
});

test('a log that has been deleted is not created again', () => {
  const folder = makeTempFolder();
  claimFolder(folder, 'a cluster', ['s1']).unlock();
  rmSync(join(folder, 's1.wal'));
  const { owner, unlock } = claimFolder(folder, 'a cluster', ['s1']);
  unlock();
  expect(() => replay(join(folder, 's1.wal'), { node: 's1', owner }, () => {})).toThrow(/s1.wal is missing/);
});

test('logs are not overwritten when the file that names their owner is lost', () => {
  const folder = makeTempFolder();
  claimFolder(folder, 'a cluster', ['s1']).unlock();
  rmSync(join(folder, 'owner.txt'));
  expect(() => claimFolder(folder, 'a cluster', ['s1'])).toThrow(/has logs, but no owner.txt/);
});

test('a scratch folder is new every time, even if its last user was killed', () => {
  const folder = makeTempFolder();
  const first = claimFolder(folder, 'a cluster', nodes, true);
  const second = claimFolder(folder, 'another cluster', nodes, true);
  expect([first.isNew, second.isNew]).toEqual([true, true]);
  for (const node of nodes)
    expect(() => replay(walOf(folder, node), { node, owner: second.owner }, () => {})).not.toThrow();
});

test('after a kill or a full disk at any write, the next claim succeeds', async () => {
  for await (const { root, fault, where, outcome } of failingEveryWrite(makeTempFolder, claim)) {
    if (fault === 'full disk') expect(outcome, where).toEqual({ status: 'rejected', reason: expect.any(UsageError) });
    expect(() => start(root), where).not.toThrow();
  }
});

test('whenever the power fails, the next claim succeeds, and a claim that had returned still holds', async () => {
  const root = makeTempFolder();
  const folder = join(root, 'new', 'data');
  let owner = '';
  const run = () => {
    owner = claim(folder).owner;
  };
  for await (const { where, isFinished } of losingPowerAtEveryWrite(root, run)) {
    if (isFinished) expect(start(folder), where).toEqual({ isNew: false, owner });
    else expect(() => start(folder), where).not.toThrow();
  }
});

test('a folder that somebody has only just created survives a power failure once it is claimed', async () => {
  const root = makeTempFolder();
  const folder = join(root, 'data');
  const run = () => {
    mkdirSync(folder);
    claim(folder);
  };
  for await (const { where, isFinished } of losingPowerAtEveryWrite(root, run))
    if (isFinished) expect(start(folder).isNew, where).toBe(false);
});

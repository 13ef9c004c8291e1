import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import type { StoredWrite } from '#engine';
import { makeTempFolder } from '#grading';
import { DamagedLog, dropUnsynced, replay, Wal } from '../../cluster/node/wal.ts';

/** The calls that write, in order. */
const calls = vi.hoisted((): string[] => []);
vi.mock('node:fs', async (original) => {
  const real = await original<typeof fs>();
  const recorded =
    (name: string, call: (...args: never[]) => unknown) =>
    (...args: never[]) => {
      calls.push(name);
      return call(...args);
    };
  const writeSync = recorded('write', real.writeSync);
  const renameSync = recorded('rename', real.renameSync);
  const [fsyncSync, fdatasyncSync] = [real.fsyncSync, real.fdatasyncSync].map((call) => recorded('sync', call));
  return { ...real, fsyncSync, fdatasyncSync, writeSync, renameSync };
});

const path = join(makeTempFolder(), 's1.wal');
const set = (key: string, value = 'v'): StoredWrite => ({ kind: 'set', key, value });

function contents(): StoredWrite[] {
  const restored: StoredWrite[] = [];
  replay(path, (write) => restored.push(write));
  return restored;
}

/** a and b are durable, and c and d are not. Returns the file, and the length of its synced part. */
function written(): { bytes: Buffer; synced: number } {
  const wal = new Wal(path, () => []);
  for (const key of 'ab') wal.append([set(key)], true);
  const synced = fs.statSync(path).size;
  for (const key of 'cd') wal.append([set(key)], false);
  wal.close();
  return { bytes: fs.readFileSync(path), synced };
}

const flipped = (bytes: Buffer, at: number) => bytes.map((byte, place) => (place === at ? byte ^ 4 : byte));

beforeEach(() => fs.rmSync(path, { force: true }));

test('a new log is synced before and after it gets its name, and a durable write before its marker', () => {
  calls.length = 0;
  const wal = new Wal(path, () => []);
  expect(calls.splice(0)).toEqual(['write', 'sync', 'rename', ...(process.platform === 'win32' ? [] : ['sync'])]);
  wal.append([set('a')], false);
  expect(calls.splice(0)).toEqual(['write']);
  wal.append([set('b')], true);
  expect(calls.splice(0)).toEqual(['write', 'sync', 'write']);
  wal.close();
});

test('unsynced writes survive kill -9, and a restart syncs them before it uses them', () => {
  written();
  expect(contents()).toEqual([...'abcd'].map((key) => set(key)));
  new Wal(path, contents).close();
  dropUnsynced(path);
  expect(contents()).toHaveLength(4);
});

test('a power failure loses them and leaves a torn tail, and the log goes on from there', () => {
  written();
  dropUnsynced(path);
  expect(replay(path, () => {})).toBe(true);
  const wal = new Wal(path, contents);
  wal.append([set('e')], true);
  wal.close();
  expect(contents()).toEqual([set('a'), set('b'), set('e')]);
});

test('whatever happens to the unsynced tail, a prefix with every synced write remains', () => {
  const { bytes, synced } = written();
  for (let at = synced; at < bytes.length; at++) {
    const wanted = [...(at < (synced + bytes.length) / 2 ? 'ab' : 'abc')].map((key) => set(key));
    for (const torn of [bytes.subarray(0, at), flipped(bytes, at), Buffer.from(bytes).fill(0, at)]) {
      fs.writeFileSync(path, torn);
      expect(contents()).toEqual(wanted);
    }
  }
});

test('a flipped bit in any synced record, even the last, is refused', () => {
  const { bytes, synced } = written();
  const lastMarker = synced - 12;
  for (let at = 0; at < lastMarker; at++) {
    const damaged = flipped(bytes.subarray(0, synced), at);
    fs.writeFileSync(path, damaged);
    expect(contents).toThrow(DamagedLog);
  }
});

test.each([0, 100])('a file of %d zeros is not mistaken for a new log', (length) => {
  fs.writeFileSync(path, Buffer.alloc(length));
  expect(contents).toThrow(`s1.wal is damaged at byte 0 of ${length}`);
});

test('compaction bounds the file, and keeps the latest value', () => {
  let latest = set('k');
  const wal = new Wal(path, () => [latest]);
  for (let n = 0; n < 100; n++) {
    latest = set('k', `${n}`.padEnd(200_000));
    wal.append([latest], true);
    expect(fs.statSync(path).size).toBeLessThan(4.5e6);
    if (n % 11 === 0) expect(fs.readFileSync(path).includes(`"${n} `)).toBe(true);
  }
  wal.close();
  expect(contents().at(-1)).toEqual(latest);
});

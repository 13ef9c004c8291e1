import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { beforeEach, expect, test } from 'vitest';
import { losingPowerAtEveryWrite } from '#dev/failing-writes';
import type { StoredWrite } from '../../engine/simulator/standalone.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { dropUnsynced, noMetadata, type Position, positionFileOf, replay, UnusableLog, Wal } from './wal.ts';

const folder = makeTempFolder();
const path = join(folder, 's1.wal');
const identity = { node: 's1', owner: 'a cluster' };
const open = (checkpoint: () => StoredWrite[]) => new Wal(path, identity, noMetadata, checkpoint);
const set = (key: string, value = 'v'): StoredWrite => ({ kind: 'set', key, value });

function contents(): StoredWrite[] {
  const restored: StoredWrite[] = [];
  replay(path, identity, (write) => restored.push(write));
  return restored;
}

function unpadded(): Buffer {
  const bytes = fs.readFileSync(path);
  return bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
}

/** a and b are durable, and c and d are not. Returns the file, and the length of its synced part. */
function written(): { bytes: Buffer; synced: number } {
  const wal = open(() => []);
  for (const key of 'ab') wal.append([set(key)], true);
  const synced = unpadded().length;
  for (const key of 'cd') wal.append([set(key)], false);
  wal.close();
  return { bytes: unpadded(), synced };
}

const flipped = (bytes: Buffer, at: number) => bytes.map((byte, place) => (place === at ? byte ^ 4 : byte));

beforeEach(() => {
  for (const file of [path, positionFileOf(path)]) fs.rmSync(file, { force: true });
});

test('whenever the power fails, a new log is missing or complete, and it is there once it has been opened', async () => {
  const create = () => open(() => [set('a')]).close();
  for await (const { where, isFinished } of losingPowerAtEveryWrite(folder, create))
    if (isFinished || fs.existsSync(path)) expect(contents(), where).toEqual([set('a')]);
});

const steps = ['durable', 'unsynced', 'peer boots', 'restart'] as const;
type Step = (typeof steps)[number] | 'compaction';

/** Whenever the power fails during these steps, the log must be usable and have all that it has acknowledged. */
async function expectDurability(history: readonly Step[]): Promise<void> {
  // It makes the log long enough to be compacted, and no checkpoint has it.
  const filler = set('filler', 'x'.repeat(4 << 20));
  const writes: StoredWrite[] = [];
  const reopen = () => {
    const earlier = replay(path, identity, () => {});
    return new Wal(path, identity, earlier, () => writes);
  };
  let acknowledged: { writes: number; position?: Position; peerBoots: number } = { writes: 0, peerBoots: 0 };
  const run = () => {
    let wal = reopen();
    let peerBoots = 0;
    for (const step of history) {
      if (step === 'restart') {
        wal.close();
        wal = reopen();
      } else if (step === 'peer boots') {
        wal.remember('s2', { boot: `b${++peerBoots}`, nth: peerBoots, records: 0 });
        wal.append([], false);
      } else {
        if (step === 'compaction') wal.append([filler], false);
        writes.push(set(`k${writes.length}`));
        wal.append(writes.slice(-1), step !== 'unsynced');
        if (step === 'compaction') expect(fs.statSync(path).size).toBeLessThan(1 << 20);
      }
      // The node tells its peers `synced` at any time, even after an unsynced write.
      const durable = step === 'unsynced' ? acknowledged.writes : writes.length;
      acknowledged = { writes: durable, position: wal.synced, peerBoots };
    }
    wal.close();
  };
  open(() => []).close();
  for await (const { where, progress } of losingPowerAtEveryWrite(folder, run, { progress: () => acknowledged })) {
    const { writes: durable = 0, position, peerBoots = 0 } = progress ?? {};
    const restored: StoredWrite[] = [];
    const { boots, peers } = replay(path, identity, (write) => {
      if (!('key' in write && write.key === 'filler')) restored.push(write);
    });
    expect(restored, where).toEqual(writes.slice(0, Math.max(durable, restored.length)));
    expect(peers.s2?.nth ?? 0, where).toBeGreaterThanOrEqual(peerBoots);
    if (position !== undefined) expect(boots[position.boot], where).toBeGreaterThanOrEqual(position.records);
  }
}

test('whenever the power fails, the log has a prefix of the writes that includes every acknowledged one', async () => {
  const histories = fc.array(fc.constantFrom(...steps), { minLength: 2, maxLength: 5 });
  await fc.assert(fc.asyncProperty(histories, expectDurability), {
    numRuns: 3,
    examples: [[['durable', 'unsynced', 'restart', 'durable', 'peer boots', 'unsynced']]],
  });
});

test('a power failure during or after a compaction loses no acknowledged write', () =>
  expectDurability(['unsynced', 'compaction', 'durable']));

test('a log that lacks a required position is still refused after a power failure', async () => {
  open(() => []).close();
  const earlier = replay(path, identity, () => {});
  fs.rmSync(dirname(positionFileOf(path)), { recursive: true }); // as in a backup of the logs alone
  const run = () => {
    const wal = new Wal(path, identity, earlier, () => []);
    wal.require({ boot: 'forgotten', nth: 2, records: 1 });
    wal.close();
  };
  for await (const { where, isFinished } of losingPowerAtEveryWrite(folder, run))
    if (isFinished) expect(contents, where).toThrow(/lacks writes/);
});

test('a power failure does not bring back the position of the log that a new one has replaced', async () => {
  written();
  for await (const { where, isFinished } of losingPowerAtEveryWrite(folder, () => open(() => [set('new')]).close()))
    if (isFinished) expect(contents(), where).toEqual([set('new')]);
});

test('unsynced writes survive kill -9, and a restart syncs them before it uses them', () => {
  written();
  expect(contents()).toEqual([...'abcd'].map((key) => set(key)));
  open(contents).close();
  dropUnsynced(path);
  expect(contents()).toHaveLength(4);
});

test('a power failure loses them and leaves a torn tail, and the log goes on from there', () => {
  written();
  dropUnsynced(path);
  expect(replay(path, identity, () => {}).isTorn).toBe(true);
  const wal = open(contents);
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
    expect(contents).toThrow(UnusableLog);
  }
});

test.each([0, 100])('a file of %d zeros is not mistaken for a new log', (length) => {
  fs.writeFileSync(path, Buffer.alloc(length));
  expect(contents).toThrow(`s1.wal is damaged at byte 0 of ${length}`);
});

test('compaction bounds the file, and keeps the latest value', () => {
  let latest = set('k');
  const wal = open(() => [latest]);
  for (let n = 0; n < 100; n++) {
    latest = set('k', `${n}`.padEnd(200_000));
    wal.append([latest], true);
    expect(fs.statSync(path).size).toBeLessThan(4.5e6 + (256 << 10)); // with its padding
    if (n % 11 === 0) expect(fs.readFileSync(path).includes(`"${n} `)).toBe(true);
  }
  wal.close();
  expect(contents().at(-1)).toEqual(latest);
});

test('a log that is cut anywhere before the end of its last synced record is refused', () => {
  const { bytes, synced } = written();
  for (let length = 0; length < synced - 12; length++) {
    fs.writeFileSync(path, bytes.subarray(0, length));
    expect(contents).toThrow(UnusableLog);
  }
  // A power failure can lose the last marker, which is not synced.
  fs.writeFileSync(path, bytes.subarray(0, synced - 12));
  expect(contents()).toEqual([set('a'), set('b')]);
});

test('a log says whose it is', () => {
  written();
  expect(() => replay(path, { ...identity, node: 's2' }, () => {})).toThrow(/is the log of s1/);
  expect(() => replay(path, { ...identity, owner: 'another' }, () => {})).toThrow(/another cluster: a cluster/);
});

test('a log contains its earlier positions and those of its peers after restarts, but an older copy does not', () => {
  const reopen = () =>
    new Wal(
      path,
      identity,
      replay(path, identity, () => {}),
      contents,
    );
  const first = open(() => []);
  first.remember('s2', { boot: 'b', nth: 1, records: 7 });
  first.append([], false);
  const copy = fs.readFileSync(path);
  first.append([set('a')], true);
  first.close();
  reopen().close();
  const third = reopen();
  expect([third.contains(first.synced), third.positionOf('s2')]).toEqual([true, { boot: 'b', nth: 1, records: 7 }]);
  third.close();

  fs.writeFileSync(path, copy);
  expect(reopen).toThrow(/lacks writes that s1 had synced/);
  fs.rmSync(positionFileOf(path));
  const stale = reopen();
  // Writing more does not make up for what is missing.
  for (const key of 'xyz') stale.append([set(key)], true);
  expect([stale.contains(first.synced), stale.contains(third.synced)]).toEqual([false, false]);
  stale.require(first.synced);
  stale.close();
  expect(reopen).toThrow(/lacks writes/);
});

test('all that a log knows about itself and its peers survives a compaction and a restart', () => {
  const at = (records: number): Position => ({ boot: 'b', nth: 1, records });
  const earlier = { replaced: 2, boots: { third: 5 }, peers: { s2: at(1), s3: at(2) } };
  const wal = new Wal(path, identity, earlier, () => []);
  // s2 stays silent, s3 moves on, s4 is new, and s5 is heard only just before the compaction.
  wal.remember('s3', at(3));
  wal.remember('s4', at(4));
  wal.append([set('filler', 'x'.repeat(4 << 20))], false);
  wal.remember('s5', at(5));
  wal.append([set('a')], true);
  wal.close();
  expect(fs.statSync(path).size).toBeLessThan(1 << 20);
  expect(wal.synced).toMatchObject({ nth: 4, records: 2 });

  const known = {
    replaced: 2,
    boots: { third: 5, [wal.synced.boot]: 2 },
    peers: { s2: at(1), s3: at(3), s4: at(4), s5: at(5) },
  };
  const compacted = replay(path, identity, () => {});
  expect(compacted).toMatchObject(known);
  new Wal(path, identity, compacted, () => []).close();
  expect(replay(path, identity, () => {})).toMatchObject(known);
});

test('a replacement stands for the boots up to the last one that was known, and for no later one', () => {
  const wal = new Wal(path, identity, { ...noMetadata, replaced: 2 }, () => []);
  expect([1, 2, 3].map((nth) => wal.contains({ boot: 'b', nth, records: 9 }))).toEqual([true, true, false]);
  wal.close();
});

test.skipIf(process.platform === 'win32').for([
  ['deleted', () => fs.rmSync(path)],
  ['moved', () => fs.renameSync(path, `${path}.bak`)],
  ['cut', () => fs.truncateSync(path, 20)],
  ['overwritten by an older copy', () => fs.copyFileSync(`${path}.older`, path)],
  ['replaced', () => fs.renameSync(copied(), path)],
] as const)('no write is acknowledged once the log has been %s', ([, slip]) => {
  const wal = open(() => []);
  wal.append([set('a')], true);
  fs.copyFileSync(path, `${path}.older`);
  wal.append([set('b')], true);
  slip();
  expect(() => wal.append([set('a')], true)).toThrow(/while it was in use/);
  wal.close();
});

function copied(): string {
  fs.copyFileSync(path, `${path}.copy`);
  return `${path}.copy`;
}

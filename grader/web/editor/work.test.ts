/** A student's files in the browser's storage. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { carryOver } from '../../grading/start/carry-over.ts';
import { type Area, Store } from './store.ts';
import { type Lab, Work } from './work.ts';

class FakeArea implements Area {
  isFull = false;
  readonly items = new Map<string, string>();

  getItem(key: string): string | null {
    return this.items.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    if (this.isFull) throw new Error('QuotaExceededError');
    this.items.set(key, value);
  }
  removeItem(key: string): void {
    this.items.delete(key);
  }
}

const skeleton = { 'a.ts': 'one\ntwo\nthree\nfour\n', 'b.ts': 'b\n' };
const lab: Lab = { manifest: { id: '01-a', handIn: ['a.ts', 'b.ts'] }, skeleton, course: '/', isOwnPath: () => true };

/** A tab of a browser. `load` opens or reloads the page. */
function tabOf(shared: FakeArea) {
  const own = new FakeArea();
  const load = (changes: Partial<Lab> = {}) =>
    new Work(
      { ...lab, ...changes },
      new Store(
        () => shared,
        () => own,
      ),
    );
  return { own, load };
}

const textsIn = (work: Work): string[] =>
  [work.files, ...work.backups.map(({ files }) => files)].flatMap((files) => Object.values(files));

test('whatever two tabs do, and whenever storage is full, every word that was typed can be found again', () => {
  const step = fc.record({
    tab: fc.constantFrom(0, 1),
    kind: fc.constantFrom('type', 'type', 'reload', 'hear', 'reset', 'fill', 'free'),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 16, size: 'max' }), (steps) => {
      const shared = new FakeArea();
      const tabs = [tabOf(shared), tabOf(shared)].map(({ load }) => ({ load, work: load() }));
      const typed: string[] = [];
      for (const [n, { tab: place, kind }] of steps.entries()) {
        const tab = tabs[place] as (typeof tabs)[number];
        if (kind === 'type') typed.push(`<${n}>`);
        if (kind === 'type') tab.work.edit('a.ts', `${tab.work.files['a.ts']}<${n}>`);
        if (kind === 'reload') tab.work = tab.load();
        if (kind === 'hear') tab.work.refresh();
        if (kind === 'reset') tab.work.replace(skeleton, 'a reset');
        if (kind === 'fill' || kind === 'free') shared.isFull = kind === 'fill';
      }
      const kept = tabs.flatMap(({ load }) => textsIn(load())).join();
      expect(typed.filter((word) => !kept.includes(word))).toEqual([]);
    }),
    { numRuns: 3000 },
  );
});

test('a tab loads what another has typed, without making backups', () => {
  const shared = new FakeArea();
  const one = tabOf(shared).load();
  const other = tabOf(shared).load();
  one.edit('a.ts', 'mine');
  expect([other.refresh(), other.refresh()]).toEqual([true, false]);
  other.edit('b.ts', 'also mine');
  expect([tabOf(shared).load().files, other.backups]).toEqual([{ 'a.ts': 'mine', 'b.ts': 'also mine' }, []]);
});

test('it says how long the work will last', () => {
  const shared = new FakeArea();
  const { own, load } = tabOf(shared);
  const work = load();
  const lifetimes = [
    [false, false],
    [true, false],
    [true, true],
    [false, false],
  ].map(([isSharedFull = false, isOwnFull = false], n) => {
    shared.isFull = isSharedFull;
    own.isFull = isOwnFull;
    work.edit('a.ts', `edit ${n}`);
    return work.lifetime;
  });
  expect([lifetimes, load().files['a.ts']]).toEqual([['browser', 'tab', 'page', 'browser'], 'edit 3']);
});

test('two courses on one host keep their work apart, and damaged storage counts as empty', () => {
  const shared = new FakeArea();
  const { load } = tabOf(shared);
  load().edit('a.ts', 'mine');
  expect(load({ course: '/other/' }).files).toEqual(skeleton);
  for (const key of shared.items.keys()) shared.items.set(key, '{"files":');
  expect(load().files).toEqual(skeleton);
});

describe('a republished skeleton', () => {
  const republished = { 'a.ts': 'one\ntwo\nthree\nFOUR\n', 'b.ts': 'B\n', 'c.ts': 'new\n' };
  const after = (mine: string) => {
    const { load } = tabOf(new FakeArea());
    load().edit('a.ts', mine);
    const work = load({ skeleton: republished });
    expect(textsIn(work)).toContain(mine);
    expect(load({ skeleton: republished })).toMatchObject({ files: work.files, notices: [] });
    return work;
  };

  test('is merged into the work', () => {
    expect(after('mine\ntwo\nthree\nfour\n')).toMatchObject({
      files: { ...republished, 'a.ts': 'mine\ntwo\nthree\nFOUR\n' },
      notices: [expect.stringContaining('merged')],
    });
  });

  test('leaves a file alone if both have changed the same line', () => {
    expect(after('one\ntwo\nthree\nmine\n')).toMatchObject({
      files: { ...republished, 'a.ts': 'one\ntwo\nthree\nmine\n' },
      notices: [expect.stringContaining('left as it is')],
    });
  });
});

test.each(['06-raft-replication', '07-raft-membership'])('%s starts as it does with `lockstep start`', (id) => {
  const manifest = loadManifest(id);
  const earlier = loadManifest(manifest.continues?.lab ?? '');
  const filesOf = ({ id, handIn }: typeof manifest, kind: 'skeleton' | 'solution') =>
    Object.fromEntries([...readProgram(id, { kind }).files].filter(([name]) => handIn.includes(name)));
  const { load } = tabOf(new FakeArea());
  const open = () => load({ manifest, skeleton: filesOf(manifest, 'skeleton') });
  const early = open();
  expect(early).toMatchObject({ files: filesOf(manifest, 'skeleton'), notices: [] });
  const files = { ...filesOf(earlier, 'solution'), 'util.ts': 'mine' };
  load({ manifest: earlier, skeleton: filesOf(earlier, 'skeleton') }).replace(files, '');
  const carried = Object.fromEntries(carryOver(manifest, 'solution').map(({ name, text }) => [name, text]));
  expect(open().files).toEqual({ ...filesOf(manifest, 'skeleton'), ...carried, 'util.ts': 'mine' });
  expect([early.refresh(), early.files]).toEqual([true, open().files]);
});

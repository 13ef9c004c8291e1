/** A student's files in the browser's storage. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { carryOver } from '../../grading/start/carry-over.ts';
import { FakeArea, tabOf } from './storage.fixture.ts';
import type { Lab, Work } from './work.ts';

const skeleton = { 'a.ts': 'one\ntwo\nthree\nfour\n', 'b.ts': 'b\n' };
const lab: Lab = { id: '01-a', handIn: ['a.ts', 'b.ts'], skeleton, course: '/', isOwnPath: () => true };

const textsIn = (work: Work): string[] =>
  [work.files, ...work.backups.map(({ files }) => files)].flatMap((files) => Object.values(files));

test('the twenty newest backups are kept, each once, and the skeleton needs none', () => {
  const work = tabOf(new FakeArea(), lab).load();
  const open = (text: string) => work.replace({ ...skeleton, 'a.ts': text }, 'a zip');
  const backedUp = () => work.backups.map(({ files }) => files['a.ts']);
  for (const text of ['first', 'first']) open(text);
  expect(backedUp()).toEqual([]);
  for (let nth = 0; nth < 24; nth++) open(nth % 2 === 0 ? 'even' : 'odd');
  expect(backedUp()).toEqual(['even', 'odd', 'first']);
  for (let nth = 0; nth <= 20; nth++) open(`${nth}`);
  expect(backedUp()).toEqual(Array.from({ length: 20 }, (_, nth) => `${19 - nth}`));
});

test('what another tab has typed unnoticed becomes a backup, unless it is the same', () => {
  const shared = new FakeArea();
  const one = tabOf(shared, lab).load();
  const other = tabOf(shared, lab).load();
  for (const work of [one, other]) work.edit('a.ts', 'same');
  expect(other.backups).toEqual([]);
  one.edit('a.ts', 'mine');
  other.edit('b.ts', 'theirs');
  expect(other.backups).toMatchObject([{ reason: 'an edit in another tab', files: { 'a.ts': 'mine' } }]);
  for (const backup of other.backups) other.restore(backup);
  expect(other.backups[0]).toMatchObject({ reason: 'you restored a backup', files: { 'b.ts': 'theirs' } });
});

test('backups that only this tab has are listed by age, and are shared once there is room', () => {
  const shared = new FakeArea();
  const { own, load } = tabOf(shared, lab);
  const stored = (...times: number[]) =>
    JSON.stringify(times.map((at) => ({ at, reason: '', files: { 'a.ts': `${at}` } })));
  own.setItem('lockstep / 01-a backups', stored(2));
  shared.setItem('lockstep / 01-a backups', stored(3, 1));
  const work = load();
  expect(work.lifetime).toBe('tab');
  work.edit('a.ts', 'mine');
  expect(tabOf(shared, lab).load()).toMatchObject({ files: work.files, backups: [{ at: 3 }, { at: 2 }, { at: 1 }] });
});

test('a tab loads what another has typed, without making backups', () => {
  const shared = new FakeArea();
  const one = tabOf(shared, lab).load();
  const other = tabOf(shared, lab).load();
  one.edit('a.ts', 'mine');
  expect([other.refresh(), other.refresh()]).toEqual([true, false]);
  other.edit('b.ts', 'also mine');
  expect([tabOf(shared, lab).load().files, other.backups]).toEqual([{ 'a.ts': 'mine', 'b.ts': 'also mine' }, []]);
});

test('it says how long the work will last', () => {
  const shared = new FakeArea();
  const { own, load } = tabOf(shared, lab);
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
  const { load } = tabOf(shared, lab);
  load().edit('a.ts', 'mine');
  expect(load({ course: '/other/' }).files).toEqual(skeleton);
  for (const key of shared.items.keys()) shared.items.set(key, '{"files":');
  expect(load().files).toEqual(skeleton);
});

describe('a republished skeleton', () => {
  const republished = { 'a.ts': 'one\ntwo\nthree\nFOUR\n', 'b.ts': 'B\n', 'c.ts': 'new\n' };
  const after = (mine: string) => {
    const { load } = tabOf(new FakeArea(), lab);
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

  test('is merged when a tab from before it saves, and then a newer tab does', () => {
    const { load } = tabOf(new FakeArea(), lab);
    const older = load();
    const newer = load({ skeleton: republished });
    older.edit('a.ts', 'mine\ntwo\nthree\nfour\n');
    newer.refresh();
    newer.edit('c.ts', 'also mine');
    const files = { ...republished, 'a.ts': 'mine\ntwo\nthree\nFOUR\n', 'c.ts': 'also mine' };
    expect(load({ skeleton: republished }).files).toEqual(files);
    older.refresh();
    expect(older).toMatchObject({ files, notices: [expect.stringContaining('Reload')] });
  });

  test('arrives exactly once, whatever older and newer tabs do, and hearing from a tab writes nothing', () => {
    const step = fc.record({
      tab: fc.constantFrom(0, 1),
      kind: fc.constantFrom('type', 'reload', 'hear', 'publish', 'fill', 'free'),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 20, size: 'max' }), (steps) => {
        const shared = new FakeArea();
        const tabs = [tabOf(shared, lab), tabOf(shared, lab)].map(({ load }) => ({ load, work: load() }));
        let published = skeleton;
        for (const [n, { tab: place, kind }] of steps.entries()) {
          const tab = tabs[place] as (typeof tabs)[number];
          if (kind === 'type') tab.work.edit('a.ts', `${tab.work.files['a.ts']}<${n}>`);
          if (kind === 'reload') tab.work = tab.load({ skeleton: published });
          if (kind === 'publish') published = { ...skeleton, 'a.ts': `fix ${n}\n${published['a.ts']}` };
          if (kind === 'fill' || kind === 'free') shared.isFull = kind === 'fill';
          if (kind === 'hear') {
            const before = [...shared.items];
            tab.work.refresh();
            expect([...shared.items]).toEqual(before);
          }
        }
        for (const { load } of tabs)
          expect(load({ skeleton: published }).files['a.ts']?.replace(/<\d+>/g, '')).toBe(published['a.ts']);
      }),
      { numRuns: 500 },
    );
  });

  test('is merged into a backup from before it, unless the backup undoes that merge', () => {
    const { load } = tabOf(new FakeArea(), lab);
    load().edit('a.ts', 'first\ntwo\nthree\nfour\n');
    load().replace({ ...skeleton, 'a.ts': 'second\ntwo\nthree\nfour\n' }, 'a zip');
    const work = load({ skeleton: republished });
    const restored = work.backups.map((backup) => {
      work.restore(backup);
      return work.files['a.ts'];
    });
    expect(restored.sort()).toEqual(['first\ntwo\nthree\nFOUR\n', 'second\ntwo\nthree\nfour\n']);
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
  const { load } = tabOf(new FakeArea(), lab);
  const open = () => load({ ...manifest, skeleton: filesOf(manifest, 'skeleton') });
  const early = open();
  expect(early).toMatchObject({ files: filesOf(manifest, 'skeleton'), notices: [] });
  const withUtil = (all: Record<string, string>) => ({
    ...all,
    'server.ts': `${all['server.ts']}import './util.ts';\n`,
    'util.ts': 'mine',
  });
  const files = withUtil(filesOf(earlier, 'solution'));
  load({ ...earlier, skeleton: filesOf(earlier, 'skeleton') }).replace(files, '');
  const carried = Object.fromEntries(carryOver(manifest, 'solution').map(({ name, text }) => [name, text]));
  expect(open().files).toEqual({ ...filesOf(manifest, 'skeleton'), ...withUtil(carried) });
  expect([early.refresh(), early.files]).toEqual([true, open().files]);
});

describe('a lab that continues another', () => {
  const nextLab = (unchanged: boolean): Partial<Lab> => ({
    id: '02-b',
    handIn: ['a.ts', 'log.ts'],
    continues: { lab: lab.id, files: ['a.ts'], unchanged },
    skeleton: { 'a.ts': 'stub', 'log.ts': 'skeleton' },
    isOwnPath: (path) => !['a.ts', 'log.ts'].includes(path),
  });

  test("explains a clash with the student's own log.ts, and starts once that is renamed", () => {
    const { load } = tabOf(new FakeArea(), lab);
    load().replace({ 'a.ts': "import './log.ts';", 'log.ts': 'mine' }, '');
    const next = load(nextLab(false));
    const clash = expect.stringContaining('comes with a file called log.ts');
    expect([next.notices, next.carryOver(), next.files]).toEqual([[clash], clash, nextLab(false).skeleton]);
    const renamed = { 'a.ts': "import './my-log.ts';", 'my-log.ts': 'mine' };
    load().replace(renamed, '');
    next.refresh();
    expect(next.files).toEqual({ ...renamed, 'log.ts': 'skeleton' });
  });

  test('waits for the earlier lab, whose files may also come from a zip', () => {
    const { load } = tabOf(new FakeArea(), lab);
    const next = load(nextLab(false));
    expect([load().lacksEarlierLab, next.lacksEarlierLab]).toEqual([false, true]);
    const files = { 'a.ts': "import './util.ts';", 'util.ts': 'mine' };
    next.carryOver({ files, handIn: ['a.ts'] });
    expect(load(nextLab(false))).toMatchObject({ files, lacksEarlierLab: false });
  });

  test("resets to the earlier lab's program, if there is one that fits", () => {
    const { load } = tabOf(new FakeArea(), lab);
    const next = load(nextLab(false));
    expect([next.start, next.carryOver()]).toEqual([
      next.skeleton,
      expect.stringContaining('none of your code for lab 01'),
    ]);
    load().replace({ 'a.ts': "import './log.ts';", 'log.ts': 'mine' }, '');
    expect([next.start, next.lacksEarlierLab]).toEqual([next.skeleton, false]);
    const files = { 'a.ts': "import './util.ts';", 'util.ts': 'mine' };
    load().replace(files, '');
    next.edit('a.ts', 'later');
    expect([next.start, load(nextLab(false)).notices]).toEqual([{ ...next.skeleton, ...files }, []]);
    expect(next.carryOver()).toContain('Carried over a.ts, util.ts.');
    expect(next.backups).toMatchObject([{ reason: 'you carried over your code', files: { 'a.ts': 'later' } }]);
  });

  test("keeps its copy of the program if the earlier lab's is lost", () => {
    const shared = new FakeArea();
    const { load } = tabOf(shared, lab);
    load(nextLab(true)).edit('log.ts', 'mine');
    load().edit('a.ts', 'earlier');
    load(nextLab(true));
    shared.removeItem('lockstep / 01-a');
    expect(load(nextLab(true)).files).toEqual({ 'a.ts': 'earlier', 'log.ts': 'mine' });
  });

  test('gets later work on a program that it uses unchanged, even after an edit', () => {
    const { load } = tabOf(new FakeArea(), lab);
    for (const text of ['first', 'second']) {
      load(nextLab(true)).edit('log.ts', text);
      const files = { 'a.ts': `import './util.ts'; // ${text}`, 'util.ts': text };
      load().replace(files, '');
      expect(load(nextLab(true))).toMatchObject({ files: { ...files, 'log.ts': text }, backups: [] });
    }
  });

  test.each(['one\ntwo\nthree\nFOUR\n', 'ONE\n'])('keeps following it when the skeleton becomes %j', (republished) => {
    const { load } = tabOf(new FakeArea(), lab);
    const open = (text: string) => load({ ...nextLab(true), skeleton: { 'a.ts': text, 'log.ts': 'skeleton' } });
    load().edit('a.ts', 'first\ntwo\nthree\nfour\n');
    open(skeleton['a.ts']).edit('log.ts', 'mine');
    load().edit('a.ts', 'second');
    const { files, notices } = open(republished);
    expect(files).toEqual({ 'a.ts': 'second', 'log.ts': 'mine' });
    expect(notices).toEqual([expect.stringContaining('starts from your code')]);
  });

  test.each([
    { isCarried: true, notices: [] },
    { isCarried: false, notices: [expect.stringContaining('not carried over, because util.ts')] },
  ])('mentions an edited helper file only if it is in the way (carried: $isCarried)', ({ isCarried, notices }) => {
    const { load } = tabOf(new FakeArea(), lab);
    const next = load(nextLab(false));
    load().replace({ 'a.ts': "import './util.ts';", 'util.ts': 'earlier' }, '');
    if (isCarried) next.refresh();
    next.edit('util.ts', 'later');
    expect(load(nextLab(false)).notices).toEqual(notices);
  });

  test('keeps every word that was typed in it: in its files, or in a backup if the student has carried over', () => {
    const step = fc.record({
      kind: fc.constantFrom('type', 'type earlier', 'reload', 'hear', 'carry over'),
      name: fc.constantFrom('a.ts', 'log.ts', 'util.ts'),
    });
    fc.assert(
      fc.property(fc.boolean(), fc.array(step, { maxLength: 16, size: 'max' }), (unchanged, steps) => {
        const { load } = tabOf(new FakeArea(), lab);
        let next = load(nextLab(unchanged));
        const typed: string[] = [];
        for (const [n, { kind, name }] of steps.entries()) {
          if (kind === 'type') typed.push(`<${n}>`);
          if (kind === 'type') next.edit(name, `${next.files[name] ?? ''}<${n}>`);
          if (kind === 'type earlier') load().edit(name, `import './util.ts'; // ${n}`);
          if (kind === 'reload') next = load(nextLab(unchanged));
          if (kind === 'hear') next.refresh();
          if (kind === 'carry over') next.carryOver();
        }
        next = load(nextLab(unchanged));
        const kept = steps.some(({ kind }) => kind === 'carry over') ? textsIn(next) : Object.values(next.files);
        expect(typed.filter((word) => !kept.join().includes(word))).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });

  test('keeps what the page of commit abab82fd has stored, and offers to replace an old copy', () => {
    const shared = new FakeArea();
    const files = { 'a.ts': 'old copy', 'log.ts': 'mine', 'draft.ts': 'draft' };
    const backup = { at: 1, reason: 'you reset log.ts', files: { ...files, 'log.ts': 'older' } };
    const stored = {
      'lockstep / 01-a': { files: { ...skeleton, 'a.ts': 'fixed' }, skeleton },
      'lockstep / 02-b': { files, skeleton: nextLab(true).skeleton },
      'lockstep / 02-b backups': [backup],
    };
    for (const [key, value] of Object.entries(stored)) shared.setItem(key, JSON.stringify(value));
    const work = tabOf(shared, lab).load(nextLab(true));
    const notices = [expect.stringContaining('Carry over your code from lab 01')];
    expect(work).toMatchObject({ files, backups: [backup], notices });
    work.carryOver();
    expect([work.files, work.backups[0]?.files]).toEqual([{ ...files, 'a.ts': 'fixed' }, files]);
    work.restore(backup);
    expect(work.files).toEqual(backup.files);
  });
});

test('whatever two tabs do, and whenever storage is full, every word that was typed can be found again', () => {
  const step = fc.record({
    tab: fc.constantFrom(0, 1),
    kind: fc.constantFrom('type', 'type', 'reload', 'hear', 'reset', 'fill', 'free', 'publish', 'restore'),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 16, size: 'max' }), (steps) => {
      const shared = new FakeArea();
      const tabs = [tabOf(shared, lab), tabOf(shared, lab)].map(({ load }) => ({ load, work: load() }));
      const typed: string[] = [];
      let published = skeleton;
      for (const [n, { tab: place, kind }] of steps.entries()) {
        const tab = tabs[place] as (typeof tabs)[number];
        if (kind === 'type') typed.push(`<${n}>`);
        if (kind === 'type') tab.work.edit('a.ts', `${tab.work.files['a.ts']}<${n}>`);
        if (kind === 'reload') tab.work = tab.load({ skeleton: published });
        if (kind === 'publish') published = { ...skeleton, 'a.ts': `version ${n}\n${skeleton['a.ts']}` };
        if (kind === 'restore') for (const oldest of tab.work.backups.slice(-1)) tab.work.restore(oldest);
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

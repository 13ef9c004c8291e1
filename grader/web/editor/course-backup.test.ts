/** Backing up all labs in one file, and restoring them. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { backUpCourse, restoreCourse } from './course-backup.ts';
import { Records } from './records.ts';
import { shareInFile } from './share.ts';
import { FakeArea, storeOf, tabOf } from './storage.fixture.ts';
import { type Lab, Work } from './work.ts';

const skeleton = { 'a.ts': 'one\ntwo\nthree\n' };
const lab: Lab = { id: '01-a', handIn: ['a.ts'], skeleton, course: '/', isOwnPath: () => true };
const ids = ['01-a', '02-b', '03-c'];

/** A browser in which each lab has this text, followed by the lab's id. */
function browserWith(text: string) {
  const shared = new FakeArea();
  const store = storeOf(shared);
  const open = (id: string, changes: Partial<Lab> = {}) => tabOf(shared, lab).load({ id, ...changes });
  for (const id of ids) open(id).edit('a.ts', text + id);
  const work = new Work(lab, store);
  return { shared, store, work, open, restore: (file: string) => restoreCourse(file, store, lab, work) };
}

test("another browser gets this course's code and progress, and merges a newer skeleton", () => {
  const from = browserWith(skeleton['a.ts']);
  from.open('04-d', { course: '/other/' }).edit('a.ts', 'another course');
  const progress = { done: ['A1'], next: 'A2' };
  const summary = { done: 1, of: 2, isFinished: false, at: 1 };
  const passed = { files: { 'a.ts': 'good' }, skeleton, done: ['A1'], tests: 't', at: 1 };
  Object.assign(new Records(from.store, '/', '02-b'), { progress, summary }).offerPassed(passed, false);
  const to = browserWith('here');
  expect(to.restore(backUpCourse(from.store, '/').text)).toEqual({ restored: ids, skipped: [] });
  expect(to.work.files).toEqual(from.work.files);
  expect(new Records(to.store, '/', '02-b')).toMatchObject({ progress, summary, passed });
  expect(to.open('03-c', { skeleton: { 'a.ts': 'ONE\ntwo\nthree\n' } }).files['a.ts']).toBe('ONE\ntwo\nthree\n03-c');
});

test('the file has the code for which storage had no room', () => {
  const { shared, store, work } = browserWith('old');
  shared.isFull = true;
  work.edit('a.ts', 'only in this tab');
  expect(backUpCourse(store, '/').text).toContain('only in this tab');
});

test('however little room there is, what a restore replaces outlasts the tab, and it says what it skipped', () => {
  fc.assert(
    fc.property(fc.nat(900), fc.nat(100), fc.nat(100), (room, mine, theirs) => {
      const before = `m${'m'.repeat(mine)}`;
      const after = 't'.repeat(theirs);
      const { shared, open, restore } = browserWith(before);
      shared.quota = [...shared.items.values()].join('').length + room;
      const { restored, skipped } = restore(backUpCourse(browserWith(after).store, '/').text);
      expect([...restored, ...skipped].sort()).toEqual(ids);
      for (const id of ids) {
        const { files, backups } = open(id);
        expect([files, ...backups.map((it) => it.files)]).toContainEqual({ 'a.ts': before + id });
        if (id !== lab.id) expect(files['a.ts']).toBe((skipped.includes(id) ? before : after) + id);
      }
    }),
    { numRuns: 300 },
  );
});

test('a backup that is opened in place of a share is refused', () => {
  const { text } = backUpCourse(browserWith('theirs').store, '/');
  expect(() => shareInFile(text)).toThrow('choose "Restore all labs"');
});

test.each([
  ['is cut short', (text: string) => text.slice(0, -1)],
  ['names another key', (text: string) => text.replace('"03-c"', '"01-a backups"')],
  ['has no labs', (text: string) => JSON.stringify({ ...JSON.parse(text), labs: [] })],
  ['lists a lab twice', (text: string) => text.replace('"03-c"', '"02-b"')],
  ['has a path outside the lab', (text: string) => text.replace('"a.ts":"there03', '"../a.ts":"there03')],
])('a file that %s changes nothing', (_, damage) => {
  const { shared, restore } = browserWith('here');
  const before = [...shared.items];
  expect(() => restore(damage(backUpCourse(browserWith('there').store, '/').text))).toThrow('damaged');
  expect([...shared.items]).toEqual(before);
});

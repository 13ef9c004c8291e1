import { expect, test } from 'vitest';
import { transcriptOf } from '#dev/transcript';
import { mayBeOwnPath } from '../loader/program-files.ts';
import { SIZE_MAX } from '../loader/text-file.ts';
import { type Entry, escaping, limits, linked } from './entries.ts';
import type { SoughtLab } from './lab.ts';
import { type Found, isCourseFile, likeliestIn, versionsIn, wantsOf } from './versions.ts';

const handIn = ['one.ts', 'two.ts'];
const lab: SoughtLab = {
  id: '03-tiny',
  handIn,
  skeleton: { 'one.ts': 'todo()', 'two.ts': 'given' },
  isOwnPath: (path) => mayBeOwnPath(path) && !handIn.includes(path),
  labs: ['03-tiny', '04-next'],
  verb: 'graded',
};

type Upload = Record<string, string | Partial<Entry>>;

const entriesOf = (upload: Upload): Entry[] =>
  Object.entries(upload).map(([path, content]) => ({
    path: path === '' ? [] : path.split('/'),
    size: 0,
    ...(typeof content === 'string' ? { bytes: new TextEncoder().encode(content) } : content),
  }));

/** The texts of the files, without their imports. */
function programIn(found: Found): string {
  if (found.kind === 'refused') return 'refused';
  const texts = found.handIn.files.map(([, text]) => text.replace(/import '.*';/, ''));
  return `${texts.join(' ')}${found.isSkeleton ? ' (skeleton)' : ''}`;
}

const both = (folder: string, text: string) => ({ [`${folder}one.ts`]: text, [`${folder}two.ts`]: text });
const importing = (...paths: string[]) => ({
  'one.ts': `${paths.map((path) => `import './${path}';`).join('')}A`,
  'two.ts': 'A',
});
const skeleton = lab.skeleton;
const damaged = { problem: 'is damaged' };
const links = (length: number) =>
  Object.fromEntries(Array.from({ length }, (_, nth) => [`link${nth}`, { problem: linked }]));

const cases: [title: string, expected: string, Upload][] = [
  ['work beside the skeleton', 'A A', { ...skeleton, ...both('x/', 'A') }],
  ['work beside an older skeleton', 'A A', { 'one.ts': 'old todo()', 'two.ts': 'old', ...both('x/', 'A') }],
  ["the upload's own skeleton", 'A A (skeleton)', { ...both('', 'A'), 'x/tests/skeleton/one.ts.txt': 'A' }],
  ['only notes', 'note todo() note (skeleton)', { 'one.ts': 'note todo()', 'two.ts': 'note' }],
  ['work and a later copy with notes', 'A A', { ...both('', 'A'), 'one-2.ts': 'note todo()' }],
  ['work in one file', 'A given', { ...skeleton, 'one.ts': 'A' }],
  ['only a file without todos', 'A', { 'two.ts': 'A', 'on.ts': 'B' }],
  ['a missing file', 'A', { 'one.ts': 'A', 'x/twoo.ts': 'B' }],
  ['the fuller folder', 'A A', { 'one.ts': 'B', ...both('x/', 'A') }],
  ["the lab's folder", 'A A', { ...both('', 'B'), ...both('x/labs/03-tiny/', 'A') }],
  ['the top folder', 'A A', { ...both('', 'A'), ...both('x/', 'B') }],
  ['the shallower folder', 'A A', { ...both('long/', 'A'), ...both('x/y/', 'B') }],
  ['the later folder', 'A A', { ...both('try10/', 'A'), ...both('try2/', 'B') }],
  ['numbered files', 'A A', { ...both('', 'B'), 'one (12).ts': 'A', 'two-12.ts': 'A' }],
  ['identical copies', 'A A', { ...both('x/', 'A'), 'y/one(1).ts': 'A', ...skeleton }],
  ['work in two folders', 'A B', { ...skeleton, 'one.ts': 'A', 'x/two.ts': 'B' }],
  ['one empty file', 'A ', { 'one.ts': 'A', 'two.ts': '' }],
  ['empty files', 'refused', both('', ' \n')],
  ['nothing', 'refused', { 'x/y/': {} }],
  ['another lab', 'refused', { ...both('04-next/', 'A'), 'grader/x/y.ts': '', 'a.rar.txt': {} }],
  ['other files', 'refused', { a: {}, b: {}, c: {}, 'd.rar': {} }],
  ['a damaged upload', 'refused', { '': damaged }],
  ['a huge upload without work', 'refused', { a: { size: limits.unpacked + 1 }, 'b.zip': damaged }],
  ['a huge upload', 'A A', { ...both('', 'A'), ...links(7), a: { size: limits.unpacked + 1 } }],
  ['a skeleton with links', 'todo() given (skeleton)', { ...skeleton, ...links(5), a: { size: limits.unpacked } }],
  ['a skeleton and a damaged archive', 'refused', { ...skeleton, 'work.zip': damaged }],
  ['a skeleton and a damaged file', 'refused', { ...skeleton, 'x/one.ts': damaged }],
  ['a link and an older version', 'refused', { ...both('old/', 'B'), 'one.ts': { problem: linked }, 'two.ts': 'A' }],
  ['a damaged version', 'A', { 'one.ts': damaged, 'two.ts': damaged, 'x/one.ts': 'A' }],
  ['a hostile archive', 'refused', { ...both('x/a.zip/', 'A'), 'x/a.zip/../b.zip': { problem: escaping } }],
  ['work beside a hostile archive', 'A A', { ...both('x/a.zip/', 'A'), 'x/b.zip/../c': { problem: escaping } }],
  ['a file that is too large', 'A', { 'one.ts': 'A', 'two.ts': {}, 'tests/skeleton/a': {} }],
  ['own files with hand-in names', 'A A B C', { ...importing('one-2', 'lib/two'), 'one-2.ts': 'B', 'lib/two.ts': 'C' }],
  ['an own file without its folder', 'A A B', { ...importing('lib/log', 'lib/two'), 'log-1.ts': 'C', 'log-2.ts': 'B' }],
  ['an own file outside its folder', 'A A', { ...importing('lib/log'), 'log.ts': 'B', 'lib/x/y.ts': '' }],
  [
    'versions of own files',
    'A A B C',
    { ...importing('b', 'c'), 'b.ts': 'B', 'b-1.ts': 'X', 'c.ts': 'C', 'c-1.ts': 'C' },
  ],
  ['numbered own files', 'A A B C', { ...importing('b', 'b-1'), 'b.ts': 'B', 'b-1.ts': 'C' }],
  [
    'an own file in one of two folders',
    'A A B',
    { 'x/one.ts': "import './lib/b';A", 'two.ts': 'A', 'x/lib/b.ts': 'B' },
  ],
];

test("the student's own work is chosen, in whatever order the files are listed", () => {
  for (const [title, expected, upload] of cases)
    for (const entries of [entriesOf(upload), entriesOf(upload).toReversed()])
      expect(programIn(likeliestIn(entries, lab)), title).toBe(expected);
});

test('every choice and refusal is explained', async () => {
  const sentences = cases.map(([title, , upload]) => {
    const found = likeliestIn(entriesOf(upload), lab);
    if (found.kind === 'refused') return [title, [found.why]] as const;
    return [title, [...found.choices, ...found.remarks, ...found.handIn.problems.map(({ fix }) => fix)]] as const;
  });
  await expect(transcriptOf(sentences)).toMatchFileSnapshot('golden/choices.txt');
});

test('each different program is a version, with the files that lead to it', () => {
  const listed = (upload: Upload, options = {}) =>
    versionsIn(entriesOf(upload), lab, options).map(({ found, entries }) => `${programIn(found)}: ${entries.length}`);
  expect(listed({ ...both('x/', 'B'), ...both('y/', 'A'), ...both('z/', 'A') })).toEqual(['A A: 4', 'B B: 2']);
  expect(listed({ ...both('', 'B'), 'one-1.ts': 'A', 'two-1.ts': 'A' })).toEqual(['A A: 2', 'B B: 2']);
  expect(listed({ 'one.ts': { problem: linked }, 'x/one.ts': 'A', 'y/one.ts': 'A' })).toEqual(['refused: 0', 'A: 2']);
  const notes = { 'one.ts': 'A todo()', 'x/one.ts': 'B todo()' };
  expect(listed(notes)).toEqual(['A todo() (skeleton): 0']);
  expect(listed(notes, { listsUnstarted: true })).toHaveLength(2);
  expect(listed({ ...notes, 'y/one.ts': 'C' }, { listsUnstarted: true })).toEqual(['C: 1']);
});

test("the course's own files are not taken for work", () => {
  const ours = ['04-next', 'labs/09-unknown', '03-tiny/tests', 'solutions/03-tiny', 'grader/cli'];
  const theirs = ['labs/03-tiny', 'labs/mine', '09-march', 'x/tests', 'solutions', 'grader'];
  expect([...ours, ...theirs].filter((folder) => isCourseFile([...folder.split('/'), 'one.ts'], lab))).toEqual(ours);
});

test('only files that could be part of a program are read', () => {
  const isRead = (path: string, size = SIZE_MAX) => wantsOf(lab)(path.replace(/.*\//, ''), size, path);
  const read = ['log.ts', 'one.ts.txt', 'ada_ONE-1.TS', 'autograder/cli/a.ts', 'grader/cli/one.ts'];
  const unread = ['notes.txt', 'grader/cli/a.ts', 'x/labs/03-tiny/tests/a.ts'];
  expect([...read, ...unread].filter((path) => isRead(path))).toEqual(read);
  expect(isRead('one.ts', SIZE_MAX + 1)).toBe(false);
});

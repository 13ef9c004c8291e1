import { expect, test } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import { keysToScanFor, scanForLeaks } from './canaries.ts';

const SOLUTION = 'solutions/03-tiny/one.ts';

/** Without its spaces, each line is just long enough to count. */
const code = (lines: number) => Array.from({ length: lines }, (_, nth) => `a < b && c > "é${nth}";`).join('\n');
const added = (text: string, sign = '+') => text.replace(/^/gm, sign);

function leaksIn(
  files: Record<string, string>,
  course: Record<string, string> = { [SOLUTION]: code(5) },
  solutions: string[] = [],
  keys: readonly string[] = [],
) {
  const root = courseOf({ 'labs/03-tiny/lab.json': JSON.stringify(manifest), ...course });
  return scanForLeaks(new Map(Object.entries(files)), { solutions }, keys, root).leaks;
}

test('five lines of a solution are a leak, however they are laid out', () => {
  const escaped = code(5)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
  const files = {
    short: code(4),
    spaced: `A long first line\n${code(5).replaceAll(' ', '\t ')}\nA long last line`,
    padded: code(5).replaceAll('\n', "\n}\nimport { a } from 'b';\n  anImportedName,\n"),
    'a.html': escaped.replaceAll('é', '<span class="x">&#233;</span>'),
    'b.html': escaped.replaceAll('é', '&#xE9;'),
  };
  expect(leaksIn(files)).toEqual(
    ['spaced:2', 'padded:1', 'a.html:1', 'b.html:1'].map((it) => `${it} repeats ${SOLUTION}:1.`),
  );
});

test('lines that only resemble imports count', () => {
  const text = `${code(2)}\nconst important = 1;\nproperty: value,\nfirst, second, third`;
  expect(leaksIn({ text }, { [SOLUTION]: text })).toHaveLength(1);
});

test.each([
  ['grader/dev/support/models/paxos.ts', code(5), 1],
  ['solutions/03-tiny/evidence/alternatives.diff', added(code(5)).replace('\n', '\n-a line that is removed\n'), 1],
  ['solutions/03-tiny/evidence/alternatives.diff', added(code(5), '-'), 0],
  ['solutions/03-tiny/tests/index.ts', code(9), 0],
  ['solutions/03-tiny/tests/index.ts', code(10), 1],
  ['solutions/03-tiny/one.test.ts', code(9), 0],
  ['solutions/03-tiny/one.ts.md', code(5), 0],
  ['grader/example/solutions/one.ts', code(5), 0],
])('what %s may share with a public file (case %#)', (path, text, leaks) => {
  expect(leaksIn({ public: code(10) }, { [path]: text })).toHaveLength(leaks);
});

test('only a skeleton or a solution that is handed out makes a passage public', () => {
  const notes = code(5);
  expect(leaksIn({ notes, 'labs/03-tiny/tests/skeleton/one.ts.txt': notes })).toEqual([]);
  expect(leaksIn({ notes, [SOLUTION]: notes }, undefined, ['03-tiny'])).toEqual([]);
  expect(leaksIn({ notes }, undefined, ['03-tiny'])).toHaveLength(1);
  expect(leaksIn({ [SOLUTION]: notes })).toHaveLength(1);
});

test('the mark is found, and so is a key', () => {
  const files = { a: '// NOT-FOR-STUDENTS', b: 'key=12345678', c: '' };
  expect(leaksIn(files, {}, [], ['12345678'])).toEqual(['a is marked NOT-FOR-STUDENTS.', 'b contains the course key.']);
  expect(leaksIn(files, {}, [], ['87654321'])).toHaveLength(1);
});

test.each<[string, Record<string, string>, string[]]>([
  ['an ordinary word', { '.course-key': 'distributed\n' }, []],
  ['weak', { '.course-key': `${'ab'.repeat(10)}\n` }, ['ab'.repeat(10)]],
  ['unreadable', { '.course-key/a-folder-instead': '' }, []],
])('a key file that is %s is an error only if it is in use', (_, files, fromFile) => {
  const root = courseOf(files);
  const key = 'c4f1e07b9a2d48e6b35f70d19c8a';
  expect(keysToScanFor(root, { LOCKSTEP_KEY: key })).toEqual([key, ...fromFile]);
  expect(() => keysToScanFor(root, {})).toThrow('.course-key');
});

test('a course without a key has none to scan for', () => {
  expect(keysToScanFor(courseOf({}), {})).toEqual([]);
});

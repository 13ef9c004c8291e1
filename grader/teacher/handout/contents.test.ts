import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf, tiny } from '#dev/tiny-course';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Selection } from '../../grading/loader/student-copy.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { autograderFiles } from './autograder.ts';
import { scanForLeaks } from './canaries.ts';
import { builtSuite, courseFiles, leftOut } from './contents.ts';

const whole: Selection = { labs: labFolders(), solutions: [] };
const files = await courseFiles(whole, courseRoot);
const source = (path: string) => readFileSync(join(courseRoot, path), 'utf8');
const only = (lab: string, more: Partial<Selection> = {}): Selection => ({ ...whole, labs: [lab], ...more });

test('it contains no solution, no hidden test source, and nothing that gives away most of a lab', () => {
  const secret =
    /^(solutions|lectures|findings|\.git)\/|^grader\/(dev\/|(cli\/)?teacher\/|.*\.(test|fixture)\.ts$)|STRENGTH|rules\.txt/;
  expect([...files.keys()].filter((path) => secret.test(path))).toEqual([]);
  expect(scanForLeaks(files, whole, ['the-course-key'], courseRoot).leaks).toEqual([]);
  expect([...leftOut(files, whole.labs, courseRoot).values()].flat()).toContain('grader/dev/support/models/paxos.ts');
});

test('every alias that its code imports leads to one of its files', () => {
  const { imports } = JSON.parse(source('package.json'));
  const aliases = [...files]
    .filter(([path]) => /\.(ts|css)$/.test(path))
    .flatMap(([, text]) => [...String(text).matchAll(/^(?!import type |export type ).*['"](#[\w/.-]+)['"];$/gm)])
    .map(([, alias = '']) => alias)
    .filter((alias) => alias in imports);
  expect(aliases).toContain('#contract');
  expect([...new Set(aliases)].filter((alias) => !files.has(imports[alias].slice('./'.length)))).toEqual([]);
});

test('only the chosen labs and solutions are in it', async () => {
  const paths = [
    ...(await courseFiles(only('02-two-phase-commit', { solutions: ['02-two-phase-commit'] }), courseRoot)).keys(),
  ];
  expect(paths.filter((path) => /\/\d\d-/.test(path) && !path.includes('/02-'))).toEqual([]);
  expect(paths.filter((path) => path.startsWith('solutions')).length).toBe(3);
});

test("its README has the course's title", async () => {
  const overview = { title: 'CS 1', deadlines: [] };
  const titled = await courseFiles({ labs: [], solutions: [], overview }, courseRoot);
  expect(titled.get('README.md')).toMatch(/^# CS 1\n/);
});

test('hidden tests may import each other, but never a solution', async () => {
  const built = (path: string) =>
    builtSuite(
      '03-tiny',
      courseOf(
        tiny({
          'solutions/03-tiny/tests/index.ts': `export * from '${path}';`,
          'solutions/03-tiny/tests/more.ts': 'export const more = 4321;',
        }),
      ),
    );
  expect(await built('./more.ts')).toContain('4321');
  await expect(built('../one.ts')).rejects.toThrow('solutions/03-tiny/one.ts is secret');
});

const proposer = source('solutions/04-single-decree-paxos/proposer.ts');
const some = (text: string, from: number) =>
  text
    .split('\n')
    .slice(from, from + 30)
    .join('\n');

test.each([
  ['labs/notes.md', some(proposer, 40).replaceAll('  ', '\t'), 'repeats solutions/04-single-decree-paxos/'],
  [
    'lectures/index.html',
    some(proposer, 40)
      .replace(/[&<>"']/g, (it) => `&#x${it.charCodeAt(0).toString(16)};`)
      .replaceAll('this', '<b>this</b>'),
    'repeats solutions/04',
  ],
  [
    'labs/more.ts',
    some(source('solutions/06-raft-replication/tests/scenarios/appends.ts'), 40),
    'repeats solutions/06',
  ],
  ['grader/model.ts', source('grader/dev/support/models/paxos.ts'), 'repeats grader/dev/support/models/paxos.ts'],
  ['README.md', 'key: the-course-key', 'contains the course key'],
  ['labs/exam.md', '<!-- NOT-FOR-STUDENTS -->', 'is marked NOT-FOR-STUDENTS'],
])('a leak in %s is found', (path, text, words) => {
  expect(scanForLeaks(new Map([[path, text]]), whole, ['the-course-key'], courseRoot).leaks).toEqual([
    expect.stringContaining(words),
  ]);
});

test("a secret autograder has the solution's nodes, and a public one does not", async () => {
  const lab = loadManifest('00-warm-up');
  const secret = await autograderFiles('gradescope', lab, () => 'a key', []);
  const folder = makeTempFolder();
  writeFiles(folder, secret);
  const { files } = readProgram(lab.id, { kind: 'skeleton' }, folder, join(folder, 'course'));
  expect(files.get('reference-client.ts')).toBe(source('solutions/00-warm-up/client.ts'));
  const open = await autograderFiles('classroom50', lab, () => 'a key', []);
  expect(String(open.get('course.zip'))).toContain('labs/00-warm-up/client.ts');
  expect(String(open.get('course.zip'))).not.toContain('solutions/00-warm-up');
});

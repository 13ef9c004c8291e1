/** Which files of a made-up course students get. `contents.test.ts` checks the real course. */
import { expect, test, vi } from 'vitest';
import { courseOf, type Files, manifest } from '#dev/tiny-course';
import { transcriptOf } from '#dev/transcript';
import { builtSuite, courseFiles, leftOut } from './contents.ts';

// These need the whole kit.
vi.mock(import('./top-files.ts'), () => ({ topFiles: () => new Map() }));
vi.mock(import('./packages.ts'), () => ({ packageFiles: () => new Map() }));
vi.mock(import('./forwarders.ts'), () => ({ forwarders: new Map() }));
vi.mock('./bundled-libraries.ts', () => ({
  POLYFILLS: 'polyfills',
  bundledLibraries: async () => new Map([['polyfills', '']]),
}));

const LAB = 'labs/03-tiny';
const empty = (folder: string, ...names: string[]) => Object.fromEntries(names.map((it) => [`${folder}/${it}`, '']));
const importing = (...paths: string[]) => paths.map((path) => `import '${path}';\n`).join('');

const small = {
  [`${LAB}/lab.json`]: JSON.stringify(manifest),
  [`${LAB}/one.ts`]: 'todo();',
  ...empty(LAB, 'two.ts', 'README.md', 'spec.md', 'tests/public.suite.ts'),
};
const solution = empty('solutions/03-tiny', 'one.ts', 'two.ts');
const filesIn = (root: string, solutions: string[] = []) => courseFiles({ labs: ['03-tiny'], solutions }, root);

test('students get what they open, run or import, but nothing secret, even if it is imported', async () => {
  const handedOut = {
    ...small,
    [`${LAB}/lab.json`]: JSON.stringify({ ...manifest, given: ['given.ts'] }),
    [`${LAB}/spec.md`]: '![A run](run.svg)',
    [`${LAB}/tests/public.suite.ts`]: importing(
      '../messages.ts',
      '../../04-next/tests/rules.ts',
      '../../04-next/solved.ts',
      '../../../solutions/03-tiny/tests/more.ts',
      './absent.ts',
    ),
    ...empty(
      LAB,
      'run.svg',
      'messages.ts',
      'tests/given.ts',
      'tests/stage.ts',
      'tests/steps/index.ts',
      'tests/worlds/domain.ts',
      'tests/etcd/a.go',
    ),
    'labs/04-next/tests/rules.ts': '',
    'grader/cli/command/index.mjs': importing('../teacher/class.ts', '../../../labs/04-next/messages.ts'),
    'grader/contract/index.ts': "import type { Node } from './node.ts';",
    ...empty(
      'grader',
      'contract/node.ts',
      'cli/command/package.json',
      'grading/course/index.ts',
      'grading/course/schemas.ts',
    ),
    ...empty('grader/student/testing', 'index.ts', 'public-tests.ts'),
  };
  const root = courseOf({
    ...handedOut,
    ...solution,
    ...empty(LAB, 'old/tests/steps/index.ts', 'tests/steps.ts.old', 'tests/worlds/domain.ts.old'),
    ...empty('labs/04-next', 'lab.json', 'solved.ts', 'messages.ts'),
    'labs/shared/unused.ts': '',
    ...empty('solutions', '04-next/solved.ts', '04-next/tests/rules.ts', '03-tiny/tests/more.ts'),
    ...empty(
      'grader',
      'cli/teacher/class.ts',
      'dev/support/models/paxos.ts',
      'teacher/course/example/solutions/a/tests/a.ts',
    ),
    'lectures/notes.md': '',
    'findings/a.md': '',
  });
  const files = await filesIn(root);
  const made = empty(`${LAB}/tests`, 'hidden.js', 'lab.test.ts', 'skeleton/one.ts.txt', 'skeleton/two.ts.txt');
  expect([...files.keys()].sort()).toEqual([...Object.keys({ ...handedOut, ...made }), 'polyfills'].sort());
  expect(files.get(`${LAB}/tests/lab.test.ts`)).toContain("editorTests('03-tiny')");
  expect(files.get(`${LAB}/tests/hidden.js`)).toContain('hiddenTests=[]');
  await expect(transcriptOf([...leftOut(files, ['03-tiny'], root)])).toMatchFileSnapshot('golden/left-out.txt');
});

test("a released solution is added, and a lab's own editor tests are kept", async () => {
  const files = await filesIn(courseOf({ ...small, ...solution, [`${LAB}/tests/lab.test.ts`]: 'own' }), ['03-tiny']);
  expect([...files.keys()].filter((path) => path.startsWith('solutions'))).toEqual(Object.keys(solution));
  expect(String(files.get(`${LAB}/tests/lab.test.ts`))).toBe('own');
});

test.each<[Files, RegExp]>([
  [{ [`${LAB}/one.ts`]: 'solved();' }, /never calls todo/],
  [empty(`${LAB}/tests/skeleton`, 'one.ts.txt', 'two.ts.txt'), /differs from.*reset 03$/s],
  [{}, /one.ts is missing. `npx lockstep check 03`/],
])('a lab that may have been solved in place, or is incomplete, is refused (case %#)', async (changes, words) => {
  await expect(filesIn(courseOf({ ...small, ...changes }), ['03-tiny'])).rejects.toThrow(words);
});

test('hidden tests lose their names and comments, and bundle nothing but each other', async () => {
  const built = (...paths: string[]) =>
    builtSuite(
      '03-tiny',
      courseOf({
        ...solution,
        'solutions/03-tiny/tests/index.ts': importing(...paths),
        'solutions/03-tiny/tests/more.ts': '/*! secret */ let secret = f(); g(secret, secret, 4321);',
      }),
    );
  const text = await built('#course', `../../../${LAB}/messages.ts`, './more.ts');
  expect(text).toMatch(/^import"#course";import"\.\/\.\.\/messages.ts";.*4321/);
  expect(text).not.toContain('secret');
  await expect(built('../one.ts')).rejects.toThrow(/cannot be built.*one.ts is secret/s);
});

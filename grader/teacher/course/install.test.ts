import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import { UsageError } from '../../grading/course/errors.ts';
import { suiteHash } from '../../grading/loader/hash.ts';
import { isInstalledLab } from '../../grading/loader/installed.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { KIT_PACKAGE, kitRoot } from '../../grading/loader/root.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { loadCourseFile } from './course-file.ts';
import { adopt, installCourse, isOnlyADependency } from './install.ts';

const LAB = 'labs/03-tiny';
const HIDDEN = 'solutions/03-tiny/tests/index.ts';
const kit = {
  [`${LAB}/lab.json`]: JSON.stringify(manifest),
  [`${LAB}/README.md`]: 'lesson',
  [`${LAB}/spec.md`]: 'spec',
  [`${LAB}/one.ts`]: 'skeleton',
  'solutions/03-tiny/one.ts': 'solution',
  [HIDDEN]: 'hidden',
  'lectures/03-tiny/notes.md': 'notes',
  'lectures/appendix/notes.md': 'appendix',
  'labs/04-other/lab.json': JSON.stringify({ ...manifest, id: '04-other', lecture: undefined }),
  'lectures/10-extra/figures.ts': "import { world } from '#lab/04-other';",
};

/** `more` starts on line 5. */
const listing = (lab: string, more = '') => `results: out\nlabs:\n  - lab: ${lab}\n    weight: 1\n${more}`;
const points = (a: string, b = 'B: { live: 30 }') => `    points:\n      ${a}\n      ${b}\n`;
const otherPoints = listing('03', points('A: { safe: 70 }'));

function course(courseFile = listing('03')) {
  const inPackage = Object.entries(kit).map(([path, text]) => [`${KIT_PACKAGE}/${path}`, text]);
  const root = courseOf({ ...Object.fromEntries(inPackage), 'course.yaml': courseFile });
  const refreshSpec = vi.fn(
    async (lab: string, spec: string) => `${spec} ${loadManifest(lab, root).parts[0]?.points.safe}`,
  );
  return {
    root,
    refreshSpec,
    read: (path: string) => readFileSync(join(root, path), 'utf8'),
    edit: (path: string, text: string) => saveOrThrow(join(root, path), text),
    upgrade: (path: string, text: string) => saveOrThrow(join(root, KIT_PACKAGE, path), text),
    /** Returns the notices. */
    async install(isAdopting = false) {
      const notices: string[] = [];
      await installCourse(root, { refreshSpec, isAdopting, onNotice: (text) => notices.push(text) });
      return notices;
    },
  };
}

test('a listed lab comes with its solution and chapter, which Git ignores until they are adopted', async () => {
  const { root, install, upgrade, read } = course();
  const git = (...words: string[]) => execFileSync('git', words, { cwd: root, encoding: 'utf8' });
  const untracked = () => git('ls-files', '--others', '--exclude-standard', 'labs', 'solutions', 'lectures');
  git('init', '--quiet');
  expect(await install()).toEqual([]);
  expect(labFolders(root)).toEqual(['03-tiny']);
  expect(isInstalledLab('03-tiny', root)).toBe(true);
  expect(untracked()).toBe('');

  expect(adopt('3', root)).toEqual([LAB, 'solutions/03-tiny', 'lectures/03-tiny']);
  upgrade(`${LAB}/README.md`, 'new lesson');
  await install();
  expect(read(`${LAB}/README.md`)).toBe('lesson');
  expect(isInstalledLab('03-tiny', root)).toBe(false);
  expect(untracked()).toContain('solutions/03-tiny/one.ts');
});

test('a course that was created by 1.0 finds the labs of this version, and keeps the rest of its package.json', async () => {
  const { install, edit, read } = course();
  const packageWith = (path: string) => JSON.stringify({ name: 'mine', imports: { '#lab/*': path } }, null, 4);
  edit('package.json', packageWith('./labs/*/tests/rules/index.ts'));
  expect(await install()).toEqual([expect.stringContaining('"#lab/*" in package.json')]);
  const { imports } = JSON.parse(readFileSync(join(kitRoot, 'package.json'), 'utf8'));
  expect(read('package.json')).toBe(packageWith(imports['#lab/*']));
  expect(await install()).toEqual([]);
});

test('the appendix is listed and adopted by its name', async () => {
  const { root, install, read } = course(listing('03', 'chapters:\n  - chapter: appendix'));
  await install();
  expect(read('lectures/appendix/notes.md')).toBe('appendix');
  expect(adopt('lectures/appendix', root)).toEqual(['lectures/appendix']);
});

test('the copies follow the kit and the course file', async () => {
  const { root, install, upgrade, edit, read } = course();
  await install();
  upgrade(`${LAB}/one.ts`, 'new skeleton');
  rmSync(join(root, KIT_PACKAGE, LAB, 'README.md'));
  await install();
  expect(read(`${LAB}/one.ts`)).toBe('new skeleton');
  expect(existsSync(join(root, LAB, 'README.md'))).toBe(false);
  edit('course.yaml', listing('04'));
  expect(await install()).toEqual([]);
  expect(['labs', 'solutions', 'lectures'].flatMap((top) => readdirSync(join(root, top)))).toEqual(['04-other']);
});

test("the teacher's own lab takes the place of the kit's with the same number", async () => {
  const { root, install, edit } = course();
  edit('labs/03-mine/lab.json', JSON.stringify({ ...manifest, id: '03-mine' }));
  await install();
  expect(labFolders(root)).toEqual(['03-mine']);
  edit('course.yaml', otherPoints);
  await expect(install()).rejects.toThrow(/course.yaml:5: .* labs\/03-mine\/lab.json/);
});

test('points reach the specification, even after an interruption, and can be taken back', async () => {
  const { install, edit, read, refreshSpec } = course(otherPoints);
  refreshSpec.mockRejectedValueOnce(new Error('interrupted'));
  await expect(install()).rejects.toThrow('interrupted');
  await install();
  expect(await install()).toEqual([]);
  expect(read(`${LAB}/spec.md`)).toBe('spec 70');
  expect(refreshSpec).toHaveBeenCalledTimes(2);
  edit('course.yaml', listing('03'));
  await install();
  for (const path of [`${LAB}/spec.md`, `${LAB}/lab.json`] as const) expect(read(path)).toBe(kit[path]);
});

test.each([
  ['3: There is no lab "07". Available labs: 03-tiny, 04-other.', listing('07')],
  ['5: Lab 03 now has 95 points', listing('03', points('A: { safe: 65 }'))],
  ['6: Part A has no rule "save". Did you mean', listing('03', points('A: { save: 70 }'))],
  ['6: "safe" must be a whole number', listing('03', points('A: { safe: 7.5 }'))],
  ['6: "safe" must be a part with the points of its rules', listing('03', points('safe: 70'))],
  ['7: Lab 03 has no part "F"', listing('03', points('A: { safe: 70 }', 'F: { live: 30 }'))],
  ['6: There is no chapter "11"', listing('03', 'chapters:\n  - chapter: 11')],
])('nothing is installed after course.yaml:%s', async (mistake, courseFile) => {
  const { root, install } = course(courseFile);
  await expect(install()).rejects.toThrow(`course.yaml:${mistake}`);
  expect(existsSync(join(root, 'labs'))).toBe(false);
});

describe('no edit is lost', () => {
  test('a lab that was solved in place survives an upgrade and its removal', async () => {
    const { install, edit, upgrade, read } = course();
    await install();
    edit(`${LAB}/one.ts`, 'solved');
    edit(`${LAB}/.notes`, 'hidden');
    upgrade(`${LAB}/one.ts`, 'new skeleton');
    expect(await install()).toEqual([]);
    edit('course.yaml', listing('04'));
    const backup = /are in (.*)\.$/.exec(String(await install()))?.[1];
    expect(read(`${backup}/one.ts`)).toBe('solved');
    expect(read(`${backup}/.notes`)).toBe('hidden');
  });

  test('any other edit is reported, and holds up a change to the same file until it is deleted', async () => {
    const { root, install, edit, upgrade, read } = course();
    await install();
    edit(`${LAB}/README.md`, 'my lesson');
    upgrade(`${LAB}/spec.md`, 'new spec');
    expect(await install()).toEqual([expect.stringMatching(/README.md in labs\/03-tiny.*lockstep adopt 03/)]);
    upgrade(`${LAB}/README.md`, 'new lesson');
    upgrade('lectures/03-tiny/notes.md', 'new notes');
    await expect(install()).rejects.toThrow('You have edited labs/03-tiny/README.md');
    expect(await install(true)).toEqual([]);
    expect(read(`${LAB}/README.md`)).toBe('my lesson');
    expect(read('lectures/03-tiny/notes.md')).toBe('notes');
    rmSync(join(root, LAB, 'README.md'));
    expect(await install()).toEqual([]);
    expect(read(`${LAB}/README.md`)).toBe('new lesson');
  });
});

test('an edited file stays when a new version no longer has it', async () => {
  const { root, install, edit, read } = course();
  await install();
  edit(`${LAB}/README.md`, 'mine');
  rmSync(join(root, KIT_PACKAGE, LAB, 'README.md'));
  await install();
  expect(read(`${LAB}/README.md`)).toBe('mine');
});

test('a lab is adopted with all of its chapters, but not with others that share its number', async () => {
  const { root, install, upgrade } = course(listing('03', 'contents: [03, 03b, 03c]'));
  upgrade(`${LAB}/lab.json`, JSON.stringify({ ...manifest, moreLectures: ['03b-more'] }));
  for (const chapter of ['03b-more', '03c-apart']) upgrade(`lectures/${chapter}/notes.md`, 'notes');
  await install();
  expect(adopt('03', root)).toEqual([LAB, 'solutions/03-tiny', 'lectures/03-tiny', 'lectures/03b-more']);
  expect(adopt('03c', root)).toEqual(['lectures/03c-apart']);
});

describe('a lab that only a chapter uses', () => {
  const withChapter = listing('03', 'chapters:\n  - chapter: 10');

  test('is installed but not assigned, and stays when the chapter is adopted', async () => {
    const { root, install } = course(withChapter);
    await install();
    expect(labFolders(root)).toEqual(['03-tiny', '04-other']);
    expect(loadCourseFile(root)?.assignments.map(({ name }) => name)).toEqual(['03']);
    expect(labFolders(root).filter((id) => isOnlyADependency(id, root))).toEqual(['04-other']);
    adopt('lectures/10-extra', root);
    await install();
    expect(labFolders(root)).toEqual(['03-tiny', '04-other']);
  });

  test("cannot be replaced by the teacher's own", async () => {
    const { root, install, edit } = course(withChapter);
    edit('labs/04-mine/lab.json', JSON.stringify({ ...manifest, id: '04-mine' }));
    await expect(install()).rejects.toThrow("course.yaml:6: lectures/10-extra uses Lockstep's lab 04-other");
    expect(labFolders(root)).toEqual(['04-mine']);
  });
});

describe("only `adopt` or `new` makes a folder the teacher's", () => {
  test('a stray file is never lost, and never changes which tests run', async () => {
    const folder = fc.constantFrom(LAB, 'solutions/03-tiny', 'lectures/03-tiny', 'labs/03-old', 'solutions/03-old');
    const name = fc.constantFrom('TODO.md', 'README.md', 'one.ts', 'tests/index.ts', 'tests/hidden.js', '.gitignore');
    const stray = fc.tuple(folder, name).map((parts) => parts.join('/'));
    const property = fc.asyncProperty(fc.uniqueArray(stray, { minLength: 1, maxLength: 3 }), async (strays) => {
      const { root, install, edit, read } = course();
      for (const path of strays) edit(path, 'stray');
      const outcome = await install().catch((error: unknown) => error);
      for (const path of strays) expect(read(path)).toBe('stray');
      if (outcome instanceof UsageError) {
        const inTheWay = strays.filter((path) => path in kit || path.endsWith('tiny/.gitignore'));
        expect(inTheWay).toContain(/your file (\S+) is in the way/.exec(outcome.message)?.[1]);
      } else expect(suiteHash('03-tiny', root)).toBe(suiteHash('03-tiny', join(root, KIT_PACKAGE)));
    });
    await fc.assert(property, { numRuns: 40, examples: [[['solutions/03-tiny/NOTES.md']]] });
  });

  test.each([
    ['03', { [`${LAB}/lab.json`]: JSON.stringify({ ...manifest, title: 'Mine' }), [HIDDEN]: 'mine' }],
    ['lectures/03-tiny', { 'lectures/03-tiny/notes.md': 'mine', 'lectures/03-tiny/.gitignore': '*.pdf' }],
  ])('%s, written by hand under our name, waits to be adopted', async (name, files) => {
    const { root, install, edit, read } = course();
    for (const [path, text] of Object.entries(files)) edit(path, text);
    await expect(install()).rejects.toThrow(`npx lockstep adopt ${name}`);
    await install(true);
    adopt(name, root);
    expect(await install()).toEqual([]);
    for (const [path, text] of Object.entries(files)) expect(read(path)).toContain(text);
  });

  test("a chapter with a name of its own takes the place of the kit's", async () => {
    const { root, install, edit } = course();
    edit('lectures/03-mine/notes.md', 'mine');
    await install();
    expect(readdirSync(join(root, 'lectures'))).toEqual(['03-mine']);
  });

  test('an adopted lab keeps its hidden tests, even if `adopt` was interrupted, or it is refused', async () => {
    const { root, install, edit, read } = course();
    await install();
    edit(`${LAB}/.gitignore`, '# Adopted from Lockstep 0.2.0.\n');
    await install();
    expect(read(HIDDEN)).toBe('hidden');
    rmSync(join(root, 'solutions/03-tiny'), { recursive: true });
    await expect(install()).rejects.toThrow(`${HIDDEN} is missing`);
  });
});

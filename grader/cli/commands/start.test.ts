/** `lockstep start` in a course with the real lab 05, and a small lab 06 that continues it. */
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { diagnosePatiently } from '#dev/diagnose';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf, type Files, manifest } from '#dev/tiny-course';
import { stepTodosIn } from '../../grading/course/lesson-steps.ts';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { skeletonPath, staleSkeletons } from '../../grading/loader/skeletons.ts';
import { skeletonProblems } from '../../grading/start/carry-over.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';
import { resetFiles } from './reset.ts';

const LAB = '05-raft-election';
const OWN = `labs/${LAB}/server.ts`;
const NEXT = 'labs/06-next/server.ts';
const shipped = (path: string) => readFileSync(join(courseRoot, path), 'utf8');

const steps = `  // ── New in lab 06
  override onRequest(_request: Request): void {
    todo('A1: append the command.');
  }
`;
const skeleton = `import { Node, todo } from '#contract';
import type { Message, Options, Output, Request } from './messages.ts';

export class Server extends Node<Message, Request, Output, Options> {
  override onStart(): void {
    todo('npx lockstep start 06');
  }

${steps}}
`;

function course(own: string, more: Files = {}) {
  const continues = { lab: LAB, files: ['server.ts'] };
  const copied = [`labs/${LAB}/lab.json`, `labs/${LAB}/tests/scripted.ts`, `solutions/${LAB}/server.ts`];
  const root = courseOf({
    ...Object.fromEntries(copied.map((path) => [path, shipped(path)])),
    'labs/06-next/lab.json': JSON.stringify({ ...manifest, id: '06-next', handIn: ['server.ts'], continues }),
    'labs/06-next/messages.ts': shipped(`labs/${LAB}/messages.ts`).replace('ElectionMessage', 'RaftMessage'),
    [OWN]: own,
    [NEXT]: skeleton,
    [skeletonPath('06-next', 'server.ts')]: skeleton,
    ...more,
  });
  const lab = async (typed: string) => loadManifest(resolveLab(typed, root), root);
  const start = async (...args: string[]) => {
    const labs = async () => [await lab('05'), await lab('06')];
    const context = fakeContext({ course: async () => ({ ...sampleCourse, root, lab, labs }) });
    const code = await main(['start', ...args], context);
    return `${code} ${context.terminal.printed.replace(/\s+(! )?/g, ' ')}`;
  };
  return { root, lab, start, read: (path: string) => readFileSync(join(root, path), 'utf8') };
}

const head = "import { Node } from '#contract';\nimport type { Request } from './messages.ts';\n";
const begin = 'export class Server extends Node { // mine\n  mine = 1;\n';
const end = '}\n\nfunction helper() {\n}\n';

test('adds the new steps and their imports to the student’s class, and says so', async () => {
  const { start, read } = course(head + begin + end);
  expect(await start('06')).toContain(`0 Copied ${OWN} to ${NEXT}, and added the new steps at line 7.`);
  expect(read(NEXT)).toBe(`import { todo } from '#contract';\n${head}${begin}\n${steps}${end}`);
  expect(read(OWN)).toBe(head + begin + end);
});

test('a todo that is left from the earlier lab is not a step of the new one', async () => {
  const own = `import './mine.ts';\n${shipped(OWN)}`;
  const { start, read } = course(own, { [`labs/${LAB}/mine.ts`]: 'todo("D1: ask."); todo("tidy up");' });
  await start('06');
  expect(stepTodosIn(new Map([[NEXT, read(NEXT)]]))).toMatchObject([{ step: 'A1', text: 'append the command.' }]);
  expect(read('labs/06-next/mine.ts')).toBe('todo("Lab 05, step D1: ask."); todo("tidy up");');
});

test.each(['import { type Request }', 'import type { Other as Request }'])(
  'adds no second import after %s',
  async (form) => {
    const own = head.replace('import type { Request }', form);
    const { start, read } = course(own + begin + end);
    await start('06');
    expect(read(NEXT)).toBe(`import { todo } from '#contract';\n${own}${begin}\n${steps}${end}`);
  },
);

test.each(loadVariants(LAB).alternatives)(
  'finds the class of the design $id, with Windows line ends',
  async ({ id }) => {
    const own = readProgram(LAB, { kind: 'alternative', id }).files.get('server.ts') ?? '';
    const { start, read } = course(own.replaceAll('\n', '\r\n'));
    await start('06');
    expect(read(NEXT)).toContain(`\n${steps}}`);
  },
);

test.each([
  ['its end is in doubt', '  onStart() {\n}\n  onTimer() {}'],
  ['it has a member of the same name', '\toverride onRequest() {}'],
])('the steps become a comment below the class if %s', async (_, body) => {
  const own = `${head}export class Server extends Node {\n${body}\n}`;
  const { start, read } = course(own);
  expect(await start('06')).toContain('as a comment: move them into your class');
  expect(read(NEXT)).toContain(`${own}\n//   // ── New in lab 06\n//   override`);
});

test('never overwrites work, and begins again when the work is moved away', async () => {
  const { root, start, read } = course(head + begin + end);
  await start('06');
  const work = read(NEXT);
  expect(await start('06', '--from', 'reference')).toMatch(
    /^2 .*no longer matches the skeleton, so nothing was changed/,
  );
  expect(read(NEXT)).toBe(work);
  rmSync(join(root, NEXT));
  expect(await start('06', '--from', 'reference')).toContain('0 Copied solutions/');
});

describe('with two files', () => {
  const files = ['server.ts', 'log.ts'];
  const two = () =>
    course(head + begin + end, {
      [`labs/${LAB}/lab.json`]: JSON.stringify({ ...manifest, id: LAB, handIn: files }),
      'labs/06-next/lab.json': JSON.stringify({
        ...manifest,
        id: '06-next',
        handIn: files,
        continues: { lab: LAB, files },
      }),
      [`labs/${LAB}/log.ts`]: '// mine\r\n',
      'labs/06-next/log.ts': '// skeleton\n',
      [skeletonPath('06-next', 'log.ts')]: '// skeleton\n',
    });

  test('whichever write fails, the same command finishes it', async () => {
    let one = two();
    await one.start('06');
    const whole = contentsOf(one.root);
    const prepare = () => {
      one = two();
      return one.root;
    };
    for await (const { root, where } of failingEveryWrite(prepare, () => one.start('06'))) {
      expect(await one.start('06'), where).toMatch(/^0 /);
      expect(contentsOf(root), where).toEqual(whole);
    }
  });

  test('it does not say to continue while one has not been carried over', async () => {
    const { root, start } = two();
    writeFileSync(join(root, NEXT), 'work');
    expect(await start('06')).toMatch(/^2 .*Not carried over yet: log.ts. To back up/);
  });
});

test('without a program of one’s own it offers ours, in which the compiler then names the new messages', async () => {
  const { root, lab, start } = course('');
  rmSync(join(root, OWN));
  expect(await start('06')).toMatch(/^2 .*npx lockstep start 06 --from reference/);
  expect(await start('06', '--from', 'reference')).toContain(`0 Copied solutions/${LAB}/server.ts`);
  for (const path of ['package.json', 'tsconfig.json', 'labs/shared/raft/messages.ts'])
    cpSync(join(courseRoot, path), join(root, path));
  mkdirSync(join(root, 'grader'));
  for (const path of ['node_modules', 'grader/contract']) symlinkSync(join(courseRoot, path), join(root, path));
  const { id } = await lab('06');
  const { typeErrors: errors } = await diagnosePatiently(id, readProgram(id, { kind: 'handed-in' }, root, root), root);
  expect(errors).toMatchObject([{ file: 'server.ts', text: expect.stringContaining("the expected type 'never'") }]);
});

test('says so if the earlier program is not finished', async () => {
  expect(await course(shipped(skeletonPath(LAB, 'server.ts'))).start('06')).toContain('lab 05 still has a todo');
  expect(await course(head + begin + end).start('06')).not.toContain('still has a todo');
});

test.each([
  ["todo('D1: ask first.');", false],
  ["todo('Lab 05, step D1: ask first.'); // todo('A1: done.')", false],
  ["todo('D1: ask first.'); todo('C2: compare the logs.');", true],
  ["todo('tidy up');", true],
])('the todos of a bonus part may stay: %s', async (todos, warns) => {
  const said = await course(head + begin + end + todos).start('06');
  expect(said.includes('still has a todo')).toBe(warns);
});

test('a lab that continues no other is left as it is', async () => {
  expect(await course('').start('05')).toContain('0 Lab 05 is now your current lab');
});

test('without a lab, it leads to the current one until that is done', async () => {
  const done = loadManifest(LAB).parts.map(({ id }) => `done ${LAB} ${id}\n`);
  const startAfter = (lines: string[]) => course('', { 'labs/logbook.txt': lines.join('') }).start();
  expect(await startAfter(done.slice(1))).toMatch(/^0 Your current lab is 05 .*lockstep watch 05/);
  expect(await startAfter(done)).toMatch(/^0 Lab 05 is done\. Your next lab is 06 .*lockstep watch 06/);
});

test('`check` tells an author who has changed a skeleton what to do', async () => {
  const { root, lab } = course('');
  const problems = async () => [...staleSkeletons(await lab('06'), root), ...skeletonProblems(await lab('06'), root)];
  expect(await problems()).toEqual([]);
  writeFileSync(join(root, NEXT), skeleton.replace('New in', 'Old in'));
  expect(await problems()).toEqual([
    expect.stringContaining(`cp ${NEXT} labs/06-next/tests/skeleton/`),
    expect.stringContaining('New in lab'),
  ]);
});

describe("the student's own files", () => {
  const own = `import './lib/votes.ts';\n${head}${begin}${end}`;
  const added = { [`labs/${LAB}/lib/votes.ts`]: "import '../log.ts';", [`labs/${LAB}/log.ts`]: '// mine' };

  test('are carried over, and backed up by a reset', async () => {
    const { root, lab, start, read } = course(own, added);
    expect(await start('06')).toMatch(/^0 .* to labs\/06-next\/lib\/votes.ts\./);
    expect(resetFiles(root, await lab('06'), ['server.ts'])).toContain('unchanged: lib/votes.ts, log.ts.');
    for (const folder of ['labs/06-next', '.lockstep/before-reset/06-1'])
      expect(read(`${folder}/log.ts`)).toBe('// mine');
    expect(await start('06')).toMatch(/^0 /);
  });

  const withLog = {
    ...manifest,
    id: '06-next',
    handIn: ['server.ts', 'log.ts'],
    continues: { lab: LAB, files: ['server.ts'] },
  };
  test.each([
    ['labs/06-next/log.ts exists and differs', { 'labs/06-next/log.ts': '// newer' }],
    ['Lab 06 comes with a file called log.ts', { 'labs/06-next/lab.json': JSON.stringify(withLog) }],
  ])('replace nothing: %s', async (why, more) => {
    const { root, start } = course(own, { ...added, ...more });
    const before = contentsOf(root);
    expect(await start('06')).toContain(why);
    expect(contentsOf(root)).toEqual(before);
  });
});

test('a program that a lab uses unchanged is copied again, after a backup of the old copy', async () => {
  const continues = { lab: LAB, files: ['server.ts'], unchanged: true };
  const { root, start } = course('// fixed\n', {
    'labs/06-next/lab.json': JSON.stringify({ ...manifest, id: '06-next', handIn: ['server.ts', 'new.ts'], continues }),
    'labs/06-next/new.ts': '// my work\n',
    [NEXT]: '// old\n',
    [skeletonPath('06-next', 'server.ts')]: 'export {};\n',
  });
  await start('06');
  await start('06');
  const paths = [NEXT, 'labs/06-next/new.ts', '.lockstep/before-reset/06-1/server.ts'];
  expect(paths.map((path) => readFileSync(join(root, path), 'utf8'))).toEqual([
    '// fixed\n',
    '// my work\n',
    '// old\n',
  ]);
});

/** Runs the examples for teachers in a course folder. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { followGuide, linkKit, lockstepIn } from '#dev/course-folder';
import { examplesIn } from '#dev/examples';
import { courseOf } from '#dev/tiny-course';
import { importFromCourse } from '../../grading/loader/course-modules.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { initCourse } from '../../teacher/course/init.ts';

const succeeds = /^exit 0\n/;

function newCourse(): string {
  const root = courseOf({});
  initCourse({ folder: '.', cwd: root });
  linkKit(root);
  return root;
}

/** With our chapters, the compiler would check all of our labs too. */
function courseWithoutChapters(): string {
  const root = newCourse();
  writeFileSync(join(root, 'course.yaml'), 'results: results\nlabs:\n  - lab: 00\n    weight: 1\n');
  return root;
}

function typeCheck(root: string, ...flags: string[]) {
  const tsc = join(kitRoot, 'node_modules/typescript/bin/tsc');
  return spawnSync(process.execPath, [tsc, ...flags], { cwd: root, encoding: 'utf8' });
}

test("the guide's course has a site, and its ABD lab passes the check", { timeout: 600_000 }, async () => {
  const root = newCourse();
  followGuide(root);
  expect(await lockstepIn(root, 'check 20')).toMatch(succeeds);
  expect(await lockstepIn(root, 'lectures build')).toMatch(succeeds);
});

test('the plan for 70 hours has the figures of a lab that it does not assign', { timeout: 600_000 }, async () => {
  const root = newCourse();
  cpSync(join(kitRoot, 'grader/docs/plans/70-hours.yaml'), join(root, 'course.yaml'));
  expect(await lockstepIn(root, 'lectures check 03')).toMatch(succeeds);
});

/** What the passages of the reference take for granted. */
const surroundings = `
import { causeOf, type Draw, drawFaults, type FailingRun, type Fault, type FaultProfile } from '#course';
import { type LikelyCauses, Overdue, type Protocol, roleOf, testsOf, Type, typed, type TypesOf } from '#course';
import { Violation, violationKind, type WorldPlan } from '#course';
import { cellsOf, compared, conditions, disturbed, endsOf, sequencesOf, whether } from '#course';
import { properties, protocol as ring } from '#lab/20-name';
import { Message, type Options } from '../messages.ts';
const node = 'p1';
const id = 'q1';
const n = 4;
const ref = 2;
const asked = { ref: 1 };
const promised = { n: 5, ref: 1 };
type Sent = { type: 'clone' } | { type: 'refused' };
const { liberty, whereMessage } = typed<Omit<TypesOf<typeof ring>, 'message'> & { message: Sent }>();
type Run = FailingRun<Omit<TypesOf<typeof ring>, 'message'> & { message: { type: 'vote'; granted: boolean } }>;
const ofInteroperable = properties[0]!;
const { sweep } = testsOf('A', ring);
const START = 100;
const promises = { batchSize: { from: 1, to: 64 } };
declare function calmPlan(requests: readonly string[], batchSize: number, duration: number): WorldPlan;
type Vote = { type: 'vote'; term: number; granted: boolean };
type Status = { role: string; term: number };
type Types = Omit<TypesOf<typeof ring>, 'message' | 'status'> & { message: Vote; status: Status };
`;

test('the code in the reference compiles and runs in a new lab', { timeout: 600_000 }, async () => {
  const root = courseWithoutChapters();
  expect(await lockstepIn(root, 'new 20-name')).toMatch(succeeds);
  const examples = examplesIn('grader/docs/lab-reference.md', 'ts');
  // `init.test.ts` checks that those about registers are quoted from the ABD lab.
  const [
    protocol,
    violation,
    overdue,
    cause,
    world,
    trigger,
    sweep,
    hidden = '',
    liberty,
    cells,
    picture = '',
    stage = '',
    ...untested
  ] = examples.filter((code) => !/register/i.test(code));
  expect(untested).toEqual([]);

  const tests = 'labs/20-name/tests';
  const passages = new Map(
    [protocol, violation, overdue, cause, world, trigger, sweep, liberty, cells].map((code, i) => [
      `${tests}/passage-${i}.ts`,
      surroundings + code,
    ]),
  );
  const suite = readFileSync(join(root, tests, 'public.suite.ts'), 'utf8');
  writeFiles(
    root,
    new Map([
      ...passages,
      [`${tests}/public.suite.ts`, `${suite}export { properties, protocol, world };`],
      [`${tests}/index.ts`, "export * from './public.suite.ts';"],
      [`${tests}/picture.ts`, picture],
      [`${tests}/stage.ts`, stage],
      ['solutions/20-name/tests/index.ts', hidden],
    ]),
  );
  expect(typeCheck(root, '--noUnusedLocals', 'false')).toMatchObject({ status: 0, stdout: '' });
  await importFromCourse([...passages.keys()], root);
  expect(await lockstepIn(root, 'grade 20 --solution --test more-rings --seeds 3')).toMatch(succeeds);
  expect(await lockstepIn(root, 'grade 20 --variant passes-all --test four-nodes')).toMatch(/^exit 1\n/);
});

test('the tutorial makes a lab that compiles and passes the check', { timeout: 600_000 }, async () => {
  const root = courseWithoutChapters();
  const tutorial = readFileSync(join(kitRoot, 'grader/docs/writing-a-lab.md'), 'utf8');
  const shellBlocks = examplesIn('grader/docs/writing-a-lab.md', 'sh');
  const commands = shellBlocks.flatMap((it) => it.trim().split('\n')).map((it) => it.replace('npx lockstep ', ''));
  const [create = '', gradeSolution = '', compile, check = '', gradeVariant = '', ...untested] = commands;
  expect([compile, ...untested]).toEqual(['npx tsc']);
  expect(await lockstepIn(root, create)).toMatch(succeeds);
  for (const top of ['labs', 'solutions']) rmSync(join(root, top, '20-stop-and-wait/election.ts'));

  // Each file follows its path and a colon.
  const blocks = [...tutorial.matchAll(/`((?:labs|solutions)\/\S+)`:\n\n```\w+\n(.*?)^```$/gms)];
  expect(blocks.length + shellBlocks.length).toBe(tutorial.match(/^```\w/gm)?.length);
  writeFiles(root, new Map(blocks.map(([, path = '', text = '']) => [path, text])));
  expect(typeCheck(root)).toMatchObject({ status: 0, stdout: '' });
  expect(await lockstepIn(root, gradeSolution)).toMatch(succeeds);
  expect(await lockstepIn(root, check)).toMatch(/^exit 0\n.*Caught: 3 variants/s);
  expect(await lockstepIn(root, gradeVariant)).toMatch(/^exit 1\n.*moves on to the next string too early/s);
});

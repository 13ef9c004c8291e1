/** `hint --where`, with a real judge and guest. */
import { afterAll, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import type { Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { hint } from './hint.ts';

const lab = '00-warm-up';
const solution = { kind: 'solution' } as const;
const { programOf } = gradingOf(lab);
const client = (...edits: [string, string][]) => programOf(solution, { 'client.ts': edits });

const judge = openJudge({ warm: true });
afterAll(() => judge.close());

async function where(program: Program, about?: string): Promise<string> {
  const context = fakeContext({
    judge: { ...judge, close: async () => {} },
    course: async () => ({ ...sampleCourse, lab: async () => loadManifest(lab), program: async () => program }),
  });
  let text = '';
  context.terminal.out = (more) => {
    text += more;
  };
  const code = await hint({ lab, about, where: true, source: solution }, context);
  return `${code} ${text.replace(/\s+/g, ' ')}`;
}

test('names the line that only failing runs reach, and the same one every time', async () => {
  const program = programOf(solution, { 'server.ts': [['return given;', 'return given + 1;']] });
  const text = await where(program);
  expect(text).toMatch(/^0 .* 1\. Server.ticketFor \S+\/server.ts:24 .* 3\. .*not a verdict/);
  expect(await where(program)).toBe(text);
});

test("points into a file of the student's own", async () => {
  const program = programOf(solution, {
    'server.ts': [
      ['return given;', 'return again(given);'],
      ['import type', "import { again } from './lib/again.ts';\nimport type"],
    ],
  });
  program.files.set('lib/again.ts', '\nexport const again = (ticket: number) => ticket + 1;');
  expect(await where(program)).toMatch(/ 1\. again \S+\/lib\/again.ts:2 /);
});

test('says why it has little to offer', async () => {
  expect(await where(programOf(solution), 'A')).toMatch(/^0 A quick run finds no failure of part A.* --full/);
  expect(await where(readProgram(lab, { kind: 'skeleton' }))).toMatch(/^0 Your program stops at a todo.*\.ts:\d+/);
  expect(await where(client(['this.ask(id);', 'this.ask(id;']))).toMatch(/^1 .*client.ts:24.*not valid TypeScript/);
  expect(await where(client(['{ waiting: this.', '{ waiting: this.no.']))).toMatch(
    /None of the sampled runs.* 1\. Client.status/,
  );
});

test("never points into the solution's nodes or the tests'", async () => {
  const lab = '09-mapreduce-gfs-bigtable';
  const program = readProgram(lab, { kind: 'variant', id: 'restart-forgets-lease' });
  const outcome = await judge.grade({ lab, program, tests: ['repairs'], quick: true });
  const failure = (outcome.kind === 'graded' && outcome.report.failures[0]) || expect.unreachable();
  const files = (await judge.spectrum(lab, program, failure))?.probes.map(({ file }) => file);
  expect(files).toContain('master.ts');
  expect(program.given?.filter((file) => files?.includes(file))).toEqual([]);
});

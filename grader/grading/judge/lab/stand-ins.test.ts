/** Labs 00 and 04 as a student copy grades them, part by part. */
import { afterAll, beforeEach, expect, test } from 'vitest';
import { referenceName } from '../../course/manifest.ts';
import type { Test } from '../../course/suite.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { withStandIns } from '../../loader/program-files.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { CachedResults, GradeRequest } from '../api.ts';
import type { GradeReport } from '../report.ts';
import { openJudge } from '../workers/open-judge.ts';
import type { LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';
import { withWaiting } from './stand-ins.ts';

const paxos = '04-single-decree-paxos';
const judge = openJudge({ warm: true });
afterAll(() => judge.close());
const cached: CachedResults = new Map();
beforeEach(() => cached.clear());

const solved = (file: string, lab = paxos) => readProgram(lab, { kind: 'solution' }).files.get(file) ?? '';
const variant = (id: string, file: string, lab = paxos) =>
  readProgram(lab, { kind: 'variant', id }).files.get(file) ?? '';

/** `written`: file name → text. The other files are the skeleton's. */
async function grade(written: Record<string, string>, asked: Partial<GradeRequest>, lab = paxos) {
  const skeleton = readProgram(lab, { kind: 'skeleton' });
  const files = new Map([...skeleton.files, ...Object.entries(written)]);
  const program = withStandIns({ ...skeleton, files }, loadManifest(lab));
  const outcome = await judge.grade({ lab, program, cached, quick: true, failFast: true, show: 'none', ...asked });
  if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
  return outcome.report;
}

const because = ({ tests }: GradeReport, id: string) => tests.find((it) => it.id === id)?.because;
const acceptor = { 'acceptor.ts': solved('acceptor.ts') };

test.each([
  [{}, 'is not finished'],
  [{ 'proposer.ts': 'export class {' }, 'cannot run'],
])('part A earns all its points before there is a proposer: %#', async (more, state) => {
  const report = await grade({ ...acceptor, ...more }, { part: 'A' });
  expect([report.points, report.failures, report.hasStandIns]).toEqual([20, [], true]);
  expect(because(report, 'with-our-proposers')).toBe(
    `Waits for part B, because it also runs your proposer.ts, which ${state}.`,
  );
  expect(report.problems.filter(({ file }) => file !== 'proposer.ts')).toEqual([]);
});

test("a test that waits for a later part makes a quick run skip none of that part's tests", async () => {
  const tests = ['with-our-proposers', 'proposer-crashes'];
  const report = await grade({ ...acceptor, 'proposer.ts': solved('proposer.ts') }, { tests });
  expect(report.tests.map(({ why }) => why).sort()).toEqual([null, 'waiting']);
  expect(because(report, 'with-our-proposers')).toMatch(/^Waits for part C/);
});

test('the public tests of each part need no other part', async () => {
  const { public: all } = await loadSuite(paxos);
  for (const [file, parts] of Object.entries({ 'acceptor.ts': 'A', 'proposer.ts': 'BD', 'learner.ts': 'C' })) {
    const tests = all.filter(({ part }) => parts.includes(part)).map(({ id }) => id);
    const report = await grade({ [file]: solved(file) }, { tests });
    expect(new Set(report.tests.map(({ verdict }) => verdict))).toEqual(new Set(['passed']));
  }
  expect(JSON.stringify(all)).not.toContain(referenceName(''));
});

test('a correct proposer is not blamed for a wrong acceptor, but a wrong one still is', async () => {
  const tests = ['promise-and-accept', 'lone-proposer', 'earlier-proposals'];
  const mute = { 'acceptor.ts': solved('acceptor.ts').replace("=== 'accept'", "=== 'query'") };
  const correct = await grade({ ...mute, 'proposer.ts': solved('proposer.ts') }, { tests });
  expect(correct.failures.map(({ part }) => part)).toEqual(['A']);
  expect(because(correct, 'lone-proposer')).toMatch(/^Waits for part A.*acceptor.ts, which fails its own tests/);
  const selfish = solved('proposer.ts').replace('highest?.value ?? ', '');
  const wrong = await grade({ ...acceptor, 'proposer.ts': selfish }, { tests });
  expect(wrong.tests.map(({ verdict }) => verdict)).toEqual(['passed', 'violated', 'violated']);
});

test('in lab 00, a correct server is not blamed for a client that never retries', async () => {
  const lab = '00-warm-up';
  const written = { 'client.ts': variant('no-retry', 'client.ts', lab), 'server.ts': solved('server.ts', lab) };
  const report = await grade(written, { tests: ['lost-ask', 'restarted-server', 'crash-storm'], failFast: false }, lab);
  expect(report.tests.map(({ verdict, why }) => why ?? verdict)).toEqual(['violated', 'passed', 'waiting']);
  expect(because(report, 'crash-storm')).toMatch(/^Waits for part B/);
});

test.each([
  ['', 'waiting'],
  ["import './fail.ts';", 'threw'],
])("an exception in an own file is the stand-in's, unless the subject imports it too: %#", async (head, standing) => {
  const lab = '00-warm-up';
  const client = solved('client.ts', lab).replace('this.ask(request.id)', 'fail()');
  const written = {
    'client.ts': `import { fail } from './fail.ts';${client}`,
    'server.ts': head + solved('server.ts', lab),
    'fail.ts': "export function fail() { throw new Error('no'); }",
  };
  const { tests } = await grade(written, { tests: ['crash-storm'] }, lab);
  expect(tests.map(({ verdict, why }) => why ?? verdict)).toEqual([standing]);
});

test.each([
  ['A', 'waiting'],
  ['B', 'waiting'],
  ['C', 'violated'],
])('a failing test of part B, whose stand-in from part A fails its own test in part %s, is %s', (part, standing) => {
  const storm = (id: string, part: string, ...files: string[]) =>
    ({
      kind: 'storm',
      id,
      part,
      properties: [],
      protocol: { roles: files.map((file) => ({ file })) },
    }) as unknown as Test;
  const tests = [
    storm('first', 'A', 'a.ts'),
    storm('own', part, 'a.ts'),
    storm('both', 'B', 'b.ts', referenceName('a.ts')),
  ];
  const job = {
    manifest: { handIn: ['a.ts', 'b.ts'] },
    standIns: ['a.ts'],
    unusable: new Map(),
    imports: {},
  } as unknown as LabJob;
  const failed = { result: { verdict: 'violated', why: null }, failures: [{}] } as unknown as JudgedTest;
  const judged = new Map(['own', 'both'].map((id) => [id, failed]));
  const { result } = withWaiting(judged, job, { lab: '', public: tests, hidden: [] }).get('both')!;
  expect(result.why ?? result.verdict).toBe(standing);
});

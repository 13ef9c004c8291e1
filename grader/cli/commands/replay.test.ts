import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { halfWay, nodeErrors } from '#dev/sample-endings';
import { type Ending, sampleReport } from '#dev/sample-reports';
import { encodeTranscript, type Transcript } from '../../engine/trace/transcript.ts';
import { type ReplayOutcome, replayTranscript } from '../../grading/judge/runs/replay.ts';
import { fakeContext, fakeJudge, graded } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../grading/judge/runs/replay.ts'), () => ({ replayTranscript: vi.fn() }));

const transcript: Transcript = {
  lab: '01-lamport-clock',
  test: 'grants-storm',
  seed: 17,
  property: 'one-holder',
  suiteHash: 'a',
  sourceHash: 'b',
  program: 'variant grants-too-early',
  choices: [],
  bounds: { stepsMax: 1, effectsMax: 1 },
  answers: new Uint8Array([1]),
};
const counterexample = sampleReport(halfWay).failures[0]?.counterexample;
if (!counterexample) throw new Error('the sample has this failure');
const run = { ...counterexample, test: 'grants-storm', seed: 17, isNamed: true, ending: 'This run violates no rule.' };

let cwd = '';
beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockstep-replay-'));
  writeFileSync(join(cwd, 'run.lockstep'), encodeTranscript(transcript));
  writeFileSync(join(cwd, 'old.lockstep'), encodeTranscript({ ...transcript, lab: '42-gone' }));
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

async function replay(flags: string, outcome: ReplayOutcome) {
  vi.mocked(replayTranscript).mockResolvedValue(outcome);
  const context = fakeContext({ cwd });
  const code = await main(`replay ${flags}`.split(' '), context);
  return { code, printed: context.terminal.printed };
}

// Read the golden files as a student would. `npx vitest run grader/cli -u` updates them.
test.each([
  ['fails', 'run.lockstep --full', { kind: 'fails', counterexample, stale: false }, 1],
  ['fails-stale', 'run.lockstep', { kind: 'fails', counterexample, stale: true }, 1],
  ['holds', 'run.lockstep', { kind: 'holds', run, stale: true }, 4],
  ['mismatch', 'run.lockstep', { kind: 'mismatch', stale: true }, 4],
  ['unknown-test', 'run.lockstep', { kind: 'unknown-test' }, 2],
  ['unknown-lab', 'old.lockstep', { kind: 'unknown-lab' }, 2],
] satisfies [string, string, ReplayOutcome, number][])('recorded: %s', async (name, flags, outcome, code) => {
  const replayed = await replay(flags, outcome);
  expect(replayed.code).toBe(code);
  await expect(replayed.printed).toMatchFileSnapshot(`golden/replay-${name}.txt`);
});

test('anything but a file is rejected: a pipe might never end', async () => {
  const holds: ReplayOutcome = { kind: 'holds', run, stale: false };
  expect((await replay('.', holds)).printed).toContain('! . cannot be read: it is a folder.');
  if (process.platform === 'win32') return;
  execFileSync('mkfifo', [join(cwd, 'pipe')]);
  const { code, printed } = await replay('pipe', holds);
  expect(code).toBe(2);
  expect(printed).toContain('! pipe cannot be read: it is a pipe or a device, not a file.');
});

test('as JSON', async () => {
  const { printed, code } = await replay('run.lockstep --format json', { kind: 'fails', counterexample, stale: false });
  expect(code).toBe(1);
  expect(JSON.parse(printed)).toMatchObject({
    format: 1,
    test: 'grants-storm',
    seed: 17,
    outcome: { kind: 'fails', counterexample: { property: 'one-holder' } },
  });
});

const only = (endings: Readonly<Record<string, Ending>>) => {
  const report = sampleReport(endings, { asked: { part: null, test: 'grants-storm' } });
  return graded({
    ...report,
    tests: report.tests.filter((test) => test.id === 'grants-storm'),
    failures: report.failures.filter(({ test }) => test === 'grants-storm'),
  });
};

test.each([
  ['Still violates one-holder.', 1, halfWay],
  ['No longer violates one-holder on this schedule.', 0, {}],
  [
    'No longer violates one-holder, but now fails in a different way.',
    1,
    { 'grants-storm': { verdict: 'threw', counterexample: { because: 'p1 threw.' } } },
  ],
  ['No longer violates one-holder, but now fails in a different way.', 1, nodeErrors],
] satisfies [string, number, Readonly<Record<string, Ending>>][])('live: %s', async (sentence, code, endings) => {
  const judge = fakeJudge(() => only(endings));
  const context = fakeContext({ cwd, judge });
  expect(await main(['replay', 'run.lockstep', '--live'], context)).toBe(code);
  expect(context.terminal.printed).toContain(sentence);
  expect(judge.requests[0]).toMatchObject({
    test: 'grants-storm',
    seed: 17,
    program: { label: 'variant grants-too-early' },
  });
});

test('--full lists the events of a live run too', async () => {
  const printed = async (...flags: string[]) => {
    const context = fakeContext({ cwd, judge: fakeJudge(() => only(halfWay)) });
    await main(['replay', 'run.lockstep', '--live', ...flags], context);
    return context.terminal.printed;
  };
  expect((await printed('--full')).length).toBeGreaterThan((await printed()).length);
});

test('after a live run that passes, the suggested command grades the same program', async () => {
  const context = fakeContext({ cwd, judge: fakeJudge(() => only({})) });
  await main(['replay', 'run.lockstep', '--live'], context);
  expect(context.terminal.printed).toContain('npx lockstep grade 01 --variant grants-too-early --test grants-storm\n');
});

test('--open writes one page, and shows it', async () => {
  const opened: string[] = [];
  vi.mocked(replayTranscript).mockResolvedValue({ kind: 'fails', counterexample, stale: false });
  const context = fakeContext({
    cwd,
    openInBrowser: async (file) => void opened.push(file),
  });
  expect(await main(['replay', 'run.lockstep', '--open'], context)).toBe(1);
  expect(opened).toEqual([join(cwd, '.lockstep/run.html')]);
  expect(readFileSync(opened[0] ?? '', 'utf8')).toContain(counterexample.because);
});

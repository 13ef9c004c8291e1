import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { scaledToMachine } from '#dev/machine-speed';
import { officialKeyOf } from '../../../grading/judge/lab/official.ts';
import { openJudge } from '../../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { defaultCpuLimit, silenceLimitOf, watchCpu } from './cpu-limit.ts';
import { localGraders } from './graders.ts';
import { versionOf } from './version.ts';

afterEach(() => void vi.useRealTimers());

/** After how many seconds a limit of 100 is exceeded, if the first guest is replaced after 50. */
async function secondsUntilStopped(share: number | undefined): Promise<number> {
  vi.useFakeTimers({ now: 0 });
  const watch = watchCpu(100, async (since) => share && share * (Date.now() / 1000 - since));
  watch.onGuest(0);
  while (!watch.signal.aborted) {
    await vi.advanceTimersByTimeAsync(5000);
    if (Date.now() === 50_000) watch.onGuest(50);
  }
  watch.end();
  return Date.now() / 1000;
}

test('the limit counts the CPU time of all guests, so a busy machine does not use it up', async () => {
  expect(await secondsUntilStopped(1)).toBe(105);
  expect(await secondsUntilStopped(1 / 16)).toBe(1605);
});

test('if the system does not tell the CPU time, there is still a limit, with room for a busy machine', async () => {
  expect(Math.round((await secondsUntilStopped(undefined)) / 100)).toBe(6);
});

const lab = loadManifest('00-warm-up');

test('a higher limit also allows longer silences, and a lower one never shortens them', () => {
  expect([0.1, 1, 10].map((factor) => silenceLimitOf(factor * defaultCpuLimit(lab), lab))).toEqual([10, 10, 100]);
});

/** Grades the solution, after making its client run `waste` for each question. */
function gradeSlow(waste: string, cpuLimit: number, silentSecondsMax: number) {
  const graders = localGraders(async (options) => openJudge({ ...options, silentSecondsMax }), 1);
  onTestFinished(graders.close);
  const files = [...readProgram(lab.id, { kind: 'solution' }).files]
    .filter(([name]) => lab.handIn.includes(name))
    .map(([name, text]) => [name, text.replace('this.waiting.add(', `${waste} $&`)] as const);
  const task = { id: '', lab: lab.id, version: versionOf(lab), official: officialKeyOf('key', 'ada'), cpuLimit };
  const signal = new AbortController().signal;
  return graders.grade(
    { ...task, parts: undefined, handIn: { files, problems: [] }, testKeys: {}, results: [] },
    signal,
  );
}

test('a correct but slow program gets no grade, and the teacher learns how to grade it', async () => {
  const waste = "/^(a+)+$/.test('a'.repeat(17) + 'b');";
  expect(await gradeSlow(waste, 1, 10)).toMatchObject({
    kind: 'slow',
    why: expect.stringContaining('--cpu-limit 10.'),
  });
});

test('so does a program that the watchdog stops', async () => {
  expect(await gradeSlow("/^(a+)+$/.test('a'.repeat(34) + 'b');", 1000, scaledToMachine(0.3))).toMatchObject({
    kind: 'slow',
    why: expect.stringContaining('It stopped responding in'),
  });
});

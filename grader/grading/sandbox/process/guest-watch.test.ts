import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchSilence } from './guest-watch.ts';
import { cpuSeconds, secondsOfPs } from './proc.ts';

interface Machine {
  /** The guest's CPU time after this many seconds. */
  cpu(seconds: number): number | undefined;
  /** How many seconds a reading takes. */
  readonly delay?: number;
  /** The second in which the guest answers, and the judge stops waiting. */
  readonly answersAt?: number;
}

/** In virtual time, with a limit of 10 s: the second in which the guest is stopped, if any, and the readings taken. */
async function watched({ cpu, delay = 0, answersAt }: Machine) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const status = { bytes: 0, waiting: true };
  const found: { stoppedAt?: number; readings: number } = { readings: 0 };
  const read = (): Promise<number | undefined> => {
    found.readings++;
    return new Promise((resolve) => setTimeout(resolve, delay * 1000, cpu(Date.now() / 1000)));
  };
  const stop = () => {
    found.stoppedAt ??= Math.floor(Date.now() / 1000);
    watch.end();
  };
  const watch = watchSilence(1, status, 10, stop, read);
  if (answersAt !== undefined) setTimeout(() => Object.assign(status, { bytes: 1, waiting: false }), answersAt * 1000);
  await vi.advanceTimersByTimeAsync(700_000);
  return found;
}

test.each<[string, Machine, number | undefined]>([
  ['loops', { cpu: (s) => 100 + s }, 11],
  ['loops on a tenth of a core', { cpu: (s) => s / 10 }, 101],
  ['loops, and readings are slow', { cpu: (s) => s, delay: 3 }, 17],
  ['loops, and its CPU time is unknown', { cpu: () => undefined }, 60],
  ['loops, and the first reading fails', { cpu: (s) => (s < 5 ? undefined : s) }, 21],
  ['is blocked for good', { cpu: () => 1 }, 600],
  ['gets no CPU time for five minutes', { cpu: () => 1, answersAt: 300 }, undefined],
  ['is silent for 25 s, and its CPU time is unknown', { cpu: () => undefined, answersAt: 25 }, undefined],
  ['answers during the reading that would have stopped it', { cpu: (s) => s, delay: 3, answersAt: 16 }, undefined],
])('a guest that %s', async (_, machine, stoppedAt) => {
  expect((await watched(machine)).stoppedAt).toBe(stoppedAt);
});

test('the CPU time is read rarely, because a reading may start a program', async () => {
  expect((await watched({ cpu: (s) => s, answersAt: 0.9 })).readings).toBe(0);
  expect((await watched({ cpu: (s) => s })).readings).toBe(2);
});

test.each([
  ['0:01.25', 1.25],
  ['75:01.50', 4501.5],
  ['01:15:01', 4501],
  ['2-00:00:03', 172_803],
  ['', undefined],
])('ps prints "%s"', (time, seconds) => {
  expect(secondsOfPs(time)).toBe(seconds);
});

test("another process's CPU time is what it reports itself", async () => {
  const script = `const used = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
    while (used() < 1.1); console.log(); process.stdin.resume();`;
  const child = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  const pid = child.pid ?? 0;
  expect(await cpuSeconds(pid)).toBeCloseTo(1.1, 0);
  if (existsSync('/bin/ps')) expect(await cpuSeconds(pid, 'darwin')).toBeCloseTo(1.1, 0);
  if (process.platform !== 'win32') expect(await cpuSeconds(pid, 'win32')).toBeUndefined(); // there is no PowerShell
});

/**
 * Bounds the CPU time of one submission. The step counter bounds each handler, but not the time in built-in functions,
 * nor the sum over thousands of runs. CPU time depends on the machine, so it never decides a grade: a program that
 * exceeds the bound gets none.
 */

import type { Manifest } from '../../../grading/course/manifest.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import { cpuSeconds } from '../../../grading/sandbox/process/proc.ts';

/** In seconds. Longer labs have more tests. */
export const defaultCpuLimit = ({ hours }: Manifest): number => Math.ceil(2 + hours / 3) * 60;

/** How long a program may compute without answering, in seconds. */
export const silenceLimitOf = (cpuLimit: number, lab: Manifest): number =>
  10 * Math.max(1, cpuLimit / defaultCpuLimit(lab));

/** How often the CPU time is read while a guest could use up the limit. A reading is costly on Windows. */
const READINGS = 20;
/** The share of a core that a guest is assumed to get if its CPU time is unknown: the machine may be busy. */
const UNMEASURED_SHARE = 1 / 6;

export interface CpuWatch {
  /** Aborted once the guests have together used more than the limit. */
  readonly signal: AbortSignal;
  /** Call it for each guest. It replaces the previous one, whose time still counts. */
  readonly onGuest: (pid: number) => void;
  end(): void;
}

export function watchCpu(
  secondsMax: number,
  read: (pid: number) => Promise<number | undefined> = cpuSeconds,
): CpuWatch {
  const exceeded = new AbortController();
  const interval = Math.min(secondsMax / READINGS, 60);
  let guest: { readonly pid: number; used: number } | undefined;
  let total = 0;
  let isReading = false;
  const timer = setInterval(async () => {
    const watched = guest;
    if (watched === undefined || isReading) return;
    isReading = true;
    const used = (await read(watched.pid)) ?? watched.used + interval * UNMEASURED_SHARE;
    isReading = false;
    total += used - watched.used;
    watched.used = used;
    if (total > secondsMax) exceeded.abort();
  }, interval * 1000);
  return {
    signal: exceeded.signal,
    onGuest(pid) {
      guest = { pid, used: 0 };
    },
    end: () => clearInterval(timer),
  };
}

/** The program was too slow to grade. `why` is for the teacher. */
export interface Slow {
  readonly kind: 'slow';
  readonly why: string;
  /** In seconds. There is no point in trying again unless the limit is higher. */
  readonly cpuLimit: number;
}

const slow = (cpuLimit: number, what: string): Slow => ({
  kind: 'slow',
  cpuLimit,
  why: `${what} To grade it, run the same class command with --cpu-limit ${10 * cpuLimit}. Other results are reused.`,
});

export const overLimit = (cpuLimit: number, test: string | undefined): Slow =>
  slow(cpuLimit, `It had used ${cpuLimit} seconds of CPU time${test === undefined ? '' : ` by the test ${test}`}.`);

/** Undefined unless the watchdog stopped the program for computing too long without answering. */
export function stalledIn({ tests, points, of }: GradeReport, cpuLimit: number): Slow | undefined {
  const stalled = tests.filter(({ why }) => why === 'stalled').map(({ id }) => id);
  if (stalled.length === 0) return undefined;
  return slow(
    cpuLimit,
    `It stopped responding in ${stalled.join(' and ')}, probably in a slow built-in call or regular expression. ` +
      `The tests that finished earned ${points} of ${of} points.`,
  );
}

/** For tests that wait for a watchdog. Its limit must be short, yet long enough for honest work on any machine. */
import { execFileSync } from 'node:child_process';

/** The CPU seconds in which Node starts on the machine for which the tests' limits were chosen. */
const USUAL_START = 0.07;

const script = 'const { user, system } = process.cpuUsage(); String((user + system) / 1e6)';
// Like a guest, it gets no environment: some variables make Node load more at its start.
const start = Number(execFileSync(process.execPath, ['--print', script], { encoding: 'utf8', env: {} }));

/** A limit on CPU time, raised in proportion if this machine is slower. */
export const scaledToMachine = (limit: number): number => limit * Math.max(1, start / USUAL_START);

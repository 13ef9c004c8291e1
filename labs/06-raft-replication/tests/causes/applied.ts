/** Why a server applies entries out of order. */
import { appliedIn, type Run } from './run.ts';

/** Whether the violation is in the first handler to apply anything since a restart. */
export function resumesAfterRestart(run: Run): boolean {
  const { second } = run;
  if (second === undefined || second.boot === 1) return false;
  return run.bootUpTo(second).find((it) => appliedIn(it).length > 0) === second;
}

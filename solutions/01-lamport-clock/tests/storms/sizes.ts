/** Lab 01: large times and long waits, for programs that are correct only up to some size. */
import { type Draw, type Mixture, type NodeId, type NodePlan, within } from '#course';
import { processes, promises } from '#lab/01-lamport-clock';

/** Just below the limits of some numbers of digits or bits, so that a run crosses them. */
const starts = [0, 950, 2 ** 16 - 50, 2 ** 24 - 50, 2 ** 31 - 50, 2 ** 32 - 50, promises.playedStart.to];

/**
 * Runs with large times have a played process, if there are `others` processes besides it. `yours`: the processes
 * that run the student's program.
 */
export function castOf(draw: Draw, has: Mixture, ids: readonly NodeId[], others: number) {
  const isLarge = has('large times') && ids.length > others;
  const played = isLarge ? draw.pick(ids, 'played') : undefined;
  const start = isLarge ? draw.unusual('first clock value', draw.pick(starts, 'start'), 0) : 0;
  const options = { start, step: draw.pick([1, 1, 3, 20, 5000], 'step') };
  const nodes = processes(ids).map(
    (node): NodePlan => (node.id === played ? { ...node, role: 'played', options } : node),
  );
  return { nodes, yours: ids.filter((id) => id !== played) };
}

/** In ms, or 0. `share` keeps long waits rare where they are expensive for a program that keeps a timer running. */
export const longWait = (draw: Draw, has: Mixture, share: number): number =>
  has('long waits') && draw.chance('long wait') < share
    ? within(draw, { from: 2000, to: promises.wait.to }, 'wait')
    : 0;

/** Enough for the longest wait, even if every process has a timer that fires each millisecond. */
export const EVENTS_MAX = 800_000;

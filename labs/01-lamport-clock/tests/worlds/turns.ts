/** Part B: the workload, in which processes take turns with the resource. */
import { type Draw, type NodeId, textsOf, times, typed, type Workload } from '#course';
import type { MutexTypes } from '../protocol.ts';
import { promises } from './domain.ts';

const { workload } = typed<MutexTypes>();

/** One use of the resource: wait `think` ms, request it, and then hold it for `hold` ms. `think` > 0. */
export interface Turn {
  readonly think: number;
  readonly hold: number;
  /** Defaults to the process id plus the number of the turn. */
  readonly id?: string;
}
export interface Turns {
  readonly [node: NodeId]: readonly Turn[];
}

/**
 * The workload for mutual exclusion. Each process takes its turns, one request at a time, and always releases.
 * `optional`: the shrinker may drop a turn. Turn it off if a script waits for the grants.
 */
export function mutexWorkload(turns: Turns, { optional = true } = {}): Workload<{ readonly [node: NodeId]: number }> {
  const idOf = (node: NodeId, index: number) => turns[node]?.[index]?.id ?? `${node}.${index + 1}`;
  const requestsFor = (node: NodeId, index: number, after: number) =>
    (turns[node] ?? []).slice(index, index + 1).map(({ think }) => ({
      node,
      after: after + think,
      request: { type: 'request', id: idOf(node, index) },
      optional,
    }));
  return workload({
    /** By process: the index of its current turn. */
    init: () => ({
      state: Object.fromEntries(Object.keys(turns).map((node) => [node, 0])),
      requests: Object.keys(turns).flatMap((node) => requestsFor(node, 0, 0)),
    }),
    onOutput(state, node, output) {
      const { id } = output;
      const index = state[node] ?? 0;
      const turn = turns[node]?.[index];
      if (turn === undefined || id !== idOf(node, index)) return { state }; // unexpected: a property reports it
      const release = { node, after: turn.hold, request: { type: 'release', id } };
      return {
        state: { ...state, [node]: index + 1 },
        requests: [release, ...requestsFor(node, index + 1, turn.hold)],
      };
    },
    /** Skips a turn; the next one comes no earlier than this one would have. */
    onLeftOut(state, { node, after }) {
      const index = (state[node] ?? 0) + 1;
      return { state: { ...state, [node]: index }, requests: requestsFor(node, index, after) };
    },
  });
}

/** `counts`: how many turns each process takes. */
export function drawTurns(draw: Draw, nodes: readonly NodeId[], counts: readonly number[], thinkMax: number): Turns {
  const ids = textsOf(draw, promises.ids, nodes.length * Math.max(...counts), (index) => `r${index + 1}`, 'requests');
  const turnsOf = (index: number): Turn[] =>
    times(counts[index] ?? 0, (i) => ({
      think: draw.between(1, thinkMax, 'think', index, i),
      hold: draw.between(0, 4, 'hold', index, i),
      id: ids[i * nodes.length + index] ?? '',
    }));
  return Object.fromEntries(nodes.map((node, index) => [node, turnsOf(index)]));
}

/** A workload that lets two sites exchange until their copies are equal, however long their design needs for that. */

import { type NodeId, typed } from '#course';
import * as gossip from '#lab/03-gossip';

const { endsWhen, workload } = typed<gossip.GossipTypes>();

export const two = ['n2', 'n10'] as const;

/** In ms. The sites take turns to start an exchange, and each exchange ends before the next starts. */
export const turn = 40;

/** Even if two of three partners are scripted, a site has chosen the other one after this many turns without news. */
const quietMax = 90;
const turnsMax = 2000;

/**
 * A slow design could need thousands of exchanges for more differences than this, each as expensive as the whole copy.
 * If it is still making progress after `watchedMax` turns, the run ends without the gets that would count against it.
 */
const manyDifferences = 200;
const watchedMax = 200;

/** How long the workload can take, in ms. */
export const reconciledWithin = (turnsMax + 3) * turn;

interface Progress {
  readonly outputs: gossip.Outputs;
  readonly turns: number;
  /** The fewest differences since the last batch of requests, and the turns since that number last fell. */
  readonly fewest: number | null;
  readonly quiet: number;
  /** How many of the batches have been requested. */
  readonly requested: number;
  readonly isOver: boolean;
}

/** For the plan of a world with this workload. */
export const endsWhenReconciled = endsWhen<Progress>({ holds: (_, { isOver }) => isOver, for: 3 * turn });

/**
 * Starts at `from`. Whenever the copies are equal, it makes the next batch of requests, whose times count from that
 * moment. In the end, both sites are asked for these keys, or for some that they still disagree about.
 */
export function reconciled(
  from: number,
  changes: readonly gossip.Requests[],
  keys: readonly string[],
  sites: readonly [NodeId, NodeId] = two,
) {
  const batches = [...changes, gossip.askAll(0, sites, keys)];
  const wake = [{ after: turn, key: 'turn' }];
  const soon = (requests: gossip.Requests) => requests.map(({ at, node, request }) => ({ node, after: at, request }));
  return workload<Progress>({
    init: () => ({
      state: { outputs: null, turns: 0, fewest: null, quiet: 0, requested: 0, isOver: false },
      wake: [{ after: from, key: 'turn' }],
    }),
    onOutput: (state, node, output) => ({
      state: { ...state, outputs: gossip.withOutput(state.outputs, node, output) },
    }),
    onTime(before) {
      const different = gossip.differences(before.outputs, sites);
      const fewest = Math.min(different.length, before.fewest ?? Number.POSITIVE_INFINITY);
      const quiet = fewest === before.fewest ? before.quiet + 1 : 1;
      const state = { ...before, turns: before.turns + 1, fewest, quiet };
      const over = { ...state, isOver: true };
      if (different.length === 0) {
        const batch = batches[state.requested];
        if (batch === undefined) return { state: over };
        return { state: { ...state, fewest: null, requested: state.requested + 1 }, requests: soon(batch), wake };
      }
      const gets = gossip.askAll(0, sites, different.slice(0, 3));
      if (state.quiet > quietMax || state.turns > turnsMax) return { state: over, requests: soon(gets) };
      const cycle = gossip.cycle(1, sites[state.turns % 2] ?? '', state.turns);
      if (different.length > manyDifferences)
        return state.turns > watchedMax ? { state: over } : { state, requests: soon([cycle]), wake };
      // A crash may have cut off an output, and then only a get shows that the copies are equal.
      return { state, requests: soon(state.quiet % 4 === 0 ? [...gets, cycle] : [cycle]), wake };
    },
  });
}

/** A workload that lets two sites exchange until their copies are equal, however long their design needs for that. */
import { type NodeId, typed } from '#course';
import * as gossip from '#lab/03-gossip';

const { workload } = typed<gossip.GossipTypes>();

export const two = ['n2', 'n10'] as const;

/** In ms. The sites take turns to start an exchange, and each exchange ends before the next starts. */
export const turn = 40;

/** Even if two of three partners are scripted, a site has chosen the other one after this many turns without news. */
const quietMax = 90;
const turnsMax = 400;

/** How long the workload can take, in ms. */
export const reconciledWithin = (turnsMax + 3) * turn;

/** What the sites have output, latest first. A linked list, because a table would have to be copied. */
type Outputs = { readonly node: NodeId; readonly key: string; readonly item: string; readonly before: Outputs } | null;

interface Progress {
  readonly outputs: Outputs;
  readonly turns: number;
  /** The turns since a site last stored something. */
  readonly quiet: number;
  /** How many of the steps have been taken. */
  readonly taken: number;
}

/** The keys for which the last outputs of the sites differ. */
function differences(outputs: Outputs): string[] {
  const left = new Map<string, string>();
  const right = new Map<string, string>();
  for (let link = outputs; link !== null; link = link.before) {
    const copy = link.node === two[0] ? left : right;
    if (!copy.has(link.key)) copy.set(link.key, link.item);
  }
  const keys = new Set([...left.keys(), ...right.keys()]);
  return [...keys].filter((key) => (left.get(key) ?? '') !== (right.get(key) ?? ''));
}

/**
 * Starts at `from`. Whenever the copies are equal, it takes the next step, whose requests count their time from that
 * moment. In the end, both sites are asked for these keys, or for some that they still disagree about.
 */
export function reconciled(from: number, changes: readonly gossip.Requests[], keys: readonly string[]) {
  const steps = [...changes, gossip.askAll(0, two, keys)];
  const wake = [{ after: turn, key: 'turn' }];
  const soon = (requests: gossip.Requests) => requests.map(({ at, node, request }) => ({ node, after: at, request }));
  return workload<Progress>({
    init: () => ({ state: { outputs: null, turns: 0, quiet: 0, taken: 0 }, wake: [{ after: from, key: 'turn' }] }),
    onOutput(state, node, output) {
      if (output.type === 'updated') return { state };
      const item = output.value === null || output.stamp === null ? '' : gossip.show(output.stamp);
      const outputs = { node, key: output.key, item, before: state.outputs };
      return { state: { ...state, outputs, quiet: output.type === 'stored' ? 0 : state.quiet } };
    },
    onTime(before) {
      const state = { ...before, turns: before.turns + 1, quiet: before.quiet + 1 };
      const different = differences(state.outputs);
      if (different.length === 0) {
        const step = steps[state.taken];
        return step ? { state: { ...state, quiet: 0, taken: state.taken + 1 }, requests: soon(step), wake } : { state };
      }
      const gets = gossip.askAll(0, two, different.slice(0, 3));
      if (state.quiet > quietMax || state.turns > turnsMax) return { state, requests: soon(gets) };
      const cycle = gossip.cycle(1, two[state.turns % 2] ?? '', state.turns);
      // A crash may have cut off an output, and then only a get shows that the copies are equal.
      return { state, requests: soon(state.quiet % 4 === 0 ? [...gets, cycle] : [cycle]), wake };
    },
  });
}

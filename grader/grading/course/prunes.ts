/** Prunes that suit any protocol. */
import type { NodeId } from '#contract';
import type { Prune } from '../../engine/model-checker/model.ts';

type Counts = { readonly [node: NodeId]: number };

/** Only timers at these nodes may fire, and only so often. Those in a challenge's opening count too. */
export const timersUpTo = (most: Counts): Prune<Counts> => ({
  initial: () => ({ ...most }),
  on: { timer: (left, { node }) => ({ ...left, [node]: (left[node] ?? 0) - 1 }) },
  when: (left) => Object.values(left).some((count) => count < 0),
});

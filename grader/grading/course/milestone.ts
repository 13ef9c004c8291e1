/** What a protocol must still be able to do after a player has fixed it. */
import type { AnyProperty, Fold } from '../../engine/checkers/property.ts';
import type { RequestPlan } from '../../engine/simulator/plan.ts';
import type { FactKind, Facts, JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';

/** Describes one fact, such as `{ crash: ({ node }) => node === 's2' }`. With several kinds, any of them will do. */
export type FactTest<T extends ProtocolTypes = JsonTypes> = {
  readonly [K in FactKind]?: (fact: Facts<T>[K]) => boolean;
};

/** Some run within the challenge's limits must have these facts, in this order. Those of the opening count. */
export interface Milestone<T extends ProtocolTypes = JsonTypes> {
  /** A clause with "can", because one run proves no more: "a server that has restarted can still vote". */
  readonly what: string;
  readonly facts: readonly FactTest<T>[];
  /** A fact that must not happen before the last of them, such as a message from a node that may have failed. */
  readonly without?: FactTest<T>;
  /** Replaces the challenge's requests, if those are too few to expose a fix that handles only them. */
  readonly requests?: readonly RequestPlan[];
}

const SPOILT = -1;

/** A `sometimes` property. Its state is the number of the milestone's facts that have happened, or `SPOILT`. */
export function propertyOfMilestone({ what, facts, without = {} }: Milestone): AnyProperty {
  const kinds = [...facts, without].flatMap((it) => Object.keys(it) as FactKind[]);
  const counterOf = (kind: FactKind) => (seen: number, fact: never) => {
    if (seen < facts.length && without[kind]?.(fact)) return SPOILT;
    return facts[seen]?.[kind]?.(fact) ? seen + 1 : seen;
  };
  return {
    kind: 'sometimes',
    id: 'milestone',
    class: 'liveness',
    rule: what,
    source: '',
    cause: '',
    initial: () => 0,
    on: Object.fromEntries(kinds.map((kind) => [kind, counterOf(kind)])) as Fold<number>['on'], // each gets its kind
    reached: (seen: number) => seen === facts.length,
  };
}

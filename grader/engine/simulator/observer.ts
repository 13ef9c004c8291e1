/**
 * An observer watches a run, for properties, recorders or metrics. The world builds only the kinds of facts that are
 * wanted.
 */
import type { NodeId } from '#contract';
import type { TraceEvent } from '../trace/events.ts';
import type { FactKind, Facts } from '../trace/facts.ts';

/** Something that the seed decided during a run and that a choice can override. `identity` is as in `deviations.ts`. */
export type ChoicePoint =
  /** A move of a walk that had an effect. */
  | { readonly kind: 'move'; readonly identity: string }
  /** A put or a get that went wrong. */
  | { readonly kind: 'disk'; readonly identity: string }
  /** An optional request from the workload; `at`: when it comes, µs. */
  | { readonly kind: 'asked'; readonly identity: string; readonly at: number }
  /**
   * A message. µs: `sent`, and `at`, when the first copy arrives (infinite if none does). `filter`: the probabilistic
   * filter that applied to it, from 1; 0: none.
   */
  | {
      readonly kind: 'message';
      readonly identity: string;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly type: string;
      readonly nth: number;
      readonly sent: number;
      readonly at: number;
      readonly filter: number;
    };

export interface Observer {
  readonly wants: { readonly [K in FactKind]: boolean };
  /** Returns true to end the run with the event of this fact. */
  fact<K extends FactKind>(kind: K, fact: Facts[K]): boolean;
  /** Receives every event, for diagrams and reports. Without it the world records none. */
  event?(event: TraceEvent): void;
  /** For the shrinker. Without it the world does not report choice points. */
  choicePoint?(point: ChoicePoint): void;
}

const none = {
  request: false,
  send: false,
  deliver: false,
  timer: false,
  output: false,
  write: false,
  put: false,
  disk: false,
  status: false,
  handled: false,
  observe: false,
  crash: false,
  resume: false,
  boot: false,
  healed: false,
};

export const wanting = (...kinds: readonly FactKind[]): { readonly [K in FactKind]: boolean } => {
  const wants: { [K in FactKind]: boolean } = { ...none };
  for (const kind of kinds) wants[kind] = true;
  return wants;
};

/** Watches nothing: for the guest, and for benchmarks. */
export const blind: Observer = { wants: none, fact: () => false };

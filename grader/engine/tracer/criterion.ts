/** The input of `slice.ts`. */
import type { NodeId } from '#contract';
import { eventOf, type Ref } from '../trace/events.ts';
import type { EffectKind, Path } from '../trace/violation-data.ts';

/** What a failure is about. It is JSON data. Each `distance` is where the search starts from that item. */
export interface SliceCriterion {
  /** `paths`: the fields that are wrong. Without any, the effect should not have happened. */
  readonly effects: readonly { readonly ref: Ref; readonly paths: readonly Path[]; readonly distance: number }[];
  /** The status of an event's node after that event. */
  readonly statuses: readonly { readonly event: number; readonly paths: readonly Path[]; readonly distance: number }[];
  /** Handlers that matter as a whole. */
  readonly handlers: readonly { readonly event: number; readonly distance: number }[];
  /** The event whose handler never ends. */
  readonly endless?: number;
  /** An effect that was due between two events. `nodes`: where. It may have been for another node to cause it. */
  readonly absent?: {
    readonly kind: EffectKind;
    readonly types: readonly string[];
    readonly nodes: readonly NodeId[];
    readonly from: number;
    readonly to: number;
    readonly distance: number;
  };
}

/** The events at which the search starts. */
export const startingEvents = ({ effects, statuses, handlers }: SliceCriterion): number[] => [
  ...[...handlers, ...statuses].map(({ event }) => event),
  ...effects.map(({ ref }) => eventOf(ref)),
];

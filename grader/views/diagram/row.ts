/** One line of a diagram: its text, and the strokes to its left. */
import type { NodeId } from '#contract';
import { effectOf, eventOf, type Ref } from '../../engine/trace/events.ts';
import type { Sign, Stroke } from './canvas.ts';
import type { Flights } from './flights.ts';
import type { Past } from './past.ts';

export interface Row {
  readonly text: string;
  readonly strokes: readonly Stroke[];
  /** The facts shown in this row: 1 and 2 contradict each other, and 0 is a violated protocol step. */
  readonly marks: readonly number[];
}

export interface RowContext {
  readonly nodes: readonly NodeId[];
  readonly played: readonly NodeId[];
  readonly facts: readonly Ref[];
  /** The sentence that says what went wrong. */
  readonly because: string;
  /** Its words. Fields with these names are preferred. */
  readonly named: ReadonlySet<string>;
  /** The ids and keys that it names, which shortening never hides. */
  readonly ids: ReadonlySet<string>;
  readonly isUntimed: boolean;
  readonly detailed: ReadonlySet<number>;
  readonly verbose: boolean;
  readonly flights: Flights;
  readonly past: Past;
}

export const point = (node: NodeId, sign: Sign, label = ''): Stroke => ({ kind: 'point', node, sign, label });

/** Whether this event has a fact or an exception, or is `detailed`. All its fields are shown, as any may be wrong. */
export const isCited = (
  event: { readonly n: number; readonly nodeError?: unknown },
  { facts, detailed }: RowContext,
): boolean => event.nodeError !== undefined || detailed.has(event.n) || facts.some((fact) => eventOf(fact) === event.n);

export const marksAt = (n: number, effect: number, context: RowContext): number[] =>
  context.facts.flatMap((fact, i) => (eventOf(fact) === n && effectOf(fact) === effect ? [i + 1] : []));

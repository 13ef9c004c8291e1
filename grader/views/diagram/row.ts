/** One row of a diagram: its text, and the strokes to its left. */
import type { NodeId } from '#contract';
import { effectOf, eventOf, type Ref } from '#engine';
import type { Sign, Stroke } from './canvas.ts';
import type { Flights } from './flights.ts';

export interface Row {
  readonly text: string;
  readonly strokes: readonly Stroke[];
  /** The facts shown in this row: 1 and 2 contradict each other. */
  readonly marks: readonly number[];
  /** Whether it may share a line with its neighbours. */
  readonly joins: boolean;
  /** The text is cut off after this many lines. Default: a few, or any number in an event with a fact. */
  readonly linesMax?: number;
}

export interface RowContext {
  readonly nodes: readonly NodeId[];
  readonly facts: readonly Ref[];
  readonly flights: Flights;
  readonly textWidth: number;
}

export const simpleRow = (text: string, ...strokes: Stroke[]): Row => ({ text, strokes, marks: [], joins: false });
export const point = (node: NodeId, sign: Sign, label = ''): Stroke => ({ kind: 'point', node, sign, label });

/** Whether one of the facts is in this event. All its fields are then shown, since any field may be the wrong one. */
export const isMarked = ({ n }: { readonly n: number }, { facts }: RowContext): boolean =>
  facts.some((fact) => eventOf(fact) === n);

export const marksAt = (n: number, effect: number, context: RowContext): number[] =>
  context.facts.flatMap((fact, i) => (eventOf(fact) === n && effectOf(fact) === effect ? [i + 1] : []));

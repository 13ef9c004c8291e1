/**
 * Compares a failing run with the same run on ordinary values. A substitute may also change what the test does, for
 * example if it is the key of a draw. If such a run passes, that says nothing about the value.
 */

import type { UnusualValue } from '../../../engine/base/substitutes.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { listOf } from '../../../engine/trace/text.ts';

const NAMED_MAX = 3;
const CHARACTERS_MAX = 24;

const OPENING = 'This failure goes away with';

/** Whether a counterexample's diagnosis comes from `diagnosisOf`. */
export const blamesValue = (diagnosis = ''): boolean => diagnosis.startsWith(OPENING);

/** The sentence for `Counterexample.diagnosis`. Of many values, it names those that the test came to last. */
export function diagnosisOf(values: readonly UnusualValue[]): string {
  const names = values.slice(-NAMED_MAX).map(({ what, value }) => `the ${what} ${literalOf(value)}`);
  if (values.length > NAMED_MAX) names.push(`${values.length - NAMED_MAX} more`);
  return `${OPENING} ${names.length === 1 ? 'an ordinary value' : 'ordinary values'} in place of ${listOf(names)}.`;
}

const literalOf = (value: string | number): string =>
  typeof value === 'string' && value.length > CHARACTERS_MAX
    ? `${JSON.stringify(`${value.slice(0, CHARACTERS_MAX)}...`)} (${value.length} characters)`
    : JSON.stringify(value);

interface ComparedRun {
  readonly nodes: readonly string[];
  readonly events: readonly TraceEvent[];
}

/**
 * Whether the same kinds of things happen to the same nodes at the same times, until `failing` ends or a handler is
 * the first to do something else. Nodes are compared by position, because their names may be substitutes too.
 */
export function hasSameSchedule(failing: ComparedRun, other: ComparedRun): boolean {
  for (const [place, event] of failing.events.entries()) {
    const twin = other.events[place];
    if (twin === undefined || inputOf(event, failing) !== inputOf(twin, other)) return false;
    if (reactionOf(event) !== reactionOf(twin)) return true;
  }
  return true;
}

function inputOf(event: TraceEvent, { nodes }: ComparedRun): string {
  const node = 'node' in event ? nodes.indexOf(event.node) : '';
  return `${event.at} ${event.kind} ${node} ${event.kind === 'handler' ? shapeOf(event.cause) : ''}`;
}

const reactionOf = (event: TraceEvent): string => (event.kind === 'handler' ? shapeOf(event.effects) : '');

/** What is left of JSON data without its numbers, strings and keys, except for the tags of unions. */
function shapeOf(value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number') return '_';
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(shapeOf)}]`;
  const isTag = (key: string, it: unknown) => (key === 'type' || key === 'kind') && typeof it === 'string';
  const fields = Object.entries(value).map(([key, it]) => (isTag(key, it) ? it : shapeOf(it)));
  return `{${fields.sort()}}`;
}

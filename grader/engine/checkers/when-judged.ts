/** Which part of a run a property must see before it has been judged. */

import { Violation } from '../trace/violation.ts';
import { type AnyProperty, foundAtEnd, type RanOut } from './property.ts';

/** Whether the property says nothing about a run that is cut short, even if none of the run's facts has violated it. */
export const needsWholeRun = (property: AnyProperty): boolean =>
  property.kind === 'eventually' || (hasAtEnd(property) && !judgesPrefixes(property));

/** Whether the property has an `atEnd` that is valid on any prefix of a run. */
export const judgesPrefixes = (property: AnyProperty): boolean =>
  hasAtEnd(property) && 'judgesPrefixes' in property && property.judgesPrefixes === true;

/** Whether the property has an `atEnd` that is valid once an `expect` has timed out. */
export const judgesStuckRuns = (property: AnyProperty): boolean =>
  judgesPrefixes(property) ||
  (hasAtEnd(property) && 'judgesStuckRuns' in property && property.judgesStuckRuns === true);

const hasAtEnd = (property: AnyProperty): boolean => 'atEnd' in property && property.atEnd !== undefined;

/**
 * The property's `on` in a model check, where a schedule may never end: it may cycle, or be cut off by a prune or a
 * bound. An `atEnd` that is valid on any prefix is therefore called after every fact. The search and the replay of its
 * paths both use this, so they find a violation at the same fact. `onRanOut`: some prefix could not be decided.
 */
export function onEveryPrefix(property: AnyProperty, onRanOut?: (ranOut: RanOut) => void): AnyProperty['on'] {
  if (!('atEnd' in property) || !judgesPrefixes(property)) return property.on;
  const thenJudged = (step: (state: unknown, fact: never) => unknown) => (state: unknown, fact: never) => {
    const next = step(state, fact);
    if (next instanceof Violation) return next;
    const found = foundAtEnd(property, next);
    if (found instanceof Violation) return found;
    if (found !== undefined) onRanOut?.(found);
    return next;
  };
  return Object.fromEntries(Object.entries(property.on).map(([kind, step]) => [kind, step && thenJudged(step)]));
}

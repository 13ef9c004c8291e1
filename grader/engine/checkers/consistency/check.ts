/** Linearizability (Herlihy and Wing 1990) and sequential consistency (Lamport 1979) of a history. */
import { addTo } from '../../base/groups.ts';
import { blameInTime, blameOrder } from './blame.ts';
import { blameParts } from './blame-parts.ts';
import {
  answeredAt,
  type CheckResult,
  type History,
  type Illegal,
  type LegalOrder,
  type Limits,
  type Operation,
  operationAt,
} from './history.ts';
import type { Budget } from './memory.ts';
import type { AnyModel, Model } from './model.ts';
import { search } from './search.ts';

const stepsMax = 10_000_000;

/**
 * Legal if the object could have followed some order of the operations that respects real time: an operation that was
 * answered before another was invoked comes before it. Objects that share no state are judged one by one:
 * linearizability is local (Herlihy and Wing 1990, §3.1).
 */
export function checkLinearizable<S, I>(history: History<I>, model: Model<S, I>, limits: Limits = {}): CheckResult {
  const objects = objectsOf(history, model);
  const alone: AnyModel = objects === undefined ? model : (model.alone ?? model);
  const options = { groupOf: () => '' };
  return judgeParts(history, objects ?? [allPlaces(history)], limits, (places, budget) => {
    const found = search(history, places, alone, options, budget);
    if (found.kind === 'illegal') {
      const blameWhole = () => blameInTime(history, places, alone, options, found);
      return { until: found.until, explain: () => blameParts(history, places, alone, options, blameWhole()) };
    }
    return found.kind === 'ok' ? { order: found.order, state: alone.describeState(found.state) } : undefined;
  });
}

/**
 * The same, but only the operations of one client keep their order. Objects are judged together: sequential consistency
 * is not local.
 */
export function checkSequential<S, I>(history: History<I>, model: Model<S, I>, limits: Limits = {}): CheckResult {
  const options = { groupOf: ({ client }: Operation<unknown>) => client, thorough: true };
  return judgeParts(history, [allPlaces(history)], limits, (places, budget) => {
    const found = search(history, places, model, options, budget);
    if (found.kind === 'illegal')
      return { until: found.until, explain: () => blameOrder(history, model, options, found.deadEnds) };
    // The search gets all its states from the model, so this one is an `S`.
    return found.kind === 'ok' ? { order: found.order, state: model.describeState(found.state as S) } : undefined;
  });
}

/** A part that no order explains. It went wrong when `until` was answered, or later. */
interface IllegalPart {
  readonly until: number;
  readonly explain: () => Illegal;
}

/** `judgeOne` returns undefined when the budget ran out. */
function judgeParts(
  history: History<unknown>,
  parts: readonly (readonly number[])[],
  limits: Limits,
  judgeOne: (places: readonly number[], budget: Budget) => LegalOrder | IllegalPart | undefined,
): CheckResult {
  const max = limits.stepsMax ?? stepsMax;
  const budget = { left: max };
  const orders: LegalOrder[] = [];
  const wrong: IllegalPart[] = [];
  const undecidedSizes: number[] = [];
  for (const places of parts) {
    const found = judgeOne(places, budget);
    if (found === undefined) undecidedSizes.push(places.length);
    else if ('explain' in found) wrong.push(found);
    else orders.push(found);
  }
  if (wrong.length > 0) return explainEarliest(history, wrong);
  if (undecidedSizes[0] === undefined) return { kind: 'ok', orders };
  const because =
    `The search could not decide within ${max} steps ` +
    `whether any order explains the ${undecidedSizes[0]} operations.`;
  return { kind: 'not-established', because };
}

/**
 * If several parts are illegal, the verdict shows the one that went wrong first. Those that went wrong later need no
 * explanation.
 */
function explainEarliest(history: History<unknown>, wrong: readonly IllegalPart[]): Illegal {
  const at = (place: number) => answeredAt(operationAt(history, place));
  const byTime = [...wrong].sort((a, b) => at(a.until) - at(b.until));
  const [one, ...others] = byTime as [IllegalPart, ...IllegalPart[]]; // not empty
  let first = one.explain();
  for (const { until, explain } of others) {
    if (at(until) >= at(first.second)) break;
    const other = explain();
    if (at(other.second) < at(first.second)) first = other;
  }
  return first;
}

const allPlaces = (history: History<unknown>): readonly number[] => history.map((_, i) => i);

/** The operations of each object, in order of first appearance; undefined if the model is a single object. */
function objectsOf<S, I>(history: History<I>, model: Model<S, I>): readonly (readonly number[])[] | undefined {
  const { partition } = model;
  if (partition === undefined) return undefined;
  const byObject = new Map<string, number[]>();
  for (const [i, { input }] of history.entries()) addTo(byObject, partition(input), i);
  return [...byObject.values()];
}

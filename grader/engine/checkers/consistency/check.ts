/** Linearizability (Herlihy and Wing 1990) and sequential consistency (Lamport 1979) of a history. */
import { addTo } from '../../base/groups.ts';
import { blameInTime, blameOrder } from './blame.ts';
import { blameParts } from './blame-parts.ts';
import { answeredAt, type CheckResult, type History, type LegalOrder, type Limits, type Operation } from './history.ts';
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
  const keeping = { groupOf: () => '' };
  return judge(history, objects ?? [all(history)], limits, (places, budget) => {
    const found = search(history, places, alone, keeping, budget);
    if (found.kind === 'illegal') {
      const blameWhole = () => blameInTime(history, places, alone, keeping, found);
      return { until: found.until, explain: () => blameParts(history, places, alone, keeping, blameWhole()) };
    }
    return found.kind === 'ok' ? { order: found.order, state: alone.describeState(found.state) } : undefined;
  });
}

/**
 * The same, but only the operations of one client keep their order. Objects are judged together: sequential consistency
 * is not local.
 */
export function checkSequential<S, I>(history: History<I>, model: Model<S, I>, limits: Limits = {}): CheckResult {
  const keeping = { groupOf: ({ client }: Operation<unknown>) => client, thorough: true };
  return judge(history, [all(history)], limits, (places, budget) => {
    const found = search(history, places, model, keeping, budget);
    if (found.kind === 'illegal')
      return { until: found.until, explain: () => blameOrder(history, model, keeping, found.deadEnds) };
    // The model's own state.
    return found.kind === 'ok' ? { order: found.order, state: model.describeState(found.state as S) } : undefined;
  });
}

type Illegal = Extract<CheckResult, { kind: 'illegal' }>;

/** A part that no order explains. It went wrong when `until` was answered, or later. */
interface Wrong {
  readonly until: number;
  readonly explain: () => Illegal;
}

/** `judgeOne` returns undefined when the budget ran out. */
function judge(
  history: History<unknown>,
  parts: readonly (readonly number[])[],
  limits: Limits,
  judgeOne: (places: readonly number[], budget: Budget) => LegalOrder | Wrong | undefined,
): CheckResult {
  const max = limits.stepsMax ?? stepsMax;
  const budget = { left: max };
  const orders: LegalOrder[] = [];
  const wrong: Wrong[] = [];
  const open: number[] = [];
  for (const places of parts) {
    const found = judgeOne(places, budget);
    if (found === undefined) open.push(places.length);
    else if ('explain' in found) wrong.push(found);
    else orders.push(found);
  }
  if (wrong.length > 0) return firstOf(history, wrong);
  if (open[0] === undefined) return { kind: 'ok', orders };
  const because = `The search could not decide within ${max} steps whether any order explains the ${open[0]} operations.`;
  return { kind: 'not-established', because };
}

/**
 * If several parts are illegal, the verdict shows the one that went wrong first. Those that went wrong later need no
 * explanation.
 */
function firstOf(history: History<unknown>, wrong: readonly Wrong[]): Illegal {
  const at = (place: number) => answeredAt(history[place] as Operation<unknown>); // indices into it
  const [one, ...others] = [...wrong].sort((a, b) => at(a.until) - at(b.until)) as [Wrong, ...Wrong[]]; // not empty
  let first = one.explain();
  for (const { until, explain } of others) {
    if (at(until) >= at(first.second)) break;
    const other = explain();
    if (at(other.second) < at(first.second)) first = other;
  }
  return first;
}

const all = (history: History<unknown>): readonly number[] => history.map((_, i) => i);

/** The operations of each object, in order of first appearance; undefined if the model is a single object. */
function objectsOf<S, I>(history: History<I>, model: Model<S, I>): readonly (readonly number[])[] | undefined {
  const { partition } = model;
  if (partition === undefined) return undefined;
  const byObject = new Map<string, number[]>();
  for (const [i, { input }] of history.entries()) addTo(byObject, partition(input), i);
  return [...byObject.values()];
}

/**
 * Chooses the two operations of an illegal history that a report shows.
 *
 * The second is the operation at which the history became illegal. In real-time order: the answer that ends the
 * shortest illegal prefix (prefixes of linearizable histories are linearizable). In program order, where later
 * operations can explain earlier ones: an operation at which the longest legal orders end.
 *
 * The first is an operation without which the second would fit: for a stale read, the intervening write; for two reads
 * that go back in time, the earlier read; for two successful cas operations on one value, the other cas. If there are
 * several, it is the latest. If no single operation is to blame, it is the last change that completed before the second
 * started, provided that the second contradicts it, or else the last change. If there is no change at all, it is the
 * second itself.
 */
import type { DeadEnd } from './dead-ends.ts';
import { answeredAt, type History, type Illegal, type LegalOrder, type Operation, operationAt } from './history.ts';
import type { Budget } from './memory.ts';
import { type AnyModel, describeOperation } from './model.ts';
import { culprit, type OrderOptions, type SearchResult, search } from './search.ts';

/**
 * How many operations before the second are searched for the first, so that a long history costs no more than a short
 * one.
 */
const lookBackMax = 48;
/** The step budget for that search. */
const culpritStepsMax = 2_000;
/** Steps allowed in the search for the longest legal orders: if they run out, a single legal order is shown. */
const thoroughStepsMax = 5_000;
/**
 * Steps allowed for searching all prefixes together, and the same again for the order that is shown: if they run out,
 * the second may be later than necessary.
 */
const prefixStepsMax = 600_000;

/** `found`: the search's result for the whole history. */
export function blameInTime(
  history: History<unknown>,
  places: readonly number[],
  model: AnyModel,
  options: OrderOptions,
  found: Extract<SearchResult, { kind: 'illegal' }>,
): Illegal {
  const answered = inOrderOfAnswers(history, places);
  const budget = { left: prefixStepsMax };
  const judge = (length: number, how: OrderOptions, steps: Budget) => {
    const cut = cutAfter(history, places, answered, length);
    return search(cut.history, cut.places, model, how, steps);
  };
  const thorough = (length: number) => judge(length, { ...options, thorough: true }, { left: thoroughStepsMax });
  const lengthTo = (place: number) => answered.indexOf(place) + 1;
  // The shortest illegal prefix has between `low` and `high` answers: usually `low`, otherwise about as many as `guess`
  // says.
  let low = lengthTo(found.until);
  let high = answered.length;
  let guess = lengthTo(found.guess);
  let ends = thorough(low);
  if (ends.kind === 'illegal') high = low;
  if (ends.kind === 'ok') low++;
  for (let stride = 1; low < high; stride *= 2) {
    const middle = stride > high - low ? (low + high) >> 1 : Math.min(Math.max(guess, low), high - 1);
    const prefix = judge(middle, { ...options, hard: ends.kind === 'ran-out' }, budget);
    if (prefix.kind === 'illegal') {
      low = Math.max(low, lengthTo(prefix.until));
      high = middle;
      guess = Math.min(lengthTo(prefix.guess), middle - stride);
    } else {
      low = middle + 1;
      guess = middle + stride;
    }
    if (low === high) ends = thorough(high);
  }
  const second = answered[high - 1] as number; // an illegal history contains an answer
  const cut = cutAfter(history, places, answered, high);
  // An order can also end at an earlier answer, and then it says nothing about the second.
  const earlier = new Set(answered.slice(0, high - 1));
  const deadEnds = (ends.kind === 'illegal' ? ends.deadEnds : []).filter(
    ({ order }) => order.filter((it) => earlier.has(it)).length === earlier.size,
  );
  if (deadEnds.length > 0) return blame(history, cut, model, options, deadEnds, [second]);

  const before = cutAfter(history, places, answered, high - 1).history;
  const others = cut.places.filter((it) => it !== second);
  const withoutIt = search(before, others, model, options, { left: prefixStepsMax });
  if (withoutIt.kind === 'illegal') {
    const withIt = search(before, cut.places, model, options, { left: prefixStepsMax });
    if (withIt.kind === 'ok') return blameWitness(cut.history, model, withIt.order, second);
  }
  const order = withoutIt.kind === 'ok' ? withoutIt.order : [];
  const deadEnd = { order, state: stateAfter(before, model, order), blocked: [second] };
  return blame(history, cut, model, options, [deadEnd], [second]);
}

/**
 * For an operation whose answer denies an effect that has been seen, such as a refused write that somebody has read.
 * `legal`: an order in which it has that effect. The first is the operation that then fails without it.
 */
function blameWitness(history: History<unknown>, model: AnyModel, legal: readonly number[], second: number): Illegal {
  const order: number[] = [];
  let state: unknown = model.init;
  for (const first of legal.filter((it) => it !== second)) {
    const { input, answer } = operationAt(history, first);
    const next = model.step(state, input, answer?.output);
    if (next === undefined) {
      const because =
        `No order explains ${describeOperation(history, model, second)}: ` +
        `${describeOperation(history, model, first)} has already seen it take effect.`;
      return { kind: 'illegal', because, first, second, prefixes: [{ order, state: model.describeState(state) }] };
    }
    order.push(first);
    state = next;
  }
  throw new Error('a history is illegal without an operation, but no other operation depends on it');
}

export function blameOrder(
  history: History<unknown>,
  model: AnyModel,
  options: OrderOptions,
  deadEnds: readonly DeadEnd[],
): Illegal {
  return blame(history, { history, places: [...history.keys()] }, model, options, deadEnds, deadEnds[0]?.blocked ?? []);
}

/** Leaves out the operations without an answer. */
export function inOrderOfAnswers(history: History<unknown>, places: readonly number[]): number[] {
  const at = (place: number) => answeredAt(operationAt(history, place));
  return places.filter((it) => Number.isFinite(at(it))).sort((a, b) => at(a) - at(b) || a - b);
}

/** What was known of a history at some moment, and the places of the operations in it that are judged. */
interface Cut {
  readonly history: History<unknown>;
  readonly places: readonly number[];
}

/** The history as it was when the first `length` of the `answered` operations had been answered. */
export function cutAfter(
  history: History<unknown>,
  places: readonly number[],
  answered: readonly number[],
  length: number,
): Cut {
  const now = answeredAt(history[answered[length - 1] ?? -1] ?? unanswered);
  const cut = [...history];
  for (const later of answered.slice(length)) {
    const { client, input, asked } = operationAt(history, later);
    cut[later] = { client, input, asked };
  }
  return { history: cut, places: places.filter((i) => (history[i]?.asked ?? 0) <= now) };
}

const unanswered: Operation<unknown> = { client: '', input: null, asked: 0 };

/** `cut`: the part of the history that may be used; `history`: all of it, for the explanation. */
function blame(
  history: History<unknown>,
  cut: Cut,
  model: AnyModel,
  options: OrderOptions,
  deadEnds: readonly DeadEnd[],
  seconds: readonly number[],
): Illegal {
  const known = cut.history;
  const order = deadEnds[0]?.order ?? [];
  const earliest = seconds[0];
  if (earliest === undefined) throw new Error('a history is illegal, but it has no answer to blame');
  const prefixes: LegalOrder[] = deadEnds.map((it) => ({ order: it.order, state: model.describeState(it.state) }));
  for (const second of seconds) {
    const first = recentCulprit(cut, model, options, order, second);
    if (first === undefined) continue;
    const both =
      `No order explains both ${describeOperation(history, model, first)} ` +
      `and ${describeOperation(history, model, second)}.`;
    // A value that was cut short may hide the difference.
    const because = both.includes('…') ? both + describeDifference(known, model, order, second) : both;
    return { kind: 'illegal', because, first, second, prefixes };
  }
  const wrong = describeOperation(history, model, earliest);
  const { asked, input, answer } = operationAt(history, earliest);
  const changes = order.filter((place) => mayChange(known, model, place));
  const lastCompleted = changes.findLast((place) => answeredAt(operationAt(history, place)) < asked);
  const stateAfterCompleted = stateAfter(known, model, order.slice(0, order.indexOf(lastCompleted ?? -1) + 1));
  const contradictsCompleted =
    lastCompleted !== undefined && model.step(stateAfterCompleted, input, answer?.output) === undefined;
  const first = contradictsCompleted ? lastCompleted : changes.at(-1);
  if (first === undefined)
    return { kind: 'illegal', because: `No request explains ${wrong}.`, first: earliest, second: earliest, prefixes };
  const how = contradictsCompleted ? 'completed before it started' : 'is the last change in the longest legal order';
  const because =
    `No order explains ${wrong}: ` +
    `${describeOperation(history, model, first)} ${how}.${describeDifference(known, model, order, earliest)}`;
  return { kind: 'illegal', because, first, second: earliest, prefixes };
}

/** A further sentence, if `second` is a read that does not fit after `order`; otherwise ''. */
function describeDifference(
  history: History<unknown>,
  model: AnyModel,
  order: readonly number[],
  second: number,
): string {
  const { input, answer } = operationAt(history, second);
  const state = stateAfter(history, model, order);
  if (answer === undefined || model.step(state, input, answer.output) !== undefined) return '';
  const [returned, held] = model.contrast?.(state, input, answer.output) ?? [];
  return returned === held ? '' : ` The read returns ${returned} where the longest legal order has ${held}.`;
}

/**
 * The first operation to show, if a single one is to blame. Only the last operations of the order are reconsidered, so
 * a long history costs no more than a short one.
 */
function recentCulprit(
  { history, places }: Cut,
  model: AnyModel,
  options: OrderOptions,
  order: readonly number[],
  second: number,
): number | undefined {
  const from = Math.max(0, order.length - lookBackMax);
  const init = stateAfter(history, model, order.slice(0, from));
  const among = (others: readonly number[]) =>
    culprit(history, [...others, second], { ...model, init }, options, { left: culpritStepsMax }, second);
  // The second may also need an unanswered operation that the order does without. A conflict that needs none is easier
  // to follow, and cheaper to find.
  const unused = places.filter((it) => operationAt(history, it).answer === undefined && !order.includes(it));
  return among(order.slice(from)) ?? among([...order.slice(from), ...unused]);
}

function stateAfter(history: History<unknown>, model: AnyModel, order: readonly number[]): unknown {
  let state: unknown = model.init;
  for (const place of order) {
    const { input, answer } = operationAt(history, place);
    state = model.step(state, input, answer?.output);
  }
  return state;
}

function mayChange(history: History<unknown>, model: AnyModel, place: number): boolean {
  const { input, answer } = operationAt(history, place);
  return answer === undefined || model.reads?.(input, answer.output) !== true;
}

/** Checks, by brute force, what the sentence about a history that is not linearizable claims. */
import { expect } from 'vitest';
import {
  answeredAt,
  type CheckResult,
  type History,
  type Operation,
} from '../../engine/checkers/consistency/history.ts';
import type { AnyModel } from '../../engine/checkers/consistency/model.ts';
import { referenceSearch } from './reference-wing-gong.ts';

export function expectConflict(
  history: History<unknown>,
  whole: AnyModel,
  { because, first, second, prefixes, parts }: Extract<CheckResult, { kind: 'illegal' }>,
): void {
  const model = (parts && whole.parts?.only(parts)) ?? whole;
  const at = (place: number) => history[place] as Operation<unknown>; // indices into this history
  const now = answeredAt(at(second));
  /** The operation as it was when the second was answered. Ties go by position. */
  function known(place: number): Operation<unknown> {
    const { answer, ...open } = at(place);
    return answer && (answer.at < now || (answer.at === now && place <= second)) ? at(place) : open;
  }
  const isLegal = (places: readonly number[]) => referenceSearch(places.map(known), model).legal;
  const describeOperation = ({ client, input, answer }: Operation<unknown>) =>
    `${client}'s \`${model.describe(input, answer?.output)}\``;
  expect(because).toContain(describeOperation(at(second)));
  expect([at(first), known(first)].some((it) => because.includes(describeOperation(it)))).toBe(true);

  const order = prefixes[0]?.order ?? [];
  expect(order).not.toContain(second);
  expect(isLegal(order)).toBe(true);
  if (because.includes('has already seen it take effect')) {
    const { answer: _, ...unanswered } = at(second);
    expect(referenceSearch([...order.map(known), known(first), unanswered], model).legal).toBe(true);
    expect(isLegal([...history.keys()].filter((it) => it !== second && at(it).asked <= now))).toBe(false);
    return;
  }
  // The second does not fit anywhere among operations that are legal without it …
  expect(isLegal([...order, second])).toBe(false);
  const open = [...history.keys()].filter((it) => at(it).asked <= now && !known(it).answer && !order.includes(it));
  const fitsWithout = (place: number) => isLegal([...order, ...open, second].filter((it) => it !== place));
  if (because.startsWith('No order explains both')) {
    // … but it does without the first, perhaps with the help of operations that have no answer,
    expect(fitsWithout(first)).toBe(true);
    return;
  }
  // … or no single one is to blame, and it contradicts the state just after the first, or the initial state.
  expect(order.filter(fitsWithout)).toEqual([]);
  let state: unknown = model.init;
  for (const { input, answer } of order.slice(0, order.indexOf(first) + 1).map(known))
    state = model.step(state, input, answer?.output);
  expect(model.step(state, at(second).input, at(second).answer?.output)).toBeUndefined();
  if (because.includes('completed before it started')) expect(answeredAt(at(first))).toBeLessThan(at(second).asked);
}

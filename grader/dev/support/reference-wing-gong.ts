/**
 * The search of Wing and Gong (1993) as in their paper: it tries every order that respects real time and memoises
 * nothing. For small histories.
 */

import { answeredAt, type History, type Operation } from '../../engine/checkers/consistency/history.ts';
import type { AnyModel } from '../../engine/checkers/consistency/model.ts';

/** `precedes`: whether `a` must come before `b`. Default: when `a` was answered before `b` was asked. */
export function referenceSearch(
  history: History<unknown>,
  model: AnyModel,
  precedes: (a: Operation<unknown>, b: Operation<unknown>) => boolean = (a, b) => answeredAt(a) < b.asked,
): { readonly legal: boolean; readonly steps: number } {
  let steps = 0;
  const canLinearize = (left: History<unknown>, state: unknown): boolean => {
    steps++;
    if (left.every(({ answer }) => answer === undefined)) return true;
    return left.some((next) => {
      if (left.some((other) => other !== next && precedes(other, next))) return false;
      const after = model.step(state, next.input, next.answer?.output);
      if (after === undefined) return false;
      const others = left.filter((other) => other !== next);
      return canLinearize(others, after);
    });
  };
  const legal = canLinearize(history, model.init);
  return { legal, steps };
}

import { expect, test } from 'vitest';
import { StepBudget } from './step-budget.ts';

/** The budget of each call, if every call uses `taken` steps or else its whole budget. */
function givenTo(calls: number, taken: number, modelChecking: boolean): number[] {
  const budget = new StepBudget(1000, modelChecking);
  const given: number[] = [];
  const program = {
    reset: (steps: number) => void given.push(steps),
    stepsLeft: () => Math.max(0, (given.at(-1) ?? 0) - taken),
  };
  for (let call = 0; call < calls; call++) {
    budget.give(program);
    budget.takeBack(program);
  }
  return given;
}

test('one call may take long, but not every call of a run', () => {
  expect(givenTo(4, 500, false)).toEqual([1000, 550, 100, 50]);
  expect(givenTo(4, 50, false)).toEqual([1000, 1000, 1000, 1000]);
});

test('in a model check no call depends on those before it', () => {
  expect(givenTo(3, 500, true)).toEqual([50, 50, 50]);
});

/** What runs say about a rule when they violate another part's rule. */
import { expect, test } from 'vitest';
import { type AnyProperty, property } from '#engine';
import type { Storm } from '../../../course/suite.ts';
import type { Judged } from '../../../judge/runs/judge-run.ts';
import { Tally } from '../../../judge/runs/tally.ts';

const rule = (id: string): AnyProperty =>
  property({
    id,
    rule: id,
    source: '',
    cause: '',
    lecture: '',
    kind: 'always',
    goal: id,
    initial: () => 0,
    on: {},
    exercised: () => true,
  });
const [own, other] = [rule('own'), rule('other')];

/** Runs in which these rules were violated, in this order. */
function tallied(...runs: readonly (readonly AnyProperty[])[]): Tally {
  const tally = new Tally({ kind: 'storm', properties: [own, other] } as unknown as Storm, {
    isOfOtherPart: (id) => id === 'other',
    isRemark: () => false,
  });
  for (const [seed, violatedRules] of runs.entries()) {
    const violations = violatedRules.map((it, i) => ({ property: it, because: it.id, first: i, second: i, found: i }));
    const [violation] = violations;
    const judged = {
      ending: violation === undefined ? { kind: 'held' } : { kind: 'violated', violation },
      violations,
      undecided: new Map(),
      world: { outcome: { kind: 'finished' } },
      folds: { reached: () => true },
    };
    tally.add({ seed, choices: [] }, judged as unknown as Judged, () => new Uint8Array());
  }
  return tally;
}

test("the consequences of violating another part's rule do not count", () => {
  const tally = tallied([other, own], [], []);
  expect(tally.property(own).verdict).toBe('passed');
  expect(tally.property(other)).toMatchObject({ verdict: 'violated', because: 'other' });
});

test('earlier violations count, and so do those in other runs', () => {
  expect(tallied([own, other], [], []).property(own).verdict).toBe('violated');
  expect(tallied([other, own], [own], []).property(own).verdict).toBe('violated');
});

test('too few runs without such a violation establish nothing', () => {
  expect(tallied([other, own], [other], []).property(own)).toEqual({
    verdict: 'not-established',
    why: 'other-rule-violated',
    because: 'In 2 of 3 runs a rule from another part was violated, and the consequences do not count here.',
  });
});

/** When a rule of one part appears in the tests of another, only a violation counts. */
import { describe, expect, test } from 'vitest';
import type { Manifest } from '../../../course/manifest.ts';
import type { Test } from '../../../course/suite.ts';
import { type JudgedTest, scoreParts } from '../../../judge/lab/score.ts';
import { notEstablished, passed, type RuleVerdict, violated } from '../../../judge/verdict.ts';

const manifest = {
  parts: [
    { id: 'A', title: '', points: { promise: 5 } },
    { id: 'B', title: '', points: { progress: 7 } },
  ],
} as unknown as Manifest;
const testOf = (id: string, part: string, ...rules: string[]) =>
  ({ id, part, kind: 'storm', properties: rules.map((rule) => ({ id: rule })) }) as unknown as Test;
const alone = testOf('alone', 'A', 'promise');
const whole = testOf('whole', 'B', 'progress', 'promise');
const judged = ({ id, part }: Test, ruleVerdicts: { readonly [id: string]: RuleVerdict }): JudgedTest =>
  ({ result: { id, part }, ruleVerdicts: new Map(Object.entries(ruleVerdicts)) }) as unknown as JudgedTest;

const pointsWith = (promise: RuleVerdict) =>
  scoreParts(
    manifest,
    [alone, whole],
    [judged(alone, { promise: passed }), judged(whole, { progress: passed, promise })],
  ).map(({ points, properties }) => [points, properties[0]?.tests]);

test('a rule violated in a test of a later part loses its points in its own part', () => {
  expect(pointsWith(violated('It promised twice.'))).toEqual([
    [0, ['alone', 'whole']],
    [7, ['whole']],
  ]);
});

test('a test of a later part need not exercise it', () => {
  expect(pointsWith(notEstablished('never-happened', ''))).toEqual([
    [5, ['alone']],
    [7, ['whole']],
  ]);
});

test('a test in which a rule is unscored can lose its points, but cannot earn them', () => {
  const other = { ...testOf('other', 'A'), properties: [{ id: 'promise', isUnscored: true }] } as unknown as Test;
  const pointsFor = (own: RuleVerdict, unscored: RuleVerdict) =>
    scoreParts(manifest, [alone, other], [judged(alone, { promise: own }), judged(other, { promise: unscored })])[0]
      ?.points;
  expect(pointsFor(passed, passed)).toBe(5);
  expect(pointsFor(passed, violated(''))).toBe(0);
  expect(pointsFor(notEstablished('other-rule-violated', ''), passed)).toBe(0);
});

describe('a test that could not see everything leaves the verdict to the others', () => {
  const scenario = (ownRule: string) =>
    ({
      id: 'one',
      part: 'A',
      kind: 'scenario',
      ownRule: { id: ownRule },
      properties: [{ id: 'promise' }],
    }) as unknown as Test;
  const two = testOf('two', 'A', 'promise');
  test.each([
    ['other-rule-violated', 'another', 5],
    ['bound', 'another', 5],
    ['script-unfinished', 'another', 5],
    ['script-unfinished', 'promise', 0], // the scenario exists to test this rule
    ['never-happened', 'another', 0],
  ] as const)('%s, in a scenario for the rule "%s"', (why, ownRule, points) => {
    const one = scenario(ownRule);
    const pointsFor = (inOne: RuleVerdict, inTwo: RuleVerdict) =>
      scoreParts(manifest, [one, two], [judged(one, { promise: inOne }), judged(two, { promise: inTwo })])[0]?.points;
    const unseen = notEstablished(why, '');
    expect([pointsFor(unseen, passed), pointsFor(unseen, violated('')), pointsFor(unseen, unseen)]).toEqual([
      points,
      0,
      0,
    ]);
  });
});

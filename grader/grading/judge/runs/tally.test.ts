/** What runs say about a rule when something else goes wrong in them. */
import { expect, test } from 'vitest';
import { type AnyProperty, property, type RuleClass } from '../../../engine/checkers/property.ts';
import { refOf } from '../../../engine/trace/events.ts';
import type { Storm } from '../../course/suite.ts';
import { EVENTS_AIM, EVENTS_SHRINKABLE } from '../kinds/test-failure.ts';
import type { Judged } from './judge-run.ts';
import { type RunSummary, summaryOf } from './run-summary.ts';
import { median, Tally } from './tally.ts';

const rule = (id: string, kind: RuleClass): AnyProperty =>
  property({
    id,
    class: kind,
    rule: id,
    source: '',
    cause: '',
    kind: 'always',
    goal: id,
    initial: () => 0,
    on: {},
    exercised: () => true,
  });
const own = rule('own', 'safety');
const other = rule('other', 'safety');
const otherConvention = rule('other convention', 'convention');
const remark = rule('other remark', 'safety');
const THROWS = 'throws';
const UNDECIDED = 'undecided';

/** Runs in which these rules were violated, in this order, and which then finish or throw. */
function tallied(...runs: (readonly (AnyProperty | typeof THROWS | typeof UNDECIDED)[])[]): Tally {
  const storm = { kind: 'storm', properties: [own, other, otherConvention, remark] } as unknown as Storm;
  const tally = new Tally(storm, { isOfOtherPart: (id) => id !== own.id, isRemark: (id) => id === remark.id });
  for (const [seed, happenings] of runs.entries()) {
    const violations = happenings.flatMap((it, i) =>
      typeof it === 'string' ? [] : { property: it, because: it.id, first: i, second: i, found: refOf(i, 0) },
    );
    const [violation] = violations;
    const thrown = happenings.includes(THROWS) && { kind: 'node-error', nodeError: { kind: 'threw', text: 'Oops.' } };
    const judged = {
      ending: thrown || (violation === undefined ? { kind: 'held' } : { kind: 'violated', violation }),
      violations,
      events: happenings.length,
      undecided: new Map(happenings.includes(UNDECIDED) ? [[own, 'It ran out of steps.']] : []),
      world: { outcome: thrown || { kind: 'finished' }, setup: { plan: { nodes: [] } } },
      folds: { reached: () => true },
    };
    tally.add({ seed, choices: [] }, summaryOf(storm, judged as unknown as Judged));
  }
  return tally;
}
const verdictAfter = (...runs: Parameters<typeof tallied>) => tallied(...runs).property(own).verdict;

test("the consequences of violating another part's rule do not count", () => {
  const tally = tallied([other, own], [other, own], [other]);
  expect(tally.property(own).verdict).toBe('passed');
  expect(tally.property(other)).toMatchObject({ verdict: 'violated', because: 'other' });
});

test('earlier violations count, and so do those in other runs', () => {
  expect(verdictAfter([own, other], [], [])).toBe('violated');
  expect(verdictAfter([other, own], [own], [])).toBe('violated');
});

test('a small mistake does not excuse a large one, and a remark excuses nothing', () => {
  expect(verdictAfter([otherConvention, own], [])).toBe('violated');
  expect(verdictAfter([remark, own], [])).toBe('violated');
});

test('a rule that holds in no run is not established', () => {
  expect(tallied([other, own], [other, own]).property(own)).toMatchObject({ why: 'other-rule-violated' });
});

test('a history that the checker skips is counted, and only other runs can establish the rule', () => {
  expect(tallied([UNDECIDED], [], [UNDECIDED]).skipped).toBe(2);
  expect(tallied([UNDECIDED], [UNDECIDED]).property(own)).toMatchObject({ why: 'undecided' });
  expect(verdictAfter([UNDECIDED], [])).toBe('passed');
  expect(verdictAfter([UNDECIDED], [own])).toBe('violated');
});

test('a remark fails no run, and the failing run ends at the violation that counts', () => {
  const tally = tallied([remark], [remark, own]);
  expect(tally.failed).toBe(1);
  expect(tally.failures).toMatchObject([{ run: { seed: 1 }, id: own.id, length: 2 }]);
});

test('each rule keeps its own runs, and those in which it is the first to fail come first', () => {
  const { failures } = tallied([other, own], [otherConvention, remark, own], [own, THROWS]);
  expect(failures.map(({ id, run, isConsequence }) => [id, run?.seed, isConsequence])).toEqual([
    [other.id, 0, undefined],
    [own.id, 2, undefined],
    [own.id, 1, undefined],
    [own.id, 0, true],
    [otherConvention.id, 1, undefined],
    ['exception', 2, true],
  ]);
});

test('after an exception, the runs that ended decide', () => {
  expect(verdictAfter([THROWS], [])).toBe('passed');
  expect(verdictAfter([THROWS], [THROWS])).toBe('threw');
  expect(verdictAfter([own, THROWS], [])).toBe('violated');
});

const live = { ...rule('live', 'liveness'), kind: 'eventually' } as AnyProperty;
const stoppedEarly = { outcome: undefined };
const throwing = { ending: { kind: 'node-error', nodeError: { kind: 'threw', text: 'Oops.' } } };

/** null stands for the test's own rule. */
const violationAt = (event: number, property: AnyProperty | null, rest = {}) => ({
  property,
  because: `At ${event}.`,
  found: refOf(event, 0),
  ...rest,
});

/** Unless `changes` says otherwise, a run finishes without putting any rule to the test. */
function summed(kind: string, ...changes: object[]): Tally {
  const tally = new Tally({ kind, ownRule: live, properties: [own, other] } as unknown as Storm);
  const calm = {
    outcome: { kind: 'finished' },
    ending: { kind: 'held' },
    violations: [],
    held: [],
    undecided: new Map(),
  };
  const counts = { events: 9, deliveries: 2, faults: 1, messages: 3 };
  for (const [seed, it] of changes.entries())
    tally.add({ seed, choices: [] }, { ...calm, ...counts, ...it } as unknown as RunSummary);
  return tally;
}

test("a scenario's own rule needs every run to finish, and an unfinished script establishes nothing", () => {
  expect(summed('scenario', {}, {}).onOwnRule().verdict).toBe('passed');
  expect(summed('scenario', {}, stoppedEarly).onOwnRule().why).toBe('other-rule-violated');
  expect(summed('scenario', { held: [own] }, { outcome: { kind: 'unmet-assumption' } }).property(own).why).toBe(
    'script-unfinished',
  );
  const failing = { violations: [violationAt(1, null)] };
  const failed = summed('scenario', failing);
  expect([failed.onOwnRule().verdict, failed.property(own).why, failed.failed]).toEqual([
    'violated',
    'other-rule-violated',
    1,
  ]);
  expect(summed('statistical-test', failing).failed).toBe(0);
});

test('a rule that no run put to the test is not established', () => {
  expect(summed('storm', {}).property({ ...own, goal: 'a vote' } as AnyProperty)).toMatchObject({
    why: 'never-happened',
    because: 'In the only run this never happened: a vote',
  });
  expect(
    summed('storm', stoppedEarly).property({ ...own, kind: 'sometimes', rule: 'a win' } as AnyProperty).because,
  ).toMatch(/which ended early, .*a win/);
  expect(summed('storm', {}, stoppedEarly).property(own).because).toContain('2 runs, of which 1 ended early,');
  expect(summed('storm', stoppedEarly).property(live).why).toBe('other-rule-violated');
});

test('all runs are counted, the first violation is quoted, and the three shortest are kept', () => {
  const tally = summed('storm', ...[4, 3, 2, 1].map((event) => ({ violations: [violationAt(event, own)] })));
  expect(tally.failures).toMatchObject([3, 2, 1].map((seed) => ({ run: { seed }, runs: 4 })));
  expect(tally.property(own).because).toBe('At 4.');
  expect(summed('storm', { messages: 7 }, {})).toMatchObject({
    events: [9, 9],
    deliveries: [2, 2],
    faults: [1, 1],
    mostMessages: 7,
  });
  expect([[], [10, 2, 30, 9, 1]].map(median)).toEqual([0, 9]);
});

test('a step that caps only with harm does not excuse what follows it', () => {
  expect(verdictAfter([other, own])).not.toBe('violated');
  expect(verdictAfter([{ ...other, capsOnlyWithHarm: true }, own])).toBe('violated');
});

test('a violation does not excuse another one in the same part', () => {
  const violations = [violationAt(1, other), violationAt(2, own)];
  expect(summed('storm', { violations }).property(own).verdict).toBe('violated');
  expect(tallied([other, otherConvention]).property(otherConvention).verdict).toBe('violated');
});

test('a test is decided by an exception, or once every rule with points is violated', () => {
  expect(
    [tallied([THROWS]), tallied([own, other, otherConvention]), tallied([own, other])].map(({ decided }) => decided),
  ).toEqual([true, true, false]);
  expect(summed('statistical-test', { violations: [violationAt(1, own), violationAt(1, other)] }).decided).toBe(false);
});

test('a failure names the violations that may explain it', () => {
  const causes = (violations: object[], rest = {}) => summed('storm', { violations, ...rest }).failures.at(-1)?.follows;
  expect(causes([violationAt(8, otherConvention), violationAt(8, own)], throwing)).toEqual([own.id]);
  expect(causes([violationAt(EVENTS_SHRINKABLE - 1, otherConvention), violationAt(1, live)])).toEqual([
    otherConvention.id,
  ]);
  expect(causes([violationAt(EVENTS_SHRINKABLE, otherConvention), violationAt(1, live)])).toBeUndefined();
  expect(causes([violationAt(1, otherConvention), violationAt(2, own)])).toBeUndefined();
});

test.each([
  ['scenario', refOf(EVENTS_AIM, 0), true],
  ['scenario', refOf(EVENTS_AIM + 1, 0), false],
  ['scenario', null, false],
  ['storm', 0, false],
])('whether a %s that has waited since %s is stuck early: %s', (kind, since, isStuckEarly) => {
  expect(summed(kind, { violations: [violationAt(99, live, { awaited: { since } })] }).failures).toMatchObject([
    { isStuckEarly },
  ]);
});

/** From the verdicts of tests to points, in a made-up lab. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Manifest } from '../../course/manifest.ts';
import { rulesOf } from '../../course/rules-of.ts';
import type { Rule, Test } from '../../course/suite.ts';
import type { Problem } from '../../loader/program.ts';
import { limitFailure, ruleFailure } from '../kinds/test-failure.ts';
import {
  notEstablished,
  notRunAfter,
  passed,
  type RuleVerdict,
  rejected,
  remark,
  skipped,
  stopped,
  violated,
  withError,
  worstOf,
} from '../verdict.ts';
import { costOf, hasEndlessRun, isAtStake, isOpen, type JudgedTest, openPoints, scoreParts, totals } from './score.ts';

const parts = [
  { id: 'A', points: { vote: 6, elect: 20, status: 4, style: 0 } },
  { id: 'B', points: { commit: 10, progress: 30 } },
  { id: 'C', buildsOn: [], points: { other: 30 } },
  { id: 'D', bonus: true, buildsOn: ['B'], points: { extra: 15 } },
];
const classes: Record<string, string> = {
  vote: 'safety',
  commit: 'safety',
  status: 'convention',
  style: 'convention',
  rate: 'cost',
};
const ruleOf = (id: string) => ({ id, class: classes[id] ?? 'liveness' });
const storm = (id: string, part: string, ...rules: string[]) =>
  ({
    id,
    part,
    kind: 'storm',
    protocol: { roles: { node: { file: `${part}.ts` } } },
    properties: rules.map(ruleOf),
  }) as unknown as Test;
const ofA = ['vote', 'elect', 'status', 'style'];
const suite = [
  storm('a1', 'A', ...ofA),
  storm('a2', 'A', ...ofA),
  storm('b', 'B', 'commit', 'progress', ...ofA),
  storm('c', 'C', 'other'),
  storm('d', 'D', 'extra', 'commit', ...ofA),
];

type Findings = { readonly [test: string]: { readonly [rule: string]: RuleVerdict } };

/** Whatever `findings` does not mention has passed. `kinds`: more about the failures of "rule" or "rule in test". */
function score(findings: Findings, changes: object = {}, tests = suite, kinds: { [rule: string]: object } = {}) {
  const judged = tests.map((it) => {
    const ids = 'properties' in it ? it.properties.map(({ id }) => id) : [];
    const ruleVerdicts = new Map(ids.map((id) => [id, findings[it.id]?.[id] ?? passed]));
    const hasOurPeers = it.id.startsWith('played');
    const result = { id: it.id, part: it.part, kind: it.kind, hasOurPeers, ...worstOf(ruleVerdicts.values()) };
    const failures = [...ruleVerdicts].flatMap(([id, { verdict, why }]) => {
      if (why === 'endless') return [limitFailure('endless', '')];
      const kind = kinds[`${id} in ${it.id}`] ?? kinds[id];
      return verdict === 'violated' ? [{ ...ruleFailure(ruleOf(id) as Rule, ''), hasOurPeers, ...kind }] : [];
    });
    return { result, ruleVerdicts, failures } as unknown as JudgedTest;
  });
  return scoreParts(
    { parts, handIn: parts.map(({ id }) => `${id}.ts`), ...changes } as unknown as Manifest,
    tests,
    judged,
  );
}
const pointsFor = (...args: Parameters<typeof score>) => score(...args).map(({ points }) => points);

const wrong = violated('It is wrong.');
const threw = withError({ kind: 'threw', text: 'It threw.' });
const todo = withError({ kind: 'todo', text: 'Still to do.' });
const everywhere = (found: RuleVerdict) => Object.fromEntries([...ofA, 'commit', 'progress'].map((id) => [id, found]));

test('a correct program gets every point', () => {
  expect(pointsFor({})).toEqual([30, 40, 30, 15]);
});

test('a liveness rule or a convention costs only its own points', () => {
  expect(pointsFor({ a1: { elect: wrong } })).toEqual([10, 40, 30, 15]);
  expect(pointsFor({ a1: { status: wrong } })).toEqual([26, 40, 30, 15]);
});

describe('getting stuck only with our peers', () => {
  const tests = [...suite, storm('played-a', 'A', ...ofA), storm('played-b', 'B', 'progress', ...ofA)];
  const stuck = { 'played-a': { elect: wrong } };
  const pointsWith = (findings: Findings, changes = {}) => pointsFor(findings, changes, tests);

  test('costs at most 10 points in the lab, together with the conventions', () => {
    const [a] = score(stuck, {}, tests);
    expect(a).toMatchObject({ points: 20, refund: 10 });
    expect(a?.properties.filter((it) => it.isOnlyWithOurPeers).map(({ id }) => id)).toEqual(['elect']);
    expect(pointsWith({ ...stuck, a1: { status: wrong } })).toEqual([20, 40, 30, 15]);
    expect(pointsWith({ a1: { status: wrong }, 'played-b': { progress: wrong } })).toEqual([26, 34, 30, 15]);
    expect(pointsWith({ ...stuck, b: { status: wrong } })).toEqual([20, 40, 30, 15]);
    expect(pointsWith({ 'played-b': { elect: wrong } })).toEqual([30, 30, 30, 15]);
  });

  test('costs what the rule is worth if that is less, and so does a convention that is worth more', () => {
    const labWith = (points: object) => ({ parts: [{ id: 'A', points: { vote: 6, ...points } }] });
    expect(pointsWith(stuck, labWith({ elect: 4, status: 20 }))).toEqual([26]);
    expect(pointsWith({ ...stuck, a1: { status: wrong } }, labWith({ elect: 4, status: 20 }))).toEqual([10]);
  });

  test("counts in full unless the part's tests show that the program is live among its own nodes", () => {
    const unreached = notEstablished('never-happened', '');
    expect(pointsWith({ ...stuck, a2: { elect: wrong } })[0]).toBe(10);
    expect(pointsWith({ ...stuck, a1: { elect: unreached }, a2: { elect: unreached } })[0]).toBe(10);
    expect(pointsFor(stuck, {}, tests.slice(-2))[0]).toBe(10);
  });

  test("counts in full if only an earlier part's liveness is tested among its own nodes", () => {
    const onlyEarlier = tests.map((it) => (it.id === 'b' ? storm('b', 'B', 'commit', ...ofA) : it));
    const scenario = { ...storm('b2', 'B', 'progress'), kind: 'scenario', ownRule: ruleOf('progress') } as Test;
    const duels = { 'played-b': { progress: wrong } };
    expect(pointsFor(duels, {}, onlyEarlier)[1]).toBe(10);
    expect(pointsFor(duels, {}, [...onlyEarlier, scenario])[1]).toBe(30);
  });

  test('counts in full if only a scenario establishes liveness among its own nodes', () => {
    const scenario = { ...storm('a2', 'A', 'elect'), kind: 'scenario', ownRule: ruleOf('elect') } as Test;
    expect(pointsFor(stuck, {}, [storm('a1', 'A', 'vote'), scenario, storm('played-a', 'A', ...ofA)])).toEqual([10]);
  });

  test("is refunded in a part without liveness rules, if its storm establishes an earlier part's", () => {
    const lab = { parts: [parts[0], { id: 'B', points: { commit: 40 } }] };
    expect(pointsWith({ 'played-b': { elect: wrong } }, lab)).toEqual([30, 30]);
  });

  test('shares the limit with the costs too', () => {
    const lab = { parts: [{ id: 'A', points: { vote: 6, elect: 20, rate: 4 } }] };
    const [a] = score({ ...stuck, a3: { rate: wrong } }, lab, [...tests, storm('a3', 'A', 'rate')]);
    expect(a).toMatchObject({ points: 20, refund: 14 });
  });

  test('is refunded even if the same test finds a convention violated among its own nodes', () => {
    const findings = { 'played-a': { elect: wrong, status: wrong } };
    expect(pointsFor(findings, {}, tests, { status: { hasOurPeers: false } })[0]).toBe(20);
  });

  test.each([
    ['was skipped', skipped()],
    ['was not run', notEstablished('not-run', '')],
    ['waits for another part', notEstablished('waiting', '')],
    ['needs a file that cannot run', rejected({ file: 'A.ts', line: 1, text: 'It is wrong' } as Problem)],
  ])('counts in full if a test of the part %s', (_, found) => {
    const [a] = score({ ...stuck, a3: { style: found } }, {}, [...tests, storm('a3', 'A', 'style')]);
    expect([a?.points, a?.properties.some((it) => it.isOnlyWithOurPeers)]).toEqual([10, false]);
  });

  test('counts in full if a later regular part finds the rule violated among its own nodes', () => {
    expect(pointsWith({ ...stuck, b: { elect: wrong } })).toEqual([10, 40, 30, 15]);
    expect(pointsWith({ ...stuck, b: { elect: wrong, status: wrong } })).toEqual([10, 36, 30, 15]);
    expect(pointsWith({ ...stuck, d: { elect: wrong } })).toEqual([20, 40, 30, 15]);
    const isAtStakeIn = (part: string) => isAtStake(score(stuck, {}, tests), part, { id: 'elect', class: 'liveness' });
    expect(['B', 'D'].map(isAtStakeIn)).toEqual([true, false]);
  });

  test('leaves liveness at stake in a part that has no refund of its own', () => {
    const parts = score(stuck, { parts: [{ id: 'A', points: { vote: 6, elect: 4, status: 20 } }] }, tests);
    expect(parts[0]?.refund).toBeUndefined();
    expect(isAtStake(parts, 'A', { id: 'elect', class: 'liveness' })).toBe(true);
  });

  test('puts only liveness at stake again, and not a convention that is already lost', () => {
    const scored = score({ ...stuck, a1: { status: wrong } }, {}, tests);
    expect(['elect', 'status'].map((id) => isAtStake(scored, 'A', ruleOf(id) as Rule))).toEqual([true, false]);
  });

  test('adds the refund to what a violation of that rule among its own nodes would cost', () => {
    const scored = score(stuck, {}, tests);
    const costInB = (id: string) => costOf(scored, 'B', [ruleOf(id) as Rule]);
    expect(['elect', 'progress'].map(costInB)).toEqual([20 + 10, 30]);
  });

  test('is not giving up, if a storm sees the duty done among its own nodes', () => {
    const duties = [{ does: 'elects a leader', rule: 'elect', scenarios: ['played-a'] }];
    const lab = { parts: [{ ...parts[0], duties }] };
    expect(score(stuck, lab, tests)[0]?.cap).toBeNull();
    expect(score({ ...stuck, a1: { elect: wrong } }, lab, tests)[0]?.cap?.cause).toBe('gives-up');
    const alsoAlone = { parts: [{ ...parts[0], duties: [{ ...duties[0], scenarios: ['played-a', 'a1'] }] }] };
    const unreached = { a1: { elect: notEstablished('never-happened', '') } };
    expect(score({ ...stuck, ...unreached }, alsoAlone, tests)[0]?.cap?.cause).toBe('gives-up');
  });

  test('is the only failure with our peers that is refunded, even if nothing caps', () => {
    const lab = { parts: [{ id: 'A', points: { vote: 20, elect: 10 } }], safetyCap: 100 };
    expect(pointsWith({ 'played-a': { vote: wrong } }, lab)).toEqual([10]);
  });

  test('does not extend to safety, and leaves the rule at stake among its own nodes', () => {
    expect(pointsWith({ 'played-a': { vote: wrong } })).toEqual([15, 20, 30, 8]);
    expect(isAtStake(score(stuck, {}, tests), 'A', { id: 'elect', class: 'liveness' })).toBe(true);
  });
});

describe('giving up', () => {
  const duties = [{ does: 'elects a leader', rule: 'elect', scenarios: ['a1', 'a2'] }];
  const labWith = (points: object) => ({ parts: [{ id: 'A', points, duties }, ...parts.slice(1)] });
  const lab = labWith({ vote: 20, elect: 6, status: 4, style: 0 });
  const never = { a1: { elect: wrong }, a2: { elect: wrong } };
  const unreached = notEstablished('never-happened', 'Nobody voted.');

  test("caps like a safety violation, and the rule's points come off the part's own cap", () => {
    expect(pointsFor(never, lab)).toEqual([9, 20, 30, 8]);
    expect(score(never, lab)[1]?.cap).toMatchObject({ cause: 'gives-up', part: 'A', duty: 'elects a leader' });
  });

  test('needs a failure in every scenario of the duty', () => {
    expect(pointsFor({ a1: { elect: wrong } }, lab)).toEqual([24, 40, 30, 15]);
    expect(score(never, lab, suite.slice(0, 1))[0]?.cap).toBeNull();
  });

  test('includes a script that cannot finish, but not a scenario that passes next to an endless one', () => {
    const unfinished = { elect: notEstablished('script-unfinished', '') };
    expect(score({ a1: unfinished, a2: unfinished }, lab)[0]?.cap?.cause).toBe('gives-up');
    expect(score({ a1: { elect: notEstablished('endless', '') } }, lab)[0]?.cap?.cause).toBe('endless');
  });

  test('costs the most valuable of the duties, in whichever order they are listed', () => {
    const both = ['status', 'elect'].map((rule) => ({ does: rule, rule, scenarios: ['a1'] }));
    for (const listed of [both, both.toReversed()]) {
      const changes = { parts: [{ ...lab.parts[0], duties: listed }] };
      expect(pointsFor({ a1: { status: wrong, elect: wrong } }, changes)).toEqual([9]);
    }
  });

  test('does not excuse a rule whose situation never arose', () => {
    const a1 = { elect: wrong, vote: unreached };
    expect(pointsFor({ a1 }, lab)[0]).toBe(24);
    expect(pointsFor({ ...never, a1 }, lab)[0]).toBe(4);
  });

  test('caps nothing if the teacher turns off the cap or the rule', () => {
    expect(score(never, { ...lab, safetyCap: 100 })[0]?.cap).toBeNull();
    expect(pointsFor(never, { ...lab, safetyCap: 100 })).toEqual([24, 40, 30, 15]);
    expect(pointsFor(never, labWith({ vote: 26, elect: 0, status: 4, style: 0 }))).toEqual([30, 40, 30, 15]);
  });

  test('earns less than violating a safety rule that is worth up to half of the part', () => {
    const worth = fc.integer({ min: 1, max: 30 });
    const failure = fc.constantFrom(wrong, threw, unreached, notEstablished('endless', 'It never ended.'));
    fc.assert(
      fc.property(worth, worth, failure, failure, (vote, elect, first, second) => {
        const drawn = labWith({ vote, elect, status: vote, style: 0 });
        const [unsafe = 0, ...others] = pointsFor({ a1: { vote: wrong } }, drawn);
        const givesUp = pointsFor({ a1: { elect: first }, a2: { elect: second } }, drawn);
        expect(givesUp[0]).toBeLessThan(unsafe);
        expect(givesUp.slice(1)).toEqual(others);
      }),
    );
  });
});

describe('a safety violation', () => {
  test('caps its part and those that build on it, also indirectly, at half, rounded up', () => {
    const scored = score({ a1: { vote: wrong } });
    expect(scored.map(({ points }) => points)).toEqual([15, 20, 30, 8]);
    expect(scored[3]?.cap).toEqual({
      cause: 'safety',
      part: 'A',
      rule: 'vote',
      harm: null,
      percent: 50,
      points: 8,
      atStake: 7,
    });
    expect(scored[0]?.properties.map(({ points }) => points)).toEqual([0, 20, 4, 0]);
  });

  test('does not raise a part to half', () => {
    expect(pointsFor({ a1: { vote: wrong, elect: wrong } })[0]).toBe(4);
  });

  test('is not hidden by a Todo in another test', () => {
    expect(pointsFor({ a1: everywhere(todo), a2: { vote: wrong } })).toEqual([0, 20, 30, 8]);
  });

  test("follows the teacher's cap", () => {
    expect(pointsFor({ a1: { vote: wrong } }, { safetyCap: 10 })).toEqual([3, 4, 30, 2]);
    expect(pointsFor({ a1: { vote: wrong } }, { safetyCap: 100 })).toEqual([24, 40, 30, 15]);
  });

  test('costs nothing if the teacher gives its rule 0 points', () => {
    const changed = [{ id: 'A', points: { vote: 0, elect: 26, status: 4, style: 0 } }, ...parts.slice(1)];
    for (const vote of [remark('It voted twice.'), wrong]) {
      expect(pointsFor({ a1: { vote }, b: { vote } }, { parts: changed })).toEqual([30, 40, 30, 15]);
      expect(score({ b: { vote } }, { parts: changed })[1]?.charges).toEqual([]);
    }
  });

  test('is explained by harm if there is any: a violated guarantee, or else the step that led to one', () => {
    const lab = { parts: [{ id: 'A', points: { vote: 10, commit: 10 } }, parts[2]] };
    const tests = [storm('a1', 'A', 'vote', 'commit'), storm('c', 'C', 'other')];
    const capWith = (kinds: { [rule: string]: object }) =>
      score({ a1: { vote: wrong, commit: wrong }, c: { other: wrong } }, lab, tests, kinds)[0]?.cap;
    const after = (step: string) => ({ isGuarantee: true, afterSteps: [step] });
    expect(capWith({ commit: after('vote') })).toMatchObject({ rule: 'commit', harm: 'commit' });
    expect(capWith({ other: after('commit') })).toMatchObject({ rule: 'commit', harm: 'other' });
    expect(capWith({})).toMatchObject({ rule: 'vote', harm: null });
  });

  test('is explained by a guarantee, as the first test states it', () => {
    const properties = [ruleOf('vote'), { ...ruleOf('elect'), class: 'safety', isGuarantee: true }];
    const tests = [{ ...storm('a1', 'A'), properties } as unknown as Test, storm('a2', 'A', 'elect')];
    expect(score({ a1: { vote: wrong, elect: wrong } }, {}, tests)[0]?.cap?.rule).toBe('elect');
  });
});

describe('a violation without harm', () => {
  const atStake = (...args: Parameters<typeof score>) => score(...args).map(({ cap }) => cap?.atStake);

  test('puts at stake only the points that no other cap takes', () => {
    expect(atStake({ a1: { vote: wrong } })).toEqual([9, 20, undefined, 7]);
    const withHarmInB = atStake({ a1: { vote: wrong }, b: { commit: wrong } }, {}, suite, {
      commit: { isGuarantee: true },
    });
    expect(withHarmInB).toEqual([9, undefined, undefined, undefined]);
    expect(atStake({ a1: { vote: wrong, elect: wrong } })[0]).toBeUndefined();
  });

  test('may be that of a guarantee, next to our peers', () => {
    const capWith = (vote: object) => score({ a1: { vote: wrong } }, {}, suite, { vote })[0]?.cap;
    expect(capWith({ isGuarantee: true, hasOurPeers: true })).toMatchObject({ harm: null, hasOurPeers: true });
    expect(capWith({ hasOurPeers: true })?.hasOurPeers).toBeUndefined();
    expect(capWith({ isGuarantee: true })?.hasOurPeers).toBeUndefined();
  });

  test('is listed if only harm would make it cap', () => {
    const uncapped = (kinds: { [rule: string]: object }) =>
      score({ a1: { vote: wrong }, b: { commit: wrong } }, {}, suite, kinds)[0]?.uncappedSteps;
    const vote = { capsOnlyWithHarm: true };
    expect(uncapped({ vote })).toEqual(['vote']);
    const harm = { isGuarantee: true, afterSteps: ['vote'] };
    expect(uncapped({ vote, commit: harm })).toEqual(['vote']); // a later part's bug must not cap this one
    expect(uncapped({})).toBeUndefined();
  });

  test('is not blamed on our peers because another rule is a guarantee', () => {
    const commit = { isGuarantee: true, hasOurPeers: true };
    const [a] = score({ a1: { vote: wrong }, b: { commit: wrong } }, {}, suite, { commit });
    expect(a?.cap).not.toHaveProperty('hasOurPeers');
  });
});

describe('a step that caps only with harm', () => {
  const lenient = { capsOnlyWithHarm: true };

  test('costs just its points, and is the only violation that is listed as uncapped', () => {
    const scored = score({ a1: { vote: wrong, status: wrong } }, {}, suite, { vote: lenient });
    expect(scored.map(({ points }) => points)).toEqual([20, 40, 30, 15]);
    expect(scored[0]).toMatchObject({ cap: null, uncappedSteps: ['vote'] });
  });

  test('is not listed if the teacher turns off the cap or the rule', () => {
    for (const lab of [{ safetyCap: 100 }, { parts: [{ id: 'A', points: { vote: 0, elect: 30 } }] }])
      expect(score({ a1: { vote: wrong } }, lab, suite, { vote: lenient })[0]).not.toHaveProperty('uncappedSteps');
  });

  test('is charged without a cap if only a later part finds it', () => {
    expect(pointsFor({ b: { vote: wrong } }, {}, suite, { vote: lenient })).toEqual([30, 34, 30, 15]);
  });

  test('caps its part if another of its tests finds a violation that needs no harm', () => {
    const findings = { a1: { vote: wrong }, a2: { vote: wrong } };
    expect(pointsFor(findings, {}, suite, { 'vote in a1': lenient })).toEqual([15, 20, 30, 8]);
  });

  test('caps only the later part if that one finds a violation that needs no harm', () => {
    const findings = { a1: { vote: wrong }, b: { vote: wrong } };
    expect(pointsFor(findings, {}, suite, { 'vote in a1': lenient })).toEqual([24, 20, 30, 8]);
  });

  test("causes no cap after an independent part's violation of the same rule", () => {
    const lab = { parts: [parts[0], { id: 'C', buildsOn: [], points: { vote: 5, other: 25 } }] };
    const tests = [storm('a1', 'A', ...ofA), storm('c', 'C', 'vote', 'other')];
    const findings = { a1: { vote: wrong }, c: { vote: wrong } };
    expect(pointsFor(findings, lab, tests, { 'vote in c': lenient })).toEqual([15, 25]);
  });

  test("causes no cap if only an earlier part's test finds it", () => {
    const tests = [...suite, storm('a3', 'A', 'commit')];
    expect(pointsFor({ a3: { commit: wrong } }, {}, tests, { commit: lenient })).toEqual([30, 30, 30, 15]);
  });
});

describe("a violation that only a later part's tests find", () => {
  test('is charged to that part', () => {
    const [a, b] = score({ b: { status: wrong } });
    expect([a?.points, b?.points]).toEqual([30, 36]);
    expect(b?.charges).toMatchObject([{ id: 'status', of: 4, verdict: 'violated', tests: ['b'] }]);
  });

  test('caps that part if it is a safety violation', () => {
    expect(pointsFor({ b: { vote: wrong } })).toEqual([30, 20, 30, 8]);
    expect(pointsFor({ d: { vote: wrong } })).toEqual([30, 40, 30, 8]);
  });

  test('never takes a part below zero', () => {
    expect(pointsFor({ d: { elect: wrong } })).toEqual([30, 40, 30, 0]);
  });

  test('is charged although another rule has been paid for', () => {
    expect(pointsFor({ a1: { elect: wrong }, b: { status: wrong } })).toEqual([10, 36, 30, 15]);
  });

  test('costs only the points of that part if both list the rule', () => {
    const changes = { parts: [parts[0], { id: 'B', points: { progress: 30, status: 1 } }] };
    expect(pointsFor({ b: { status: wrong } }, changes)).toEqual([30, 30]);
  });

  test('is charged once', () => {
    const found = { status: wrong };
    expect(pointsFor({ a1: found, b: found, d: found })).toEqual([26, 40, 30, 15]);
    expect(pointsFor({ b: found, d: found })).toEqual([30, 36, 30, 15]);
  });

  test.each([wrong, threw, stopped('stalled')])('leaves the earlier part as it was ($verdict)', (found) => {
    expect(pointsFor({ b: everywhere(found) })[0]).toBe(pointsFor({ b: everywhere(todo) })[0]);
  });
});

test('a remark is reported with its rule, whichever test finds it', () => {
  const [a] = score({ b: { style: remark('It is unusual.') } });
  expect(a).toMatchObject({ points: 30, cap: null });
  expect(a?.properties.at(-1)).toMatchObject({ id: 'style', verdict: 'remark', because: 'It is unusual.' });
});

describe.each([
  ['an exception', threw, 'exception'],
  ['an endless run', notEstablished('endless', ''), 'endless'],
  ['a program that had to be stopped', stopped('stalled'), 'endless'],
] as const)('%s', (_, found, cause) => {
  test('caps only its own part, whose rules the other tests decide', () => {
    const scored = score({ a1: everywhere(found) });
    expect(scored.map(({ points }) => points)).toEqual([15, 40, 30, 15]);
    expect(scored[0]?.cap?.cause).toBe(cause);
    expect(scored[0]?.properties.every(({ verdict }) => verdict === 'passed')).toBe(true);
  });

  test('earns nothing if no run ends', () => {
    expect(pointsFor({ a1: everywhere(found), a2: everywhere(found) })[0]).toBe(0);
  });
});

test('a part whose tests were not all run, after stops in another part, is capped too', () => {
  const stop = everywhere(stopped('out-of-memory'));
  const tests = [...suite, storm('b2', 'B', 'commit', 'progress')];
  expect(pointsFor({ a2: stop, b2: everywhere(notRunAfter(2)) }, {}, tests)).toEqual([15, 20, 30, 15]);
});

describe('a flood', () => {
  const endless = notEstablished('endless', '');
  const flood = everywhere(endless);
  const cappedBy = (...args: Parameters<typeof score>) => score(...args).flatMap(({ id, cap }) => (cap ? id : []));

  test('caps only the first of the parts that build on each other', () => {
    fc.assert(
      fc.property(fc.subarray(['a1', 'a2', 'b', 'd'], { minLength: 1 }), (ids) => {
        expect(cappedBy(Object.fromEntries(ids.map((id) => [id, flood])))).toEqual([ids[0]?.charAt(0).toUpperCase()]);
      }),
    );
  });

  test('caps an independent part too, unless it runs the same file', () => {
    const findings = { a1: flood, c: { other: endless } };
    expect(cappedBy(findings)).toEqual(['A', 'C']);
    expect(cappedBy(findings, {}, [storm('a1', 'A', ...ofA), { ...storm('c', 'A', 'other'), part: 'C' }])).toEqual([
      'A',
    ]);
  });

  test('belongs to the part whose cost it violates, unless that is a bonus part', () => {
    const tests = [storm('a1', 'A', ...ofA), storm('b', 'B', 'progress', 'rate')];
    const labWith = (bonus: boolean) => ({ parts: [parts[0], { id: 'B', bonus, points: { progress: 30, rate: 1 } }] });
    const findings = { a1: flood, b: { ...flood, rate: wrong } };
    expect(cappedBy(findings, labWith(false), tests)).toEqual(['B']);
    expect(cappedBy(findings, labWith(true), tests)).toEqual(['A']);
  });

  test('counts even if its test has no failing run to show', () => {
    expect(hasEndlessRun({ result: endless, failures: [] } as unknown as JudgedTest)).toBe(true);
  });

  test('is found in any test of a part, and in any of its files', () => {
    const tests = [storm('a1', 'A', ...ofA), { ...storm('a2', 'C', ...ofA), part: 'A' }, storm('c', 'C', 'other')];
    expect(cappedBy({ a1: flood, a2: flood, c: { other: endless } }, {}, tests)).toEqual(['A']);
  });

  test('moves to a later part only for a cost that has points there', () => {
    const tests = [storm('a1', 'A', ...ofA), ...['b', 'b2'].map((id) => storm(id, 'B', 'elect', 'progress', 'rate'))];
    const capped = (rule: string, points: object, bonus = false) =>
      cappedBy(
        { a1: flood, b: flood, b2: { ...flood, [rule]: wrong } },
        {
          parts: [
            { ...parts[0], bonus },
            { id: 'B', buildsOn: ['A'], bonus, points },
          ],
        },
        tests,
      );
    expect(capped('rate', { rate: 1 })).toEqual(['B']);
    expect(capped('rate', { rate: 1 }, true)).toEqual(['B']);
    for (const rule of ['rate', 'progress']) expect(capped(rule, { progress: 1 })).toEqual(['A']);
  });

  test('does not count as giving up in another part', () => {
    const duties = [{ does: 'commits', rule: 'progress', scenarios: ['b'] }];
    expect(cappedBy({ a1: flood, b: flood }, { parts: [parts[0], { ...parts[1], duties }] })).toEqual(['A']);
  });
});

describe('a rule whose situation never arose in one test', () => {
  const never = notEstablished('never-happened', '');

  test('is lost if nothing else explains that', () => {
    expect(pointsFor({ a1: { elect: never } })[0]).toBe(10);
  });

  test('is left to the other tests if another rule of the part is violated', () => {
    expect(pointsFor({ a1: { elect: never }, a2: { status: wrong } })[0]).toBe(26);
  });

  test('is excused by an exception in its own part only, and so is a missing metric', () => {
    for (const elect of [never, notEstablished('no-metric', '')]) {
      expect(pointsFor({ a1: { elect }, a2: { status: threw } })[0]).toBe(15);
      expect(pointsFor({ a1: { elect }, c: { other: threw } })[0]).toBe(10);
    }
  });

  test('is reported as such, rather than as not run', () => {
    const absent = notEstablished('not-run', '');
    for (const [first, second] of [
      [never, absent],
      [absent, never],
    ] as const)
      expect(score({ a1: { elect: first }, a2: { elect: second } })[0]?.properties[1]?.why).toBe('never-happened');
  });

  test('is lost if it had no chance in any test', () => {
    expect(pointsFor({ a1: { elect: never }, a2: { elect: never, status: wrong } })[0]).toBe(6);
  });

  test('is not lost if the test belongs to a later part', () => {
    expect(pointsFor({ b: { elect: never } })).toEqual([30, 40, 30, 15]);
  });
});

test('a test in which a rule is unscored can lose its points, but cannot earn them', () => {
  const unscored = { ...storm('a2', 'A'), properties: [{ ...ruleOf('elect'), isUnscored: true }] } as unknown as Test;
  const tests = [storm('a1', 'A', 'elect'), unscored];
  expect(pointsFor({}, {}, tests)).toEqual([20]);
  expect(pointsFor({ a2: { elect: wrong } }, {}, tests)).toEqual([0]);
  expect(pointsFor({ a1: { elect: notEstablished('other-rule-violated', '') } }, {}, tests)).toEqual([0]);
});

describe('a test that could not see everything leaves the verdict to the others', () => {
  test.each([
    ['other-rule-violated', 'status', 20],
    ['quick', 'elect', 20],
    ['skipped', 'elect', 20],
    ['waiting', 'elect', 20],
    ['undecided', 'elect', 20],
    ['bound', 'elect', 20],
    ['hidden-state', 'elect', 20],
    ['script-unfinished', 'status', 20],
    ['script-unfinished', 'elect', 0], // the scenario exists to test this rule
  ] as const)('%s, in a scenario for the rule "%s"', (why, ownRule, points) => {
    const scenario = { ...storm('a1', 'A', 'elect'), kind: 'scenario', ownRule: ruleOf(ownRule) } as unknown as Test;
    const unseen = notEstablished(why, '');
    const withOther = (found: RuleVerdict) =>
      score({ a1: { elect: unseen }, a2: { elect: found } }, {}, [scenario, storm('a2', 'A', 'elect')])[0]
        ?.properties[0]?.points;
    expect([passed, wrong, unseen].map(withOther)).toEqual([points, 0, 0]);
  });
});

test('bonus points are added up separately, and a rule lists each of its tests once', () => {
  const scored = score({ a1: { status: wrong }, d: { commit: wrong } });
  expect(totals(scored)).toEqual({ points: 96, of: 100, bonus: 5, bonusOf: 15 });
  expect(scored[0]?.bonus).toBe(false);
  expect(scored[0]?.properties[2]?.tests).toEqual(['a1', 'a2']);
});

test('open points are those that only lack evidence, as far as the caps allow', () => {
  const unseen = notEstablished('not-run', '');
  const scored = score({ a1: { elect: unseen, style: unseen, status: wrong }, c: { other: stopped('stalled') } });
  expect(scored.flatMap(({ properties }) => properties.filter(isOpen)).map(({ id }) => id)).toEqual(['elect', 'other']);
  expect(openPoints({ parts: scored })).toBe(20 + 15);
});

test('open points leave out the bonus', () => {
  expect(openPoints({ parts: score({ d: { extra: notEstablished('not-run', '') } }) })).toBe(0);
});

test.each<[string, Findings, string[]]>([
  ['A', {}, ['vote', 'elect', 'status']],
  ['A', { a1: { vote: todo, elect: todo } }, ['vote', 'status']],
  ['A', { a1: { vote: wrong } }, ['elect', 'status']],
  ['B', { a1: { elect: wrong }, b: { status: wrong } }, ['vote', 'commit']],
  ['unscored', {}, []],
])('in part %s, after %j, %j are at stake', (part, findings, expected) => {
  const scored = score(findings);
  expect([...ofA, 'commit'].filter((id) => isAtStake(scored, part, ruleOf(id) as Rule))).toEqual(expected);
});

test.each<[Findings, string[], number]>([
  [{}, ['status', 'elect'], 24],
  [{}, ['vote'], Number.POSITIVE_INFINITY],
  [{}, ['status', 'vote'], Number.POSITIVE_INFINITY],
  [{}, ['unlisted'], 0],
  [{ a1: { vote: wrong } }, ['status'], 0],
  [{ a1: { vote: wrong } }, ['status', 'elect'], 15],
  [{ a1: { elect: threw } }, ['status'], 0],
  [{ a1: { elect: threw } }, ['vote'], Number.POSITIVE_INFINITY],
])('after %j, violations of %j in part A would cost %d', (findings, ids, expected) => {
  expect(costOf(score(findings), 'A', ids.map(ruleOf) as Rule[])).toBe(expected);
});

test('a violation costs nothing in a part that is not scored, or of a rule that no part lists', () => {
  expect(costOf(score({}), 'unscored', [ruleOf('vote') as Rule])).toBe(0);
  expect(isAtStake(score({}), 'A', ruleOf('unlisted') as Rule)).toBe(false);
});

test('violations of rules that are not at stake change no points', () => {
  const pairs = suite.flatMap((test) => rulesOf(test).map((rule) => ({ test, rule })));
  const some = fc.subarray(pairs);
  const scoreWith = (found: typeof pairs) => {
    const findings: { [test: string]: Findings[string] } = {};
    for (const { test, rule } of found) findings[test.id] = { ...findings[test.id], [rule.id]: wrong };
    return score(findings);
  };
  fc.assert(
    fc.property(some, some, (found, later) => {
      const before = scoreWith(found);
      const atStake = later.filter(({ test, rule }) => isAtStake(before, test.part, rule));
      const pointsWith = (more: typeof pairs) => scoreWith([...found, ...more]).map(({ points }) => points);
      expect(pointsWith(atStake)).toEqual(pointsWith(later));
    }),
  );
});

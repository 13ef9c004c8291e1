import { describe, expect, test } from 'vitest';
import { forgoing } from '../../course/liberties.ts';
import type { Liberty } from '../../course/liberty.ts';
import { worldOf } from '../../course/make-world.ts';
import { timersUpTo } from '../../course/prunes.ts';
import { Type } from '../../course/schemas.ts';
import { type Rule, type Storm, testsOf } from '../../course/suite.ts';
import type { TestJob } from '../kinds/judge-test.ts';
import { limitFailure, nodeErrorFailure, ruleFailure, type TestFailure } from '../kinds/test-failure.ts';
import { notEstablished, otherRuleViolated, passed } from '../verdict.ts';
import type { LabJob } from './lab-job.ts';
import { judgeWithLiberties, withLibertiesPruned } from './reliance.ts';
import type { JudgedTest } from './score.ts';

const liberty: Liberty = {
  id: 'talks',
  does: 'sends anything',
  convention: { id: 'copes', class: 'convention', rule: 'A node copes.', source: '', cause: [] },
  triedIn: 'talkative-peer',
  watchedIn: [],
  instead: () => [],
};

test('every search of a model check forgoes a liberty, even a fallback with prunes of its own', () => {
  const loose = timersUpTo({ a: 2 });
  const tight = timersUpTo({ a: 1 });
  const modelCheck = testsOf('A', { id: 'any', message: Type.Null(), roles: {} }).modelCheck({
    id: 'all',
    title: '',
    nodes: [],
    network: 'set',
    properties: [],
    prunes: [loose],
    fallbacks: [
      { restriction: 'without duplicates', network: 'multiset' },
      { restriction: 'with one timeout', prunes: [tight] },
    ],
  });
  const pruned = withLibertiesPruned(modelCheck, [liberty]);
  const ofLiberty = pruned.prunes?.[1] ?? expect.unreachable();
  expect(pruned.fallbacks?.map(({ prunes }) => prunes ?? pruned.prunes)).toEqual([
    [loose, ofLiberty],
    [tight, ofLiberty],
  ]);
});

describe('with a made-up judge', () => {
  const libertyOf = (id: string): Liberty => ({
    ...liberty,
    id,
    convention: { ...liberty.convention, id: `copes-with-${id}` },
    triedIn: `try-${id}`,
    watchedIn: ['own'],
    alsoWatchedIn: ['later'],
  });
  const liberties = [libertyOf('a'), libertyOf('b')];

  function stormOf(id: string, file = 'node.ts', playing = ['node', 'peer']): Storm {
    const roles = { node: { file }, peer: { file: `${id}-peer.ts`, isPlayed: true } };
    const nodes = playing.map((role) => ({ id: role, role }));
    const world = () => ({ plan: { nodes } });
    return { kind: 'storm', id, protocol: { roles, liberties }, properties: [], nodes, world } as unknown as Storm;
  }

  const where = { length: 1, run: { seed: 7, choices: [] } };
  const unsafe = { ...ruleFailure({ id: 'safe', class: 'safety' } as Rule, ''), ...where, runs: 2 };
  const stuck = { ...ruleFailure({ id: 'live', class: 'liveness' } as Rule, ''), ...where };
  const threw = { ...nodeErrorFailure({ kind: 'threw', text: '' }), ...where };
  const todo = { ...nodeErrorFailure({ kind: 'todo', text: '' }), ...where };
  const limit = (id: 'endless' | 'flood' | 'stopped') => ({ ...limitFailure(id, ''), ...where });
  const takesIt = { ...stuck, id: 'a' };

  /** The failures of each run: the test's id, "-a" if our peers forgo that liberty, and "#7" for only that seed. */
  type Program = Record<string, TestFailure[]>;
  const relying: Program = { main: [unsafe], 'try-a': [unsafe] };

  function judged(
    changes: Program,
    asked: object = {},
    { otherFileIn = '', unusable = '', points = 1, offered = liberties } = {},
  ) {
    const program = { ...relying, ...changes };
    const manifest = { handIn: ['node.ts', 'other.ts'], parts: [{ points: { 'copes-with-a': points } }] };
    const lab = { manifest, unusable: new Map([[unusable, {}]]) } as unknown as LabJob;
    const tests = ['try-a', 'try-b', 'own', 'later'].map((id) =>
      stormOf(id, id === otherFileIn ? 'other.ts' : 'node.ts'),
    );
    const runs: string[] = [];
    const judge = ({ test, choices, seeds, budget }: TestJob) => {
      const forgone = choices.map(({ identity }) => identity.replace('liberty ', ' -')).join('');
      const name = `${test.id}${forgone}${'prunes' in test ? ' pruned' : ''}${budget ? ' limited' : ''}`;
      runs.push(name);
      const isWatching = 'properties' in test && test.properties.some(({ id }) => id === 'a');
      const all = program[`${name} #${seeds}`] ?? program[name] ?? [];
      const failures = all.filter((it) => it !== takesIt || isWatching);
      const { id: why, verdict = 'passed' } = failures[0] ?? {};
      const ruleVerdicts = new Map([
        ['held', passed],
        ['unreached', notEstablished('never-happened', '')],
        ['unfinished', notEstablished('script-unfinished', '')],
      ]);
      const result = { verdict, why, isFlooded: why === 'flood', runs: { tried: 10 } };
      return { failures, ruleVerdicts, result } as unknown as JudgedTest;
    };
    const job = { test: stormOf('main'), seeds: [6, 7], choices: [], manifest, ...asked } as unknown as TestJob;
    for (const it of [job.test as Storm, ...tests]) Object.assign(it.protocol, { liberties: offered });
    const judgeMain = () => judgeWithLiberties(job, lab, { lab: '', public: tests, hidden: [] }, judge);
    const found = judgeMain();
    return { ...found, ids: found.failures.map(({ id }) => id).join(), runs, judgeMain };
  }

  test.each<[string, string, Program]>([
    ['relies on a liberty', 'copes-with-a', {}],
    ['passes the scenario', 'safe', { 'try-a': [] }],
    ['fails the scenario either way', 'safe', { 'try-a -a': [stuck, unsafe] }],
    ['has an exception that hides a violation', 'safe', { 'try-a': [threw], 'try-a -a': [unsafe] }],
    ['has a lesser failure in the scenario too', 'copes-with-a', { 'try-a -a': [stuck] }],
    ['is stopped in the scenario', 'safe', { 'try-a -a': [limit('stopped')] }],
    ['takes the liberty in the last watched run', 'safe', { 'own #40': [stuck, takesIt] }],
    ['takes the liberty in a later part', 'safe', { later: [takesIt] }],
    ['is stopped while it is watched', 'safe', { 'own #2': [limit('stopped')] }],
    ['never finishes a watched run', 'safe', { own: [todo] }],
    ['starts with an endless watched run', 'safe', { 'own #1': [limit('endless')] }],
    ['finishes one watched run', 'copes-with-a', { own: [todo], 'own #3': [], later: [todo] }],
    ['fails the test either way', 'safe', { 'main -a': [unsafe] }],
    ['has another bug', 'live,copes-with-a', { main: [stuck, unsafe], 'main -a': [stuck] }],
    ['still fails that run, behind another', 'live', { 'main -a': [stuck], 'main -a #7': [stuck, unsafe] }],
    ['is stopped the second time', 'stopped', { 'main -a': [limit('stopped')] }],
    ['relies on two, and needs the first', 'copes-with-a', { 'try-b -a': [unsafe] }],
    ['relies on two, and needs the second', 'copes-with-b', { 'try-b -a': [unsafe], 'main -a': [unsafe] }],
  ])('a program that %s fails with "%s"', (_, ids, program) => {
    expect(judged(program).ids).toBe(ids);
  });

  test('nothing runs again unless a liberty could be to blame', () => {
    expect(judged({ main: [todo, limit('flood'), limit('stopped')] }).runs).toEqual(['main']);
    expect(judged({}, { test: stormOf('main', 'node.ts', ['node']) }).runs).toEqual(['main']);
    expect(judged({ 'main -b': [unsafe] }, { choices: [forgoing(libertyOf('b'))] }).runs).toEqual(['main -b']);
    expect(judged({ 'try-a': [] }).runs).toEqual(['main', 'try-a', 'try-b']);
    const { runs, judgeMain } = judged({});
    runs.length = 0;
    judgeMain();
    expect(runs).toEqual(['main', 'main -a', 'main -a']);
  });

  test('an excused failure keeps its run, and costs only the convention', () => {
    const { result, failures, ruleVerdicts } = judged({ main: [{ ...stuck, length: 9 }, unsafe] });
    expect(result).toMatchObject({ verdict: 'violated', failingSeed: 7 });
    expect(result.because).toContain('a peer that sends anything');
    const diagnosis = expect.stringMatching(/needs a peer that sends anything.*only the convention copes-with-a/);
    expect(failures).toMatchObject([{ ...where, excused: { id: 'safe', diagnosis }, unexplainedShares: [] }]);
    const left = otherRuleViolated();
    expect([...ruleVerdicts.values()]).toMatchObject([passed, left, left, { verdict: 'violated' }]);
    expect(judged({ 'main -a': [threw] }).result.verdict).toBe('threw');
    expect(judged({}, {}, { points: 0 })).toMatchObject({ ids: '', result: { verdict: 'passed' } });
  });

  test('whether our peers took part depends on the world of the failing run', () => {
    const alone = stormOf('main', 'node.ts', ['node']);
    const idsWith = (changes: object) => judged({}, { test: { ...stormOf('main'), ...changes } }).ids;
    expect(idsWith({ world: alone.world })).toBe('safe');
    expect(idsWith({ world: alone.world, kind: 'model-check' })).toBe('copes-with-a');
    expect(idsWith({ world: undefined, kind: 'property-test' })).toBe('safe');
  });

  test('if only some worlds have our peers, a failure is excused in exactly those', () => {
    const storms = [stormOf('main'), stormOf('main', 'node.ts', ['node'])];
    const mixed: Storm = {
      ...stormOf('main'),
      world: (draw, mixture) => draw.pick(storms, 'peers').world(draw, mixture),
    };
    const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
    const expected = seeds.map((seed) => (worldOf(mixed, seed).plan.nodes.length > 1 ? 'copes-with-a' : 'safe'));
    const idsAt = (seed: number) => judged({ main: [{ ...unsafe, run: { seed, choices: [] } }] }, { test: mixed }).ids;
    expect(new Set(expected).size).toBe(2);
    expect(seeds.map(idsAt)).toEqual(expected);
  });

  test('liberties that share a scenario are tried one at a time', () => {
    const shared = liberties.map((it) => ({ ...it, triedIn: 'try-a' }));
    expect(judged({ 'try-a -a': [unsafe], 'try-a -b': [unsafe] }, {}, { offered: shared }).ids).toBe('copes-with-a');
  });

  test('a failure that is worse than the symptoms in the scenario is unexplained', () => {
    for (const main of [[unsafe], [unsafe, stuck]])
      expect(judged({ main, 'try-a': [stuck] }).failures).toMatchObject([{ unexplainedShares: [0.2] }]);
  });

  test('a model check is pruned, and a flooded test runs to its end', () => {
    const pruned = judged(
      { 'main pruned': [], 'main -a': [unsafe] },
      { test: { ...stormOf('main'), kind: 'model-check' } },
    );
    expect(pruned).toMatchObject({ ids: 'copes-with-a', result: { failingSeed: null } });
    expect(pruned.failures[0]?.unexplainedShares).toBeUndefined();
    const flooded = judged({ 'main limited': [limit('flood'), stuck], 'main -a': [stuck] }, { budget: {} });
    expect(flooded.ids).toBe('live,copes-with-a');
  });

  test('a result that depends on another file or on the machine is not cached', () => {
    expect(judged({}).isUncacheable).toBeUndefined();
    expect(judged({ 'try-a': [] }, {}, { otherFileIn: 'later' }).isUncacheable).toBeUndefined();
    expect(judged({}, {}, { otherFileIn: 'later' }).isUncacheable).toBe(true);
    expect(judged({ own: [limit('stopped')] }).isUncacheable).toBe(true);
    expect(judged({}, {}, { otherFileIn: 'try-a' }).ids).toBe('safe');
    expect(judged({}, {}, { otherFileIn: 'later', unusable: 'other.ts' }).ids).toBe('safe');
  });
});

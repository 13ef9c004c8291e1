import { describe, expect, test } from 'vitest';
import type { Send } from '../../../engine/simulator/world-state.ts';
import { Violation } from '../../../engine/trace/violation.ts';
import { forgoing } from '../../course/liberties.ts';
import type { Liberty } from '../../course/liberty.ts';
import { timersUpTo } from '../../course/prunes.ts';
import { Type } from '../../course/schemas.ts';
import { type Rule, type Storm, testsOf } from '../../course/suite.ts';
import type { TestJob } from '../kinds/judge-test.ts';
import { limitFailure, nodeErrorFailure, ruleFailure, type TestFailure } from '../kinds/test-failure.ts';
import { notEstablished, otherRuleViolated, passed, type RuleVerdict } from '../verdict.ts';
import type { LabJob } from './lab-job.ts';
import { judgeWithLiberties, withLibertiesPruned, withoutNeedlessExcuses } from './reliance.ts';
import type { JudgedTest } from './score.ts';

const liberty: Liberty = {
  id: 'talks',
  does: 'sends anything',
  convention: { id: 'copes', class: 'convention', rule: 'A node copes.', source: '', cause: [] },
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
  const liberties = ['a', 'b'].map((id) => ({
    ...liberty,
    id,
    convention: { ...liberty.convention, id: `copes-with-${id}` },
    watchedIn: ['own'],
    alsoWatchedIn: ['later'],
  }));

  function stormOf(id: string, file = 'node.ts'): Storm {
    const roles = { node: { file }, peer: { file: `${id}-peer.ts`, isPlayed: true } };
    const nodes = Object.keys(roles).map((role) => ({ id: role, role }));
    const world = () => ({ plan: { nodes } });
    return { kind: 'storm', id, protocol: { roles, liberties }, properties: [], nodes, world } as unknown as Storm;
  }

  const where = { length: 1, run: { seed: 7, choices: [] }, runs: 8, hasOurPeers: true };
  const unsafe = { ...ruleFailure({ id: 'safe', class: 'safety' } as Rule, ''), ...where };
  const rare = { ...unsafe, runs: 2 };
  const stuck = { ...ruleFailure({ id: 'live', class: 'liveness' } as Rule, ''), ...where };
  const threw = { ...nodeErrorFailure({ kind: 'threw', text: '' }), ...where };
  const todo = { ...nodeErrorFailure({ kind: 'todo', text: '' }), ...where };
  const limit = (id: 'endless' | 'flood' | 'stopped') => ({ ...limitFailure(id, ''), ...where });
  const unreached = notEstablished('never-happened', '');
  const unfinished = notEstablished('script-unfinished', '');
  const takes = (id: string) => ({ ...stuck, id });

  /**
   * The failures of each job, by the test's id and "-a" if our peers forgo that liberty. "#7" stands for only that
   * seed, and "x8" for that many seeds. A job with either has the failures of the whole test, unless it is listed.
   */
  type Program = Record<string, TestFailure[]>;
  /** Its own nodes take b, and it fails only if our peers take a. */
  const relying: Program = { main: [unsafe], own: [takes('b')] };

  function judged(
    changes: Program,
    asked: object = {},
    {
      otherFileIn = '',
      unusable = '',
      points = 1,
      endsEarly = '',
      watched = {},
      open = { unreached, unfinished } as Record<string, RuleVerdict>,
    } = {},
  ) {
    const program = { ...relying, ...changes };
    const manifest = { handIn: ['node.ts', 'other.ts'], parts: [{ points: { 'copes-with-a': points } }] };
    const lab = { manifest, unusable: new Map([[unusable, {}]]) } as unknown as LabJob;
    const tests = ['own', 'later'].map((id) => ({
      ...stormOf(id, id === otherFileIn ? 'other.ts' : 'node.ts'),
      ...watched,
    }));
    const runs: string[] = [];
    const jobs = new Map<string, TestJob>();
    const judge = (job: TestJob) => {
      const { test, choices, seeds, budget } = job;
      const forgone = choices.map(({ identity }) => identity.replace('liberty ', ' -')).join('');
      const isPath = test.kind === 'model-check' && test.properties.length > 0;
      const name = [test.id + forgone, isPath && 'path', 'prunes' in test && 'pruned', budget && 'limited']
        .filter(Boolean)
        .join(' ');
      const exact = `${name} ${seeds.length === 1 ? `#${seeds}` : `x${seeds.length}`}`;
      runs.push(exact);
      jobs.set(exact, job);
      const failures = program[exact] ?? program[name] ?? [];
      const { id: why, verdict = 'passed' } = failures[0] ?? {};
      const ruleVerdicts = new Map<string, RuleVerdict>(Object.entries({ held: passed, ...open }));
      if (test.id !== 'main' && !failures.includes(todo)) ruleVerdicts.set('a', passed).set('b', passed);
      const result = { part: 'A', verdict, why, runs: { tried: name === endsEarly ? 1 : seeds.length } };
      return { failures, ruleVerdicts, result } as unknown as JudgedTest;
    };
    const job = { test: stormOf('main'), seeds: [6, 7], choices: [], manifest, ...asked } as unknown as TestJob;
    const judgeMain = (changes: object = {}) =>
      judgeWithLiberties({ ...job, ...changes }, lab, { lab: '', public: tests, hidden: [] }, judge);
    const found = judgeMain();
    return { ...found, ids: found.failures.map(({ id }) => id).join(), runs, jobs, judgeMain };
  }

  test.each<[string, string, Program]>([
    ['relies on a liberty', 'copes-with-a', {}],
    ['fails among its own nodes too', 'safe,safe', { main: [unsafe, { ...unsafe, hasOurPeers: false }] }],
    ['fails without a run to repeat', 'safe', { main: [{ ...unsafe, run: undefined }] }],
    ['fails that run without any liberty', 'safe', { 'main -a -b #7': [unsafe] }],
    ['needs only a liberty that it takes itself', 'safe', { 'main -a #7': [unsafe] }],
    ['is stopped in that run', 'safe', { 'main -a #7': [limit('stopped')] }],
    ['takes the liberty in the last watched run', 'safe', { 'own #40': [takes('a')] }],
    ['takes the liberty in a later part', 'safe', { later: [takes('a')] }],
    ['is stopped while it is watched', 'safe', { 'own #2': [limit('stopped')] }],
    ['never finishes a watched run', 'safe', { own: [todo] }],
    ['starts with an endless watched run', 'safe', { 'own #1': [limit('endless'), todo] }],
    ['finishes one watched run', 'copes-with-a', { own: [todo], 'own #3': [takes('b')], later: [todo] }],
    ['fails another run without the liberty', 'safe', { 'main -a x2': [unsafe] }],
    ['has another bug', 'live,copes-with-a', { main: [stuck, unsafe], 'main -a': [stuck] }],
    ['is stopped the second time', 'stopped', { 'main -a x2': [limit('stopped')] }],
    ['takes neither, and needs the first', 'copes-with-a', { own: [] }],
    ['takes neither, and needs the second', 'copes-with-b', { own: [], 'main -a': [unsafe] }],
    ['has a rare failure that stays away', 'copes-with-a', { main: [rare] }],
    ['has a rare failure that returns in further runs', 'safe', { main: [rare], 'main -a x8': [rare] }],
    ['has a rare failure beside a lesser one', 'live,copes-with-a', { main: [rare], 'main -a': [stuck] }],
    ['has a common failure beside an exception', 'exception,copes-with-a', { 'main -a': [threw] }],
    ['has a rare symptom of a bug that remains', 'exception', { main: [rare], 'main -a': [threw] }],
  ])('a program that %s fails with "%s"', (_, ids, program) => {
    expect(judged(program).ids).toBe(ids);
  });

  test('nothing runs again unless a liberty could be to blame', () => {
    expect(judged({ main: [todo, limit('flood'), limit('stopped')] }).runs).toEqual(['main x2']);
    expect(judged({ 'main -b': [unsafe] }, { choices: [forgoing({ ...liberty, id: 'b' })] }).runs).toHaveLength(1);
    const both = [unsafe, stuck];
    expect(judged({ main: both, 'main -a -b': both }).runs).toEqual(['main x2', 'main -a -b #7']);
  });

  test("the program's own nodes are watched once, and only until they take the liberty", () => {
    expect(judged({ own: [takes('a'), takes('b')] }).runs).toEqual(['main x2', 'main -a -b #7', 'own #1']);
    const { runs, judgeMain } = judged({});
    runs.length = 0;
    judgeMain();
    expect(runs).toEqual(['main x2', 'main -a -b #7', 'main -a #7', 'main -a x2', 'main -a #7']);
  });

  test('they are watched again for a test with other liberties', () => {
    const { judgeMain, runs } = judged({});
    const main = stormOf('main');
    runs.length = 0;
    judgeMain({ test: { ...main, protocol: { ...main.protocol, liberties: liberties.slice(0, 1) } } });
    expect(runs).toContain('own #1');
  });

  test('a watched scenario runs once, and shows nothing if the program gets stuck in it', () => {
    const watched = { kind: 'scenario', ownRule: { id: 'live' }, world: { plan: { nodes: [] } } };
    const { ids, runs } = judged({}, {}, { watched });
    expect([ids, runs.filter((it) => it.startsWith('own'))]).toEqual(['copes-with-a', ['own #1']]);
    expect(judged({ own: [takes('b'), stuck] }, {}, { watched }).ids).toBe('safe');
  });

  test("a watched run looks at the program's own nodes, and the path of a model check at our peers", () => {
    function watchedIn(job: TestJob | undefined) {
      type Watcher = { initial(): unknown; on: { send(state: unknown, send: Send): unknown } };
      const { properties } = (job ?? expect.unreachable()).test as unknown as { properties: [Watcher] };
      const [{ initial, on }] = properties;
      return ['node', 'peer'].filter((node) => on.send(initial(), { node } as Send) instanceof Violation);
    }
    expect(watchedIn(judged({}).jobs.get('own #1'))).toEqual(['node']);
    const asked = { test: { ...stormOf('main'), kind: 'model-check' }, seeds: [1] };
    expect(watchedIn(judged({}, asked).jobs.get('main path #7'))).toEqual(['peer']);
  });

  test('a rare failure must stay away for as many runs as would have shown it eight times', () => {
    const seeds = judged({ main: [rare] }).jobs.get('main -a x8')?.seeds;
    expect(seeds).toEqual([6, 7, 1_000_000, 1_000_001, 1_000_002, 1_000_003, 1_000_004, 1_000_005]);
  });

  test('there are no further runs if a common failure went away too, or a bug that is as serious remains', () => {
    expect(judged({ main: [rare, stuck] }).runs).not.toContain('main -a x8');
    expect(judged({ main: [rare], 'main -a': [threw] }).runs).not.toContain('main -a x8');
  });

  test('a single run that was asked for gets no further ones', () => {
    expect(judged({ main: [rare], 'main -a x4': [rare] }, { seeds: [7] }).ids).toBe('copes-with-a');
  });

  test('further runs keep all the seeds of the second judging, even if the first ended early', () => {
    const seeds = [1, 2, 3, 4, 5, 6, 7, 8, 9];
    const program = { main: [rare], 'main -a x9': [stuck] };
    expect(judged(program, { seeds }, { endsEarly: 'main' }).ids).toBe('live,copes-with-a');
  });

  test('an excused safety violation or exception is in doubt if the script does not finish without the liberty', () => {
    const isInDoubt = (failure: TestFailure) => judged({ main: [failure] }).failures[0]?.excused?.isInDoubt;
    expect([unsafe, threw, stuck].map(isInDoubt)).toEqual([true, true, undefined]);
  });

  test('it is also in doubt if the situation of its own rule never arises, but not for that of another', () => {
    const isInDoubt = (open: Record<string, RuleVerdict>) =>
      judged({ main: [unsafe, stuck] }, {}, { open }).failures[0]?.excused?.isInDoubt;
    expect(isInDoubt({ safe: unreached })).toBe(true);
    expect(isInDoubt({ safe: passed, unreached })).toBeUndefined();
  });

  test('an excused failure keeps its run, and costs only the convention', () => {
    const { result, failures, ruleVerdicts } = judged({ main: [{ ...stuck, length: 9 }, unsafe] });
    expect(result).toMatchObject({ verdict: 'violated', failingSeed: 7 });
    expect(result.because).toContain('a peer that sends anything');
    const diagnosis = expect.stringMatching(/needs a peer that sends anything.*only the convention copes-with-a/);
    expect(failures).toMatchObject([{ length: 1, run: where.run, excused: { id: 'safe', diagnosis } }]);
    const left = otherRuleViolated();
    expect([...ruleVerdicts.values()]).toMatchObject([passed, left, left, { verdict: 'violated' }]);
    expect(judged({ 'main -a': [threw] }).result.verdict).toBe('threw');
    expect(judged({}, {}, { points: 0 })).toMatchObject({ ids: '', result: { verdict: 'passed' } });
  });

  test('it costs nothing if another test of its part has the failure without the liberty', () => {
    const verdictBeside = (failure: TestFailure, part: string) => {
      const other = { failures: [failure], result: { part } } as unknown as JudgedTest;
      const settled = withoutNeedlessExcuses(new Map(Object.entries({ main: judged({}), other }))).get('main');
      return [settled?.failures.length, settled?.ruleVerdicts.get('copes-with-a')?.verdict];
    };
    expect(verdictBeside(unsafe, 'A')).toEqual([0, 'not-established']);
    expect(verdictBeside(stuck, 'A')).toEqual([1, 'violated']);
    expect(verdictBeside(unsafe, 'B')).toEqual([1, 'violated']);
  });

  test('the other failures of its test still count', () => {
    const main = judged({ main: [stuck, unsafe], 'main -a': [stuck] });
    const other = { failures: [unsafe], result: { part: 'A' } } as unknown as JudgedTest;
    const settled = withoutNeedlessExcuses(new Map(Object.entries({ main, other }))).get('main');
    expect(settled?.failures).toEqual([stuck]);
    expect(settled?.ruleVerdicts.get('copes-with-a')).toEqual(otherRuleViolated());
  });

  test('the convention stays violated if its test also violates it directly', () => {
    const direct = { ...ruleFailure({ id: 'copes-with-a', class: 'convention' } as Rule, ''), ...where };
    const main = judged({ 'main -a': [direct] });
    const other = { failures: [unsafe], result: { part: 'A' } } as unknown as JudgedTest;
    const settled = withoutNeedlessExcuses(new Map(Object.entries({ main, other }))).get('main');
    expect(settled?.failures).toEqual([direct]);
    expect(settled?.ruleVerdicts.get('copes-with-a')?.verdict).toBe('violated');
  });

  test.each(['cost', 'convention'])('an excused %s is free if any part has it without the liberty', (kind) => {
    const slow = { ...ruleFailure({ id: 'fast', class: kind } as Rule, ''), ...where };
    const main = judged({ main: [slow] });
    const other = { failures: [slow], result: { part: 'B' } } as unknown as JudgedTest;
    expect(main.ids).toBe('copes-with-a');
    expect(withoutNeedlessExcuses(new Map(Object.entries({ main, other }))).get('main')?.failures).toEqual([]);
  });

  test('a model check is pruned only if our peers take the liberty on its failing path', () => {
    const asked = { test: { ...stormOf('main'), kind: 'model-check' }, seeds: [1] };
    expect(judged({ 'main path': [takes('a')] }, asked)).toMatchObject({
      ids: 'copes-with-a',
      result: { failingSeed: null },
    });
    expect(judged({ 'main path': [takes('a')], 'main pruned': [unsafe] }, asked).ids).toBe('safe');
    expect(judged({}, asked)).toMatchObject({ ids: 'safe', runs: ['main #1', 'main path #7'] });
  });

  test('a model check that is asked to forgo a liberty is pruned, and does not take the choice for a path', () => {
    const choices = [forgoing({ ...liberty, id: 'a' })];
    const asked = { test: { ...stormOf('main'), kind: 'model-check' }, seeds: [1], choices };
    expect(judged({}, asked).runs).toEqual(['main pruned #1']);
    expect(judged({}, { choices }).runs).toEqual(['main -a x2']);
  });

  test('a failure does not go away just because a flood stops its run', () => {
    const program = { 'main limited': [unsafe], 'main -a limited': [limit('flood')], 'main -a': [unsafe] };
    expect(judged(program, { budget: {} }).ids).toBe('safe');
  });

  test('a result that depends on another file or on the machine is not cached', () => {
    expect(judged({}).isUncacheable).toBeUndefined();
    expect(judged({ 'main -a -b': [unsafe] }, {}, { otherFileIn: 'later' }).isUncacheable).toBeUndefined();
    expect(judged({}, {}, { otherFileIn: 'later' }).isUncacheable).toBe(true);
    expect(judged({ own: [limit('stopped')] }).isUncacheable).toBe(true);
    expect(judged({ 'main -a #7': [limit('stopped')] }).isUncacheable).toBe(true);
    expect(judged({}, {}, { otherFileIn: 'later', unusable: 'other.ts' }).ids).toBe('safe');
  });
});

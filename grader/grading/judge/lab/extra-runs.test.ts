/** Which storms get extra runs in a made-up lab. `rare-bugs.system.test.ts` grades a real program. */
import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { walkChoices } from '../../../engine/simulator/walk-moves.ts';
import type { Run } from '../../course/make-world.ts';
import type { Rule, Storm, Suite } from '../../course/suite.ts';
import type { Asked } from '../api.ts';
import { harmFoundIn, unjudged } from '../kinds/judge-test.ts';
import { limitFailure, nodeErrorFailure, ruleFailure, type TestFailure } from '../kinds/test-failure.ts';
import { notEstablished, passed, violated, worstOf } from '../verdict.ts';
import { type Examiner, withExtraRuns } from './extra-runs.ts';
import { harmBatch, type LabJob } from './lab-job.ts';
import { type JudgedTest, scoreParts } from './score.ts';

const examine = (own: Map<string, JudgedTest>, job: LabJob, suite: Suite, batchOf: Examiner['batchOf']) =>
  withExtraRuns(own, job, suite, { batchOf, harmIn: () => undefined }).judged;

describe('in a made-up lab', () => {
  const SEEDS = 50;
  const safe = { id: 'safe', class: 'safety' } as Rule;
  const live = { id: 'live', class: 'liveness' } as Rule;
  const tidy = { id: 'tidy', class: 'convention' } as Rule;
  const stormOf = (id: string, ...properties: Rule[]) => {
    const protocol = { roles: { node: { file: `${id}.ts` }, peer: { file: 'peer.ts' } } };
    return { kind: 'storm', id, part: id.toUpperCase(), seeds: SEEDS, protocol, properties } as unknown as Storm;
  };
  const storms = [stormOf('a', safe, live), stormOf('b', safe, live, tidy), stormOf('c', safe, live)];
  const suite: Suite = { lab: 'lab', public: storms, hidden: [] };
  const parts = [
    { id: 'A', points: { safe: 10, live: 10 } },
    { id: 'B', points: { safe: 20, live: 18, tidy: 2 } },
    { id: 'C', buildsOn: [], points: { safe: 20, live: 20 } },
  ];
  const job = {
    manifest: { parts, handIn: ['a.ts', 'b.ts', 'c.ts'], given: ['peer.ts'] },
    imports: { 'b.ts': ['a.ts'] },
    unusable: new Map(),
  } as unknown as LabJob;

  const seen = (rule: Rule, runs = 1): TestFailure => ({ ...ruleFailure(rule, 'It is wrong.'), length: 1, runs });

  function judgedOf({ id, part, kind, properties }: Storm, failures: TestFailure[] = [], otherwise = passed) {
    const verdictOn = (rule: string) => (failures.some((it) => it.id === rule) ? violated('') : otherwise);
    const ruleVerdicts = new Map(properties.map((rule) => [rule.id, verdictOn(rule.id)]));
    const error = failures.find((it) => it.verdict === 'stopped' || it.verdict === 'threw');
    const verdict = error === undefined ? worstOf(ruleVerdicts.values()) : { verdict: error.verdict };
    const result = { id, part, kind, ...verdict, runs: { tried: SEEDS, failed: failures.length } };
    return { result, ruleVerdicts, failures } as unknown as JudgedTest;
  }

  /** `failures`: by the id of a storm, followed by the number of the batch if extra runs find them. */
  function grade(failures: { readonly [where: string]: TestFailure[] }, asked: Partial<LabJob> = {}) {
    const batches: string[] = [];
    const own = new Map(storms.map((storm) => [storm.id, judgedOf(storm, failures[storm.id])]));
    const judged = examine(own, { ...job, ...asked }, suite, (storm, batch) => {
      batches.push(storm.id + batch);
      return judgedOf(storm, failures[storm.id + batch], notEstablished('never-happened', ''));
    });
    const points = scoreParts(job.manifest, storms, [...judged.values()]).map((part) => part.points);
    return { judged, points, batches, searched: [...new Set(batches.map((it) => it.charAt(0)))] };
  }

  test('a correct program gets none', () => {
    expect(grade({})).toMatchObject({ points: [20, 40, 40], batches: [] });
  });

  test('the points are the same whichever storm first sees a rare bug, under whichever rule', () => {
    const bug = { a2: [seen(safe)], a1: [seen(live)], b2: [seen(tidy)], b8: [seen(safe)] };
    const first = fc.tuple(fc.subarray([seen(safe), seen(live)]), fc.subarray([seen(safe), seen(tidy)]));
    fc.assert(
      fc.property(first, ([a, b]) => {
        fc.pre(a.length + b.length > 0);
        expect(grade({ ...bug, a, b }).points).toEqual([0, 18, 40]);
      }),
    );
  });

  test('only storms that run the same code get them, and runs that find nothing cost nothing', () => {
    expect(grade({ b: [seen(tidy)] })).toMatchObject({ points: [20, 38, 40], searched: ['a', 'b'] });
  });

  test('only the first batches look for other rules, but all look for one that has been violated', () => {
    expect(grade({ b: [seen(tidy)] }).batches).toEqual(['a1', 'a2', 'b1', 'b2']);
    expect(grade({ b: [seen(tidy)], b2: [seen(live)], a8: [seen(live)] }).points).toEqual([10, 20, 40]);
  });

  test('a rule that cannot cap is not looked for once its points are lost', () => {
    const everywhere = { a: [seen(safe, 40)], b: [seen(safe, 40)] };
    expect(grade(everywhere, { manifest: { ...job.manifest, safetyCap: 100 } }).batches).toEqual([]);
  });

  test('a few points are worth only the first batches', () => {
    const parts = job.manifest.parts.map((it) => (it.id === 'A' ? { ...it, points: { safe: 18, live: 2 } } : it));
    expect(grade({ b: [seen(live, 40)] }).batches).toHaveLength(8);
    expect(grade({ b: [seen(live, 40)] }, { manifest: { ...job.manifest, parts } }).batches).toEqual(['a1', 'a2']);
  });

  test('a safety rule with a few points is worth all batches, unless it cannot cap', () => {
    const parts = job.manifest.parts.map((it) => (it.id === 'A' ? { ...it, points: { safe: 2, live: 18 } } : it));
    const batchesWith = (changes: object) =>
      grade({ b: [seen(safe, 40)] }, { manifest: { ...job.manifest, parts, ...changes } }).batches;
    expect(batchesWith({})).toHaveLength(8);
    expect(batchesWith({ safetyCap: 100 })).toEqual(['a1', 'a2']);
  });

  test('a part with nothing left to lose gets none', () => {
    expect(grade({ c: [seen(safe), seen(live)] }).batches).toEqual([]);
  });

  test('a part that is not capped for safety gets the blind ones even in a lab with a search', () => {
    const parts = job.manifest.parts.map((it) => ({ ...it, harmSearch: { faults: [] } }));
    expect(grade({ c: [seen(live)] }, { manifest: { ...job.manifest, parts } }).batches).toEqual(['c1', 'c2']);
  });

  test('in a part that is capped for safety, the search replaces the blind ones', () => {
    const parts = job.manifest.parts.map((it) => ({ ...it, harmSearch: { faults: [] } }));
    expect(grade({ c: [seen(safe)] }).batches).toEqual(['c1', 'c2']);
    expect(grade({ c: [seen(safe)] }, { manifest: { ...job.manifest, parts } }).batches).toEqual([]);
  });

  describe('the search for harm', () => {
    const harm = { ...seen({ ...safe, isGuarantee: true }), afterSteps: ['safe'] };
    const doubtful = seen({ ...safe, capsOnlyWithHarm: true });
    function search(failures: { readonly [storm: string]: TestFailure[] }, found: TestFailure[]) {
      const searched: string[] = [];
      const own = new Map(storms.map((storm) => [storm.id, judgedOf(storm, failures[storm.id])]));
      const { judged, harmSearchRuns } = withExtraRuns(own, job, suite, {
        batchOf: (storm) => judgedOf(storm),
        harmIn(part) {
          searched.push(part);
          return { ...judgedOf(storms.find((it) => it.part === part) as Storm, found), batch: harmBatch(part) };
        },
      });
      const caps = scoreParts(job.manifest, storms, [...judged.values()]).map(({ cap }) => cap?.harm);
      return { searched, harmSearchRuns, caps };
    }

    test('follows a violated step, once, and not in a part that builds on a capped one', () => {
      const failures = { a: [seen(safe)], b: [seen(safe)] };
      expect(search(failures, [])).toEqual({ searched: ['A'], harmSearchRuns: SEEDS, caps: [null, null, undefined] });
      expect(search(failures, [harm]).caps).toEqual(['safe', 'safe', undefined]);
    });

    test('is not needed for other failures, nor if a test has shown the harm among the own nodes', () => {
      expect(search({ a: [seen(live)] }, []).searched).toEqual([]);
      expect(search({ a: [seen(safe), harm] }, []).searched).toEqual([]);
      expect(search({ a: [seen(safe), { ...harm, hasOurPeers: true }] }, []).searched).toEqual(['A']);
    });

    test("a later part's harm does not cap a step that caps only with harm", () => {
      expect(search({ a: [doubtful], b: [doubtful, harm] }, [])).toMatchObject({
        searched: ['A'],
        caps: [undefined, 'safe', undefined],
      });
    });

    test("counts a run among a storm's own only if one of its seeds reproduces it", () => {
      function extraAfter(choices: Run['choices']) {
        const own = new Map(storms.map((storm) => [storm.id, judgedOf(storm, storm.id === 'a' ? [seen(safe)] : [])]));
        const failure = { ...harm, run: { seed: 1, choices } };
        const found = harmFoundIn({ test: storms[0] as Storm, visibility: 'public' }, 100, failure);
        const { judged } = withExtraRuns(own, job, suite, {
          batchOf: (storm) => unjudged({ test: storm, visibility: 'public' }, passed),
          harmIn: (part) => ({ ...found, batch: harmBatch(part) }),
        });
        return judged.get('a')?.result.runs.extra;
      }
      expect([extraAfter([]), extraAfter(walkChoices({ after: 0, moves: new Map() }))]).toEqual([1, undefined]);
    });

    test('skips a part only if a scenario of the part that hosts the search reaches a Todo', () => {
      const todo = { ...nodeErrorFailure({ kind: 'todo', text: '' }), length: 1 };
      function isSearched(host: string, kind: string, part: string, failures: TestFailure[]) {
        const other = { ...stormOf('a', live), id: 'other', kind, part, ownRule: live } as Storm;
        const own = new Map(storms.map((storm) => [storm.id, judgedOf(storm, storm.id === 'a' ? [seen(safe)] : [])]));
        own.set(other.id, judgedOf(other, failures));
        const parts = job.manifest.parts.map((it) => (it.id === host ? { ...it, harmSearch: { faults: [] } } : it));
        const harmIn = vi.fn<Examiner['harmIn']>();
        const lab = { ...job, manifest: { ...job.manifest, parts } };
        withExtraRuns(own, lab, { ...suite, public: [...storms, other] }, { batchOf: (it) => judgedOf(it), harmIn });
        return harmIn.mock.calls.some(([searched]) => searched === 'A');
      }
      expect(isSearched('A', 'scenario', 'A', [seen(live), todo])).toBe(false);
      expect(isSearched('B', 'scenario', 'B', [todo])).toBe(false);
      expect(isSearched('A', 'scenario', 'B', [todo])).toBe(true);
      expect(isSearched('A', 'storm', 'A', [todo])).toBe(true);
      expect(isSearched('A', 'scenario', 'A', [seen(live)])).toBe(true);
    });

    test('goes on to the next part if one allows no search', () => {
      const own = new Map(storms.map((storm) => [storm.id, judgedOf(storm, [seen(safe)])]));
      const harmIn = vi.fn<Examiner['harmIn']>();
      withExtraRuns(own, job, suite, { batchOf: (storm) => judgedOf(storm), harmIn });
      expect(harmIn.mock.calls.map(([part]) => part)).toEqual(['A', 'C']);
    });

    test('decides the cap of a step that caps only with harm', () => {
      const capsAfter = (found: TestFailure[]) => search({ c: [doubtful] }, found).caps[2];
      expect([capsAfter([]), capsAfter([harm])]).toEqual([undefined, 'safe']);
    });
  });

  test('they end when no violation could change the points', () => {
    expect(grade({ c: [seen(live)], c2: [seen(safe)] }).batches).toEqual(['c1', 'c2']);
  });

  test('a common failure sends them only to the storms that judge its rule', () => {
    expect(grade({ b: [seen(tidy, 40)] }).searched).toEqual([]);
    expect(grade({ b: [seen(live, 40), seen(tidy)] }).searched).toEqual(['a']);
  });

  test('a common exception sends them to the parts that it does not cap yet', () => {
    const threw = { ...nodeErrorFailure({ kind: 'threw', text: '' }), length: 1, runs: 40 };
    expect(grade({ b: [threw], a2: [threw] })).toMatchObject({ points: [10, 20, 40], batches: ['a1', 'a2'] });
    expect(grade({ b: [threw, seen(tidy, 40)], a2: [threw] }).points[0]).toBe(10);
  });

  test('a common failure does not hide a rare one that is more serious', () => {
    expect(grade({ b: [seen(tidy, 40), seen(live)] }).searched).toEqual(['a', 'b']);
  });

  test('an unfinished part causes none, and a program that had to be stopped gets no more', () => {
    const todo = { ...nodeErrorFailure({ kind: 'todo', text: '' }), length: 1 };
    const stop = { ...limitFailure('stopped', ''), length: 1 };
    expect(grade({ b: [seen(safe), todo] }).batches).toEqual([]);
    expect(grade({ b: [seen(safe)], c: [stop] }).batches).toEqual([]);
    expect(grade({ b: [seen(safe)], a1: [stop] }).batches).toEqual(['a1']);
  });

  test('a bonus part causes them only if it has been attempted', () => {
    const manifest = { ...job.manifest, parts: job.manifest.parts.map((it) => ({ ...it, bonus: it.id === 'B' })) };
    expect(grade({ b: [seen(safe), seen(live), seen(tidy)] }, { manifest }).searched).toEqual([]);
    expect(grade({ b: [seen(live)] }, { manifest }).searched).toEqual(['a', 'b']);
    const duties = [{ does: 'answers', rule: 'live', scenarios: ['b'] }];
    const withDuty = { ...manifest, parts: manifest.parts.map((it) => (it.bonus ? { ...it, duties } : it)) };
    expect(grade({ b: [seen(live)] }, { manifest: withDuty }).searched).toEqual([]);
  });

  test('a rare exception does not hide a safety violation in the same storm', () => {
    const exception = { ...nodeErrorFailure({ kind: 'threw', text: '' }), length: 1 };
    expect(grade({ a: [exception], a2: [seen(safe)] }).points).toEqual([10, 20, 40]);
  });

  test('a result counts the extra runs, and has the seed of its most serious failure', () => {
    const unsafe = { ...seen(safe), run: { seed: 7, choices: [] } };
    expect(grade({ c: [seen(live)], c2: [unsafe] }).judged.get('c')).toMatchObject({
      failures: [seen(live), unsafe],
      result: { verdict: 'violated', failingSeed: 7, runs: { tried: 3 * SEEDS, failed: 2, extra: 2 * SEEDS } },
    });
  });

  test('every extra run is counted, whichever batches find something', () => {
    fc.assert(
      fc.property(fc.subarray(['a1', 'a4', 'b2', 'b3', 'b8']), (failing) => {
        const found = Object.fromEntries(failing.map((batch) => [batch, [seen(live)]]));
        const { judged, batches } = grade({ ...found, b: [seen(tidy)] });
        const counted = [...judged.values()].reduce((sum, { result }) => sum + (result.runs.extra ?? 0), 0);
        expect(counted).toBe(SEEDS * batches.length);
      }),
      { numRuns: 10 },
    );
  });

  /** The storms that get extra runs if only this test of part B fails. */
  function searchedAfter(kind: string, failures: TestFailure[], changes: object = {}, changesInA: object = {}) {
    const failing = { ...stormOf('b', safe, live, tidy), id: 'failing', kind, ownRule: tidy } as Storm;
    const tests = [...storms, failing];
    const own = new Map(tests.map((it) => [it.id, judgedOf(it, it === failing ? failures : [])]));
    Object.assign(own.get('failing')?.result ?? {}, changes);
    Object.assign(own.get('a')?.result ?? {}, changesInA);
    const searched = new Set<string>();
    examine(own, job, { ...suite, public: tests }, (storm) => {
      searched.add(storm.id);
      return judgedOf(storm);
    });
    return [...searched].join();
  }

  test('a failure is common from a fifth of the runs, which is estimated if its storm ended early', () => {
    expect(searchedAfter('storm', [seen(tidy, 19), seen(tidy, 19)])).toBe('a,b,failing');
    expect(searchedAfter('storm', [seen(tidy, 20)])).toBe('');
    expect(searchedAfter('storm', [seen(tidy, 2)], { runs: { tried: 5 } })).toBe('');
    expect(searchedAfter('scenario', [seen(live)], { runs: { tried: 1 } })).toBe('a,b');
  });

  test('a failure in a sweep is rare, however many of its cases have it', () => {
    expect(searchedAfter('sweep', [seen(live, 40)])).toBe('a,b');
  });

  test('a cost that a scenario measures causes none, and neither does an endless scenario', () => {
    const endless = { ...limitFailure('endless', ''), length: 1 };
    expect(searchedAfter('scenario', [seen(tidy)])).toBe('');
    expect(searchedAfter('scenario', [endless], { why: 'endless' })).toBe('');
    expect(searchedAfter('scenario', [endless, seen(live)], { why: 'endless' })).toBe('a,b');
    expect(searchedAfter('storm', [endless], { why: 'endless' })).toBe('a,b');
  });

  test("a storm's rare endless run causes them if the scenarios of its code end", () => {
    const scenario = { ...stormOf('a', safe), id: 'calm', kind: 'scenario', ownRule: safe } as unknown as Storm;
    const tests = [...storms, scenario];
    const endless = { ...limitFailure('endless', ''), length: 1 };
    const batchesIf = (isFlooded: boolean) => {
      const own = new Map(tests.map((it) => [it.id, judgedOf(it, it.id === 'b' ? [endless] : [])]));
      Object.assign(own.get('calm')?.result ?? {}, { isFlooded });
      const judged = examine(own, job, { ...suite, public: tests }, (storm) => judgedOf(storm));
      return (judged.get('a')?.result.runs.extra ?? 0) / SEEDS;
    };
    expect([batchesIf(false), batchesIf(true)]).toEqual([2, 0]);
  });

  test("only storms count towards a part's runs, and an excused failure causes none unless it is in doubt", () => {
    const excused = { id: 'safe', verdict: 'violated', diagnosis: '' } as const;
    expect(searchedAfter('scenario', [seen(live, 10)])).toBe('a');
    expect(searchedAfter('storm', [{ ...seen(tidy), excused }])).toBe('');
    expect(searchedAfter('scenario', [{ ...seen(tidy), excused: { ...excused, isInDoubt: true } }])).not.toBe('');
  });

  test('a storm that has flooded, or has not run, gets none', () => {
    for (const changes of [{ isFlooded: true }, { runs: { tried: 0 } }])
      expect(searchedAfter('scenario', [seen(live)], {}, changes)).toBe('b');
  });

  test.each<Asked>([{ quick: true }, { seed: 1 }, { seeds: 9 }, { test: 'b' }])('there are none with %j', (asked) => {
    expect(grade({ b: [seen(tidy)] }, asked).batches).toEqual([]);
  });
});

/** Walks and the search for harm, with the programs of lab 05. */
import fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { fromBase64 } from '../../../engine/base/base64.ts';
import type { WalkDirector } from '../../../engine/simulator/walk-director.ts';
import { type Walk, walkChoices, walkFaults } from '../../../engine/simulator/walk-moves.ts';
import { effectOf, eventOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { type Choice, decodeTranscript } from '../../../engine/trace/transcript.ts';
import { boundsOf, worldOf } from '../../course/make-world.ts';
import { allTests, type Storm, testsOf } from '../../course/suite.ts';
import { caseOf } from '../../course/sweep.ts';
import { harmSearchOf } from '../lab/harm.ts';
import { prepareLocally } from '../workers/grade-locally.ts';
import { judgeRun } from './judge-run.ts';
import { replayTranscript } from './replay.ts';
import { type HarmSearch, type SweptCase, searchHarm } from './search-harm.ts';

const lab = '05-raft-election';
const { programOf, reportOf } = gradingOf(lab);

describe('with the solution', () => {
  let search: HarmSearch;
  let runner: ReturnType<Awaited<ReturnType<typeof prepareLocally>>['session']['runner']>;
  beforeAll(async () => {
    const { job, suite, session } = await prepareLocally({ lab, program: programOf({ kind: 'solution' }) });
    const { tests = [], faults = [] } = harmSearchOf('A', job.manifest, allTests(suite)) ?? {};
    search = { tests, faults, bounds: boundsOf(job.manifest), onRun: () => {} };
    runner = session.runner();
  });

  function simulate(seed: number, choices: readonly Choice[]) {
    const storm = search.tests.find(({ id }) => id === 'vote-storm') as HarmSearch['tests'][number];
    const events: TraceEvent[] = [];
    runner.begin(storm, [{ seed, choices }]);
    const { world, violations } = judgeRun(storm, { seed, choices }, runner.next(), search.bounds, {
      event: (it) => events.push(it),
    });
    return { events, violations, outcome: world.outcome, director: world.setup.director as WalkDirector };
  }

  const walks = fc.record({
    seed: fc.integer({ min: 1, max: 100 }),
    after: fc.nat(100),
    random: fc.record({ seed: fc.nat(), count: fc.constant(80), faults: fc.subarray([...walkFaults]) }),
  });
  const forAllWalks = (check: (seed: number, walk: Walk) => void) =>
    fc.assert(
      fc.property(walks, ({ seed, ...walk }) => check(seed, { ...walk, moves: new Map() })),
      { numRuns: 25 },
    );

  test('a walk is a legal run with only the allowed faults, and violates no safety rule', () => {
    forAllWalks((seed, walk) => {
      const { events, violations, director } = simulate(seed, walkChoices(walk));
      expect(violations).toEqual([]);
      expect(events.map(({ at }) => at)).toEqual(events.map(({ at }) => at).sort((a, b) => a - b));
      const kinds = events.slice(director.tookOverAfter ?? events.length).map(({ kind }) => kind);
      const forbidden = [
        'clock',
        'partition',
        'healed',
        ...walkFaults.filter((it) => !walk.random?.faults.includes(it)),
      ];
      expect(kinds.filter((kind) => forbidden.includes(kind))).toEqual([]);
      const sends = events.flatMap((event) => {
        if (event.kind !== 'handler' || event.cause.kind !== 'deliver') return [];
        const { sent, message } = event.cause;
        const sender = events[eventOf(sent)];
        const effect = sender?.kind === 'handler' ? sender.effects[effectOf(sent) - 1] : undefined;
        return { effect, expected: { kind: 'send', to: event.node, message, fate: 'sent' } };
      });
      expect(sends.map(({ effect }) => effect)).toMatchObject(sends.map(({ expected }) => expected));
    });
  });

  test('the moves that a random walk has made repeat it', () => {
    forAllWalks((seed, walk) => {
      const { events, director } = simulate(seed, walkChoices(walk));
      const moves = new Map(director.made.map(({ number, move }) => [number, move]));
      expect(simulate(seed, walkChoices({ after: walk.after, moves })).events).toEqual(events);
    });
  });

  test('until the adversary takes over, the run is that of the test', () => {
    const walked = simulate(3, walkChoices({ after: 50, moves: new Map() }));
    expect(walked.outcome).toEqual({ kind: 'walked' });
    expect(walked.events.slice(0, 45)).toEqual(simulate(3, []).events.slice(0, 45));
  });

  test('a move of the wrong shape does nothing', () => {
    const kind = fc.constantFrom('deliver', 'wait', 'crash', 'pause', 'fly');
    const field = fc.oneof(fc.constant('s1'), fc.jsonValue({ maxDepth: 1 }));
    const move = fc.record({ kind, node: field, from: field, type: field, timer: field, u: field, nth: field });
    fc.assert(
      fc.property(fc.array(move), (moves) => {
        const junk = moves.map((it, i) => ({ identity: `move ${i + 1}`, deviation: it })) as Choice[];
        expect(simulate(3, [{ identity: 'walk', deviation: null }, ...junk]).outcome).toEqual({ kind: 'walked' });
      }),
      { numRuns: 25 },
    );
  });

  test('the search finds nothing, and ends when its budget is spent', () => {
    const { found, runs } = searchHarm({ ...search, eventsMax: 5000 }, runner);
    expect(found).toBeUndefined();
    expect(runs).toBeGreaterThan(10);
  });

  test('of a sweep, it uses only the cases that have failed', () => {
    const storm = search.tests.find(({ id }) => id === 'vote-storm') as Storm;
    const { sweep } = testsOf('A', storm.protocol);
    const built = new Set<number>();
    const swept = sweep({
      id: 'swept',
      title: '',
      properties: storm.properties,
      dimensions: { nth: [1, 2, 3, 4, 5] },
      world({ nth }) {
        built.add(nth);
        return worldOf(storm, nth);
      },
    });
    const runsWith = (cases: readonly SweptCase[]) => searchHarm({ ...search, tests: [swept], cases }, runner).runs;
    expect(runsWith([])).toBe(0);
    expect(runsWith([{ test: swept.id, seed: 2 }])).toBe(1);
    expect([...built]).toEqual([caseOf(swept, 2).nth]);
  });
});

test('a full run shows how a violated step leads to harm, in a short run that replays', async () => {
  const program = programOf({ kind: 'variant', id: 'own-vote-not-stored' });
  const report = await reportOf({ program, part: 'A', states: 1 });
  const [{ id, harm } = {}] = report.failures;
  expect([id, harm?.id, report.parts[0]?.cap?.harm]).toEqual([
    'survives-crashes',
    'election-safety',
    'election-safety',
  ]);
  const { events = [], violatedStep, transcript } = harm?.counterexample ?? {};
  expect(violatedStep?.id).toBe(id);
  expect(violatedStep?.event).toBeLessThan(events.length);
  expect(events.length).toBeLessThan(40);

  const saved = decodeTranscript(fromBase64(transcript?.base64 ?? '') ?? new Uint8Array());
  const replayed = saved.kind === 'transcript' && (await replayTranscript(saved.transcript, [lab]));
  expect(replayed).toMatchObject({ kind: 'fails', counterexample: { events, violatedStep, isWalk: true } });
  expect(report.failures.find((it) => it.id === 'election-safety')?.seed).toBeUndefined();
});

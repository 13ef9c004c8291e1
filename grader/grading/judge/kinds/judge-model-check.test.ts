/**
 * From a search to its result: which counterexample is shown, what a corrected program must do, and what does not count
 * as a failure.
 */

import { describe, expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import { exploreModel, exploreReference, nodeRunnerOf } from '#dev/model-checking/explored';
import { bounds, ending, modelCheckOf } from '#dev/model-checking/explored-run';
import { before, nodes, type Part, program } from '#dev/model-checking/parts';
import type { SmallProgram } from '#dev/model-checking/small-worlds';
import { type AnyProperty, property } from '../../../engine/checkers/property.ts';
import type { WorldModel } from '../../../engine/model-checker/model.ts';
import type { Answer, NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';
import { Overdue, Violation } from '../../../engine/trace/violation.ts';
import type { Fallback } from '../../course/suite.ts';
import { neverAtRest, notEstablished, passed, violated } from '../verdict.ts';
import { judgeModelCheck } from './judge-model-check.ts';

/** Eventually some node outputs the word. */
const said = (word: string): AnyProperty =>
  property<boolean>({
    ...about(`${word}-said`),
    kind: 'eventually',
    initial: () => false,
    on: { output: (before, { value }) => before || value === word },
    missing: (is) =>
      is
        ? undefined
        : new Overdue(
            { nodes: [], must: `say ${word}`, absent: { kind: 'output' }, since: 'start' },
            `nobody said ${word}`,
          ),
  });

const origin = { lab: '', suiteHash: '', sourceHash: '', program: '', manifest: { id: '', parts: [] } };
function judged(model: WorldModel, it: SmallProgram, answering: NodeRunner = nodeRunnerOf(model, it)) {
  const found = judgeModelCheck({ test: modelCheckOf(it, model), bounds }, answering, origin, () => {});
  return { ...found, counterexample: found.failures[0]?.shown?.counterexample ?? null };
}

const asked = [{ at: 0, node: 'a', request: 'ask' }];

describe('liveness in a resting state', () => {
  const model: WorldModel = { nodes: nodes('a', 'b'), network: 'set', requests: asked, properties: [said('done')] };
  const missing = (parts: { readonly [role: string]: Part }, more: Partial<WorldModel> = {}) =>
    judged({ ...model, ...more }, program(parts));

  test.each<[string, { readonly [role: string]: Part }]>([
    ['nothing was done', { a: {}, b: {} }],
    ['a message that nobody heeds', { a: { request: (node) => node.send('b', 'do it') }, b: {} }],
    [
      'a timer that changes nothing',
      { a: { start: (node) => node.setTimer('t', 1), timer: (node) => node.setTimer('t', 1) }, b: {} },
    ],
  ])('%s', (_, parts) => {
    for (const network of ['set', 'multiset', 'fifo'] as const) {
      const { ruleVerdicts, counterexample } = missing(parts, { network });
      expect(ruleVerdicts.get('done-said')).toEqual(violated('nobody said done'));
      expect(counterexample?.property).toBe('done-said');
    }
  });

  test('a message that a node sent itself before a crash never arrives', () => {
    const start: Part['start'] = (node) => {
      if (node.storage.get('told') === undefined) node.send('a', 'own');
      node.storage.set('told', true);
    };
    const a: Part = { start, message: (node) => node.output('done') };
    const { counterexample } = missing({ a, b: {} }, { crashes: { most: 1, among: ['a'] } });
    expect(counterexample?.property).toBe('done-said');
  });

  test('the end is judged as in any run, with the liveness violation last', () => {
    const kept = property<boolean>({
      ...about('word-kept'),
      kind: 'always',
      goal: 'asked',
      initial: () => false,
      on: { request: () => true },
      exercised: (asked) => asked,
      atEnd: (asked) => (asked ? new Violation({ facts: [0] }, 'the word was not kept') : undefined),
    });
    const { ruleVerdicts, counterexample } = missing({ a: {}, b: {} }, { properties: [said('done'), kept] });
    expect([...ruleVerdicts.values()].map(({ verdict }) => verdict)).toEqual(['violated', 'violated']);
    expect(counterexample?.because).toBe('the word was not kept');
  });
});

test('if a search never reaches its goal, rules without a violation are not established', () => {
  const requests = ['ask', 'ask again'].map((request, at) => ({ at, node: 'a', request }));
  const goal = { what: 'a asks b twice', reached: (sent: number) => sent === 2 };
  const on = { send: (sent: number) => sent + 1 };
  const model: WorldModel = {
    nodes: nodes('a', 'b'),
    network: 'fifo',
    requests,
    properties: [said('done'), before('x', 'done'), before('done', 'over')],
    prunes: [{ initial: () => 0, on, when: (sent) => sent > 2, goal }],
  };
  const request: Part['request'] = (node) => {
    node.output('done');
    node.output('over');
  };
  const asking: Part['request'] = (node) => {
    request(node);
    node.send('b', 'it');
  };
  const open = notEstablished('script-unfinished', 'In 3 states this never happened: a asks b twice');
  const verdicts = (a: Part) => [...judged(model, program({ a, b: {} })).ruleVerdicts.values()];
  expect(verdicts({ request })).toEqual([open, violated('done came first'), open]);
  expect(verdicts({ request: asking })).toEqual([passed, violated('done came first'), passed]);
});

describe('schedules that repeat forever', () => {
  const model: WorldModel = { nodes: nodes('a', 'b'), network: 'fifo', requests: asked, properties: [said('done')] };
  const b: Part = { message: (node) => node.send('a', 'ball') };
  const a: Part = { request: (node) => node.send('b', 'ball'), message: (node) => node.send('b', 'ball') };

  test('an event that never happens in a fair schedule violates liveness', () => {
    const { ruleVerdicts, counterexample } = judged(model, program({ a, b }));
    expect(ruleVerdicts.get('done-said')).toEqual(violated('nobody said done'));
    expect(counterexample?.because).toBe('nobody said done The last 2 steps can repeat forever.');
    expect(counterexample).toMatchObject({ facts: [], wait: { cycleFrom: 3, inFlight: [expect.any(Number)] } });
    // Two boots, the request, and the cycle.
    expect(counterexample?.events.filter(({ kind }) => kind === 'handler')).toHaveLength(5);
  });

  test('an event before the cycle satisfies liveness', () => {
    const { ruleVerdicts } = judged(model, program({ a: { ...a, start: (node) => node.output('done') }, b }));
    expect(ruleVerdicts.get('done-said')).toEqual(passed);
  });

  test('a corrected program violates nothing on the path of a wrong one', () => {
    const [way] = exploreModel(model, program({ a, b })).violated;
    const fixed = program({ a: { ...a, message: (node) => node.output('done') }, b });
    const steps = [...(way?.steps ?? []), ...(way?.idle ?? [])];
    expect(steps.at(-1)).toEqual({ kind: 'again', steps: 2 });
    for (const many of [steps.length, steps.length - 1])
      expect(ending(modelCheckOf(fixed, model), fixed, steps.slice(0, many)).kind).toBe('held');
    expect(ending(modelCheckOf(fixed, model), fixed, [...steps.slice(0, 1), ...steps.slice(-1)]).kind).toBe(
      'not-established',
    );
  });
});

describe('a corrected program on the path of a wrong one: events still to come are not missing', () => {
  const model: WorldModel = { nodes: nodes('a', 'b'), network: 'set', requests: asked, properties: [said('done')] };
  const { violated } = exploreModel(model, program({ a: {}, b: {} }));
  const [way] = violated;
  const b: Part = { message: (node) => node.output('done') };

  test.each<[string, Part, readonly PathStep[] | undefined]>([
    ['a message', { request: (node) => node.send('b', 'do it') }, way?.steps],
    [
      'one to itself',
      { request: (node) => node.send('a', 'do it'), message: (node) => node.output('done') },
      way?.steps,
    ],
    ['a timer', { request: (node) => node.setTimer('t', 1), timer: (node) => node.output('done') }, way?.steps],
    ['a request', { request: (node) => node.output('done') }, []],
    [
      'a restart',
      {
        start: (node) => node.storage.get('asked') && node.output('done'),
        request: (node) => {
          node.storage.set('asked', true);
          node.output('done');
        },
      },
      [{ kind: 'request', node: 'a', keep: 1 }],
    ],
  ])('%s', (_, a, steps = []) => {
    const fixed = program({ a, b });
    expect(exploreModel(model, fixed).violated).toEqual([]);
    expect(ending(modelCheckOf(fixed, model), fixed, steps).kind).toBe('not-established');
  });

  test('a wake', () => {
    const workload: NonNullable<WorldModel['workload']> = {
      init: () => ({ state: null, wake: [{ after: 1, key: 'now' }] }),
      onTime: (state) => ({ state, requests: [{ node: 'a', after: 0, request: 'ask' }] }),
    };
    const woken: WorldModel = { ...model, requests: [], workload };
    const fixed = program({ a: { request: (node) => node.output('done') }, b: {} });
    expect(exploreModel(woken, fixed).violated).toEqual([]);
    const wake: PathStep = { kind: 'wake', key: 'now' };
    const kinds = [[], [wake], [wake, { kind: 'request', node: 'a' } as const]].map(
      (steps) => ending(modelCheckOf(fixed, woken), fixed, steps).kind,
    );
    expect(kinds).toEqual(['not-established', 'not-established', 'held']);
  });
});

describe('a violation that cannot be reproduced is not a counterexample', () => {
  const model: WorldModel = { nodes: nodes('a'), network: 'set', requests: asked, properties: [before('x', 'y')] };
  const wrong = program({ a: { request: (node) => node.output('y') } });
  const again = (change: (answer: Answer) => Answer) => {
    const inner = nodeRunnerOf(model, wrong);
    const known = new Set<string>();
    return judged(model, wrong, {
      answer: (questions) =>
        questions.map((question) => {
          const { node, kind, state, subject, from } = question;
          const key = JSON.stringify([node, kind, state, subject, from]);
          const [answer] = inner.answer([question]) as [Answer];
          const asked = known.has(key);
          known.add(key);
          return asked ? change(answer) : answer;
        }),
      audit: () => undefined,
    });
  };

  test('with the same answers it fails', () => {
    expect(again((answer) => answer).counterexample?.property).toBe('x-before-y');
  });

  test.each<[string, (answer: Answer) => Answer, RegExp]>([
    [
      'a state that cannot be written down',
      (answer) => ({ ...answer, state: -1, unreadable: 'It holds a function.' }),
      /^It holds a function\.$/,
    ],
    ['another answer', (answer) => ({ ...answer, effects: [] }), /keeps state where the model checker cannot see it/],
  ])('%s', (_, change, words) => {
    const { ruleVerdicts, counterexample, explored } = again(change);
    const because = expect.stringMatching(words);
    expect([...ruleVerdicts.values()]).toEqual([{ verdict: 'not-established', why: 'hidden-state', because }]);
    expect([counterexample, explored.exhausted]).toEqual([null, false]);
  });
});

describe('fallbacks', () => {
  const counter = program({
    a: {
      start: (node) => node.setTimer('t', 1),
      timer(node) {
        node.output(node.now());
        node.setTimer('t', 1);
      },
    },
  });

  const upTo = (most: number): Fallback => ({
    restriction: `with ${most} timeouts`,
    bounds: { states: 50 },
    prunes: [
      {
        initial: () => 0,
        on: { timer: (count) => count + 1 },
        when: (count) => count > most,
        goal: { what: 'three timers fire', reached: (count) => count >= 3 },
      },
    ],
  });

  test.each([
    ['the first that concludes decides', 1000, [100, 5, 4], undefined, 'passed', 'with 5 timeouts'],
    ['one that misses its goal shows nothing', 1000, [1], undefined, 'not-established', undefined],
    ['a violation in one counts', 20, [30, 5], undefined, 'violated', 'with 30 timeouts'],
    ['none hides a violation', 8, [5], undefined, 'violated', undefined],
    ['a quick run tries none', 1000, [5], 9, 'not-established', undefined],
  ])('%s', (_, forbidden, timeouts, statesMax, verdict, restriction) => {
    const rule = property<null>({
      ...about('in-time'),
      kind: 'always',
      goal: 'it starts',
      initial: () => null,
      on: { output: (_, { value, ref }) => (value === forbidden ? new Violation({ facts: [ref] }, 'too late') : null) },
      exercised: () => true,
    });
    const model: WorldModel = { nodes: nodes('a'), network: 'set', properties: [rule], bounds: { states: 10 } };
    const test = { ...modelCheckOf(counter, model), fallbacks: timeouts.map(upTo) };
    const found = judgeModelCheck({ test, bounds, statesMax }, nodeRunnerOf(model, counter), origin, () => {});
    expect(found.ruleVerdicts.get('in-time')?.verdict).toBe(verdict);
    expect(found.explored.restriction).toBe(restriction);
  });

  test('a path that was found on another network is replayed on that of the test', () => {
    const pingPong = program({
      a: { request: (node) => node.send('b', 1), message: (node, count) => node.send('b', Number(count) + 1) },
      b: { message: (node, count) => (count === 9 ? node.output(count) : node.send('a', count)) },
    });
    const rule = property<null>({
      ...about('silent'),
      kind: 'always',
      goal: 'it starts',
      initial: () => null,
      on: { output: (_, { ref }) => new Violation({ facts: [ref] }, 'it spoke') },
      exercised: () => true,
    });
    const model: WorldModel = { nodes: nodes('a', 'b'), network: 'set', requests: asked, properties: [rule] };
    const fallback: Fallback = { restriction: 'without duplicates', network: 'multiset', bounds: { states: 50 } };
    const test = { ...modelCheckOf(pingPong, model), bounds: { states: 5 }, fallbacks: [fallback] };
    const { explored, failures } = judgeModelCheck({ test, bounds }, nodeRunnerOf(model, pingPong), origin, () => {});
    expect(explored.restriction).toBe('without duplicates');
    expect(failures[0]?.shown?.counterexample?.property).toBe('silent');
  });
});

describe('what a search reports', () => {
  const quiet = { ...before('x', 'y'), id: 'quiet', exercised: () => true };
  const ticking = program({
    a: {
      start: (node) => node.setTimer('t', 1),
      timer(node) {
        node.stored = Number(node.stored) + 1;
        if (node.stored === 2) node.output('y');
        node.setTimer('t', 1);
      },
    },
  });
  const alone = (...properties: AnyProperty[]): WorldModel => ({
    nodes: nodes('a'),
    network: 'fifo',
    requests: asked,
    properties,
  });
  const saying = (...words: string[]) =>
    program({
      a: {
        request(node) {
          for (const word of words) node.output(word);
        },
      },
    });
  const limited = (model: WorldModel, limits: { statesMax?: number; statesAfterViolation?: number }) =>
    judgeModelCheck(
      { test: modelCheckOf(ticking, model), bounds, ...limits },
      nodeRunnerOf(model, ticking),
      origin,
      () => {},
    );
  const harmless = { ...quiet, on: {} };

  test('the size of a search that has seen everything', () => {
    const model = { ...alone(quiet), crashes: { most: 1, betweenHandlers: true } };
    const { explored, failures } = judged(model, saying('x'));
    const { states, depth, resting, crashes } = exploreReference(model, saying('x'));
    const { transitions, collisionBound } = exploreModel(model, saying('x'));
    expect(explored).toEqual({ exhausted: true, states, transitions, depth, resting, crashes, collisionBound });
    expect(failures).toEqual([]);
  });

  test('a rule whose goal is never reached is not established', () => {
    expect(judged(alone(before('x', 'y')), saying('x')).ruleVerdicts.get('x-before-y')).toEqual(
      notEstablished('never-happened', 'In 2 states this never happened: y is output'),
    );
  });

  test('liveness is not established if every schedule is pruned', () => {
    const prunes = [{ initial: () => false, on: { output: () => true }, when: (is: boolean) => is }];
    expect(judged({ ...alone(said('x')), prunes }, saying('x')).ruleVerdicts.get('x-said')).toEqual(neverAtRest(1));
  });

  test.each([
    ["the test's own bound", 20, 1000, 'bound'],
    ["the request's limit", 1000, 20, 'cut-short'],
  ])('the lower limit on states applies: %s', (_, states, statesMax, why) => {
    const { ruleVerdicts, explored } = limited({ ...alone(harmless), bounds: { states } }, { statesMax });
    expect(ruleVerdicts.get('quiet')).toMatchObject({ why, because: expect.stringContaining('bound of 20 states') });
    expect(explored.exhausted).toBe(false);
  });

  test('a `sometimes` property that was reached is established even if the search is not finished', () => {
    const sometimes = (word: string) =>
      property<boolean>({
        ...about(word),
        kind: 'sometimes',
        initial: () => false,
        on: { output: (is, { value }) => is || value === word },
        reached: (is) => is,
      });
    const { ruleVerdicts } = limited(alone(sometimes('y'), sometimes('z')), { statesMax: 20 });
    expect([ruleVerdicts.get('y'), ruleVerdicts.get('z')?.why]).toEqual([passed, 'cut-short']);
  });

  test('after a violation, the search stops sooner if it is asked to', () => {
    const model = alone(before('x', 'y'), harmless);
    expect(limited(model, { statesMax: 500, statesAfterViolation: 20 }).explored.states).toBeLessThan(30);
  });

  test('progress is reported in states', () => {
    // Many nodes make the search wide rather than deep, which is much faster.
    const many = ['a', 'b', 'c', 'd', 'e', 'f'].map((id) => ({ id, role: 'a' }));
    const model = { ...alone(harmless), nodes: many, bounds: { states: 1 << 14 } };
    const reported: number[] = [];
    const job = { test: modelCheckOf(ticking, model), bounds };
    judgeModelCheck(job, nodeRunnerOf(model, ticking), origin, (states) => reported.push(states));
    expect(reported).toEqual([1 << 14]);
  });

  test('each violated rule is a failure with its own path, and only the first is shown', () => {
    const { failures } = judged(alone(said('done'), before('x', 'y')), saying('y'));
    const request = { identity: 'step 1', deviation: { kind: 'request', node: 'a' } };
    expect(failures).toMatchObject([
      { id: 'x-before-y', because: 'y came first', length: 2, run: { seed: 0, choices: [request] } },
      { id: 'done-said', because: 'nobody said done', length: 2 },
    ]);
    expect(failures.map(({ shown }) => shown?.counterexample.property)).toEqual(['x-before-y', undefined]);
  });

  test('the path of a liveness failure includes the steps that change nothing', () => {
    const model: WorldModel = { ...alone(said('done')), nodes: nodes('a', 'b'), network: 'set' };
    const [failure] = judged(model, program({ a: { request: (node) => node.send('b', 'it') }, b: {} })).failures;
    expect(failure?.run?.choices).toMatchObject([
      { deviation: { kind: 'request' } },
      { deviation: { kind: 'deliver' } },
    ]);
    expect(failure?.length).toBe(4);
  });

  describe('an exception', () => {
    const broken = program({
      a: {
        start: (node) => node.setTimer('t', 1),
        request: (node) => node.output('y'),
        timer(node) {
          if (node.stored) throw new Error('broken');
          node.stored = true;
          node.setTimer('t', 1);
        },
      },
    });

    test('is shown before a violation that was found earlier, and establishes no other rule', () => {
      const { ruleVerdicts, failures, counterexample, explored } = judged(alone(before('x', 'y'), harmless), broken);
      expect([...ruleVerdicts.values()].map(({ verdict }) => verdict)).toEqual(['violated', 'threw']);
      expect(failures.map(({ verdict, length }) => [verdict, length])).toEqual([
        ['threw', 3],
        ['violated', 2],
      ]);
      expect(counterexample).toMatchObject({ property: null, because: expect.stringContaining('broken') });
      expect(explored.exhausted).toBe(false);
    });

    test('counts if only a fallback finds it', () => {
      const model = { ...alone(harmless), bounds: { states: 1 } };
      const fallbacks = [{ restriction: 'without requests', requests: [], bounds: { states: 50 } }];
      const job = { test: { ...modelCheckOf(broken, model), fallbacks }, bounds };
      const { ruleVerdicts, explored } = judgeModelCheck(job, nodeRunnerOf(model, broken), origin, () => {});
      expect([ruleVerdicts.get('quiet')?.verdict, explored.restriction]).toEqual(['threw', 'without requests']);
    });
  });
});

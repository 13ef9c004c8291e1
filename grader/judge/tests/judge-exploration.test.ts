/** From a search to its result: which failure is shown, what a corrected program must do, and what counts as no failure. */
import { describe, expect, test } from 'vitest';
import { type AnyProperty, property, Violation } from '../../checkers/property.ts';
import { answeringOf, exploreModel } from '../../course/explored.fixture.ts';
import type { Model } from '../../explorer/model.ts';
import type { Answer, NodeAnswerer } from '../../explorer/nodes/node-answerer.ts';
import { about, before, nodes, type Part, program } from '../../explorer/parts.fixture.ts';
import type { PathStep } from '../../explorer/paths/path.ts';
import type { SmallProgram } from '../../explorer/small-worlds.fixture.ts';
import { notEstablished, passed, violated } from '../verdict.ts';
import { bounds, ending, explorationOf } from './explored-run.fixture.ts';
import { judgeExploration } from './judge-exploration.ts';

/** In the end some node outputs the word. */
const said = (word: string): AnyProperty =>
  property<boolean>({
    ...about(`${word}-said`),
    kind: 'eventually',
    initial: () => false,
    on: { output: (before, { value }) => before || value === word },
    missing: (is) => (is ? undefined : `nobody said ${word}`),
  });

const origin = { lab: '', suiteHash: '', sourceHash: '', program: '', lecture: '' };
const judged = (model: Model, it: SmallProgram, answering: NodeAnswerer = answeringOf(model, it)) =>
  judgeExploration({ test: explorationOf(it, model), bounds }, answering, origin, () => {});

const asked = [{ at: 0, node: 'a', request: 'ask' }];

describe('what is missing at rest', () => {
  const model: Model = { nodes: nodes('a', 'b'), network: 'set', requests: asked, properties: [said('done')] };
  const missing = (parts: { readonly [role: string]: Part }, more: Partial<Model> = {}) =>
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
      const { ruleVerdicts, failure } = missing(parts, { network });
      expect(ruleVerdicts.get('done-said')).toEqual(violated('nobody said done'));
      expect(failure?.property).toBe('done-said');
    }
  });

  test('what a node told itself before a crash never comes', () => {
    const start: Part['start'] = (node) => {
      if (node.storage.get('told') === undefined) node.send('a', 'own');
      node.storage.set('told', true);
    };
    const a: Part = { start, message: (node) => node.output('done') };
    const { failure } = missing({ a, b: {} }, { crashes: { most: 1, nodes: ['a'] } });
    expect(failure?.property).toBe('done-said');
  });

  test('the end is judged as in any run: what is missing comes last', () => {
    const kept = property<boolean>({
      ...about('word-kept'),
      kind: 'always',
      goal: 'asked',
      initial: () => false,
      on: { request: () => true },
      exercised: (asked) => asked,
      atEnd: (asked) => (asked ? new Violation('the word was not kept', 0, 0) : undefined),
    });
    const { ruleVerdicts, failure } = missing({ a: {}, b: {} }, { properties: [said('done'), kept] });
    expect([...ruleVerdicts.values()].map(({ verdict }) => verdict)).toEqual(['violated', 'violated']);
    expect(failure?.because).toBe('the word was not kept');
  });
});

test('a search that never gets where it must: what nothing broke is not established', () => {
  const requests = ['ask', 'ask again'].map((request, at) => ({ at, node: 'a', request }));
  const goal = { what: 'a asks b twice', reached: (sent: number) => sent === 2 };
  const on = { send: (sent: number) => sent + 1 };
  const model: Model = {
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

describe('schedules that go on for ever', () => {
  const model: Model = { nodes: nodes('a', 'b'), network: 'fifo', requests: asked, properties: [said('done')] };
  const b: Part = { message: (node) => node.send('a', 'ball') };
  const a: Part = { request: (node) => node.send('b', 'ball'), message: (node) => node.send('b', 'ball') };

  test('what never comes in a fair one is missing', () => {
    const { ruleVerdicts, failure } = judged(model, program({ a, b }));
    expect(ruleVerdicts.get('done-said')).toEqual(violated('nobody said done'));
    expect(failure?.because).toBe('nobody said done The last 2 steps can repeat for ever.');
    expect(failure?.events.filter(({ kind }) => kind === 'handler')).toHaveLength(5); // two boots, the request, and the cycle
  });

  test('what came before is there', () => {
    const { ruleVerdicts } = judged(model, program({ a: { ...a, start: (node) => node.output('done') }, b }));
    expect(ruleVerdicts.get('done-said')).toEqual(passed);
  });

  test('a corrected program breaks nothing on the path of a wrong one', () => {
    const [way] = exploreModel(model, program({ a, b })).broken;
    const fixed = program({ a: { ...a, message: (node) => node.output('done') }, b });
    const steps = [...(way?.steps ?? []), ...(way?.idle ?? [])];
    expect(steps.at(-1)).toEqual({ kind: 'again', steps: 2 });
    for (const many of [steps.length, steps.length - 1])
      expect(ending(explorationOf(fixed, model), fixed, steps.slice(0, many)).kind).toBe('held');
    expect(ending(explorationOf(fixed, model), fixed, [...steps.slice(0, 1), ...steps.slice(-1)]).kind).toBe(
      'not-established',
    );
  });
});

describe('a corrected program on the path of a wrong one: events still to come are not missing', () => {
  const model: Model = { nodes: nodes('a', 'b'), network: 'set', requests: asked, properties: [said('done')] };
  const { broken } = exploreModel(model, program({ a: {}, b: {} }));
  const [way] = broken;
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
    expect(exploreModel(model, fixed).broken).toEqual([]);
    expect(ending(explorationOf(fixed, model), fixed, steps).kind).toBe('not-established');
  });

  test('a wake', () => {
    const environment: NonNullable<Model['environment']> = {
      init: () => ({ state: null, wake: [{ after: 1, key: 'now' }] }),
      onTime: (state) => ({ state, requests: [{ node: 'a', after: 0, request: 'ask' }] }),
    };
    const woken: Model = { ...model, requests: [], environment };
    const fixed = program({ a: { request: (node) => node.output('done') }, b: {} });
    expect(exploreModel(woken, fixed).broken).toEqual([]);
    const wake: PathStep = { kind: 'wake', key: 'now' };
    const kinds = [[], [wake], [wake, { kind: 'request', node: 'a' } as const]].map(
      (steps) => ending(explorationOf(fixed, woken), fixed, steps).kind,
    );
    expect(kinds).toEqual(['not-established', 'not-established', 'held']);
  });
});

describe('a violation that cannot be run again is no failure', () => {
  const model: Model = { nodes: nodes('a'), network: 'set', requests: asked, properties: [before('x', 'y')] };
  const wrong = program({ a: { request: (node) => node.output('y') } });
  const again = (change: (answer: Answer) => Answer) => {
    const inner = answeringOf(model, wrong);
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
    expect(again((answer) => answer).failure?.property).toBe('x-before-y');
  });

  test.each<[string, (answer: Answer) => Answer, RegExp]>([
    [
      'a state that cannot be written down',
      (answer) => ({ ...answer, state: -1, unreadable: 'It holds a function.' }),
      /^It holds a function\.$/,
    ],
    ['another answer', (answer) => ({ ...answer, effects: [] }), /keeps something where an exploration cannot see it/],
  ])('%s', (_, change, words) => {
    const { ruleVerdicts, failure, explored } = again(change);
    const because = expect.stringMatching(words);
    expect([...ruleVerdicts.values()]).toEqual([{ verdict: 'not-established', why: 'hidden-state', because }]);
    expect([failure, explored.exhausted]).toEqual([null, false]);
  });
});

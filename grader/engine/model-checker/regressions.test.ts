/** Small worlds that the model checker once judged wrongly. */
import { describe, expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import { exploreModel, exploreReference, summariseReference, summariseSearch } from '#dev/model-checking/explored';
import { before, nodes, program } from '#dev/model-checking/parts';
import type { SmallProgram } from '#dev/model-checking/small-worlds';
import { type RegisterInput, register } from '../checkers/consistency/models.ts';
import { linearizable } from '../checkers/consistent.ts';
import { type AnyProperty, property } from '../checkers/property.ts';
import { Violation } from '../trace/violation.ts';
import { modelErrors, type WorldModel } from './model.ts';

/** Both searches agree on the rules that can be violated. */
function agree(model: WorldModel, it: SmallProgram): readonly string[] {
  const said = summariseSearch(exploreModel(model, it));
  expect(Object.keys(said.violated)).toEqual(Object.keys(summariseReference(exploreReference(model, it)).violated));
  return Object.keys(said.violated);
}

test('while a message to oneself waits, no timer fires, not even one that a crash cuts short', () => {
  const it = program({
    a: {
      start: (node) => node.setTimer('t', 1),
      request: (node) => node.send('a', 'own'),
      message: (node) => {
        node.output('own');
        node.cancelTimer('t');
      },
      timer: (node) => {
        node.output('timer');
        node.storage.set('x', 1);
        node.output('timer again');
      },
    },
  });
  const asks = property<{ asked: boolean; own: boolean }>({
    ...about('own-first'),
    kind: 'always',
    goal: 'asked',
    exercised: ({ asked }) => asked,
    initial: () => ({ asked: false, own: false }),
    on: {
      request: (state) => ({ ...state, asked: true }),
      boot: () => ({ asked: false, own: false }),
      output: (state, { value }) => {
        if (value === 'timer' && state.asked && !state.own)
          return new Violation({ facts: [0] }, 'the timer came first');
        return { ...state, own: state.own || value === 'own' };
      },
    },
  });
  const requests = [{ at: 0, node: 'a', request: 'ask' }];
  const model: WorldModel = { nodes: nodes('a'), network: 'set', requests, crashes: { most: 1 }, properties: [asks] };
  expect(agree(model, it)).toEqual([]);
});

describe.each([[[]], [['a']], [['b']], [['a', 'b']]])('a fold that watches %j', (watched: string[]) => {
  const watches = (node: string) => watched.includes(node);
  const xThenY = program({
    a: {
      request: (node) => {
        node.output('x');
        node.send('b', 'go');
      },
    },
    b: { message: (node) => node.output('y') },
  });
  const world = { nodes: nodes('a', 'b'), network: 'set', requests: [{ at: 0, node: 'a', request: 'go' }] } as const;

  test('is neither violated nor satisfied by the facts of other nodes', () => {
    const isViolated = (rule: AnyProperty) =>
      agree({ ...world, properties: [{ ...rule, watches }] }, xThenY).length > 0;
    expect(isViolated(before('y', 'x'))).toBe(watches('a'));
    expect(isViolated(before('x', 'y'))).toBe(watches('b') && !watches('a'));
  });

  test('does not prune a path at the facts of other nodes', () => {
    const atOutput = { watches, initial: () => false, on: { output: () => true }, when: Boolean };
    const violated = agree({ ...world, properties: [before('z', 'y')], prunes: [atOutput] }, xThenY);
    expect(violated).toEqual(watches('a') ? [] : ['z-before-y']);
  });
});

test('a fold may be in the state null', () => {
  const it = program({
    a: {
      request: (node) => {
        for (const word of ['take', 'drop', 'take']) node.output(word);
      },
    },
  });
  const held = property<string | null>({
    ...about('held-once'),
    kind: 'always',
    goal: 'held',
    exercised: (state) => state !== null,
    initial: () => null,
    on: {
      output: (holder, { node, value }) => {
        if (value === 'drop') return null;
        return holder === null ? node : new Violation({ facts: [0] }, `held already by ${holder}`);
      },
    },
  });
  const requests = [{ at: 0, node: 'a', request: 'ask' }];
  expect(agree({ nodes: nodes('a'), network: 'set', requests, properties: [held] }, it)).toEqual([]);
});

test('reading the clock hides no schedule', () => {
  const timers = (reads: boolean) =>
    program({
      a: {
        start: (node) => node.setTimer('a', 100),
        request: (node) => node.setTimer('b', 50),
        timer: (node, name) => {
          if (reads) node.note('it is', node.now());
          node.output(name);
        },
      },
    });
  const model: WorldModel = {
    nodes: nodes('a'),
    network: 'set',
    requests: [{ at: 0, node: 'a', request: 'ask' }],
    properties: [before('b', 'a'), before('a', 'b')],
  };
  for (const order of ['any', 'ordered'] as const) {
    const [still, read] = [false, true].map((reads) =>
      Object.keys(summariseSearch(exploreModel({ ...model, timers: order }, timers(reads))).violated),
    );
    expect(still).toEqual(['a-before-b', 'b-before-a']);
    expect(read).toEqual(still);
  }
});

test('when a bound is reached because a program reads its clock, the reason says so', () => {
  const it = program({
    a: {
      start: (node) => node.setTimer('t', 1),
      timer: (node) => {
        node.note('it is', node.now());
        node.setTimer('t', 1);
      },
    },
  });
  const { end } = exploreModel({ nodes: nodes('a'), network: 'set', properties: [], bounds: { states: 50 } }, it);
  expect(end).toMatchObject({ kind: 'not-established', because: expect.stringContaining('now()') });
});

test('a bound holds even if one state has more steps than that', () => {
  const names = Array.from({ length: 60 }, (_, i) => `t${i}`);
  const it = program({ a: { start: (node) => names.forEach((name) => void node.setTimer(name, 1)) } });
  const { end } = exploreModel({ nodes: nodes('a'), network: 'set', properties: [], bounds: { states: 10 } }, it);
  expect(end).toMatchObject({ kind: 'not-established', because: expect.stringContaining('10 states') });
});

test('operations have an order although facts have no times', () => {
  const it = program({
    a: {
      request: (node) => {
        node.output(node.stored);
        node.stored = 1;
      },
    },
  });
  const stale = linearizable({
    ...about('linearizable'),
    model: register(0),
    judged: 'answers',
    // The first request writes 1 and is answered; the second reads.
    invoke: ({ request }) => ({
      client: 'c',
      id: String(request),
      input: (request === 'w'
        ? { kind: 'write', value: 1 }
        : { kind: 'read' }) satisfies RegisterInput as RegisterInput,
    }),
    answer: ({ value }) =>
      value === null ? { client: 'c', id: 'w', output: null } : { client: 'c', id: 'r', output: 0 },
  });
  const requests = ['w', 'r'].map((request, at) => ({ at, node: 'a', request }));
  const { violated } = exploreModel({ nodes: nodes('a'), network: 'set', requests, properties: [stale] }, it);
  expect(violated.map(({ property: { id }, steps }) => [id, steps.length])).toEqual([['linearizable', 2]]);
});

describe('models that ask for what the model checker does not support', () => {
  const base: WorldModel = { nodes: nodes('a'), network: 'set', properties: [] };
  const watching = (kind: 'observe' | 'healed'): AnyProperty => ({
    ...before('x', 'y'),
    ...about('watcher'),
    on: { [kind]: (state: unknown) => state },
  });
  test.each<[string, Partial<WorldModel>, RegExp]>([
    ['observations', { properties: [watching('observe')] }, /the property watcher watches `observe`/],
    ['healing', { properties: [watching('healed')] }, /the property watcher watches `healed`/],
    [
      'too many crashes',
      { crashes: { most: 256 } },
      /crashes\.most: 256 is more than the model checker's limit of 255/,
    ],
    [
      'crashes of a stage alone',
      {
        properties: [{ ...before('x', 'y'), kind: 'sometimes', reached: () => true } as AnyProperty],
        stages: [{ goal: 'x-before-y', crashes: 1 }],
      },
      /stages\[0\]\.crashes is 1, but the model check allows no crashes/,
    ],
  ])('%s', (_, change, words) => {
    expect(modelErrors({ ...base, ...change }).join('\n')).toMatch(words);
  });
});

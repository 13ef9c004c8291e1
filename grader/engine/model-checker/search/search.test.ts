/** The options of a search and how it ends: stages and bounds. */

import { describe, expect, test } from 'vitest';
import type { Json } from '#contract';
import { exploreModel, exploreReference, nodeRunnerOf, summariseSearch } from '#dev/model-checking/explored';
import * as odd from '#dev/model-checking/odd-models';
import { before, nodes, type Part, program } from '#dev/model-checking/parts';
import * as small from '#dev/model-checking/small-models';
import { counter, lock, lockers, type SmallProgram, smallWorlds } from '#dev/model-checking/small-worlds';
import { Overdue } from '../../trace/violation.ts';
import type { ModelCheck } from '../explore.ts';
import type { WorldModel } from '../model.ts';
import type { NodeRunner } from '../nodes/node-runner.ts';
import { type ArmedTimer, mayFire } from '../states/node-states.ts';

// All below are there.
const world = (name: string) => smallWorlds.find((it) => it.name === name) as (typeof smallWorlds)[number];
const because = ({ end }: ModelCheck) => (end.kind === 'not-established' ? end.because : end.kind);

const wrongLock: WorldModel = {
  nodes: lockers({ wrong: true }),
  workload: small.lockUsers,
  network: 'fifo',
  properties: [small.oneHolder],
};

test.each(smallWorlds)(
  '$name: the same result the second time, and with one question at a time',
  ({ program, model }) => {
    const whole: WorldModel = { ...model, network: 'multiset' };
    const result = () => {
      const { states, transitions, depth, violated } = exploreModel(whole, program);
      return JSON.stringify([states, transitions, depth, violated.map(({ steps }) => steps)]);
    };
    const first = result();
    expect(result()).toBe(first);
    const inner = nodeRunnerOf(whole, program);
    const single: NodeRunner = {
      answer: (questions) => questions.flatMap((question) => inner.answer([question])),
      audit: (history) => inner.audit(history),
    };
    const { states, transitions, depth, violated } = exploreModel(whole, program, single);
    expect(JSON.stringify([states, transitions, depth, violated.map(({ steps }) => steps)])).toBe(first);
  },
);

test('nothing crosses a partition, in either direction, and the reference search agrees', () => {
  const { program, model } = world('ping-pong that reports each answer');
  for (const partition of [[['a'], ['b']] as const, [['b'], ['a']] as const]) {
    const cut: WorldModel = { ...model, network: 'set', partition };
    expect(exploreModel(cut, program)).toMatchObject({ states: 3, violated: [] });
    expect(exploreReference(cut, program)).toMatchObject({ states: 3 });
  }
});

/** A property that sees crashes and nothing else. It is never violated. */
function seesCrashes(id: string): WorldModel['properties'][number] {
  return {
    ...small.reportedInTheEnd,
    id,
    kind: 'always',
    goal: 'it ran',
    initial: () => ({}),
    on: { crash: (state: object) => state },
    exercised: () => true,
  };
}

describe('stages', () => {
  const shallow: WorldModel = { ...wrongLock, bounds: { depth: 5 } };
  const inside = {
    ...small.oneHolder,
    id: 'one-in-one-asking',
    kind: 'sometimes' as const,
    initial: () => ({}),
    on: {
      status: (state: object, { node, after }: { node: string; after: unknown }) => ({
        ...state,
        [node]: (after as { state: string }).state,
      }),
    },
    reached: (state: object) => Object.values(state).sort().join() === 'asking,in',
  };

  test('a violation beyond the depth of one search', () => {
    const one = exploreModel(shallow, lock);
    expect([one.violated.length, because(one)]).toEqual([
      0,
      'The bound of 5 steps was reached: 8 of 25 states were not explored further.',
    ]);
    const two = exploreModel(
      {
        ...shallow,
        properties: [small.oneHolder, inside, odd.unbroken],
        stages: [{ goal: 'one-in-one-asking', keep: 4, bounds: { depth: 20 } }],
      },
      lock,
    );
    expect(two.violated.map(({ property, steps }) => [property.id, steps.length])).toEqual([['one-holder', 6]]);
    expect(two.states).toBe(44);
  });

  test('what an earlier stage has reached stays reached', () => {
    const both = {
      ...inside,
      id: 'both-asking',
      reached: (state: object) => Object.values(state).join() === 'asking,asking',
    };
    const stages = [{ goal: inside.id, keep: 1, bounds: { depth: 20 } }];
    const { reached } = exploreModel(
      { ...wrongLock, bounds: { depth: 1 }, properties: [both, inside, odd.unbroken], stages },
      lock,
    );
    expect([...reached]).toEqual(expect.arrayContaining([both, inside]));
  });

  test('a goal that no state reaches', () => {
    const never = { ...inside, id: 'never', reached: () => false };
    const found = exploreModel(
      { ...shallow, properties: [never], stages: [{ goal: 'never', bounds: { depth: 20 } }] },
      lock,
    );
    expect(because(found)).toBe(`No state of stage 1 reached its goal: ${never.rule}`);
  });
});

test.each([
  [{ states: 20 }, 'The bound of 20 states was reached at depth 4, with 7 of them still to explore.'],
  [{ depth: 3 }, 'The bound of 3 steps was reached: 6 of 12 states were not explored further.'],
])('bounds %o', (bounds, words) => {
  expect(because(exploreModel({ ...wrongLock, bounds }, lock))).toBe(words);
});

test('boots are counted from 1, and every crash adds one', () => {
  const boots = new Set<number>();
  const watched = {
    ...seesCrashes('watch'),
    on: {
      boot: (_: object, { boot }: { boot: number }) => {
        boots.add(boot);
        return {};
      },
    },
  };
  const nodes = [{ id: 'c', role: 'counter' }];
  exploreModel({ nodes, network: 'set', properties: [watched], crashes: { most: 2 } }, counter);
  expect([...boots]).toEqual([1, 2, 3]);
});

test('timers fire in an order that their durations allow', () => {
  // Names, durations, and which handler set them.
  const armed: readonly ArmedTimer[] = [
    { name: 'a', ms: 10, set: 0, due: 0 },
    { name: 'b', ms: 30, set: 0, due: 0 },
    { name: 'c', ms: 10, set: 1, due: 0 },
    { name: 'd', ms: 5, set: 1, due: 0 },
  ];
  const may = (...names: string[]) => {
    const left = armed.filter(({ name }) => names.includes(name));
    return left
      .filter((timer) => mayFire(left, timer))
      .map(({ name }) => name)
      .join('');
  };
  expect([may('a', 'b'), may('a', 'c'), may('a', 'd'), may('b', 'c'), may('c', 'd'), may('a', 'b', 'c', 'd')]).toEqual([
    'a', // set together: the shorter one first
    'ac', // equally long: either, because both may have been set at the same instant
    'ad', // the shorter one was set later, and by an unknown amount
    'bc',
    'd',
    'ad',
  ]);
});

test('a node gets the requests of the workload in the order of `after`', () => {
  const requests = (['c', 'b', 'a'] as const).map((type, i) => ({ node: 'c', after: 30 - 10 * i, request: { type } }));
  const seen: string[] = [];
  const watched = {
    ...seesCrashes('watch'),
    on: {
      request: (_: object, { request }: { request: unknown }) => {
        seen.push((request as { type: string }).type);
        return {};
      },
    },
  };
  exploreModel(
    {
      nodes: [{ id: 'c', role: 'counter' }],
      network: 'set',
      properties: [watched],
      workload: { init: () => ({ state: 0, requests }) },
    },
    counter,
  );
  expect(seen).toEqual(['a', 'b', 'c']);
});

test('a repeated message that changes nothing does not keep a state from being at rest', () => {
  const { program, model } = world('ping-pong');
  const never = {
    ...small.reportedInTheEnd,
    missing: () => new Overdue({ nodes: [], must: 'do it', absent: { kind: 'output' }, since: 'start' }, 'everything'),
  } as WorldModel['properties'][number];
  const found = exploreModel({ ...model, network: 'set', properties: [never, odd.unbroken] }, program);
  expect([found.resting, summariseSearch(found).violated]).toEqual([3, { 'reported-in-the-end': 2 }]);
});

test('an exception comes with a shortest path to it', () => {
  const { program, model } = world('a clerk that stumbles over the third word');
  const { end } = exploreModel({ ...model, network: 'fifo' }, program);
  expect(end.kind === 'threw' && [end.nodeError.text, end.steps.at(-1)]).toEqual([
    'onMessage of l threw "too many words"',
    { kind: 'deliver', from: 'k', to: 'l', message: { n: 3, type: 'word' } },
  ]);
});

test('all outcomes of random(): also of a program that calls it until it likes the result', () => {
  const start: Part['start'] = (node) => node.setTimer('t', 1);
  const timer: Part['timer'] = (node) => {
    let tries = 1;
    while (node.random() < 0.5) tries++;
    node.output(`${tries}`);
  };
  const model: WorldModel = { nodes: nodes('a'), network: 'set', properties: [before('1', '3'), odd.unbroken] };
  const { violated, end } = exploreModel(
    { ...model, randoms: { outcomes: [0, 0.5] } },
    program({ a: { start, timer } }),
  );
  expect(end.kind).toBe('exhausted');
  expect(violated.map(({ steps }) => steps)).toEqual([
    [{ kind: 'timer', node: 'a', name: 't', outcomes: [0, 0, 0.5] }],
  ]);
});

describe('one object in two fields, and two equal ones', () => {
  /** `first` and `second` are one object or two. `adds`: a timer changes the first. */
  const keeper = (adds: boolean): SmallProgram => ({
    roles: { a: 'Keeper' },
    make: (Node) => ({
      Keeper: class extends Node<Json, Json, Json> {
        first: number[] = [];
        second: number[] = [];
        override onMessage(_from: string, message: Json) {
          this.first = [1];
          this.second = message === 'one' ? this.first : [1];
          this.setTimer('t', 1);
        }
        override onStart() {
          if (this.self === 'b') for (const word of ['one', 'two']) this.send('a', word);
        }
        override onTimer() {
          if (adds) this.first.push(2);
          this.output(this.second.length === 1 ? 'two' : 'one');
        }
        get status() {
          return null;
        }
      },
    }),
  });
  const model: WorldModel = {
    nodes: ['a', 'b'].map((id) => ({ id, role: 'a' })),
    network: 'set',
    properties: [before('x', 'one'), odd.unbroken],
  };

  test('are one state for a program that does not tell them apart', () => {
    const { states, violated } = exploreModel(model, keeper(false));
    expect([states, violated]).toEqual([exploreReference(model, keeper(false)).states, []]);
  });

  test('are two where it does', () => {
    expect(exploreModel(model, keeper(true)).violated.map(({ property }) => property.id)).toEqual(['x-before-one']);
  });
});

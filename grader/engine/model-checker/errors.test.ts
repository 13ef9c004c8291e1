/** Model checks that cannot run, or whose result cannot be trusted: each says why, and none earns points. */
import { describe, expect, test } from 'vitest';
import { about } from '#dev/model-checking/about';
import { exploreModel, nodeRunnerOf, protocolOf } from '#dev/model-checking/explored';
import * as odd from '#dev/model-checking/odd-models';
import * as small from '#dev/model-checking/small-models';
import { counter } from '#dev/model-checking/small-worlds';
import { modelProgram } from '#dev/models/program';
import { property } from '../checkers/property.ts';
import { Violation } from '../trace/violation.ts';
import type { ModelCheck } from './explore.ts';
import { modelErrors, type WorldModel } from './model.ts';
import { LocalStates } from './nodes/local-states.ts';
import type { NodeRunner } from './nodes/node-runner.ts';

const because = ({ end }: ModelCheck) => (end.kind === 'not-established' ? end.because : end.kind);

describe('the error names what is wrong in', () => {
  const one: WorldModel = {
    nodes: [{ id: 'c', role: 'counter' }],
    requests: [{ at: 1, node: 'c', request: { type: 'add' } }],
    network: 'set',
    properties: [small.neverBack],
  };
  const boom = () => {
    throw new Error('boom');
  };
  test.each<[string, Partial<WorldModel>, string]>([
    [
      'a property',
      { properties: [{ ...small.neverBack, on: { output: boom } }] },
      'The property never-back failed at the fact output: boom',
    ],
    [
      'the initial state of a property',
      { properties: [{ ...small.neverBack, initial: boom }] },
      'The property never-back failed at its initial state: boom',
    ],
    [
      'the initial state of a prune',
      { prunes: [{ initial: boom, on: {}, when: () => false }] },
      'prunes[0] failed at its initial state: boom',
    ],
    [
      'a property that judges its state',
      { properties: [{ ...small.neverBack, exercised: boom } as (typeof one.properties)[number]] },
      'The property never-back failed at its state: boom',
    ],
    [
      'a fold state that is not JSON data',
      { properties: [{ ...small.neverBack, on: { output: () => ({ seen: new Set() }) } }] },
      'The property never-back has a state that cannot be explored: .seen is a Set, which is not JSON data. ' +
        "A fold's state must be JSON data.",
    ],
    [
      'an initial state that is not JSON data',
      { properties: [{ ...small.neverBack, initial: () => ({ at: new Date(0) }) }] },
      'The property never-back has a state that cannot be explored: .at is a Date, which is not JSON data. ' +
        "A fold's state must be JSON data.",
    ],
    [
      'a fold state with NaN',
      { properties: [{ ...small.neverBack, on: { output: () => ({ mean: [0 / 0] }) } }] },
      'The property never-back has a state that cannot be explored: .mean[0] is NaN, which is not JSON data. ' +
        "A fold's state must be JSON data.",
    ],
    [
      'the state of a prune',
      { prunes: [{ initial: () => undefined, on: {}, when: () => false }] },
      'prunes[0] has a state that cannot be explored: it is undefined, which is not JSON data. ' +
        "A fold's state must be JSON data.",
    ],
    [
      'a workload',
      { workload: { init: () => ({ state: 0 }), onOutput: boom } },
      'The workload failed at an output of c: boom',
    ],
    ['the start of a workload', { workload: { init: boom } }, 'The workload failed at its start: boom'],
    ['a prune', { prunes: [{ initial: () => 0, on: {}, when: boom }] }, 'prunes[0] failed at its state: boom'],
  ])('%s', (_, change, words) => {
    expect(() => exploreModel({ ...one, ...change }, counter)).toThrow(words);
  });

  test.each<[Partial<WorldModel>, string]>([
    [{ nodes: [] }, 'nodes is empty: there is nothing to explore.'],
    [{ nodes: [...one.nodes, ...one.nodes] }, 'nodes lists the same node twice.'],
    [{ requests: [{ at: 0, node: 'x', request: null }] }, 'requests names x, which is not among the nodes.'],
    [
      { crashes: { most: 0 } },
      'crashes.most must be a whole number ≥ 1, but it is 0. To disable crashes, omit the crashes field.',
    ],
    [{ crashes: { most: 1, among: [] } }, 'crashes.among is empty, so crashes.most can never be reached.'],
    [{ crashes: { most: 1, among: ['x'] } }, 'crashes.among names x, which is not among the nodes.'],
    [
      { randoms: { outcomes: [0, 1] } },
      'randoms.outcomes must be numbers that are at least 0 and less than 1, but they are [0, 1].',
    ],
    [{ bounds: { states: 0 } }, 'bounds.states must be a whole number from 1 to 1,999,999,999, but it is 0.'],
    [{ bounds: { depth: 1.5 } }, 'bounds.depth must be a whole number from 1 to 1,999,999,999, but it is 1.5.'],
    [{ stages: [{ goal: 'x' }] }, 'stages[0].goal is "x", which is not among the properties.'],
    [
      { stages: [{ goal: 'never-back' }] },
      'stages[0].goal is "never-back", which is not a `sometimes` property: no state reaches it.',
    ],
  ])('a model with %o', (change, words) => {
    expect(modelErrors({ ...one, ...change })).toContain(words);
    expect(modelErrors(one)).toEqual([]);
    expect(() => exploreModel({ ...one, ...change }, counter)).toThrow(words);
  });

  test('a function in a field', () => {
    const program = { make: odd.hoarder, roles: { counter: 'Hoarder' } };
    expect(because(exploreModel({ ...one, properties: [] }, program))).toBe(
      "After onRequest, c's field `jobs[0]` contains a function. " +
        "The model checker must be able to save a node's state, so make it a method, and store what it needs as data.",
    );
  });

  test('state outside the node', () => {
    const made = modelProgram(odd.secretive, { counter: 'Secretive' });
    const requests = [1, 2, 3].map((at) => ({ at, node: 'c', request: { type: 'add' } }));
    const thrice = property<number>({
      ...about('thrice'),
      kind: 'always',
      goal: 'asked',
      exercised: () => true,
      initial: () => 0,
      on: { request: (asked) => (asked === 2 ? new Violation({ facts: [0] }, 'asked a third time') : asked + 1) },
    });
    const model: WorldModel = { ...one, requests, properties: [thrice] };
    const bounds = { stepsMax: 1e6, effectsMax: 1e4 };
    const protocol = protocolOf(counter);
    const nodeRunner = new LocalStates(
      { nodes: model.nodes, protocol, bounds },
      { ...made, fresh: () => modelProgram(odd.secretive, { counter: 'Secretive' }).start({} as never) },
    );
    const found = exploreModel(model, counter, nodeRunner);
    expect(because(found)).toContain('onRequest of c leaves a different value in the field `last` (');
    expect(found.violated).toEqual([]); // they were violated in states that may not exist
  });

  test('memory that runs out', () => {
    const inner = nodeRunnerOf(one, counter);
    let asked = 0;
    const full: NodeRunner = {
      answer: (questions) => {
        if (++asked > 1) throw new RangeError('Array buffer allocation failed');
        return inner.answer(questions);
      },
      audit: (history) => inner.audit(history),
    };
    expect(because(exploreModel(one, counter, full))).toBe('Memory ran out after 1 states, at depth 0.');
  });
});

/**
 * A model check never passes a rule that it has not judged on the schedules that it covers, although many of them never
 * come to rest: they cycle, are pruned, or end at an exception after another rule's violation.
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json, NodeId } from '#contract';
import { linearizableRegister, registerClients } from '#course';
import { about } from '#dev/model-checking/about';
import { exploreReference, nodeRunnerOf } from '#dev/model-checking/explored';
import { bounds, modelCheckOf } from '#dev/model-checking/explored-run';
import { before, nodes, type Part, program } from '#dev/model-checking/parts';
import type { SmallProgram } from '#dev/model-checking/small-worlds';
import { type AnyProperty, type Fold, property } from '../../../engine/checkers/property.ts';
import type { Prune, WorldModel } from '../../../engine/model-checker/model.ts';
import { Violation } from '../../../engine/trace/violation.ts';
import { passed } from '../verdict.ts';
import { judgeModelCheck } from './judge-model-check.ts';

const origin = { lab: '', suiteHash: '', sourceHash: '', program: '', manifest: { id: '', parts: [] } };
const judged = (model: WorldModel, it: SmallProgram) =>
  judgeModelCheck({ test: modelCheckOf(it, model), bounds }, nodeRunnerOf(model, it), origin, () => {});

// One rule, "nobody says `hello` twice", in each form that a rule can take.
const counting: Fold<number> = {
  initial: () => 0,
  on: { output: (count, { value }) => Math.min(2, count + Number(value === 'hello')) },
};
const wrong = (count: number) => (count === 2 ? new Violation({ facts: [0] }, 'hello again') : undefined);
const invariant = { ...about('once'), ...counting, kind: 'always', goal: 'anything', exercised: () => true } as const;
const atOnce = property<number>({
  ...invariant,
  on: { output: (count, { value }) => (value === 'hello' ? (wrong(count + 1) ?? 1) : count) },
});
const onPrefixes = property<number>({ ...invariant, atEnd: wrong, judgesPrefixes: true });
const atTheEnd = property<number>({ ...invariant, atEnd: wrong });
const eventually = property<number>({ ...about('once'), ...counting, kind: 'eventually', missing: wrong });

/** Unlike the others, it can be wrong and then right again. */
const evenHellos: Fold<number> = {
  initial: () => 0,
  on: { output: (parity, { value }) => (parity + Number(value === 'hello')) % 2 },
};
const odd = (parity: number) => (parity === 1 ? new Violation({ facts: [0] }, 'an odd number of hellos') : undefined);
const evenAtTheEnd = property<number>({ ...invariant, ...evenHellos, atEnd: odd });
const eventuallyEven = property<number>({ ...about('once'), ...evenHellos, kind: 'eventually', missing: odd });

const atMostTimeouts = (most: number): Prune<number> => ({
  initial: () => 0,
  on: { timer: (count) => count + 1 },
  when: (count) => count > most,
});

type Handler = NonNullable<Part['start']>;
const flip: Handler = (node) => {
  node.stored = !node.stored;
};
const requests = [{ at: 0, node: 'a', request: 'ask' }];

test('generated programs, against the reference search with the rule judged at once', () => {
  const effect = fc.constantFrom<Handler>(
    (node) => node.send('b', 'ping'),
    (node) => node.broadcast('ping'),
    (node) => node.setTimer('t', 1),
    (node) => node.cancelTimer('t'),
    (node) => node.output('hello'),
    (node) => node.stored && node.output('hello'),
    flip,
    (node) => {
      flip(node);
      node.setTimer('t', 1);
    },
    (node) => {
      node.output('y'); // violates the other rule, so the exception that follows ends only this path
      node.broadcast('poison');
    },
  );
  const handler = fc.array(effect, { maxLength: 3 }).map(
    (effects): Handler =>
      (node) => {
        for (const it of effects) it(node);
      },
  );
  const role = fc.record({ request: handler, ping: handler, timer: handler }).map(
    ({ ping, ...rest }): Part => ({
      ...rest,
      message(node, message) {
        if (message === 'poison') throw new Error('poisoned');
        ping(node);
      },
    }),
  );
  const world = fc.record(
    {
      network: fc.constantFrom('set', 'multiset', 'fifo'),
      prunes: fc.constantFrom([], [], [atMostTimeouts(1)]),
      crashes: fc.constant({ most: 1, among: ['b'] }),
    },
    { requiredKeys: ['network', 'prunes'] },
  );
  const STATES = 150;
  const seen = new Set<string>();
  fc.assert(
    fc.property(role, role, world, (a, b, changes) => {
      const it = program({ a, b });
      const other = before('x', 'y');
      const modelOf = (rule: AnyProperty): WorldModel => ({
        nodes: nodes('a', 'b'),
        requests,
        properties: [rule, other],
        ...changes,
      });
      const reference = exploreReference(modelOf(atOnce), it, STATES);
      fc.pre(reference.states < STATES);
      const isWrong = reference.violated.has(atOnce);
      for (const [form, rule] of Object.entries({ onPrefixes, atTheEnd, eventually })) {
        const { ruleVerdicts, failures, explored } = judged({ ...modelOf(rule), bounds: { states: 20 * STATES } }, it);
        const found = ruleVerdicts.get('once');
        const outcome = found?.why ?? found?.verdict;
        seen.add(`${form} ${outcome}`);
        // Liveness is not established if every schedule is cut off.
        if (!isWrong) expect(rule === eventually ? ['passed', 'never-happened'] : ['passed']).toContain(outcome);
        else if (rule === onPrefixes) expect(outcome).toBe('violated');
        else expect(['violated', 'undecided', 'other-rule-violated', 'bound']).toContain(outcome);
        if (outcome === 'undecided') expect(explored.exhausted).toBe(false);
        expect(failures[0]?.shown?.counterexample.property).toBe(failures[0]?.id);
      }
      // Both judge where a run ends, so liveness must not pass on a schedule that keeps the invariant from passing.
      const [asInvariant, asLiveness] = [evenAtTheEnd, eventuallyEven].map(
        (rule) => judged({ ...modelOf(rule), bounds: { states: 20 * STATES } }, it).ruleVerdicts.get('once')?.verdict,
      );
      if (asLiveness === 'passed') expect(asInvariant).toBe('passed');
    }),
    { numRuns: 300 },
  );
  for (const form of ['onPrefixes', 'atTheEnd', 'eventually'])
    expect([...seen]).toEqual(expect.arrayContaining([`${form} passed`, `${form} violated`]));
  expect([...seen]).toEqual(expect.arrayContaining(['atTheEnd undecided', 'eventually undecided']));
});

describe('a program that comes to rest on some schedules, and is wrong only on the others', () => {
  // If `a` is asked before its timer fires, all is well.
  const a: Part = {
    start: (node) => node.setTimer('t', 1),
    request: (node) => node.storage.get('late') ?? node.cancelTimer('t'),
    timer(node) {
      node.storage.set('late', true);
      node.output('hello');
      node.setTimer('t', 1);
      flip(node);
    },
  };
  const cycling: WorldModel = { nodes: nodes('a'), network: 'fifo', requests, properties: [] };
  const pruned: WorldModel = { ...cycling, prunes: [atMostTimeouts(1)] };

  test.each<[string, WorldModel, AnyProperty, string]>([
    ['a rule for any prefix, on a cycle', cycling, onPrefixes, 'hello again'],
    ['a rule for any prefix, in the step that is pruned', pruned, onPrefixes, 'hello again'],
    ['a rule for any prefix, before a bound', { ...cycling, bounds: { depth: 2 } }, onPrefixes, 'hello again'],
    ['a rule for the end, on a cycle', cycling, atTheEnd, 'never come to rest'],
    ['a rule for the end, on a pruned path', pruned, atTheEnd, 'cut some schedules short'],
    ['liveness, on a cycle', cycling, eventually, 'hello again'],
    ['liveness, on a pruned path', pruned, eventually, 'cut some schedules short'],
  ])('%s', (_, model, rule, words) => {
    const { ruleVerdicts } = judged({ ...model, properties: [rule] }, program({ a }));
    expect(ruleVerdicts.get('once')?.because).toContain(words);
  });

  test('a rule that is undecided leaves the others established', () => {
    const other = { ...atOnce, id: 'other', on: {} };
    const { ruleVerdicts, failures } = judged({ ...cycling, properties: [atTheEnd, other] }, program({ a }));
    expect([ruleVerdicts.get('once')?.why, ruleVerdicts.get('other'), failures]).toEqual(['undecided', passed, []]);
  });

  test('a rule that is undecided does not hide the violation of another on the same cycle', () => {
    const properties = [atTheEnd, { ...eventually, id: 'live' }];
    const { ruleVerdicts, failures } = judged({ ...cycling, properties }, program({ a }));
    expect([ruleVerdicts.get('once')?.why, ruleVerdicts.get('live')?.verdict]).toEqual(['undecided', 'violated']);
    expect(failures[0]?.shown?.counterexample.property).toBe('live');
  });

  test.each([onPrefixes, atTheEnd])('a history that cannot be decided establishes nothing: %#', (rule) => {
    const atEnd = (count: number) => (count === 1 ? ({ kind: 'ran-out', because: 'Too long.' } as const) : undefined);
    const once = program({ a: { request: (node) => node.output('hello') } });
    const { ruleVerdicts } = judged({ ...cycling, properties: [{ ...rule, atEnd } as AnyProperty] }, once);
    expect(ruleVerdicts.get('once')).toEqual({ verdict: 'not-established', why: 'undecided', because: 'Too long.' });
  });

  test('a state in which a handler throws after a violation is not at rest', () => {
    const request: Handler = (node) => {
      node.output('y');
      node.output('hello');
      node.output('hello');
      node.setTimer('t', 1);
    };
    const timer = () => {
      throw new Error('broken');
    };
    const model = { ...cycling, properties: [before('x', 'y'), atTheEnd] };
    expect(judged(model, program({ a: { request, timer } })).ruleVerdicts.get('once')?.why).toBe('undecided');
  });
});

test('liveness does not pass if a fair cycle keeps undoing its goal', () => {
  const endsWithNew = property<Json>({
    ...about('converges'),
    kind: 'eventually',
    initial: () => null,
    on: { output: (_, { value }) => value },
    missing: (last) => (last === 'new' ? undefined : new Violation({ facts: [0] }, 'b is behind')),
  });
  const a: Part = {
    request(node) {
      node.send('b', 'old');
      node.send('b', 'new');
    },
  };
  const verdictOn = (network: WorldModel['network'], b: Part) =>
    judged(
      { nodes: nodes('a', 'b'), network, requests, properties: [endsWithNew] },
      program({ a, b }),
    ).ruleVerdicts.get('converges');
  const takesAny: Part = { message: (node, message) => node.output(message) };
  const takesNew: Part = { message: (node, message) => message === 'new' && node.output(message) };
  expect(verdictOn('multiset', takesAny)?.verdict).toBe('violated');
  expect(verdictOn('set', takesAny)?.why).toBe('undecided');
  expect(verdictOn('set', takesNew)).toEqual(passed);
});

describe('chain replication, where duplicates of old updates can change the tail forever', () => {
  type Update = { readonly seq: number; readonly value: number | null };
  type Message = Update | { readonly acknowledged: number };
  type Request = { readonly type: string; readonly id: string; readonly value: number };
  const chain = (takesOldUpdates: boolean): SmallProgram => ({
    roles: { head: 'Replica', tail: 'Replica' },
    make: (Node) => ({
      Replica: class extends Node<Message, Request, Json> {
        latest: Update = { seq: 0, value: null };
        ids: string[] = [];

        override onRequest({ type, id, value }: Request) {
          if (type === 'read') return this.output({ type: 'done', id, value: this.latest.value });
          this.latest = { seq: this.latest.seq + 1, value };
          this.ids = [id];
          this.send('tail', this.latest);
        }

        override onMessage(_from: NodeId, message: Message) {
          if ('seq' in message) {
            if (takesOldUpdates || message.seq > this.latest.seq) this.latest = message;
            this.send('head', { acknowledged: this.latest.seq });
          } else if (message.acknowledged === this.latest.seq) {
            for (const id of this.ids.splice(0)) this.output({ type: 'done', id, value: null });
          }
        }
      },
    }),
  });
  const write = { type: 'write', node: 'head' } as const;
  const read = { type: 'read', node: 'tail' } as const;
  const model: WorldModel = {
    nodes: nodes('head', 'tail'),
    network: 'set',
    workload: registerClients([[write, write, read], [read]]),
    properties: [linearizableRegister(about('linearizable'))],
  };

  test('the correct program passes', () => {
    const { ruleVerdicts, explored } = judged(model, chain(false));
    expect([ruleVerdicts.get('linearizable'), explored.exhausted]).toEqual([passed, true]);
  });

  test('the wrong one is shown its stale read', () => {
    const { ruleVerdicts, failures } = judged(model, chain(true));
    expect(ruleVerdicts.get('linearizable')?.verdict).toBe('violated');
    expect(failures[0]?.shown?.counterexample).toMatchObject({
      property: 'linearizable',
      because: expect.stringMatching(/No order explains/),
    });
  });
});

/**
 * Every simulated run of a small program is among the model checker's runs. The two implement timers, storage and the
 * network separately, and in AnySystem 0.3.0 they disagree about a timer that is set again.
 *
 * There is one exception, which `ExploredNetwork` explains: an event that overtakes a node's message to itself.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { about } from '#dev/model-checking/about';
import { exploreModel } from '#dev/model-checking/explored';
import { type Part, program } from '#dev/model-checking/parts';
import { type Fold, property } from '../checkers/property.ts';
import type { NetworkPlan } from '../simulator/plan.ts';
import { simulate } from '../simulator/simulate.fixture.ts';
import type { ExploredNetwork, WorldModel } from './model.ts';

const ids = ['a', 'b'];
const nodes = ids.map((id) => ({ id, role: 'node' }));
const requests = ids.map((node) => ({ at: 2, node, request: null }));

const OVERTAKEN = 'overtaken';

type Action =
  | { readonly kind: 'send'; readonly to: string }
  | { readonly kind: 'set'; readonly name: string; readonly ms: number }
  | { readonly kind: 'cancel'; readonly name: string }
  | { readonly kind: 'write'; readonly lazy: boolean };

/** In each boot, the nth handler outputs what it sees and performs the nth list of actions. */
function programOf(lists: readonly (readonly Action[])[]) {
  const handle = (node: Parameters<NonNullable<Part['start']>>[0], event: Json) => {
    node.stored ??= { handled: 0, toSelf: 0 };
    const counts = node.stored as { handled: number; toSelf: number };
    const nth = counts.handled++;
    if ((event as { from?: string }).from === node.self) counts.toSelf--;
    else if (counts.toSelf > 0) node.output(OVERTAKEN);
    node.output(JSON.stringify([event, node.storage.get('key') ?? null]));
    for (const [place, action] of (lists[nth] ?? []).entries()) {
      const name = `${node.self} ${nth} ${place}`;
      if (action.kind === 'send' && action.to === node.self) counts.toSelf++;
      if (action.kind === 'send') node.send(action.to, { type: 'word', from: node.self, name });
      else if (action.kind === 'set') node.setTimer(action.name, action.ms);
      else if (action.kind === 'cancel') node.cancelTimer(action.name);
      else node.storage.set('key', name, { lazy: action.lazy });
    }
  };
  return program({
    node: {
      start: (node) => handle(node, 'start'),
      request: (node) => handle(node, 'request'),
      message: handle,
      timer: handle,
    },
  });
}

/** Whether the model checker finds a run in which each node has exactly these outputs. */
function isChecked(
  lists: Action[][],
  model: Pick<WorldModel, 'network' | 'timers' | 'crashes'>,
  outputs: Json[][],
): boolean {
  // How many outputs of each node have matched, or -1 after one that did not.
  const matched: Fold<number[]> = {
    initial: () => ids.map(() => 0),
    on: {
      output(counts, { node, value }) {
        const place = ids.indexOf(node);
        const count = counts[place]!;
        return counts.with(place, outputs[place]![count] === value ? count + 1 : -1);
      },
    },
  };
  const sameRun = property<number[]>({
    ...about('same-run'),
    ...matched,
    kind: 'sometimes',
    reached: (counts) => counts.every((count, place) => count === outputs[place]!.length),
  });
  const prunes = [{ ...matched, when: (counts: number[]) => counts.includes(-1) }];
  const { reached } = exploreModel({ ...model, nodes, requests, properties: [sameRun], prunes }, programOf(lists));
  return [...reached].includes(sameRun);
}

const node = fc.constantFrom(...ids);
const name = fc.constantFrom('x', 'y');
const action = fc.oneof(
  fc.record({ kind: fc.constant('send'), to: node }),
  fc.record({ kind: fc.constant('set'), name, ms: fc.constantFrom(1, 3, 20) }),
  fc.record({ kind: fc.constant('cancel'), name }),
  fc.record({ kind: fc.constant('write'), lazy: fc.boolean() }),
);
const programs = fc.array(fc.array(action, { minLength: 1, maxLength: 3 }), { minLength: 2, maxLength: 4 });
const crash = fc.record(
  {
    kind: fc.constant('crash'),
    node,
    at: fc.integer({ min: 3, max: 8 }),
    restartAfter: fc.constantFrom(1, 10),
    u: fc.constantFrom(0, 0.3, 0.6, 0.9),
  },
  { requiredKeys: ['kind', 'node', 'at', 'restartAfter'] },
);

const loss = { chance: 0.2, then: { kind: 'drop' } } as const;
const duplication = { chance: 0.3, then: { kind: 'duplicate', copies: 1, spread: [0, 5] } } as const;

test.each<[ExploredNetwork, NetworkPlan]>([
  ['fifo', { delay: [1, 6], fifo: true }],
  ['multiset', { delay: [1, 6], filters: [loss] }],
  ['set', { delay: [1, 6], filters: [loss, duplication] }],
])('on a %s network', (explored, network) => {
  const timers = fc.constantFrom('any', 'ordered');
  fc.assert(
    fc.property(programs, fc.array(crash, { maxLength: 1 }), timers, fc.nat(), (lists, faults, timers, seed) => {
      const run = simulate(programOf(lists), { nodes, requests, network, faults, until: 300 }, seed);
      fc.pre(run.every(({ value }) => value !== OVERTAKEN));
      const outputs = ids.map((id) => run.filter(({ node }) => node === id).map(({ value }) => value));
      const model = { network: explored, timers, ...(faults.length > 0 && { crashes: { most: 1 } }) };
      expect(isChecked(lists, model, outputs), JSON.stringify(outputs)).toBe(true);
    }),
    { numRuns: 200 },
  );
});

test('the model checker does not invent runs: a timer that is set twice fires once, and a cancelled one never', () => {
  const set: Action = { kind: 'set', name: 'x', ms: 1 };
  const fires = (times: number, ...actions: Action[]) => {
    const start = '["start",null]';
    return isChecked([actions], { network: 'set' }, [[start, ...Array(times).fill('["x",null]')], [start]]);
  };
  expect(fires(1, set, set)).toBe(true);
  expect(fires(2, set, set)).toBe(false);
  expect(fires(1, set, set, { kind: 'cancel', name: 'x' })).toBe(false);
});

test('timers of equal length can fire in either order, even if two handlers set them', () => {
  const lists = ['x', 'y'].map((name): Action[] => [{ kind: 'set', name, ms: 1 }]);
  const outputs = ['start', 'request', 'y', 'x'].map((event) => JSON.stringify([event, null]));
  expect(isChecked(lists, { network: 'set', timers: 'ordered' }, [outputs, outputs])).toBe(true);
});

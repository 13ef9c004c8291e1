import { describe, expect, it } from 'vitest';
import { type AnyProperty, contextOf } from '../../engine/checkers/property.ts';
import type { FactKind } from '../../engine/trace/facts.ts';
import { Violation } from '../../engine/trace/violation.ts';
import { nodeRule, type Tracker } from './node-rule.ts';

const rule = { id: 'r', class: 'safety', rule: 'A rule.', source: 'here', cause: 'A cause.', goal: 'a goal' } as const;

const ids = ['a', 'played', 'b'];

/** Shows the rule facts such as `'send a'`. Returns the first violation, or else whether the goal is reached. */
function judge(property: AnyProperty, ...facts: `${FactKind} ${string}`[]): Violation | boolean {
  const state = property.initial(contextOf(ids.map((id) => ({ id }))));
  for (const [ref, fact] of facts.entries()) {
    const [kind, node] = fact.split(' ');
    const next = property.on[kind as FactKind]?.(state, { node, nodeIndex: ids.indexOf(node ?? ''), ref } as never);
    if (next instanceof Violation) return next;
  }
  return 'exercised' in property && property.exercised(state);
}

const counts: Tracker<{ before: number; after: number }> = {
  watches: (node) => node !== 'played',
  initial: () => ({ before: 0, after: 0 }),
  before: { send: (_, known) => void known.before++ },
  after: { send: (_, known) => void known.after++ },
};

describe('nodeRule', () => {
  it('judges each node by what it knows about that node', () => {
    const sendsOnce = nodeRule({
      ...rule,
      perNode: () => ({ sends: 0 }),
      on: { send: ({ ref }, known) => ++known.sends === 1 || new Violation({ facts: [ref] }, 'It sends twice.') },
    });
    expect(judge(sendsOnce)).toBe(false);
    expect(judge(sendsOnce, 'send a', 'send b')).toBe(true);
    expect(judge(sendsOnce, 'send a', 'send b', 'crash a', 'send a')).toMatchObject({ first: 3 });
  });

  it("calls a tracker around the rule's own function, and only for the nodes that it watches", () => {
    const seen: string[] = [];
    const note = (name: string) => (_: unknown, known: { before: number; after: number }) =>
      void seen.push(`${name} ${known.before} ${known.after}`);
    const tracked = nodeRule({
      ...rule,
      perNode: counts,
      on: { send: note('on') },
      onceTracked: { send: note('once') },
    });
    judge(tracked, 'send played', 'send a');
    expect(seen).toEqual(['on 1 0', 'once 1 1']);
  });

  it('knows the same about a node in its handlers as in its other facts', () => {
    const seen: string[] = [];
    const notes = nodeRule({
      ...rule,
      perNode: counts,
      memory: (node) => node,
      on: { handled: (_, { memory, after }) => void seen.push(`${memory} ${after}`) },
    });
    judge(notes, 'send b', 'handled a', 'handled played', 'handled b', 'crash b', 'handled b');
    expect(seen).toEqual(['a 0', 'b 1', 'b 1']);
  });

  it('resets the memory of a node that crashes, and keeps everything else', () => {
    const seen: number[][] = [];
    const remembers = nodeRule({
      ...rule,
      perNode: counts,
      memory: () => 0,
      shared: () => ({ sends: 0 }),
      on: {
        send(_, known, shared) {
          known.memory++;
          shared.sends++;
        },
        crash: (_, { memory, after }, { sends }) => void seen.push([memory, after, sends]),
      },
    });
    judge(remembers, 'send a', 'send b', 'crash a', 'crash a', 'crash b');
    expect(seen).toEqual([
      [1, 1, 2],
      [0, 1, 2],
      [1, 1, 2],
    ]);
  });
});

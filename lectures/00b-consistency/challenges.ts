import { type FactTest, type NodeId, property, Violation } from '#course';
import type { ChapterChallenge } from '#figure';
import type { Done } from './registers.ts';
import { stage } from './stage.ts';

/** `late`: the replicas whose read began after `sawWrite` had returned the new value. */
const neverGoesBack = property<{ sawWrite: NodeId | null; late: NodeId[] }>({
  kind: 'always',
  id: 'never-goes-back',
  class: 'safety',
  rule: 'Once a read has returned the new value, no later read returns the old one.',
  source: '',
  cause: 'The replicas apply the write at different moments.',
  lecture: 'consistency-models',
  goal: 'a read returns the new value',
  exercised: ({ sawWrite }) => sawWrite !== null,
  initial: () => ({ sawWrite: null, late: [] }),
  on: {
    request: ({ sawWrite, late }, { node }) => ({ sawWrite, late: sawWrite === null ? late : [...late, node] }),
    output({ sawWrite, late }, { node, value, ref }) {
      const done = value as Done; // these nodes output nothing else
      if (node !== 'c' && done.value === 7) return { sawWrite: node, late };
      if (!late.includes(node) || done.value !== 0) return { sawWrite, late };
      return new Violation(
        { facts: [ref] },
        `Replica ${sawWrite} returned x = 7, and then replica ${node} returned x = 0.`,
      );
    },
  },
});

const returns = (replica: NodeId, x: number): FactTest => ({
  output: ({ node, value }) => node === replica && (value as Done).value === x, // as above
});

export const challenges: ChapterChallenge[] = [
  {
    id: 'write-all',
    title: 'Break a store that waits for every replica',
    twist: 'A write waits for every replica, but a read does not wait for the write.',
    difficulty: 1,
    objective: 'Make one read return the new value, and a later read the old one.',
    task:
      'The replicas a and b each have a copy of x, and answer reads from it. The client c writes 7 to x through the ' +
      'server s, which passes the write on to both, and replies only when both have applied it.',
    hints: [
      'Once both replicas have the write, it is too late.',
      'Let the write reach a but not b. Then read at a, and then at b.',
    ],
    limits: 'one write, and one read at each replica',
    headline: 'A later read returns the older value',
    moral:
      'The replicas applied the write at different moments, so readers saw x go back in time. That could not happen ' +
      'with a single copy. A store that always behaves like one is called linearizable.',
    fix:
      'Send all reads to one copy, or let a replica delay its reads until it knows that every replica has its latest ' +
      'value.',
    repair: {
      runsOn: 'a and b',
      question: 'Each replica answered from its own copy, and the two copies differed. Who could answer instead?',
      reference: 'this.askServer(read);',
      stillWorks: [
        { what: 'reads at a and b can return the old value', facts: [returns('a', 0), returns('b', 0)] },
        { what: 'reads at a and b can return the new value', facts: [returns('a', 7), returns('b', 7)] },
      ],
    },
    roles: { client: 'Client', server: 'Server', replica: 'Replica' },
    nodes: [
      { id: 'c', role: 'client' },
      { id: 's', role: 'server' },
      { id: 'a', role: 'replica' },
      { id: 'b', role: 'replica' },
    ],
    network: 'fifo',
    stage,
    requests: [
      { at: 0, node: 'c', request: { type: 'write', id: 'c1', key: 'x', value: 7 } },
      { at: 0, node: 'a', request: { type: 'read', id: 'a1', key: 'x' } },
      { at: 0, node: 'b', request: { type: 'read', id: 'b1', key: 'x' } },
    ],
    goal: neverGoesBack,
    layout: { columns: [['c'], ['s'], ['a', 'b']] },
    hiddenFields: ['id'],
  },
];

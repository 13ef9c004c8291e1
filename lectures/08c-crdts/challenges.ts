import type { FactTest } from '#course';
import type { ChapterChallenge } from '#figure';
import { strongConvergence } from './rules.ts';
import { stage } from './stage.ts';

const holds = (replica: string, set: string): FactTest => ({
  status: ({ node, after }) => node === replica && (after as { value: string }).value === set, // see `sets.ts`
});

const add = (at: number) => ({ at, node: 'a', request: { type: 'add', value: 'x' } });
const remove = (at: number) => ({ at, node: 'b', request: { type: 'remove', value: 'x' } });

export const challenges: ChapterChallenge[] = [
  {
    id: 'fifo-is-not-enough',
    title: 'Make a set diverge',
    twist: 'A removal can arrive before the addition that it undoes.',
    difficulty: 2,
    objective: 'Make two replicas disagree about x after both have applied the addition and the removal.',
    task:
      'Three replicas each keep a copy of a set. Replica a can add x, which gives it a unique tag. Replica b can ' +
      'remove x, which removes the tags that b has seen. Each sends its change to the others, which apply it as soon ' +
      'as it arrives.',
    hints: [
      'What does a removal do at a replica that has not seen the tag yet?',
      'Let the addition reach b, and remove x there. Then deliver the removal to c before the addition.',
    ],
    limits: 'one addition at a, and one removal at b',
    headline: 'The same updates, but different sets',
    moral:
      'The removal reached c first and found nothing to remove, so x stays there. Each link kept its messages in ' +
      'order, but these two came from different senders.',
    fix:
      'Use causal delivery: a replica holds a change back until it has applied ' +
      'everything that the sender had applied. Or let it remember the removed tags, which are then called tombstones.',
    repair: {
      runsOn: 'every replica',
      question: 'c added a tag that it had already been told to remove. When should a replica ignore an addition?',
      reference: 'if (!this.removed.has(tag))\n  super.add(value, tag);',
      stillWorks: [
        {
          what: 'x can appear at c, be removed, and be added again',
          requests: [add(1), remove(2), add(3)],
          facts: [holds('c', '{x}'), holds('c', '{}'), holds('c', '{x}')],
        },
      ],
    },
    roles: { replica: 'Replica' },
    nodes: ['a', 'b', 'c'].map((id) => ({ id, role: 'replica' })),
    network: 'fifo',
    stage,
    requests: [add(1), remove(2)],
    goal: strongConvergence,
  },
];

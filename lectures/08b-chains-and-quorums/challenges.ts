/** The challenge of chapter 08b: why a write of ABD needs its first phase. */
import { type FactTest, type Json, property, type Ref, Violation } from '#course';
import type { ChapterChallenge, NodeId } from '#figure';
import { write } from './register.ts';
import { stage } from './stage.ts';

const servers = ['a', 'b', 'c'];

type Progress = {
  acknowledged: Json[];
  /** The value of the write that finished before the other began. */
  earlier: Json;
  held: { [server: NodeId]: Json };
};

// Every output and every status of these servers has a value.
const valueIn = (it: Json | undefined) => (it as { value: Json }).value;

function judge(progress: Progress, ref: Ref): Progress | Violation {
  const { acknowledged, earlier, held } = progress;
  const isLost = earlier !== null && acknowledged.length === 2 && servers.every((id) => held[id] === earlier);
  return isLost
    ? new Violation({ facts: [ref] }, `Every server holds ${earlier}, although a later write has finished.`)
    : progress;
}

const laterWriteKept = property<Progress>({
  kind: 'always',
  id: 'later-write-kept',
  rule: 'A write is not replaced by one that finished before it began.',
  class: 'safety',
  source: 'Herlihy & Wing 1990',
  cause: 'The later write got the lower tag.',
  lecture: 'the-abd-register',
  goal: 'a write begins after another has finished',
  exercised: ({ earlier }) => earlier !== null,
  initial: () => ({ acknowledged: [], earlier: null, held: {} }),
  on: {
    request: (progress) => ({ ...progress, earlier: progress.acknowledged[0] ?? null }),
    output: (progress, { value, ref }) =>
      judge({ ...progress, acknowledged: [...progress.acknowledged, valueIn(value)] }, ref),
    status: (progress, { node, after, ref }) =>
      judge({ ...progress, held: { ...progress.held, [node]: valueIn(after) } }, ref),
  },
});

const finishes = (writer: NodeId): FactTest => ({ output: ({ node }) => node === writer });

export const challenges: ChapterChallenge[] = [
  {
    id: 'earlier-write-wins',
    title: 'Make the earlier write win',
    twist: 'A writer picks its tag without asking the others.',
    difficulty: 3,
    objective: 'Finish one write, then begin and finish the other, and leave all three servers with the earlier value.',
    task:
      'Server a can write 7, and c can write 8. A write finishes once two of the three servers have acknowledged it. ' +
      'Each server keeps the value with the highest tag: a counter, with the writer’s name to break ties. These ' +
      'writers just add 1 to the counter of their own tag, without first asking the others for theirs.',
    hints: [
      'A write can finish without the other writer hearing of it. Whose tag is higher if the counters are equal?',
      'Finish c’s write with the help of b alone. Then begin and finish a’s write, and let c’s value reach a.',
    ],
    limits: 'each write once, and no crashes or duplicates',
    headline: 'The earlier write has won',
    moral:
      'The later writer had not heard of the earlier write, and chose a lower tag. A majority acknowledged its ' +
      'write, but no read will return it.',
    fix:
      'A writer first asks a majority for their tags, and chooses a higher one, as in the ABD algorithm. Every ' +
      'majority includes a server that acknowledged the earlier write.',
    repair: {
      runsOn: 'a and c',
      question: 'The later writer built on its own copy, which was out of date. What must it do before it stores?',
      reference: 'this.askFirst(write);',
      stillWorks: [
        { what: 'a’s write can finish, and then c’s', facts: [finishes('a'), finishes('c')] },
        { what: 'c’s write can finish, and then a’s', facts: [finishes('c'), finishes('a')] },
      ],
    },
    roles: { server: 'Server' },
    nodes: servers.map((id) => ({ id, role: 'server' })),
    network: 'multiset',
    stage,
    requests: [
      { at: 0, node: 'a', request: write(7) },
      { at: 0, node: 'c', request: write(8) },
    ],
    goal: laterWriteKept,
  },
];

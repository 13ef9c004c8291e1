import type { FactTest } from '#course';
import type { ChapterChallenge } from '#figure';
import { noStaleRead } from './safety.ts';
import { stage } from './stage.ts';

const answers = (client: string): FactTest => ({
  output: ({ value }) => (value as { client?: string }).client === client, // every output is an object
});

export const challenges: ChapterChallenge[] = [
  {
    id: 'late-confirmation',
    title: 'Confirm a stale read',
    twist: 'The leader takes an old reply as proof that it still leads.',
    difficulty: 4,
    objective: 'Make s1 answer “old” to a read that begins after s2 has acknowledged the write of “new”.',
    task:
      's1 leads three Raft servers, and the value is “old”. Before it answers a read, it sends the others a ' +
      'heartbeat (an append) to confirm that it still leads, but it takes any successful reply as the confirmation. ' +
      'The link between s1 and s2 is cut. s2 can time out, which starts an election, and then write “new”.',
    hints: [
      'Once s3 has voted for s2, it rejects s1’s heartbeats. What can you make it send before that?',
      'Use the first read to get a reply from s3, and hold that reply back.',
      'Elect s2, and finish its write. Then start the second read, and deliver the old reply.',
    ],
    limits: 'two reads at s1, and one election and one write at s2',
    headline: 'A read returns a stale value',
    moral:
      's1 confirmed the second read with a reply to the first. A reply shows that its sender followed the leader ' +
      'when it was sent, not when it arrives.',
    fix:
      'The leader numbers its rounds of heartbeats, and replies carry that number. Only a round that began after a ' +
      'read arrived can confirm that read.',
    repair: {
      runsOn: 'the leader',
      question: 'A reply from round 1 confirmed a read that arrived in round 2. Which reads can a reply vouch for?',
      reference: 'if (round >= read.round)\n  this.answer(read);',
      stillWorks: [{ what: 's1 can answer both reads', facts: [answers('ann'), answers('cy')] }],
    },
    roles: { server: 'Server' },
    nodes: ['s1', 's2', 's3'].map((id) => ({ id, role: 'server' })),
    network: 'multiset',
    stage,
    partition: [['s1'], ['s2']],
    requests: [
      { at: 0, node: 's1', request: { type: 'read', client: 'ann' } },
      { at: 1, node: 's1', request: { type: 'read', client: 'cy' } },
      { at: 0, node: 's2', request: { type: 'timeout' } },
      { at: 1, node: 's2', request: { type: 'write', value: 'new' } },
    ],
    goal: noStaleRead,
  },
];

import type { ChapterChallenge } from '#figure';
import { Branch } from './bank.ts';
import { noMoneyCreated, totalOrder } from './rules.ts';
import { Sequenced } from './sequencer.ts';
import { bankStage, sequencerStage } from './stage.ts';

export const challenges: ChapterChallenge[] = [
  {
    id: 'two-sequencers',
    title: 'Break total order without a crash',
    twist: 'A new sequencer takes over without waiting for anyone.',
    difficulty: 2,
    objective: 'Make one process deliver x first, and another deliver y first.',
    task:
      'All processes should deliver broadcasts to their applications in the same order, so one of them, the ' +
      'sequencer p1, numbers them. p3 can broadcast x. p2 can take over as the sequencer, which it announces without ' +
      'waiting for a reply, and then broadcast y.',
    hints: [
      'When does p1 find out that it is no longer the sequencer?',
      'Let p2 take over and broadcast y. Get p3’s x to p1 before either of them hears from p2.',
    ],
    limits: 'one handover, two broadcasts, and no reordering on a link',
    headline: 'Two different orders of delivery',
    moral:
      'The old sequencer was still running, so two processes handed out position 1. A sequencer that seems to have ' +
      'crashed may only be slow.',
    fix:
      'A handover must stop the old sequencer from getting anything more delivered, and settle what it has already ' +
      'ordered. That takes consensus, such as Paxos or Raft.',
    whyNoRepair: 'The flaw is in the design: a safe handover needs a protocol of its own.',
    roles: { process: Sequenced },
    stage: sequencerStage,
    nodes: ['p1', 'p2', 'p3'].map((id) => ({ id, role: 'process' })),
    network: 'fifo',
    requests: [
      { at: 0, node: 'p3', request: { type: 'broadcast', id: 'x' } },
      { at: 0, node: 'p2', request: { type: 'takeOver' } },
      { at: 1, node: 'p2', request: { type: 'broadcast', id: 'y' } },
    ],
    goal: totalOrder,
  },
  {
    id: 'count-twice',
    title: 'Make the bank look richer',
    twist: 'The snapshot is correct, but only if no message overtakes another.',
    difficulty: 3,
    objective: 'Make a snapshot show more than the 200 that the bank really has.',
    task:
      'Two branches have 100 each. p1 pays 10 to p2 and then starts a snapshot, and p2 pays 20 to p1. A branch saves ' +
      'its balance and sends a marker when it starts the snapshot or first gets a marker. It then also records ' +
      'incoming payments until it has the other’s marker. This is the Chandy–Lamport algorithm, but you can deliver ' +
      'messages in any order.',
    hints: [
      'The 20 must be part of the balance that p2 saves, and p1 must record it too. When does p1 stop recording?',
      'Let p2 pay after it has received p1’s marker. Deliver that payment before p2’s own marker.',
    ],
    limits: 'one payment from each branch, one snapshot, and no duplicated messages',
    headline: 'The snapshot shows too much money',
    moral:
      'p2’s payment overtook its marker, so the 20 was counted twice: in p2’s balance, and as money on its way. A ' +
      'marker separates earlier messages from later ones only if none can change places with it.',
    fix: 'Use links that keep messages in order, as TCP does. The algorithm assumes them.',
    whyNoRepair: 'The program is correct, but you gave it a network that it was not designed for.',
    roles: { branch: Branch },
    stage: bankStage,
    nodes: ['p1', 'p2'].map((id) => ({ id, role: 'branch' })),
    network: 'multiset',
    requests: [
      { at: 0, node: 'p1', request: { type: 'pay', to: 'p2', amount: 10 } },
      { at: 1, node: 'p1', request: { type: 'snapshot' } },
      { at: 0, node: 'p2', request: { type: 'pay', to: 'p1', amount: 20 } },
    ],
    goal: noMoneyCreated,
  },
];

import type { Milestone } from '#course';
import type { ChapterChallenge } from '#figure';
import { agreement } from './rules.ts';
import { stage } from './stage.ts';

const PRIMARY = 'r0';
const backups = ['r1', 'r2', 'r3', 'r4'];

const preparedWithout = (silent: string, value: string): Milestone => ({
  what: `a backup can become prepared for ${value} while ${silent} is silent`,
  facts: [{ output: (fact) => (fact.value as { value: string }).value === value }], // as in `agreement`
  without: { send: ({ node }) => node === silent },
});

export const challenges: ChapterChallenge[] = [
  {
    id: 'fifth-replica',
    title: 'One replica too many',
    twist: 'The cluster has grown, but its quorum has not.',
    difficulty: 2,
    objective: 'Make one backup prepared for x, and another for y.',
    task:
      'The primary r0 is lying: it has proposed both x and y to the four backups. A backup votes for the first ' +
      'proposal (pre-prepare) that it gets, and tells the others (prepare). It is prepared once it has three ' +
      'matching votes, including the primary’s and its own, but ignores votes until it has voted itself. Three ' +
      'were enough in this PBFT cluster until somebody added a fifth replica.',
    hints: [
      'With the primary’s vote and its own, how many more does a backup need?',
      'Deliver x to r1 and r2, and y to r3 and r4. Then deliver one prepare within each pair.',
    ],
    limits: 'the first two phases, in one view',
    headline: 'Two backups disagree',
    moral: 'Two sets of three out of five may share just one replica, and here that was the liar.',
    fix:
      'Any two quorums must share a correct replica. With one faulty replica, quorums of three are enough for four ' +
      'replicas, but five replicas need quorums of four.',
    repair: {
      runsOn: 'every backup',
      question: 'Two groups of three shared only the liar. How many votes does a backup need, with five replicas?',
      reference: 'if (votes >= 4) this.prepare(value);',
      stillWorks: [preparedWithout('r1', 'x'), preparedWithout('r4', 'y')],
    },
    roles: { faulty: 'FaultyPrimary', backup: 'Backup' },
    nodes: [{ id: PRIMARY, role: 'faulty' }, ...backups.map((id) => ({ id, role: 'backup' }))],
    network: 'set',
    stage,
    goal: agreement,
  },
];

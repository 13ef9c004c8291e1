import { type ChapterChallenge, Node, type NodeId } from '#figure';
import { QUORUM } from './pbft.ts';
import { agreement } from './rules.ts';
import { stage } from './stage.ts';

type Message = { type: 'pre-prepare' | 'prepare'; value: string };

const PRIMARY = 'r0';
const backups = ['r1', 'r2', 'r3', 'r4'];

/** Offers both proposals to every backup, so that the player chooses who hears which. */
class FaultyPrimary extends Node<Message, never, never> {
  override onStart() {
    this.broadcast({ type: 'pre-prepare', value: 'x' });
    this.broadcast({ type: 'pre-prepare', value: 'y' });
  }
}

/** PBFT's first two phases. To keep the search small, a backup stores only the votes that it can use immediately. */
class Backup extends Node<Message, never, { type: 'prepared'; value: string }> {
  status: { accepted: string | null; prepared: boolean } = { accepted: null, prepared: false };
  voters: NodeId[] = [];

  override onMessage(from: NodeId, { type, value }: Message) {
    if (type === 'pre-prepare' && this.status.accepted === null) {
      this.status.accepted = value;
      this.voters = [PRIMARY, this.self];
      for (const backup of backups) {
        if (backup !== this.self) this.send(backup, { type: 'prepare', value });
      }
    }
    if (this.status.prepared || value !== this.status.accepted || this.voters.includes(from)) return;
    this.voters.push(from);
    if (this.voters.length < QUORUM) return;
    this.status.prepared = true;
    this.voters = [];
    this.output({ type: 'prepared', value });
  }
}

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
    roles: { faulty: FaultyPrimary, backup: Backup },
    nodes: [{ id: PRIMARY, role: 'faulty' }, ...backups.map((id) => ({ id, role: 'backup' }))],
    network: 'set',
    stage,
    goal: agreement,
  },
];

/**
 * What can happen to a shard while it holds something besides its data: a lock, a vote, a decision or an answer. Each
 * of these has a scenario for every change, because a shard on its way is often stored apart from the others.
 */
import type { Script } from '#lab/10-sharded-store';

/** The changes assume these owners. They move a shard to g4, and the scenario must then `heal` and `finish`. */
export const threeGroups = { a: 'g1', b: 'g2', c: 'g3' };

export interface Change {
  readonly id: string;
  readonly title: string;
  readonly change: (script: Script) => void;
}

export function changesTo(shard: keyof typeof threeGroups): Change[] {
  const owner = threeGroups[shard];
  const moveAway = (s: Script) => {
    s.startMove(shard, 'g4');
    s.wait(0.5);
  };
  return [
    { id: 'failover', title: 'a failover', change: (s) => s.restart(owner) },
    { id: 'move', title: 'an attempted move', change: moveAway },
    {
      id: 'lost-ack',
      title: 'an attempted move in which the owner cannot hear the target',
      change(s) {
        s.cut({ from: 'g4', to: owner });
        moveAway(s);
      },
    },
    {
      id: 'both',
      title: 'an attempted move and a failover',
      change(s) {
        moveAway(s);
        s.restart(owner, 'g4');
      },
    },
    {
      id: 'transit',
      title: 'a failover during an attempted move',
      change(s) {
        s.kill('g4');
        moveAway(s);
        s.restart(owner, 'g4');
        s.wait(1.3);
      },
    },
    {
      id: 'return',
      title: 'an attempted move there and back, and a failover',
      change(s) {
        moveAway(s);
        s.startNextMove(shard, owner);
        s.wait(0.5);
        s.restart(owner);
      },
    },
  ];
}

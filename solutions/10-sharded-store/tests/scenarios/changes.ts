/**
 * What can happen to a shard while it holds something besides its data: a lock, a vote, a decision or an answer. Each
 * of these has a scenario for every change, because a shard on its way is often stored apart from the others.
 */

import { script } from '#course';
import { MOMENT, PERIOD, type Store, type StoreScript } from '#lab/10-sharded-store';

const { crash, cut, reboot, wait } = script;

/** The changes assume these owners. They move a shard to g4, and the scenario must then `heal` and `finish`. */
export const threeGroups = { a: 'g1', b: 'g2', c: 'g3' };

export interface Change {
  readonly id: string;
  readonly title: string;
  readonly change: StoreScript;
}

export function changesTo(shard: keyof typeof threeGroups): Change[] {
  const owner = threeGroups[shard];
  const moveAway = (store: Store) => [store.startMove(shard, 'g4'), wait(0.5 * PERIOD)];
  return [
    { id: 'failover', title: 'a failover', change: () => [reboot(owner), wait(MOMENT)] },
    { id: 'move', title: 'an attempted move', change: moveAway },
    {
      id: 'lost-ack',
      title: 'an attempted move in which the owner cannot hear the target',
      change: (store) => [cut({ from: 'g4', to: owner }), moveAway(store)],
    },
    {
      id: 'both',
      title: 'an attempted move and a failover',
      change: (store) => [moveAway(store), reboot(owner, 'g4'), wait(MOMENT)],
    },
    {
      id: 'transit',
      title: 'a failover during an attempted move',
      change: (store) => [crash('g4'), moveAway(store), reboot(owner, 'g4'), wait(MOMENT), wait(1.3 * PERIOD)],
    },
    {
      id: 'return',
      title: 'an attempted move there and back, and a failover',
      change: (store) => [
        moveAway(store),
        store.startNextMove(shard, owner),
        wait(0.5 * PERIOD),
        reboot(owner),
        wait(MOMENT),
      ],
    },
  ];
}

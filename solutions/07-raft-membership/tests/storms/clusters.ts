/** Storms with an operator and clients, in which no server is played. */
import { type Test, unscored, within, withOldMessages } from '#course';
import * as raft from '#lab/07-raft-membership';

export const clusterStorms: readonly Test[] = [
  raft.partA.storm({
    id: 'shrinking-storm',
    title: 'servers are added, promoted and removed while others crash and messages are lost',
    properties: raft.stormRules.shrinking,
    // With a leader that repeats its configuration, about one run in ten reaches no goal.
    seeds: 9,
    features: ['promotions', 'removals', 'reads'],
    world: (draw) =>
      raft.stormy(draw, { kinds: ['addLearner', 'promote', 'removeOther'], checkQuorum: false, heals: false }),
  }),

  raft.partB.storm({
    id: 'transfer-storm',
    title: 'leaders hand over and learners are promoted while servers crash and messages are lost',
    properties: raft.stormRules.B,
    seeds: 15,
    features: ['promotions', 'transfers', 'checkQuorum', 'reads'],
    world: (draw) =>
      raft.stormy(draw, {
        kinds: ['transfer', 'transfer', 'addLearner', 'promote'],
        checkQuorum: draw.chance('sticky') < 0.5,
        heals: true,
      }),
  }),

  raft.partC.storm({
    id: 'leaving-storm',
    title: 'arbitrary servers are removed, added again or made leader while servers crash and messages are lost',
    properties: raft.stormRules.C,
    seeds: 10,
    features: ['promotions', 'removals', 'self-removal', 'transfers', 'checkQuorum', 'reads'],
    world: (draw) =>
      raft.stormy(draw, { kinds: ['addLearner', 'promote', 'remove', 'transfer'], checkQuorum: true, heals: true }),
  }),

  raft.partMixed.storm({
    id: 'mixed-storm',
    title: 'your servers and ours are removed, added and made leader while servers crash and messages are lost',
    properties: raft.stormRules.mixed,
    seeds: 14,
    features: ['promotions', 'removals', 'self-removal', 'transfers', 'checkQuorum', 'reads'],
    world: (draw) =>
      raft.stormy(draw, {
        kinds: ['addLearner', 'promote', 'remove', 'transfer'],
        checkQuorum: true,
        heals: true,
        isMixed: true,
      }),
  }),

  raft.partC.storm({
    id: 'interruption-storm',
    title: 'a server crashes, pauses or is cut off as it sends or receives a configuration, or a step of a transfer',
    // These runs are too short to reach every goal with every design.
    properties: raft.stormRules.C.map(unscored),
    seeds: 7,
    features: ['promotions', 'removals', 'self-removal', 'transfers', 'checkQuorum', 'reads'],
    world: raft.interruptedChanges,
  }),

  raft.partC.storm({
    id: 'old-messages',
    title: 'some messages arrive again, out of order, after several changes and transfers',
    properties: raft.stormRules.C.map(unscored),
    seeds: 6,
    features: ['promotions', 'removals', 'self-removal', 'transfers', 'checkQuorum', 'reads'],
    world: (draw) => withOldMessages(draw, raft.interruptedChanges(draw)),
  }),

  raft.partD.storm({
    id: 'joint-storm',
    title: 'arbitrary voters are replaced in one change while servers crash and messages are lost',
    properties: raft.stormRules.D,
    seeds: 6,
    features: ['removals', 'self-removal', 'transfers', 'joint changes', 'checkQuorum', 'reads'],
    world: (draw) =>
      raft.stormy(draw, {
        kinds: ['addLearner', 'reconfigure', 'reconfigure', 'remove', 'transfer'],
        checkQuorum: true,
        heals: true,
      }),
  }),

  raft.partE.storm({
    id: 'snapshot-storm',
    title: 'servers are added and removed, and compact their logs, while others crash and messages are lost',
    properties: raft.stormRules.E,
    seeds: 17,
    features: ['promotions', 'removals', 'self-removal', 'snapshots', 'checkQuorum', 'reads'],
    world: (draw) =>
      raft.stormy(draw, {
        kinds: ['addLearner', 'promote', 'remove'],
        checkQuorum: true,
        heals: true,
        compactAfter:
          draw.chance('often') < 0.7
            ? draw.integer(1, 3, 'compact')
            : within(draw, raft.promises.compactAfter, 'compact'),
      }),
  }),
];

/** What random faults rarely reach: a tie, a second fault during a change, and the smallest clusters and snapshots. */
import { script, type Test, unscored, withOldMessages } from '#course';
import * as raft from '#lab/07-raft-membership';

const { addLearner, configuration, EVENTUALLY, machines, orders, promote, remove, takesOffice, timeout } = raft;
const { ask, crash, heal, hold, may, reboot, restart, sendsMatching, wait } = script;

const all = { checkQuorum: true };
const three = configuration('s1 s2 s3');
const command = raft.put('bob', 1, 'b');

const noop = (term: number): raft.Entry => ({ term, command: { type: 'noop' } });
/** The first command is at index 6. */
const withoutCommands = raft.leaderOf('p1', 4, [noop(1), raft.change(1, 's1 p1'), ...[2, 3, 4].map(noop), 4, 4, 4]);

export const cornerTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'identical-voters',
    title: 'two identical voters boot at the same instant, and their first elections fail',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { all: raft.tiedTimeouts })),
    script: raft.breaksTie,
  }),

  raft.partA.scenario({
    id: 'leader-dies-during-promotion',
    title: 'a learner is promoted to replace a dead voter, and the leader restarts before that entry reaches anyone',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1 s2 s3', 's4')), {
      requests: raft.retrying(remove(2, 's3'), 's1 s2 s4', 2400),
    }),
    script: [
      takesOffice('s1'),
      crash('s3'),
      raft.learnersKeepUp,
      hold({ where: raft.carriesChange }),
      ask('s1', promote(1, 's4')),
      may(sendsMatching({ where: raft.carriesChange }), raft.PROMOTION),
      reboot('s1'),
      heal(),
      raft.mustBeMade(remove(2, 's3'), EVENTUALLY),
    ],
  }),

  raft.partA.scenario({
    id: 'down-to-one-and-back',
    title: 'a cluster shrinks to one server, which restarts and adds the other again',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'))),
    script: [
      takesOffice('s1'),
      orders('s1', remove(1, 's2')),
      crash('s2'),
      reboot('s1'),
      takesOffice('s1', 'cy'),
      orders('s1', addLearner(2, 's2')),
      wait(raft.MOMENT),
      restart('s2'),
      raft.catchesUp('s2', 4, EVENTUALLY),
    ],
  }),

  raft.partB.scenario({
    id: 'successor-dies-as-candidate',
    title: 'the successor crashes as soon as it asks for votes; much later, a client sends a command',
    ownRule: raft.transferAbandoned,
    world: raft.reliable(machines('s1 s2 s3', three, { all, s1: timeout(500) }), {
      requests: raft.retrying(command, 's1 s3', 2000),
    }),
    script: [
      takesOffice('s1'),
      ask('s1', raft.transfer(1, 's2')),
      may(sendsMatching({ from: 's2', type: 'requestVote' }), raft.CHANGE),
      crash('s2'),
      raft.someoneApplies(command),
    ],
  }),

  raft.partC.storm({
    id: 'interruption-storm',
    title: 'a server crashes, pauses or is cut off as it sends or receives a configuration, or a step of a transfer',
    // These runs are too short to reach every goal with every design.
    properties: raft.stormRules.C.map(unscored),
    seeds: 10,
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

  raft.partD.scenario({
    id: 'one-for-one',
    title: 'the only voter crashes while it is being replaced; its replacement is left alone, and restarts',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 p1', configuration('p1', 's1'), { all })),
    script: [
      raft.leaderOf('p1', 1, [1, raft.change(1, 'p1 + s1'), raft.change(1, 's1')])(0, 3, 2),
      raft.mustLead('s1', EVENTUALLY),
      reboot('s1'),
      raft.mustLead('s1', EVENTUALLY),
      ask('s1', command),
      raft.someoneApplies(command),
    ],
  }),

  raft.partE.scenario({
    id: 'nothing-but-configurations',
    title: 'a follower with compactAfter 1 receives a log without commands, and restarts; then commands follow',
    ownRule: raft.snapshotInForce,
    properties: [raft.snapshotConfiguration],
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { all: { ...all, compactAfter: 1 } })),
    script: [withoutCommands(0, 5, 5), reboot('s1'), withoutCommands(5, 8, 8), reboot('s1')],
  }),
];

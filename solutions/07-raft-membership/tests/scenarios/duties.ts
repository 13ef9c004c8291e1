/**
 * The scenarios that `lab.json` lists under `duties`. Each checks only its duty's rule, so that no other violation ends
 * the run early. They wait long enough for a slow program, and the operator retries.
 */
import { type Instruction, type NodePlan, type Script, script, type Test, times } from '#course';
import * as raft from '#lab/07-raft-membership';

const { configuration, harmIn, machines, promote, put, reconfigure, remove, takesOffice, transfer } = raft;
const { ask, crash, expect, hold, restart, wait } = script;

const all = { checkQuorum: true };
const three = configuration('s1 s2 s3');
const four = configuration('s1 s2 s3 s4');
/** A slow leader does not abandon a promotion or a transfer that is making progress. */
const patient = raft.timeout(800);

/** s1 takes office, the fault strikes, and the operator asks each of `servers` for the change several times. */
const retried = (nodes: readonly NodePlan[], change: raft.Change, servers: string, ...fault: Script) => ({
  ownRule: raft.changesMade,
  world: raft.reliable(nodes, { requests: raft.retrying(change, servers) }),
  script: [takesOffice('s1'), fault, raft.expectConfiguration(change, raft.EVENTUALLY)],
});

const handsOver = [ask('s1', transfer(1, 's2')), raft.expectLeader('s2', raft.EVENTUALLY)];

const late = put('bob', 1, 'b');
const transferFails = (fault: Instruction) => ({
  ownRule: raft.transferAbandoned,
  world: raft.reliable(machines('s1 s2 s3', three), { requests: raft.retrying(late, 's1 s2 s3') }),
  script: [takesOffice('s1'), fault, ask('s1', transfer(1, 's2')), raft.someoneApplies(late)],
});

const outsiderStands = expect(
  raft.becomes('s1', 'candidate'),
  raft.EVENTUALLY,
  'Nobody has told s1 that its removal is committed, but it does not stand for election.',
);

const commands = times(8, (i) => raft.commits('s1', put('bob', i + 1, 'b')));

export const dutyTests: readonly Test[] = [
  harmIn('A').scenario({
    id: 'learner-joins',
    title: 'the operator keeps asking two voters to add a learner',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2')), {
      requests: raft.retrying(raft.addLearner(1, 's3'), 's1 s2'),
    }),
    script: [takesOffice('s1'), raft.catchesUp('s3', 1, raft.EVENTUALLY)],
  }),

  harmIn('A').scenario({
    id: 'learner-joins-late',
    title: 'a learner is added while it is down; then it boots, and a client keeps sending a command',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3 s4', three), { requests: raft.retrying(late, 's1') }),
    script: [
      crash('s4'),
      takesOffice('s1'),
      raft.orders('s1', raft.addLearner(1, 's4')),
      restart('s4'),
      raft.catchesUp('s4', 1, raft.EVENTUALLY),
    ],
  }),

  harmIn('A').scenario({
    id: 'third-voter',
    title: 'two voters have a learner, and the operator keeps asking to promote it',
    ...retried(machines('s1 s2 s3', configuration('s1 s2', 's3'), { s1: patient }), promote(1, 's3'), 's1 s2'),
  }),

  harmIn('A').scenario({
    id: 'learner-steps-in',
    title: 'one of three voters dies, and the operator keeps asking to promote the learner',
    ...retried(
      machines('s1 s2 s3 s4', configuration('s1 s2 s3', 's4'), { s1: patient }),
      promote(1, 's4'),
      's1 s2',
      crash('s3'),
    ),
  }),

  harmIn('A').scenario({
    id: 'dead-follower-removed',
    title: 'one of three voters dies, and the operator keeps asking to remove it',
    ...retried(machines('s1 s2 s3', three), remove(1, 's3'), 's1 s2', crash('s3')),
  }),

  harmIn('A').scenario({
    id: 'dead-leader-removed',
    title: 'the leader of four voters dies, and the operator keeps asking to remove it',
    ...retried(
      machines('s1 s2 s3 s4', four, { s2: raft.timeout(400) }),
      remove(1, 's1'),
      's2 s3 s4',
      wait(raft.PATIENCE),
      crash('s1'),
    ),
  }),

  harmIn('B').scenario({
    id: 'idle-transfer',
    title: 'the leader of an idle cluster is asked to hand over',
    ownRule: raft.transferCompletes,
    world: raft.reliable(machines('s1 s2 s3', three, { s1: patient })),
    script: [takesOffice('s1'), wait(raft.PATIENCE), handsOver],
  }),

  harmIn('B').scenario({
    id: 'transfer-behind-a-command',
    title: 'a leader is asked to hand over while a command is in flight',
    ownRule: raft.transferCompletes,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'), { s1: patient })),
    script: [takesOffice('s1'), ask('s1', late), wait(1), handsOver],
  }),

  harmIn('B').scenario({
    id: 'transfer-to-the-dead',
    title: 'a leader is asked to hand over to a server that is down; much later, a client sends a command',
    ...transferFails(crash('s2')),
  }),

  harmIn('B').scenario({
    id: 'transfer-unheard',
    title: 'timeoutNow never arrives; much later, a client sends a command',
    ...transferFails(hold({ type: 'timeoutNow' })),
  }),

  harmIn('C').scenario({
    id: 'leader-of-two-leaves',
    title: 'the operator keeps asking two voters to remove their leader',
    ...retried(machines('s1 s2', configuration('s1 s2'), { all, s1: patient }), remove(1, 's1'), 's1 s2'),
  }),

  harmIn('C').scenario({
    id: 'leader-of-four-leaves',
    title: 'the operator keeps asking four voters to remove their leader',
    ...retried(machines('s1 s2 s3 s4', four, { all, s1: patient }), remove(1, 's1'), 's1 s2 s3 s4'),
  }),

  harmIn('C').scenario({
    id: 'removal-in-doubt',
    title: 'a voter receives its own removal, and never hears from its leader again',
    ownRule: raft.outsiderStands,
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { all })),
    script: [raft.leaderOf('p1', 1, [1, 1, raft.change(1, 'p1 p2')])(0, 3, 1), outsiderStands],
  }),

  harmIn('C').scenario({
    id: 'removal-on-one-disk',
    title: 'one of two voters boots with its own removal, which the other lacks',
    ownRule: raft.outsiderStands,
    world: raft.reliable(machines('s1 p1', configuration('s1 p1'), { all, s1: { log: [1, raft.change(1, 'p1')] } })),
    script: [outsiderStands],
  }),

  harmIn('D').scenario({
    id: 'dead-voter-swapped',
    title: 'one of three voters dies, and the operator keeps asking to replace it with the learner in one change',
    ...retried(
      machines('s1 s2 s3 s4', configuration('s1 s2 s3', 's4'), { all, s1: patient }),
      reconfigure(1, 's1 s2 s4'),
      's1 s2',
      crash('s3'),
    ),
  }),

  harmIn('D').scenario({
    id: 'four-to-two-at-once',
    title: 'the operator keeps asking to remove two of four voters in one change',
    ...retried(machines('s1 s2 s3 s4', four, { all }), reconfigure(1, 's1 s2'), 's1 s2'),
  }),

  harmIn('D').scenario({
    id: 'joint-left-behind',
    title: 'the leader that appended a joint configuration is gone, and its successor receives a command',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3 p1', configuration('s1 s2 p1', 's3'), { all }), {
      requests: [{ at: 1000, node: 's1', request: late }],
    }),
    script: [
      raft.leaderOf('p1', 1, [1, raft.change(1, 's1 s2 p1 + s1 s2 s3')])(0, 2, 1),
      raft.expectConfiguration(reconfigure(1, 's1 s2 s3'), raft.EVENTUALLY),
    ],
  }),

  harmIn('E').scenario({
    id: 'learner-needs-a-snapshot',
    title: 'a learner is added after the first entries are discarded',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2'), { all: { ...all, compactAfter: 2 } })),
    script: [takesOffice('s1'), commands, ask('s1', raft.addLearner(1, 's3')), raft.catchesUpBySnapshot('s3', 3)],
  }),

  harmIn('E').scenario({
    id: 'voter-needs-a-snapshot',
    title: 'a voter is down until the entries that it misses are discarded',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(machines('s1 s2 s3', three, { all: { ...all, compactAfter: 1 } })),
    script: [crash('s3'), takesOffice('s1'), commands, restart('s3'), raft.catchesUpBySnapshot('s3', 3)],
  }),
];

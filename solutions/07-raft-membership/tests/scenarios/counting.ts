/** Lab 07 A: which configuration is in force, and how quorums are counted under it. */
import { script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { change, commits, configuration, leaderOf, machines, put, takesOffice, tries } = raft;
const { scenario } = raft.partA;
const { crash, heal, hold, isolate, may, reboot, restart, wait } = script;

const FIVE = 's1 p1 p2 p3 p4';
const withLearner = change(1, FIVE, 'p5');
const first = leaderOf('p1', 1, [1, withLearner, change(1, `${FIVE} p5`)]);
const second = leaderOf('p2', 2, [1, withLearner, 2, change(2, 's1 p2 p3 p4', 'p5')]);
const third = leaderOf('p3', 3, [1, withLearner, 2, 3]);

export const countingTests: readonly Test[] = [
  scenario({
    id: 'rolled-back-twice',
    title: 'two leaders in a row overwrite a follower’s configuration; it has restarted before the first',
    ownRule: raft.rolledBack,
    world: raft.reliable(machines(`${FIVE} p5`, configuration(FIVE))),
    script: [first(0, 3, 2), reboot('s1'), wait(1), second(2, 3), second(3, 4, 3), third(3, 4)],
  }),

  scenario({
    id: 'promotion-rolled-back',
    title: 'a learner’s promotion is overwritten, and later repeated; each time, its leader then falls silent',
    ownRule: raft.onlyVotersStand,
    world: raft.reliable(machines(`${FIVE} p5`, configuration('p1 p2 p3 p4 p5', 's1'))),
    script: [
      leaderOf('p1', 1, [1, change(1, `${FIVE} p5`)])(0, 2, 1),
      leaderOf('p2', 2, [1, 2])(1, 2, 2),
      wait(450),
      leaderOf('p2', 2, [1, 2, change(2, `${FIVE} p5`)])(2, 3, 3),
      may(raft.becomes('s1', 'candidate'), 450),
    ],
  }),

  scenario({
    id: 'leader-rolled-back',
    title: 'a leader appends a configuration that reaches no follower, and its successor overwrites that entry',
    ownRule: raft.rolledBack,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2 s3'), { s2: raft.timeout(300) })),
    script: [
      takesOffice('s1'),
      isolate('s1'),
      raft.requests('s1', raft.remove(1, 's2')),
      reboot('s3'),
      takesOffice('s2', 'bob'),
      heal(),
      may(raft.applies('s1', put('bob', 1, 'a')), raft.REPAIR),
    ],
  }),

  scenario({
    id: 'four-voters-elect',
    title: 'a candidate whose log has grown the cluster from three voters to four receives its votes one at a time',
    ownRule: raft.electedByQuorum,
    properties: [raft.quorumSuffices],
    world: raft.reliable(
      machines('s1 p1 p2 p3 p4 p5 p6', configuration('s1 p1 p2', 'p3 p4 p5'), {
        s1: { log: [1, change(1, 's1 p1 p2 p3', 'p4 p5')] },
      }),
    ),
    script: [
      raft.stands(2),
      raft.asksForVotes(2),
      raft.says('p1', raft.voteReply(2)),
      raft.says('p3', raft.voteReply(2)),
    ],
  }),

  scenario({
    id: 'learners-do-not-elect',
    title: 'a candidate reaches two learners, and only later the other voter',
    ownRule: raft.electedByQuorum,
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'))),
    script: [hold({ to: 's2' }), raft.stands(1), wait(10), heal('late'), raft.leads('s1')],
  }),

  scenario({
    id: 'learners-do-not-commit',
    title: 'a command reaches two learners, and only later the other voter',
    ownRule: raft.commitByQuorum,
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'))),
    script: [raft.leads('s1'), hold({ to: 's2' }), tries('s1', put('ann', 1, 'a')), heal('late'), wait(raft.MOMENT)],
  }),

  scenario({
    id: 'new-quorum-at-once',
    title: 'a new leader has inherited the entry that adds a second voter, which answers only later',
    ownRule: raft.commitByQuorum,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { s1: { log: [1, change(1, 's1 s2')] } })),
    script: [
      hold({ type: 'appendEntries' }),
      raft.leads('s1'),
      tries('s1', put('ann', 1, 'a')),
      heal('late'),
      wait(raft.PATIENCE),
    ],
  }),

  scenario({
    id: 'old-entry-on-all-voters',
    title: 'an entry from an earlier term reaches every voter before the leader’s own does, and there is a learner',
    ownRule: raft.earlierRules.safety,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { s1: { log: [1], maxEntries: 1 } })),
    script: [hold({ to: 's3' }), takesOffice('s1')],
  }),

  scenario({
    id: 'learners-confirm-nothing',
    title: 'a leader that reaches only its learner is replaced, and then asked to read',
    ownRule: raft.readByQuorum,
    world: raft.reliable(machines('s1 s2 s3 s4', configuration('s1 s2 s3', 's4'), { s2: raft.timeout(400) })),
    script: [
      takesOffice('s1'),
      hold({ from: ['s1', 's4'], to: ['s2', 's3'] }),
      hold({ from: ['s2', 's3'], to: ['s1', 's4'] }),
      reboot('s3'),
      raft.leads('s2'),
      raft.asks('s2', put('bob', 1, 'b')),
      raft.asks('s1', raft.read('cy', 1)),
      raft.asks('s2', raft.read('dee', 1)),
    ],
  }),

  scenario({
    id: 'learners-get-heartbeats',
    title: 'a leader finds a learner in its log and adds another, which is down',
    ownRule: raft.membersServed,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1'), { s1: { log: [1, change(1, 's1', 's2')] } })),
    script: [crash('s3'), takesOffice('s1'), raft.requests('s1', raft.addLearner(1, 's3'), 4 * raft.INTERVAL)],
  }),

  scenario({
    id: 'others-only-listen',
    title: 'a learner, a server waiting to be added and one that was removed long ago have the shortest timeouts',
    ownRule: raft.onlyVotersStand,
    world: raft.reliable(
      machines('s1 s2 s3 s4', configuration('s1 s4', 's2'), {
        all: raft.timeout(200),
        s1: { ...raft.timeout(600), log: [1, change(1, 's1', 's2'), change(1, 's1', 's2 s3')] },
        s4: { log: [1, change(1, 's1', 's2'), change(1, 's1', 's2 s3')] },
      }),
    ),
    script: [raft.leads('s1')],
  }),

  scenario({
    id: 'promoted-unaware',
    title:
      'a promotion is committed before the learner hears of it; the leader dies, and the other voter needs its vote',
    ownRule: raft.anybodyAnswered,
    world: raft.reliable(
      machines('s1 s2 p1', configuration('s2 p1', 's1'), {
        s1: { ...raft.timeout(300), log: [1] },
        s2: { ...raft.timeout(400), log: [1, change(1, 's1 s2 p1')] },
      }),
    ),
    script: [leaderOf('p1', 1, [1])(1, 1, 1), raft.expectLeader('s2', 900)],
  }),

  scenario({
    id: 'stranger-leads',
    title: 'a voter that has missed two changes is asked for its vote by the new server, and then receives its entries',
    ownRule: raft.anybodyAnswered,
    properties: [raft.anyLeaderAnswered],
    world: raft.reliable(machines('s1 p1 p2 p3', configuration('s1 p1 p2'))),
    script: [
      raft.says('p3', raft.requestVote(2, [1, 1, 1])),
      leaderOf('p3', 2, [1, change(1, 's1 p1 p2', 'p3'), change(1, 's1 p1 p2 p3')])(0, 3),
      wait(250),
    ],
  }),

  scenario({
    id: 'added-again',
    title: 'a server is removed while its reply is in flight; it misses two commands, comes back, and is needed',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'))),
    script: [
      takesOffice('s1'),
      hold({ from: 's2' }),
      tries('s1', put('bob', 1, 'b')),
      raft.makes('s1', raft.remove(1, 's2')),
      heal('late'),
      wait(raft.MOMENT),
      crash('s2'),
      commits('s1', put('bob', 2, 'b')),
      commits('s1', put('bob', 3, 'b')),
      restart('s2'),
      raft.makes('s1', raft.addLearner(2, 's2')),
      wait(raft.REPAIR),
      raft.makes('s1', raft.promote(3, 's2')),
      raft.serves('s1', 'cy'),
    ],
  }),

  scenario({
    id: 'identical-voters',
    title: 'two identical voters boot at the same instant, and their first elections fail',
    ownRule: raft.earlierRules.liveness,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { all: raft.tiedTimeouts })),
    script: raft.breaksTie,
  }),
];

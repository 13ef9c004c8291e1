/** Lab 07 A: which configuration is in force, and how quorums are counted under it. */
import { steps, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const {
  change,
  commits,
  configuration,
  cutOff,
  leaderOf,
  machines,
  orders,
  put,
  reboots,
  reconnect,
  takesOffice,
  tries,
} = raft;
const { scenario, storm } = raft.partA;
const { hold, wait } = steps;

const FIVE = 's1 p1 p2 p3 p4';
const withLearner = change(1, FIVE, 'p5');
const first = leaderOf('p1', 1, [1, withLearner, change(1, `${FIVE} p5`)]);
const second = leaderOf('p2', 2, [1, withLearner, 2, change(2, 's1 p2 p3 p4', 'p5')]);
const third = leaderOf('p3', 3, [1, withLearner, 2, 3]);

export const countingTests: readonly Test[] = [
  scenario({
    id: 'rolled-back-twice',
    title: 'two leaders in a row overwrite a follower’s configuration; it has restarted before the first',
    about: raft.rolledBack,
    nodes: machines(`${FIVE} p5`, configuration(FIVE)),
    script: [...first(0, 3, 2), ...reboots('s1'), wait(1), ...second(2, 3), ...second(3, 4, 3), ...third(3, 4)],
  }),

  scenario({
    id: 'leader-rolled-back',
    title: 'a leader appends a configuration that reaches no follower, and its successor overwrites that entry',
    about: raft.rolledBack,
    nodes: machines('s1 s2 s3', configuration('s1 s2 s3'), { s2: raft.timeout(300) }),
    script: [
      ...takesOffice('s1'),
      ...cutOff('s1'),
      ...raft.requests('s1', raft.remove(1, 's2')),
      ...reboots('s3'),
      ...takesOffice('s2', 'bob'),
      ...reconnect,
      steps.may(raft.applies('s1', put('bob', 1, 'a')), raft.REPAIR),
    ],
  }),

  scenario({
    id: 'four-voters-elect',
    title: 'a candidate whose log has grown the cluster from three voters to four receives its votes one at a time',
    about: raft.electedByQuorum,
    nodes: machines('s1 p1 p2 p3 p4 p5 p6', configuration('s1 p1 p2', 'p3 p4 p5'), {
      s1: { log: [1, change(1, 's1 p1 p2 p3', 'p4 p5')] },
    }),
    script: [raft.stands(2), ...raft.says('p1', raft.voteReply(2)), ...raft.says('p3', raft.voteReply(2))],
  }),

  scenario({
    id: 'learners-do-not-elect',
    title: 'a candidate reaches two learners, and only later the other voter',
    about: raft.electedByQuorum,
    nodes: machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4')),
    script: [hold({ to: 's2' }), raft.stands(1), wait(10), steps.releaseAll, raft.leads('s1')],
  }),

  scenario({
    id: 'learners-do-not-commit',
    title: 'a command reaches two learners, and only later the other voter',
    about: raft.commitByQuorum,
    nodes: machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4')),
    script: [
      raft.leads('s1'),
      hold({ to: 's2' }),
      ...tries('s1', put('ann', 1, 'a')),
      steps.releaseAll,
      wait(raft.MOMENT),
    ],
  }),

  scenario({
    id: 'new-quorum-at-once',
    title:
      'the entry that adds a second voter does not reach that voter; ' +
      'later only a server that is being removed acknowledges a command',
    about: raft.commitByQuorum,
    nodes: machines('s1 s2 s3', configuration('s1', 's2 s3')),
    script: [
      ...takesOffice('s1'),
      raft.learnersKeepUp,
      hold({ to: 's2', where: raft.carriesChange }),
      steps.ask('s1', raft.promote(1, 's2')),
      steps.may(steps.sent({ where: raft.carriesChange }), raft.PROMOTION),
      wait(raft.MOMENT),
      steps.releaseAll,
      steps.may(raft.answers('s1', raft.promote(1, 's2')), raft.PROMOTION),
      ...orders('s1', raft.promote(2, 's3')),
      hold({ to: 's2' }),
      hold({ from: 's3' }),
      ...tries('s1', put('bob', 1, 'b')),
      ...raft.requests('s1', raft.remove(3, 's3')),
      steps.release({ from: 's3' }),
      wait(raft.MOMENT),
    ],
  }),

  scenario({
    id: 'learners-confirm-nothing',
    title: 'a leader that reaches only its learners is asked to read',
    about: raft.readByQuorum,
    nodes: machines('s1 s2 s3 s4', configuration('s1 s2', 's3 s4'), { s1: raft.timeout(400) }),
    script: [
      ...takesOffice('s1'),
      hold({ to: 's2' }),
      steps.ask('s1', raft.read('bob', 1)),
      wait(raft.INTERVAL + raft.MOMENT),
      steps.releaseAll,
      wait(raft.MOMENT),
      ...raft.asks('s1', raft.read('bob', 2)),
    ],
  }),

  scenario({
    id: 'learners-get-heartbeats',
    title: 'a leader finds a learner in its log and adds another, which is down',
    about: raft.membersServed,
    nodes: machines('s1 s2 s3', configuration('s1'), { s1: { log: [1, change(1, 's1', 's2')] } }),
    script: [
      steps.crash('s3'),
      ...takesOffice('s1'),
      ...raft.requests('s1', raft.addLearner(1, 's3'), 4 * raft.INTERVAL),
    ],
  }),

  scenario({
    id: 'others-only-listen',
    title: 'a learner, a server waiting to be added and one that was removed long ago have the shortest timeouts',
    about: raft.onlyVotersStand,
    nodes: machines('s1 s2 s3 s4', configuration('s1 s4', 's2'), {
      all: raft.timeout(200),
      s1: { ...raft.timeout(600), log: [1, change(1, 's1', 's2'), change(1, 's1', 's2 s3')] },
      s4: { log: [1, change(1, 's1', 's2'), change(1, 's1', 's2 s3')] },
    }),
    script: [raft.leads('s1')],
  }),

  scenario({
    id: 'promoted-unaware',
    title:
      'a promotion is committed before the learner hears of it; the leader dies, and the other voter needs its vote',
    about: raft.anybodyAnswered,
    nodes: machines('s1 s2 p1', configuration('s2 p1', 's1'), {
      s1: { ...raft.timeout(300), log: [1] },
      s2: { ...raft.timeout(400), log: [1, change(1, 's1 s2 p1')] },
    }),
    script: [...leaderOf('p1', 1, [1])(1, 1, 1), raft.mustLead('s2', 900)],
  }),

  scenario({
    id: 'stranger-leads',
    title: 'a voter that has missed two changes is asked for its vote by the new server, and then receives its entries',
    about: raft.anybodyAnswered,
    nodes: machines('s1 p1 p2 p3', configuration('s1 p1 p2')),
    script: [
      ...raft.says('p3', raft.requestVote(2, [1, 1, 1])),
      ...leaderOf('p3', 2, [1, change(1, 's1 p1 p2', 'p3'), change(1, 's1 p1 p2 p3')])(0, 3),
    ],
  }),

  scenario({
    id: 'added-again',
    title: 'a server is removed while its reply is in flight; it misses two commands, comes back, and is needed',
    about: raft.changesMade,
    nodes: machines('s1 s2', configuration('s1 s2')),
    script: [
      ...takesOffice('s1'),
      hold({ from: 's2' }),
      ...tries('s1', put('bob', 1, 'b')),
      ...raft.makes('s1', raft.remove(1, 's2')),
      steps.releaseAll,
      wait(raft.MOMENT),
      steps.crash('s2'),
      ...commits('s1', put('bob', 2, 'b')),
      ...commits('s1', put('bob', 3, 'b')),
      steps.restart('s2'),
      ...raft.makes('s1', raft.addLearner(2, 's2')),
      wait(2 * raft.INTERVAL),
      raft.learnersKeepUp,
      ...raft.makes('s1', raft.promote(3, 's2')),
      ...raft.serves('s1', 'cy'),
    ],
  }),

  storm({
    id: 'shrinking-storm',
    title: 'servers are added, promoted and removed while others crash and messages are lost',
    properties: raft.stormRules.shrinking,
    seeds: 80,
    world: (draw) =>
      raft.stormy(draw, { kinds: ['addLearner', 'promote', 'removeOther'], checkQuorum: false, heals: false }),
  }),
];

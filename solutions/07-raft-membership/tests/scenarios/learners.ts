/** Lab 07 A: a learner becomes a voter when it has caught up, and no sooner. */
import { type Json, script, type Test, times, typed, unscored } from '#course';
import * as raft from '#lab/07-raft-membership';

const { addLearner, configuration, EVENTUALLY, machines, makes, orders, promote, put, remove, requests, serves } = raft;
const { takesOffice } = raft;
const { ask, crash, heal, hold, may, output, reboot, release, restart, sendsMatching, wait } = script;
const { scenario } = raft.partA;
const { whereMessage } = typed<raft.MembershipTypes>();

/** How long s1 may wait for a silent learner, in ms. */
const SILENCE = 3 * 200 + raft.MOMENT;
const longLog = Array.from({ length: 12 }, () => 1);
const commandsOfCy = (count: number) => times(count, (i) => [ask('s1', put('cy', i + 1, 'c')), wait(1)]);
/** Whether a message carries no command from cy after this one. */
const upTo = (last: number) => (message: Json) =>
  [1, 2, 3, 4, 5].every((seq) => seq <= last || !raft.carries('cy', seq)(message));

const promotedInTime = raft.slowOrStuck(raft.carriedOutWithin(raft.PROMOTION, raft.changesMade));

export const learnerTests: readonly Test[] = [
  scenario({
    id: 'learner-dies',
    title: 'a learner that has caught up dies in an idle cluster; much later the operator asks to promote it',
    ownRule: raft.learnerCaughtUp,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'))),
    script: [
      takesOffice('s1'),
      wait(raft.MOMENT),
      crash('s2'),
      wait(500),
      orders('s1', promote(1, 's2')),
      restart('s2'),
      wait(raft.INTERVAL),
      raft.learnersKeepUp,
      orders('s1', promote(2, 's2')),
    ],
  }),

  scenario({
    id: 'late-refusals',
    title: 'a learner catches up and dies; much later, during its promotion, its first two refusals arrive',
    ownRule: unscored(raft.learnerCaughtUp),
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { s1: { log: [1] } })),
    script: [
      hold({ from: 's2', nth: [1, 2], where: whereMessage(({ success }) => !success) }),
      takesOffice('s1'),
      wait(2 * raft.INTERVAL + raft.MOMENT),
      crash('s2'),
      wait(500),
      release({ nth: 1 }),
      wait(raft.DELAY + 1),
      requests('s1', promote(1, 's2')),
      heal('late'),
      wait(raft.INTERVAL),
    ],
  }),

  scenario({
    id: 'learner-lags',
    title: 'a learner with an empty log answers, but receives only the first few of twelve entries',
    ownRule: raft.learnerCaughtUp,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { s1: { log: longLog, maxEntries: 2 } })),
    script: [
      hold({ to: 's2', where: raft.carries('old', 5) }),
      hold({ to: 's2', where: raft.carries('old', 1) }),
      takesOffice('s1'),
      requests('s1', promote(1, 's2')),
      release({ where: raft.carries('old', 1) }),
      wait(raft.MOMENT),
      requests('s1', promote(2, 's2')),
      heal('late'),
      wait(2 * raft.REPAIR),
      orders('s1', promote(3, 's2')),
    ],
  }),

  scenario({
    id: 'empty-server-joins',
    title:
      'one of three voters is down, and an empty server is added, whose link stalls for a while; ' +
      'commands keep arriving',
    ownRule: raft.changesMade,
    world: raft.reliable(
      machines('s1 s2 s3 s4', configuration('s1 s2 s3'), {
        all: { maxEntries: 2 },
        s1: { log: longLog },
        s2: { log: longLog },
      }),
    ),
    script: [
      crash('s3'),
      hold({ to: 's4' }),
      takesOffice('s1'),
      makes('s1', addLearner(1, 's4')),
      ask('s1', promote(2, 's4')),
      serves('s1', 'bob'),
      wait(SILENCE),
      heal('late'),
      wait(2 * raft.REPAIR),
      makes('s1', promote(3, 's4')),
      serves('s1', 'cy'),
    ],
  }),

  scenario({
    id: 'one-adds-a-dead-one',
    title: 'a lone server adds a dead one, and is asked to promote it',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1'))),
    script: [
      crash('s2'),
      takesOffice('s1'),
      makes('s1', addLearner(1, 's2')),
      ask('s1', promote(2, 's2')),
      raft.expectRefusal('s1', promote(2, 's2'), 'notCaughtUp', SILENCE),
      serves('s1', 'bob'),
      makes('s1', remove(3, 's2')),
    ],
  }),

  scenario({
    id: 'promotion-under-load',
    title: 'the operator asks to promote a learner while a command arrives every 3 ms',
    ownRule: promotedInTime.stuck,
    properties: [promotedInTime.slow],
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2')), {
      requests: raft.stream(450, 500, 3, (client) => put(client, 1, 'x')),
    }),
    script: [
      wait(300),
      raft.commits('s1', put('ann', 1, 'a')),
      wait(210),
      ask('s1', promote(1, 's2')),
      may(output('s1', { type: 'changed' }), raft.PROMOTION + 2 * raft.INTERVAL),
    ],
  }),

  scenario({
    id: 'learner-falls-behind',
    title:
      'a promotion waits while commands keep arriving; ' +
      'after more than two election timeouts the learner receives only what it was originally missing',
    ownRule: raft.learnerCaughtUp,
    world: raft.reliable(
      machines('s1 s2', configuration('s1', 's2'), {
        s1: { ...raft.timeout(600), heartbeatInterval: 200, maxEntries: 1 },
      }),
    ),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      raft.commits('s1', put('bob', 1, 'b')),
      requests('s1', promote(1, 's2'), 1),
      commandsOfCy(3),
      wait(1440),
      release({ where: upTo(0) }),
      wait(raft.INTERVAL),
      heal('late'),
      wait(2 * raft.REPAIR),
      requests('s1', promote(2, 's2'), 2 * raft.PROMOTION),
    ],
  }),

  scenario({
    id: 'one-entry-too-far',
    title: 'a learner answers again after a long silence, and lacks maxEntries + 1 old entries',
    ownRule: unscored(raft.learnerCaughtUp),
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { s1: { maxEntries: 1 } })),
    script: [
      takesOffice('s1'),
      wait(raft.MOMENT),
      hold({ to: 's2' }),
      commandsOfCy(3),
      wait(520),
      release({ where: upTo(1) }),
      wait(2 * raft.DELAY + 1),
      requests('s1', promote(1, 's2'), raft.INTERVAL),
    ],
  }),

  scenario({
    id: 'learner-behind-a-backlog',
    title:
      'commands have waited a long time for the other voter; ' +
      'the learner receives only the first of them, and the operator asks to promote it',
    ownRule: unscored(raft.learnerCaughtUp), // some leaders step down here
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2', 's3'), { s1: { maxEntries: 1 } })),
    script: [
      takesOffice('s1'),
      hold({ to: ['s2', 's3'] }),
      commandsOfCy(5),
      wait(520),
      release({ to: 's3', where: upTo(1) }),
      wait(2 * raft.DELAY + 1),
      requests('s1', promote(1, 's3')),
      times(3, () => [release({ to: 's3', where: upTo(2) }), wait(raft.MOMENT)]),
    ],
  }),

  scenario({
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
      raft.expectConfiguration(remove(2, 's3'), EVENTUALLY),
    ],
  }),
];

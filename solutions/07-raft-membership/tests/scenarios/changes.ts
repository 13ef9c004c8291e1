/** Lab 07 A: when a leader makes a change, and what it answers. */
import { script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { addLearner, configuration, EVENTUALLY, machines, makes, orders, promote, put, remove, requests } = raft;
const { takesOffice } = raft;
const { scenario } = raft.partA;
const { ask, crash, expect, heal, hold, reboot, release, restart, wait } = script;

export const changeTests: readonly Test[] = [
  scenario({
    id: 'change-before-own-commit',
    title: 'a new leader is asked to remove its only follower, which has not answered yet',
    ownRule: raft.ownTermFirst,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1 s2'))),
    script: [
      hold({ type: 'appendEntries' }),
      raft.leads('s1'),
      requests('s1', remove(1, 's2')),
      heal('late'),
      raft.commits('s1', put('ann', 1, 'a')),
      orders('s1', addLearner(2, 's3')),
      orders('s1', remove(3, 's2')),
    ],
  }),

  scenario({
    id: 'change-in-second-reign',
    title: 'a leader whose whole log is committed wins a later term, and is immediately asked for a change',
    ownRule: raft.ownTermFirst,
    world: raft.reliable(machines('s1 s2 p1 p2', configuration('s1 s2 p1'))),
    script: [
      takesOffice('s1'),
      hold({ type: 'appendEntries', to: 's2' }),
      raft.leadsAgain(2),
      requests('s1', remove(1, 'p1')),
      requests('s1', addLearner(3, 'p2')),
      heal('late'),
      raft.commits('s1', put('bob', 1, 'b')),
      orders('s1', remove(2, 'p1')),
    ],
  }),

  scenario({
    id: 'second-change-waits',
    title: 'a promotion waits for its learner, and other changes arrive whose entries never reach the other voter',
    ownRule: raft.oneChangeAtATime,
    world: raft.reliable(machines('s1 s2 s3 p1', configuration('s1 s2', 's3'), { s1: raft.timeout(400) })),
    script: [
      takesOffice('s1'),
      hold({ to: 's2', where: raft.carriesChange }),
      hold({ to: 's3' }),
      raft.commits('s1', put('bob', 1, 'b')),
      requests('s1', promote(1, 's3')),
      requests('s1', addLearner(2, 'p1')),
      release({ to: 's3' }),
      wait(raft.MOMENT),
      requests('s1', remove(3, 's2')),
      heal('late'),
      wait(raft.PROMOTION),
      orders('s1', remove(4, 's3')),
    ],
  }),

  scenario({
    id: 'one-thing-changes',
    title:
      'each kind of change is made while there is a learner that it does not name; ' +
      'one learner is removed while its promotion waits',
    ownRule: raft.changeAsAsked,
    properties: [raft.learnersAsAsked, raft.everyChangeWaits],
    world: raft.reliable(machines('s1 s2 s3 p1', configuration('s1', 's2 p1'))),
    script: [
      takesOffice('s1'),
      orders('s1', addLearner(1, 's3')),
      raft.learnersKeepUp,
      orders('s1', promote(2, 's2')),
      orders('s1', remove(3, 's2')),
      crash('s2'),
      hold({ to: 's3' }),
      raft.commits('s1', put('bob', 1, 'b')),
      requests('s1', promote(4, 's3')),
      requests('s1', remove(5, 's3')),
      heal('late'),
      wait(raft.CHANGE),
    ],
  }),

  scenario({
    id: 'two-to-one',
    title: 'one of two voters dies while a command waits for it, and is removed',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2', configuration('s1 s2'))),
    script: [
      takesOffice('s1'),
      crash('s2'),
      ask('s1', put('bob', 1, 'b')),
      wait(1),
      makes('s1', remove(1, 's2')),
      raft.expectReply('s1', put('bob', 1, 'b')),
    ],
  }),

  scenario({
    id: 'idle-and-nonsense',
    title: 'no client ever writes; the operator asks for three changes, and then for two that are invalid',
    ownRule: raft.changesMade,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1'))),
    script: [
      raft.settles('s1'),
      orders('s1', addLearner(1, 's2')),
      wait(raft.MOMENT),
      makes('s1', addLearner(2, 's3')),
      makes('s1', remove(3, 's3')),
      ask('s1', promote(4, 's3')),
      raft.expectRefusal('s1', promote(4, 's3'), 'invalid'),
      ask('s1', addLearner(5, 's1')),
      expect(raft.answers('s1', addLearner(5, 's1')), raft.CHANGE, 's1 does not answer addLearner s1 (id 5).'),
    ],
  }),

  scenario({
    id: 'answers-across-terms',
    title: 'a leader is deposed with an open change; it is asked as a follower, and again when it leads',
    ownRule: raft.answersTrue,
    properties: [raft.reasonsAccurate],
    world: raft.reliable(machines('s1 s2 p1 p2', configuration('s1 s2 p1'))),
    script: [
      takesOffice('s1'),
      hold({ to: 's2', where: raft.carriesChange }),
      requests('s1', addLearner(1, 'p2')),
      requests('s1', addLearner(2, 'p2')),
      raft.says('p1', raft.heartbeat(2)),
      requests('s1', remove(3, 'p1'), 1),
      heal(),
      raft.leadsAgain(2),
      raft.commits('s1', put('bob', 1, 'b')),
      orders('s1', remove(4, 'p1')),
    ],
  }),

  scenario({
    id: 'slow-promotion',
    title: 'a learner answers heartbeats, but the entry that promotes it is in flight for four election timeouts',
    ownRule: raft.answersTrue,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'))),
    script: [
      takesOffice('s1'),
      orders('s1', promote(1, 's1')),
      raft.learnersKeepUp,
      hold({ where: raft.carriesChange }),
      requests('s1', promote(2, 's2'), 800),
      heal('late'),
      wait(raft.PROMOTION),
    ],
  }),

  scenario({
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
];

/** Lab 07 B: leadership transfer. */
import { script, type Test, times, unscored } from '#course';
import * as raft from '#lab/07-raft-membership';

const { commits, configuration, machines, expectLeader, orders, put, requests, serves, takesOffice, timeout } = raft;
const { transfer, tries } = raft;
const { ask, assume, crash, expect, heal, hold, may, reboot, release, sendsMatching, wait } = script;
const { scenario } = raft.partB;

const pair = configuration('s1 s2');
const three = configuration('s1 s2 s3');
/** No leader gives up before a successor's deadline has passed. */
const patient = timeout(500);
/** The time by which s1 has given up, in ms. */
const GIVEN_UP = 2 * 200 + raft.MOMENT;
const sendsTimeoutNow = sendsMatching({ type: 'timeoutNow' });
const timeoutNow = (term: number) => raft.says('p1', { type: 'timeoutNow', term });
/** s1 is removed, added as a learner, and promoted. */
const rejoined = raft.leaderOf('p1', 1, [
  1,
  raft.change(1, 'p1 p2'),
  raft.change(1, 'p1 p2', 's1'),
  raft.change(1, 's1 p1 p2'),
]);

const transferredInTime = raft.slowOrStuck(raft.carriedOutWithin(raft.CHANGE, raft.transferCompletes));

const all = { checkQuorum: true };

const command = put('bob', 1, 'b');

export const transferTests: readonly Test[] = [
  scenario({
    id: 'successor-lags',
    title: 'the successor has missed three commands',
    ownRule: raft.transferCompletes,
    world: raft.reliable(machines('s1 s2', pair, { s1: { ...patient, maxEntries: 2 } })),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      times(3, (i) => ask('s1', put(`c${i + 1}`, 1, 'x'))),
      wait(raft.MOMENT),
      heal(),
      ask('s1', transfer(1, 's2')),
      expectLeader('s2'),
    ],
  }),

  scenario({
    id: 'transfer-under-load',
    title: 'a command arrives every 3 ms, even after the operator has asked for a transfer',
    ownRule: transferredInTime.stuck,
    properties: [unscored(transferredInTime.slow)],
    world: raft.reliable(machines('s1 s2', pair, { s1: patient }), {
      requests: raft.stream(160, 700, 3, (client) => put(client, 1, 'x')),
    }),
    script: [
      wait(520),
      commits('s1', put('ann', 1, 'a')),
      wait(185),
      ask('s1', transfer(1, 's2')),
      may(raft.becomes('s2', 'leader'), raft.CHANGE + 2 * raft.INTERVAL),
    ],
  }),

  scenario({
    id: 'successor-not-level',
    title: 'the successor has every committed entry but not the last entry, which another voter does have',
    ownRule: raft.successorLevel,
    world: raft.reliable(machines('s1 s2 s3', three, { s1: patient })),
    script: [
      takesOffice('s1'),
      hold({ to: ['s2', 's3'], type: 'appendEntries' }),
      tries('s1', put('bob', 1, 'b')),
      requests('s1', transfer(1, 's2')),
      release({ to: 's3' }),
      wait(raft.MOMENT),
      heal('late'),
      raft.leads('s2'),
    ],
  }),

  scenario({
    id: 'successor-returns-late',
    title: 'the successor is cut off until the leader has had time to give up',
    ownRule: unscored(raft.successorLevel),
    world: raft.reliable(machines('s1 s2 s3', three)),
    script: [
      takesOffice('s1'),
      hold({ to: 's2' }),
      commits('s1', put('bob', 1, 'b')),
      orders('s1', transfer(1, 's2')),
      heal('late'),
      wait(raft.INTERVAL + raft.MOMENT),
    ],
  }),

  scenario({
    id: 'quiet-after-timeout-now',
    title:
      'a read, a command and a change arrive while timeoutNow is delayed; ' +
      'this happens twice, first at a leader that has just won',
    ownRule: raft.transferQuiet,
    world: raft.reliable(machines('s1 s2 p1', pair, { s1: patient })),
    script: [
      hold({ type: 'timeoutNow' }),
      raft.settles('s1'),
      times(2, (i) => [
        ask('s1', transfer(i + 1, 's2')),
        may(sendsTimeoutNow, raft.CHANGE),
        tries('s1', raft.read('bob', i + 1)),
        tries('s1', put('cy', i + 1, 'c')),
        requests('s1', i + 1 === 1 ? raft.addLearner(3, 'p1') : raft.remove(4, 's2'), 1000 + raft.CHANGE),
      ]),
    ],
  }),

  scenario({
    id: 'timeout-now-arrives',
    title:
      'a voter receives an old timeoutNow, the current one after a restart, and a duplicate; then its election fails',
    ownRule: raft.successorStands,
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'))),
    script: [
      raft.says('p1', raft.heartbeat(2)),
      timeoutNow(1),
      reboot('s1'),
      wait(1),
      timeoutNow(2),
      timeoutNow(2),
      wait(300),
    ],
  }),

  scenario({
    id: 'timeout-now-while-changing',
    title: 'timeoutNow arrives late, at a learner; it arrives again when the promotion is appended but not committed',
    ownRule: raft.successorStands,
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { s1: patient })),
    script: [rejoined(0, 3, 3), timeoutNow(1), rejoined(3, 4, 3), timeoutNow(1), wait(raft.MOMENT)],
  }),

  scenario({
    id: 'sticky-voters',
    title: 'all servers have checkQuorum, and the leader is asked to hand over',
    ownRule: raft.transferVoteHeard,
    world: raft.reliable(machines('s1 s2 s3', three, { all: { checkQuorum: true }, s1: patient })),
    script: [takesOffice('s1'), ask('s1', transfer(1, 's2')), raft.leads('s2'), wait(raft.MOMENT)],
  }),

  scenario({
    id: 'transfer-to-a-learner',
    title: 'a follower is asked to hand over, and the leader to hand over to a learner, a non-member and itself',
    ownRule: raft.reasonsAccurate,
    world: raft.reliable(machines('s1 s2 s3', configuration('s1', 's2'))),
    script: [
      takesOffice('s1'),
      requests('s2', transfer(1, 's1'), 1),
      ['s2', 's3', 's1'].map((node, i) => [
        ask('s1', transfer(2 + i, node)),
        raft.expectRefusal('s1', transfer(2 + i, node), 'invalid'),
      ]),
    ],
  }),

  scenario({
    id: 'transfer-after-promotion',
    title: 'four times, a transfer whose timeoutNow never arrives follows a promotion, each time later',
    ownRule: raft.reasonsAccurate,
    world: raft.reliable(machines('s1 s2', configuration('s1', 's2'), { s1: timeout(400) })),
    script: [
      hold({ type: 'timeoutNow' }),
      takesOffice('s1'),
      [1, 2, 3, 4].map((nth) => [
        raft.learnersKeepUp,
        orders('s1', raft.promote(10 * nth, 's2')),
        wait(300 * nth - 200),
        ask('s1', transfer(10 * nth + 1, 's2')),
        may(raft.answers('s1', transfer(10 * nth + 1, 's2')), 2 * GIVEN_UP),
        orders('s1', raft.remove(10 * nth + 2, 's2')),
        orders('s1', raft.addLearner(10 * nth + 3, 's2')),
      ]),
    ],
  }),

  scenario({
    id: 'successor-crashes',
    title: 'the successor crashes while timeoutNow is in flight',
    ownRule: raft.transferAbandoned,
    world: raft.reliable(machines('s1 s2 s3', three)),
    script: [
      takesOffice('s1'),
      hold({ type: 'timeoutNow' }),
      ask('s1', transfer(1, 's2')),
      assume(sendsTimeoutNow, raft.CHANGE, 's1 did not send timeoutNow.'),
      crash('s2'),
      raft.expectRefusal('s1', transfer(1, 's2'), 'timedOut', GIVEN_UP),
      serves('s1', 'bob'),
      raft.makes('s1', raft.remove(2, 's2')),
    ],
  }),

  scenario({
    id: 'operator-retries',
    title: 'timeoutNow never arrives, the successor keeps answering, and the operator keeps retrying',
    ownRule: raft.transferAbandoned,
    world: raft.reliable(machines('s1 s2', pair), {
      requests: [450, 600, 750].map((at, i) => ({ at, node: 's1', request: transfer(2 + i, 's2') })),
    }),
    script: [
      hold({ type: 'timeoutNow' }),
      wait(220),
      tries('s1', put('ann', 1, 'a')),
      wait(60),
      ask('s1', transfer(1, 's2')),
      expect(
        raft.answers('s1', transfer(1, 's2')),
        GIVEN_UP,
        `s1 does not answer transfer s2 (id 1) within ${GIVEN_UP} ms.`,
      ),
    ],
  }),

  scenario({
    id: 'transfer-left-over',
    title: 'a leader is deposed during a transfer to a silent server, and wins again',
    ownRule: raft.transferAbandoned,
    world: raft.reliable(machines('s1 s2 p1', configuration('s1 s2 p1'))),
    script: [takesOffice('s1'), requests('s1', transfer(1, 'p1')), raft.leadsAgain(2), serves('s1', 'bob')],
  }),

  scenario({
    id: 'successor-dies-as-candidate',
    title: 'the successor crashes as soon as it asks for votes; much later, a client sends a command',
    ownRule: raft.transferAbandoned,
    world: raft.reliable(machines('s1 s2 s3', three, { all, s1: timeout(500) }), {
      requests: raft.retrying(command, 's1 s3', 2000),
    }),
    script: [
      takesOffice('s1'),
      ask('s1', transfer(1, 's2')),
      may(sendsMatching({ from: 's2', type: 'requestVote' }), raft.CHANGE),
      crash('s2'),
      raft.someoneApplies(command),
    ],
  }),
];

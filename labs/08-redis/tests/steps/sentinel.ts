/** The checks of part B. The servers are scripted, so these do not depend on part A. */
import { lessonStep, type NodeId, type Script, script, times } from '#course';
import type { SentinelOptions } from '../../messages.ts';
import * as redis from '../index.ts';
import {
  check,
  type Fields,
  fromNow,
  INSTANT,
  NEXT_PERIOD,
  SOON,
  scriptedExcept,
  tells,
  tellsAndInterrupts,
} from './common.ts';

const { ask, expect, never, reboot, sends, sendsMatching, status, wait } = script;
const { PERIOD } = redis;

/** What each server says in its pongs. The best replica is c. */
const pongs = {
  a: { master: null, offset: 9, priority: 100 },
  b: { master: 'a', offset: 7, priority: 100 },
  c: { master: 'a', offset: 8, priority: 100 },
};
const watched = ['a', 'b', 'c'] as const;

// Requests at the same instant arrive in any order, so each of these takes a moment.
const answersPings = (server: keyof typeof pongs, changes: Fields = {}) => [
  ask(server, { type: 'reply', on: 'ping', message: { type: 'pong', ...pongs[server], ...changes } }),
  wait(INSTANT),
];
const fallsSilent = (server: NodeId) => [ask(server, { type: 'reply', on: 'ping' }), wait(INSTANT)];

/**
 * By default only s1 runs your code, the quorum is a majority, `downAfter` is 2 periods, and `failoverTimeout` is 5.
 */
function sentinels(count: number, options: Partial<SentinelOptions> = {}, real = ['s1']) {
  const nodes = scriptedExcept(real, [...redis.servers(watched), ...redis.sentinels(count, watched, options)]);
  return (hint: string, script: Script) =>
    check('B', hint, nodes, [watched.map((server) => answersPings(server)), script]);
}
const three = sentinels(3);
const alone = sentinels(1);
const patient = sentinels(3, { downAfter: 5 * PERIOD, failoverTimeout: 8 * PERIOD });
const unanimous = sentinels(3, { quorum: 3 });
const four = sentinels(4, { quorum: 2 });
const rivals = sentinels(3, { quorum: 1 }, ['s1', 's2']);

const sees = (state: string, within: number, situation: string) =>
  expect(status('s1', { sees: state }), within, `${situation}, but s1 did not set \`sees\` to '${state}'.`);
const neverSees = (state: string, within: number, situation: string) =>
  never(status('s1', { sees: state }), within, `${situation}, but s1 set \`sees\` to '${state}'.`);
/** Long enough for any design to see SDOWN. */
const suspects = [fallsSilent('a'), wait(4.2 * PERIOD)];

const agrees = (from: NodeId) =>
  ask(from, { type: 'reply', on: 'isDown', message: { type: 'downReply', master: 'a', isDown: true } });
const says = (from: NodeId, isDown: boolean, master = 'a') => tells(from, 's1', { type: 'downReply', master, isDown });
const saysDown = (master: NodeId) => sends('s1', 's3', { type: 'downReply', master, isDown: true });
const confirmsDown = [
  tells('s3', 's1', { type: 'isDown', master: 'a' }),
  expect(saysDown('a'), SOON, 'a is silent, but s1 did not answer `isDown` with a `downReply` that says true.'),
];
const deniesDown = (master: NodeId) => [
  tells('s3', 's1', { type: 'isDown', master }),
  never(saysDown(master), SOON, `${master} answers every ping, but s1 said that it is down.`),
];

const askVote = (epoch: number) => ({ type: 'askVote', epoch, master: 'a' }) as const;
const votesFor = (candidate: NodeId, epoch: number) => [
  tells(candidate, 's1', askVote(epoch)),
  expect(
    sends('s1', candidate, { type: 'vote', epoch }),
    SOON,
    `${candidate} asked first in epoch ${epoch}, but got no \`vote\` for that epoch.`,
  ),
];
const refuses = (candidate: NodeId, epoch: number) => [
  tells(candidate, 's1', askVote(epoch)),
  never(sends('s1', candidate, { type: 'vote', epoch }), SOON, `s1 gave a second vote in epoch ${epoch}.`),
];

const standsIn = (epoch: number) =>
  ['s2', 's3'].map((to) =>
    expect(
      sends('s1', to, askVote(epoch)),
      16 * PERIOD,
      `a is silent, and a quorum agrees, but s1 sent ${to} no \`askVote\` about a for epoch ${epoch}.`,
    ),
  );
const neverStands = (epoch: number, within: number, situation: string) =>
  never(sends('s1', 's2', { type: 'askVote', epoch }), within, `${situation}, but s1 stood in epoch ${epoch}.`);
const stands = [fallsSilent('a'), agrees('s2'), standsIn(1)];
const standApart = (epoch: number) => [
  expect(sends(['s1', 's2'], 's3', askVote(epoch)), 16 * PERIOD, `a is silent, but nobody stood in epoch ${epoch}.`),
  never(sends(['s1', 's2'], 's3', askVote(epoch)), INSTANT, 's1 and s2 stood at the very same instant.'),
];

const vote = (from: NodeId, epoch = 1) => tells(from, 's1', { type: 'vote', epoch });
const wins = [stands, vote('s2')];
const orders = (to: NodeId | readonly NodeId[], master: NodeId | null) =>
  sends('s1', to, { type: 'replicaOf', master });
const promotes = (best: NodeId, within = 3 * PERIOD) =>
  expect(
    orders(best, null),
    within,
    `s1 had enough votes, its own included, but did not send the best replica, ${best}, \`replicaOf\` with null.`,
  );
const promotesNobody = (situation: string) =>
  never(orders(watched, null), 3 * PERIOD, `${situation}, but s1 promoted a server.`);

const hello = (master: NodeId, configEpoch: number, currentEpoch = configEpoch) =>
  tells('s3', 's1', { type: 'hello', master, configEpoch, currentEpoch });
const saysHello = (fields: Fields, within: number, situation: string) =>
  expect(
    sends('s1', 's2', { type: 'hello', ...fields }),
    within,
    `${situation}, but s1 sent no \`hello\` with ${JSON.stringify(fields)}.`,
  );
const announces = [
  wins,
  promotes('c'),
  answersPings('c', { master: null }),
  saysHello({ master: 'c', configEpoch: 1 }, 5 * PERIOD, 'c now answers every `ping` as a master'),
];
const corrects = (server: NodeId, master: NodeId) =>
  expect(
    orders(server, master),
    10 * PERIOD,
    `${server}'s pongs keep naming the wrong master, but s1 did not tell it to follow ${master}.`,
  );
const waitsToCorrect = never(
  sendsMatching({ to: 'b', type: 'replicaOf' }),
  3 * PERIOD - 3,
  's1 corrected b, which had disagreed for less than 3 periods.',
);

export const sentinelSteps = [
  ...lessonStep('B1', 'Watch', 'sentinel.ts', [
    three(
      'The tick',
      times(3, () => [
        watched.map((to) =>
          expect(
            sends('s1', to, { type: 'ping' }),
            NEXT_PERIOD,
            `A period passed without a \`ping\` from s1 to ${to}.`,
          ),
        ),
        ['s2', 's3'].map((to) =>
          expect(
            sends('s1', to, { type: 'hello', master: 'a', configEpoch: 0, currentEpoch: 0 }),
            NEXT_PERIOD,
            `A period passed without a \`hello\` from s1 to ${to} with the master and the epochs in \`saved\`.`,
          ),
        ),
      ]),
    ),
    three('Timing the silence', [fallsSilent('b'), neverSees('sdown', 5 * PERIOD, 'a answered every ping')]),
    three('Restarting the timeout at every ping', [
      watched.map(fallsSilent),
      sees('sdown', 4.5 * PERIOD, 'a has never answered'),
    ]),
    patient('Timing the silence', [
      wait(2 * PERIOD),
      watched.map(fallsSilent),
      neverSees('sdown', 3.5 * PERIOD, 'a has been silent for less than `downAfter`'),
      sees('sdown', 4 * PERIOD, 'a fell silent'),
      answersPings('a'),
      sees('up', 2.5 * PERIOD, 'a answers pings again'),
      fallsSilent('a'),
      sees('sdown', 7.5 * PERIOD, 'a fell silent again'),
    ]),
    three('Accepting any pong', [
      answersPings('a', { master: 'b' }),
      sees('sdown', 4.5 * PERIOD, 'a answers every `ping` as a replica'),
    ]),
    three('Accepting any pong', [
      answersPings('b', { master: null }),
      fallsSilent('a'),
      sees('sdown', 4.5 * PERIOD, 'Only servers other than a answer'),
    ]),
  ]),
  ...lessonStep('B2', 'Ask', 'sentinel.ts', [
    three('Asking and answering', [
      deniesDown('a'),
      suspects,
      times(3, () =>
        ['s2', 's3'].map((to) =>
          expect(
            sends('s1', to, { type: 'isDown', master: 'a' }),
            3 * PERIOD,
            `a stays silent, but s1 did not keep sending ${to} \`isDown\`.`,
          ),
        ),
      ),
      confirmsDown,
    ]),
    three('Reaching the quorum', [
      suspects,
      neverSees('odown', PERIOD, 'No other sentinel agreed'),
      agrees('s2'),
      sees('odown', 4 * PERIOD, 'a is silent, s2 agrees, and the quorum is 2'),
      answersPings('a'),
      sees('up', 2.5 * PERIOD, 'a answers pings again'),
    ]),
    alone('Reaching the quorum', [suspects, sees('odown', PERIOD, 'a is silent, and the quorum is 1')]),
    three('Reaching the quorum', [
      ['s2', 's3'].map((from) => [says(from, true), neverSees('odown', PERIOD, 'a answers every ping from s1')]),
    ]),
    three('Asking and answering', [suspects, says('s2', true), wait(PERIOD), confirmsDown]),
    three('Counting replies instead of sentinels that agree', [
      suspects,
      says('s2', false),
      neverSees('odown', NEXT_PERIOD, 's2 said that a is up'),
    ]),
    unanimous('Counting replies instead of sentinels that agree', [
      suspects,
      times(2, () => says('s2', true)),
      neverSees('odown', NEXT_PERIOD, 'The quorum is 3, and only s2 agreed, twice'),
      says('s2', false),
      says('s3', true),
      neverSees('odown', NEXT_PERIOD, 'The quorum is 3, and s2 has changed its mind'),
    ]),
    three('Ignoring which master is meant', [
      suspects,
      deniesDown('b'),
      says('s2', true, 'b'),
      neverSees('odown', NEXT_PERIOD, 's2 spoke only about b'),
    ]),
    unanimous('Reaching the quorum', [
      suspects,
      says('s2', true),
      wait(NEXT_PERIOD),
      says('s3', true),
      sees('odown', NEXT_PERIOD, 'Both other sentinels have agreed within 2 periods'),
    ]),
    three('Reaching the quorum', [
      suspects,
      says('s2', true),
      wait(PERIOD),
      says('s2', false),
      sees('sdown', NEXT_PERIOD, 'The only sentinel that agreed has changed its mind'),
    ]),
  ]),
  ...lessonStep('B3', 'Vote', 'sentinel.ts', [
    three('Granting a vote', [
      suspects,
      votesFor('s2', 1),
      votesFor('s3', 4),
      saysHello({ currentEpoch: 4, configEpoch: 0 }, NEXT_PERIOD, 's1 voted in epoch 4'),
    ]),
    three('Voting only if the master looks down', votesFor('s2', 1)),
    three('Voting twice in an epoch', [votesFor('s2', 2), refuses('s3', 2), votesFor('s2', 3), refuses('s3', 2)]),
    three('Forgetting the vote in a crash', [votesFor('s2', 1), reboot('s1'), refuses('s3', 1)]),
    // If the first vote of an epoch got out, `one-vote` forbids the second.
    three(
      'Forgetting the vote in a crash',
      [1, 2, 3].map((n) => [wait(SOON), tellsAndInterrupts('s2', 's1', askVote(n), n), tells('s3', 's1', askVote(n))]),
    ),
  ]),
  ...lessonStep('B4', 'Stand', 'sentinel.ts', [
    three('From ODOWN to a request', stands),
    three('Standing without ODOWN', [suspects, neverStands(1, 3 * PERIOD, 'No other sentinel agreed that a is down')]),
    three('Not recording your own vote', [stands, refuses('s3', 1), reboot('s1'), refuses('s3', 1)]),
    three('The pause after a vote', [
      stands,
      neverStands(2, 5 * PERIOD - 1, 'Its last attempt is less than `failoverTimeout` old'),
      standsIn(2),
    ]),
    three('The pause after a vote', [
      suspects,
      votesFor('s3', 3),
      agrees('s2'),
      neverStands(4, 5 * PERIOD - 2, 'It voted for s3 less than `failoverTimeout` ago'),
      standsIn(4),
    ]),
    three('Standing without ODOWN', [stands, answersPings('a'), neverStands(2, 12 * PERIOD, 'a answers pings again')]),
    three('The pause after a vote', [
      votesFor('s3', 1),
      wait(11 * PERIOD),
      fallsSilent('a'),
      agrees('s2'),
      standsIn(2),
    ]),
    unanimous('Letting opinions expire', [
      suspects,
      says('s2', true),
      wait(7 * PERIOD),
      agrees('s3'),
      neverStands(1, 4 * PERIOD, 'The quorum is 3, and the opinion of s2 is over 7 periods old'),
    ]),
    patient('Letting opinions expire', [
      fallsSilent('a'),
      wait(7.2 * PERIOD),
      votesFor('s3', 1),
      says('s2', true),
      neverStands(2, 17 * PERIOD, 'The opinion of s2 expired during the pause after a vote'),
    ]),
    rivals('Waiting a fixed time', [
      fallsSilent('a'),
      ['s1', 's2'].map((to) => ask('s3', redis.send(to, askVote(1)))),
      standApart(2),
    ]),
    alone('From ODOWN to a request', [
      suspects,
      expect(
        status('s1', { currentEpoch: 1 }),
        4 * PERIOD,
        'a is silent, and s1 is a quorum by itself, but it did not stand.',
      ),
    ]),
  ]),
  ...lessonStep('B5', 'Promote', 'sentinel.ts', [
    three('From the votes to the order', [
      fallsSilent('b'),
      wins,
      promotes('c'),
      times(2, () => expect(orders('c', null), 3 * PERIOD, 'c did not obey, but s1 did not keep repeating its order.')),
    ]),
    alone('From the votes to the order', [fallsSilent('b'), suspects, promotes('c', 6 * PERIOD)]),
    four('Checking only one threshold', [fallsSilent('b'), wins, promotesNobody('Two votes of four are no majority')]),
    unanimous('Checking only one threshold', [
      agrees('s3'),
      wins,
      promotesNobody('Two votes are less than the quorum of 3'),
    ]),
    four('Counting old or repeated votes', [
      wins,
      vote('s2'),
      promotesNobody('Only s1 and s2 have voted, out of four'),
    ]),
    four('Counting old or repeated votes', [
      vote('s2'),
      wins,
      standsIn(2),
      vote('s3', 2),
      vote('s4', 1),
      promotesNobody('Only two sentinels of four have voted in epoch 2'),
    ]),
    three('Ranking the servers', [wins, promotes('c')]),
    three('Ranking the servers', [wait(2 * PERIOD), answersPings('b', { offset: 10 }), wins, promotes('b')]),
    three('Ranking the servers', [answersPings('b', { priority: 20, offset: 0 }), wins, promotes('b')]),
    three('Which servers qualify', [answersPings('c', { priority: 0 }), wins, promotes('b')]),
    three('Which servers qualify', [wait(2 * PERIOD), fallsSilent('c'), wait(5 * PERIOD), wins, promotes('b')]),
    three('Which servers qualify', [
      answersPings('a', { master: 'b' }),
      agrees('s2'),
      standsIn(1),
      vote('s2'),
      promotes('c'),
    ]),
    three('Which servers qualify', [fallsSilent('b'), answersPings('c', { master: null }), wins, promotes('c')]),
    three('Which servers qualify', [watched.map(fallsSilent), wins, promotesNobody('No server has ever answered')]),
    three('Choosing again', [
      wins,
      promotes('c'),
      answersPings('b', { offset: 10 }),
      never(orders('b', null), 3 * PERIOD, 's1 promoted both c and b in one attempt.'),
    ]),
    three('Choosing again', [
      wins,
      promotes('c'),
      answersPings('c', { priority: 0 }),
      standsIn(2),
      vote('s2', 2),
      promotes('b'),
    ]),
    three('From the votes to the order', [
      watched.map(fallsSilent),
      wins,
      answersPings('b'),
      promotes('b', 4.5 * PERIOD),
    ]),
  ]),
  ...lessonStep('B6', 'Announce', 'sentinel.ts', [
    three('Announcing a promotion', [
      announces,
      expect(orders('b', 'c'), 8 * PERIOD, 's1 made c the master, but did not tell b to follow it.'),
      never(orders('c', 'c'), INSTANT, 's1 told c to follow itself.'),
    ]),
    // `one-master-per-epoch` forbids naming b.
    three('Announcing a promotion', [
      wins,
      promotes('c'),
      answersPings('b', { master: null }),
      times(2, () =>
        expect(orders('c', null), 3 * PERIOD, 'c has not obeyed yet, but s1 stopped repeating its order.'),
      ),
    ]),
    three('The two epochs of a hello', [
      answersPings('b', { master: null }),
      hello('a', 0, 5),
      saysHello({ configEpoch: 0, currentEpoch: 5 }, NEXT_PERIOD, 's1 heard of epoch 5'),
      hello('b', 2, 3),
      saysHello({ master: 'b', configEpoch: 2, currentEpoch: 5 }, NEXT_PERIOD, 's1 heard of a newer configuration'),
      hello('c', 1, 6),
      saysHello({ master: 'b', configEpoch: 2, currentEpoch: 6 }, NEXT_PERIOD, 's1 heard of an older configuration'),
      hello('b', 7),
      saysHello(
        { configEpoch: 7, currentEpoch: 7 },
        NEXT_PERIOD,
        's1 heard of a newer configuration with the same master',
      ),
    ]),
    three('The two epochs of a hello', [stands, hello('a', 0, 1), vote('s2'), promotes('c')]),
    three('The two epochs of a hello', [
      hello('a', 0, 5),
      tells('s2', 's1', askVote(3)),
      fromNow,
      saysHello({ currentEpoch: 5 }, NEXT_PERIOD, 's1 knew of epoch 5 when it was asked to vote in epoch 3'),
    ]),
    // `configuration-kept` judges each boot.
    three('Not storing the configuration', [hello('b', 2), reboot('s1'), wait(1)]),
    three('Not storing the configuration', [announces, reboot('s1'), wait(1)]),
    three('Announcing the current epoch', [
      wins,
      promotes('c'),
      hello('a', 0, 5),
      answersPings('c', { master: null }),
      never(status('s1', { configEpoch: 5 }), 4 * PERIOD, 's1 won epoch 1, but announced its master with epoch 5.'),
    ]),
    three('Keeping what was about the old master', [
      stands,
      hello('b', 2),
      vote('s2'),
      promotesNobody('Another sentinel has already replaced a'),
    ]),
    three('Keeping what was about the old master', [suspects, hello('b', 1), deniesDown('b')]),
    three('Keeping what was about the old master', [announces, deniesDown('c')]),
    // The timeout for a would end just after the change of master.
    patient('Keeping what was about the old master', [
      fallsSilent('a'),
      wait(4.8 * PERIOD),
      hello('b', 1),
      times(4, () => deniesDown('b')),
    ]),
    unanimous('Keeping what was about the old master', [
      suspects,
      says('s2', true),
      hello('b', 1),
      wait(3.5 * PERIOD),
      says('s3', true, 'b'),
      neverStands(2, 3 * PERIOD, 'The quorum is 3, and s2 has spoken only about the old master'),
    ]),
    three('Keeping what was about the old master', [
      suspects,
      fallsSilent('b'),
      hello('b', 1),
      expect(
        sends('s1', 's2', { type: 'isDown', master: 'b' }),
        7 * PERIOD,
        'The new master, b, is silent too, but s1 sent no `isDown` about it.',
      ),
    ]),
  ]),
  ...lessonStep('B7', 'Demote', 'sentinel.ts', [
    three('Timing a disagreement', [answersPings('b', { master: null }), times(2, () => corrects('b', 'a'))]),
    three('Which pongs disagree', [
      never(
        sendsMatching({ type: 'replicaOf' }),
        7 * PERIOD,
        'Every server has the right role, but s1 sent `replicaOf`.',
      ),
    ]),
    three('Correcting too soon', [answersPings('b', { master: null }), waitsToCorrect]),
    three('Correcting only masters', [answersPings('c', { master: 'b' }), corrects('c', 'a')]),
    three('Which pongs disagree', [
      answersPings('b', { master: null }),
      hello('b', 1),
      corrects('a', 'b'),
      corrects('c', 'b'),
    ]),
    three('Correcting too soon', [
      answersPings('b', { master: null }),
      wait(2 * PERIOD),
      answersPings('b'),
      wait(3 * PERIOD),
      answersPings('b', { master: null }),
      waitsToCorrect,
    ]),
    three('Imposing a master that is down', [
      suspects,
      answersPings('b', { master: null }),
      never(orders('b', 'a'), 7 * PERIOD, 's1 told b to follow a, which is silent.'),
    ]),
    three('Imposing a master that is down', [
      stands,
      answersPings('b', { master: null }),
      never(orders('b', 'a'), 7 * PERIOD, 's1 told b to follow a, which a quorum has found down.'),
    ]),
  ]),
];

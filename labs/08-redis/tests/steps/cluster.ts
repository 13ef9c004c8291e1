/** The checks of part C. */
import { lessonStep, type NodeId, type Script, script, times, withHint } from '#course';
import type { Claim, Message, MessageOf } from '../../messages.ts';
import * as redis from '../index.ts';
import { checkSlot } from '../public.suite.ts';
import {
  answers,
  check,
  connects,
  error,
  type Fields,
  fromNow,
  INSTANT,
  listsOnly,
  NEXT_PERIOD,
  ok,
  SOON,
  scriptedExcept,
  tells,
  tellsAndInterrupts,
  value,
} from './common.ts';

const { ask, crash, expect, hold, may, never, output, reboot, restart, sends, sendsMatching, status, wait } = script;
const { get, set, PERIOD } = redis;

const hashes = (hint: string, keys: string[]) =>
  withHint(hint, {
    call: { file: 'cluster-node.ts', export: 'keySlot' },
    cases: { table: keys.map((key) => [key]) },
    check: checkSlot,
  });

/** The claims at the first boot. Only some checks have the fourth shard, which then owns slot 3 instead of a1. */
const claims = {
  a1: { owner: 'a1', epoch: 1, slots: [0, 3] },
  b1: { owner: 'b1', epoch: 2, slots: [1] },
  c1: { owner: 'c1', epoch: 3, slots: [2] },
};
const SLOTS = 4;
const successor = (owner: NodeId, epoch = 4) => ({ ...claims.a1, owner, epoch });

/** Only the `real` nodes run your code. `nodeTimeout` is 2 periods. */
function cluster(real: NodeId[], sizes = [3, 1, 1]) {
  const shards = redis.shardsOf(sizes);
  const nodes = scriptedExcept(real, redis.cluster(shards, { slots: redis.slotTable(shards, SLOTS) }));
  return (hint: string, script: Script) => check('C', hint, nodes, script);
}
const a1 = cluster(['a1']);
const a2 = cluster(['a2']);
const b1 = cluster(['b1']);
const b1OfFour = cluster(['b1'], [1, 1, 1, 1]);
const pair = cluster(['a1', 'a2']);
const pairOfFour = cluster(['a1', 'a2'], [2, 1, 1, 1]);
const rivals = cluster(['a1', 'a2', 'a3']);
const largeShard = cluster(['a1', 'a2'], [5, 1, 1]);

const heartbeat = (claim: Claim, changes: Partial<MessageOf<'heartbeat'>> = {}): Message => ({
  type: 'heartbeat',
  claim,
  currentEpoch: Math.max(3, claim.epoch),
  offset: 0,
  suspects: [],
  ...changes,
});
const repeats = (from: NodeId, to: NodeId, message: Message) => ask(from, { type: 'repeat', to, message });
const hears = (to: NodeId, from: keyof typeof claims, suspects: NodeId[] = []) =>
  repeats(from, to, heartbeat(claims[from], { suspects }));
const learns = (node: NodeId, claim: Claim) => tells('c1', node, { type: 'update', claim });
const gossips = (from: NodeId, fields: Fields, situation: string, within = NEXT_PERIOD, to = 'c1') =>
  expect(
    sends(from, to, { type: 'heartbeat', ...fields }),
    within,
    `${situation}, but ${from} sent ${to} no \`heartbeat\` with ${JSON.stringify(fields)}.`,
  );
const assigns = (slot: number, owner: NodeId) => status('b1', { slots: { [slot]: { owner } } });
const follows = (node: NodeId, master: NodeId) => [
  expect(status(node, { master }), SOON, `${master} has the newest claim, but ${node} did not follow it.`),
  expect(sends(node, master, { type: 'psync' }), NEXT_PERIOD, `${node} follows ${master}, but sent it no \`psync\`.`),
];

const keyOfA = redis.keyIn(0, SLOTS);
const keyOfB = redis.keyIn(1, SLOTS);
/** Long enough for a node that has found a majority to start serving. */
const joins = wait(6 * PERIOD);
const isDown = (node: NodeId, id: number, situation: string) =>
  answers(node, get(id, keyOfB), error('CLUSTERDOWN'), situation);
const redirects = (node: NodeId, owner: NodeId) =>
  answers(node, get(9, keyOfA), { type: 'moved', slot: 0, node: owner }, `${node} knows that ${owner} owns the slot`);

/** Long enough for any design to suspect a silent node. */
const timesOut = wait(4.2 * PERIOD);
const listsSuspect = (node: NodeId) =>
  sendsMatching({ from: 'b1', type: 'heartbeat', where: (it) => Object(it).suspects.includes(node) });
const flags = (node: NodeId, failed = 'a1') => status(node, (it) => Object(it).failed.includes(failed));
const neverFlags = (node: NodeId, situation: string) =>
  never(flags(node), 6 * PERIOD, `${situation}, but ${node} flagged a1.`);
const failOfA1 = { type: 'fail', node: 'a1' } as const;
const learnsOfFailure = (node: NodeId) => [timesOut, tells('c1', node, failOfA1)];

const askFailover = (epoch: number) => ({ type: 'askFailover', epoch, claim: claims.a1 }) as const;
const votesFor = (candidate: NodeId, epoch: number) => [
  tells(candidate, 'b1', askFailover(epoch)),
  expect(
    sends('b1', candidate, { type: 'vote', epoch }),
    SOON,
    `${candidate} asked first in epoch ${epoch} to replace a1, which is flagged, but got no \`vote\` for that epoch.`,
  ),
];
const refuses = (voter: NodeId, epoch: number, situation: string) => [
  tells('a3', voter, askFailover(epoch)),
  never(sendsMatching({ type: 'vote' }), SOON, `${situation}, but ${voter} voted for a3.`),
];

/** a2 copies a1, which then crashes and is flagged. */
const masterFails = [hears('a2', 'b1'), hears('a2', 'c1'), wait(SOON), crash('a1'), learnsOfFailure('a2')];
const standsIn = (epoch: number, within: number) =>
  ['b1', 'c1'].map((to) =>
    expect(
      sends('a2', to, { type: 'askFailover', epoch, claim: { owner: 'a1', epoch: 1, slots: [0] } }),
      within,
      `a1 is flagged, but a2 did not send ${to} \`askFailover\` in time, with epoch ${epoch} and a1's claim.`,
    ),
  );
const neverStands = (within: number, situation: string) =>
  never(sendsMatching({ from: 'a2', type: 'askFailover' }), within, `${situation}, but a2 asked for votes.`);
const stands = [masterFails, standsIn(4, 4 * PERIOD)];
const standsAgain = standsIn(5, 12 * PERIOD);
const vote = (from: NodeId, epoch = 4) => tells(from, 'a2', { type: 'vote', epoch });
const wins = [
  stands,
  vote('b1'),
  vote('c1'),
  gossips('a2', { claim: successor('a2') }, 'Two of three masters voted for a2', 2.5 * PERIOD),
];
const staysReplica = (situation: string) =>
  never(status('a2', { master: null }), PERIOD, `${situation}, but a2 became a master.`);

const takesOver = [ask('a2', { type: 'takeover' }), wait(1)];
const keepsEpoch = (node: NodeId, situation: string) =>
  never(status(node, { currentEpoch: 4 }), NEXT_PERIOD, `${situation}, but ${node} took a new epoch.`);

export const clusterSteps = [
  ...lessonStep('C1', 'Hash', 'cluster-node.ts', [
    hashes('The checksum', ['', '123456789', 'foo']),
    hashes('Finding the wrong brace', ['{foo}bar', 'a{foo}{b}', '{{foo}}', '}a{foo}', '{foo', 'foo}']),
    hashes('Hashing an empty tag', ['{}foo', '{}{foo}']),
  ]),
  ...lessonStep('C2', 'Gossip', 'cluster-node.ts', [
    pair(
      'Booting and sending heartbeats',
      times(3, () =>
        ['a1', 'a2'].map((from) =>
          ['a3', 'c1'].map((to) =>
            gossips(from, { claim: claims.a1, currentEpoch: 3, offset: 0 }, 'A period passed', NEXT_PERIOD, to),
          ),
        ),
      ),
    ),
    a2(
      'Taking over the timers of Server',
      times(3, () =>
        expect(
          sends('a2', 'a1', { type: 'psync' }),
          NEXT_PERIOD,
          'a2 is a replica, but a period passed without a `psync`.',
        ),
      ),
    ),
    b1('Merging a claim', [
      tells('a3', 'b1', heartbeat(successor('a2'))),
      expect(assigns(0, 'a2'), SOON, "A `heartbeat` had a newer claim by a2, but b1's table does not show it."),
      learns('b1', successor('a3', 5)),
      expect(assigns(3, 'a3'), SOON, "An `update` had a newer claim by a3, but b1's table does not show all of it."),
    ]),
    b1('Merging a claim', [
      learns('b1', successor('a2')),
      [successor('a3'), claims.a1].map((claim) => [
        learns('b1', claim),
        never(assigns(0, claim.owner), SOON, 'b1 adopted a claim whose epoch was no higher than that in its table.'),
      ]),
      learns('b1', { owner: 'c1', epoch: 7, slots: [0, 2] }),
      learns('b1', successor('a3', 5)),
      expect(
        assigns(3, 'a3'),
        SOON,
        'A claim was outdated for slot 0 and newer for slot 3, but b1 did not adopt it for slot 3.',
      ),
    ]),
    b1('Passing on what is newer', [
      tells('c1', 'b1', heartbeat(claims.c1, { currentEpoch: 5 })),
      tells('a2', 'b1', heartbeat(successor('a2'))),
      fromNow,
      gossips('b1', { currentEpoch: 5 }, 'b1 heard of epoch 5, and then of epoch 4'),
      learns('b1', successor('a3', 7)),
      gossips('b1', { currentEpoch: 7 }, 'b1 got a claim with epoch 7'),
    ]),
    ...['a2', 'a1'].map((owner) =>
      b1('Passing on what is newer', [
        learns('b1', successor(owner)),
        tells('a3', 'b1', heartbeat(claims.a1)),
        expect(
          sends('b1', 'a3', { type: 'update', claim: successor(owner) }),
          SOON,
          `a3 sent an outdated claim, but b1 did not answer with an \`update\` that has ${owner}'s claim of epoch 4.`,
        ),
      ]),
    ),
    a1('Changing the table but not the role', [
      tells('a2', 'a1', heartbeat(successor('a2'))),
      follows('a1', 'a2'),
      gossips('a1', { claim: successor('a2') }, 'a1 now follows a2'),
    ]),
    a2('Changing the table but not the role', [learns('a2', { ...successor('a3'), slots: [3] }), follows('a2', 'a3')]),
    a1('Not storing the table', [
      learns('a1', successor('a2')),
      reboot('a1'),
      gossips('a1', { claim: successor('a2') }, 'a1 knew of its successor before it restarted'),
    ]),
  ]),
  ...lessonStep('C3', 'Redirect', 'cluster-node.ts', [
    b1('Routing a command', [
      hears('b1', 'a1'),
      hears('b1', 'c1'),
      joins,
      answers('b1', set(1, keyOfB), ok, 'b1 owns the slot and hears from every master'),
      gossips('b1', { offset: 1 }, 'b1 accepted a write'),
      answers('b1', get(2, keyOfB), value('v1'), 'b1 has set the key'),
      answers('b1', set(3, keyOfA), { type: 'moved', slot: 0, node: 'a1' }, 'b1 does not own the slot'),
      ask('b1', redis.waitCommand(4, 1, SOON)),
      expect(output('b1', { type: 'waited', id: 4 }), NEXT_PERIOD, 'A `wait` timed out, but b1 did not answer it.'),
    ]),
    a2('Routing a command', [hears('a2', 'a1'), hears('a2', 'c1'), joins, redirects('a2', 'a1')]),
    b1('Miscounting the majority', [
      hears('b1', 'c1'),
      repeats('a2', 'b1', heartbeat(claims.a1)),
      repeats('a3', 'b1', heartbeat(claims.a1)),
      joins,
      answers('b1', get(1, keyOfB), value(null), 'b1 is one of three masters, and hears from another'),
      crash('c1'),
      timesOut,
      isDown('b1', 2, 'b1 now hears only from replicas'),
    ]),
    b1('Miscounting the majority', [connects, isDown('b1', 1, 'b1 has heard from nobody since its boot')]),
    b1OfFour('Miscounting the majority', [
      hears('b1', 'c1'),
      joins,
      isDown('b1', 1, 'b1 is one of four masters, and hears from only one other'),
    ]),
    b1('Redirecting by the first table', [
      repeats('a2', 'b1', heartbeat(successor('a2'))),
      joins,
      redirects('b1', 'a2'),
    ]),
    b1('Serving as soon as the majority is back', [
      wait(3 * PERIOD),
      reboot('b1'),
      tells('c1', 'b1', heartbeat(claims.c1)),
      isDown('b1', 1, 'b1 has only just booted'),
      wait(7.5 * PERIOD),
      hears('b1', 'c1'),
      wait(3),
      isDown('b1', 2, 'b1 has only just regained its majority'),
      joins,
      answers('b1', get(3, keyOfB), value(null), 'b1 has had its majority back for 6 periods'),
    ]),
    pair('Routing a command', [
      hears('a1', 'b1'),
      hears('a1', 'c1'),
      joins,
      answers('a1', set(1, keyOfA), ok, 'a1 owns the slot and hears from every master'),
      expect(status('a2', { offset: 1 }), SOON, 'a1 accepted a write, but its replica a2 did not get it.'),
    ]),
  ]),
  ...lessonStep('C4', 'Flag', 'cluster-node.ts', [
    b1('Listing the suspects', [
      wait(3 * PERIOD),
      reboot('b1'),
      hears('b1', 'c1'),
      tells('a1', 'b1', heartbeat(claims.a1)),
      never(
        sendsMatching({ from: 'b1', type: 'heartbeat', where: (it) => Object(it).suspects.length > 0 }),
        2 * PERIOD - 4,
        'b1 suspected a node less than `nodeTimeout` after its own boot.',
      ),
      expect(listsSuspect('a1'), 6 * PERIOD, 'a1 fell silent, but no `heartbeat` from b1 listed it in `suspects`.'),
      expect(listsSuspect('a2'), NEXT_PERIOD, 'b1 has never heard from a2, but did not list it in `suspects`.'),
      never(listsSuspect('c1'), INSTANT, 'b1 listed c1 in `suspects`, although its heartbeats keep arriving.'),
      never(listsSuspect('b1'), INSTANT, 'b1 listed itself in `suspects`.'),
    ]),
    b1('From suspicion to FAIL', [
      hears('b1', 'c1', ['a1']),
      expect(flags('b1'), 6 * PERIOD, 'a1 is silent, and c1 reports it too, but b1 did not add it to `failed`.'),
      ['a2', 'c1'].map((to) =>
        expect(sends('b1', to, failOfA1), 2 * PERIOD, `b1 flagged a1, but sent ${to} no \`fail\`.`),
      ),
    ]),
    b1('From suspicion to FAIL', [
      hears('b1', 'a1'),
      hears('b1', 'c1', ['a1']),
      neverFlags('b1', 'Only c1 suspects a1'),
    ]),
    b1OfFour('From suspicion to FAIL', [
      hears('b1', 'c1', ['a1']),
      neverFlags('b1', 'Only two masters of four suspect a1'),
    ]),
    b1('Receiving a fail', [
      learnsOfFailure('b1'),
      expect(flags('b1'), SOON, 'b1 got a `fail` about a1, but did not add it to `failed`.'),
      tells('c1', 'b1', { type: 'fail', node: 'b1' }),
      never(flags('b1', 'b1'), SOON, 'b1 flagged itself.'),
    ]),
    b1('Counting the reports of replicas', [
      repeats('a2', 'b1', heartbeat(claims.a1, { suspects: ['a1'] })),
      neverFlags('b1', 'The only other node that reports a1 is a replica'),
    ]),
    a2('Counting the reports of replicas', [
      hears('a2', 'c1', ['a1']),
      neverFlags('a2', 'a2 is a replica, and only one master reports a1'),
    ]),
    b1('Keeping old reports', [
      tells('c1', 'b1', heartbeat(claims.c1, { suspects: ['a1'] })),
      hears('b1', 'c1'),
      neverFlags('b1', 'c1 no longer reports a1'),
    ]),
    b1('Keeping old reports', [
      hears('b1', 'a1'),
      tells('c1', 'b1', heartbeat(claims.c1, { suspects: ['a1'] })),
      timesOut,
      crash('a1'),
      neverFlags('b1', 'The report from c1 has expired'),
    ]),
    b1('Never clearing the flag', [
      learnsOfFailure('b1'),
      repeats('a2', 'b1', heartbeat(claims.a1)),
      never(listsOnly('b1', 'failed', []), PERIOD, "b1 cleared a1's flag, although it heard only from a1's replica."),
      hears('b1', 'a1'),
      expect(
        listsOnly('b1', 'failed', []),
        8 * PERIOD,
        'a1 has been back for 8 periods, but b1 did not clear its flag.',
      ),
    ]),
  ]),
  ...lessonStep('C5', 'Vote', 'cluster-node.ts', [
    b1('Granting a vote', [
      learnsOfFailure('b1'),
      votesFor('a2', 4),
      gossips('b1', { currentEpoch: 4 }, 'b1 voted in epoch 4'),
    ]),
    b1('Granting a vote', [
      learnsOfFailure('b1'),
      tells('a2', 'b1', heartbeat(claims.a1, { currentEpoch: 4 })),
      votesFor('a2', 4),
    ]),
    b1('Who may vote', [timesOut, refuses('b1', 4, 'a1 is not flagged')]),
    a2('Who may vote', [learnsOfFailure('a2'), refuses('a2', 4, 'a2 is a replica')]),
    b1('Voting for an outdated claim', [
      learnsOfFailure('b1'),
      learns('b1', successor('a2')),
      refuses('b1', 5, 'a2 has already replaced a1'),
    ]),
    b1('Voting twice in an epoch', [
      learnsOfFailure('b1'),
      votesFor('a2', 4),
      wait(5.5 * PERIOD),
      refuses('b1', 4, 'b1 has voted for a2 in epoch 4'),
      reboot('b1'),
      learnsOfFailure('b1'),
      refuses('b1', 4, 'b1 voted for a2 in epoch 4 before it restarted'),
    ]),
    // If the first vote got out, `masters-elect` forbids the second.
    ...[1, 2].map((keep) =>
      b1('Voting twice in an epoch', [
        learnsOfFailure('b1'),
        tellsAndInterrupts('a2', 'b1', askFailover(4), keep),
        learnsOfFailure('b1'),
        tells('a3', 'b1', askFailover(4)),
      ]),
    ),
    b1('Never voting again', [learnsOfFailure('b1'), votesFor('a2', 4), wait(5.1 * PERIOD), votesFor('a3', 5)]),
    b1('Voting twice in an epoch', [
      learnsOfFailure('b1'),
      [4, 5].map((epoch) => [votesFor('a2', epoch), wait(5.5 * PERIOD)]),
      refuses('b1', 4, 'b1 has voted for a2 in epochs 4 and 5'),
    ]),
  ]),
  ...lessonStep('C6', 'Stand', 'cluster-node.ts', [
    pair('From the flag to a request', [stands, gossips('a2', { currentEpoch: 4 }, 'a2 stood in epoch 4')]),
    pair('From the flag to a request', [
      wait(SOON),
      crash('a1'),
      timesOut,
      tells('c1', 'a2', { type: 'fail', node: 'a3' }),
      neverStands(3 * PERIOD, 'a1 is not flagged'),
      hears('a2', 'b1', ['a1']),
      hears('a2', 'c1', ['a1']),
      standsIn(4, 6 * PERIOD),
    ]),
    a2('Standing without an ID', [
      learnsOfFailure('a2'),
      neverStands(4 * PERIOD, 'a2 has copied nothing since its boot'),
    ]),
    largeShard('The length of the wait', [
      ['a3', 'a4', 'a5'].map((from) => repeats(from, 'a2', heartbeat(claims.a1, { offset: 5 }))),
      masterFails,
      neverStands(3 * PERIOD - 2, 'Three replicas are ahead of a2, and their 3 periods have not passed'),
      standsIn(4, 3 * PERIOD + 2),
    ]),
    rivals('The length of the wait', [
      hold({ from: ['a2', 'a3'], to: ['a2', 'a3'] }),
      wait(SOON),
      crash('a1'),
      timesOut,
      ['a2', 'a3'].map((to) => ask('c1', redis.send(to, failOfA1))),
      // A design may leave it to the second attempt to break a tie.
      may(sends(['a2', 'a3'], 'b1', askFailover(5)), 16 * PERIOD),
      never(sends(['a2', 'a3'], 'b1', askFailover(5)), INSTANT, 'a2 and a3 stood at the very same instant.'),
    ]),
    pair('Standing only once', [stands, standsAgain]),
    pair('Standing when the reason has gone', [
      masterFails,
      repeats('a3', 'a2', heartbeat(successor('a3', 5))),
      wait(3),
      fromNow,
      neverStands(4 * PERIOD, 'a3 has replaced a1'),
    ]),
    pair('Standing when the reason has gone', [
      stands,
      hold({ to: 'a1' }),
      restart('a1'),
      expect(
        listsOnly('a2', 'failed', []),
        8 * PERIOD,
        'a1 has been back for 8 periods, but a2 did not clear its flag.',
      ),
      fromNow,
      neverStands(10 * PERIOD, 'a1 is no longer flagged'),
    ]),
    pair('Standing when the reason has gone', [
      stands,
      tells('a3', 'a2', heartbeat(successor('a3', 5))),
      timesOut,
      tells('c1', 'a2', { type: 'fail', node: 'a3' }),
      expect(
        sends('a2', 'b1', { type: 'askFailover', claim: { owner: 'a3' } }),
        12 * PERIOD,
        'a3 replaced a1 and is now flagged too, but a2 did not stand to replace it.',
      ),
    ]),
  ]),
  ...lessonStep('C7', 'Win', 'cluster-node.ts', [
    pair('Counting votes that do not count', [
      stands,
      vote('b1'),
      vote('b1'),
      staysReplica('Only b1 has voted, twice'),
    ]),
    // `newest-claim-wins` judges the boot.
    pair('From the votes to the claim', [wins, reboot('a2'), wait(1)]),
    pair('From the votes to the claim', [wins, vote('b1'), neverStands(10 * PERIOD, 'a2 has already won')]),
    pairOfFour('Counting votes that do not count', [
      masterFails,
      standsIn(5, 4 * PERIOD),
      vote('b1', 5),
      vote('c1', 5),
      staysReplica('Only two masters of four have voted'),
    ]),
    pair('Counting votes that do not count', [
      stands,
      vote('b1'),
      standsAgain,
      vote('b1'),
      vote('c1', 5),
      staysReplica('Only c1 has voted in epoch 5'),
    ]),
    pair('Claiming with the current epoch', [
      stands,
      tells('b1', 'a2', heartbeat(claims.b1, { currentEpoch: 7 })),
      vote('b1'),
      vote('c1'),
      never(
        sends('a2', 'c1', { type: 'heartbeat', claim: { epoch: 7 } }),
        PERIOD,
        'a2 won epoch 4, but claimed epoch 7.',
      ),
    ]),
    pair('Winning after another replica has taken over', [
      tells('b1', 'a2', heartbeat(claims.b1, { currentEpoch: 4 })),
      masterFails,
      standsIn(5, 4 * PERIOD),
      tells('a3', 'a2', heartbeat(successor('a3'))),
      vote('b1', 5),
      vote('c1', 5),
      staysReplica('The votes were for replacing a1, and a2 now follows a3'),
    ]),
  ]),
  ...lessonStep('C8', 'Resolve collisions', 'cluster-node.ts', [
    a2('The takeover', [
      takesOver,
      gossips('a2', { claim: successor('a2'), currentEpoch: 4 }, 'a2 got `takeover`'),
      reboot('a2'),
      wait(1),
    ]),
    a1('Taking a new epoch when you should not', [
      hears('a1', 'b1'),
      repeats('a2', 'a1', heartbeat(claims.a1)),
      keepsEpoch('a1', 'No other master shares its epoch'),
    ]),
    b1('Taking a new epoch when you should not', [
      tells('a1', 'b1', heartbeat(successor('a1', 2))),
      keepsEpoch('b1', 'a1 and b1 share an epoch, and a1 comes first in `nodes`'),
    ]),
    a2('Taking a new epoch when you should not', [
      learns('a2', successor('a1', 2)),
      hears('a2', 'b1'),
      keepsEpoch('a2', 'a2 is only a replica'),
    ]),
    ...[{ ...claims.b1, epoch: 4 }, successor('a3')].map((claim) =>
      a2('Noticing a collision', [
        takesOver,
        tells(claim.owner, 'a2', heartbeat(claim)),
        gossips(
          'a2',
          { claim: successor('a2', 5) },
          `a2 shares epoch 4 with ${claim.owner}, and comes first in \`nodes\``,
          2.5 * PERIOD,
        ),
      ]),
    ),
    a2('Adding one to the epoch of the claim', [
      takesOver,
      tells('b1', 'a2', heartbeat({ ...claims.b1, epoch: 4 }, { currentEpoch: 7 })),
      gossips(
        'a2',
        { claim: successor('a2', 8) },
        'a2 shares an epoch with b1, and has heard of epoch 7',
        2.5 * PERIOD,
      ),
    ]),
    a2('Taking a new epoch when you should not', [
      takesOver,
      hears('a2', 'b1'),
      never(
        status('a2', { currentEpoch: 5 }),
        NEXT_PERIOD,
        "b1's claim has a lower epoch than a2's, but a2 took a new one.",
      ),
    ]),
  ]),
];

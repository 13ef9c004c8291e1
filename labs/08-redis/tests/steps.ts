/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type Json, lessonStep, type NodeId, type NodePlan, type Step, steps, testNamed, times } from '#course';
import type { Claim, Mark, Message, ServerOptions } from '../messages.ts';
import { publicTests } from './public.suite.ts';
import * as redis from './rules/index.ts';

const { ask, crash, discard, expect, hold, never, output, releaseAll, restart, sends, sent, wait } = steps;
const { PERIOD, get, set } = redis;

type Fields = { readonly [name: string]: Json };

/** Long enough for a few round trips. */
const SOON = PERIOD / 4;
/** Long enough for the next periodic message. */
const NEXT_PERIOD = 1.5 * PERIOD;

const parts = { A: redis.partA, B: redis.partB, C: redis.partC, D: redis.partD };

/** Only the safety rules apply, because the others demand later steps. */
const check = (part: keyof typeof parts, nodes: readonly NodePlan[], script: Step[]) => ({
  protocol: parts[part].protocol,
  world: redis.calm(nodes, 100),
  properties: redis.judging(part).filter((rule) => rule.class === 'safety'),
  script,
});

/** Every node but `subject` sends only what the script tells it to. */
const scriptedExcept = (subject: NodeId, nodes: readonly NodePlan[]) =>
  nodes.map((it) => (it.id === subject ? it : redis.scripted(it.id)));

const tells = (from: NodeId, to: NodeId, message: Message) => ask(from, redis.send(to, message));
const reboots = (node: NodeId) => [crash(node), restart(node)];

/** The node's status changes, and then has this value in this field. */
const shows = (node: NodeId, field: string, value: Json) =>
  steps.status(node, (status) => JSON.stringify(Object(status)[field]) === JSON.stringify(value));

/** `situation` is the first half of the sentence that reports a missing reply. */
function answers(node: NodeId, command: { type: string; id: number }, reply: Fields, situation: string): Step[] {
  const wanted = { ...reply, id: command.id };
  const sentence = `${situation}, but it did not answer \`${command.type}\` with ${JSON.stringify(wanted)}.`;
  return [ask(node, command), expect(output(node, wanted), SOON, sentence)];
}

const ok = { type: 'ok' };
const value = (text: string | null) => ({ type: 'value', value: text });
const error = (code: string) => ({ type: 'error', code });
const writes = (node: NodeId, id: number, key: string) => answers(node, set(id, key), ok, `${node} is a master`);

/** The messages that bring a replica up to date. */
const copiesTo = (to: NodeId) => ({ to, type: ['stream', 'partialResync', 'fullResync'] });

// ── A. Replication ──────────────────────────────────────────────────────────────────────────────────────────────────

/** The master a, these replicas, and the operator op. */
const servers = (replicas: NodeId[], script: Step[], options: Partial<ServerOptions> = {}) =>
  check('A', [...redis.servers(['a', ...replicas], options), redis.scripted('op')], script);

const connects = wait(2.3 * PERIOD);
const waited = (id: number, replicas: number) => output('a', { type: 'waited', id, replicas });

const takesRole = (node: NodeId, master: NodeId | null) => [
  ask('op', redis.replicaOf(node, master)),
  expect(shows(node, 'master', master), SOON, `${node} got \`replicaOf\`, but its master did not become ${master}.`),
];

/** b gets a's first write, and misses the next ones. */
const fallsBehind = (missed: number) => [
  connects,
  ...writes('a', 1, 'x'),
  wait(SOON),
  hold(copiesTo('b')),
  ...times(missed, (i) => [...writes('a', 2 + i, 'y'), wait(1)]).flat(),
  discard(copiesTo('b')),
  releaseAll,
];

/** a and b are both masters, and accept different writes. Under one ID, that would violate `replica-prefix`. */
const diverges = [connects, ...takesRole('b', null), ...writes('a', 1, 'x'), ...writes('b', 2, 'x')];

const replication = [
  ...lessonStep('A1', 'Serve', 'server.ts', [
    servers(
      ['b'],
      [
        ...answers('a', get(1, 'x'), value(null), 'a has no keys'),
        ...writes('a', 2, 'x'),
        ...answers('a', get(3, 'x'), value('v2'), 'a has set x'),
        ...answers('b', set(4, 'x'), error('READONLY'), 'b is a replica'),
        ...answers('b', redis.wait(5, 1, PERIOD), error('READONLY'), 'b is a replica'),
        // Under the old ID, this write would violate `replica-prefix`.
        ...reboots('a'),
        ...writes('a', 6, 'y'),
      ],
    ),
  ]),
  ...lessonStep('A2', 'Replicate', 'server.ts', [
    servers(
      ['b'],
      [
        expect(sends('b', 'a', { type: 'psync' }), SOON, 'b booted as a replica, but sent its master no `psync`.'),
        ...writes('a', 1, 'x'),
        expect(sent(copiesTo('b')), SOON, 'b sent `psync`, and a accepted a write, but a sent b no snapshot.'),
        expect(shows('b', 'offset', 1), SOON, 'a accepted a write and answered b, but b did not reach offset 1.'),
        ...writes('a', 2, 'y'),
        expect(
          sends('a', 'b', { type: 'stream', offset: 1 }),
          SOON,
          'a accepted a write at offset 1, but sent b no `stream` with that offset.',
        ),
        expect(shows('b', 'offset', 2), SOON, 'a sent b a `stream` with offset 1, but b did not reach offset 2.'),
        expect(
          sends('b', 'a', { type: 'ack', offset: 2 }),
          SOON,
          'b reached offset 2, but did not say so in an `ack`.',
        ),
      ],
    ),
    servers(
      ['b'],
      [
        ...fallsBehind(1),
        ...writes('a', 3, 'z'),
        expect(sends('b', 'a', { type: 'psync' }), NEXT_PERIOD, 'A period passed without a `psync` from b.'),
        expect(shows('b', 'offset', 3), NEXT_PERIOD, 'b missed a write and sent `psync`, but did not catch up.'),
        ...times(2, () =>
          expect(
            sends('b', 'a', { type: 'psync' }),
            NEXT_PERIOD,
            'b caught up, and a period passed without a `psync`.',
          ),
        ),
      ],
    ),
  ]),
  ...lessonStep('A3', 'Wait', 'server.ts', [
    servers(
      ['b', 'c'],
      [
        connects,
        hold(copiesTo('c')),
        ...writes('a', 1, 'x'),
        ask('a', redis.wait(2, 1, 5 * PERIOD)),
        expect(
          waited(2, 1),
          SOON,
          'b had time to acknowledge the write, but a did not answer `wait` with a count of 1.',
        ),
        ask('a', redis.wait(3, 1, 5 * PERIOD)),
        expect(waited(3, 1), PERIOD, 'a had already counted b, but did not answer a second `wait` with a count of 1.'),
        ask('a', redis.wait(4, 2, PERIOD)),
        never(output('a', { id: 4 }), PERIOD - 1, 'a answered `wait` before its timeout, with too few replicas.'),
        expect(
          waited(4, 1),
          NEXT_PERIOD,
          'A `wait` for two replicas timed out, but a did not answer with a count of 1.',
        ),
      ],
    ),
  ]),
  ...lessonStep('A4', 'Change roles', 'server.ts', [
    servers(
      ['b'],
      [
        connects,
        tells('op', 'b', { type: 'ping' }),
        expect(sends('b', 'op', { type: 'pong' }), SOON, 'b did not answer `ping` with `pong`.'),
        ...writes('a', 1, 'x'),
        wait(SOON),
        ...takesRole('b', null),
        ...writes('b', 2, 'y'),
        ask('a', redis.wait(4, 2, 10 * PERIOD)),
        ...takesRole('a', 'b'),
        expect(output('a', { id: 4 }), PERIOD, 'a became a replica, but did not end its `wait` with UNBLOCKED.'),
        expect(sends('a', 'b', { type: 'psync' }), NEXT_PERIOD, 'a became a replica of b, but sent it no `psync`.'),
        wait(SOON),
        ...answers('a', get(5, 'y'), value('v2'), 'a has had time to copy b'),
        ...reboots('a'),
        ...reboots('b'),
        ...writes('b', 6, 'y'),
      ],
    ),
    servers(['b'], diverges),
  ]),
  ...lessonStep('A5', 'Resynchronise partially', 'server.ts', [
    servers(
      ['b'],
      [
        ...fallsBehind(2),
        expect(
          sends('a', 'b', { type: 'partialResync' }),
          2 * PERIOD,
          'b missed 2 writes, and the backlog holds 2, but a sent no `partialResync`.',
        ),
        expect(shows('b', 'offset', 3), SOON, 'b did not reach offset 3 with the `partialResync`.'),
      ],
      { backlog: 2 },
    ),
    servers(
      ['b'],
      [
        ...fallsBehind(3),
        expect(
          shows('b', 'offset', 4),
          2 * PERIOD,
          'b missed more writes than the backlog holds, and did not catch up.',
        ),
      ],
      { backlog: 2 },
    ),
    servers(
      ['b', 'c'],
      [
        ...fallsBehind(2),
        crash('a'),
        wait(SOON),
        ...takesRole('c', null),
        ...takesRole('b', 'c'),
        expect(
          sends('c', 'b', { type: 'partialResync' }),
          2 * PERIOD,
          'b missed 2 writes that c had time to copy before its promotion, but c sent it no `partialResync`.',
        ),
        expect(shows('b', 'offset', 3), SOON, 'b did not reach offset 3 with the `partialResync`.'),
      ],
    ),
    servers(
      ['b'],
      [
        ...diverges,
        ...takesRole('a', 'b'),
        expect(
          shows('a', 'data', [['x', 'v2']]),
          2 * PERIOD,
          'a had a write that its new master b never had, but did not replace its data with a snapshot.',
        ),
      ],
    ),
  ]),
  ...lessonStep('A6', 'Stop', 'server.ts', [
    servers(
      ['b'],
      [
        connects,
        ...answers('a', set(1, 'x'), ok, 'a needs one replica and has had time to hear from b'),
        crash('b'),
        wait(5.5 * PERIOD),
        ...answers('a', set(2, 'x'), error('NOREPLICAS'), 'a has had no report for more than `maxLag`'),
        ...answers('a', get(3, 'x'), value('v1'), 'a needs no replicas for a read'),
        restart('b'),
        connects,
        ...answers('a', set(4, 'x'), ok, 'a has had time to hear from b again'),
      ],
      { minReplicas: 1 },
    ),
  ]),
];

// ── B. Sentinel ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** What each server says in its pongs. The best replica is c. */
const pongs = {
  a: { master: null, offset: 9, priority: 100 },
  b: { master: 'a', offset: 8, priority: 100 },
  c: { master: 'a', offset: 9, priority: 100 },
};
const watched = ['a', 'b', 'c'] as const;

const answersPings = (server: keyof typeof pongs, changes: Fields = {}) =>
  ask(server, { type: 'reply', on: 'ping', message: { type: 'pong', ...pongs[server], ...changes } });

/** s1 is one of three sentinels. The quorum is 2, `downAfter` is 2 periods, and `failoverTimeout` is 5. */
function sentinel(script: Step[]) {
  const nodes = scriptedExcept('s1', [...redis.servers(watched), ...redis.sentinels(3, watched)]);
  // Requests at the same instant arrive in any order, and the script may replace these.
  return check('B', nodes, [...watched.map((server) => answersPings(server)), wait(1), ...script]);
}

const masterFallsSilent = ask('a', { type: 'reply', on: 'ping' });
const s2Thinks = (isDown: boolean) =>
  ask('s2', { type: 'reply', on: 'isDown', message: { type: 'downReply', master: 'a', isDown } });
const orders = (server: NodeId, master: NodeId | null) => sends('s1', server, { type: 'replicaOf', master });
const saysHello = (fields: Fields) => sends('s1', 's2', { type: 'hello', ...fields });
const asksForVote = (from: NodeId) => tells(from, 's1', { type: 'askVote', epoch: 1, master: 'a' });

const givesOpinion = (isDown: boolean) => [
  tells('s3', 's1', { type: 'isDown', master: 'a' }),
  expect(
    sends('s1', 's3', { type: 'downReply', master: 'a', isDown }),
    SOON,
    `a is ${isDown ? 'silent' : 'up'}, but s1 did not answer \`isDown\` with a \`downReply\` that says ${isDown}.`,
  ),
];

const stands = [
  masterFallsSilent,
  s2Thinks(true),
  expect(
    sends('s1', 's2', { type: 'askVote', epoch: 1, master: 'a' }),
    8 * PERIOD,
    'a fell silent, and s2 agrees whenever it is asked, but s1 sent s2 no `askVote` for epoch 1.',
  ),
];

const promotes = (best: NodeId) => [
  ...stands,
  wait(SOON),
  tells('s2', 's1', { type: 'vote', epoch: 1 }),
  expect(
    orders(best, null),
    3 * PERIOD,
    `s1 had its own vote and that of s2, but did not send the best replica, ${best}, \`replicaOf\` with null.`,
  ),
];

const sentinels = [
  ...lessonStep('B1', 'Watch', 'sentinel.ts', [
    sentinel([
      ...times(2, () => [
        ...watched.map((to) =>
          expect(
            sends('s1', to, { type: 'ping' }),
            NEXT_PERIOD,
            `A period passed without a \`ping\` from s1 to ${to}.`,
          ),
        ),
        ...['s2', 's3'].map((to) =>
          expect(
            sends('s1', to, { type: 'hello' }),
            NEXT_PERIOD,
            `A period passed without a \`hello\` from s1 to ${to}.`,
          ),
        ),
      ]).flat(),
      never(shows('s1', 'sees', 'sdown'), 3 * PERIOD, "a answered every ping, but s1 set `sees` to 'sdown'."),
      masterFallsSilent,
      expect(shows('s1', 'sees', 'sdown'), 4.5 * PERIOD, "a fell silent, but s1 did not set `sees` to 'sdown'."),
      answersPings('a'),
      expect(shows('s1', 'sees', 'up'), 2.5 * PERIOD, "a answers pings again, but s1 did not set `sees` back to 'up'."),
      answersPings('a', { master: 'b' }),
      expect(
        shows('s1', 'sees', 'sdown'),
        4.5 * PERIOD,
        "a now answers every `ping` as a replica, but s1 did not set `sees` to 'sdown'.",
      ),
    ]),
  ]),
  ...lessonStep('B2', 'Ask', 'sentinel.ts', [
    sentinel([
      ...givesOpinion(false),
      s2Thinks(false),
      masterFallsSilent,
      expect(
        sends('s1', 's2', { type: 'isDown', master: 'a' }),
        6 * PERIOD,
        'a fell silent, but s1 sent s2 no `isDown`.',
      ),
      expect(sends('s1', 's2', { type: 'isDown' }), 3 * PERIOD, 'a stayed silent, but s1 did not ask s2 again.'),
      never(shows('s1', 'sees', 'odown'), PERIOD, "No other sentinel agreed, but s1 set `sees` to 'odown'."),
      ...givesOpinion(true),
      s2Thinks(true),
      expect(
        shows('s1', 'sees', 'odown'),
        4 * PERIOD,
        "a is silent, s2 now agrees whenever it is asked, and the quorum is 2, but s1 did not set `sees` to 'odown'.",
      ),
    ]),
  ]),
  ...lessonStep('B3', 'Elect', 'sentinel.ts', [
    sentinel([
      ...stands,
      asksForVote('s3'), // `one-vote` forbids an answer
      never(
        sends('s1', 's2', { type: 'askVote', epoch: 2 }),
        5 * PERIOD - 1,
        's1 stood again within `failoverTimeout`.',
      ),
      expect(
        sends('s1', 's2', { type: 'askVote', epoch: 2 }),
        10 * PERIOD,
        's1 got no votes in epoch 1, but did not stand again in epoch 2.',
      ),
    ]),
    sentinel([
      asksForVote('s2'),
      expect(sends('s1', 's2', { type: 'vote', epoch: 1 }), SOON, 's2 asked first in epoch 1, but got no `vote`.'),
      ...reboots('s1'),
      asksForVote('s3'),
      wait(SOON),
    ]),
  ]),
  ...lessonStep('B4', 'Promote', 'sentinel.ts', [
    sentinel([
      ...promotes('c'),
      expect(orders('c', null), 3 * PERIOD, 'c did not obey, but s1 did not repeat its order.'),
    ]),
    sentinel([answersPings('b', { priority: 20 }), ...promotes('b')]),
    sentinel([answersPings('c', { priority: 0 }), ...promotes('b')]),
  ]),
  ...lessonStep('B5', 'Announce', 'sentinel.ts', [
    sentinel([
      ...promotes('c'),
      answersPings('c', { master: null }),
      expect(
        saysHello({ master: 'c', configEpoch: 1 }),
        4 * PERIOD,
        'c now answers every `ping` as a master, but s1 sent no `hello` that names it with `configEpoch` 1.',
      ),
      expect(orders('b', 'c'), 7 * PERIOD, 's1 made c the master, but did not tell b to follow it.'),
    ]),
    sentinel([
      hold({ type: 'pong' }), // correcting the servers is step B6
      tells('s2', 's1', { type: 'hello', master: 'b', configEpoch: 2, currentEpoch: 3 }),
      expect(
        saysHello({ master: 'b', configEpoch: 2 }),
        NEXT_PERIOD,
        's1 got a `hello` with a newer configuration, but did not pass it on in its own.',
      ),
      expect(
        saysHello({ currentEpoch: 3 }),
        NEXT_PERIOD,
        's1 got a `hello` with `currentEpoch` 3, but did not pass that on.',
      ),
      // `configuration-kept` requires it to survive both of these.
      ...reboots('s1'),
      tells('s3', 's1', { type: 'hello', master: 'c', configEpoch: 1, currentEpoch: 3 }),
      wait(SOON),
    ]),
  ]),
  ...lessonStep('B6', 'Demote', 'sentinel.ts', [
    sentinel([
      answersPings('b', { master: null }),
      answersPings('c', { master: 'b' }),
      expect(orders('b', 'a'), 10 * PERIOD, 'b answers every `ping` as a master, but s1 did not tell it to follow a.'),
      expect(
        orders('c', 'a'),
        2 * PERIOD,
        'c answers every `ping` as a replica of b, but s1 did not tell it to follow a.',
      ),
    ]),
  ]),
];

// ── C. Cluster ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** a1, b1 and c1 own the slots 0, 1 and 2, in the epochs 1, 2 and 3. `nodeTimeout` is 2 periods. */
const clusterNodes = redis.cluster(redis.shardsOf([2, 1, 1]));
const cluster = (script: Step[]) => check('C', clusterNodes, script);
const clusterNode = (subject: NodeId, script: Step[]) => check('C', scriptedExcept(subject, clusterNodes), script);

const keyOfA = redis.keyIn(0, 3);
const firstClaim = { owner: 'a1', epoch: 1, slots: [0] };
const newerClaim = { owner: 'a2', epoch: 4, slots: [0] };

/** Long enough for a node that has found a majority to start serving. */
const joins = wait(6 * PERIOD);
const heartbeat = (claim: Claim, currentEpoch = 3, suspects: NodeId[] = []): Message => ({
  type: 'heartbeat',
  claim,
  currentEpoch,
  offset: 0,
  suspects,
});
const gossips = (from: NodeId, fields: Fields) => sends(from, 'c1', { type: 'heartbeat', ...fields });
const flags = (node: NodeId, failed: NodeId) => steps.status(node, (it) => Object(it).failed.includes(failed));

const gossip = [
  ...lessonStep('C1', 'Hash', 'cluster-node.ts', [testNamed(publicTests, 'hash-slots')]),
  ...lessonStep('C2', 'Gossip', 'cluster-node.ts', [
    cluster(
      ['a1', 'a2', 'a1', 'a2'].map((node) =>
        expect(
          gossips(node, { claim: firstClaim }),
          NEXT_PERIOD,
          `A period passed without a \`heartbeat\` from ${node} to c1 with the claim ${JSON.stringify(firstClaim)}.`,
        ),
      ),
    ),
    clusterNode('a1', [
      tells('a2', 'a1', heartbeat(newerClaim, 5)),
      expect(shows('a1', 'master', 'a2'), SOON, 'a2 claimed slot 0 with a higher epoch, but a1 did not follow it.'),
      expect(gossips('a1', { currentEpoch: 5 }), NEXT_PERIOD, 'a1 saw `currentEpoch` 5, but did not pass it on.'),
      // `newest-claim-wins` requires the table to survive.
      ...reboots('a1'),
      ...times(2, () =>
        expect(
          sends('a1', 'a2', { type: 'psync' }),
          NEXT_PERIOD,
          'a1 is a replica, but a period passed without a `psync`. Do `onStart` and `onTimer` call `super`?',
        ),
      ),
    ]),
    clusterNode('b1', [
      tells('c1', 'b1', { type: 'update', claim: newerClaim }),
      expect(
        steps.status('b1', (it) => Object(it).slots[0]?.owner === 'a2'),
        SOON,
        'b1 got an `update` with a newer claim to slot 0, but did not put it in its table.',
      ),
      tells('a1', 'b1', heartbeat(firstClaim)),
      expect(
        sends('b1', 'a1', { type: 'update', claim: newerClaim }),
        SOON,
        'a1 sent an outdated claim, but b1 did not answer with an `update` that has the claim of a2.',
      ),
    ]),
  ]),
  ...lessonStep('C3', 'Redirect', 'cluster-node.ts', [
    cluster([
      ...answers('a1', get(1, keyOfA), error('CLUSTERDOWN'), 'a1 has only just booted'),
      joins,
      ...answers('a1', set(2, keyOfA), ok, 'a1 owns the slot and has had time to hear from every master'),
      ...answers('b1', get(3, keyOfA), { type: 'moved', slot: 0, node: 'a1' }, 'b1 does not own the slot'),
      ...['a2', 'b1', 'c1'].map(crash),
      wait(7 * PERIOD),
      ...answers('a1', get(4, keyOfA), error('CLUSTERDOWN'), 'a1 no longer hears from any other master'),
      restart('b1'),
      restart('c1'),
      wait(8 * PERIOD),
      ...answers('a1', get(5, keyOfA), value('v2'), 'a1 has had time to hear from every master again'),
    ]),
  ]),
  ...lessonStep('C4', 'Flag', 'cluster-node.ts', [
    cluster([
      crash('b1'),
      expect(
        gossips('a1', { suspects: ['b1'] }),
        6 * PERIOD,
        'b1 fell silent, but no `heartbeat` from a1 listed it in `suspects`.',
      ),
      expect(
        flags('a1', 'b1'),
        4 * PERIOD,
        'a1 suspected b1, and c1 had time to report it too, but a1 did not add it to `failed`.',
      ),
      expect(sent({ type: 'fail' }), 2 * PERIOD, 'b1 was flagged, but no node sent `fail`.'),
      wait(2 * PERIOD),
      restart('b1'),
      expect(shows('a1', 'failed', []), 8 * PERIOD, 'b1 has been back for 8 periods, but a1 did not clear its flag.'),
    ]),
    clusterNode('a1', [
      // `majority-flags` forbids counting this report, which comes from a replica.
      ask('a2', { type: 'repeat', to: 'a1', message: heartbeat(firstClaim, 3, ['b1']) }),
      wait(6 * PERIOD),
      tells('c1', 'a1', { type: 'fail', node: 'b1' }),
      expect(flags('a1', 'b1'), SOON, 'a1 got a `fail` about b1, but did not add it to `failed`.'),
    ]),
  ]),
  ...lessonStep('C5', 'Elect', 'cluster-node.ts', [
    cluster([
      connects,
      crash('a1'),
      expect(
        sends('a2', 'b1', { type: 'askFailover', epoch: 4, claim: firstClaim }),
        12 * PERIOD,
        "a1 failed, but a2 sent b1 no `askFailover` with the next epoch, 4, and a1's claim.",
      ),
      ...['b1', 'c1'].map((voter) =>
        expect(
          sends(voter, 'a2', { type: 'vote', epoch: 4 }),
          SOON,
          `a2 stood for election to replace a1, which is down, but ${voter} sent no \`vote\` for epoch 4.`,
        ),
      ),
      expect(
        gossips('a2', { claim: newerClaim }),
        2.5 * PERIOD,
        'a2 had the votes of two of three masters, but sent no `heartbeat` that claims slot 0 in epoch 4.',
      ),
    ]),
    cluster([
      connects,
      hold({ type: 'vote' }),
      crash('a1'),
      expect(
        sends('a2', 'b1', { type: 'askFailover', epoch: 5 }),
        24 * PERIOD,
        'a1 failed, and the test held back all votes, ' +
          'but a2 sent b1 no `askFailover` for a second election, in epoch 5.',
      ),
    ]),
  ]),
  ...lessonStep('C6', 'Resolve collisions', 'cluster-node.ts', [
    cluster([
      connects,
      ask('a2', { type: 'takeover' }),
      expect(
        gossips('a2', { claim: newerClaim }),
        NEXT_PERIOD,
        'a2 got `takeover`, but sent no `heartbeat` that claims slot 0 in the next epoch, 4.',
      ),
    ]),
    clusterNode('b1', [
      tells('a1', 'b1', heartbeat({ ...firstClaim, epoch: 2 })),
      never(
        gossips('b1', { claim: { epoch: 4 } }),
        NEXT_PERIOD,
        'a1 and b1 shared an epoch, and b1 took a new one, although a1 comes first in `nodes`.',
      ),
    ]),
    clusterNode('a2', [
      ask('a2', { type: 'takeover' }),
      tells('b1', 'a2', heartbeat({ owner: 'b1', epoch: 4, slots: [1] }, 4)),
      expect(
        gossips('a2', { claim: { ...newerClaim, epoch: 5 } }),
        2.5 * PERIOD,
        'a2 got `takeover`, and then b1 claimed the next epoch, 4. a2 comes first in `nodes`, ' +
          'but did not take epoch 5.',
      ),
    ]),
  ]),
];

// ── D. Moving a slot ────────────────────────────────────────────────────────────────────────────────────────────────

const SLOTS = 4;
const movingShards = redis.shardsOf([2, 2, 1]);
const movingNodes = redis.cluster(movingShards, { slots: redis.slotTable(movingShards, SLOTS) });
const oldKey = `{${redis.keyIn(0, SLOTS)}}1`;
const newKey = `{${redis.keyIn(0, SLOTS)}}2`;

/** Slot 0, which holds `oldKey`, is to move from a1 to b1. Each has one replica. */
const move = (script: Step[]) => check('D', movingNodes, [joins, ...writes('a1', 1, oldKey), wait(SOON), ...script]);

const importing = { type: 'setSlot', id: 2, slot: 0, state: 'importing', shard: 0 };
const migrating = { type: 'setSlot', id: 3, slot: 0, state: 'migrating', shard: 1 };
const importMark: Mark = { type: 'mark', slot: 0, state: 'importing', shard: 0 };

const confirms = (node: NodeId, { id }: { id: number }) =>
  expect(
    output(node, { ...ok, id }),
    2 * PERIOD,
    `${node} did not answer \`setSlot\` with \`ok\`, although its replica had time to copy the mark.`,
  );
const marksTarget = [ask('b1', importing), confirms('b1', importing)];
const marksBoth = [...marksTarget, ask('a1', migrating), confirms('a1', migrating)];
const asking = <Command extends object>(command: Command) => ({ ...command, asking: true });

const migration = [
  ...lessonStep('D1', 'Mark', 'migrating-node.ts', [
    move([hold({ type: 'restore' }), ...marksBoth]),
    move([
      hold(copiesTo('b2')),
      ask('b1', importing),
      wait(NEXT_PERIOD), // `steps-replicated` forbids an answer
      releaseAll,
      confirms('b1', importing),
    ]),
    check('D', scriptedExcept('b1', movingNodes), [
      ask('b1', importing),
      tells('b2', 'b1', { type: 'psync', replId: 'another history', offset: 1 }),
      expect(
        sends('b1', 'b2', { type: 'fullResync', marks: [importMark] }),
        SOON,
        'b2 needed a snapshot, but b1 sent it none with the mark in `marks`.',
      ),
    ]),
  ]),
  ...lessonStep('D2', 'Redirect', 'migrating-node.ts', [
    move([
      hold({ type: 'restore' }),
      ...marksBoth,
      ...answers(
        'a1',
        set(4, newKey),
        { type: 'ask', slot: 0, node: 'b1' },
        'a1 is migrating the slot and lacks the key',
      ),
      ...answers('b1', asking(set(5, newKey)), ok, 'b1 is importing the slot and the command has `asking`'),
      ...answers('b1', get(6, newKey), { type: 'moved', slot: 0, node: 'a1' }, 'b1 got a command without `asking`'),
      wait(NEXT_PERIOD),
      ...answers(
        'a1',
        set(7, oldKey),
        error('TRYAGAIN'),
        'a1 is migrating the slot and has had no `restored` for the key',
      ),
    ]),
    move([
      ...marksTarget,
      hold(copiesTo('a2')),
      ask('a1', migrating),
      wait(SOON),
      ...answers('a1', get(4, newKey), error('TRYAGAIN'), 'a1 has a replica that lacks the mark'),
    ]),
  ]),
  ...lessonStep('D3', 'Move', 'migrating-node.ts', [
    move([
      hold({ type: ['restore', 'handOver'] }),
      ...marksBoth,
      expect(
        sends('a1', 'b1', { type: 'restore', key: oldKey }),
        2 * PERIOD,
        'a1 is migrating a slot that has a key, but sent b1 no `restore` for it.',
      ),
      discard({ type: 'restore' }),
      expect(sent({ type: 'restore' }), 3 * PERIOD, 'A `restore` was lost, but a1 did not send it again.'),
      releaseAll,
      hold({ type: 'handOver' }),
      expect(
        sends('b1', 'a1', { type: 'restored', key: oldKey }),
        3 * PERIOD,
        'b1 did not answer `restore` with `restored`.',
      ),
      expect(shows('a1', 'data', []), NEXT_PERIOD, 'a1 got `restored`, but did not delete the key.'),
      expect(shows('a2', 'data', []), NEXT_PERIOD, 'a1 deleted the key, but its replica a2 did not.'),
      ...answers('b1', asking(get(4, oldKey)), value('v1'), 'b1 has sent `restored` for the key'),
    ]),
    move([
      hold({ type: 'restored' }),
      ...marksBoth,
      wait(3 * PERIOD),
      ...answers('b1', asking(set(4, oldKey)), ok, 'b1 has had time to restore the key'),
      wait(3 * PERIOD),
      ...answers('b1', asking(get(5, oldKey)), value('v4'), 'b1 has accepted a write that no `restore` may overwrite'),
    ]),
  ]),
  ...lessonStep('D4', 'Hand over', 'migrating-node.ts', [
    move([
      hold({ type: 'handOver' }),
      ...marksBoth,
      expect(
        sends('a1', 'b1', { type: 'handOver', slot: 0 }),
        7 * PERIOD,
        'a1 had time to move the only key of slot 0, but sent b1 no `handOver`.',
      ),
      discard({ type: 'handOver' }),
      expect(sent({ type: 'handOver' }), 3 * PERIOD, 'A `handOver` was lost, but a1 did not send it again.'),
      releaseAll,
      expect(
        sent({ from: 'b1', to: 'a1', type: 'heartbeat', where: (it) => Object(it).claim.slots.length === 2 }),
        2.5 * PERIOD,
        'b1 got `handOver`, but sent no `heartbeat` that claims slot 0 together with its own slot 1.',
      ),
      wait(SOON),
      ...answers('a1', get(4, oldKey), { type: 'moved', slot: 0, node: 'b1' }, 'a1 has handed the slot over'),
      ...answers('b1', get(5, oldKey), value('v1'), 'b1 owns the slot now'),
    ]),
  ]),
];

export const stepChecks = [...replication, ...sentinels, ...gossip, ...migration];

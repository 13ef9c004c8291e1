/** Storms in which one node is the student's. The others say anything that a correct node could. */
import type { Draw, Fault, NodeId, NodePlan, PlannedWorld, Player, Strategy } from '#course';
import { pickerOf, played, times, typed } from '#course';
import * as redis from '#lab/08-redis';
import type { Command, Message, Received, Reply } from '../../../labs/08-redis/messages.ts';

const { whereMessage } = typed<redis.RedisTypes>();

/** What played nodes can do. Times are in periods. */
function actionsOf({ pick, ask }: Player, to: NodeId, period: number) {
  const send = (node: NodeId, message: Message, after = 0) => ask(node, redis.send(to, message), after * period);
  const reply = (node: NodeId, on: string, message?: Message, after = 0) =>
    ask(node, { type: 'reply', on, ...(message && { message }) }, after * period);
  const repeat = (node: NodeId, message?: Message, after = 0) =>
    ask(node, { type: 'repeat', to, ...(message && { message }) }, after * period);
  const command = (request: Command, after = 0) => ask(to, request, after * period);
  /** The epochs in which the student's node may get votes. */
  const won: number[] = [];
  const usual = pick([], [0], [0.2], [0.2], [1]);
  /** A vote may be missing, late or duplicated, or come from the election before. */
  const vote = (node: NodeId, epoch: number) => {
    if (!won.includes(epoch)) won.push(epoch);
    for (const after of pick(usual, usual, usual, pick([], [0, 0.01], [1.9], [4])))
      send(node, { type: 'vote', epoch }, after);
    for (const old of won.slice(-2, -1)) send(node, { type: 'vote', epoch: old });
  };
  return { pick, send, reply, repeat, command, vote, won };
}

type Play = (actions: ReturnType<typeof actionsOf>) => Strategy<Received | Reply | null>;

/** For each node that can be the student's: the moves that open a run, those that meet a crash, and its promises. */
const subjects = {
  s1: { openings: ['outage'], atCrash: ['stand', 'stand', 'switch'], promises: ['askVote', 'vote', 'replicaOf'] },
  a2: {
    openings: ['outage', 'death', 'death', 'cascade'],
    atCrash: ['switch', 'takeover'],
    promises: ['heartbeat', 'vote'],
  },
  b1: {
    openings: ['isolation', 'isolation', 'deposal', 'vacancy', 'vacancy'],
    atCrash: ['stand', 'stand', 'switch'],
    promises: ['vote'],
  },
};

/** Some runs are busy. In others, a few moves have time to play out. */
function world(draw: Draw, all: readonly NodePlan[], node: keyof typeof subjects, play: Play): PlannedWorld {
  const { openings, atCrash, promises } = subjects[node];
  const { period } = redis.drawOptions(draw);
  const pick = pickerOf(draw, 'played');
  const [count, span, length] = pick([1, 6, 30], [3, 12, 28], [8, 22, 26], [24, 22, 24]);
  const crashes = times(pick(0, 0, 1, 4), (i) => draw.between(1, length - 1, 'crash', i) * period);
  const crash = { kind: 'crash', node, restartAfter: period / 20 } as const;
  const faults = crashes.map((at): Fault => {
    const aim = { beforeWriteAfter: pick('send', 'write'), u: draw.chance('write', at) };
    return { ...crash, ...aim, at, waitMs: period / 3 };
  });
  const type = pick(...promises);
  const afterSend = whereMessage((it) => it.type === type && it.master !== null && (it.claim?.owner ?? node) === node);
  const aim = pick({ afterSend }, { afterSend }, { beforeWriteAfter: 'send' });
  if (crashes.length === 0) faults.push({ ...crash, ...aim, at: period, waitMs: length * period });
  if (pick(0, 0, 0, 1))
    faults.push({ kind: 'pause', node, at: draw.between(1, 15, 'pause') * period, for: pick(2, 9) * period });
  const moves = times(count, (i) => ({ at: draw.between(0.1, span, 'move', i) * period }));
  const schedule = crashes.map((at) => ({ at, move: pick(...atCrash) }));
  if (pick(0, 1, 1, 1, 1)) schedule.push({ at: pick(1.2, 1.2, 5) * period, move: pick(...openings) });
  const nodes = redis.withClocks(draw, all).map((it) => (it.id === node ? it : redis.scripted(it.id, period)));
  const filters = [
    { to: node, chance: 0.03, then: { kind: 'duplicate', copies: 1, spread: [0, pick(1, 6) * period] } },
  ] as const;
  const requests = node === 's1' ? [] : redis.commands(draw, [node], redis.keys.slice(0, 5), period, length);
  const plan = { nodes, faults, requests, network: redis.networkOf(period, filters), until: length * period };
  return { plan, workload: played(draw, [...moves, ...schedule], (player) => play(actionsOf(player, node, period))) };
}

export function playedSentinels(draw: Draw): PlannedWorld {
  const servers = ['a', 'b', 'c', 'd'].slice(0, draw.integer(3, 4, 'servers'));
  const count = draw.pick([2, 3, 3, 4, 4, 5], 'sentinels');
  const quorum = draw.pick([1, 2, 2, count - 1, count], 'quorum');
  const sentinels = redis.sentinels(count, servers, { ...redis.drawOptions(draw).sentinel, quorum });
  // Any other sentinels are unreachable.
  const peers = sentinels.slice(1, draw.pick([5, 5, 5, 5, Math.max(2, quorum)], 'peers')).map(({ id }) => id);
  return world(draw, [...redis.servers(servers), ...sentinels], 's1', ({ pick, send, reply, vote, won }) => {
    let master = 'a';
    let currentEpoch = pick<number[]>(0, 0, 7, 5e9);
    const configurations = [{ master, configEpoch: 0 }];
    const priorities = new Map(servers.map((it) => [it, pick(100, 100, 100, 100, 20, 0)]));
    const pong = (server: NodeId, follows = master, after = 0) => {
      const rank = { offset: pick(0, 9, 10, 11, 5e9), priority: priorities.get(server) ?? 0 };
      reply(server, 'ping', { type: 'pong', master: follows === server ? null : follows, ...rank }, after);
    };
    const opinion = (isDown: boolean): Message => ({ type: 'downReply', master, isDown });
    const someEpoch = () => {
      currentEpoch += pick(0, 1, 1, 2);
      return Math.max(1, currentEpoch - pick(0, 0, 1));
    };
    const moves = {
      outage(dissenter = pick('', '', '', pick(...peers))) {
        if (pick(0, 0, 0, 1)) pong(master, pick(...servers));
        else reply(master, 'ping');
        for (const it of peers) reply(it, 'isDown', opinion(it !== dissenter));
      },
      /** Others replace the master about when the node would suspect it, and its successor dies too. */
      succession(at = pick(2.5, 3.5, 4.5)) {
        moves.outage();
        moves.switch(at);
        reply(master, 'ping', undefined, at);
      },
      opinion: () => reply(pick(...peers), 'isDown', pick(undefined, opinion(false), opinion(true))),
      silence: () => reply(pick(...servers), 'ping'),
      server: (server = pick(...servers)) => pong(server, pick(master, master, server, pick(...servers))),
      ask: () => send(pick(...peers), { type: 'isDown', master: pick(master, ...servers) }),
      hello: () => send(pick(...peers), { type: 'hello', ...pick(...configurations), currentEpoch }),
      stand(epoch = someEpoch()) {
        for (const after of [0, 0.5, pick(0.6, 5)]) send(pick(...peers), { type: 'askVote', epoch, master }, after);
        send(pick(...peers), { type: 'askVote', epoch: epoch + pick(-1, 0, 1), master }, pick(0.1, 0.7));
      },
      switch(after: number = pick(0, 0, 2), successor = pick(...servers)) {
        const old = master;
        const configEpoch = someEpoch();
        if (won.includes(configEpoch) || configurations.some((it) => it.configEpoch >= configEpoch)) return;
        master = successor;
        currentEpoch = Math.max(currentEpoch, configEpoch);
        configurations.push({ master, configEpoch });
        send(pick(...peers), { type: 'hello', master, configEpoch, currentEpoch }, after);
        send(pick(...peers), { type: 'isDown', master }, after + pick(0.1, 1.5));
        for (const it of servers) if (it !== old && pick(0, 1, 1)) pong(it);
      },
    };
    /** What happens just as the peers have agreed that the master is down. Each makes their opinions obsolete. */
    let twist = quorum === 1 ? '' : pick('', '', '', 'returns', 'replaced', 'withdrawn');
    const applyTwist = () => {
      for (const it of peers) reply(it, 'isDown', undefined, 0.05);
      if (twist === 'withdrawn') for (const it of peers) send(it, opinion(false), 0.05);
      if (twist === 'replaced') moves.switch(0.05);
      else send(master, { type: 'pong', master: null, offset: 0, priority: 100 }, 0.05);
      if (twist === 'returns') pong(master);
      reply(master, 'ping', undefined, twist === 'returns' ? 7 : 0.01);
      twist = '';
    };
    const lateOrder = (server = pick(...servers.slice(1))) => pong(server, server, 0.1);
    const disturbance = pick(moves.switch, moves.server, moves.stand, moves.hello, lateOrder);
    const obeys = pick(0, 0, 2.5, 20);
    const rival = pick('', '', '', '', 's2');
    for (const server of servers) pong(server);
    if (pick(0, 0, 1)) reply(pick('b', 'c'), 'ping', undefined, 1.1);
    const react = (node: NodeId, message: Message) => {
      if (message.type === 'isDown' && twist !== '') applyTwist();
      if (message.type === 'replicaOf') pong(node, message.master ?? node, obeys);
      if (message.type === 'replicaOf' && message.master === null) {
        for (const it of servers) if (it !== master && it !== node) pong(it);
        if (pick(0, 1)) reply(node, 'ping', undefined, obeys + 2);
        for (const it of peers) reply(it, 'isDown', { type: 'downReply', master: node, isDown: true }, obeys + 2);
        // Others may replace the promoted server before it is announced, even with the old master.
        if (obeys === 0 && pick(0, 0, 1)) moves.switch(pick(0.1, 0.8, 1.6), pick(master, master, ...servers));
        else if (obeys === 0) master = node;
        else if (pick(0, 1)) disturbance();
      }
      if (message.type !== 'askVote' || !peers.includes(node)) return;
      if (configurations.some((it) => it.configEpoch === message.epoch)) return;
      currentEpoch = Math.max(currentEpoch, message.epoch) + pick(0, 0, 0, 2);
      if (node !== rival && pick(0, 1, 1, 1, 1, 1, 1, 1)) vote(node, message.epoch);
      else send(node, message, 0.2);
      if (pick(0, 0, 1)) disturbance();
    };
    return { moves, react: (node, output) => output?.type === 'received' && react(node, output.message) };
  });
}

export function playedCluster(draw: Draw): PlannedWorld {
  const subject = draw.pick(['a2', 'a2', 'a2', 'b1', 'b1'] as const, 'subject');
  const shards = redis.shardsOf([...draw.pick(['321', '312', '411', '3211', '31111'], 'shards')].map(Number));
  const slots = redis.slotTable(shards, shards.length + draw.pick([0, 1, 2], 'slots'));
  const peers = shards.flat().filter((it) => it !== subject);
  const claimBy = (owner: NodeId, epoch: number) => ({
    owner,
    epoch,
    slots: [...slots.keys()].filter((it) => slots[it]?.owner[0] === owner[0]),
  });
  const nodes = redis.cluster(shards, { ...redis.drawOptions(draw).cluster, slots });
  return world(draw, nodes, subject, ({ pick, send, reply, repeat, command, vote, won }) => {
    let currentEpoch = pick<number[]>(shards.length, 8, 5e9);
    let gets = 0;
    const claims = slots.slice(0, shards.length).map((it) => claimBy(it.owner, it.epoch));
    /** The claim of the node's shard, or an older one. */
    const claimOf = (node: NodeId, age = 0) =>
      claims.filter((it) => it.owner[0] === node[0]).slice(-1 - age)[0] ?? claimBy(node, 0);
    const beat = (node: NodeId, suspect = node, age = 0, after: number = pick(0, 0.2, 0.7)) => {
      const claim = claimOf(node, age);
      const suspects = suspect === node ? [] : [suspect];
      repeat(node, { type: 'heartbeat', claim, currentEpoch, offset: pick(0, 9, 10, 10), suspects }, after);
    };
    const snapshot = { type: 'fullResync', asked: { replId: null, offset: 0 }, offset: pick(0, 9, 9) } as const;
    const serve = (node: NodeId) => reply(node, 'psync', { ...snapshot, replId: node, data: [], marks: [] });
    const someMaster = () => claimOf(pick('a1', 'a1', 'a1', 'c1')).owner;
    const moves = {
      outage(master = someMaster(), dissenter = pick(...peers)) {
        repeat(master, undefined, 0.8);
        reply(master, 'psync');
        for (const it of peers) if (it !== master && it !== dissenter) beat(it, master);
        if (pick(0, 0, 1)) send(pick(...peers), { type: 'fail', node: pick(master, master, subject) }, pick(1, 7));
      },
      /** All the others report the master of the node's own shard. */
      death: () => moves.outage(claimOf('a1').owner, ''),
      /** Its replicas stand once every design must suspect it. */
      vacancy: () => [moves.death(), moves.stand(7)],
      /** The reports have been withdrawn, or have expired, by the time that the master really falls silent. */
      rumour(master = someMaster(), isWithdrawn = pick(0, 0, 1)) {
        for (const it of peers) beat(it, master);
        for (const it of peers) if (isWithdrawn) beat(it, it, 0, 1);
        for (const it of peers) repeat(it, undefined, it === master && !isWithdrawn ? 8 : 1.1);
      },
      isolation(ends = pick(0, 9, 9)) {
        for (const it of peers) if (claimOf(it).owner === it && pick(ends, 1, 1, 1)) repeat(it);
        if (ends === 0) return;
        for (const it of peers) beat(it, it, 0, ends);
        command(redis.get(1000 + gets++, redis.keyIn(1, slots.length)), ends + pick(0.05, 0.1));
      },
      /** The operator acts just as news of another shard arrives. */
      takeover() {
        if (pick(0, 1)) moves.switch('c1', 0.1);
        command({ type: 'takeover' }, 0.05);
      },
      /** A master is deposed while its report about another is still recent. */
      deposal(old = claimOf('a1').owner) {
        repeat('c1');
        beat(old, 'c1', 0, 0);
        moves.switch(old === 'a1' ? 'a3' : 'a1');
        beat(old, old, 0, 1.5);
      },
      /** A rival takes over while the node waits its turn, and fails too. */
      cascade() {
        send('c1', { type: 'fail', node: claimOf('a1').owner });
        repeat(claimOf('a1').owner);
        rival(pick(0.1, 0.4));
        for (const it of ['a1', 'a4']) if (peers.includes(it)) beat(it, it, 0, 0.5);
        send('c1', { type: 'fail', node: 'a3' }, pick(0.7, 2));
      },
      calm: () => peers.map((it) => beat(it)),
      beat: () => beat(pick(...peers), pick(undefined, someMaster()), pick(0, 0, 1)),
      update: () => send(pick(...peers), { type: 'update', claim: claimOf(pick(...peers), pick(0, 1)) }),
      stand(start = 0) {
        currentEpoch += pick(0, 1, 1, 2);
        const replicas = peers.filter((it) => ![it, subject].includes(claimOf(it).owner));
        for (const [i, after] of [0, pick(0.1, 0.5), 0.6, 10].map((it) => start + it).entries()) {
          const node = replicas[i % replicas.length] ?? 'a3';
          const claim = claimOf(node, pick(0, 0, 0, 1));
          if ([node, subject].includes(claim.owner)) continue;
          if (pick(0, 1, 1, 1, 1)) send(node, { type: 'fail', node: claim.owner }, after);
          send(node, { type: 'askFailover', epoch: Math.max(currentEpoch, claim.epoch + 1), claim }, after + 0.04);
        }
      },
      switch(node = pick('a1', 'a3', pick(...peers)), beatsAfter?: number) {
        const epoch = Math.max(claimOf(node).epoch, currentEpoch + pick(-1, -1, 0, 1, 2));
        claims.push(claimBy(node, epoch));
        currentEpoch = Math.max(currentEpoch, epoch);
        serve(node);
        if (pick(0, 1, 1)) beat(node, node, 0, beatsAfter);
        if (pick(0, 1, 1)) send(pick(...peers), { type: 'update', claim: claimOf(node) });
      },
    };
    /** A rival takes over, before or after the votes arrive, and may die too. */
    const rival = (after: number = pick(0, 1.5, 1.5), age = pick(0, 0, 2)) => {
      claims.push(claimBy('a3', Math.max(claimOf('a3').epoch, ++currentEpoch - age)));
      send('c1', { type: 'update', claim: claimOf('a3') }, after + 0.05);
      repeat('a3');
      if (pick(0, 1, 1)) send('c1', { type: 'fail', node: 'a3' }, after + pick(0, 0, 0.1));
    };
    /** It has won the epoch before the node's, and the news arrives ahead of the votes. */
    const first = () => rival(0, 2);
    const disturbance = pick(rival, rival, first, first, moves.switch, moves.beat, moves.stand, moves.calm);
    const isHeard = pick(0, 1, 1, 1, 1);
    for (const node of peers) if (isHeard || pick(0, 0, 1)) beat(node);
    if (pick(0, 1, 1, 1, 1, 1, 1, 1)) serve('a1');
    const react = (node: NodeId, message: Message) => {
      if (message.type !== 'askFailover' || claimOf(node).owner !== node || node[0] === subject[0]) return;
      currentEpoch = Math.max(currentEpoch, message.epoch);
      if (!won.includes(message.epoch) && pick(0, 1, 1, 1)) disturbance();
      currentEpoch += pick(0, 0, 0, 2);
      vote(node, message.epoch);
    };
    return { moves, react: (node, output) => output?.type === 'received' && react(node, output.message) };
  });
}

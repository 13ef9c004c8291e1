/** The situations in which a server, a sentinel or a cluster node can get each type of message. */
import { type CellTable, cellsOf, compared, type Impossible, type Receiver, type Relation, whether } from '#course';
import { type ClusterTypes, type SentinelTypes, type ServerTypes, slotOf } from '#lab/08-redis';
import type { Claim, Message, MessageOf, Position } from '../../../labs/08-redis/messages.ts';

/** The last message of this type that the receiver has sent since its boot. */
const lastSent = <Type extends Message['type']>({ sent }: Pick<Receiver<ServerTypes>, 'sent'>, ...types: Type[]) =>
  sent.map(({ message }) => message).findLast((it): it is MessageOf<Type> => types.some((type) => type === it.type));

/** Restricts a table to the deliveries for which its other relations mean something. */
const given = <M, T extends ServerTypes | SentinelTypes | ClusterTypes>(
  value: string,
  holds: (message: M, receiver: Receiver<T>) => boolean,
): Relation<M, T> => ({ values: [value], of: (message, receiver) => (holds(message, receiver) ? value : undefined) });

// ── Replication

type Server = Pick<Receiver<ServerTypes>, 'from'> & { readonly status: Position & { readonly master: string | null } };
type Report = MessageOf<'psync' | 'ack'>;
type Copy = MessageOf<'stream' | 'partialResync' | 'fullResync'>;

const reports = ['psync', 'ack'] as const;
const copies = ['stream', 'partialResync', 'fullResync'] as const;

const role = {
  values: ['master', 'replica'],
  of: (_: unknown, { status }: Server) => (status.master === null ? 'master' : 'replica'),
};

const roleToSender = {
  values: ['master', 'replica of the sender', 'replica of another'],
  of(_: unknown, { from, status }: Server) {
    if (status.master === null) return 'master';
    return status.master === from ? 'replica of the sender' : 'replica of another';
  },
};

/** The position that the message reports, or that its receiver must be at. */
const startOf = (message: Report | Copy): Position => ('asked' in message ? message.asked : message);

const fits = (message: Report | Copy, { status }: Server) =>
  startOf(message).replId === status.replId && startOf(message).offset === status.offset;

const sameId = whether<Report | Copy, ServerTypes>((it, { status }) => startOf(it).replId === status.replId);
const offset = compared<Report | Copy, ServerTypes>((it, { status }) => [startOf(it).offset, status.offset]);

const beyondMaster: Impossible = {
  when: { role: 'master', sameId: 'yes', offset: 'higher' },
  because: 'A master has every entry of its own history.',
};

const fromOwnReign = 'A server takes a new ID when it is promoted, which no other sends and it has never asked with.';

const toServer = cellsOf<ServerTypes>('server');

const servers = [
  ...reports.map((type) => toServer(type, { role, sameId, offset }, [beyondMaster])),
  toServer('psync', {
    history: given("the master's own", (it, { status }) => status.master === null && it.replId === status.replId),
    'missing against backlog': compared((it, { status, options }) => [status.offset - it.offset, options.backlog]),
  }),
  // A replica's last report shows where it was promoted.
  toServer('psync', {
    history: given(
      "the master's previous",
      (it, to) => to.status.master === null && it.replId !== null && it.replId === lastSent(to, ...reports)?.replId,
    ),
    'offset against promotion': compared((it, to) => [it.offset, lastSent(to, ...reports)?.offset ?? 0]),
    'has written since': whether((_, to) => to.status.offset > (lastSent(to, ...reports)?.offset ?? 0)),
  }),
  ...copies.map((type) =>
    toServer(type, { role: roleToSender, sameId, offset }, [
      { when: { role: 'master', sameId: 'yes' }, because: fromOwnReign },
    ]),
  ),
  toServer(
    'fullResync',
    {
      request: given('current', (it, to) => to.status.master === to.from && fits(it, to)),
      'same history': whether((it, { status }) => it.replId === status.replId),
      'new offset': compared((it, { status }) => [it.offset, status.offset]),
    },
    [
      {
        when: { 'same history': 'yes', 'new offset': ['lower', 'equal'] },
        because: 'A master is never behind in its own history, and sends no snapshot if nothing is missing.',
      },
    ],
  ),
  toServer('replicaOf', { role, 'changes its master': whether((it, { status }) => it.master !== status.master) }),
  toServer('replicaOf', { role, promotes: whether((it) => it.master === null) }),
  toServer('ping', { role }),
];

// ── Sentinel

type Sentinel = Receiver<SentinelTypes>;

/** Its latest attempt in this boot, unless a configuration has concluded or replaced it. */
function attemptOf({ sent, status }: Sentinel) {
  const start = sent.findLastIndex(({ message }) => message.type === 'askVote');
  const request = sent[start]?.message;
  if (request?.type !== 'askVote' || request.master !== status.master || request.epoch <= status.configEpoch) return;
  const order = sent.slice(start).find(({ message }) => message.type === 'replicaOf' && message.master === null);
  return { epoch: request.epoch, promoted: order?.to };
}

const phase: Relation<unknown, SentinelTypes> = {
  values: ['watching', 'standing', 'promoting'],
  of(_, to) {
    const attempt = attemptOf(to);
    if (attempt === undefined) return 'watching';
    return attempt.promoted === undefined ? 'standing' : 'promoting';
  },
};

const sees: Relation<unknown, SentinelTypes> = { values: ['up', 'sdown', 'odown'], of: (_, { status }) => status.sees };

const sameMaster = whether<{ master: string }, SentinelTypes>((it, { status }) => it.master === status.master);

const epoch = compared<{ epoch: number }, SentinelTypes | ClusterTypes>((it, { status }) => [
  it.epoch,
  status.currentEpoch,
]);

const repeated = whether<Message, SentinelTypes | ClusterTypes>((it, { from, received }) =>
  received.some((earlier) => earlier.from === from && JSON.stringify(earlier.message) === JSON.stringify(it)),
);

const unrequestedVote: Impossible = {
  when: { epoch: 'higher' },
  because: 'Our candidates store their epoch before they ask for votes. The specification does not require that.',
};

const toSentinel = cellsOf<SentinelTypes>('sentinel');

const sentinels = [
  toSentinel(
    'pong',
    {
      phase,
      sender: {
        values: ['its master', 'the promoted server', 'another'],
        of(_, to) {
          if (to.from === to.status.master) return 'its master';
          return to.from === attemptOf(to)?.promoted ? 'the promoted server' : 'another';
        },
      },
      follows: {
        values: ['nobody', 'its master', 'another'],
        of(it, { status }) {
          if (it.master === null) return 'nobody';
          return it.master === status.master ? 'its master' : 'another';
        },
      },
    },
    [
      { when: { phase: ['watching', 'standing'], sender: 'the promoted server' }, because: 'It has promoted none.' },
      { when: { sender: 'its master', follows: 'its master' }, because: 'No server is told to follow itself.' },
    ],
  ),
  toSentinel('pong', {
    sees,
    'from its master': whether((_, { from, status }) => from === status.master),
    'from a master': whether((it) => it.master === null),
  }),
  toSentinel(
    'hello',
    { phase, configEpoch: compared((it, { status }) => [it.configEpoch, status.configEpoch]), sameMaster },
    [{ when: { configEpoch: 'equal', sameMaster: 'no' }, because: 'Each epoch has at most one configuration.' }],
  ),
  toSentinel('hello', { phase, currentEpoch: compared((it, { status }) => [it.currentEpoch, status.currentEpoch]) }),
  toSentinel('hello', {
    news: given('during an attempt', (it, to) => it.configEpoch > to.status.configEpoch && !!attemptOf(to)),
    'later than the attempt': whether((it, to) => it.configEpoch > (attemptOf(to)?.epoch ?? 0)),
    sameMaster,
  }),
  toSentinel('isDown', { sees, sameMaster }),
  toSentinel('downReply', { sees, sameMaster, isDown: whether((it) => it.isDown) }),
  toSentinel('askVote', { phase, epoch, sameMaster }),
  toSentinel('askVote', {
    'voted in that epoch': {
      values: ['no', 'for the sender', 'for another'],
      of(it, { from, sent }) {
        const vote = sent.find(({ message }) => message.type === 'vote' && message.epoch === it.epoch);
        if (vote === undefined) return 'no';
        return vote.to === from ? 'for the sender' : 'for another';
      },
    },
    sameMaster,
  }),
  toSentinel('vote', { phase, epoch }, [unrequestedVote]),
  toSentinel('vote', { phase, repeated }),
];

// ── Cluster

type Member = Receiver<ClusterTypes>;

const shardOf = (node: string, { options }: Member) => options.shards.findIndex((it) => it.includes(node));

/** A candidate has asked to replace the master that it still follows and flags. */
const part: Relation<unknown, ClusterTypes> = {
  values: ['master', 'replica', 'candidate'],
  of(_, to) {
    const { master, failed } = to.status;
    if (master === null) return 'master';
    return failed.includes(master) && lastSent(to, 'askFailover')?.claim.owner === master ? 'candidate' : 'replica';
  },
};

type Claiming = { readonly claim: Claim };

/** The row of the claim's first slot. */
const rowOf = ({ claim }: Claiming, { status }: Member) => status.slots[claim.slots[0] ?? 0];

const claimEpoch = compared<Claiming, ClusterTypes>((it, to) => [it.claim.epoch, rowOf(it, to)?.epoch ?? 0]);
const sameOwner = whether<Claiming, ClusterTypes>((it, to) => it.claim.owner === rowOf(it, to)?.owner);
const ownShard = whether<Claiming, ClusterTypes>((it, to) => shardOf(it.claim.owner, to) === shardOf(to.node, to));

const toNode = cellsOf<ClusterTypes>('node');

const gossip = [
  ...(['heartbeat', 'update'] as const).map((type) =>
    toNode(type, { role: part, ownShard, claimEpoch, sameOwner }, [
      {
        when: { role: 'master', ownShard: 'yes', claimEpoch: 'higher', sameOwner: 'yes' },
        because: 'That is its own claim, and it stores a claim before it shows it.',
      },
    ]),
  ),
  toNode('heartbeat', {
    claimEpoch,
    'slots against those of its shard': compared((it, to) => [
      it.claim.slots.length,
      to.status.slots.filter(({ owner }) => shardOf(owner, to) === shardOf(it.claim.owner, to)).length,
    ]),
  }),
  toNode('heartbeat', {
    role: part,
    currentEpoch: compared((it, { status }) => [it.currentEpoch, status.currentEpoch]),
  }),
  toNode('heartbeat', {
    role: part,
    'sender flagged': whether((_, { from, status }) => status.failed.includes(from)),
    'from a master': whether((it, { from }) => it.claim.owner === from),
    'has suspects': whether((it) => it.suspects.length > 0),
  }),
  toNode('heartbeat', { role, 'suspects the receiver': whether((it, { node }) => it.suspects.includes(node)) }),
  toNode('heartbeat', {
    sender: given(
      'a replica of its master',
      (it, to) => it.claim.owner === to.status.master && it.claim.owner !== to.from,
    ),
    'master flagged': whether((it, { status }) => status.failed.includes(it.claim.owner)),
    offset: compared((it, { status }) => [it.offset, status.offset]),
  }),
  toNode('heartbeat', {
    between: given('two masters', (it, { from, status }) => status.master === null && it.claim.owner === from),
    'epoch against its own': compared((it, { node, status }) => [
      it.claim.epoch,
      status.slots.find(({ owner }) => owner === node)?.epoch ?? 0,
    ]),
  }),
  toNode(
    'fail',
    {
      role: part,
      names: {
        values: ['itself', 'its master', 'another'],
        of(it, { node, status }) {
          if (it.node === node) return 'itself';
          return it.node === status.master ? 'its master' : 'another';
        },
      },
      flagged: whether((it, { status }) => status.failed.includes(it.node)),
    },
    [
      { when: { names: 'itself', flagged: 'yes' }, because: 'No node flags itself.' },
      { when: { role: 'master', names: 'its master' }, because: 'A master has none.' },
      { when: { role: 'candidate', names: 'its master', flagged: 'no' }, because: 'A candidate flags its master.' },
    ],
  ),
  toNode('askFailover', { role: part, epoch }),
  toNode('askFailover', {
    role,
    epoch,
    claimEpoch,
    'owner flagged': whether((it, { status }) => status.failed.includes(it.claim.owner)),
  }),
  toNode('vote', { role: part, epoch }, [unrequestedVote]),
  toNode('vote', { role: part, repeated }),
];

/** A cluster node inherits a server's code, so only what depends on its role is counted again. */
const replicatingNodes = [
  ...reports.map((type) => toNode(type, { role, sameId: whether((it, { status }) => it.replId === status.replId) })),
  ...copies.map((type) =>
    toNode(type, { role: roleToSender, 'at that position': whether(fits) }, [
      { when: { role: 'master', 'at that position': 'yes' }, because: fromOwnReign },
    ]),
  ),
];

const asMaster: Relation<unknown, ClusterTypes> = {
  values: ['from the start', 'after a failover'],
  of(_, { status, options }) {
    if (status.master !== null) return undefined;
    return options.master === null ? 'from the start' : 'after a failover';
  },
};

const ownsSlot = whether<MessageOf<'restore' | 'restored' | 'handOver'>, ClusterTypes>((it, { node, status }) => {
  const slot = 'slot' in it ? it.slot : slotOf(it.key, status.slots.length);
  return status.slots[slot]?.owner === node;
});
const hasKey = whether<{ key: string }, ClusterTypes>((it, { status }) => status.data.some(([key]) => key === it.key));

const moves = [
  ...(['restore', 'restored', 'handOver'] as const).map((type) => toNode(type, { role })),
  toNode('restore', { master: asMaster, ownsSlot, hasKey }, [
    {
      when: { ownsSlot: 'yes', hasKey: 'no' },
      because: 'A key is sent only once its whole shard has it, so it arrives before the hand-over, and then stays.',
    },
  ]),
  toNode('restored', { master: asMaster, ownsSlot, hasKey }, [
    { when: { ownsSlot: 'no', hasKey: 'yes' }, because: 'A slot is handed over only once its shard has no key of it.' },
  ]),
  toNode('handOver', { master: asMaster, ownsSlot }),
];

export const cells: CellTable[] = [...servers, ...sentinels, ...gossip, ...replicatingNodes, ...moves];

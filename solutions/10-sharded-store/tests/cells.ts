/**
 * The situations that lab 10's storms and sweeps must reach. Students design their own messages, so these are the
 * solution's, and they count only in programs that have its design.
 */
import { type CellTable, cellsOf, compared, type Receiver, type Relation, whether } from '#course';
import type { StoreTypes } from '#lab/10-sharded-store';
import type { Message as RaftMessage } from '../../../labs/06-raft-replication/messages.ts';
import type { Op } from '../../../labs/10-sharded-store/messages.ts';
import type { Group } from '../group.ts';
import { type MessageOf, type ShardState, type StoreMessage, shardsOf } from '../protocol.ts';

type Typed<Message, Status> = Omit<StoreTypes, 'message' | 'status'> & { message: Message; status: Status };

type Types = Typed<StoreMessage, unknown>;

/** A relation whose values the compiler checks. */
const oneOf = <Message, const Value extends string>(
  values: readonly Value[],
  of: (message: Message, receiver: Receiver<Types>) => NoInfer<Value> | undefined,
): Relation<Message, Types> => ({ values, of });

// ── Groups ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const SHARD_TYPES = ['execute', 'prepare', 'vote', 'commit', 'abort', 'ack'] as const;
const GROUP_TYPES = [...SHARD_TYPES, 'move', 'install', 'installed', 'route'] as const;

type State = ReturnType<Group['snapshot']>;

/** Undefined in another design, whose snapshot has other fields, and in a run without snapshots. */
function stateOf({ storage }: Receiver<Types>): State | undefined {
  const { snapshot } = (storage.get('group') ?? {}) as { snapshot?: State };
  return snapshot && 'routes' in snapshot && 'leaving' in snapshot ? snapshot : undefined;
}

type ForShard = { readonly shard: string };

const shardAt = ({ shard }: ForShard, receiver: Receiver<Types>) => stateOf(receiver)?.shards[shard];

/** A relation of the messages that find their shard. */
const atShard = <Message extends ForShard, const Value extends string>(
  values: readonly Value[],
  of: (message: Message, shard: ShardState) => NoInfer<Value>,
) =>
  oneOf(values, (message: Message, receiver) => {
    const shard = shardAt(message, receiver);
    return shard && of(message, shard);
  });

/** `leaving`: its transfer has not been confirmed. `back`: nor has it, but the shard has already returned. */
const shard = oneOf(['here', 'back', 'leaving', 'away'], ({ shard }: ForShard, receiver) => {
  const state = stateOf(receiver);
  if (state === undefined) return undefined;
  if (shard in state.shards) return shard in state.leaving ? 'back' : 'here';
  return shard in state.leaving ? 'leaving' : 'away';
});

const epoch = compared<ForShard & { epoch: number }, Types>((message, receiver) => {
  const state = stateOf(receiver);
  return state && [message.epoch, state.routes[message.shard]?.epoch ?? 0];
});

/** A group has a snapshot before its first message only if it has failed over. */
const firstAfterFailover = oneOf(['yes', 'no'], (_: unknown, receiver) => {
  return stateOf(receiver) && (receiver.received.length === 0 ? 'yes' : 'no');
});

/** How the ops meet the locks of other transactions. */
function locksFor(id: string, ops: readonly Op[], { prepared }: ShardState) {
  const locks = Object.entries(prepared).flatMap(([holder, held]) => (holder === id ? [] : held));
  const meetings = ops.flatMap((op) => locks.filter(({ key }) => key === op.key).map((lock) => [op, lock]));
  if (meetings.length === 0) return 'free';
  return meetings.flat().every(({ type }) => type === 'get') ? 'shared' : 'conflicting';
}

const LOCKS = ['free', 'shared', 'conflicting'] as const;

type Execute = MessageOf<'execute'>;
type Decision = MessageOf<'prepare' | 'commit' | 'abort'>;
type Reply = MessageOf<'vote' | 'ack'>;

const seqOfSession = compared<Execute, Types>((message, receiver) => {
  const session = shardAt(message, receiver)?.sessions[receiver.from];
  return session && [message.seq, session.seq];
});

const session = oneOf(['open', 'committed', 'aborted'], (message: Execute, receiver) => {
  const session = shardAt(message, receiver)?.sessions[receiver.from];
  if (session === undefined) return undefined;
  if (session.results === undefined) return 'open';
  return session.results === null ? 'aborted' : 'committed';
});

const shards = atShard(['one', 'several'], ({ ops }: Execute) => (shardsOf(ops).length === 1 ? 'one' : 'several'));

/** Against the client's latest transaction whose decision has arrived. */
const seq = compared<Decision, Types>((message, receiver) => {
  const decided = shardAt(message, receiver)?.decided;
  return decided && [message.txn.seq, decided[message.txn.client] ?? 0];
});

const prepared = atShard(['yes', 'no'], ({ txn }: Decision, shard) => (txn.id in shard.prepared ? 'yes' : 'no'));

const phase = atShard(['prepare', 'commit', 'abort', 'over'], ({ id }: Reply, { commits }) => {
  return commits[id]?.phase ?? 'over';
});

const awaited = atShard(['yes', 'no'], ({ id, participant }: Reply, { commits }) => {
  return commits[id]?.waiting.includes(participant) ? 'yes' : 'no';
});

const present = ['here', 'back'];
const absent = ['leaving', 'away'];

const noNewerEpoch = {
  when: { shard: present, epoch: 'higher' },
  because: 'An epoch begins when the shard leaves its owner, so the owner has the highest.',
};
const ownEpoch =
  'A group adopts an epoch in which it is the owner only along with the shard, and gives up both at once.';
const unlocked = {
  when: { seq: 'equal', prepared: 'yes' },
  because: 'A decision releases the locks of its transaction, which can never take them again.',
};
const forgotten = { when: { phase: 'over', awaited: 'yes' }, because: 'A commit that is over waits for nobody.' };

const group = cellsOf<Types>('group');

const groupCells = [
  ...SHARD_TYPES.map((type) => group(type, { shard })),
  ...GROUP_TYPES.map((type) => group(type, { 'first after a failover': firstAfterFailover })),
  group('execute', { seq: seqOfSession, session, shards }, [
    { when: { seq: 'higher', session: 'open' }, because: 'A client goes on only once its transaction is decided.' },
    { when: { seq: 'equal', session: 'open', shards: 'one' }, because: 'One shard decides at once.' },
  ]),
  group('execute', {
    locks: atShard(LOCKS, ({ id, ops }: Execute, shard) => locksFor(id, ops, shard)),
    shards,
    repeated: whether((it, receiver) => it.seq <= (shardAt(it, receiver)?.sessions[receiver.from]?.seq ?? 0)),
  }),
  group(
    'prepare',
    { seq, prepared, locks: atShard(LOCKS, (it: MessageOf<'prepare'>, shard) => locksFor(it.txn.id, it.ops, shard)) },
    [unlocked, { when: { prepared: 'yes', locks: 'conflicting' }, because: 'Its own locks keep the others out.' }],
  ),
  group('vote', { phase, awaited, agrees: whether(({ results }) => results !== null) }, [forgotten]),
  group('commit', { seq, prepared }, [
    unlocked,
    { when: { seq: 'higher', prepared: 'no' }, because: 'The shard has voted yes, and only the decision unlocks it.' },
  ]),
  group('abort', { seq, prepared }, [unlocked]),
  group('ack', { phase, awaited }, [
    forgotten,
    { when: { phase: 'prepare' }, because: 'It answers a decision, which ends that phase for good.' },
  ]),
  group('move', { shard, epoch, 'to the receiver': whether(({ to }, { node }) => to === node) }, [
    noNewerEpoch,
    {
      when: { shard: absent, epoch: 'higher', 'to the receiver': 'no' },
      because: 'The shard is still on its way to the receiver, and the next move begins only after it has arrived.',
    },
    { when: { shard: absent, epoch: 'equal' }, because: `The operator asks the owner in that epoch. ${ownEpoch}` },
  ]),
  group('install', { shard, epoch }, [noNewerEpoch, { when: { shard: absent, epoch: 'equal' }, because: ownEpoch }]),
  group(
    'installed',
    {
      shard,
      transfer: oneOf(['open', 'none', 'replaced'], (message: MessageOf<'installed'>, receiver) => {
        const open = stateOf(receiver)?.leaving[message.shard];
        if (open === undefined) return 'none';
        return open.install.epoch === message.epoch ? 'open' : 'replaced';
      }),
    },
    [
      { when: { shard: ['here', 'away'], transfer: ['open', 'replaced'] }, because: 'Then no transfer is open.' },
      { when: { shard: ['back', 'leaving'], transfer: 'none' }, because: 'Then a transfer is open.' },
    ],
  ),
  group('route', { shard, epoch, 'to the receiver': whether(({ owner }, { node }) => owner === node) }, [
    noNewerEpoch,
    { when: { shard: present, epoch: 'equal', 'to the receiver': 'no' }, because: 'An epoch has only one owner.' },
    { when: { shard: absent, epoch: 'equal', 'to the receiver': 'yes' }, because: ownEpoch },
  ]),
];

// ── Clients ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The client's latest request, and whether it is still open. Undefined in another design. */
function latestOf({ sent, received }: Receiver<Types>) {
  const { message, to } = sent.at(-1) ?? {};
  if (message?.type !== 'execute' && message?.type !== 'move') return undefined;
  if (!('id' in message) || !('seq' in message || 'epoch' in message)) return undefined;
  const isOpen = !received.some((it) => 'id' in it.message && it.message.id === message.id);
  return { id: message.id, shard: message.shard, to, isOpen };
}

/** Whether the message is `about` the open request. */
const request = <Message>(about: (message: Message, latest: { id: string; shard: string }) => boolean) =>
  oneOf(['this one', 'another', 'none'], (message: Message, receiver) => {
    const latest = latestOf(receiver);
    if (latest === undefined) return undefined;
    if (!latest.isOpen) return 'none';
    return about(message, latest) ? 'this one' : 'another';
  });

const reply = {
  'open request': request<{ id: string }>((message, latest) => message.id === latest.id),
  'from the group last asked': whether<unknown, Types>((_, receiver) => latestOf(receiver)?.to === receiver.from),
};

const client = cellsOf<Types>('client');

const clientCells = [
  client('result', { ...reply, committed: whether(({ results }) => results !== null) }),
  client('moved', reply),
  client('route', {
    ...reply,
    'open request': request<ForShard>((message, latest) => message.shard === latest.shard),
    epoch: compared((route, { received }) => {
      const known = received.map(({ message: it }) => (it.type === 'route' && it.shard === route.shard ? it.epoch : 0));
      return [route.epoch, Math.max(0, ...known)];
    }),
  }),
];

// ── Part E ──────────────────────────────────────────────────────────────────────────────────────────────────────────

// Given code passes these messages to the student's Raft, whose cells are those of labs 05 and 06.

type OnRaft = Typed<StoreMessage | RaftMessage, { readonly role: string; readonly term: number }>;

const member = cellsOf<OnRaft>('member');

const roleAndTerm = {
  role: { values: ['follower', 'candidate', 'leader'], of: (_: unknown, { status }: Receiver<OnRaft>) => status.role },
  term: compared<{ term: number }, OnRaft>(({ term }, { status }) => [term, status.term]),
};

/** For each type, a field that tells the solution's message from another design's of the same name. */
const FIELDS = {
  execute: 'seq',
  prepare: 'coordinator',
  vote: 'participant',
  commit: 'coordinator',
  abort: 'coordinator',
  ack: 'participant',
  move: 'epoch',
  install: 'epoch',
  installed: 'epoch',
  route: 'epoch',
};

/** The host proposes a message of the store if it leads, and otherwise drops it. */
const leads: Relation<{ readonly type: keyof typeof FIELDS }, OnRaft> = {
  values: ['yes', 'no'],
  of(message, { status }) {
    if (!(FIELDS[message.type] in message)) return undefined;
    return status.role === 'leader' ? 'yes' : 'no';
  },
};

const memberCells = [
  member('requestVote', roleAndTerm),
  member('voteReply', roleAndTerm),
  member('appendEntries', roleAndTerm, [
    { when: { role: 'leader', term: 'equal' }, because: 'A term has only one leader.' },
  ]),
  member('appendReply', roleAndTerm),
  ...GROUP_TYPES.map((type) => member(type, { leads })),
];

export const cells: readonly CellTable[] = [...groupCells, ...clientCells, ...memberCells];

/** The words on the stage. What a node stores, and under which keys, is up to the student. */
import {
  asTerm,
  asTiles,
  counted,
  type Json,
  type NodeView,
  namedFields,
  type Phrase,
  type StageDescription,
  type StageField,
  type StageRole,
} from '#course';
import type { Entry, Message, Owner, Position, Reply, ServerStatus } from '../messages.ts';
import type { RedisTypes } from './protocol.ts';

type View = NodeView<RedisTypes>;

// ── Nodes ───────────────────────────────────────────────────────────────────────────────────────────────────────────

function role({ node, role, status }: View): StageRole {
  if (role === 'scripted' || role === 'operator') return { word: node === 'op' ? 'operator' : 'played by the test' };
  if (role === 'sentinel' || status === null) return { word: role };
  return status.master === null ? { word: 'master', authority: 'holds' } : { word: `replica of ${status.master}` };
}

const isData = (value: Json): value is ServerStatus['data'] =>
  Array.isArray(value) && value.every((pair) => Array.isArray(pair) && pair.length === 2);

function showData(data: Json) {
  if (!isData(data)) return undefined;
  return asTiles(data.map(([key, value]) => `${key}=${value}`).sort(), 'empty');
}

const isSlotTable = (value: Json): value is Owner[] =>
  Array.isArray(value) && value.every((slot) => typeof Object(slot).owner === 'string');

const showSlots = (slots: Json) =>
  isSlotTable(slots) ? asTiles(slots.map(({ owner, epoch }) => ({ term: epoch, text: owner }))) : undefined;

const showName = (name: Json) => (name === null ? 'none' : typeof name === 'string' ? name : undefined);
const showNumber = (value: Json) => (typeof value === 'number' ? `${value}` : undefined);

const opinions = { up: 'up', sdown: 'SDOWN', odown: 'ODOWN' };

function sentinelFields(view: View): StageField[] {
  const [master, ...others] = namedFields(view, {
    master: { show: showName },
    configEpoch: { label: 'config', show: asTerm },
    currentEpoch: { label: 'epoch', show: asTerm },
  });
  const sees = view.status?.sees;
  return [master ?? [], { label: 'seems', memory: sees && opinions[sees] }, ...others].flat();
}

function fields(view: View): StageField[] {
  const { role, status } = view;
  if (role === 'scripted' || role === 'operator') return [];
  if (role === 'sentinel') return sentinelFields(view);
  if (role === 'server')
    return namedFields(view, {
      data: { show: showData },
      offset: { show: showNumber },
      replId: { label: 'history', show: showName },
    });
  const failed = status?.failed ?? [];
  return [
    ...(failed.length > 0 ? [{ label: 'FAIL', memory: failed.join(' ') }] : []),
    ...namedFields(view, {
      data: { show: showData },
      slots: { label: 'slot owners', show: showSlots },
      currentEpoch: { label: 'epoch', show: asTerm },
    }),
  ];
}

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

function showEntries([first, ...others]: readonly Entry[]): string {
  if (first === undefined || others.length > 0)
    return first ? counted(others.length + 1, 'entry', 'entries') : 'nothing';
  if (first.type === 'mark') return `${first.state} ${first.slot}`;
  return first.type === 'set' ? `${first.key}=${first.value}` : `delete ${first.key}`;
}

const showPosition = ({ replId, offset }: Position): string => `${replId ?? 'none'}:${offset}`;

function replicationWords(message: Message): string | undefined {
  switch (message.type) {
    case 'psync':
      return message.replId === null ? 'Psync: I’m new' : `Psync at ${showPosition(message)}`;
    case 'ack':
      return `Ack ${showPosition(message)}`;
    case 'stream':
      return `Stream ${showEntries(message.entries)}`;
    case 'partialResync':
      return `Resync: ${showEntries(message.entries)}`;
    case 'fullResync':
      return message.data.length === 0 ? 'Full copy: empty' : `Full copy: ${counted(message.data.length, 'key')}`;
    case 'replicaOf':
      return message.master === null ? 'Become master' : `Follow ${message.master}`;
    case 'ping':
      return 'Ping';
    case 'pong':
      return message.master === null ? 'Pong: I’m master' : `Pong: I follow ${message.master}`;
    default:
      return undefined;
  }
}

function message(message: Message): Phrase | string | undefined {
  switch (message.type) {
    case 'hello':
      return { words: `${message.master} is master`, seal: message.configEpoch };
    case 'isDown':
      return `Is ${message.master} down?`;
    case 'downReply':
      return `${message.master} ${message.isDown ? 'is down' : 'is not down'}`;
    case 'askVote':
    case 'askFailover':
      return { words: 'Vote for me?', seal: message.epoch };
    case 'vote':
      return { words: 'Vote granted', seal: message.epoch };
    case 'heartbeat':
      return { words: 'Heartbeat', seal: message.claim.epoch };
    case 'update':
      return { words: `Owner is ${message.claim.owner}`, seal: message.claim.epoch };
    case 'fail':
      return `${message.node} has failed`;
    case 'restore':
      return `Restore ${message.key}`;
    case 'restored':
      return `Restored ${message.key}`;
    case 'handOver':
      return `Claim slot ${message.slot}`;
    default:
      return replicationWords(message);
  }
}

// ── Clients and the operator ────────────────────────────────────────────────────────────────────────────────────────

function request(request: RedisTypes['request']): string | undefined {
  switch (request?.type) {
    case 'set':
      return `Set ${request.key}=${request.value}`;
    case 'get':
      return `Get ${request.key}`;
    case 'wait':
      return `WAIT for ${counted(request.replicas, 'replica')}`;
    case 'takeover':
      return 'Take over';
    case 'setSlot':
      return `${request.state === 'migrating' ? 'Migrate' : 'Import'} slot ${request.slot}`;
    case 'send':
      if (request.message.type !== 'replicaOf') return undefined;
      return request.message.master === null
        ? `Promote ${request.to}`
        : `Tell ${request.to} to follow ${request.message.master}`;
    default:
      return undefined;
  }
}

function output(reply: Reply | null | { readonly type: 'received' }): string {
  switch (reply?.type) {
    case 'ok':
      return 'OK';
    case 'value':
      return reply.value === null ? 'no such key' : `value ${reply.value}`;
    case 'waited':
      return `WAIT: ${counted(reply.replicas, 'replica')}`;
    case 'error':
      return reply.code;
    case 'moved':
      return `MOVED to ${reply.node}`;
    case 'ask':
      return `ASK ${reply.node}`;
    default:
      return '';
  }
}

export const stage: StageDescription<RedisTypes> = { role, fields, message, request, output };

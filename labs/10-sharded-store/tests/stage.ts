/** The words on the stage. Students design their own messages and snapshots, so little is assumed about either. */
import { asTerm, asTiles, type NodeView, type Phrase, rawDisk, type StageDescription, type StageField } from '#course';
import { stage as raft } from '../../shared/raft/tests/stage.ts';
import type { Answer, ClientRequest, Op } from '../messages.ts';
import type { StoreTypes } from './protocol.ts';

type View = NodeView<StoreTypes>;

const verbs = { get: 'read', append: 'append', delete: 'delete' };
const showOps = (ops: readonly Op[]): string => ops.map(({ type, key }) => `${verbs[type]} ${key}`).join(', ');

const showRequest = (request: ClientRequest): string =>
  request.type === 'move' ? `move ${request.shard} to ${request.to}` : showOps(request.ops);

function clientFields({ requests, outputs }: View): StageField[] {
  const request = requests.at(-1)?.request;
  const isOpen = request !== undefined && !outputs.some(({ value }) => value.id === request.id);
  return [
    { label: isOpen ? `waits for ${request.id}` : 'waits for', memory: isOpen ? showRequest(request) : 'nothing' },
  ];
}

function groupFields({ status }: View): StageField[] {
  if (status === null) return [];
  const { shards, locks, waits = [] } = status;
  return [
    { label: 'shards', memory: asTiles(shards) },
    { label: 'locks', memory: locks && asTiles(locks.map(({ key, holder }) => `${key}: ${holder}`)) },
    { label: 'waits', memory: waits.length > 0 ? asTiles(waits.map((it) => `${it.waiter} on ${it.on}`)) : undefined },
  ];
}

/** In part E, a server's log holds the group's messages, which are too long for tiles. */
function memberFields(view: View): StageField[] {
  const { term }: { term?: number } = Object(view.status);
  const tiles = view.log('log').map((entry) => ({ term: Number(Object(entry).term) }));
  return [
    { label: 'term', memory: asTerm(term), disk: asTerm(Object(view.stored('hardState')).currentTerm) },
    ...groupFields(view),
    { label: 'log', disk: tiles.length > 0 ? asTiles(tiles) : undefined },
  ];
}

function fields(view: View): StageField[] {
  if (view.role === 'client') return [...clientFields(view), ...rawDisk(view)];
  if (view.role === 'member') return memberFields(view);
  // Its layout is up to the student, and far too large to show.
  const snapshot = view.stored('group') === undefined ? undefined : 'a snapshot';
  return [...groupFields(view), { label: 'host keeps', disk: snapshot }];
}

const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Raft's messages, in part E, have a term. Any other message is shown by its type, and its `id` if it has one. */
function message(message: StoreTypes['message']): Phrase | string | undefined {
  const { type, id, term } = message;
  const ofRaft = typeof term === 'number' ? raft.message?.(message) : undefined;
  if (ofRaft !== undefined || typeof type !== 'string') return ofRaft;
  return typeof id === 'string' ? `${capitalised(type)} ${id}` : capitalised(type);
}

function output(answer: Answer): string {
  const seen = answer.type === 'committed' ? answer.results.flat() : [];
  if (seen.length > 0) return `${answer.id} committed, saw ${seen.join(' ')}`;
  return answer.type === 'unknown' ? `${answer.id}: outcome unknown` : `${answer.id} ${answer.type}`;
}

export const stage: StageDescription<StoreTypes> = {
  role: (view, nodes) => (view.role === 'member' ? raft.role?.(view, nodes) : view.role),
  fields,
  message,
  request: (request) => capitalised(showRequest(request)),
  output,
};

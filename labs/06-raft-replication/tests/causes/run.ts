/** What this lab's likely causes ask of a failing run. They must hold in lab 07 too. */
import { eventOf, type FailingRun, type NodeId, type RanHandler } from '#course';
import * as raft from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';

export type Run = FailingRun<ReplicationTypes>;
export type Handler = RanHandler<ReplicationTypes>;
export type Id = Pick<raft.ClientRequest, 'client' | 'seq'>;
export type LeaderRequest = raft.AppendEntries | raft.InstallSnapshot;

/** A finder that starts from the handler in which the rule is violated. */
export const inHandler =
  <Details = unknown>(find: (handler: Handler, run: Run, details: Details) => string | undefined) =>
  (run: Run, details: Details): string | undefined =>
    run.second && find(run.second, run, details);

export const isRequest = (message?: raft.RaftMessage): message is LeaderRequest =>
  message?.type === 'appendEntries' || message?.type === 'installSnapshot';

export const isReply = (message?: raft.RaftMessage): message is raft.AppendReply | raft.SnapshotReply =>
  message?.type === 'appendReply' || message?.type === 'snapshotReply';

export const isRefusal = (message?: raft.RaftMessage): boolean =>
  message?.type === 'appendReply' ? !message.success : message?.type === 'snapshotReply' && message.matchIndex === 0;

/** Whether the request has entries or a snapshot. */
export const isLoaded = (request: LeaderRequest): boolean =>
  request.type === 'installSnapshot' || request.entries.length > 0;

/** The last index that the request covers. */
export const endOf = (request: LeaderRequest): number =>
  request.type === 'appendEntries' ? request.prevLogIndex + request.entries.length : request.lastIncludedIndex;

/** Whether a request, command or output belongs to this operation. */
export const isOf = (id: Id, other: unknown): boolean =>
  Object(other).client === id.client && Object(other).seq === id.seq;

/** The number of the event that sent this handler's message. */
export const sentAt = ({ event }: Handler): number => (event.cause.kind === 'deliver' ? eventOf(event.cause.sent) : 0);

/** Completes "on …" with why the handler ran. */
export function triggerOf({ request, message, from, timer }: Handler): string {
  if (timer !== undefined) return `the timer \`${timer}\``;
  if (request !== undefined) return 'client' in request ? `a ${request.type}` : 'a request';
  if (message === undefined) return 'booting';
  return `${isRefusal(message) ? 'a refusal' : isReply(message) ? 'a reply' : message.type} from ${from}`;
}

export const appendsIn = ({ writes }: Pick<Handler, 'writes'>) =>
  writes.flatMap(({ op, lazy }) =>
    op.kind === 'append' && op.log === 'log' ? { index: op.index, lazy, ...raft.entryOf(op.value) } : [],
  );

export const truncates = ({ writes }: Handler, index = Infinity): boolean =>
  writes.some(({ op }) => op.kind === 'truncate' && op.log === 'log' && op.from <= index);

/** No schema has checked it. */
export const snapshotIn = ({ writes }: Handler) =>
  writes.flatMap(({ op }) => (op.kind === 'set' && op.key === 'snapshot' ? [op.value as raft.Snapshot] : [])).at(-1);

export const appliedIn = ({ outputs }: Handler) => outputs.filter((it) => it.type === 'applied');

function serverIn(run: Run, node: NodeId) {
  const view = run.viewOf(node);
  if (view === undefined) throw new Error(`The run has no ${node}.`);
  return view;
}

/** In µs, like the times of events. */
export const intervalOf = (run: Run, node: NodeId): number => 1000 * serverIn(run, node).options.heartbeatInterval;

/** The server's log at the end of the run. `base` is its configuration at that moment. */
export function logOf(run: Run, node: NodeId): raft.StoredLog {
  const { log, first, stored, status } = serverIn(run, node);
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = raft.fieldsOf(stored('snapshot'));
  const { configuration } = raft.fieldsOf(status);
  const everybody = { voters: run.nodes.map((it) => it.node), next: null, learners: [] };
  return {
    first: first('log'),
    entries: log('log').map(raft.entryOf),
    snapshotIndex: Number(lastIncludedIndex),
    snapshotTerm: Number(lastIncludedTerm),
    base: raft.configurationFrom(configuration ?? everybody),
  };
}

/** The first of these handlers of a leader by which it has heard from a quorum, counting itself. */
export function completesQuorum(run: Run, leader: NodeId, receipts: readonly Handler[]): Handler | undefined {
  const { base } = logOf(run, leader);
  const heard = new Set<NodeId | undefined>([leader]);
  return receipts.find(({ from }) => heard.add(from) && raft.isQuorum(base, (id) => heard.has(id)));
}

/** What the runs of labs 06 and 07 have in common. */
interface Ending extends Pick<Run, 'events'> {
  readonly nodes: readonly { readonly node: NodeId; readonly isUp: boolean }[];
}

/** Whether the server is up and not paused at the end of the run. */
export const isRunning = ({ nodes, events }: Ending, node: NodeId): boolean =>
  nodes.some((it) => it.node === node && it.isUp) &&
  events.findLast((it) => (it.kind === 'pause' || it.kind === 'resume' || it.kind === 'crash') && it.node === node)
    ?.kind !== 'pause';

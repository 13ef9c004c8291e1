/**
 * Figure 2 specifies what a server does in one step, and so do most of these rules. They look at the status before a
 * handler, the message that it received, the messages that it sent, and the status after it. A report can then show the
 * first wrong step, rather than the two leaders that it may cause much later.
 */
import {
  type Facts,
  type Micros,
  type Millis,
  millisBetween,
  type NodeId,
  type OrPlain,
  Overdue,
  optionsAt,
  type PropertyContext,
  type Ref,
  type Rule,
  showMs,
  typed,
  Violation,
} from '#course';
import type { ElectionOptions, ElectionStatus, RaftMessage } from '../../messages.ts';
import { isFromLeader, isJudged, type RaftTypes } from '../protocol.ts';
import { type Cluster, isVoter } from './configurations.ts';
import { followCrash, followWrite, preparedLog, type Stored } from './stored-log.ts';

const { property } = typed<RaftTypes>();

/** A handler starts at `began` and ends at `at`, in µs. The two differ when the disk is slow. */
export interface Moment {
  readonly began: Micros;
  readonly at: Micros;
  readonly ref: Ref;
}

/** One handler call at one server. At a boot, `before` is the follower state that the server must start in. */
export interface Handler extends Moment {
  readonly node: NodeId;
  readonly from: NodeId | null;
  readonly message: RaftMessage | null;
  readonly sends: readonly { readonly to: NodeId; readonly message: RaftMessage }[];
  readonly before: ElectionStatus;
  readonly after: ElectionStatus;
}

/** What a rule knows about a server. The log is tracked only for rules that set `readsLog`. */
export interface Server<M = unknown> extends Stored {
  readonly options: ElectionOptions;
  /** All servers, this one included, whether they are members or not. */
  readonly cluster: readonly NodeId[];
  /** When its last pause or wait for the disk ended, µs. */
  resumed: number;
  /** The last handler before this one, since its boot, in which it led or heard from the leader of its term. */
  contact: Handler | null;
  /** The steps that it has put off. */
  owed: (Owed & { readonly since: Handler })[];
  /** The rule's own state. */
  memory: M;
}

/**
 * A step that a handler should have taken. If it sent nothing, the step may follow within a heartbeat interval, because
 * a server may queue its messages until its next tick, as etcd does. A crash or a newer term cancels it.
 */
export interface Owed {
  readonly because: string;
  /** As in `Overdue`. */
  readonly duty: string;
  readonly isDone: (later: Handler) => boolean;
}

/** A sentence or a violation if the handler violates the rule, and otherwise whether it reaches the goal. */
export type HandlerFinding = string | Violation | Owed | boolean;

interface HandlerRule<M> extends Rule {
  readonly goal: string;
  readonly readsLog?: boolean;
  /** What the rule remembers about a server. It is reset at each boot. */
  readonly memory?: (boot: Handler) => M;
  readonly judge: (handler: Handler, server: Server<M>) => HandlerFinding;
}

interface State<M> {
  readonly cluster: readonly NodeId[];
  /** In the order of `cluster`; null for a scripted server. */
  readonly servers: readonly (Server<M> | null)[];
  exercised: boolean;
}

export function handlerRule<M = undefined>({ memory, judge, readsLog = false, ...rule }: HandlerRule<M>) {
  const known = (context: PropertyContext<RaftTypes>, node: NodeId): Server<M> => ({
    options: optionsAt(context, node),
    cluster: context.nodes,
    log: preparedLog(context, node),
    durable: null,
    resumed: 0,
    contact: null,
    owed: [],
    memory: undefined as M, // created at boot, before `judge` sees it
  });
  return property<State<M>>({
    ...rule,
    kind: 'always',
    watches: isJudged,
    initial: (context) => ({
      cluster: context.nodes,
      servers: context.nodes.map((node) => (isJudged(node) ? known(context, node) : null)),
      exercised: false,
    }),
    exercised: ({ exercised }) => exercised,
    on: {
      ...(readsLog && { write: written, crash: crashed }),
      resume(state, { node, at }) {
        const server = serverOf(state, node);
        if (server) server.resumed = at;
        return state;
      },
      handled(state, fact) {
        const server = state.servers[fact.nodeIndex];
        if (!server) return state;
        let handler = fact as Handler; // a judged server has a status, and `booted` fills in `before`
        if (fact.before === null) {
          handler = booted(handler);
          server.contact = null;
          server.owed = [];
          server.memory = memory?.(handler) as M; // undefined for a rule without one
        }
        if (fact.at > fact.began) server.resumed = fact.at;
        const late = server.owed.length > 0 ? settle(state, handler, server) : undefined;
        const found = late ?? judge(handler, server);
        if (typeof found === 'boolean') state.exercised ||= found;
        else if (typeof found === 'string') return new Violation({ facts: [fact.ref] }, found);
        else if (found instanceof Violation) return found;
        else if (handler.sends.length > 0) return new Violation({ facts: [fact.ref] }, found.because);
        else server.owed.push({ ...found, since: handler });
        if (handler.before.role === 'leader' || hearsLeader(handler)) server.contact = handler;
        return state;
      },
    },
  });
}

/** Removes the steps that this handler takes or cancels. Returns a violation if one is overdue. */
function settle<M>(state: State<M>, handler: Handler, server: Server<M>): Violation | undefined {
  const late = server.owed.find(({ since }) => isOverdue(server.options.heartbeatInterval, since, handler, server));
  const open = late ? [] : server.owed.filter(({ isDone }) => !isDone(handler));
  state.exercised ||= open.length < server.owed.length;
  server.owed = open.filter(({ since }) => since.after.term === handler.after.term);
  return late && new Overdue({ nodes: [handler.node], must: late.duty, since: late.since.ref }, late.because);
}

const serverOf = <M>({ cluster, servers }: State<M>, node: NodeId) => servers[cluster.indexOf(node)];

/** A server that is not a follower after its boot handler must have started an election in it. */
function booted({ ref, began, at, node, from, message, sends, after }: Handler): Handler {
  const term = after.role === 'candidate' || after.role === 'leader' ? after.term - 1 : after.term;
  const before = { ...after, role: 'follower', term, leader: null } as const;
  return { ref, began, at, node, from, message, sends, before, after };
}

function written<M>(state: State<M>, fact: Facts['write']): State<M> {
  const server = serverOf(state, fact.node);
  if (server) followWrite(server, fact);
  return state;
}

function crashed<M>(state: State<M>, { node }: Facts['crash']): State<M> {
  const server = serverOf(state, node);
  if (server) followCrash(server);
  return state;
}

// ── What a handler did ──────────────────────────────────────────────────────────────────────────────────────────────

type Type = RaftMessage['type'];

/** The first message of this type that it sent to this server; without `to`, to any. */
export function sentIn<T extends Type>({ sends }: Pick<Handler, 'sends'>, type: T, to?: NodeId | null) {
  for (const sent of sends)
    if (sent.message.type === type && (to === undefined || sent.to === to))
      return sent.message as Extract<RaftMessage, { type: T }>;
  return undefined;
}

/** From lab 07 on, the status reports the configuration. */
export const configurationIn = (
  status: ElectionStatus & { readonly configuration?: Cluster },
  { log }: Server,
): Cluster => status.configuration ?? log.base;

/** A voter to which it sent no message of this type. */
export function leftOut(handler: Handler, server: Server, type: Type): NodeId | undefined {
  const configuration = configurationIn(handler.before, server);
  return server.cluster.find(
    (peer) => peer !== handler.node && isVoter(configuration, peer) && sentIn(handler, type, peer) === undefined,
  );
}

export const hearsLeader = ({ message, before }: Handler): boolean =>
  message !== null && isFromLeader(message) && message.term >= before.term;

/** For a handler in which `hearsLeader` holds. The server may not have accepted the sender as its leader. */
export function describeHearing({ from, message, before, after }: Handler): string {
  if (after.leader === from && after.term === message?.term) return 'heard from its leader';
  return `received ${message?.type} for ${message?.term === before.term ? 'its own' : 'a newer'} term`;
}

/** `candidate`: by default the sender of the message, or any server if there is no message. */
export const grantsVote = ({ sends, from }: Handler, candidate = from): boolean =>
  sends.some(({ to, message }) => message.type === 'voteReply' && message.granted && to === (candidate ?? to));

/** Starts a sentence about a message that should have had another effect. */
export const describeReceipt = ({ node, before, message, from }: Handler): string =>
  `${node}, ${before.role} in term ${before.term}, receives ${message?.type} for term ${message?.term} from ${from}.`;

export const becomesLeader = ({ before, after }: Handler): boolean =>
  after.role === 'leader' && (before.role !== 'leader' || before.term !== after.term);

/** It moved to a term that it did not learn from a message. */
export const beginsTerm = ({ before, after, message }: Handler): boolean =>
  after.term > before.term && after.term !== message?.term;

// ── Time ────────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The maximum clock drift, fast or slow. */
export const DRIFT = 0.01;

type Timed = Pick<Server, 'options' | 'resumed'>;

/** A server may count ticks, so every deadline has a margin of half a heartbeat interval. */
const margin = (ms: number, { options }: Timed): number => options.heartbeatInterval / 2 + 2 * DRIFT * ms;

/** Whether clearly less than `ms` have passed between two moments. */
export const isWithin = (ms: OrPlain<Millis>, since: Moment, now: Moment, server: Timed): boolean =>
  millisBetween(since.began, now.at) < ms - margin(ms, server);

/** Whether clearly more than `ms` have passed. After a pause the wait starts over. */
export const isOverdue = (ms: OrPlain<Millis>, since: Moment, now: Moment, server: Timed): boolean =>
  (now.at - Math.max(since.at, server.resumed)) / 1000 > ms + margin(ms, server);

export const elapsed = (since: Moment, now: Moment): string => showMs(millisBetween(since.at, now.at));

/** A server that believes a leader to be alive may ignore candidates, whatever its options say (thesis §4.2.3). */
export const maySayNo = (handler: Handler, server: Server): boolean =>
  handler.before.leader !== null ||
  (server.contact !== null && !isOverdue(server.options.electionTimeoutMax, server.contact, handler, server));

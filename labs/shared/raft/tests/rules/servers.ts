/**
 * Figure 2 specifies what a server does in one handler, and so do most of these rules. They look at the status before
 * it, the message that it received, the messages that it sent, and the status after it. A report can then show the
 * first wrong handler, rather than the two leaders that it may cause much later.
 *
 * This file has the bookkeeping that they share. Each is a `nodeRule` with one of the two trackers as its `perNode`,
 * and `eachHandler` for the fact `handled`.
 */
import {
  type Absence,
  type Description,
  type Facts,
  type NodeId,
  Overdue,
  optionsAt,
  sentIn,
  type Tracker,
  Violation,
} from '#course';
import type { ElectionStatus, RaftMessage } from '../../messages.ts';
import { isJudged, type RaftTypes } from '../protocol.ts';
import { type Cluster, isAlone, isVoter } from './configurations.ts';
import { type Handler, hearsLeader, isOverdue, type Timed } from './handlers.ts';
import { followCrash, followWrite, preparedLog, type Stored } from './stored-log.ts';

/** What a rule knows about a server. */
interface Tracked extends Stored, Timed {
  /** All servers, this one included, whether they are members or not. */
  readonly cluster: readonly NodeId[];
  /** The last handler before this one, since its boot, in which it led or heard from the leader of its term. */
  contact: Handler | null;
  /** The messages that it has put off. */
  owed: (Owed & { readonly since: Handler })[];
}

/** `memory`: the rule's own state, which a crash resets. */
export type Server<Memory = unknown> = Tracked & { memory: Memory };

/** Its `log` stays as it was before the run, which saves time for a rule that does not look at the entries. */
export const serverWithoutLog: Tracker<Tracked, RaftTypes> = {
  watches: isJudged,
  initial: (node, context) => ({
    options: optionsAt(context, node),
    cluster: context.nodes,
    log: preparedLog(context, node),
    durable: null,
    resumed: 0,
    contact: null,
    owed: [],
    memory: undefined, // so that the servers of all rules have the same shape, which is faster
  }),
  before: {
    resume({ at }, server) {
      server.resumed = at;
    },
  },
};

export const serverWithLog: Tracker<Tracked, RaftTypes> = {
  ...serverWithoutLog,
  after: {
    write: (fact, server) => void followWrite(server, fact),
    crash: (_, server) => void followCrash(server),
  },
};

/**
 * A message that a handler should have sent. If it sent nothing, the message may follow within a heartbeat interval,
 * because a server may queue its messages until its next tick, as etcd does. A crash or a newer term cancels it.
 */
export interface Owed {
  /** These three are as in `Overdue`. */
  readonly description: Description;
  readonly must: string;
  readonly absent: Absence;
  readonly isDone: (later: Handler) => boolean;
}

/** Unless the handler violates the rule or owes a message: whether it reaches the goal. */
export type HandlerJudgement = Violation | Owed | boolean;

/** Shows each handler to `judge`, and keeps the server's `contact` and `owed` up to date. */
export const eachHandler =
  <Memory>(judge: (handler: Handler, server: Server<Memory>) => HandlerJudgement) =>
  (fact: Facts<RaftTypes>['handled'], server: Server<Memory>): Violation | boolean => {
    let handler = fact as Handler; // a judged server has a status, and `booted` fills in `before`
    if (fact.before === null) {
      handler = booted(handler, server);
      server.contact = null;
      server.owed = [];
    }
    if (fact.at > fact.began) server.resumed = fact.at;
    const settled = server.owed.length > 0 && settle(handler, server);
    if (typeof settled === 'object') return settled;
    const judgement = judge(handler, server);
    if (typeof judgement === 'object') {
      if (judgement instanceof Violation) return judgement;
      const { absent, description } = judgement;
      if (handler.sends.length > 0) return new Violation({ facts: [fact.ref], absent }, description);
      server.owed.push({ ...judgement, since: handler });
    }
    if (handler.before.role === 'leader' || hearsLeader(handler)) server.contact = handler;
    return settled || judgement === true;
  };

/** Removes the owed messages that this handler sends or cancels. Unless one is overdue: whether it sends one. */
function settle(handler: Handler, server: Server): Violation | boolean {
  const { owed, options } = server;
  const late = owed.find(({ since }) => isOverdue(options.heartbeatInterval, since, handler, server));
  if (late !== undefined) {
    server.owed = []; // lab 07's `onlyIn` may excuse this handler, and then the rule goes on
    const { must, absent, since, description } = late;
    return new Overdue({ nodes: [handler.node], must, absent, since: since.ref }, description);
  }
  const open = owed.filter(({ isDone }) => !isDone(handler));
  server.owed = open.filter(({ since }) => since.after.term === handler.after.term);
  return open.length < owed.length;
}

/**
 * A server that is a candidate after its boot handler must have started an election in it. So must a leader that needs
 * no other vote, whereas any other leader resumes its term.
 */
function booted({ ref, began, at, node, from, message, sends, after }: Handler, server: Server): Handler {
  const hasWon = after.role === 'leader' && isAlone(configurationIn(after, server), node);
  const term = after.role === 'candidate' || hasWon ? after.term - 1 : after.term;
  const before = { ...after, role: 'follower', term, leader: null } as const;
  return { ref, began, at, node, from, message, sends, before, after };
}

/** From lab 07 on, the status reports the configuration. */
export const configurationIn = (
  status: ElectionStatus & { readonly configuration?: Cluster },
  { log }: Server,
): Cluster => status.configuration ?? log.base;

/** A voter to which it sent no message of this type. */
export function leftOut(handler: Handler, server: Server, type: RaftMessage['type']): NodeId | undefined {
  const configuration = configurationIn(handler.before, server);
  return server.cluster.find(
    (peer) => peer !== handler.node && isVoter(configuration, peer) && sentIn(handler, type, peer) === undefined,
  );
}

/** A server that believes a leader to be alive may ignore candidates, whatever its options say (thesis §4.2.3). */
export const maySayNo = (handler: Handler, server: Server): boolean =>
  handler.before.leader !== null ||
  (server.contact !== null && !isOverdue(server.options.electionTimeoutMax, server.contact, handler, server));

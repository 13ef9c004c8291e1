/**
 * The handout's deadlines, as properties that a storm can check. Each allows the longest time that applies to any of
 * its cases; the scenarios check the exact limits. Each takes the rule that a violation counts against.
 */
import { type Micros, millisBetween, type NodeId, Overdue, optionsAt, type Ref, type Rule, typed } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';
import { leaders } from './leaders.ts';
import { describeRequest, isLeaving, statusIn } from './requests.ts';
import { answersNoRequest, answerTo, doesNotCarryOut, starvesClients, starvesOperator, successOf } from './waits.ts';

const { nodeRule, property } = typed<MembershipTypes>();

export const outsiderStandsInTime = (rule: Rule) =>
  nodeRule({
    ...rule,
    goal: 'an outsider starts an election',
    perNode: raft.serverWithLog,
    /** The last handler that gave it a reason to wait. */
    memory: (): raft.Moment | null => null,
    on: {
      handled: raft.eachHandler((handler, server) => {
        const { node, before, after } = handler;
        const { configuration, commitIndex } = statusIn(before);
        const since = server.memory ?? handler;
        server.memory = since;
        const isOwed =
          before.role !== 'leader' && !raft.isVoter(configuration, node) && isLeaving(node, server.log, commitIndex);
        if (!isOwed || before.term !== after.term || raft.hearsLeader(handler) || raft.grantsVote(handler)) {
          server.memory = handler;
          return isOwed && raft.beginsTerm(handler);
        }
        if (!raft.isOverdue(2 * server.options.electionTimeoutMax, since, handler, server)) return false;
        const because =
          `${node} does not know whether its removal is committed, and has heard from no leader for ` +
          `${raft.elapsed(since, handler)}. It does not stand for election.`;
        const absent = { kind: 'status', pattern: { role: 'candidate' } } as const;
        return new Overdue({ nodes: [node], must: 'start an election', absent, since: since.ref }, because);
      }),
    },
  });

/** A leader may choose the order of its open requests, so any answer counts. */
export const openRequestsAnswered = (rule: Rule) =>
  nodeRule({
    ...rule,
    goal: 'a leader answers the operator',
    perNode: leaders,
    /** Since when it could have worked on an open request. */
    memory: (): { since: raft.Moment | null } => ({ since: null }),
    on: {
      output({ value }, { memory }) {
        if ('id' in value) memory.since = null;
        return value.type === 'changed';
      },
      write(_, { appending, memory }) {
        if (appending?.configuration !== undefined) memory.since = null;
      },
      handled(handler, { log, leadership, options, memory }) {
        const { node, after } = handler;
        const { configuration, commitIndex } = after;
        const isFree =
          after.role === 'leader' &&
          leadership.open.size > 0 &&
          configuration.next === null &&
          configuration.voters.includes(node) &&
          raft.termAt(log, commitIndex) === after.term &&
          raft.configurationIndexOf(log) <= commitIndex;
        const since = isFree ? (memory.since ?? handler) : null;
        memory.since = since;
        const limit = Math.max(3 * options.electionTimeoutMax, 12 * options.heartbeatInterval);
        if (since === null || !raft.isOverdue(limit, since, handler, { options, resumed: leadership.resumed }))
          return false;
        const requests = [...leadership.open.values()].slice(0, 3);
        const [only, other] = requests;
        const absent = only && !other ? answerTo(only) : ({ kind: 'output' } as const);
        return new Overdue(
          { nodes: [node], must: 'answer the operator', absent, since: since.ref },
          answersNoRequest({ node, requests, ms: millisBetween(since.at, handler.at) }),
        );
      },
    },
  });

interface Awaiting {
  asked: {
    readonly node: NodeId;
    readonly request: raft.OperatorRequest;
    readonly at: Micros;
    readonly ref: Ref;
  } | null;
  isDone: boolean;
}

/** For a scenario in which the operator makes a single request, which must succeed within this many ms. */
export const carriedOutWithin = (ms: number, rule: Rule) =>
  property<Awaiting>({
    ...rule,
    kind: 'always',
    goal: 'a leader carries out the operator’s request',
    exercised: ({ isDone }) => isDone,
    initial: () => ({ asked: null, isDone: false }),
    on: {
      request: (state, { node, request, at, ref }) =>
        'id' in request ? { ...state, asked: { node, request, at, ref } } : state,
      output: (state, { value }) => (value.type === 'changed' ? { ...state, isDone: true } : state),
      status(state, { node, after }) {
        const request = state.asked?.request;
        const isSuccessor = request?.type === 'transfer' && request.server === node;
        return isSuccessor && after.role === 'leader' ? { ...state, isDone: true } : state;
      },
      deliver(state, { at }) {
        const { asked, isDone } = state;
        if (asked === null || isDone || millisBetween(asked.at, at) <= ms) return state;
        const { node, request, ref } = asked;
        // In a transfer, it may have sent timeoutNow in vain.
        const absent = request.type === 'transfer' ? raft.stepDown : successOf(request);
        return new Overdue(
          { nodes: [node], must: `carry out ${describeRequest(request)}`, absent, since: ref },
          doesNotCarryOut({ node, request, ms }),
        );
      },
    },
  });

/** How long a healthy cluster may take to serve a request that is retried, in multiples of electionTimeoutMax. */
export const RECOVERY = 60;

type Sender = 'command' | 'read' | 'operator';

interface Serving {
  /** In µs. */
  readonly patience: number;
  isHealed: boolean;
  /** A leader that is a voter. */
  leader: NodeId | null;
  /** The first request of each kind since the last success. */
  readonly waiting: Map<Sender, { readonly at: Micros; readonly ref: Ref }>;
  exercised: boolean;
}

function served(state: Serving, sender: Sender): Serving {
  if (state.waiting.delete(sender)) state.exercised = true;
  return state;
}

/** For worlds with one judged server, in which every other server answers promptly once the network has healed. */
export const leaderServes = (rule: Rule) =>
  property<Serving>({
    ...rule,
    kind: 'always',
    goal: 'a leader serves a request after the network has healed',
    exercised: ({ exercised }) => exercised,
    initial: (context) => ({
      patience: 1000 * RECOVERY * Math.max(...context.nodes.map((id) => optionsAt(context, id).electionTimeoutMax)),
      isHealed: false,
      leader: null,
      waiting: new Map(),
      exercised: false,
    }),
    on: {
      healed: (state) => ({ ...state, isHealed: true }),
      status(state, { node, after }) {
        if (!raft.isJudged(node)) return state;
        state.leader = after.role === 'leader' && raft.isVoter(after.configuration, node) ? node : null;
        if (state.leader === null) state.waiting.clear();
        return state;
      },
      request(state, { node, at, ref, request }) {
        if (!state.isHealed || node !== state.leader) return state;
        const sender = 'id' in request ? 'operator' : request.type;
        const first = state.waiting.get(sender) ?? { at, ref };
        state.waiting.set(sender, first);
        if (at - first.at <= state.patience) return state;
        const ms = Math.round(millisBetween(first.at, at));
        const since = first.ref;
        if ('id' in request)
          return new Overdue(
            { nodes: [node], must: `carry out ${describeRequest(request)}`, absent: successOf(request), since },
            starvesOperator({ node, request, ms }),
          );
        const { type } = request;
        const pattern = type === 'read' ? { type: 'reply' } : { type: 'applied', command: { type: 'client' } };
        return new Overdue(
          { nodes: [node], must: `serve a ${type}`, absent: { kind: 'output', pattern }, since },
          starvesClients({ node, type, ms }),
        );
      },
      send: (state, { message }) => (message.type === 'timeoutNow' ? served(state, 'operator') : state),
      output(state, { value }) {
        if (value.type === 'applied' && value.command.type === 'client') return served(state, 'command');
        if (value.type === 'reply' && value.result !== 'ok') return served(state, 'read'); // every command is a put
        const isDone = value.type === 'changed' || (value.type === 'refused' && value.reason === 'invalid');
        return isDone ? served(state, 'operator') : state;
      },
    },
  });

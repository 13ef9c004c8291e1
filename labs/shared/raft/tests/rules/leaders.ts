/** A leader maintains its authority with heartbeats, and a healthy cluster has a leader (§5.2). */
import { type Absence, millisBetween, type NodeId, Overdue, typed, Violation } from '#course';
import { hastyRequests, lateHeartbeat, needlessResignation, noLeader } from '../causes/timers.ts';
import { isFromLeader, majorityOf, type RaftTypes } from '../protocol.ts';
import { isMember, isQuorum } from './configurations.ts';
import { becomesLeader, elapsed, type Handler, isOverdue, isWithin, type Moment, wrongStatus } from './handlers.ts';
import { OpenRequests } from './open-requests.ts';
import { configurationIn, eachHandler, type Server, serverWithoutLog } from './servers.ts';

const { nodeRule, property } = typed<RaftTypes>();

export const byPeer = () => new Map<NodeId, Moment>();

/** Judges the gaps between a leader's heartbeats. The first may wait for the next tick, so winning starts a gap. */
const gapsUpTo =
  (limit: 'heartbeatInterval' | 'electionTimeoutMin') =>
  (handler: Handler, server: Server<Map<NodeId, Moment>>): Violation | boolean => {
    const { node, before, after, sends } = handler;
    const { memory: sent, options } = server;
    if (before.role !== 'leader') {
      if (after.role !== 'leader') return false;
      sent.clear();
    }
    const cluster = configurationIn(after, server);
    for (const [peer, last] of sent) {
      if (!isOverdue(options[limit], last, handler, server)) continue;
      const description =
        `The leader ${node} has sent ${peer} no heartbeat for ${elapsed(last, handler)}. ` +
        `Its ${limit} is ${options[limit]} ms.`;
      const absent: Absence = { kind: 'send', types: ['appendEntries', 'installSnapshot'], to: [peer] };
      return new Overdue({ nodes: [node], must: `send ${peer} a heartbeat`, absent, since: last.ref }, description);
    }
    for (const { to, message } of sends) if (isFromLeader(message)) sent.set(to, handler);
    for (const peer of cluster.isFixed && before.role === 'leader' ? [] : server.cluster) {
      if (peer === node || !isMember(cluster, peer)) sent.delete(peer);
      else if (!sent.has(peer)) sent.set(peer, handler); // a new member's wait starts now
    }
    return before.role === 'leader' && isFromLeader(sends[0]?.message ?? null);
  };

export const heartbeats = nodeRule({
  id: 'heartbeats',
  class: 'liveness',
  rule: 'A leader sends every other server heartbeats, never more than electionTimeoutMin apart.',
  source: 'Raft §5.2, Figure 2: leaders',
  cause: [lateHeartbeat('electionTimeoutMin')],
  lecture: 'heartbeats',
  goal: 'a leader repeats its heartbeat',
  perNode: serverWithoutLog,
  memory: byPeer,
  on: { handled: eachHandler(gapsUpTo('electionTimeoutMin')) },
});

/** Records when each peer last answered a leader. Winning the election counts as an answer from every peer. */
export function noteAnswer(
  handler: Handler,
  { memory, cluster }: Pick<Server<Map<NodeId, Moment>>, 'memory' | 'cluster'>,
): void {
  const { node, from, message, before } = handler;
  if (becomesLeader(handler)) {
    for (const peer of cluster) if (peer !== node) memory.set(peer, handler);
  } else if (
    (message?.type === 'appendReply' || message?.type === 'snapshotReply') &&
    message.term === before.term &&
    from !== null
  )
    memory.set(from, handler);
}

/** The memory for `staysLeader`. */
export const leaderContacts = () => ({ heard: byPeer(), requests: new OpenRequests() });

export const leaderStays = nodeRule({
  id: 'leader-stays',
  class: 'liveness',
  rule:
    'A leader that has heard from a majority within half of electionTimeoutMin stays leader, unless it sees a newer ' +
    'term.',
  source: 'Raft §5.2, Figure 4',
  cause: [needlessResignation],
  lecture: 'heartbeats',
  goal: 'a leader gets an answer to a heartbeat',
  perNode: serverWithoutLog,
  memory: leaderContacts,
  on: { handled: eachHandler(staysLeader) },
});

export function staysLeader(handler: Handler, server: Server<ReturnType<typeof leaderContacts>>): Violation | boolean {
  const { node, message, before, after } = handler;
  const { heard, requests } = server.memory;
  const isAwaited = requests.follow(handler);
  // Neither a refusal nor a snapshot reply has to count.
  if (message?.type === 'appendReply' ? isAwaited && message.success : message?.type !== 'snapshotReply')
    noteAnswer(handler, { memory: heard, cluster: server.cluster });
  if (before.role !== 'leader') return false;
  if (after.role === 'leader' && after.term === before.term) return message?.type === 'appendReply';
  if (message !== null && (message.term !== before.term || isFromLeader(message))) return false;
  const isHeard = (peer: NodeId) => {
    const last = heard.get(peer);
    // By default, hashicorp/raft gives up after half an election timeout.
    return last !== undefined && isWithin(server.options.electionTimeoutMin / 2, last, handler, server);
  };
  if (!isQuorum(configurationIn(after, server), (id) => id === node || isHeard(id))) return false;
  const description =
    `${node} leads term ${before.term} and has just heard from a majority, yet it becomes ${after.role} in ` +
    `term ${after.term}.`;
  return after.term === before.term
    ? wrongStatus(handler, 'role', { is: 'leader' }, description)
    : wrongStatus(handler, 'term', { is: before.term }, description);
}

/** The maximum number of requests to one server in `INTERVALS` heartbeat intervals of one term. */
const REQUESTS_MAX = 12;
const INTERVALS = 3;

/** One rule, because an interval that ignores the options is too long in some worlds and too short in others. */
const messageRate = {
  id: 'message-rate',
  class: 'cost',
  rule:
    'A leader sends a heartbeat every heartbeatInterval. Within one term, a server sends each peer at most ' +
    `${REQUESTS_MAX} requests in any ${INTERVALS} intervals.`,
  source: 'the handout',
  lecture: 'heartbeats',
  goal: 'a leader repeats its heartbeat',
} as const;

export const heartbeatsOnTime = nodeRule({
  ...messageRate,
  cause: [lateHeartbeat('heartbeatInterval')],
  perNode: serverWithoutLog,
  memory: byPeer,
  on: { handled: eachHandler(gapsUpTo('heartbeatInterval')) },
});

export const fewMessages = nodeRule({
  ...messageRate,
  cause: [hastyRequests],
  perNode: serverWithoutLog,
  memory: () => new Map<NodeId, Moment[]>(),
  on: {
    handled: eachHandler((handler, { memory, options }) => {
      const { node, before, after, sends, at, ref } = handler;
      if (after.term !== before.term) memory.clear();
      for (const { to, message } of sends) {
        const isHeartbeat = message.type === 'appendEntries' && message.entries.length === 0;
        if (!isHeartbeat && message.type !== 'requestVote' && message.type !== 'preVote') continue;
        const sent = memory.get(to) ?? [];
        memory.set(to, sent);
        const first = sent.push(handler) > REQUESTS_MAX ? sent.shift() : undefined;
        if (first === undefined || millisBetween(first.at, at) >= INTERVALS * options.heartbeatInterval) continue;
        const description =
          `${node} sends ${to} ${REQUESTS_MAX + 1} requests in ${elapsed(first, handler)}. ` +
          `Its heartbeat interval is ${options.heartbeatInterval} ms.`;
        return new Violation(
          { facts: [first.ref, ref], subject: { kind: 'send', matching: message, to } },
          description,
        );
      }
      return before.role === 'leader' && isFromLeader(sends[0]?.message ?? null);
    }),
  },
});

/** One of these servers leads, and the others follow in its term. */
export function isSettled(all: readonly RaftTypes['status'][]): boolean {
  const leader = all.find((status) => status?.role === 'leader');
  return Boolean(leader) && all.every((it) => it === leader || (it?.role === 'follower' && it.term === leader?.term));
}

/** The time allowed to elect a leader, in multiples of the longest timeout. */
export const TIMEOUTS_MAX = 20;

export const leaderInTheEnd = property<{ readonly majority: number; readonly up: Map<NodeId, RaftTypes['status']> }>({
  id: 'leader-in-the-end',
  class: 'liveness',
  rule:
    `When a majority is up and the network is healthy, all servers follow one leader within ${TIMEOUTS_MAX} ` +
    'election timeouts.',
  source: 'Raft §5.2, §5.6',
  cause: [
    noLeader,
    { unless: ['message requestVote', 'message preVote'], text: 'No server ever asks for a vote.' },
    { when: ['message requestVote'], unless: ['message voteReply'], text: 'No server ever answers a requestVote.' },
  ],
  lecture: 'split-votes',
  kind: 'eventually',
  initial: ({ nodes }) => ({ majority: majorityOf(nodes), up: new Map() }),
  on: {
    status(state, { node, after }) {
      state.up.set(node, after);
      return state;
    },
    crash(state, { node }) {
      state.up.delete(node);
      return state;
    },
  },
  missing({ majority, up }) {
    if (up.size < majority || isSettled([...up.values()])) return undefined;
    const all = [...up].map(([node, it]) => `${node} is ${it?.role} in term ${it?.term}`);
    const description = `At the end, ${all.sort().join(', ')}.`;
    // Any single status may have occurred. What is absent is a change after which they all agree.
    const absent: Absence = { kind: 'status' };
    const nodes = [...up.keys()].sort();
    return new Overdue({ nodes, must: 'agree on a leader', absent, since: 'last-fault' }, description);
  },
});

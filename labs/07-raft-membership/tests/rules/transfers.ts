/** Leadership transfer (thesis §3.10). */
import { causeOf, type NodeId, type Ref, type Rule, typed, Violation, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import { guessIf } from '../causes/run.ts';
import type { MembershipTypes } from '../protocol.ts';
import { type Leadership, leaders } from './leaders.ts';
import { mayTransferFor, statusIn } from './requests.ts';

const { nodeRule } = typed<MembershipTypes>();

/** The ids of the requests for which this leader may hand over to this server. */
const askedFor = (requests: Leadership['open'], leader: NodeId, successor: NodeId): number[] =>
  [...requests.values()]
    .filter((it) => mayTransferFor(it, leader) && (it.type !== 'transfer' || it.server === successor))
    .map(({ id }) => id);

/** An outsider whose removal is committed may name a successor without being asked. */
function saysGoodbye(node: NodeId, log: raft.StoredLog, leadership: Leadership): boolean {
  const configuration = raft.configurationOf(log);
  return (
    !raft.isVoter(configuration, node) && leadership.hasCommitted(raft.configurationIndexOf(log), node, configuration)
  );
}

interface Handover {
  readonly node: NodeId;
  readonly to: NodeId;
}

const tells = ({ node, to }: Handover) => `${node} sends timeoutNow to ${to}`;

const tellsNonVoter = violationKind(
  (it: Handover & { configuration: raft.Configuration }) =>
    `${tells(it)}. The voters are ${raft.describeVoters(it.configuration)}.`,
);

const tellsUnasked = violationKind((it: Handover) => `${tells(it)}. No transfer to ${it.to} is open.`);

const tellsTooSoon = violationKind(
  (it: Handover & raft.AtIndex & { leaderTerm: number }) =>
    `${tells(it)}. Its log ends at index ${it.index}, which ${it.to} has not acknowledged in term ${it.leaderTerm}.`,
);

export const successorLevel = nodeRule({
  id: 'successor-level',
  class: 'liveness',
  rule:
    'A leader sends timeoutNow only to a voter. Unless its own removal is committed, that voter must be the ' +
    'successor in an open transfer, and have its whole log.',
  source: 'thesis §3.10',
  cause: [
    causeOf(tellsNonVoter, 'The successor must be another voter in your latest configuration.'),
    causeOf(
      tellsUnasked,
      'Forget the successor when you answer the request, and never carry it over into a later term.',
      {
        when: ['request transfer'],
      },
    ),
    'Compare its matchIndex with your last index: neither nextIndex nor commitIndex will do.',
  ],
  lecture: 'leadership-transfer',
  goal: 'a leader sends timeoutNow',
  perNode: leaders,
  on: {
    send({ node, to, message, ref }, { log, leadership }) {
      if (message.type !== 'timeoutNow') return false;
      // It may have queued the message while it was leading, and that is like a delay in the network.
      const isLate = leadership.isOver && message.term === leadership.term;
      const isAsked = askedFor(isLate ? leadership.unanswered : leadership.open, node, to).length > 0;
      // A later leader may have changed its log since, so that no longer shows who was a voter, or level.
      if (isLate && isAsked && leadership.follows > message.term) return false;
      const configuration = raft.configurationOf(log);
      if (to === node || !raft.isVoter(configuration, to))
        return new Violation({ facts: [ref] }, tellsNonVoter({ node, to, configuration }));
      if (saysGoodbye(node, log, leadership)) return false;
      if (!isAsked) return new Violation({ facts: [ref] }, tellsUnasked({ node, to }));
      const index = raft.lastIndexOf(log);
      if (index === 0 || leadership.matches.followersWith(index, message.term).includes(to)) return true;
      return new Violation({ facts: [ref] }, tellsTooSoon({ node, to, index, leaderTerm: message.term }));
    },
  },
});

const appendsDuringTransfer = violationKind(
  (it: Handover & raft.AtEntry) =>
    `${it.node} has sent timeoutNow to ${it.to}, but appends ${raft.describeEntry(it.index, it)}.`,
);

export const transferQuiet = nodeRule({
  id: 'transfer-quiet',
  class: 'liveness',
  rule: 'After timeoutNow, a leader appends nothing until it abandons the transfer.',
  source: 'thesis §3.10',
  cause: 'Every append must wait for the transfer, even one for a change that is already under way.',
  lecture: 'leadership-transfer',
  goal: 'a leader receives a command after its timeoutNow',
  perNode: leaders,
  /** Judged when the handler ends, because a leader that abandons a transfer may append first and answer afterwards. */
  memory: (): { sent: { ids: number[]; to: NodeId; ref: Ref; violation?: Violation } | null } => ({ sent: null }),
  on: {
    request: (fact, { memory }) => memory.sent !== null && fact.request.type === 'command',
    send({ node, to, message, ref }, { log, leadership, memory }) {
      if (message.type !== 'timeoutNow' || memory.sent?.ids.every((id) => leadership.open.has(id))) return;
      const ids = askedFor(leadership.open, node, to);
      memory.sent = ids.length === 0 || saysGoodbye(node, log, leadership) ? null : { ids, to, ref };
    },
    write(_, { appending, memory: { sent } }) {
      if (appending === undefined || sent === null) return;
      const { node, index, entry, ref } = appending;
      sent.violation ??= new Violation(
        { facts: [sent.ref, ref] },
        appendsDuringTransfer({ ...entry, node, index, to: sent.to }),
      );
    },
    handled({ after }, { leadership, memory }) {
      if (after.role !== 'leader' || !memory.sent?.ids.every((id) => leadership.open.has(id))) memory.sent = null;
      return memory.sent?.violation;
    },
  },
});

const receivesTimeoutNow = ({ node, from, message, before }: raft.Handler) =>
  `${node}, in term ${before.term}, receives timeoutNow for term ${message?.term} from ${from}`;

const obeysStaleTimeoutNow = violationKind((it: raft.Handler) => `${receivesTimeoutNow(it)}, yet starts an election.`);

const ignoresTimeoutNow = violationKind(
  (it: raft.Handler) => `${receivesTimeoutNow(it)}, but does not start an election.`,
);

const omitsTransferFlag = violationKind(
  ({ node, term }: { node: NodeId; term: number }) =>
    `${node} requests votes in term ${term} without transfer: true, although a timeoutNow started this election.`,
);

export const successorStands = nodeRule({
  id: 'successor-stands',
  class: 'liveness',
  rule:
    'A voter starts an election immediately on a timeoutNow for its current term, and only that election’s ' +
    'requests carry transfer: true.',
  source: 'thesis §3.10, §4.2.3',
  cause: [
    causeOf(obeysStaleTimeoutNow, 'The term of timeoutNow is not checked.'),
    causeOf(
      ignoresTimeoutNow,
      'The term is current, and the server is a voter in its latest configuration. Nothing else may be required, ' +
        'and the election must start in this handler.',
    ),
    causeOf(
      omitsTransferFlag,
      'The handler for timeoutNow must pass the flag to every requestVote of the election that it starts.',
    ),
    guessIf(
      ({ earlier }) => earlier.some(({ message }) => message?.type === 'timeoutNow'),
      'There was an earlier timeoutNow. If you keep its flag in a field, check that it lasts for only one election.',
    ),
  ],
  lecture: 'leadership-transfer',
  goal: 'a server starts an election after a timeoutNow',
  perNode: raft.serverWithoutLog,
  /** The term of the election that a timeoutNow started. */
  memory: () => ({ term: 0 }),
  on: {
    handled: raft.eachHandler((handler, { memory }) => {
      const { node, message, sends, before, after } = handler;
      const stands = message?.type === 'timeoutNow' && raft.beginsTerm(handler);
      if (message?.type === 'timeoutNow') {
        if (stands && message.term < before.term)
          return raft.wrongStatus(handler, 'term', { is: before.term }, obeysStaleTimeoutNow(handler));
        const isOwed = message.term === before.term && raft.isVoter(statusIn(before).configuration, node);
        if (isOwed && !stands && before.role === 'follower')
          return raft.wrongStatus(handler, 'term', { above: before.term }, ignoresTimeoutNow(handler));
        if (stands) memory.term = after.term;
      }
      for (const { message: sent } of sends) {
        if (sent.type !== 'requestVote' || (sent.transfer === true) === (sent.term === memory.term)) continue;
        const { term } = sent;
        if (!sent.transfer)
          return raft.wrongMessage(handler, sent, 'transfer', { is: true }, omitsTransferFlag({ node, term }));
        return raft.wrongMessage(
          handler,
          sent,
          'transfer',
          { isNot: true },
          `${node} requests votes in term ${term} with transfer: true, but no timeoutNow started this election.`,
        );
      }
      return stands;
    }),
  },
});

export const transferVoteHeard = nodeRule({
  id: 'transfer-vote-heard',
  class: 'liveness',
  rule: 'A server handles a requestVote with transfer: true even if it is the leader or has just heard from its leader.',
  source: 'thesis §4.2.3',
  cause: [
    guessIf(
      ({ before, after }) => Boolean(before?.leader) && before?.term === after.term,
      'Where you ignore candidates because your leader is alive, let this one through.',
    ),
  ],
  lecture: 'leadership-transfer',
  goal: 'a server that knows a leader votes for its successor',
  perNode: raft.serverWithLog,
  on: {
    handled: raft.eachHandler((handler, server) => {
      const { node, from, message, before, after } = handler;
      if (message?.type !== 'requestVote' || !message.transfer || message.term <= before.term) return false;
      const receives =
        `${node}, ${before.role} in term ${before.term}, receives a requestVote for term ${message.term} with ` +
        `transfer: true from ${from}`;
      if (after.term < message.term)
        return raft.wrongStatus(handler, 'term', { is: message.term }, `${receives}, but stays in term ${after.term}.`);
      if (!raft.isUpToDate(message, raft.lastEntryOf(server.log))) return false;
      const found = raft.voteOwed(handler, () => `${receives}, whose log is up-to-date. It does not grant its vote.`);
      return found === true ? server.contact !== null : found;
    }),
  },
});

export const transferCompletes: Rule = {
  id: 'transfer-completes',
  class: 'liveness',
  rule: 'A successor that is up becomes leader within 4 heartbeat intervals.',
  source: 'thesis §3.10',
  cause: [stalled],
  lecture: 'leadership-transfer',
};

export const transferAbandoned: Rule = {
  id: 'transfer-abandoned',
  class: 'liveness',
  rule:
    'A leader abandons a transfer within 2 × electionTimeoutMax, or when it stops leading, and then accepts ' +
    'commands again.',
  source: 'thesis §3.10',
  cause: [stalled],
  lecture: 'leadership-transfer',
};

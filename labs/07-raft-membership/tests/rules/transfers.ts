/** Leadership transfer (thesis §3.10). */
import { type NodeId, type Ref, type Rule, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import { guess } from '../causes/safety.ts';
import { leaderRule, mayTransferFor, type Office, statusIn } from './requests.ts';

/** The ids of the open requests for which this leader may hand over to this server. */
const askedFor = ({ open }: Office, leader: NodeId, successor: NodeId): number[] =>
  [...open.values()]
    .filter((it) => mayTransferFor(it, leader) && (it.type !== 'transfer' || it.server === successor))
    .map(({ id }) => id);

/** An outsider whose removal is committed may name a successor without being asked. */
function saysGoodbye(node: NodeId, log: raft.StoredLog, office: Office): boolean {
  const configuration = raft.configurationOf(log);
  return !raft.isVoter(configuration, node) && office.hasCommitted(raft.configurationIndexOf(log), node, configuration);
}

export const successorLevel = leaderRule({
  id: 'successor-level',
  class: 'liveness',
  rule:
    'A leader sends timeoutNow only to a voter. Unless its own removal is committed, that voter must be the ' +
    'successor in an open transfer, and have its whole log.',
  source: 'thesis §3.10',
  cause: [
    { saying: ['The voters are'], text: 'The successor must be another voter in your latest configuration.' },
    {
      saying: ['No transfer to'],
      when: ['request transfer'],
      text: 'A transfer ends when you answer it or stop leading, and its successor must then be forgotten.',
    },
    'Compare its matchIndex with your last index: neither nextIndex nor commitIndex will do.',
  ],
  lecture: 'leadership-transfer',
  goal: 'a leader sends timeoutNow',
  send({ node, to, message }, { log, office }) {
    if (message.type !== 'timeoutNow') return false;
    const sends = `${node} sends timeoutNow to ${to}`;
    const configuration = raft.configurationOf(log);
    if (to === node || !raft.isVoter(configuration, to))
      return `${sends}. The voters are ${raft.describeVoters(configuration)}.`;
    if (saysGoodbye(node, log, office)) return false;
    if (askedFor(office, node, to).length === 0) return `${sends}. No transfer to ${to} is open.`;
    const last = raft.lastIndexOf(log);
    if (last === 0 || office.matches.followersWith(last, message.term).includes(to)) return true;
    return `${sends}. Its log ends at index ${last}, which ${to} has not acknowledged in term ${message.term}.`;
  },
});

export const transferQuiet = leaderRule({
  id: 'transfer-quiet',
  class: 'liveness',
  rule: 'After timeoutNow, a leader appends nothing until it abandons the transfer.',
  source: 'thesis §3.10',
  cause: 'Every append must wait for the transfer, even one for a change that is already under way.',
  lecture: 'leadership-transfer',
  goal: 'a leader receives a command after its timeoutNow',
  /** Judged when the handler ends, because a leader that abandons a transfer may append first and answer afterwards. */
  memory: (): { sent: { ids: number[]; to: NodeId; ref: Ref; violation?: Violation } | null } => ({ sent: null }),
  request: (fact, { memory }) => memory.sent !== null && fact.request.type === 'command',
  send({ node, to, message, ref }, { log, office, memory }) {
    if (message.type !== 'timeoutNow' || memory.sent?.ids.every((id) => office.open.has(id))) return;
    const ids = askedFor(office, node, to);
    memory.sent = ids.length === 0 || saysGoodbye(node, log, office) ? null : { ids, to, ref };
  },
  append({ node, index, entry, ref }, { memory: { sent } }) {
    if (sent === null) return;
    const because = `${node} has sent timeoutNow to ${sent.to}, but appends ${raft.describeEntry(index, entry)}.`;
    sent.violation ??= new Violation({ facts: [sent.ref, ref] }, because);
  },
  handled({ after }, { office, memory }) {
    if (after.role !== 'leader' || !memory.sent?.ids.every((id) => office.open.has(id))) memory.sent = null;
    return memory.sent?.violation;
  },
});

export const successorStands = raft.handlerRule({
  id: 'successor-stands',
  class: 'liveness',
  rule:
    'A voter starts an election immediately on a timeoutNow for its current term, and only that election’s ' +
    'requests carry transfer: true.',
  source: 'thesis §3.10, §4.2.3',
  cause: [
    { saying: ['yet starts an election'], text: 'The term of timeoutNow is not checked.' },
    {
      saying: ['does not start an election'],
      text:
        'The term is current, and the server is a voter in its latest configuration. Nothing else may be required, ' +
        'and the election must start in this handler.',
    },
    {
      saying: ['without transfer: true'],
      text: 'The handler for timeoutNow must pass the flag to every requestVote of the election that it starts.',
    },
    guess(
      ({ earlier }) => earlier.some(({ message }) => message?.type === 'timeoutNow'),
      'There was an earlier timeoutNow. If you keep its flag in a field, check that it lasts for only one election.',
    ),
  ],
  lecture: 'leadership-transfer',
  goal: 'a server starts an election after a timeoutNow',
  /** The term of the election that a timeoutNow started. */
  memory: () => ({ term: 0 }),
  judge(handler, { memory }) {
    const { node, from, message, sends, before, after } = handler;
    const stands = message?.type === 'timeoutNow' && raft.beginsTerm(handler);
    if (message?.type === 'timeoutNow') {
      const receives = `${node}, in term ${before.term}, receives timeoutNow for term ${message.term} from ${from}`;
      if (stands && message.term < before.term) return `${receives}, yet starts an election.`;
      const isOwed = message.term === before.term && raft.isVoter(statusIn(before).configuration, node);
      if (isOwed && !stands && before.role === 'follower') return `${receives}, but does not start an election.`;
      if (stands) memory.term = after.term;
    }
    for (const { message: sent } of sends) {
      if (sent.type !== 'requestVote' || (sent.transfer === true) === (sent.term === memory.term)) continue;
      const asks = `${node} requests votes in term ${sent.term}`;
      return sent.transfer
        ? `${asks} with transfer: true, but no timeoutNow started this election.`
        : `${asks} without transfer: true, although a timeoutNow started this election.`;
    }
    return stands;
  },
});

export const transferVoteHeard = raft.handlerRule({
  id: 'transfer-vote-heard',
  class: 'liveness',
  rule: 'A server handles a requestVote with transfer: true even if it is the leader or has just heard from its leader.',
  source: 'thesis §4.2.3',
  cause: [
    guess(
      ({ before, after }) => Boolean(before?.leader) && before?.term === after.term,
      'Where you ignore candidates because your leader is alive, let this one through.',
    ),
  ],
  lecture: 'leadership-transfer',
  goal: 'a server that knows a leader votes for its successor',
  readsLog: true,
  judge(handler, server) {
    const { node, from, message, before, after } = handler;
    if (message?.type !== 'requestVote' || !message.transfer || message.term <= before.term) return false;
    const receives =
      `${node}, ${before.role} in term ${before.term}, receives a requestVote for term ${message.term} with ` +
      `transfer: true from ${from}`;
    if (after.term < message.term) return `${receives}, but stays in term ${after.term}.`;
    if (!raft.isUpToDate(message, raft.lastEntryOf(server.log))) return false;
    const found = raft.voteOwed(handler, () => `${receives}, whose log is up-to-date. It does not grant its vote.`);
    return found === true ? server.contact !== null : found;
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

/** With the option `checkQuorum`, followers stick with their leader, and a leader that has lost them steps down. */
import { listOf, Overdue, type Subject, sentIn, typed, Violation } from '#course';
import { lostLoyalty } from '../causes/timers.ts';
import type { RaftTypes } from '../protocol.ts';
import { describeVoters, isQuorum, isVoter, sameConfiguration } from './configurations.ts';
import {
  describeHearing,
  elapsed,
  grantedVote,
  grantsVote,
  hearsLeader,
  isOverdue,
  isWithin,
  stepDown,
} from './handlers.ts';
import { byPeer, noteAnswer } from './leaders.ts';
import { configurationIn, eachHandler, serverWithoutLog } from './servers.ts';

const { nodeRule } = typed<RaftTypes>();

export const leaderStickiness = nodeRule({
  id: 'leader-stickiness',
  class: 'liveness',
  rule:
    'While it leads, and for electionTimeoutMin after a heartbeat, a server neither grants a vote or pre-vote for a ' +
    'newer term, nor adopts the term of such a request.',
  source: 'thesis §4.2.3',
  cause: [lostLoyalty],
  lecture: 'stickiness-and-the-quorum-check',
  goal: 'a server with a live leader is asked to vote in a newer term',
  perNode: serverWithoutLog,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, message, from, before, after, ref } = handler;
      const { options, contact } = server;
      const isAsked = message?.type === 'preVote' || (message?.type === 'requestVote' && !message.transfer);
      if (!options.checkQuorum || !isAsked || message.term <= before.term) return false;
      const follows = contact?.after.term === before.term && hearsLeader(contact);
      const since = before.role === 'leader' ? handler : follows ? contact : null;
      if (since === null || !isWithin(options.electionTimeoutMin, since, handler, server)) return false;
      const grants = grantsVote(handler) || sentIn(handler, 'preVoteReply')?.granted;
      if (!grants && after.term === before.term) return true;
      const knows = since === handler ? 'is leader' : `${describeHearing(since)} ${elapsed(since, handler)} ago`;
      const does = grants ? 'grants' : 'adopts the term of';
      const subject: Subject = grants ? grantedVote : { kind: 'status', path: ['term'], expected: { is: before.term } };
      return new Violation(
        { facts: [since.ref, ref], subject },
        `${node} ${knows}, yet it ${does} the ${message.type} from ${from}.`,
      );
    }),
  },
});

export const checkQuorum = nodeRule({
  id: 'check-quorum',
  class: 'liveness',
  rule: 'A leader steps down if no majority has answered it within twice electionTimeoutMax.',
  source: 'thesis §6.2',
  cause:
    'Check periodically, and each time count only the servers that have sent an appendReply in your term since ' +
    'the last check.',
  lecture: 'stickiness-and-the-quorum-check',
  goal: 'a leader steps down within its term',
  perNode: serverWithoutLog,
  memory: byPeer,
  on: {
    handled: eachHandler((handler, server) => {
      const { node, message, before, after } = handler;
      const { memory, options } = server;
      if (!options.checkQuorum) return false;
      noteAnswer(handler, server);
      if (before.role !== 'leader') return false;
      if (after.role !== 'leader') return message === null;
      const cluster = configurationIn(after, server);
      // The last check counted a different set of voters.
      if (!sameConfiguration(configurationIn(before, server), cluster))
        for (const peer of memory.keys()) memory.set(peer, handler);
      const patience = 2 * options.electionTimeoutMax;
      const heard = [...memory].flatMap(([peer, last]) => (isOverdue(patience, last, handler, server) ? [] : peer));
      if (isQuorum(cluster, (id) => id === node || heard.includes(id))) return false;
      const voters = heard.filter((id) => isVoter(cluster, id));
      const except = voters.length === 0 ? '' : ` except ${listOf(voters)}`;
      const who = cluster.isFixed ? `${heard.length} of its ${memory.size} peers` : `no voter${except}`;
      const description =
        `${node} still leads term ${after.term}. ` +
        `In the last ${patience} ms, ${who} answered a heartbeat from this term.` +
        (cluster.isFixed ? '' : ` The voters are ${describeVoters(cluster)}.`);
      const silent = [...memory].flatMap(([peer, last]) => (heard.includes(peer) ? [] : last.ref));
      return new Overdue(
        { nodes: [node], must: 'step down', absent: stepDown, since: Math.max(0, ...silent) },
        description,
      );
    }),
  },
});

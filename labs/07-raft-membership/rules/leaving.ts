/** A leader that is removed, and servers that have been (thesis §4.2.2, §4.2.3). */
import { type AnyProperty, type Rule, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { isLeaving } from './quorums.ts';
import { leaderRule, statusIn } from './requests.ts';

const isOutsider = ({ node, after }: raft.Handler): boolean => !raft.isVoter(statusIn(after).configuration, node);

const isCommitted = ({ after }: raft.Handler, { log }: raft.Server): boolean =>
  raft.configurationIndexOf(log) <= statusIn(after).commitIndex;

export const leadsUntilCommitted = raft.handlerRule({
  id: 'leads-until-committed',
  rule: 'A leader that has removed itself goes on leading until that configuration is committed.',
  source: 'thesis §4.2.2',
  cause:
    'Step down when commitIndex reaches the entry that removes you: not when you append it, and not at an earlier commit.',
  lecture: 'a-leader-that-is-removed',
  goal: 'an outsider leads',
  readsLog: true,
  memory: raft.byPeer,
  judge(handler, server) {
    const { node, after } = handler;
    const stepsDown = typeof raft.staysLeader(handler, server) === 'string';
    if (!isOutsider(handler) || !isLeaving(node, server.log, statusIn(after).commitIndex)) return false;
    if (!stepsDown) return after.role === 'leader';
    return `${node} steps down with commitIndex ${statusIn(after).commitIndex}. The entry that removes it is at index ${raft.configurationIndexOf(server.log)}.`;
  },
});

export const removedLeaderLeaves = raft.handlerRule({
  id: 'removed-leader-leaves',
  rule: 'A leader whose removal is committed becomes a follower within electionTimeoutMax.',
  source: 'thesis §4.2.2',
  cause:
    'Look at your configuration after each commit. The entry may be of an earlier term, and no request may be open.',
  lecture: 'a-leader-that-is-removed',
  goal: 'a leader commits its own removal',
  readsLog: true,
  memory: (): raft.Moment | null => null,
  judge(handler, server) {
    const { node, before, ref } = handler;
    const isRemoved =
      before.role === 'leader' && isOutsider(handler) && (server.memory !== null || isCommitted(handler, server));
    const since = isRemoved ? (server.memory ?? handler) : null;
    server.memory = since;
    if (since === null || !raft.isOverdue(server.options.electionTimeoutMax, since, handler, server)) return isRemoved;
    return new Violation(
      `${node} committed its own removal ${raft.elapsed(since, handler)} ago, and has led until now.`,
      since.ref,
      ref,
    );
  },
});

export const outsiderStands: Rule = {
  id: 'outsider-stands',
  rule: 'A voter whose removal is in its log, and not known to be committed, stands for election.',
  source: 'thesis §4.2.2',
  cause:
    'The others may need your vote, and you refuse it because your log is longer. Look at the configuration before your latest.',
  lecture: 'a-leader-that-is-removed',
};

export const othersLeftAlone = leaderRule({
  id: 'others-left-alone',
  rule: 'A leader whose configuration has been committed for twice electionTimeoutMax sends its requests to members only.',
  source: 'thesis §4.1',
  cause:
    'A broadcast, or a list of followers that never shrinks. A removed server may have been switched off, and never answer.',
  lecture: 'removed-servers-that-disrupt',
  goal: 'a leader has had a committed configuration for that long, after a removal',
  /** Since when it has led with this configuration committed. */
  memory: (): { since: raft.Moment | null; hasRemoved: boolean } => ({ since: null, hasRemoved: false }),
  append({ configuration }, { log, memory }) {
    if (configuration === undefined) return;
    const { voters, learners } = raft.configurationOf(log);
    memory.since = null;
    memory.hasRemoved ||= [...voters, ...learners].some((id) => !raft.isMember(configuration, id));
  },
  handled(handler, { log, office, options, memory }) {
    const { node, after, sends, ref } = handler;
    const isSettled =
      after.role === 'leader' && (memory.since !== null || raft.configurationIndexOf(log) <= after.commitIndex);
    const since = isSettled ? (memory.since ?? handler) : null;
    memory.since = since;
    if (
      since === null ||
      !raft.isOverdue(2 * options.electionTimeoutMax, since, handler, { options, resumed: office.resumed })
    )
      return false;
    const { configuration } = statusIn(after);
    const sent = sends.find(({ to, message }) => raft.isFromLeader(message) && !raft.isMember(configuration, to));
    if (sent === undefined) return memory.hasRemoved;
    const because = `${node} has led ${raft.describeConfiguration(configuration)} for ${raft.elapsed(since, handler)}, and sends ${sent.message.type} to ${sent.to}.`;
    return new Violation(because, since.ref, ref);
  },
});

export const removedServersIgnored: AnyProperty = {
  ...raft.leaderStickiness,
  rule: 'A leader, and a follower within electionTimeoutMin of a heartbeat, ignore a requestVote without transfer: true, and its term.',
  cause:
    'Make this check before you compare the terms. Each heartbeat renews it, also one that you refuse, and also at a server that is no voter.',
  lecture: 'removed-servers-that-disrupt',
};

export const quorumChecked: AnyProperty = {
  ...raft.checkQuorum,
  rule: 'A leader steps down if no quorum has answered it within twice electionTimeoutMax.',
  cause:
    'The check has a count of its own. The answers of learners, and you yourself as an outsider, count for nothing.',
  lecture: 'learners',
};

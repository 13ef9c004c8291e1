/** Rules for a leader that is being removed, and for servers that have been removed (thesis §4.2.2, §4.2.3). */
import { type AnyProperty, Overdue, type Rule, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { changeIndexOf, isLeaving } from './quorums.ts';
import { leaderRule, statusIn } from './requests.ts';

const isOutsider = ({ node, after }: raft.Handler): boolean => !raft.isVoter(statusIn(after).configuration, node);

const isCommitted = ({ after }: raft.Handler, { log }: raft.Server): boolean =>
  raft.configurationIndexOf(log) <= statusIn(after).commitIndex;

export const leadsUntilCommitted = raft.handlerRule({
  id: 'leads-until-committed',
  class: 'liveness',
  rule:
    'A leader that has removed itself, and still hears from a quorum, leads until that configuration is committed ' +
    'or it sees a newer term.',
  source: 'thesis §4.2.2',
  cause:
    'Step down when commitIndex reaches the entry that removes you: ' +
    'not when you append it, and not at an earlier commit.',
  lecture: 'a-leader-that-is-removed',
  goal: 'an outsider leads',
  readsLog: true,
  memory: raft.leaderContacts,
  judge(handler, server) {
    const { node, after } = handler;
    const stepsDown = typeof raft.staysLeader(handler, server) === 'string';
    if (!isOutsider(handler) || !isLeaving(node, server.log, statusIn(after).commitIndex)) return false;
    if (!stepsDown) return after.role === 'leader';
    return (
      `${node} steps down with commitIndex ${statusIn(after).commitIndex}. ` +
      `The entry that removes it is at index ${changeIndexOf(server.log, statusIn(after).commitIndex)}.`
    );
  },
});

export const removedLeaderLeaves = raft.handlerRule({
  id: 'removed-leader-leaves',
  class: 'liveness',
  rule: 'A leader whose removal is committed becomes a follower within electionTimeoutMax.',
  source: 'thesis §4.2.2',
  cause: 'Check your configuration after every commit. The entry may be from an earlier term, with no request open.',
  lecture: 'a-leader-that-is-removed',
  goal: 'a leader commits its own removal',
  readsLog: true,
  memory: (): raft.Moment | null => null,
  judge(handler, server) {
    const { node, before } = handler;
    const isRemoved =
      before.role === 'leader' && isOutsider(handler) && (server.memory !== null || isCommitted(handler, server));
    const since = isRemoved ? (server.memory ?? handler) : null;
    server.memory = since;
    if (since === null || !raft.isOverdue(server.options.electionTimeoutMax, since, handler, server)) return isRemoved;
    return new Overdue(
      `${node} committed its own removal ${raft.elapsed(since, handler)} ago, and has remained leader until now.`,
      { nodes: [node], duty: 'step down', since: since.ref },
    );
  },
});

export const outsiderStands: Rule = {
  id: 'outsider-stands',
  class: 'liveness',
  rule: 'A voter whose removal is in its log but not known to be committed stands for election.',
  source: 'thesis §4.2.2',
  cause:
    'The others may need your vote, and you refuse it because your log is longer. ' +
    'Check the configuration before your latest one, and skip any entries that only repeat the latest.',
  lecture: 'a-leader-that-is-removed',
};

export const othersLeftAlone = leaderRule({
  id: 'others-left-alone',
  class: 'convention',
  rule: 'A leader whose configuration has been committed for 2 × electionTimeoutMax sends requests only to members.',
  source: 'thesis §4.1',
  cause:
    'You broadcast, or your list of followers never shrinks. ' +
    'A removed server may have been switched off and may never reply.',
  lecture: 'removed-servers-that-disrupt',
  goal: 'a leader’s configuration has been committed for that long after a removal',
  /** When it started leading with this configuration committed. */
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
    const because =
      `${node} has led ${raft.describeConfiguration(configuration)} for ${raft.elapsed(since, handler)}, but still ` +
      `sends ${sent.message.type} to ${sent.to}.`;
    return new Violation(because, since.ref, ref);
  },
});

export const removedServersIgnored: AnyProperty = {
  ...raft.leaderStickiness,
  rule:
    'A leader, or a follower within electionTimeoutMin of a heartbeat, neither grants a requestVote for a newer ' +
    'term nor adopts that term, unless it has transfer: true.',
  cause:
    'Do this check before you compare terms. Every heartbeat renews this period, even one that you refuse, and ' +
    'even on a non-voter.',
  lecture: 'removed-servers-that-disrupt',
};

export const quorumChecked: AnyProperty = {
  ...raft.checkQuorum,
  rule: 'A leader steps down if no quorum has answered it for 2 × electionTimeoutMax.',
  cause:
    'The quorum check is not repeated, or it miscounts. ' +
    'Replies from learners do not count, and neither do you if you are an outsider.',
  lecture: 'learners',
};

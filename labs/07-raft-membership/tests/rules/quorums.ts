/**
 * Who counts, who stands for election and who is answered, now that not every server is a voter (thesis §4.1, §4.2).
 */
import {
  type AnyProperty,
  causeOf,
  type Facts,
  type NodeId,
  type Rule,
  sentIn,
  typed,
  Violation,
  violationKind,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import { miscounted, needsTooMany, noTimerFired, stoodAsOutsider } from '../causes/quorums.ts';
import type { Run } from '../causes/run.ts';
import type { MembershipTypes } from '../protocol.ts';
import { isLeaving, type MembershipFacts, statusIn } from './requests.ts';
import { doesNotLead } from './waits.ts';

const { nodeRule, property } = typed<MembershipTypes>();

/** Restricts a `nodeRule` to judging only some handlers. It still tracks all of them. */
export function onlyIn(applies: (handler: MembershipFacts['handled']) => boolean, rule: AnyProperty): AnyProperty {
  function handled(state: { exercised: boolean }, fact: Facts<MembershipTypes>['handled']) {
    const { exercised } = state;
    const found = rule.on.handled?.(state, fact);
    const isNews = found instanceof Violation || state.exercised !== exercised;
    if (!isNews || applies(fact)) return found;
    state.exercised = exercised;
    return state;
  }
  return property({ ...rule, on: { ...rule.on, handled } });
}

type Case = 'voter' | 'outsider' | 'joint';

function caseOf({ node, before, after }: MembershipFacts['handled']): Case {
  const both = [before ?? after, after].map((status) => status.configuration);
  if (both.some(({ next }) => next !== null)) return 'joint';
  return both.every(({ voters }) => voters.includes(node)) ? 'voter' : 'outsider';
}

/** `elected-by-majority` forbids this too, and it has nothing to do with counting. */
export const sendsAsFollower = (handler: MembershipFacts['handled']): boolean =>
  handler.before?.role !== 'leader' &&
  handler.after.role !== 'leader' &&
  sentIn(handler, 'appendEntries') !== undefined;

const counted = (where: Case, rule: AnyProperty, as: Rule & { readonly goal: string }): AnyProperty => ({
  ...onlyIn((handler) => caseOf(handler) === where && !sendsAsFollower(handler), rule),
  ...as,
});

const miscount = causeOf<raft.Counted, Run>(
  [raft.winsWithoutQuorum, raft.commitsWithTooFew, raft.readsWithTooFew],
  miscounted,
);

export const electedByQuorum = counted('voter', raft.electedByMajority, {
  id: 'elected-by-quorum',
  class: 'safety',
  rule: 'A candidate wins only when a quorum of its configuration has voted for it.',
  source: 'thesis §4.1',
  cause: [miscount],
  lecture: 'the-model',
  goal: 'a candidate wins',
});

export const ofSufficing: Rule = {
  id: 'quorum-suffices',
  class: 'liveness',
  rule: 'A majority of the voters is a quorum, and a candidate for which a quorum has voted becomes leader.',
  source: 'thesis §4.1',
  cause: [needsTooMany],
  lecture: 'the-model',
};

export const quorumSuffices: AnyProperty = { ...raft.majorityWins, ...ofSufficing };

export const commitByQuorum = counted('voter', raft.commitByMajority, {
  id: 'commit-by-quorum',
  class: 'safety',
  rule:
    'A leader commits an index only when a quorum of its configuration has acknowledged it. While its own change is ' +
    'uncommitted, a quorum of the previous one will do too.',
  source: 'thesis §4.1',
  cause: [miscount],
  lecture: 'in-force-when-appended',
  goal: 'a leader commits an entry',
});

const ofOutsiders: Rule = {
  id: 'outsider-not-counted',
  class: 'safety',
  rule:
    'A server counts itself towards a commit or an election only if it is a voter in the configuration whose quorum ' +
    'it uses.',
  source: 'thesis §4.2.2',
  cause: [miscount],
  lecture: 'a-leader-that-is-removed',
};
export const outsiderElected = counted('outsider', raft.electedByMajority, {
  ...ofOutsiders,
  goal: 'an outsider wins',
});
export const outsiderCommits = counted('outsider', raft.commitByMajority, {
  ...ofOutsiders,
  goal: 'an outsider commits',
});

const ofJoint: Rule = {
  id: 'joint-quorums',
  class: 'safety',
  rule:
    'Under a joint configuration, an election and a commit each need majorities of the old and of the new voters. ' +
    'The leader that appended it may use just the old ones until it is committed.',
  source: 'Raft §6',
  cause: [miscount],
  lecture: 'joint-consensus',
};
export const jointElected = counted('joint', raft.electedByMajority, {
  ...ofJoint,
  goal: 'a candidate with a joint configuration wins',
});
export const jointCommits = counted('joint', raft.commitByMajority, {
  ...ofJoint,
  goal: 'a leader commits a joint configuration',
});

export const readByQuorum: AnyProperty = {
  ...raft.readConfirmed,
  id: 'read-by-quorum',
  class: 'safety',
  rule:
    'A server answers a read only once a quorum has confirmed, after the read arrived, that it is still the leader, ' +
    'or once an entry that it has appended as leader since then is committed.',
  source: 'thesis §4.1, §6.4',
  cause: [miscount],
  lecture: 'the-model',
};

export const membersServed: AnyProperty = {
  ...raft.heartbeats,
  id: 'members-served',
  class: 'liveness',
  rule: 'A leader sends heartbeats to all members of its configuration, including learners and new members.',
  source: 'thesis §4.2.1',
  cause: [noTimerFired],
  lecture: 'learners',
};

const standsAsOutsider = violationKind(
  ({ node, term, configuration }: { node: NodeId; term: number; configuration: raft.Configuration }) =>
    `${node} stands for election in term ${term}. Its configuration is ${raft.describeConfiguration(configuration)}.`,
);

export const onlyVotersStand = nodeRule({
  id: 'only-voters-stand',
  class: 'liveness',
  rule: 'Only a voter, or a former voter that does not know whether its removal is committed, stands for election.',
  source: 'thesis §4.2.1, §4.2.2',
  cause: [
    stoodAsOutsider,
    'Check your latest configuration just before you stand. A server that is not a voter in it only listens, unless ' +
      'that very entry removes it from the voters and is not known to be committed.',
  ],
  lecture: 'learners',
  goal: 'a server starts an election',
  perNode: raft.serverWithLog,
  on: {
    handled: raft.eachHandler((handler, server) => {
      if (!raft.beginsTerm(handler)) return false;
      const { node, before, after } = handler;
      const { configuration, commitIndex } = statusIn(before);
      // If only its log has it as a voter, it has yet to write its removal.
      const isVoter = [configuration, raft.configurationOf(server.log)].some((it) => raft.isVoter(it, node));
      if (isVoter || isLeaving(node, server.log, commitIndex)) return true;
      return raft.wrongStatus(
        handler,
        'term',
        { below: after.term },
        standsAsOutsider({ node, term: after.term, configuration }),
      );
    }),
  },
});

/** Whether the message passes between two voters of the receiver's configuration. */
export function isAmongVoters({
  node,
  from,
  before,
}: Pick<MembershipFacts['handled'], 'node' | 'from'> & { before: unknown }): boolean {
  if (from === null) return true;
  const { configuration } = statusIn(before);
  return raft.isVoter(configuration, node) && raft.isVoter(configuration, from);
}

const ofAnybody = {
  id: 'anybody-answered',
  class: 'liveness',
  rule: 'A server votes and accepts entries regardless of whether it or the sender is in its configuration.',
  source: 'thesis §4.1',
  cause: [
    causeOf(doesNotLead, stalled),
    'The sender may have a later configuration than you. ' +
      'Only candidates and leaders consult theirs, to decide whom to ask and whom to count.',
  ],
  lecture: 'in-force-when-appended',
} as const;

export const anyLeaderAnswered = raft.answering(
  { ...ofAnybody, goal: 'a server answers a leader although one of the two is not a voter' },
  (handler) => !isAmongVoters(handler),
);

export const anybodyAnswered = nodeRule({
  ...ofAnybody,
  goal: 'a server votes although it or the candidate is not a voter',
  perNode: raft.serverWithLog,
  on: {
    handled: raft.eachHandler((handler, server) => {
      const { node, from, message, before, after } = handler;
      if (message?.type !== 'requestVote' || isAmongVoters(handler) || raft.isAskedAgain(handler)) return false;
      if (raft.grantsVote(handler)) return true;
      const isIgnored = message.term > after.term && !raft.maySayNo(handler, server);
      const isCast = message.term === after.term && after.votedFor === from; // its reply may follow later
      if (!(isIgnored || isCast || raft.isFree(handler, server))) return false;
      if (!raft.isUpToDate(message, raft.lastEntryOf(server.log))) return false;
      return raft.voteOwed(
        handler,
        () =>
          `${node} has the configuration ${raft.describeConfiguration(statusIn(before).configuration)}. ` +
          `It is free to vote and the log of ${from} is up-to-date, yet it does not grant its vote.`,
      );
    }),
  },
});

// ── For the property tests of `isQuorum` ─────────────────────────────────────────────────────────────────────────────

export const quorumIsMajority: Rule = {
  id: 'quorum-is-majority',
  class: 'safety',
  rule: 'A quorum includes more than half of the voters.',
  source: 'thesis §4.1',
  cause: 'The list may include learners and non-members, which do not count. Exactly half is not enough.',
  lecture: 'the-model',
};

export const jointIsBoth: Rule = {
  id: 'joint-is-both',
  class: 'safety',
  rule: 'A quorum of a joint configuration includes more than half of the old voters, and more than half of the new.',
  source: 'Raft §6',
  cause: 'Count voters and next separately, and require a majority of each.',
  lecture: 'joint-consensus',
};

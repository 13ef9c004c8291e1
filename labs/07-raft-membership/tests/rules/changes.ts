/** When a leader may append a configuration, and which one (thesis §4.1, §4.2.1; §6 of the paper). */
import {
  causeOf,
  type Evidence,
  type Judgement,
  type Millis,
  millisBetween,
  type NodeId,
  showMs,
  typed,
  Violation,
  violationKind,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import { appendedEarly, askedFor, promotedLate, promotedOnRefusal } from '../causes/changes.ts';
import type { MembershipTypes } from '../protocol.ts';
import { type Appending, type Leader, leaders } from './leaders.ts';
import { describeRequest, differingList, firstStepsOf, leadsTo, resultOf } from './requests.ts';

const { nodeRule } = typed<MembershipTypes>();

/** A leader appends a configuration. Its log and its `leadership` have not been updated yet. */
interface Change extends Appending {
  readonly configuration: raft.Configuration;
  readonly previous: raft.Configuration;
  readonly leader: Leader;
}

/** For `on.write`. */
const eachChange =
  (judge: (change: Change) => Judgement) =>
  (_: unknown, leader: Leader): Judgement => {
    const { appending, log } = leader;
    const configuration = appending?.configuration;
    if (appending === undefined || configuration === undefined) return false;
    return judge({ ...appending, configuration, previous: raft.configurationOf(log), leader });
  };

/** The details of a violation by a change. */
interface Appended extends raft.AtEntry {
  readonly previous: raft.Configuration;
}

const detailsOf = ({ node, index, entry, previous }: Change): Appended => ({ ...entry, node, index, previous });

/** "s1 appends 3@1 ({s1,s2})" */
const appends = (it: Appended) => `${it.node} appends ${raft.describeEntry(it.index, it)}`;
const appendsAfter = (it: Appended) => `${appends(it)} after ${raft.describeConfiguration(it.previous)}.`;

const sameVoters = (one: raft.Configuration, other: raft.Configuration): boolean =>
  raft.sameConfiguration({ ...one, learners: [] }, { ...other, learners: [] });

/** Which configurations count as one. An entry that changes nothing is as good as a no-op. */
type IsSame = typeof sameVoters;

const leavesJointWrongly = violationKind(
  (it: Appended & { last: raft.Configuration }) =>
    `${appendsAfter(it)} Only ${raft.describeConfiguration(it.last)} may follow.`,
);

const changesUnasked = violationKind((it: Appended) => `${appendsAfter(it)} It has no unanswered request.`);

const changesOtherwise = violationKind(
  (it: Appended & { unanswered: readonly raft.OperatorRequest[] }) =>
    `${appendsAfter(it)} No unanswered request asks for this change. ` +
    `Unanswered: ${it.unanswered.map(describeRequest).join(', ')}.`,
);

/** The first list in which the change differs from the only configuration that it could be, if there is just one. */
function wrongList({ ref, configuration }: Change, [expected, other]: readonly raft.Configuration[]): Evidence {
  if (expected === undefined || other !== undefined) return { facts: [ref] };
  return { facts: [ref], subject: { kind: 'write', ...differingList(configuration, expected, 'value', 'command') } };
}

function notAsAsked(change: Change, isSame: IsSame): Violation | undefined {
  const { ref, configuration, previous, leader } = change;
  if (isSame(configuration, previous)) return undefined;
  if (previous.next !== null) {
    const last = { voters: previous.next, next: null, learners: previous.learners };
    if (isSame(configuration, last)) return undefined;
    return new Violation(wrongList(change, [last]), leavesJointWrongly({ ...detailsOf(change), last }));
  }
  const unanswered = [...leader.leadership.unanswered.values()];
  const allowed = unanswered.flatMap((it) => firstStepsOf(it, previous));
  if (allowed.some((step) => isSame(step, configuration))) return undefined;
  const results = unanswered.flatMap((it) => (it.type === 'transfer' ? [] : (resultOf(it, previous) ?? [])));
  if (unanswered.length === 0) return new Violation({ facts: [ref] }, changesUnasked(detailsOf(change)));
  return new Violation(wrongList(change, results), changesOtherwise({ ...detailsOf(change), unanswered }));
}

/** `uncommitted`: the index of the previous configuration. */
const overlapsChange = violationKind(
  (it: Appended & raft.Counted & { uncommitted: number; leaderTerm: number }) =>
    `${appends(it)}. The configuration before it, at index ${it.uncommitted}, is not committed. ` +
    `According to the replies in term ${it.leaderTerm}, these servers have it: ` +
    `${raft.describeVotes(it.votes, it.cluster)}.`,
);

function duringOtherChange(change: Change, isSame: IsSame): Violation | undefined {
  const { node, ref, configuration, previous } = change;
  const { log, leadership } = change.leader;
  if (isSame(configuration, previous)) return undefined;
  let index = raft.configurationIndexOf(log);
  while (index > log.snapshotIndex && isSame(raft.configurationOf(log, index - 1), previous))
    index = raft.configurationIndexOf(log, index - 1);
  if (index <= log.snapshotIndex || leadership.hasCommitted(index, node, previous)) return undefined;
  const leaderTerm = leadership.term;
  const votes = [node, ...leadership.matches.followersWith(index, leaderTerm)];
  return new Violation(
    { facts: [ref] },
    overlapsChange({ ...detailsOf(change), uncommitted: index, leaderTerm, votes, cluster: previous }),
  );
}

const changesBeforeOwnCommit = violationKind(
  (it: Appended & { leaderTerm: number }) =>
    `${appends(it)}, before it has committed an entry from term ${it.leaderTerm}.`,
);

function beforeOwnCommit(change: Change, isSame: IsSame): Violation | undefined {
  const { node, ref, configuration, previous } = change;
  const { leadership } = change.leader;
  const [first] = leadership.own;
  if (isSame(configuration, previous) || previous.next !== null) return undefined;
  if (first && leadership.hasCommitted(first.index, node, previous)) return undefined;
  return new Violation({ facts: [ref] }, changesBeforeOwnCommit({ ...detailsOf(change), leaderTerm: leadership.term }));
}

type Promotion = Appended & { readonly learner: NodeId };

const promotesUnheard = violationKind(
  (it: Promotion & { leaderTerm: number }) =>
    `${appends(it)}. It has received no success reply from ${it.learner} in term ${it.leaderTerm}.`,
);

const promotesSilent = violationKind(
  (it: Promotion & { ms: Millis }) =>
    `${appends(it)}. It has received no success reply from ${it.learner} for ${showMs(it.ms)}.`,
);

const promotesLagging = violationKind(
  (it: Promotion & { had: number; isInherited: boolean; maxEntries: number }) =>
    `${appends(it)}. It has had index ${it.had} ${it.isInherited ? 'since before it won' : 'for a long time'}, but ` +
    `${it.learner} has not even acknowledged index ${it.had - it.maxEntries}, and maxEntries is ${it.maxEntries}.`,
);

function notCaughtUp(change: Change): Violation | undefined {
  const { ref, at, configuration, previous } = change;
  const { leadership, options } = change.leader;
  const { maxEntries } = options;
  const patience = 2 * options.electionTimeoutMax;
  const timed = { options, resumed: leadership.resumed };
  const isOld = (moment: raft.Moment) => raft.isOverdue(patience, moment, change, timed);
  const old = leadership.own.findLast(isOld);
  const had = old?.index ?? (leadership.own[0] ?? change).index - 1;
  const needed = had - maxEntries;
  for (const learner of previous.learners.filter((id) => raft.isVoter(configuration, id))) {
    const promotion = { ...detailsOf(change), learner };
    const heard = leadership.heard.get(learner);
    if (heard === undefined)
      return new Violation({ facts: [ref] }, promotesUnheard({ ...promotion, leaderTerm: leadership.term }));
    if (isOld(heard))
      return new Violation({ facts: [ref] }, promotesSilent({ ...promotion, ms: millisBetween(heard.at, at) }));
    if (needed > 0 && !leadership.matches.followersWith(needed, leadership.term).includes(learner))
      return new Violation({ facts: [ref] }, promotesLagging({ ...promotion, had, isInherited: !old, maxEntries }));
  }
  return undefined;
}

/**
 * Whether the change starts joint consensus for a `reconfigure`, or should. Only part D judges that. Every part judges
 * the entry that ends joint consensus, because a promotion or a removal may use it too.
 */
function startsReconfigure({ previous, configuration, leader }: Change): boolean {
  if (previous.next !== null) return false;
  const { open, unanswered } = leader.leadership;
  const asked = [...open.values(), ...unanswered.values()].find((it) => leadsTo(it, previous, configuration));
  if (asked !== undefined) return asked.type === 'reconfigure' && configuration.next !== null;
  return [...open.values()].some(({ type }) => type === 'reconfigure');
}

const isJoint = (change: Change): boolean => change.previous.next !== null || startsReconfigure(change);

const goal = 'a leader appends a configuration';

const causesOfWrongChange = [
  causeOf(changesOtherwise, askedFor),
  causeOf(changesUnasked, 'Once you have answered a request, you may no longer carry it out.'),
];

export const changeAsAsked = nodeRule({
  id: 'change-as-asked',
  class: 'safety',
  rule: 'A leader changes the voters only as an unanswered, valid change asks.',
  source: 'thesis §4.1',
  cause: causesOfWrongChange,
  lecture: 'one-server-at-a-time',
  goal,
  perNode: leaders,
  on: {
    write: eachChange((change) => !startsReconfigure(change) && (notAsAsked(change, sameVoters) ?? true)),
  },
});

const changesVoters = ({ previous, configuration }: Change): boolean => !sameVoters(previous, configuration);

export const learnersAsAsked = nodeRule({
  id: 'learners-as-asked',
  class: 'liveness',
  rule: 'A leader adds and removes learners only as an unanswered, valid change asks.',
  source: 'thesis §4.2.1',
  cause: causesOfWrongChange,
  lecture: 'learners',
  goal,
  perNode: leaders,
  on: {
    // Wrong voters violate another rule.
    write: eachChange(
      (change) => notAsAsked(change, sameVoters) !== undefined || (notAsAsked(change, raft.sameConfiguration) ?? true),
    ),
  },
});

export const oneChangeAtATime = nodeRule({
  id: 'one-change-at-a-time',
  class: 'safety',
  rule: 'A leader changes the voters only once their previous change is committed.',
  source: 'thesis §4.1',
  cause: [causeOf(overlapsChange, appendedEarly)],
  lecture: 'one-server-at-a-time',
  goal: 'a leader changes the voters',
  perNode: leaders,
  on: {
    write: eachChange(
      (change) => !startsReconfigure(change) && (duringOtherChange(change, sameVoters) ?? changesVoters(change)),
    ),
  },
});

export const ownTermFirst = nodeRule({
  id: 'own-term-first',
  class: 'safety',
  rule: 'A leader starts to add or remove a single voter only once it has committed an entry from its own term.',
  source: 'Ongaro, raft-dev, 2015',
  cause:
    'An earlier leader’s change may be in a log that you have never seen. ' +
    'It is not enough to have appended your no-op, or to have committed it in an earlier term.',
  lecture: 'the-correction-of-2015',
  goal: 'a leader changes the voters',
  perNode: leaders,
  on: {
    write: eachChange((change) => {
      if (isJoint(change)) return false;
      // A joint configuration cannot be committed without a majority of the old voters, so it need not wait.
      return change.configuration.next !== null || (beforeOwnCommit(change, sameVoters) ?? changesVoters(change));
    }),
  },
});

export const everyChangeWaits = nodeRule({
  id: 'every-change-waits',
  class: 'convention',
  rule: 'Every change waits for the previous one and for an entry from the leader’s term, even if it need not.',
  source: 'the handout',
  cause: 'Check whether you are busy in one place, before you look at the kind of change.',
  lecture: 'one-server-at-a-time',
  goal,
  perNode: leaders,
  on: {
    write: eachChange(
      (change) =>
        duringOtherChange(change, raft.sameConfiguration) ?? beforeOwnCommit(change, raft.sameConfiguration) ?? true,
    ),
  },
});

export const learnerCaughtUp = nodeRule({
  id: 'learner-caught-up',
  class: 'liveness',
  rule:
    'A learner becomes a voter only if it has replied with a success within 2 × electionTimeoutMax, and lacks at ' +
    'most maxEntries of the entries from before then.',
  source: 'thesis §4.2.1',
  cause: [
    promotedOnRefusal,
    'Wait for a new success reply from every learner that becomes a voter. Only that shows that it is running now.',
    causeOf(promotesLagging, promotedLate),
    causeOf(
      promotesLagging,
      'Note your last index when the request arrives, and wait until the learner’s matchIndex has reached it.',
    ),
  ],
  lecture: 'learners',
  goal: 'a leader promotes a learner',
  perNode: leaders,
  on: {
    write: eachChange(
      (change) => notCaughtUp(change) ?? change.configuration.voters.length > change.previous.voters.length,
    ),
  },
});

export const jointSteps = nodeRule({
  id: 'joint-steps',
  class: 'safety',
  rule:
    'A leader moves from the old voters to the joint configuration and, once that is committed, to the new voters. ' +
    'It may add or remove a single voter in one step instead.',
  source: 'Raft §6',
  cause: [...causesOfWrongChange, causeOf(overlapsChange, appendedEarly)],
  lecture: 'joint-consensus',
  goal: 'a leader completes a joint configuration',
  perNode: leaders,
  on: {
    write: eachChange(
      (change) =>
        isJoint(change) &&
        (notAsAsked(change, sameVoters) ?? duringOtherChange(change, sameVoters) ?? change.previous.next !== null),
    ),
  },
});

/** When a leader may append a configuration, and which one (thesis §4.1, §4.2.1; §6 of the paper). */
import type { Rule } from '#course';
import * as raft from '#lab/06-raft-replication';
import { appendedEarly, askedFor, promotedLate, promotedOnRefusal } from '../causes/safety.ts';
import { type Appending, describeRequest, type Leader, leaderRule, leadsTo, resultOf } from './requests.ts';

interface Step extends Appending, Omit<Leader<null>, 'memory'> {
  readonly configuration: raft.Configuration;
  readonly previous: raft.Configuration;
  /** "s1 appends 3@1 ({s1,s2})" */
  readonly appends: string;
}

/** What is wrong with the step, as a sentence. */
type Check = (step: Step) => string | undefined;

const sameVoters = (one: raft.Configuration, other: raft.Configuration): boolean =>
  raft.sameConfiguration({ ...one, learners: [] }, { ...other, learners: [] });

/** An entry that changes nothing is as good as a no-op. */
const isAsAsked =
  (isSame: typeof sameVoters): Check =>
  ({ appends, configuration, previous, office }) => {
    if (isSame(configuration, previous)) return undefined;
    const after = `${appends} after ${raft.describeConfiguration(previous)}.`;
    if (previous.next !== null) {
      const last = { voters: previous.next, next: null, learners: previous.learners };
      return isSame(configuration, last) ? undefined : `${after} Only ${raft.describeConfiguration(last)} may follow.`;
    }
    const open = [...office.open.values()];
    const results = open.flatMap((it) => (it.type === 'transfer' ? [] : (resultOf(it, previous) ?? [])));
    if (results.some((result) => isSame(result, configuration))) return undefined;
    if (open.length === 0) return `${after} No request is open.`;
    return `${after} No open request asks for this change. Open: ${open.map(describeRequest).join(', ')}.`;
  };

/** `isSame`: which configurations count as one. */
const isOnlyChange =
  (isSame: typeof sameVoters): Check =>
  ({ node, appends, configuration, previous, log, office }) => {
    if (isSame(configuration, previous)) return undefined;
    let index = raft.configurationIndexOf(log);
    while (index > log.snapshotIndex && isSame(raft.configurationOf(log, index - 1), previous))
      index = raft.configurationIndexOf(log, index - 1);
    if (index <= log.snapshotIndex || office.hasCommitted(index, node, previous)) return undefined;
    const having = raft.describeVotes(new Set([node, ...office.matches.followersWith(index, office.term)]), previous);
    return (
      `${appends}. The configuration before it, at index ${index}, is not committed. ` +
      `According to the replies in term ${office.term}, these servers have it: ${having}.`
    );
  };

const hasOwnCommit =
  (isSame: typeof sameVoters): Check =>
  ({ node, appends, configuration, previous, office }) => {
    const [first] = office.own;
    if (isSame(configuration, previous) || previous.next !== null) return undefined;
    if (first && office.hasCommitted(first.index, node, previous)) return undefined;
    return `${appends}, before it has committed an entry from term ${office.term}.`;
  };

function areCaughtUp(step: Step): string | undefined {
  const { appends, configuration, previous, office, options } = step;
  const patience = 2 * options.electionTimeoutMax;
  const isOld = (moment: raft.Moment) => raft.isOverdue(patience, moment, step, { options, resumed: office.resumed });
  const old = office.own.findLast(isOld);
  const had = old?.index ?? (office.own[0] ?? step).index - 1;
  const needed = had - options.maxEntries;
  for (const learner of previous.learners.filter((id) => raft.isVoter(configuration, id))) {
    const heard = office.heard.get(learner);
    if (heard === undefined)
      return `${appends}. It has received no success reply from ${learner} in term ${office.term}.`;
    if (isOld(heard))
      return `${appends}. It has received no success reply from ${learner} for ${raft.elapsed(heard, step)}.`;
    if (needed > 0 && !office.matches.followersWith(needed, office.term).includes(learner))
      return (
        `${appends}. It has had index ${had} ${old ? 'for a long time' : 'since before it won'}, but ${learner} has ` +
        `not even acknowledged index ${needed}, and maxEntries is ${options.maxEntries}.`
      );
  }
  return undefined;
}

/** Whether the step starts or ends joint consensus, or should. */
function isJoint({ previous, configuration, office }: Step): boolean {
  const open = [...office.open.values()];
  const asked = open.find((it) => leadsTo(it, previous, configuration)) ?? open.find((it) => it.type === 'reconfigure');
  return previous.next !== null || asked?.type === 'reconfigure';
}

interface ChangeRule extends Rule {
  readonly goal: string;
  readonly checks: readonly Check[];
  /** Default: every step that it judges. */
  readonly reaches?: (step: Step) => boolean;
  /** Whether it judges only joint steps, or only the others. Default: all. */
  readonly joint?: boolean;
}

const changeRule = ({ checks, reaches, joint, ...rule }: ChangeRule) =>
  leaderRule({
    ...rule,
    append(appending, leader) {
      const { node, index, entry, configuration } = appending;
      if (configuration === undefined) return false;
      const appends = `${node} appends ${raft.describeEntry(index, entry)}`;
      const { began, at, ref } = appending;
      const { log, office, options } = leader;
      const previous = raft.configurationOf(log);
      const step = { node, began, at, ref, index, entry, configuration, previous, appends, log, office, options };
      if (joint !== undefined && isJoint(step) !== joint) return false;
      return checks.flatMap((check) => check(step) ?? [])[0] ?? reaches?.(step) ?? true;
    },
  });

const goal = 'a leader appends a configuration';

const notAsAsked = [
  askedFor,
  { saying: ['No request is open'], text: 'A request is closed once you answer it or stop leading.' },
];

export const changeAsAsked = changeRule({
  id: 'change-as-asked',
  class: 'safety',
  isGuarantee: true,
  rule: 'A leader changes the voters only as an open, valid change asks.',
  source: 'thesis §4.1',
  cause: notAsAsked,
  lecture: 'one-server-at-a-time',
  goal,
  checks: [isAsAsked(sameVoters)],
  joint: false,
});

const changesVoters = ({ previous, configuration }: Step): boolean => !sameVoters(previous, configuration);

export const learnersAsAsked = changeRule({
  id: 'learners-as-asked',
  class: 'liveness',
  rule: 'A leader adds and removes learners only as an open, valid change asks.',
  source: 'thesis §4.2.1',
  cause: notAsAsked,
  lecture: 'learners',
  goal,
  // Wrong voters violate another rule.
  checks: [(step) => (isAsAsked(sameVoters)(step) ? undefined : isAsAsked(raft.sameConfiguration)(step))],
});

export const oneChangeAtATime = changeRule({
  id: 'one-change-at-a-time',
  class: 'safety',
  rule: 'A leader changes the voters only once their previous change is committed.',
  source: 'thesis §4.1',
  cause: [appendedEarly],
  lecture: 'one-server-at-a-time',
  goal: 'a leader changes the voters',
  checks: [isOnlyChange(sameVoters)],
  reaches: changesVoters,
  joint: false,
});

export const ownTermFirst = changeRule({
  id: 'own-term-first',
  class: 'safety',
  rule: 'A leader starts to add or remove a single voter only once it has committed an entry from its own term.',
  source: 'Ongaro, raft-dev, 2015',
  cause:
    'An earlier leader’s change may be in a log that you have never seen. ' +
    'It is not enough to have appended your no-op, or to have committed it in an earlier term.',
  lecture: 'the-correction-of-2015',
  goal: 'a leader changes the voters',
  checks: [hasOwnCommit(sameVoters)],
  reaches: changesVoters,
  joint: false,
});

export const everyChangeWaits = changeRule({
  id: 'every-change-waits',
  class: 'convention',
  rule: 'Every change waits for the previous one and for an entry from the leader’s term, even if it need not.',
  source: 'the handout',
  cause: 'Check whether you are busy in one place, before you look at the kind of change.',
  lecture: 'one-server-at-a-time',
  goal,
  checks: [isOnlyChange(raft.sameConfiguration), hasOwnCommit(raft.sameConfiguration)],
});

export const learnerCaughtUp = changeRule({
  id: 'learner-caught-up',
  class: 'liveness',
  rule:
    'A learner becomes a voter only if it has replied with a success within 2 × electionTimeoutMax, and lacks at ' +
    'most maxEntries of the entries from before then.',
  source: 'thesis §4.2.1',
  cause: [
    promotedOnRefusal,
    'Wait for a new success reply from every learner that becomes a voter. Only that shows that it is running now.',
    { ...promotedLate, saying: ['not even acknowledged'] },
    {
      saying: ['not even acknowledged'],
      text: 'Note your last index when the request arrives, and wait until the learner’s matchIndex has reached it.',
    },
  ],
  lecture: 'learners',
  goal: 'a leader promotes a learner',
  checks: [areCaughtUp],
  reaches: ({ previous, configuration }) => configuration.voters.length > previous.voters.length,
});

export const jointSteps = changeRule({
  id: 'joint-steps',
  class: 'safety',
  rule: 'A leader moves from the old voters to the joint configuration and, once that is committed, to the new voters.',
  source: 'Raft §6',
  cause: [...notAsAsked, appendedEarly],
  lecture: 'joint-consensus',
  goal: 'a leader completes a joint configuration',
  checks: [isAsAsked(sameVoters), isOnlyChange(sameVoters)],
  reaches: ({ previous }) => previous.next !== null,
  joint: true,
});

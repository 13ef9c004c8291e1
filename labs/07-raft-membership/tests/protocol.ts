/** The protocol's roles, the rules that each part checks, and the builders for its tests. */
import {
  type AnyProperty,
  inherited,
  keptRules,
  type Protocol,
  type Rule,
  record,
  roleOf,
  Type,
  typed,
  unscored,
  withReference,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from './causes/progress.ts';
import { answersTrue, reasonsAccurate } from './rules/answers.ts';
import * as changes from './rules/changes.ts';
import { everyClientAnswered } from './rules/clients.ts';
import { inForceWhenAppended, rolledBack, snapshotConfiguration, snapshotInForce } from './rules/in-force.ts';
import * as leaving from './rules/leaving.ts';
import { quorumsOverlap } from './rules/overlap.ts';
import * as quorums from './rules/quorums.ts';
import { changesMade, mixedClusterWorks, recovers } from './rules/recovery.ts';
import { type MembershipFacts, statusIn } from './rules/requests.ts';
import * as transfers from './rules/transfers.ts';

export interface MembershipTypes {
  readonly message: raft.RaftMessage;
  readonly request: raft.MembershipRequest;
  readonly output: raft.MembershipOutput;
  readonly status: raft.MembershipStatus;
  readonly options: raft.MembershipOptions;
}

const { property } = typed<MembershipTypes>();

const server = roleOf('Server', {
  request: raft.MembershipRequest,
  output: raft.MembershipOutput,
  status: raft.MembershipStatus,
});

/** Among your own servers these conventions are only remarks, but here another program relies on them. */
const wireFormat: Rule = {
  id: 'wire-format',
  class: 'convention',
  rule:
    'A server copes with the liberties of other designs. In a mixed cluster, hints, rounds and batches are as lab 06 ' +
    'describes.',
  source: 'the handout',
  cause: [],
  lecture: 'the-model',
};

export const protocol: Protocol = {
  id: 'raft-membership',
  message: raft.RaftMessage,
  roles: {
    server,
    played: roleOf('Scripted', {
      isPlayed: true,
      request: record({ to: Type.String(), message: raft.RaftMessage }),
      output: raft.RaftMessage,
    }),
  },
  fixedRandomness: raft.fixedTimeouts,
  liberties: raft.replicationLiberties({
    convention: wireFormat,
    watchedIn: ['long-backlog', 'growing-storm'],
    alsoWatchedIn: ['hands-over-backlog', 'old-requests', 'leader-removed', 'three-to-five-at-once'],
  }),
};

const mixed = withReference({ ...protocol, id: 'raft-mixed', roles: { server, reference: server } }, 'reference');

// ── Earlier rules ───────────────────────────────────────────────────────────────────────────────────────────────────

/** Hides the operator from a lab 06 rule, which should see only the clients. */
function ofClients({ on, ...rule }: AnyProperty): AnyProperty {
  const request = (state: unknown, fact: MembershipFacts['request']) =>
    'id' in fact.request ? state : on.request?.(state, fact);
  const output = (state: unknown, fact: MembershipFacts['output']) =>
    'id' in fact.value ? state : on.output?.(state, fact);
  return property({ ...rule, on: { ...on, ...(on.request && { request }), ...(on.output && { output }) } });
}

const { onlyIn, isAmongVoters } = quorums;

type Handler = MembershipFacts['handled'];

/** A voter may adopt the message's term and stand for election in the same handler. */
const isLateSuccessor = ({ message, before }: Handler): boolean =>
  message?.type === 'timeoutNow' && message.term > (before?.term ?? 0);

/** A reply from a non-member may be ignored. An ignored request is reported by `anybody-answered`. */
function ignoresStranger(handler: Handler): boolean {
  const { from, message, sends, before, after } = handler;
  if (from === null || after.term !== before?.term) return false;
  if (message?.type === 'appendEntries' || message?.type === 'requestVote')
    return !isAmongVoters(handler) && !sends.some(({ to, message }) => to === from && message.type.endsWith('Reply'));
  return message?.type !== 'installSnapshot' && !raft.isMember(statusIn(before).configuration, from);
}

/** Where these rules still apply. The other cases are either judged by this lab's rules or explicitly permitted. */
const narrowed = new Map<AnyProperty, (handler: Handler) => boolean>([
  [raft.electedByMajority, quorums.sendsAsFollower],
  [raft.leaderStays, ({ node, after }) => raft.isVoter(statusIn(after).configuration, node)],
  [raft.stepsDown, (it) => !ignoresStranger(it) && !isLateSuccessor(it)],
  [raft.candidateAsks, (it) => !isLateSuccessor(it)],
  [raft.followsFigure2, (it) => isAmongVoters(it) && !isLateSuccessor(it)],
  [raft.requestsAnswered, isAmongVoters],
  [raft.freshLogAccepted, isAmongVoters],
]);

const replaced: readonly AnyProperty[] = [
  raft.commitByMajority,
  raft.majorityWins,
  raft.heartbeats,
  raft.leaderInTheEnd,
];

const carriedOver = (rules: readonly AnyProperty[]): AnyProperty[] =>
  rules.flatMap((rule) => {
    if (rule === raft.leaderAnswered) return raft.answering(raft.answeredRule, isAmongVoters);
    const applies = narrowed.get(rule);
    return replaced.includes(rule) ? [] : ofClients(applies ? onlyIn(applies, rule) : rule);
  });

const about = {
  source: 'the handout',
  cause: [stalled],
  lecture: 'the-model',
};

/** The conventions of earlier parts keep their own ids. */
export const earlierRules = {
  ...keptRules('earlier', 'labs 05 and 06, and of the earlier parts,', about),
  conventions: keptRules('earlier', 'labs 05 and 06', about).conventions,
};

const held = (from: string, notes: string, properties: readonly AnyProperty[], kept = earlierRules): AnyProperty[] =>
  inherited({ kept, from, notes, properties, goalOf: inForceWhenAppended });

const ofLab05 = held(
  'lab 05',
  '05-raft-election',
  carriedOver([...raft.voteRules, ...raft.timerRules, ...raft.logRules]),
);
const ofLab06 = (...more: AnyProperty[]) =>
  held('lab 06', '06-raft-replication', carriedOver([...raft.rulesC, raft.linearizableInTheEnd, ...more]));
/** A single rule is inherited as a single property. */
export const clientsStillAnswered = unscored(
  held('lab 06', '06-raft-replication', [everyClientAnswered])[0] as AnyProperty,
);
const ofParts = (parts: string, ...rules: AnyProperty[]) => [
  ...held(
    parts,
    '07-raft-membership',
    rules.filter((rule) => !raft.keepsId(rule)),
  ),
  ...rules.filter(raft.keepsId),
];

// ── The parts ───────────────────────────────────────────────────────────────────────────────────────────────────────

const rulesA = [
  inForceWhenAppended,
  rolledBack,
  quorums.onlyVotersStand,
  quorums.anybodyAnswered,
  quorums.anyLeaderAnswered,
  changes.ownTermFirst,
  changes.oneChangeAtATime,
  changes.changeAsAsked,
  changes.learnerCaughtUp,
  quorums.electedByQuorum,
  quorums.commitByQuorum,
  ofClients(quorums.readByQuorum),
  quorums.membersServed,
  answersTrue,
  quorumsOverlap,
  quorums.quorumSuffices,
  changes.learnersAsAsked,
  changes.everyChangeWaits,
  reasonsAccurate,
];
const rulesB = [
  transfers.successorLevel,
  transfers.transferQuiet,
  transfers.successorStands,
  transfers.transferVoteHeard,
];
const rulesC = [
  quorums.outsiderElected,
  quorums.outsiderCommits,
  leaving.leadsUntilCommitted,
  leaving.removedLeaderLeaves,
  leaving.removedServersIgnored,
  leaving.quorumChecked,
  leaving.othersLeftAlone,
];
const rulesD = [changes.jointSteps, quorums.jointElected, quorums.jointCommits];
const rulesE = [snapshotConfiguration, snapshotInForce];

/** The guarantees, and the rules that say what a message means. Our server never throws when one is violated. */
const ofMixed = [
  ...held('lab 05', '05-raft-election', [raft.logReported, raft.electionSafety]),
  ...held(
    'lab 06',
    '06-raft-replication',
    carriedOver([
      raft.consistencyCheck,
      raft.entriesSent,
      raft.leaderCompleteness,
      raft.stateMachineSafety,
      raft.linearizableInTheEnd,
      raft.interfaceFollowed,
      raft.conflictHints,
    ]),
    { ...earlierRules, conventions: wireFormat },
  ),
  ...ofParts('parts A and B', transfers.successorStands, changes.changeAsAsked),
];

const before = {
  A: [...ofLab05, ...ofLab06()],
  B: [...ofParts('part A', ...rulesA), ...ofLab05, ...ofLab06()],
  C: [...ofParts('parts A and B', ...rulesA, ...rulesB), ...ofLab05, ...ofLab06()],
  D: [...ofParts('parts A to C', ...rulesA, ...rulesB, ...rulesC), ...ofLab05, ...ofLab06()],
  E: [...ofParts('parts A to C', ...rulesA, ...rulesB, ...rulesC), ...ofLab05, ...ofLab06(...raft.rulesD)],
};

export const partA = raft.part('A', [...rulesA, ...before.A], protocol);
export const partB = raft.part('B', [...rulesB, ...before.B], protocol);
export const partC = raft.part('C', [...rulesC, ...before.C], protocol);
export const partMixed = raft.part('C', ofMixed, mixed);
export const partD = raft.part('D', [...rulesD, ...before.D], protocol);
export const partE = raft.part('E', [...rulesE, ...before.E], protocol);

/** For tests that show the damage or check a duty, where no rule stops the run early, at the root cause. */
export const harmIn = (part: string) => raft.part(part, [], protocol);

/** Scenarios reach these rules' goals reliably. With some designs, too few runs of a storm do. */
const passing = (rules: readonly AnyProperty[]) => rules.map(unscored);

export const stormRules = {
  growing: [...passing(rulesA), ...before.A, recovers(changesMade)],
  /** Without stickiness, removed servers may keep a cluster from working. */
  shrinking: [...passing(rulesA), ...before.A],
  B: [...passing(rulesB), ...before.B, recovers(transfers.transferAbandoned)],
  C: [...passing(rulesC), ...before.C, recovers(changesMade)],
  mixed: [...ofMixed, recovers(mixedClusterWorks)],
  D: [...passing(rulesD), ...before.D, recovers(changesMade)],
  E: [...passing(rulesE), ...before.E, recovers(earlierRules.liveness)],
};

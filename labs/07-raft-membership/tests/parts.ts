/** The protocol's roles, the rules that each part checks, and the builders for its tests. */
import { type AnyProperty, inherited, type Protocol, record, roleOf, Type, unscored, withReference } from '#course';
import * as raft from '#lab/06-raft-replication';
import { answersTrue, reasonsAccurate } from './rules/answers.ts';
import * as changes from './rules/changes.ts';
import { everyClientAnswered } from './rules/clients.ts';
import { carriedOver, earlierRules, ofClients, wireFormat } from './rules/earlier.ts';
import { inForceWhenAppended, rolledBack, snapshotConfiguration, snapshotInForce } from './rules/in-force.ts';
import * as leaving from './rules/leaving.ts';
import { quorumsOverlap } from './rules/overlap.ts';
import * as quorums from './rules/quorums.ts';
import { changesMade, mixedClusterWorks, recovers } from './rules/recovery.ts';
import * as transfers from './rules/transfers.ts';

const server = roleOf('Server', {
  request: raft.MembershipRequest,
  output: raft.MembershipOutput,
  status: raft.MembershipStatus,
});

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
  B: [...passing(rulesB), ...before.B, recovers(changesMade)],
  C: [...passing(rulesC), ...before.C, recovers(changesMade)],
  mixed: [...ofMixed, recovers(mixedClusterWorks)],
  D: [...passing(rulesD), ...before.D, recovers(changesMade)],
  E: [...passing(rulesE), ...before.E, recovers(earlierRules.liveness)],
};

/** The protocol's roles, the rules that each part checks, and the builders for its tests. */
import {
  type AnyProperty,
  inherited,
  keptRules,
  type PlannedWorld,
  type Protocol,
  type Rule,
  record,
  roleOf,
  type Script,
  script,
  Type,
  testsOf,
  unscored,
} from '#course';
import * as raft from '#lab/shared/raft';
import { stall } from './causes/progress.ts';
import { lastEntryInSnapshot } from './causes/snapshots.ts';
import { omitsEmptyKeys, refusesOldRequests, replicationLiberties } from './liberties.ts';
import * as answering from './rules/answering.ts';
import { appliedFromLog, appliedInOrder, committedApplied } from './rules/applied.ts';
import * as commits from './rules/commits.ts';
import { answeredInTime, appliedInTime, repairedInTime, repairGoesOn } from './rules/deadlines.ts';
import * as followers from './rules/followers.ts';
import { commandsNotDeferred } from './rules/latency.ts';
import * as leaders from './rules/leaders.ts';
import { linearizableStore } from './rules/linearizable.ts';
import {
  appliedInTheEnd,
  clientsAnswered,
  eachRequestAnswered,
  followerRepaired,
  peersRepaired,
} from './rules/progress.ts';
import * as replies from './rules/replies.ts';
import * as safety from './rules/safety.ts';
import { backlogCleared } from './rules/slowness.ts';
import * as snapshots from './rules/snapshots.ts';

const { crash, wait } = script;

export const protocol: Protocol = {
  id: 'raft-replication',
  message: raft.ReplicationMessage,
  roles: {
    server: roleOf('Server', {
      request: raft.ClientRequest,
      output: raft.ReplicationOutput,
      status: raft.ReplicationStatus,
    }),
    played: roleOf('Scripted', {
      isPlayed: true,
      request: record({ to: Type.String(), message: raft.ReplicationMessage }),
      output: raft.ReplicationMessage,
    }),
  },
  fixedRandomness: raft.fixedTimeouts,
  liberties: [
    ...replicationLiberties({
      convention: answering.ofInterface,
      watchedIn: ['long-backlog', 'old-requests', 'append-storm'],
      alsoWatchedIn: ['follower-returns', 'each-operation', 'read-with-backlog', 'emptied-key'],
    }),
    refusesOldRequests(answering.ofInterface),
    omitsEmptyKeys(answering.ofInterface),
  ],
};

const rulesA = [
  followers.consistencyCheck,
  followers.entriesStored,
  followers.matchingEntriesKept,
  commits.followerCommit,
  leaders.leaderAppendOnly,
  leaders.clientsRedirected,
  leaders.entriesSent,
  commits.commitByMajority,
  commits.ownTermCommit,
  appliedFromLog,
  appliedInOrder,
  safety.logMatching,
  safety.leaderCompleteness,
  safety.stateMachineSafety,
  answering.leaderAnswered,
  answering.interfaceFollowed,
  committedApplied,
];
const rulesB = [
  ...rulesA,
  commits.durableBeforeReply,
  answering.committedStored,
  commits.durableBeforeCommit,
  answering.conflictHints,
];
export const rulesC = [
  ...rulesB,
  replies.replyAfterApply,
  replies.storeOperations,
  replies.exactlyOnce,
  replies.readsWithoutWrites,
];
export const rulesD = [
  snapshots.snapshotInstalled,
  snapshots.snapshotDurable,
  snapshots.snapshotComplete,
  snapshots.logCompacted,
  snapshots.snapshotStored,
  snapshots.snapshotExact,
];

const electionRules = raft.electionRulesKept(followers.entriesStored);

/** The safety and liveness rules that part D checks again, now with snapshots. */
export const earlierRules = keptRules('earlier', 'lab 05 and parts A to C', {
  source: 'Raft §7',
  cause: [answering.timerNotReset, stall],
  lecture: 'earlier-rules',
});

/** Guarantees keep their own ids so that no step hides them, and conventions so that each is charged only once. */
export const keepsId = (rule: Rule): boolean =>
  rule.isGuarantee || rule.class === 'cost' || rule.class === 'convention';

const knowingSnapshots = (rule: AnyProperty): AnyProperty => ({
  ...rule,
  cause: [lastEntryInSnapshot, rule.cause].flat(),
});

function withSnapshots(...more: AnyProperty[]): AnyProperty[] {
  const earlier = [...rulesC, ...more];
  const kept = { ...earlierRules, conventions: raft.electionKept().conventions };
  return [
    ...rulesD,
    ...inherited({
      kept,
      from: 'parts A to C',
      notes: '06-raft-replication',
      properties: earlier.filter((rule) => !keepsId(rule)),
      goalOf: snapshots.logCompacted,
    }),
    ...raft.electionRulesKept(followers.entriesStored, { kept, aboutLogs: raft.logRules.map(knowingSnapshots) }),
    ...earlier.filter(keepsId),
  ];
}

interface PartScenario {
  readonly id: string;
  readonly title: string;
  /** Either a rule that the script's `expect` instructions check, or a property whose goal the run must reach. */
  readonly ownRule: Rule | AnyProperty;
  /** More properties whose goals it must reach. */
  readonly properties?: readonly AnyProperty[];
  readonly world: PlannedWorld;
  readonly script: Script;
}

/** One rule may be several properties, each with a goal of its own. */
const isFormOf = (one: AnyProperty, other: AnyProperty): boolean =>
  one.id === other.id && ('goal' in one && one.goal) === ('goal' in other && other.goal);

/** The test builders for one part, whose scenarios check these rules. Lab 07 uses them too. */
export function part(id: string, rules: readonly AnyProperty[], roles = protocol) {
  const { scenario, storm, sweep, modelCheck } = testsOf(id, roles);
  return {
    storm,
    sweep,
    modelCheck,
    /** Besides its own rules, the scenario checks all safety properties so far. */
    scenario({ properties = [], ...test }: PartScenario) {
      const { ownRule, world } = test;
      const own = 'kind' in ownRule && ownRule.kind === 'always' ? [ownRule, ...properties] : properties;
      const others = rules.filter((rule) => !own.some((it) => isFormOf(it, rule))).map(unscored);
      return scenario({
        ...test,
        properties: [...own, ...others],
        // The final crashes are needed because a running cluster never falls silent.
        script: [test.script, wait(1), world.plan.nodes.map(({ id }) => crash(id))],
      });
    },
  };
}

/**
 * For scenarios about linearizability, which end at the first wrong answer. The others check it at the end, so that a
 * rule that names the mistake is reported first.
 */
export const linearizable = linearizableStore('answers');
export const linearizableInTheEnd = linearizableStore('end');

export const partA = part('A', [...electionRules, ...rulesA]);
export const partB = part('B', [...electionRules, ...rulesB]);
export const partC = part('C', [...electionRules, ...rulesC, linearizableInTheEnd, replies.readConfirmed]);
export const partD = part('D', withSnapshots(linearizableInTheEnd, replies.readConfirmed));

const backlog = unscored(backlogCleared);
const ofClients = [linearizableStore('doubling'), replies.readConfirmed, appliedInTheEnd, clientsAnswered, backlog];
const ofImpatient = [linearizableInTheEnd, replies.readConfirmed, appliedInTheEnd, backlog];
const ofOneLeader = [linearizableInTheEnd, replies.readConfirmed, eachRequestAnswered, followerRepaired, backlog];
const latency = unscored(commandsNotDeferred);
// Played leaders and stored logs have commands that no client in the run asked for, so there is no complete history.
const ofPeers = [replies.readConfirmed, appliedInTheEnd, clientsAnswered, peersRepaired, backlog];
const deadlines = [repairGoesOn, repairedInTime, answeredInTime, appliedInTime].map(unscored);
const ofLoad = [replies.readConfirmed, eachRequestAnswered, followerRepaired, latency, backlog, ...deadlines];

/** For a storm in which not every design reaches the goals of these rules. */
const except = (rules: readonly AnyProperty[], ...unreached: AnyProperty[]): AnyProperty[] =>
  rules.map((rule) => (unreached.includes(rule) ? unscored(rule) : rule));

export const stormRules = {
  A: [...electionRules, appliedInTheEnd, ...rulesA],
  B: [...electionRules, ...rulesB, appliedInTheEnd, backlog],
  C: [...electionRules, ...rulesC, ...ofClients],
  D: withSnapshots(...ofClients),
  /** For storms in which s1 is the only judged server. */
  peersA: except([...electionRules, ...rulesA, appliedInTheEnd], safety.stateMachineSafety),
  peersB: [...electionRules, ...rulesB, appliedInTheEnd, peersRepaired, backlog],
  peersC: [...electionRules, ...rulesC, ...ofPeers],
  peersD: withSnapshots(...ofPeers),
  /** For sweeps in which the test plays the peers of s1, and the network never heals. */
  scriptedA: [...electionRules, ...rulesA],
  scriptedB: [...electionRules, ...rulesB],
  scriptedD: withSnapshots(replies.readConfirmed),
  /** For storms with one stable leader, short round trips and a load that never rests. */
  loadC: [...electionRules, ...rulesC, ...ofLoad],
  // Few of these runs restart a server that has a snapshot.
  loadD: except(withSnapshots(...ofLoad), snapshots.snapshotDurable),
  /** For storms in which one stable leader receives all requests. */
  leaderC: [...electionRules, ...rulesC, ...ofOneLeader, latency],
  // As in `loadD`, few servers restart with a snapshot.
  leaderD: except(withSnapshots(...ofOneLeader, latency), snapshots.snapshotDurable),
  /** For storms whose clients may give up before they have a reply. */
  impatientC: [...electionRules, ...rulesC, ...ofImpatient],
  impatientD: withSnapshots(...ofImpatient),
  /** For storms with fast disks. */
  reignC: [...electionRules, ...rulesC, ...ofClients, latency],
  reignD: withSnapshots(...ofClients, latency),
};

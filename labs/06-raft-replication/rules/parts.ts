/** Who takes part, which rules each part holds, and the words for its tests. */
import {
  type AnyProperty,
  inherited,
  inPassing,
  type NodePlan,
  type Protocol,
  type RequestPlan,
  type Rule,
  record,
  roleOf,
  type Step,
  steps,
  Type,
  testsOf,
} from '#course';
import * as raft from '#lab/raft';
import * as commits from './commits.ts';
import * as followers from './followers.ts';
import { commandsNotPutOff } from './latency.ts';
import * as leaders from './leaders.ts';
import { linearizableStore } from './linearizable.ts';
import { appliedInTheEnd, clientsAnswered, eachRequestAnswered, followerRepaired } from './progress.ts';
import * as replies from './replies.ts';
import * as safety from './safety.ts';
import * as snapshots from './snapshots.ts';

export const protocol: Protocol = {
  id: 'raft-replication',
  message: raft.ReplicationMessage,
  roles: {
    server: roleOf('Server', {
      request: raft.ClientRequest,
      output: raft.ReplicationOutput,
      status: raft.ReplicationStatus,
    }),
    played: roleOf('Scripted', { request: record({ to: Type.String(), message: raft.ReplicationMessage }) }),
  },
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
  commits.appliedInOrder,
  safety.logMatching,
  safety.leaderCompleteness,
  safety.stateMachineSafety,
];
const rulesB = [...rulesA, commits.durableBeforeReply, commits.durableBeforeCommit, followers.conflictHints];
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
];

const electionRules = raft.electionRulesKept(followers.entriesStored);

/** What breaks only with snapshots costs only bonus points. */
export const earlierRules: Rule = {
  id: 'earlier-rules-kept',
  rule: 'All earlier rules still hold with snapshots.',
  source: 'Raft §7',
  cause: 'Some code still reads an entry that is discarded, or a follower that needs one is sent no snapshot.',
  lecture: 'earlier-rules',
};

const withSnapshots = (...more: AnyProperty[]): AnyProperty[] => [
  ...rulesD,
  inherited({
    ...earlierRules,
    from: 'parts A to C',
    notes: '06-raft-replication',
    properties: [...rulesC, ...more],
    goalOf: snapshots.logCompacted,
  }),
  { ...electionRules, ...earlierRules },
];

interface Script {
  readonly id: string;
  readonly title: string;
  /** The script `expect`s something of it, or it is a property whose goal the run must reach. */
  readonly about: Rule | AnyProperty;
  /** More properties whose goals it must reach. */
  readonly also?: readonly AnyProperty[];
  readonly nodes: readonly NodePlan[];
  /** What a message takes, ms. Default: `DELAY`. */
  readonly delay?: number;
  /** Requests that come at fixed times, while the script waits. */
  readonly requests?: readonly RequestPlan[];
  readonly script: readonly Step[];
}

/** One rule may be several properties, each with a goal of its own. */
const isFormOf = (one: AnyProperty, other: AnyProperty): boolean =>
  one.id === other.id && ('goal' in one && one.goal) === ('goal' in other && other.goal);

/** The words for the tests of one part, whose scenarios hold these rules. Lab 07 uses them too. */
export function part(id: string, rules: readonly AnyProperty[], roles = protocol) {
  const { scenario, storm, exploration } = testsOf(id, roles);
  return {
    storm,
    exploration,
    /** Links keep the order of messages, and lose none, unless the script says so. It holds all safety rules so far. */
    scenario({ about, also = [], nodes, delay = raft.DELAY, requests = [], script, ...test }: Script) {
      const own = 'kind' in about && about.kind === 'always' ? [about, ...also] : also;
      const others = rules.filter((rule) => !own.some((it) => isFormOf(it, rule))).map(inPassing);
      const ids = nodes.map((node) => node.id);
      return scenario({
        ...test,
        ownRule: about,
        properties: [...own, ...others],
        world: raft.calm(nodes, 100_000, { requests, network: { delay, fifo: true } }),
        // Arrivals at played servers would only fill the report; and a cluster falls silent only when it is down.
        script: [
          steps.hold({ to: ids.filter((it) => !raft.isJudged(it)) }),
          ...script,
          steps.wait(1),
          ...ids.map(steps.crash),
        ],
      });
    },
  };
}

/** For scripts: one that is about it ends at the first wrong answer. In the others, a rule that names the mistake speaks first. */
export const linearizable = linearizableStore('answers');
export const linearizableInTheEnd = linearizableStore('end');

export const partA = part('A', [electionRules, ...rulesA]);
export const partB = part('B', [electionRules, ...rulesB]);
export const partC = part('C', [electionRules, ...rulesC, linearizableInTheEnd, replies.readConfirmed]);
export const partD = part('D', withSnapshots(linearizableInTheEnd, replies.readConfirmed));

const ofClients = [linearizableStore('doubling'), replies.readConfirmed, appliedInTheEnd, clientsAnswered];
const ofOneLeader = [linearizableInTheEnd, replies.readConfirmed, eachRequestAnswered, followerRepaired];
const latency = inPassing(commandsNotPutOff);

export const stormRules = {
  A: [electionRules, ...rulesA, appliedInTheEnd],
  B: [electionRules, ...rulesB, appliedInTheEnd],
  C: [electionRules, ...rulesC, ...ofClients],
  D: withSnapshots(...ofClients),
  /** Where no judged server ever leads. */
  followerB: [electionRules, ...rulesB.filter((rule) => rule !== commits.durableBeforeCommit)],
  followerD: withSnapshots(),
  /** Where one leader gets all requests, and lasts. */
  leaderC: [electionRules, ...rulesC, ...ofOneLeader, latency],
  // Few of these runs restart a server that has a snapshot.
  leaderD: withSnapshots(...ofOneLeader, latency).map((rule) =>
    rule === snapshots.snapshotDurable ? inPassing(rule) : rule,
  ),
  /** Where disks are fast. */
  reignC: [electionRules, ...rulesC, ...ofClients, latency],
  reignD: withSnapshots(...ofClients, latency),
};

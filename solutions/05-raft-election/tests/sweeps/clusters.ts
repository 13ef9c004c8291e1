/** Clusters of the student's servers, under each lasting condition and with the times at the ends of their ranges. */
import {
  type Condition,
  conditions,
  disturbed,
  endsOf,
  type NodePlan,
  type PlannedWorld,
  repeated,
  type Test,
  typed,
} from '#course';
import * as raft from '#lab/05-raft-election';
import { optionRules } from '../storms/played.ts';
import { bothOptions } from './played.ts';

const { endsWhen } = typed<raft.RaftTypes>();

/** After the condition, the run goes on until a leader has lasted for a few heartbeats. All times are in ms. */
function world(
  nodes: readonly NodePlan[],
  timeoutMax: number,
  condition: Condition,
  from: number,
  to: number,
): PlannedWorld {
  const { plan } = raft.calm(nodes, to + raft.TIMEOUTS_MAX * timeoutMax, {
    healAt: to,
    endsWhen: endsWhen({ holds: raft.isSettled, for: timeoutMax }),
  });
  return { plan: disturbed(plan, condition.during(from, to)) };
}

/** s1 is the first to time out, and leads by the time that the last would. */
const TIMEOUTS = [200, 350, 500];
const LONGEST = Math.max(...TIMEOUTS);

const { timeoutMin, timeoutMax, heartbeat } = raft.promises;
const timesAt = (electionTimeoutMin: number, electionTimeoutMax: number, heartbeatInterval: number) => ({
  name: `timeouts of ${electionTimeoutMin} to ${electionTimeoutMax} ms, a heartbeat every ${heartbeatInterval} ms`,
  options: { electionTimeoutMin, electionTimeoutMax, heartbeatInterval },
});

const shortest = timesAt(timeoutMin.from, timeoutMax.from, heartbeat.from);
const longest = timesAt(timeoutMin.to, timeoutMax.to, heartbeat.to);

const outages = { times: [shortest, timesAt(timeoutMin.to, timeoutMax.to, heartbeat.from), longest], servers: [1, 2] };
const outageTitle = 'with the shortest and the longest times, the last server is down for dozens of timeouts';

function outage(servers: number, setup: raft.Setup & { readonly electionTimeoutMax: number }): PlannedWorld {
  const max = setup.electionTimeoutMax;
  const nodes = raft.cluster(...repeated(setup, { times: servers }));
  return world(nodes, max, conditions.down(`s${servers}`), max / 4, (raft.DRAWS + 2) * max);
}

export const clusterSweeps: readonly Test[] = [
  raft.partD.sweep({
    id: 'lasting-conditions',
    title: 'with preVote and checkQuorum, the leader s1 or its follower s2 is slow, cut off, paused or down',
    properties: [...optionRules, ...raft.earlierParts],
    dimensions: {
      condition: [
        ...['s1', 's2'].flatMap((node) => [
          conditions.slow(node, 120),
          conditions.silent(node, 'late'),
          conditions.cut({ from: node }),
          conditions.cut({ to: node }),
          conditions.paused(node),
          conditions.down(node),
        ]),
        conditions.cut({ from: 's1', to: 's2' }),
      ],
      'duration in ms': [100, LONGEST, 4 * LONGEST],
    },
    world({ condition, 'duration in ms': duration }) {
      const nodes = raft.cluster(...TIMEOUTS.map((ms) => ({ ...raft.timeout(ms), ...bothOptions })));
      return world(nodes, LONGEST, condition, LONGEST, LONGEST + duration);
    },
  }),

  raft.partB.sweep({
    id: 'idle-cluster',
    title: 'with the shortest and the longest times, nothing disturbs a cluster',
    properties: raft.earlierParts,
    dimensions: { times: [shortest, longest], servers: [2, 3, 5] },
    world({ times: { options }, servers }) {
      const max = options.electionTimeoutMax;
      return world(raft.cluster(...repeated(options, { times: servers })), max, conditions.idle, 0, 2 * max);
    },
  }),

  raft.partB.sweep({
    id: 'long-outage',
    title: outageTitle,
    properties: [raft.randomTimeouts, ...raft.earlierParts],
    dimensions: outages,
    world: ({ times, servers }) => outage(servers, times.options),
  }),

  raft.partD.sweep({
    id: 'long-outage-options',
    title: `${outageTitle}; with preVote and checkQuorum`,
    // Not `randomTimeouts`: the term never changes here, and a server may draw its timeout once for each term.
    properties: [...optionRules, ...raft.earlierParts],
    dimensions: { ...outages, entries: [0, ...endsOf(raft.promises.entries)] },
    world: ({ times, servers, entries }) =>
      outage(servers, { ...times.options, ...bothOptions, term: 1, log: repeated(1, { times: entries }) }),
  }),
];

/** How `lockstep cluster` runs this lab as real processes. `real/` has the Redis commands of each kind of node. */
import { allow, type Deployment, type NodeId, type OptionRanges } from '#course';
import type { ClusterStatus, SentinelStatus, ServerStatus } from '../messages.ts';
import { partA, partB, partC } from './protocol.ts';
import { serveClusterNode } from './real/cluster-node.ts';
import { MASTER_NAME, serveSentinel } from './real/sentinel.ts';
import { serveServer } from './real/server.ts';
import { type Summary, summarise, withSummaries } from './real/summary.ts';
import { promises } from './worlds/domain.ts';
import { cluster, sentinels, servers, shardsOf } from './worlds/nodes.ts';

const SENTINELS = 3;

/** A node is suspected after a second, which even a busy laptop rarely needs in order to answer. */
const period = 250;
const replication = { period, backlog: 150 };
const monitoring = { period, downAfter: 4 * period, failoverTimeout: 8 * period };

const ranges: OptionRanges = {
  period: allow.between(promises.period),
  backlog: allow.between({ from: 1, to: 100_000 }),
  minReplicas: allow.between({ from: 0, to: 4 }),
  maxLag: allow.times('period', promises.maxLag),
  quorum: allow.between({ from: 1, to: SENTINELS }),
  downAfter: allow.times('period', promises.downAfter),
  failoverTimeout: allow.times('period', promises.failoverTimeout),
  nodeTimeout: allow.times('period', promises.nodeTimeout),
};

const letters = (count: number): NodeId[] => [...'abcde'].slice(0, count);

const serverColumns = ({ master, offset, keys }: Summary<ServerStatus>) => ({
  role: master === null ? 'master' : 'replica',
  master,
  offset,
  keys,
});

const replicated: Deployment<Summary<ServerStatus>> = {
  parts: 'A',
  protocol: withSummaries(partA.protocol),
  nodes: (count) => servers(letters(count), replication),
  servers: { from: 1, to: 5 },
  options: ranges,
  columns: serverColumns,
  redis: {
    advice: 'You are the operator: fail over with REPLICAOF. --part B adds sentinels, and --part C runs a Cluster.',
    serve: serveServer,
    summarise,
    masterOf: ({ master }) => master,
  },
  example: 'a SET greeting hello',
};

const monitored: Deployment<Summary<ServerStatus> | SentinelStatus> = {
  parts: 'B',
  protocol: withSummaries(partB.protocol),
  nodes: (count) => [...servers(letters(count), replication), ...sentinels(SENTINELS, letters(count), monitoring)],
  servers: { from: 2, to: 5 },
  options: ranges,
  columns: (status) =>
    'sees' in status
      ? { role: 'sentinel', master: status.master, epoch: status.configEpoch, sees: status.sees }
      : serverColumns(status),
  redis: {
    advice: `Give a client library the ports of the sentinels, and the name "${MASTER_NAME}".`,
    // Only the roles of these nodes tell their statuses and options apart.
    serve: (node) => ('sentinels' in node.options ? serveSentinel(node as never) : serveServer(node as never, true)),
    summarise,
    masterOf: (status) => ('sees' in status ? undefined : status.master),
    experiment: {
      masterName: MASTER_NAME,
      sentinelRole: 'sentinel',
      downAfter: monitoring.downAfter,
      failoverTimeout: monitoring.failoverTimeout,
      rival: {
        name: 'Raft',
        lab: '06-raft-replication',
        options: {
          electionTimeoutMin: monitoring.downAfter,
          electionTimeoutMax: 1.5 * monitoring.downAfter,
          heartbeatInterval: period,
        },
      },
    },
  },
  example: 'kill master',
};

const sharded: Deployment<Summary<ClusterStatus>> = {
  parts: 'C',
  protocol: withSummaries(partC.protocol),
  // Each of the `count` shards has a master and a replica.
  nodes: (count) => cluster(shardsOf(Array(count).fill(2)), { ...replication, nodeTimeout: 4 * period }),
  servers: promises.shards,
  options: { ...ranges, minReplicas: allow.between({ from: 0, to: 1 }) },
  columns: (status) => ({ ...serverColumns(status), epoch: status.currentEpoch, failed: status.failed.join(' ') }),
  redis: {
    advice: 'Give a client library any of these ports, in its Cluster mode.',
    cliFlags: '-c',
    serve: serveClusterNode,
    summarise,
    masterOf: ({ master }) => master,
  },
  example: 'kill a1',
};

export const deployments = [replicated, monitored, sharded];

/** Runs a student's programs as subjects of the experiment. */
import type { NodeId } from '#contract';
import type { RedisExperiment } from '../../grading/course/redis-service.ts';
import type { Cluster } from '../cluster.ts';
import { openGateway } from '../gateway/gateway-process.ts';
import type { Failure } from '../node-process.ts';
import { callRedis } from '../redis/call.ts';
import { agreesOnMaster, isMonitored, replicates, sentinelClientOptions, waitUntil } from './sentinel-subject.ts';
import { NotWorking, type Subject } from './trial.ts';

/** A cluster that has not started yet, and how to tell the user that one of its nodes has failed. */
export interface LabCluster {
  readonly cluster: Cluster;
  readonly describe: (node: NodeId, failure: Failure) => string;
}

/** The same condition, but it throws a `NotWorking` once a node has failed. */
const unlessFailed =
  ({ cluster, describe }: LabCluster, holds: () => Promise<boolean>) =>
  async () => {
    const failure = cluster.firstFailure;
    if (failure !== undefined) throw new NotWorking(describe(failure.node, failure));
    return holds();
  };

const faultsOf = (cluster: Cluster, victim: NodeId): Pick<Subject, 'kill' | 'cutOff' | 'heal'> => ({
  kill: () => cluster.kill([victim]),
  cutOff: async () => cluster.partition([victim]),
  heal: async () => cluster.heal(),
});

export async function startLabRedis(lab: LabCluster, { masterName, sentinelRole }: RedisExperiment): Promise<Subject> {
  const { cluster } = lab;
  try {
    await cluster.start();
    const { nodes } = cluster.plan;
    const portOf = ({ id }: { readonly id: NodeId }) => cluster.redisPorts[id] ?? 0;
    const servers = nodes.filter(({ role }) => role !== sentinelRole);
    const sentinels = nodes.filter(({ role }) => role === sentinelRole);
    const ports = { name: masterName, servers: servers.map(portOf), sentinels: sentinels.map(portOf) };
    const isReady = unlessFailed(lab, async () => (await replicates(ports)) && isMonitored(ports));
    await waitUntil(isReady, 'WAIT never confirmed that a write had reached all replicas.');
    return {
      client: sentinelClientOptions(ports),
      hasWait: true,
      ...faultsOf(cluster, servers[0]?.id ?? ''),
      isSettled: unlessFailed(lab, () => agreesOnMaster(ports)),
      stop: () => cluster.stop(),
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** A store behind the gateway. It acknowledges only what a majority has, so WAIT would add nothing. */
export async function startLabStore(lab: LabCluster): Promise<Subject> {
  const { cluster } = lab;
  const gateway = await openGateway(cluster, 0);
  const stop = async () => {
    await gateway.close();
    await cluster.stop();
  };
  try {
    await cluster.start();
    const port = await gateway.listening;
    const isWritable = unlessFailed(lab, async () => (await callRedis(port, ['SET', 'ready', 'yes'])) === 'OK');
    await waitUntil(async () => (await isWritable()) && !!cluster.links.leader(), 'It never acknowledged a write.');
    return {
      client: { host: '127.0.0.1', port },
      hasWait: false,
      ...faultsOf(cluster, cluster.links.leader()?.id ?? ''),
      isSettled: isWritable,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

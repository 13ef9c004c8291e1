/**
 * Gives a server that has lost its log a new one: a copy of the leader's storage.
 *
 * An empty log would not do. The server may have voted, and may be one of the majority that holds a committed entry.
 * But if all other voters are in the leader's term, no vote of the lost server can still decide an election, and the
 * leader has every entry that it acknowledged and that matters (Raft §5.4). So the copy is a state in which a correct
 * follower could be. This needs no membership change, which only lab 07 has.
 */
import { existsSync, renameSync } from 'node:fs';
import type { NodeId } from '#contract';
import type { Replacement } from '../grading/course/deployment.ts';
import { UsageError } from '../grading/course/errors.ts';
import { describeFileError } from '../grading/loader/save.ts';
import type { Cluster } from './cluster.ts';
import { noMetadata, Wal } from './node/wal.ts';
import { type Donation, FRAME_MAX, positionIn } from './wire.ts';

/** How long to wait for an election, and then for the answers. */
const WAIT_MS = 5000;

/**
 * The nodes must be local and down. Resolves to the leader. An old log is kept under another name. Throws a
 * UsageError, and changes nothing, if replacing the nodes might be unsafe.
 */
export async function replaceLogs(cluster: Cluster, replacement: Replacement, nodes: readonly NodeId[]) {
  const { links } = cluster;
  const refuse = (why: string) => new UsageError(`${nodes.join(', ')} cannot be replaced now: ${why}`);
  await cluster.until(() => links.leader() !== undefined, WAIT_MS);
  const leader = links.leader();
  if (leader === undefined) throw refuse('there is no leader to copy from. Start the other servers first.');
  const voters = replacement.votersOf(leader.status, links.ids);
  const others = voters.filter((id) => !nodes.includes(id));
  if (others.length <= voters.length / 2)
    throw refuse('the other voters are not a majority, so they may lack an acknowledged write.');
  const reachable = () => links.ids.filter((id) => cluster.stateOf(id) === 'up');
  await cluster.until(() => others.every((id) => reachable().includes(id)), WAIT_MS);

  const logs: { node: NodeId; donations: ReadonlyMap<NodeId, Donation> }[] = [];
  for (const node of nodes) {
    const donations = await collect(cluster, reachable(), node, leader.id);
    if ([...donations.values()].some(({ isConnected }) => isConnected))
      throw refuse(`${node} is still running somewhere. Stop it first.`);
    for (const id of [...others, leader.id]) {
      const status = donations.get(id)?.status;
      if (status === undefined)
        throw refuse(
          `${id} does not answer. All other voters must be running, with at most ${FRAME_MAX >> 20} MiB of data.`,
        );
      if (replacement.termOf(status) !== leader.term)
        throw refuse(`${id} is not in the leader's term. End any partition, and try again.`);
    }
    logs.push({ node, donations });
  }
  if (!cluster.isRunning) throw refuse('the cluster has stopped.');
  for (const { node, donations } of logs) writeLog(cluster, node, donations);
  return leader.id;
}

async function collect(cluster: Cluster, donors: readonly NodeId[], replacing: NodeId, leader: NodeId) {
  const { links } = cluster;
  const donations = new Map<NodeId, Donation>();
  const onDonation = (node: NodeId, donation: Donation) => donations.set(node, donation);
  links.on('donation', onDonation);
  for (const id of donors) links.send(id, { replacing, wantsStorage: id === leader });
  await cluster.until(() => donations.size === donors.length, WAIT_MS);
  links.off('donation', onDonation);
  return donations;
}

/** The new log stands for every boot up to the last one that a peer remembers, so all peers accept it. */
function writeLog(cluster: Cluster, node: NodeId, donations: ReadonlyMap<NodeId, Donation>): void {
  const replaced = Math.max(...[...donations.values()].map(({ remembers }) => positionIn(remembers)?.nth ?? 0));
  const writes = [...donations.values()].flatMap((donation) => donation.writes);
  const path = cluster.logOf(node);
  try {
    let number = 1;
    while (existsSync(`${path}.old${number}`)) number++;
    if (existsSync(path)) renameSync(path, `${path}.old${number}`);
    new Wal(path, { node, owner: cluster.owner }, { ...noMetadata, replaced }, () => writes).close();
  } catch (error) {
    throw new UsageError(`${path} cannot be written: ${describeFileError(error)}.`);
  }
}

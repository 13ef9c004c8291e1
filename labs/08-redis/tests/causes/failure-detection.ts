/** Findings about a cluster node's suspicions and flags, and about the clients that it turns away. */
import { msBetween, type NodeId, received } from '#course';
import { list } from '../rules/common.ts';
import { type Finding, lastOfEach, type Run, refusal } from './run.ts';

/** Whether a node answered CLUSTERDOWN, although it was getting heartbeats and had flagged nobody. */
export function refusedDespiteHeartbeat(run: Run): boolean {
  const command = refusal(run, 'CLUSTERDOWN');
  if (!command || command.before?.failed?.length) return false;
  const { nodeTimeout = 0 } = run.viewOf(command.node)?.options ?? {};
  return received(run.bootUpTo(command), 'heartbeat').some((it) => msBetween(it, command) < nodeTimeout);
}

export function firstOwnerNamed(run: Run): Finding {
  const reply = run.second?.outputs.find((it) => it?.type === 'moved');
  if (reply?.type !== 'moved' || reply.node === run.second?.after?.slots?.[reply.slot]?.owner) return undefined;
  const isFirst = reply.node === run.viewOf(run.second?.node)?.options.slots?.[reply.slot]?.owner;
  return isFirst
    ? `${reply.node} is the owner in \`options.slots\`, which is only the table of the first boot.`
    : undefined;
}

export function earlySuspicion(run: Run): Finding {
  const nodeTimeout = run.viewOf(run.second?.node)?.options.nodeTimeout;
  if (nodeTimeout === undefined) return undefined;
  return `A suspicion needs nodeTimeout (${nodeTimeout} ms) without a heartbeat in this boot. The next one ends it.`;
}

/** The heartbeats that a node without a majority may have counted. */
export function invalidReports(run: Run, { suspect, reporters }: { suspect: NodeId; reporters: NodeId[] }): Finding {
  const { second } = run;
  if (!second) return undefined;
  const { nodeTimeout = 0, period = 0 } = run.viewOf(second.node)?.options ?? {};
  const heartbeats = received(run.bootUpTo(second), 'heartbeat').filter(({ from }) => !reporters.includes(from));
  let isAnyExpired = false;
  const flaws = lastOfEach(heartbeats.filter(({ message }) => message.suspects.includes(suspect))).map((it) => {
    const report = `${it.from}'s in #${it.n}`;
    const own = heartbeats.filter(({ from }) => from === it.from);
    const next = own.find(({ n }) => n > it.n);
    if (next) return `${report} was withdrawn in #${next.n}`;
    const age = msBetween(it, second);
    if (age >= 2 * nodeTimeout + period) {
      isAnyExpired = true;
      return `${report} is ${age} ms old`;
    }
    const asMaster = own.findLast(({ message }) => message.claim.owner === it.from);
    if (!asMaster?.message.suspects.includes(suspect)) return `${report} comes from a replica`;
    return `${it.from} was a master when it sent the one in #${asMaster.n}, but is a replica in #${it.n}`;
  });
  if (flaws.length === 0) return 'Check the count: only masters count, each of them once, and half is not a majority.';
  const limit = isAnyExpired ? ` Here nodeTimeout is ${nodeTimeout} ms.` : '';
  return `The other reports about ${suspect} must not count: ${list(flaws)}.${limit}`;
}

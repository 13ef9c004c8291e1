/** Findings about a server's role, position and data. */
import { received, sent, showName } from '#course';
import type { MessageOf, Position } from '../../messages.ts';
import { isAt, showPosition } from '../rules/common.ts';
import {
  type Finding,
  forgotten,
  type Handler,
  isPromotion,
  lastThird,
  ofNode,
  positionOf,
  type Run,
  reportsIn,
  since,
} from './run.ts';

const copiesIn = (handlers: readonly Handler[]) => received(handlers, 'stream', 'partialResync', 'fullResync');
const startOf = (copy: MessageOf<'stream' | 'partialResync' | 'fullResync'>): Position =>
  copy.type === 'stream' ? copy : copy.asked;

/** A replica has applied a message that was not meant for it. */
export function misapplied({ second }: Run): Finding {
  const [copy] = copiesIn(second ? [second] : []);
  if (!copy) return undefined;
  const { node, n, from, message, before } = copy;
  const applied = `In #${n}, ${node} applied a ${message.type}`;
  if (from !== before?.master) return `${applied} from ${from}, which is not its master.`;
  const start = startOf(message);
  if (isAt(start, positionOf(before))) return undefined;
  return `${applied} for a replica at ${showPosition(start)}, but it was at ${showPosition(positionOf(before))}.`;
}

export function snapshotMerged({ second }: Run): Finding {
  if (second?.message?.type !== 'fullResync' || !isAt(second.message, positionOf(second.after))) return undefined;
  const snapshot = new Map(second.message.data);
  const [key] = second.after?.data?.find(([it]) => !snapshot.has(it)) ?? [];
  if (key === undefined) return undefined;
  return `${second.node} kept ${showName(key)}, which the snapshot in #${second.n} lacks. It must replace all data.`;
}

export function idReused({ handlers, second }: Run): Finding {
  const { replId } = positionOf(second?.after);
  const holders = handlers.filter(({ after }) => after?.replId === replId);
  const offsetOf = ({ after }: Handler) => positionOf(after).offset;
  // A master that stores its data may keep its ID at a boot, and a promoted one may keep it until its first write.
  const reuse = holders.find((it, i) => {
    if (i === 0 || it.after?.master !== null) return false;
    if (it.isBoot) return holders.slice(0, i).some((other) => offsetOf(other) > offsetOf(it));
    const later = isPromotion(it) ? ofNode(holders.slice(i), it.node) : [];
    return later.some((other) => other.after?.master === null && offsetOf(other) > offsetOf(it));
  });
  if (!reuse || replId === null) return undefined;
  const began = `In #${reuse.n}, ${reuse.node} ${reuse.isBoot ? 'booted as' : 'became'} a master`;
  return `${began} with the ID ${showName(replId)}, which had been used before. A new history needs a new ID.`;
}

export function continuedWrongly(run: Run): Finding {
  const [resync] = sent(run.second ? [run.second] : [], 'partialResync');
  if (!resync) return undefined;
  const { by, message } = resync;
  const { node } = by;
  const { asked } = message;
  const boot = run.bootUpTo(by);
  const promotion = boot.findLast(isPromotion);
  const branch = positionOf(promotion?.before);
  if (promotion && asked.replId === branch.replId && asked.offset > branch.offset)
    return `${node} was promoted at ${showPosition(branch)}, in #${promotion.n}. The histories differ after that.`;
  if (promotion && asked.replId !== message.replId && asked.replId !== branch.replId)
    return `That position is neither in ${node}'s history nor in the one that it had before its promotion.`;
  const load = received(boot, 'fullResync').findLast((it) => !isAt(positionOf(it.before), positionOf(it.after)));
  if (!load || load.message.offset <= asked.offset) return undefined;
  return (
    `${node} loaded a snapshot at offset ${load.message.offset}, in #${load.n}. The entries that it had before ` +
    'that need not lead up to the snapshot, so it cannot continue from an earlier offset.'
  );
}

export function roleForgotten(run: Run): Finding {
  const { first, second } = run;
  if (!second?.isBoot || first?.message?.type !== 'replicaOf') return undefined;
  // A repeated order needs no write.
  const order = received(run.handlersOf(first.node), 'replicaOf').findLast(
    (it) => it.before?.master !== it.after?.master,
  );
  return forgotten(run, order, first.message.master === null ? 'its role (null is a value too)' : 'its role');
}

/** Follows a report to the master, and the answer back. */
export function stuckReplica(run: Run): Finding {
  const replica = run.viewOf(run.wait?.nodes[0]);
  const master = replica?.status?.master;
  if (!replica || !master) return undefined;
  const { node } = replica;
  const recent = lastThird(run);
  // A replica is right to ignore a stream that is empty or does not fit.
  const isAnswered = copiesIn(ofNode(recent, node)).some(
    ({ from, message, before }) =>
      from === master &&
      (message.type !== 'stream' || (message.entries.length > 0 && isAt(message, positionOf(before)))),
  );
  if (isAnswered) return undefined;
  const report = reportsIn(ofNode(recent, master)).findLast(({ from }) => from === node);
  if (!report) {
    const last = sent(run.handlersOf(node), 'psync', 'ack').findLast(({ to }) => to === master)?.by;
    if (last && recent.includes(last)) return undefined;
    return `${node} has sent no psync or ack to ${master} ${since(last)}.`;
  }
  const answer = sent(run.handlersOf(master), 'stream', 'partialResync', 'fullResync').findLast(
    (it) => it.to === node,
  )?.by;
  if (answer && recent.includes(answer)) return undefined;
  return (
    `${master} learns from the ${report.message.type} in #${report.n} where ${node} is, but has sent ${node} no ` +
    `entries and no snapshot ${since(answer)}.`
  );
}

export function needlessSnapshot(run: Run): Finding {
  const [snapshot] = sent(run.second ? [run.second] : [], 'fullResync');
  if (!snapshot) return undefined;
  const { by, message } = snapshot;
  const { node } = by;
  const promotion = run.bootUpTo(by).findLast(isPromotion);
  if (promotion && message.asked.replId !== message.replId)
    return (
      `That position is from before ${node}'s promotion in #${promotion.n}. To continue from it, ${node} needs its ` +
      'previous ID, the offset of its promotion, and the backlog that it kept as a replica.'
    );
  if (message.offset - message.asked.offset !== run.viewOf(node)?.options.backlog) return undefined;
  return 'The replica needs exactly the whole backlog, so a bound may be off by one.';
}

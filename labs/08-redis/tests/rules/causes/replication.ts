/** Part A's findings. */
import { showName } from '#course';
import type { MessageOf, Position } from '../../../messages.ts';
import { isAt, showPosition } from '../common.ts';
import {
  at,
  bootUpTo,
  type Finding,
  forgotten,
  isBoot,
  isPromotion,
  lastOfEach,
  lately,
  msBetween,
  positionOf,
  type Ran,
  type Run,
  received,
  sent,
  since,
  viewOf,
} from './common.ts';

const reportsIn = (handlers: readonly Ran[]) => received(handlers, 'psync', 'ack');
const copiesIn = (handlers: readonly Ran[]) => received(handlers, 'stream', 'partialResync', 'fullResync');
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
  if (second?.message?.type !== 'fullResync') return undefined;
  const snapshot = new Map(second.message.data);
  const [key] = second.after?.data?.find(([it]) => !snapshot.has(it)) ?? [];
  if (key === undefined) return undefined;
  return `${second.node} kept ${showName(key)}, which the snapshot in #${second.n} lacks. It must replace all data.`;
}

export function idReused({ handlers, second }: Run): Finding {
  const { replId } = positionOf(second?.after);
  const holders = handlers.filter(({ after }) => after?.replId === replId);
  const offsetOf = ({ after }: Ran) => positionOf(after).offset;
  // A master that stores its data may keep its ID at a boot, and a promoted one may keep it until its first write.
  const reuse = holders.find((it, i) => {
    if (i === 0 || it.after?.master !== null) return false;
    if (isBoot(it)) return holders.slice(0, i).some((other) => offsetOf(other) > offsetOf(it));
    const later = isPromotion(it) ? at(holders.slice(i), it.node) : [];
    return later.some((other) => other.after?.master === null && offsetOf(other) > offsetOf(it));
  });
  if (!reuse || replId === null) return undefined;
  const began = `In #${reuse.n}, ${reuse.node} ${isBoot(reuse) ? 'booted as' : 'became'} a master`;
  return `${began} with the ID ${showName(replId)}, which had been used before. A new history needs a new ID.`;
}

export function continuedWrongly(run: Run): Finding {
  const [resync] = sent(run.second ? [run.second] : [], 'partialResync');
  if (!resync) return undefined;
  const { node, message } = resync;
  const { asked } = message;
  const boot = bootUpTo(run, resync);
  const promotion = boot.findLast(isPromotion);
  const branch = positionOf(promotion?.before);
  if (promotion && asked.replId === branch.replId && asked.offset > branch.offset)
    return `${node} was promoted at ${showPosition(branch)}, in #${promotion.n}. The histories differ after that.`;
  if (asked.replId !== message.replId && asked.replId !== branch.replId)
    return `That is neither ${node}'s history nor the one from which it was promoted, so it calls for a snapshot.`;
  const load = received(boot, 'fullResync').findLast((it) => !isAt(positionOf(it.before), positionOf(it.after)));
  if (!load || load.message.offset <= asked.offset) return undefined;
  return (
    `${node} loaded a snapshot at offset ${load.message.offset}, in #${load.n}. The entries that it had before ` +
    'that need not lead up to the snapshot, so it cannot continue from an earlier offset.'
  );
}

export function roleForgotten(run: Run): Finding {
  const { handlers, first, second } = run;
  if (!isBoot(second) || first?.message?.type !== 'replicaOf') return undefined;
  // A repeated order needs no write.
  const order = received(at(handlers, first.node), 'replicaOf').findLast(
    (it) => it.before?.master !== it.after?.master,
  );
  return forgotten(run, order, first.message.master === null ? 'its role (null is a value too)' : 'its role');
}

/** Follows a report to the master, and the answer back. */
export function stuckReplica(run: Run): Finding {
  const replica = viewOf(run, run.wait?.nodes[0]);
  const master = replica?.status?.master;
  if (!replica || !master) return undefined;
  const { node } = replica;
  const recent = lately(run);
  const copy = copiesIn(at(recent, node)).findLast(({ from }) => from === master);
  if (copy) {
    if (!isAt(positionOf(copy.before), positionOf(copy.after))) return undefined;
    const { n, message, before } = copy;
    const stayed = `${node} received a ${message.type} in #${n}, but stayed where it was`;
    return isAt(startOf(message), positionOf(before))
      ? `${stayed}, although the message fits its position.`
      : `${stayed}. The message is for a replica at ${showPosition(startOf(message))}.`;
  }
  const report = reportsIn(at(recent, master)).findLast(({ from }) => from === node);
  if (!report) {
    const last = sent(at(run.handlers, node), 'psync', 'ack').findLast(({ to }) => to === master);
    if (recent.some(({ n }) => n === last?.n)) return undefined;
    return `${node} has sent no psync or ack to ${master} ${since(last)}.`;
  }
  const answer = sent(at(run.handlers, master), 'stream', 'partialResync', 'fullResync').findLast(
    (it) => it.to === node,
  );
  if (answer && answer.n >= report.n) return undefined;
  return (
    `${master} learns from the ${report.message.type} in #${report.n} where ${node} is, but has sent it no entries ` +
    `and no snapshot ${since(answer)}.`
  );
}

export function needlessSnapshot(run: Run): Finding {
  const [snapshot] = sent(run.second ? [run.second] : [], 'fullResync');
  if (!snapshot) return undefined;
  const { node, message } = snapshot;
  const promotion = bootUpTo(run, snapshot).findLast(isPromotion);
  if (promotion && message.asked.replId !== message.replId)
    return (
      `That position is from before ${node}'s promotion in #${promotion.n}. To continue from it, ${node} needs its ` +
      'previous ID, the offset of its promotion, and the backlog that it kept as a replica.'
    );
  if (message.offset - message.asked.offset !== viewOf(run, node)?.options.backlog) return undefined;
  return 'The replica needs exactly the whole backlog, so a bound may be off by one.';
}

/** `first` is the client's write. */
export function overcounted(run: Run): Finding {
  const { first, second } = run;
  if (first?.request?.type !== 'set' || !second) return undefined;
  const write = positionOf(first.after);
  const reports = reportsIn(bootUpTo(run, second));
  const isFarEnough = ({ message }: (typeof reports)[number]) => message.offset >= write.offset;
  const foreign = reports.findLast((it) => isFarEnough(it) && it.message.replId !== write.replId);
  const wrote = `The write in #${first.n} is at ${showPosition(write)}`;
  if (foreign)
    return (
      `${wrote}. In #${foreign.n}, ${foreign.from} reported ${showPosition(foreign.message)}, and an offset in ` +
      'another history must not count.'
    );
  return reports.some(isFarEnough)
    ? `${wrote}. Only a replica that has reported at least that offset counts, and it counts once.`
    : `${wrote}, and no report had reached that offset. Check which offset is kept for the client, ` +
        `and how it is compared.`;
}

/** Follows the write of the last `wait` to each replica, and the report back. */
export function unconfirmed(run: Run): Finding {
  const { handlers, nodes } = run;
  const wait = handlers.findLast(({ request }) => request?.type === 'wait');
  const client = wait?.request?.type === 'wait' && wait.request.client;
  const write = wait && bootUpTo(run, wait).findLast(({ request: it }) => it?.type === 'set' && it.client === client);
  if (!write) return undefined;
  const master = write.node;
  const { replId, offset } = positionOf(write.after);
  const hasIt = (position: Position) => position.replId === replId && position.offset >= offset;
  const reports = reportsIn(at(handlers, master)).filter(({ message }) => hasIt(message));
  const replicas = nodes.filter((it) => it.isUp && it.status?.master === master).map(({ node }) => node);
  const silent = replicas.find((node) => !reports.some(({ from }) => from === node));
  if (silent === undefined) {
    const last = reports.findLast((it) => reports.find(({ from }) => from === it.from) === it);
    return last && `Every replica had reported the write to ${master} by #${last.n}, so look at how it counts reports.`;
  }
  const copied = at(handlers, silent).find(({ after }) => hasIt(positionOf(after)));
  if (copied)
    return sent([copied], 'ack', 'psync').length > 0
      ? undefined
      : `${silent} copied the write in #${copied.n}, but sent no ack in that handler.`;
  if (!sent([write], 'stream').some(({ to }) => to === silent))
    return `${master} accepted the write in #${write.n}, but sent no stream to ${silent} in that handler.`;
  return `${master} streamed the write in #${write.n}, but ${silent} never reached offset ${offset} of that history.`;
}

/** `first` is the handler in which the wait got enough replicas. */
export function enoughUnnoticed({ first }: Run): Finding {
  if (first?.request?.type === 'wait') return `It already had enough replicas when it arrived, in #${first.n}.`;
  if (first?.message?.type !== 'psync') return undefined;
  return `The deciding report was the psync in #${first.n}. A psync counts just as an ack does.`;
}

/** Whether the master's latest write came from another client than the `wait` in `first`. */
export function otherClientWrote(run: Run): boolean {
  const wait = run.first?.request;
  const write = run.first && bootUpTo(run, run.first).findLast(({ request }) => request?.type === 'set')?.request;
  return wait?.type === 'wait' && write?.type === 'set' && write.client !== wait.client;
}

export function staleReport(run: Run): Finding {
  const { second } = run;
  if (!second) return undefined;
  const { maxLag = 0 } = viewOf(run, second.node)?.options ?? {};
  const stale = lastOfEach(reportsIn(bootUpTo(run, second))).find((it) => msBetween(it, second) > maxLag);
  return (
    stale &&
    `The last report from ${stale.from}, in #${stale.n}, was ${msBetween(stale, second)} ms old. ` +
      `A report counts only ` +
      `for maxLag, which is ${maxLag} ms.`
  );
}

/** Part A's findings. */
import { mentions, type NodeId, showName } from '#course';
import type { MessageOf, Position } from '../../messages.ts';
import { isAt, showPosition } from '../rules/common.ts';
import {
  at,
  bootUpTo,
  type Finding,
  forgotten,
  isAmong,
  isBoot,
  isPromotion,
  lastOfEach,
  lately,
  msBetween,
  positionOf,
  type Ran,
  type Run,
  received,
  refusal,
  sent,
  since,
  viewOf,
} from './run.ts';

const reportsIn = (handlers: readonly Ran[]) => received(handlers, 'psync', 'ack');
const copiesIn = (handlers: readonly Ran[]) => received(handlers, 'stream', 'partialResync', 'fullResync');
const startOf = (copy: MessageOf<'stream' | 'partialResync' | 'fullResync'>): Position =>
  copy.type === 'stream' ? copy : copy.asked;

const isWrite = ({ request, outputs }: Ran) => request?.type === 'set' && outputs.some((it) => it?.type === 'ok');

/** The last write that the client of this `wait` had made before it. */
function awaitedWrite(run: Run, wait: Ran): Ran | undefined {
  const clientOf = ({ request }: Ran) => request && 'client' in request && request.client;
  return bootUpTo(run, wait).findLast((it) => isWrite(it) && clientOf(it) === clientOf(wait));
}

/** A master answered NOREPLICAS, although a replica had recently reported its ID. */
export function refusedDespiteReport(run: Run): Finding {
  const command = refusal(run, 'NOREPLICAS');
  if (!command) return undefined;
  const { maxLag = 0 } = viewOf(run, command.node)?.options ?? {};
  const report = reportsIn(bootUpTo(run, command)).findLast(
    (it) => it.message.replId === command.after?.replId && msBetween(it, command) < maxLag,
  );
  if (!report) return undefined;
  return (
    `The ${report.message.type} from ${report.from} in #${report.n} was ${msBetween(report, command)} ms old, and ` +
    `maxLag is ${maxLag} ms. Check the count for minReplicas: such a replica counts however far behind it is, and ` +
    'exactly minReplicas of them are enough.'
  );
}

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
  // A replica is right to ignore a stream that is empty or does not fit.
  const copy = copiesIn(at(recent, node)).findLast(
    ({ from, message, before }) =>
      from === master &&
      (message.type !== 'stream' || (message.entries.length > 0 && isAt(message, positionOf(before)))),
  );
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
    if (isAmong(recent, last)) return undefined;
    return `${node} has sent no psync or ack to ${master} ${since(last)}.`;
  }
  const answer = sent(at(run.handlers, master), 'stream', 'partialResync', 'fullResync').findLast(
    (it) => it.to === node,
  );
  if (isAmong(recent, answer)) return undefined;
  return (
    `${master} learns from the ${report.message.type} in #${report.n} where ${node} is, but has sent ${node} no ` +
    `entries and no snapshot ${since(answer)}.`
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
  const boot = bootUpTo(run, second);
  const farEnough = reportsIn(boot).filter(({ message }) => message.offset >= write.offset);
  const last = farEnough.at(-1);
  const wrote = `The write in #${first.n} is at ${showPosition(write)}`;
  if (!last)
    return `${wrote}, and no report had reached that offset. Check which offset the wait needs, and the comparison.`;
  const demotion = boot.find(({ n, after }) => n > first.n && after?.master !== null);
  if (demotion && demotion.n < last.n)
    return (
      `The demotion in #${demotion.n} did not end the wait. It should have, for example with UNBLOCKED, because ` +
      `later reports, such as the one in #${last.n}, do not count.`
    );
  const hasWrite = (node: NodeId) => farEnough.some((it) => it.from === node && it.message.replId === write.replId);
  const foreign = farEnough.findLast(({ from }) => !hasWrite(from));
  if (!foreign) return `${wrote}. Only a replica that has reported at least that offset counts, and it counts once.`;
  const promotion = bootUpTo(run, first).findLast(isPromotion);
  const flaw =
    promotion && foreign.n < promotion.n
      ? `a report from before the promotion in #${promotion.n}`
      : 'an offset in another history';
  const report = `In #${foreign.n}, ${foreign.from} reported ${showPosition(foreign.message)}`;
  return `${wrote}. ${report}. Check that it does not count ${flaw}.`;
}

/** Follows the write of the last `wait` to each replica, and the report back. */
export function unconfirmed(run: Run): Finding {
  const { handlers, nodes } = run;
  const wait = handlers.findLast(({ request }) => request?.type === 'wait');
  const write = wait && awaitedWrite(run, wait);
  if (wait?.request?.type !== 'wait' || !write) return undefined;
  const { id, replicas: wanted, timeout } = wait.request;
  const master = write.node;
  const answer = at(handlers, master).find(({ outputs }) => outputs.some((it) => it && 'id' in it && it.id === id));
  if (answer && msBetween(wait, answer) < timeout)
    return `${master} gave another answer in #${answer.n}, before the timeout.`;
  const { replId, offset } = positionOf(write.after);
  const hasIt = (position: Position) => position.replId === replId && position.offset >= offset;
  const reports = reportsIn(at(handlers, master)).filter(({ message }) => hasIt(message));
  const firstReports = reports.filter((it) => reports.find(({ from }) => from === it.from) === it);
  const deciding = firstReports[wanted - 1];
  if (deciding)
    return answer && answer.n < deciding.n
      ? undefined
      : `By #${deciding.n}, enough replicas had reported the write, so look at how ${master} counts reports.`;
  const replicas = nodes.filter((it) => it.isUp && it.status?.master === master).map(({ node }) => node);
  const silent = replicas.find((node) => !reports.some(({ from }) => from === node));
  if (silent === undefined) return undefined;
  const copied = at(handlers, silent).find(({ after }) => hasIt(positionOf(after)));
  if (copied)
    return sent([copied], 'ack', 'psync').length > 0
      ? undefined
      : `In #${copied.n}, ${silent} copied the write, but sent no ack.`;
  const streamed = sent([write], 'stream').some(({ to }) => to === silent) ? 'and streamed it' : 'but sent no stream';
  return `In #${write.n}, ${master} accepted the write ${streamed} to ${silent}, which still does not have it.`;
}

/** `first` is the handler in which the wait got enough replicas, unless a pause has restarted the deadline. */
export function enoughUnnoticed({ first, events }: Run): Finding {
  if (events.some((it) => it.kind === 'pause' && it.node === first?.node)) return undefined;
  if (first?.request?.type === 'wait') return `The wait already had enough replicas when it arrived, in #${first.n}.`;
  if (first?.message?.type !== 'psync') return undefined;
  return `The deciding report was the psync in #${first.n}. A psync counts just as an ack does.`;
}

/** `first` is the `wait`, and `second` its answer. */
export function laterWriteAwaited(run: Run): Finding {
  const { first, second } = run;
  if (!first || !second) return undefined;
  const boot = bootUpTo(run, second);
  const latest = boot.findLast(isWrite);
  if (!latest || latest === awaitedWrite(run, first)) return undefined;
  const { replId, offset } = positionOf(latest.after);
  const behind = lastOfEach(reportsIn(boot)).find(({ message: it }) => it.replId === replId && it.offset < offset);
  if (!behind) return undefined;
  return (
    `${behind.from} had not reported the write in #${latest.n}. If the wait needs that write, it asks too much: ` +
    'only the last write that its own client made before it matters.'
  );
}

/** Whether the timeout of another wait may have been running together with that of the `wait` in `first`. */
export function waitsOverlap({ handlers, first }: Run): boolean {
  return at(handlers, first?.node).some(
    (it) => first && it !== first && it.request?.type === 'wait' && msBetween(it, first) <= it.request.timeout,
  );
}

export function staleReport(run: Run): Finding {
  const { second, because } = run;
  if (!second) return undefined;
  const { maxLag = 0 } = viewOf(run, second.node)?.options ?? {};
  const [, recent = ''] = because.split('other than');
  const stale = lastOfEach(reportsIn(bootUpTo(run, second))).find(({ from }) => !mentions(recent, from));
  if (!stale) return undefined;
  return (
    `The last report from ${stale.from}, in #${stale.n}, was ${msBetween(stale, second)} ms old. ` +
    `A report counts only for maxLag, which is ${maxLag} ms.`
  );
}

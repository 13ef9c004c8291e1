/** Findings about what a server tells its clients: refused writes, and the answers to WAIT. */
import { msBetween, type NodeId, sent } from '#course';
import type { Position } from '../../messages.ts';
import { showPosition } from '../rules/common.ts';
import {
  type Finding,
  type Handler,
  isPromotion,
  lastOfEach,
  positionOf,
  type Run,
  refusal,
  reportsIn,
} from './run.ts';

const isWrite = ({ request, outputs }: Handler) => request?.type === 'set' && outputs.some((it) => it?.type === 'ok');

/** The last write that the client of this `wait` had made before it. */
function awaitedWrite(run: Run, wait: Handler): Handler | undefined {
  const clientOf = ({ request }: Handler) => request && 'client' in request && request.client;
  return run.bootUpTo(wait).findLast((it) => isWrite(it) && clientOf(it) === clientOf(wait));
}

/** A master answered NOREPLICAS, although a replica had recently reported its ID. */
export function refusedDespiteReport(run: Run): Finding {
  const command = refusal(run, 'NOREPLICAS');
  if (!command) return undefined;
  const { maxLag = 0 } = run.viewOf(command.node)?.options ?? {};
  const report = reportsIn(run.bootUpTo(command)).findLast(
    (it) => it.message.replId === command.after?.replId && msBetween(it, command) < maxLag,
  );
  if (!report) return undefined;
  return (
    `The ${report.message.type} from ${report.from} in #${report.n} was ${msBetween(report, command)} ms old, and ` +
    `maxLag is ${maxLag} ms. Check the count for minReplicas: such a replica counts however far behind it is, and ` +
    'exactly minReplicas of them are enough.'
  );
}

/** `first` is the client's write. */
export function overcounted(run: Run): Finding {
  const { first, second } = run;
  if (first?.request?.type !== 'set' || !second) return undefined;
  const write = positionOf(first.after);
  const boot = run.bootUpTo(second);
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
  const promotion = run.bootUpTo(first).findLast(isPromotion);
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
  const answer = run.handlersOf(master).find(({ outputs }) => outputs.some((it) => it && 'id' in it && it.id === id));
  if (answer && msBetween(wait, answer) < timeout) return undefined;
  const { replId, offset } = positionOf(write.after);
  const hasIt = (position: Position) => position.replId === replId && position.offset >= offset;
  const reports = reportsIn(run.handlersOf(master)).filter(({ message }) => hasIt(message));
  if (new Set(reports.map(({ from }) => from)).size >= wanted) return undefined;
  const replicas = nodes.filter((it) => it.isUp && it.status?.master === master).map(({ node }) => node);
  const silent = replicas.find((node) => !reports.some(({ from }) => from === node));
  if (silent === undefined) return undefined;
  const copied = run.handlersOf(silent).find(({ after }) => hasIt(positionOf(after)));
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
  const boot = run.bootUpTo(second);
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
export function waitsOverlap(run: Run): boolean {
  const { first } = run;
  return run
    .handlersOf(first?.node)
    .some((it) => first && it !== first && it.request?.type === 'wait' && msBetween(it, first) <= it.request.timeout);
}

export function staleReport(run: Run, { heard }: { heard: readonly NodeId[] }): Finding {
  const { second } = run;
  if (!second) return undefined;
  const { maxLag = 0 } = run.viewOf(second.node)?.options ?? {};
  const stale = lastOfEach(reportsIn(run.bootUpTo(second))).find(({ from }) => !heard.includes(from));
  if (!stale) return undefined;
  return (
    `The last report from ${stale.from}, in #${stale.n}, was ${msBetween(stale, second)} ms old. ` +
    `A report counts only for maxLag, which is ${maxLag} ms.`
  );
}

/** Findings about a slot that moves. */
import { type NodeId, received, sent, showName } from '#course';
import { isAt, showPosition, valueIn } from '../rules/common.ts';
import { slotOf } from '../worlds/nodes.ts';
import {
  type Finding,
  type Handler,
  isPromotion,
  lastThird,
  mastersIn,
  ofNode,
  positionOf,
  type Run,
  shardOf,
  since,
} from './run.ts';

export function overwritten({ second }: Run): Finding {
  if (second?.message?.type !== 'restore') return undefined;
  const { key, value } = second.message;
  const [before, after] = [second.before, second.after].map((status) => valueIn(status?.data ?? [], key));
  if (before === null || before === value || after !== value) return undefined;
  return `${second.node} already had ${showName(key)}, and the restore in #${second.n} overwrote it.`;
}

/** `first` is the `setSlot` that asked for the mark. The master may add it later, but before `second`. */
export function markNotAnEntry({ first, second }: Run): Finding {
  if (first?.request?.type !== 'setSlot' || first.after?.master !== null) return undefined;
  if ((second ?? first).after?.offset !== first.before?.offset) return undefined;
  return `The setSlot in #${first.n} did not raise ${first.node}'s offset. A mark must be an entry in the history.`;
}

/** What the master knew about the replica that lags. */
export function announcedEarly(run: Run, details: { node: NodeId; lagging: NodeId }): Finding {
  if (details.lagging === details.node) return undefined;
  const { second } = run;
  const lagging = run.viewOf(details.lagging);
  if (!second || !lagging || second.after?.master !== null || second.after.failed?.includes(lagging.node))
    return undefined;
  const position = positionOf(second.after);
  const boot = run.bootUpTo(second);
  const report = received(boot, 'ack', 'psync').findLast(({ from }) => from === lagging.node);
  if (isAt(positionOf(lagging.status), position) || (report && isAt(report.message, position))) return undefined;
  const knew = report
    ? `${lagging.node}'s last report, in #${report.n}, was of ${showPosition(report.message)}`
    : `it had no report from ${lagging.node}`;
  const promotion = boot.findLast(isPromotion);
  const inherited =
    promotion?.after?.offset === position.offset
      ? ` It has added no entry since its promotion in #${promotion.n}. Check whether it waits for the steps from ` +
        `before that, and whether it counts ${lagging.node} among the replicas to wait for.`
      : '';
  return `${second.node} did not wait: it was at ${showPosition(position)}, and ${knew}.${inherited}`;
}

/** Why a master may be unable to go on, as far as the run has not ruled that out. */
function obstacles(run: Run, node: NodeId, slot: number): string {
  const own = run.handlersOf(node);
  const progress = sent(own, 'restore', 'restored', 'handOver').map(({ by }) => by);
  const ids = own.flatMap(({ request }) => (request?.type === 'setSlot' && request.slot === slot ? request.id : []));
  const oks = own.filter(({ outputs }) => outputs.some((it) => it?.type === 'ok' && ids.includes(it.id)));
  const isStuckSince = (handler: Handler) => ![...progress, ...oks].some(({ n }) => n > handler.n);
  const promotion = own.findLast(isPromotion);
  const down = shardOf(run, node).find((it) => !run.viewOf(it)?.isUp);
  const flag = own.find(({ after }) => down && after?.failed?.includes(down));
  const checks = [
    promotion && isStuckSince(promotion) && `had the mark when it was promoted in #${promotion.n}`,
    flag && isStuckSince(flag) && `does not wait for ${down}, which it has flagged FAIL`,
  ].filter(Boolean);
  return checks.length === 0 ? '' : ` Check that ${node} ${checks.join(', and that it ')}.`;
}

/** Finds the stage at which the move stops. */
export function stuckMove(run: Run, { slot }: { slot: number }): Finding {
  const [source, target] = ['migrating', 'importing'].map((state) => {
    const asked = run.handlers.find(
      ({ request: it }) => it?.type === 'setSlot' && it.slot === slot && it.state === state,
    );
    return mastersIn(run).find(({ node }) => shardOf(run, asked?.node).includes(node));
  });
  const slots = source?.status?.slots;
  if (!source || !target || slots?.[slot]?.owner !== source.node) return undefined;
  const isInSlot = (key: string) => slotOf(key, slots.length) === slot;
  const offers = sent(run.handlersOf(source.node), 'restore', 'handOver').filter(({ message: it }) =>
    it.type === 'restore' ? isInSlot(it.key) : it.slot === slot,
  );
  const recent = lastThird(run);
  const last = offers.at(-1);
  if (!last || !recent.includes(last.by)) {
    const stopped = `${source.node} owns slot ${slot}, but has sent no restore or handOver for it ${since(last?.by)}.`;
    return stopped + obstacles(run, source.node, slot);
  }
  const { by, to, message } = last;
  const { n } = by;
  const sends = `${source.node} sends ${message.type} to ${to} in #${n}`;
  if (!offers.some((it) => it.by === by && it.to === target.node))
    return `${sends}, but the target's master is ${target.node}.`;
  if (message.type === 'handOver')
    return target.status?.slots?.[slot]?.owner === target.node
      ? undefined
      : `${source.node} keeps sending handOver, as in #${n}, but ${target.node} does not claim the slot.`;
  const answer = received(ofNode(recent, source.node), 'restored').find((it) => it.message.key === message.key);
  return answer ? undefined : `${sends}, but gets no \`restored\` for that key.${obstacles(run, target.node, slot)}`;
}

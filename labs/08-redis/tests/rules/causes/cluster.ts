/** The findings of parts C and D. */
import { mentions, type NodeId, showName } from '#course';
import { list, showPosition } from '../common.ts';
import { majorityOf, slotOf } from '../nodes.ts';
import {
  at,
  bootUpTo,
  type Finding,
  firstOrInterrupted,
  forgotten,
  isBoot,
  isPromotion,
  lastElection,
  lastOfEach,
  lately,
  msBetween,
  numberAfter,
  positionOf,
  type Run,
  received,
  sent,
  since,
  viewOf,
} from './common.ts';

const mastersIn = ({ nodes }: Run) => nodes.filter(({ isUp, status }) => isUp && status?.master === null);
const shardOf = (run: Run, node: NodeId | undefined) =>
  viewOf(run, node)?.options.shards?.find((it) => it.some((member) => member === node)) ?? [];

export function firstOwnerNamed(run: Run): Finding {
  const reply = run.second?.outputs.find((it) => it?.type === 'moved');
  if (reply?.type !== 'moved' || reply.node === run.second?.after?.slots?.[reply.slot]?.owner) return undefined;
  const isFirst = reply.node === viewOf(run, run.second?.node)?.options.slots?.[reply.slot]?.owner;
  return isFirst
    ? `${reply.node} is the owner in \`options.slots\`, which is only the table of the first boot.`
    : undefined;
}

/** The heartbeats that a node without a majority may have counted. */
export function invalidReports(run: Run): Finding {
  const { second, because } = run;
  const [, suspect = '', valid = ''] = /flagged (\w+) FAIL.* from (.*)/.exec(because) ?? [];
  if (!second) return undefined;
  const { nodeTimeout = 0 } = viewOf(run, second.node)?.options ?? {};
  const heartbeats = received(bootUpTo(run, second), 'heartbeat').filter(({ from }) => !mentions(valid, from));
  const flaws = lastOfEach(heartbeats.filter(({ message }) => message.suspects.includes(suspect))).map((it) => {
    const report = `${it.from}'s in #${it.n}`;
    const next = heartbeats.find(({ from, n }) => from === it.from && n > it.n);
    if (next) return `${report} was withdrawn in #${next.n}`;
    const age = msBetween(it, second);
    return age > 2 * nodeTimeout ? `${report} is ${age} ms old` : `${report} comes from a replica`;
  });
  if (flaws.length === 0) return 'Check the count: only masters count, each of them once, and half is not a majority.';
  return `The other reports about ${suspect} do not count: ${flaws.join(', and ')}.`;
}

export function rowReplaced(run: Run): Finding {
  const { second } = run;
  if (!second || isBoot(second)) return forgotten(run, firstOrInterrupted(run), 'the table');
  const { n, message, before } = second;
  if (!message || !('claim' in message)) return undefined;
  const slot = numberAfter('slot', run);
  const { epoch, slots } = message.claim;
  const old = before?.slots?.[slot]?.epoch ?? 0;
  if (!slots.includes(slot)) return `The claim in #${n} does not list slot ${slot}, so it must leave that row alone.`;
  if (epoch > old) return undefined;
  return (
    `The epoch of the claim in #${n} is ` +
    `${epoch === old ? 'only equal to' : 'lower than'} that of slot ${slot}'s row.`
  );
}

/** `first` is the handler in which its master was flagged. */
export function oldTimer(run: Run): Finding {
  const { first, second } = run;
  if (!first || second?.timer === undefined) return undefined;
  const setter = bootUpTo(run, second).findLast(
    ({ n, event }) => n < second.n && event.effects.some((it) => it.kind === 'set-timer' && it.name === second.timer),
  );
  // A design that checks the time in every period also stands on a timer from before the flag.
  const isPeriodic = sent([second], 'heartbeat').length > 0;
  if (!setter || isPeriodic || setter.after?.master === second.before?.master) return undefined;
  return `The timer that made it stand was set in #${setter.n}, before ${second.before?.master} became its master.`;
}

export function collisionStays(run: Run): Finding {
  const [one, other] = run.wait?.nodes ?? [];
  const recent = lately(run);
  const ownEpoch = (node: NodeId | undefined, status: (typeof recent)[number]['after']) =>
    status?.slots?.find(({ owner }) => owner === node)?.epoch;
  const [a, b] = [one, other].map((node) =>
    at(recent, node).findLast(({ before, after }) => ownEpoch(node, before) !== ownEpoch(node, after)),
  );
  if (a && b) return `Both take a new epoch, ${one} in #${a.n} and ${other} in #${b.n}. Only one of the two may do so.`;
  const heartbeat = received(at(recent, one), 'heartbeat').findLast(({ from }) => from === other);
  if (a || b || !heartbeat) return undefined;
  return `${one} still gets heartbeats from ${other}, as in #${heartbeat.n}, but neither of them takes a new epoch.`;
}

export function rivalClaims(run: Run): Finding {
  const [one, other] = (run.wait?.nodes ?? []).map((it) => viewOf(run, it)?.status?.slots?.[numberAfter('slot', run)]);
  if (!one || one.epoch !== other?.epoch) return undefined;
  return (
    `Both claims have epoch ${one.epoch}, so neither beats the other until ${one.owner} or ${other.owner} takes a ` +
    'new epoch.'
  );
}

function unflagged(run: Run, node: NodeId, dead: NodeId): Finding {
  const masters = mastersIn(run).flatMap((it) => (it.node === dead ? [] : it.node));
  const latest = masters.flatMap((it) => sent(at(lately(run), it), 'heartbeat').at(-1) ?? []);
  const trusting = latest.find(({ message }) => !message.suspects.includes(dead));
  const lacks = `${node} has not flagged ${dead} FAIL`;
  if (trusting)
    return `${lacks}, and ${trusting.node}'s heartbeat in #${trusting.n} does not even list it in \`suspects\`.`;
  return latest.length === 0 ? `${lacks}.` : `${lacks}, although ${list(latest.map((it) => it.node))} report it.`;
}

/** Finds the step at which the elections stop. */
export function stuckElection(run: Run): Finding {
  const replicas = (run.wait?.nodes ?? []).flatMap((it) => viewOf(run, it) ?? []).filter(({ isUp }) => isUp);
  const dead = replicas[0]?.status?.master;
  if (!replicas[0] || !dead || replicas.some(({ status }) => status?.master !== dead)) return undefined;
  // They may follow another master than the one that the test took away.
  if (viewOf(run, dead)?.isUp && !mentions(run.because, dead)) return undefined;
  const ready = replicas.filter(({ status }) => status?.failed?.includes(dead));
  if (!ready[0]) return unflagged(run, replicas[0].node, dead);
  const ids = ready.map(({ node }) => node);
  const election = lastElection(run, ids);
  if (!election) {
    const { node, status } = ready[0];
    if (status?.replId === null)
      return `${node} has no replication ID, so it may not stand. Why has it not synchronised?`;
    const last = sent(at(run.handlers, node), 'askFailover').at(-1);
    return `${node} has flagged ${dead} FAIL, but has sent no askFailover ${since(last)}.`;
  }
  const { node, n, epoch, voters, split } = election;
  if (voters.length >= majorityOf(ready[0].options.shards?.length ?? 0))
    return `${node} stood in #${n}, and got a majority from ${list(voters)}, but did not claim the slots.`;
  const others = mastersIn(run).filter((it) => it.node !== dead && !voters.includes(it.node));
  const unaware = others.find(({ status }) => !status?.failed?.includes(dead));
  if (unaware) return `${node} stood in #${n}, but ${unflagged(run, unaware.node, dead)}`;
  if (split) return split;
  const refusal = received(run.handlers, 'askFailover').findLast(
    (it) => it.message.epoch === epoch && others.some((other) => other.node === it.node),
  );
  if (!refusal) return `${node} stood in #${n}, but its askFailover did not reach a majority of the masters.`;
  return `${refusal.node} has flagged ${dead} FAIL, but gave ${node} no vote in #${refusal.n}. Look at its checks.`;
}

export function overwritten({ second }: Run): Finding {
  if (second?.message?.type !== 'restore') return undefined;
  const { key } = second.message;
  if (!second.before?.data?.some(([it]) => it === key)) return undefined;
  return `${second.node} already had ${showName(key)}, and the restore in #${second.n} overwrote it.`;
}

/** What the master knew about the node that lacks a step. */
export function announcedEarly(run: Run): Finding {
  const { second, because } = run;
  const lagging = viewOf(run, /while (\w+)/.exec(because)?.[1]);
  if (!second || !lagging || second.after?.master !== null || second.after.failed?.includes(lagging.node))
    return undefined;
  const { node, after } = second;
  if (lagging.node === node)
    return because.includes('the mark')
      ? 'A mark must be an entry in the history, and so raise the offset.'
      : undefined;
  if (lagging.status?.replId === after.replId && lagging.status?.offset === after.offset)
    return `${lagging.node} is at the same position as ${node}, so this step is not an entry that replicas apply.`;
  const boot = bootUpTo(run, second);
  const promotion = boot.findLast(isPromotion);
  const report = received(boot, 'ack', 'psync').findLast(({ from }) => from === lagging.node);
  const knew = report
    ? `${lagging.node}'s last report, in #${report.n}, was of ${showPosition(report.message)}`
    : `it had no report from ${lagging.node}`;
  const inherited = promotion ? ` After its promotion in #${promotion.n}, it must wait for the earlier steps too.` : '';
  return `${node} did not wait: it was at ${showPosition(positionOf(after))}, and ${knew}.${inherited}`;
}

/** Why a master may be unable to take its next step, as far as the run has not ruled that out. */
function obstacles(run: Run, node: NodeId, slot: number): string {
  const own = at(run.handlers, node);
  const steps = sent(own, 'restore', 'restored', 'handOver');
  const confirmed = own.filter(({ request }) => request?.type === 'setSlot' && request.slot === slot);
  const promotion = own.findLast(isPromotion);
  const hasMark = !promotion || [...steps, ...confirmed].some(({ n }) => n > promotion.n);
  const down = shardOf(run, node).find((it) => !viewOf(run, it)?.isUp);
  const crash = run.events.findLast((it) => it.kind === 'crash' && it.node === down);
  const flagged = own.find(({ n, after }) => crash && n > crash.n && after?.failed?.some((it) => it === down));
  const ids = confirmed.flatMap(({ request }) => (request?.type === 'setSlot' ? request.id : []));
  const oks = own.filter(({ outputs }) => outputs.some((it) => it?.type === 'ok' && ids.includes(it.id)));
  const mayWait = flagged && ![...steps, ...oks].some(({ n }) => n > flagged.n);
  const checks = [
    ...(hasMark ? [] : [`had the mark when it was promoted in #${promotion?.n}`]),
    ...(mayWait ? [`does not wait for ${down}, which it has flagged FAIL`] : []),
  ];
  return checks.length === 0 ? '' : ` Check that ${node} ${checks.join(', and that it ')}.`;
}

/** Finds the step at which the move stops. */
export function stuckMove(run: Run): Finding {
  const slot = numberAfter('slot', run);
  const [source, target] = ['migrating', 'importing'].map((state) => {
    const asked = run.handlers.find(
      ({ request: it }) => it?.type === 'setSlot' && it.slot === slot && it.state === state,
    );
    return mastersIn(run).find(({ node }) => shardOf(run, asked?.node).includes(node));
  });
  const slots = source?.status?.slots;
  if (!source || !target || slots?.[slot]?.owner !== source.node) return undefined;
  const isInSlot = (key: string) => slotOf(key, slots.length) === slot;
  const steps = sent(at(run.handlers, source.node), 'restore', 'handOver').filter(({ message: it }) =>
    it.type === 'restore' ? isInSlot(it.key) : it.slot === slot,
  );
  const recent = lately(run);
  const step = steps.at(-1);
  if (!step || !recent.some(({ n }) => n === step.n)) {
    const stopped = `${source.node} owns slot ${slot}, but has sent no restore or handOver for it ${since(step)}.`;
    return stopped + obstacles(run, source.node, slot);
  }
  const { n, to, message } = step;
  const sends = `${source.node} sends ${message.type} to ${to} in #${n}`;
  if (!steps.some((it) => it.n === n && it.to === target.node))
    return `${sends}, but the target's master is ${target.node}.`;
  if (message.type === 'handOver')
    return target.status?.slots?.[slot]?.owner === target.node
      ? undefined
      : `${source.node} keeps sending handOver, as in #${n}, but ${target.node} does not claim the slot.`;
  const answer = received(at(recent, source.node), 'restored').find((it) => it.message.key === message.key);
  if (!answer) return `${sends}, but gets no \`restored\` for that key.${obstacles(run, target.node, slot)}`;
  const isKept = source.status?.data?.some(([key]) => key === message.key);
  return isKept
    ? `${source.node} got \`restored\` in #${answer.n}, but still has ${showName(message.key)}.`
    : undefined;
}

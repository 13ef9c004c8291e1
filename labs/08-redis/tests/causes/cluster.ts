/** The findings of parts C and D. */
import { mentions, type NodeId, showName } from '#course';
import { isAt, list, showPosition, valueIn } from '../rules/common.ts';
import { majorityOf, slotOf } from '../worlds/nodes.ts';
import {
  at,
  bootUpTo,
  type Finding,
  firstOrInterrupted,
  forgotten,
  isAmong,
  isBoot,
  isPromotion,
  lastElection,
  lastOfEach,
  lately,
  msBetween,
  numberAfter,
  positionOf,
  type Ran,
  type Run,
  received,
  refusal,
  sent,
  since,
  viewOf,
} from './run.ts';

const mastersIn = ({ nodes }: Run) => nodes.filter(({ isUp, status }) => isUp && status?.master === null);
const shardOf = (run: Run, node: NodeId | undefined) =>
  viewOf(run, node)?.options.shards?.find((it) => it.some((member) => member === node)) ?? [];

/** Whether a node answered CLUSTERDOWN, although it was getting heartbeats and had flagged nobody. */
export function refusedDespiteHeartbeat(run: Run): boolean {
  const command = refusal(run, 'CLUSTERDOWN');
  if (!command || command.before?.failed?.length) return false;
  const { nodeTimeout = 0 } = viewOf(run, command.node)?.options ?? {};
  return received(bootUpTo(run, command), 'heartbeat').some((it) => msBetween(it, command) < nodeTimeout);
}

/** Whether the claim in the message of `second` is outdated only by its own owner's later claim. */
export function hasSameOwner({ second }: Run): boolean {
  if (second?.message?.type !== 'heartbeat') return false;
  const { owner, slots } = second.message.claim;
  return slots.every((slot) => second.before?.slots?.[slot]?.owner === owner);
}

export function firstOwnerNamed(run: Run): Finding {
  const reply = run.second?.outputs.find((it) => it?.type === 'moved');
  if (reply?.type !== 'moved' || reply.node === run.second?.after?.slots?.[reply.slot]?.owner) return undefined;
  const isFirst = reply.node === viewOf(run, run.second?.node)?.options.slots?.[reply.slot]?.owner;
  return isFirst
    ? `${reply.node} is the owner in \`options.slots\`, which is only the table of the first boot.`
    : undefined;
}

export function earlySuspicion(run: Run): Finding {
  const nodeTimeout = viewOf(run, run.second?.node)?.options.nodeTimeout;
  if (nodeTimeout === undefined) return undefined;
  return `A suspicion needs nodeTimeout (${nodeTimeout} ms) without a heartbeat in this boot. The next one ends it.`;
}

/** The heartbeats that a node without a majority may have counted. */
export function invalidReports(run: Run): Finding {
  const { second, because } = run;
  const [, suspect = '', valid = ''] = /flagged (\w+) FAIL.* masters, (.*)/.exec(because) ?? [];
  if (!second) return undefined;
  const { nodeTimeout = 0, period = 0 } = viewOf(run, second.node)?.options ?? {};
  const heartbeats = received(bootUpTo(run, second), 'heartbeat').filter(({ from }) => !mentions(valid, from));
  const flaws = lastOfEach(heartbeats.filter(({ message }) => message.suspects.includes(suspect))).map((it) => {
    const report = `${it.from}'s in #${it.n}`;
    const own = heartbeats.filter(({ from }) => from === it.from);
    const next = own.find(({ n }) => n > it.n);
    if (next) return `${report} was withdrawn in #${next.n}`;
    const age = msBetween(it, second);
    if (age >= 2 * nodeTimeout + period) return `${report} is ${age} ms old`;
    const asMaster = own.findLast(({ message }) => message.claim.owner === it.from);
    if (!asMaster?.message.suspects.includes(suspect)) return `${report} comes from a replica`;
    return `${it.from} was a master when it sent the one in #${asMaster.n}, but is a replica in #${it.n}`;
  });
  if (flaws.length === 0) return 'Check the count: only masters count, each of them once, and half is not a majority.';
  const limit = flaws.some((it) => it.endsWith('ms old')) ? ` Here nodeTimeout is ${nodeTimeout} ms.` : '';
  return `The other reports about ${suspect} must not count: ${list(flaws)}.${limit}`;
}

export function rowReplaced(run: Run): Finding {
  const { second } = run;
  if (!second || isBoot(second)) return forgotten(run, firstOrInterrupted(run), 'the table');
  const { n, message, before, after } = second;
  if (!message || !('claim' in message)) return undefined;
  const slot = numberAfter('slot', run);
  const { owner, epoch, slots } = message.claim;
  const row = after?.slots?.[slot];
  if (row?.owner !== owner && row?.epoch !== epoch) return undefined;
  if (!slots.includes(slot)) return `The claim in #${n} does not list slot ${slot}, so that row must stay as it is.`;
  const old = before?.slots?.[slot]?.epoch ?? 0;
  if (epoch > old) return undefined;
  return `The claim in #${n} has epoch ${epoch}, which is not higher than the ${old} that slot ${slot} already had.`;
}

/** The heartbeat that gave a replica its rank. `first` is the handler in which it flagged its master. */
export function replicaAhead(run: Run): Finding {
  const { first } = run;
  if (!first?.after) return undefined;
  const { master, offset = 0, failed } = first.after;
  const siblings = shardOf(run, first.node).filter((it) => !failed?.includes(it));
  const ahead = lastOfEach(received(bootUpTo(run, first), 'heartbeat')).find(
    ({ from, message }) => siblings.includes(from) && message.claim.owner === master && message.offset > offset,
  );
  if (!ahead) return undefined;
  return (
    `${ahead.from}'s heartbeat in #${ahead.n} shows offset ${ahead.message.offset}, and ${first.node} was at ` +
    `${offset}. Check how it computes its rank, and that the wait starts with the flag in #${first.n}.`
  );
}

export function collisionStays(run: Run): Finding {
  const [one, other] = run.wait?.nodes ?? [];
  const recent = lately(run);
  const ownEpoch = (node: NodeId | undefined, status: Ran['after']) =>
    status?.slots?.find(({ owner }) => owner === node)?.epoch;
  const [a, b] = [one, other].map((node) =>
    at(recent, node).findLast(({ before, after }) => ownEpoch(node, before) !== ownEpoch(node, after)),
  );
  if (a && b) return `Both take a new epoch, ${one} in #${a.n} and ${other} in #${b.n}, and so they collide again.`;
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
  if (latest.length === 0) return `${lacks}.`;
  return `${lacks}, although the heartbeats of ${list(latest.map((it) => it.node))} list it in \`suspects\`.`;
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
    if (isAmong(lately(run), last)) return undefined;
    return `${node} has flagged ${dead} FAIL, but has sent no askFailover ${since(last)}.`;
  }
  const { node, n, epoch, voters, split } = election;
  if (voters.length >= majorityOf(ready[0].options.shards?.length ?? 0))
    return `${node} stood in #${n}, and got a majority from ${list(voters)}, but did not claim the slots.`;
  const others = mastersIn(run).filter((it) => it.node !== dead && !voters.includes(it.node));
  const unaware = others.find(({ status }) => !status?.failed?.includes(dead));
  if (unaware) return `${node} stood in #${n}, but ${unflagged(run, unaware.node, dead)}`;
  if (split) return split;
  const request = received(run.handlers, 'askFailover').findLast(
    (it) => it.from === node && it.message.epoch === epoch && others.some((other) => other.node === it.node),
  );
  if (!request) return `${node} stood in #${n}, but its askFailover did not reach a majority of the masters.`;
  if (!request.before?.failed?.includes(dead) || sent([request], 'vote').length > 0) return undefined;
  return (
    `${request.node} had flagged ${dead} FAIL, but gave ${node} no vote in #${request.n}. Compare that request with ` +
    'the conditions for a vote.'
  );
}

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

/** What the master knew about the replica that lacks a step. */
export function announcedEarly(run: Run): Finding {
  const { second, because } = run;
  const lagging = viewOf(run, /while (\w+)/.exec(because)?.[1]);
  if (!second || !lagging || second.after?.master !== null || second.after.failed?.includes(lagging.node))
    return undefined;
  const position = positionOf(second.after);
  const boot = bootUpTo(run, second);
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

/** Why a master may be unable to take its next step, as far as the run has not ruled that out. */
function obstacles(run: Run, node: NodeId, slot: number): string {
  const own = at(run.handlers, node);
  const steps = sent(own, 'restore', 'restored', 'handOver');
  const ids = own.flatMap(({ request }) => (request?.type === 'setSlot' && request.slot === slot ? request.id : []));
  const oks = own.filter(({ outputs }) => outputs.some((it) => it?.type === 'ok' && ids.includes(it.id)));
  const isStuckSince = (handler: Ran) => ![...steps, ...oks].some(({ n }) => n > handler.n);
  const promotion = own.findLast(isPromotion);
  const down = shardOf(run, node).find((it) => !viewOf(run, it)?.isUp);
  const flag = own.find(({ after }) => down && after?.failed?.includes(down));
  const checks = [
    promotion && isStuckSince(promotion) && `had the mark when it was promoted in #${promotion.n}`,
    flag && isStuckSince(flag) && `does not wait for ${down}, which it has flagged FAIL`,
  ].filter(Boolean);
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
  if (!step || !isAmong(recent, step)) {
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

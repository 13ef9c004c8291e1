/** Findings about the slot table, and about elections that stop. */
import { involves, type NodeId, received, sent, sentIn } from '#course';
import { list } from '../rules/common.ts';
import { majorityOf } from '../worlds/nodes.ts';
import { lastElection } from './elections.ts';
import {
  type Finding,
  firstOrInterrupted,
  forgotten,
  type Handler,
  lastOfEach,
  lastThird,
  mastersIn,
  ofNode,
  type Run,
  shardOf,
  since,
} from './run.ts';

/** Whether the claim in the message of `second` is outdated only by its own owner's later claim. */
export function hasSameOwner({ second }: Run): boolean {
  if (second?.message?.type !== 'heartbeat') return false;
  const { owner, slots } = second.message.claim;
  return slots.every((slot) => second.before?.slots?.[slot]?.owner === owner);
}

export function rowReplaced(run: Run, { slot }: { slot: number }): Finding {
  const { second } = run;
  if (!second || second.isBoot) return forgotten(run, firstOrInterrupted(run), 'the table');
  const { n, message, before, after } = second;
  if (!message || !('claim' in message)) return undefined;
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
  const ahead = lastOfEach(received(run.bootUpTo(first), 'heartbeat')).find(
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
  const recent = lastThird(run);
  const ownEpoch = (node: NodeId | undefined, status: Handler['after']) =>
    status?.slots?.find(({ owner }) => owner === node)?.epoch;
  const [a, b] = [one, other].map((node) =>
    ofNode(recent, node).findLast(({ before, after }) => ownEpoch(node, before) !== ownEpoch(node, after)),
  );
  return a && b && `Both take a new epoch, ${one} in #${a.n} and ${other} in #${b.n}, and so they collide again.`;
}

export function rivalClaims(run: Run, { slot }: { slot: number }): Finding {
  const [one, other] = (run.wait?.nodes ?? []).map((it) => run.viewOf(it)?.status?.slots?.[slot]);
  if (!one || one.epoch !== other?.epoch) return undefined;
  return (
    `Both claims have epoch ${one.epoch}, so neither beats the other until ${one.owner} or ${other.owner} takes a ` +
    'new epoch.'
  );
}

function unflagged(run: Run, node: NodeId, dead: NodeId): Finding {
  const masters = mastersIn(run).flatMap((it) => (it.node === dead ? [] : it.node));
  const latest = masters.flatMap((it) => sent(ofNode(lastThird(run), it), 'heartbeat').at(-1) ?? []);
  const trusting = latest.find(({ message }) => !message.suspects.includes(dead));
  const lacks = `${node} has not flagged ${dead} FAIL`;
  if (trusting)
    return `${lacks}, and ${trusting.by.node}'s heartbeat in #${trusting.by.n} does not even list it in \`suspects\`.`;
  if (latest.length === 0) return `${lacks}.`;
  return `${lacks}, although the heartbeats of ${list(latest.map(({ by }) => by.node))} list it in \`suspects\`.`;
}

/** Finds the stage at which the elections stop. */
export function stuckElection(run: Run): Finding {
  const replicas = (run.wait?.nodes ?? []).flatMap((it) => run.viewOf(it) ?? []).filter(({ isUp }) => isUp);
  const dead = replicas[0]?.status?.master;
  if (!replicas[0] || !dead || replicas.some(({ status }) => status?.master !== dead)) return undefined;
  // They may follow another master than the one that the test took away.
  if (run.viewOf(dead)?.isUp && !involves(run.violation, dead)) return undefined;
  const ready = replicas.filter(({ status }) => status?.failed?.includes(dead));
  if (!ready[0]) return unflagged(run, replicas[0].node, dead);
  const ids = ready.map(({ node }) => node);
  const election = lastElection(run, ids);
  if (!election) {
    const { node, status } = ready[0];
    if (status?.replId === null)
      return `${node} has no replication ID, so it may not stand. Why has it not synchronised?`;
    const last = sent(run.handlersOf(node), 'askFailover').at(-1)?.by;
    if (last && lastThird(run).includes(last)) return undefined;
    return `${node} has flagged ${dead} FAIL, but has sent no askFailover ${since(last)}.`;
  }
  const { node, n, epoch, voters, split } = election;
  if (voters.length >= majorityOf(ready[0].options.shards?.length ?? 0)) return undefined;
  const others = mastersIn(run).filter((it) => it.node !== dead && !voters.includes(it.node));
  const unaware = others.find(({ status }) => !status?.failed?.includes(dead));
  if (unaware) return `${node} stood in #${n}, but ${unflagged(run, unaware.node, dead)}`;
  if (split) return split;
  const request = received(run.handlers, 'askFailover').findLast(
    (it) => it.from === node && it.message.epoch === epoch && others.some((other) => other.node === it.node),
  );
  if (!request?.before?.failed?.includes(dead) || sentIn(request, 'vote')) return undefined;
  return (
    `${request.node} had flagged ${dead} FAIL, but gave ${node} no vote in #${request.n}. Compare that request with ` +
    'the conditions for a vote.'
  );
}

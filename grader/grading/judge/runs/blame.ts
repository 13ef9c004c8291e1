/** Decides which nodes a violation blames. It never blames one that runs none of the student's code. */
import type { NodeId } from '#contract';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { eventOf, type HandlerEvent, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Evidence } from '../../../engine/trace/violation.ts';
import type { ViolationData } from '../../../engine/trace/violation-data.ts';
import { ourPeers } from '../../course/liberties.ts';
import type { Manifest } from '../../course/manifest.ts';
import type { Protocol } from '../../course/suite.ts';

/**
 * The nodes that run none of the student's code: those that the test plays, given services, and the solution's. A
 * stand-in counts as the solution's node, because the test is not about it, and because a saved run must replay to the
 * same counterexample in every copy of the course.
 */
export function blamelessNodes(
  plans: readonly NodePlan[],
  protocol: Protocol,
  { given = [] }: Pick<Manifest, 'given'>,
): NodeId[] {
  const services = plans.filter(({ role }) => {
    const { file = '', hosts, hostedFields } = protocol.roles[role] ?? {};
    return given.includes(file) && hosts === undefined && hostedFields === undefined;
  });
  return [...new Set([...ourPeers(plans, protocol), ...services.map(({ id }) => id)])];
}

/**
 * The nodes that the rule blames, and then their peers, if it asks for those or has named only `blameless` nodes.
 * `located`: the violation with the nodes that it is about. `isWait`: whether it is an `Overdue`.
 */
export function blamedNodes(
  evidence: Evidence,
  located: ViolationData,
  isWait: boolean,
  events: readonly TraceEvent[],
  blameless: readonly NodeId[],
): NodeId[] {
  const named = evidence.blames ?? located.nodes;
  const own = named.filter((node) => !blameless.includes(node));
  if (named.length === 0 || (own.length > 0 && !evidence.blamesPeers)) return own;
  const handlers = events.filter((it) => it.kind === 'handler');
  const due = isWait ? located.absent?.due : undefined;
  if (due !== undefined) {
    const meanwhile = handlers.filter(({ n }) => due.from <= n && n <= due.to);
    return [...new Set([...own, ...peersOf(named, meanwhile, blameless)])];
  }
  const cited = [...evidence.facts, located.subject?.ref ?? []].flat().map(eventOf);
  return [...new Set([...own, ...cited.flatMap((n) => senderBehind(n, handlers, blameless) ?? [])])];
}

/** The student's nodes that exchange messages with these, directly or through blameless nodes. Lost messages count. */
function peersOf(nodes: readonly NodeId[], handlers: readonly HandlerEvent[], blameless: readonly NodeId[]): NodeId[] {
  const links = handlers.flatMap(({ node, cause, effects }) => [
    ...(cause.kind === 'deliver' ? [[cause.from, node]] : []),
    ...effects.flatMap((it) => (it.kind === 'send' ? [[node, it.to]] : [])),
  ]);
  const reached = new Set(nodes);
  // This loop also visits the nodes that it adds.
  for (const node of reached) {
    if (!nodes.includes(node) && !blameless.includes(node)) continue;
    for (const peer of links.filter((link) => link.includes(node)).flat()) reached.add(peer);
  }
  return [...reached].filter((node) => !blameless.includes(node));
}

/** The student's node whose message has caused event `n`, directly or through blameless nodes. */
function senderBehind(n: number, handlers: readonly HandlerEvent[], blameless: readonly NodeId[]): NodeId | undefined {
  const cause = handlers.find((it) => it.n === n)?.cause;
  if (cause?.kind !== 'deliver') return undefined;
  return blameless.includes(cause.from) ? senderBehind(eventOf(cause.sent), handlers, blameless) : cause.from;
}

/**
 * Decides which nodes a violation blames. The node at fault is always among them, and a node that runs none of the
 * student's code never is. If a rule cannot tell which node is at fault, the likeliest come first.
 */
import type { NodeId } from '#contract';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { eventOf, type HandlerEvent, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Evidence } from '../../../engine/trace/violation.ts';
import type { ViolationData } from '../../../engine/trace/violation-data.ts';
import { ourPeers } from '../../course/liberties.ts';
import type { Manifest } from '../../course/manifest.ts';
import type { Protocol, Rule } from '../../course/suite.ts';

/**
 * The nodes that run the student's code: all but those that the test plays, given services, and the solution's. A
 * stand-in counts as the solution's node, because the test is not about it, and because a saved run must replay to the
 * same counterexample in every copy of the course.
 */
export function studentNodes(
  plans: readonly NodePlan[],
  protocol: Protocol,
  { given = [] }: Pick<Manifest, 'given'>,
): NodeId[] {
  const peers = ourPeers(plans, protocol);
  const isService = ({ role }: NodePlan) => {
    const { file = '', hosts, hostedFields } = protocol.roles[role] ?? {};
    return given.includes(file) && hosts === undefined && hostedFields === undefined;
  };
  const isOurs = ({ id, role }: NodePlan) => peers.includes(id) || protocol.roles[role]?.isPlayed;
  return plans.filter((plan) => !isOurs(plan) && !isService(plan)).map(({ id }) => id);
}

/**
 * Whether a node can violate the rule only through its own fault. A guarantee, a result or a cost is the work of the
 * whole system, so it may show at a correct node. An exception has no rule.
 */
export const isLocal = (rule: Pick<Rule, 'class' | 'isGuarantee'> | null): boolean =>
  rule === null || (!rule.isGuarantee && (rule.class === 'safety' || rule.class === 'convention'));

interface BlameContext {
  readonly events: readonly TraceEvent[];
  readonly students: readonly NodeId[];
  readonly isLocal: boolean;
  /** Whether the violation is an `Overdue`. A node that is stuck may only be waiting for another. */
  readonly isWait: boolean;
}

/**
 * The nodes that the rule names. Unless one of them must be at fault, their peers follow, and then all other nodes: one
 * may have failed to send anything. `located`: the violation with the nodes that it is about.
 */
export function blamedNodes(evidence: Evidence, located: ViolationData, context: BlameContext): NodeId[] {
  const { events, students, isLocal, isWait } = context;
  const named = evidence.blames ?? located.nodes;
  const own = named.filter((node) => students.includes(node));
  if (isLocal && !isWait && own.length > 0) return [...new Set(own)];
  const handlers = events.filter((it) => it.kind === 'handler');
  const due = isWait ? located.absent?.due : undefined;
  if (due !== undefined) {
    const meanwhile = handlers.filter(({ n }) => due.from <= n && n <= due.to);
    return [...new Set([...own, ...peersOf(named, meanwhile, students), ...students])];
  }
  const cited = [...evidence.facts, located.subject?.ref ?? []].flat().map(eventOf);
  return [...new Set([...own, ...cited.flatMap((n) => senderBehind(n, handlers, students) ?? []), ...students])];
}

/** The student's nodes that exchange messages with these, directly or through our nodes. Lost messages count. */
function peersOf(nodes: readonly NodeId[], handlers: readonly HandlerEvent[], students: readonly NodeId[]): NodeId[] {
  const links = handlers.flatMap(({ node, cause, effects }) => [
    ...(cause.kind === 'deliver' ? [[cause.from, node]] : []),
    ...effects.flatMap((it) => (it.kind === 'send' ? [[node, it.to]] : [])),
  ]);
  const reached = new Set(nodes);
  // This loop also visits the nodes that it adds.
  for (const node of reached) {
    if (!nodes.includes(node) && students.includes(node)) continue;
    for (const peer of links.filter((link) => link.includes(node)).flat()) reached.add(peer);
  }
  return [...reached].filter((node) => students.includes(node));
}

/** The student's node whose message has caused event `n`, directly or through our nodes. */
function senderBehind(n: number, handlers: readonly HandlerEvent[], students: readonly NodeId[]): NodeId | undefined {
  const cause = handlers.find((it) => it.n === n)?.cause;
  if (cause?.kind !== 'deliver') return undefined;
  return students.includes(cause.from) ? cause.from : senderBehind(eventOf(cause.sent), handlers, students);
}

/** Prepares a run for the likely causes that examine it. */
import type { Json, NodeId } from '#contract';
import type { FailingRun, RanHandler } from '../../../engine/checkers/failing-run.ts';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { RunState } from '../../../engine/simulator/run-state.ts';
import { eventOf, type HandlerEvent, sentOf } from '../../../engine/trace/events.ts';

interface Parts extends Pick<FailingRun, 'violation' | 'events' | 'wait'> {
  readonly plans: readonly NodePlan[];
  /** The numbers of the events of the facts. */
  readonly cited: readonly number[];
}

export function failingRunOf({ violation, events, wait, plans, cited }: Parts): FailingRun {
  const state = new RunState(plans);
  const latest = new Map<NodeId, RanHandler>();
  const handlers: RanHandler[] = [];
  for (const event of events) {
    state.add(event);
    if (event.kind !== 'handler') continue;
    const handler = handlerOf(event, latest.get(event.node));
    latest.set(event.node, handler);
    handlers.push(handler);
  }
  const first = handlers.find(({ n }) => n === cited[0]);
  const second = handlers.find(({ n }) => n === cited.at(-1));
  const { nodes } = state;
  const handlersOf: FailingRun['handlersOf'] = (node) => handlers.filter((it) => it.node === node);
  return {
    violation,
    events,
    handlers,
    first,
    second,
    nodes,
    wait,
    viewOf: (node) => nodes.find((it) => it.node === node),
    handlersOf,
    lastBoot: (node) => handlersOf(node).filter(({ node, boot }) => boot === latest.get(node)?.boot),
    bootUpTo: ({ n, node, boot }) => handlersOf(node).filter((it) => it.boot === boot && it.n <= n),
    betweenFacts: () =>
      first && second ? handlersOf(second.node).filter(({ n }) => first.n <= n && n <= second.n) : [],
    senderOf(handler) {
      const sent = handler && sentOf(handler.event);
      return sent === undefined ? undefined : handlers.find(({ n }) => n === eventOf(sent));
    },
    crashesOf: (node) => events.flatMap((it) => (it.kind === 'crash' && it.node === node ? it.n : [])),
  };
}

/** `previous`: the last handler of the same node. */
function handlerOf(event: HandlerEvent, previous: RanHandler | undefined): RanHandler {
  const { n, node, cause, effects, status } = event;
  const before: Json = previous?.after ?? null;
  return {
    n,
    node,
    boot: cause.kind === 'start' ? cause.boot : (previous?.boot ?? 1),
    isBoot: cause.kind === 'start',
    ...(cause.kind === 'request' && { request: cause.request }),
    ...(cause.kind === 'deliver' && { from: cause.from, message: cause.message }),
    ...(cause.kind === 'timer' && { timer: cause.name }),
    sends: effects.filter((it) => it.kind === 'send'),
    outputs: effects.filter((it) => it.kind === 'output').map(({ value }) => value),
    writes: effects.filter((it) => it.kind === 'write'),
    timersSet: effects.filter((it) => it.kind === 'set-timer'),
    before,
    after: status === undefined ? before : status,
    isCutShort: (event.cut?.lost ?? 0) > 0,
    event,
  };
}

/** Prepares a run for the likely causes that examine it. */
import type { Json, NodeId } from '#contract';
import type { FailingRun, RanHandler } from '../../../engine/checkers/failing-run.ts';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { RunState } from '../../../engine/simulator/run-state.ts';
import type { HandlerEvent } from '../../../engine/trace/events.ts';

interface Parts extends Pick<FailingRun, 'because' | 'events' | 'wait'> {
  readonly plans: readonly NodePlan[];
  /** The numbers of the events of the facts. */
  readonly cited: readonly number[];
}

export function failingRunOf({ because, events, wait, plans, cited }: Parts): FailingRun {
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
  return { because, events, handlers, first, second, nodes: state.nodes, wait };
}

/** `previous`: the last handler of the same node. */
function handlerOf(event: HandlerEvent, previous: RanHandler | undefined): RanHandler {
  const { n, node, cause, effects, status } = event;
  const before: Json = previous?.after ?? null;
  return {
    n,
    node,
    boot: cause.kind === 'start' ? cause.boot : (previous?.boot ?? 1),
    ...(cause.kind === 'request' && { request: cause.request }),
    ...(cause.kind === 'deliver' && { from: cause.from, message: cause.message }),
    ...(cause.kind === 'timer' && { timer: cause.name }),
    sends: effects.filter((it) => it.kind === 'send'),
    outputs: effects.filter((it) => it.kind === 'output').map(({ value }) => value),
    writes: effects.filter((it) => it.kind === 'write'),
    timersSet: effects.filter((it) => it.kind === 'set-timer'),
    before,
    after: status === undefined ? before : status,
    event,
  };
}

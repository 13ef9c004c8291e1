/** What a counterexample says about something that did not happen. */

import type { NodeId } from '#contract';
import type { World } from '../../../engine/simulator/world.ts';
import { type Awaited, isFault } from '../../../engine/trace/awaited.ts';
import { eventOf, type HandlerEvent, type Ref, refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Wait } from '../report.ts';
import { insteadOf, requestFor } from './expectation.ts';

export interface Waited {
  readonly wait: Wait;
  /** The facts to mark: none, one or two. */
  readonly cited: readonly Ref[];
  /** As in `Counterexample`. */
  readonly focus: number | undefined;
}

/** `world` has ended, after these events. */
export function waitOf(
  awaited: Awaited,
  world: World,
  events: readonly TraceEvent[],
  played: readonly NodeId[] = [],
): Waited {
  const { outcome, states, queue, setup } = world;
  const handlers = events.filter((it): it is HandlerEvent => it.kind === 'handler' && !played.includes(it.node));
  const request = requestFor(awaited, handlers);
  const since = request === undefined ? beginningOf(awaited, events) : refOf(request.n, 0);
  const began = since === undefined ? null : eventOf(since);
  const instead = insteadOf(awaited, handlers, request, began);
  const end = awaited.until ?? instead?.ref;
  const entries = [...queue.all, ...states.flatMap(({ deferred }) => deferred)];
  const messages = [...entries.filter(({ kind }) => kind === 'message'), ...(setup.director?.held() ?? [])];
  const wait = {
    nodes: [...awaited.nodes],
    duty: awaited.must,
    ...(awaited.isAny && { isAny: true }),
    since: began,
    ...(awaited.until !== undefined && { until: eventOf(awaited.until) }),
    ...(instead && { instead: instead.text }),
    endMicros: world.firesTimers ? world.now : null,
    ...(outcome?.kind === 'finished' && outcome.again && { cycleFrom: outcome.again.from }),
    timers: states.flatMap(({ id, timers }) =>
      Array.from(timers, ([name, { time }]) => ({ node: id, name, dueMicros: time })),
    ),
    inFlight: [...new Set(messages.map(({ ref }) => ref))].sort((a, b) => a - b),
  };
  const culprit = instead?.ref === undefined || instead.isRoutine ? undefined : eventOf(instead.ref);
  const focus = culprit === undefined ? onlyChance(awaited, handlers) : unlessRelayed(culprit, handlers);
  return { wait, cited: [since, end].filter((ref) => ref !== undefined), focus };
}

/** A handler that reacts to a message from another of the program's nodes may only be passing on that node's answer. */
function unlessRelayed(event: number, handlers: readonly HandlerEvent[]): number | undefined {
  const { cause, node } = handlers.find(({ n }) => n === event) ?? {};
  const isRelayed = cause?.kind === 'deliver' && cause.from !== node && handlers.some((it) => it.node === cause.from);
  return isRelayed ? undefined : event;
}

/** Undefined if the wait began with the run. */
function beginningOf({ since }: Awaited, events: readonly TraceEvent[]): Ref | undefined {
  if (typeof since === 'number') return since;
  const fault = since === 'last-fault' ? events.findLast(isFault) : undefined;
  return fault && refOf(fault.n, 0);
}

/** The handler that should have met a script's expectation, if its node ran only one while the script waited. */
function onlyChance({ nodes, watched }: Awaited, handlers: readonly HandlerEvent[]): number | undefined {
  if (watched === undefined) return undefined;
  const chances = handlers.filter(({ n, node }) => n >= eventOf(watched.after) && nodes.includes(node));
  return chances.length === 1 ? chances[0]?.n : undefined;
}

/** What a counterexample says about something that did not happen. */

import type { World } from '../../../engine/simulator/world.ts';
import { type Awaited, isFault } from '../../../engine/trace/awaited.ts';
import { eventOf, type Ref, refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Wait } from '../report.ts';

/** Undefined if the wait began with the run. */
function beginningOf({ since }: Awaited, events: readonly TraceEvent[]): Ref | undefined {
  if (typeof since === 'number') return since;
  const fault = since === 'last-fault' ? events.findLast(isFault) : undefined;
  return fault && refOf(fault.n, 0);
}

/** The facts to mark: none, one or two. */
export const citedBy = (awaited: Awaited, events: readonly TraceEvent[]): Ref[] =>
  [beginningOf(awaited, events), awaited.until].filter((ref) => ref !== undefined);

/** `world` has ended, after these events. */
export function waitOf(awaited: Awaited, world: World, events: readonly TraceEvent[]): Wait {
  const { outcome, states, queue, setup } = world;
  const since = beginningOf(awaited, events);
  const entries = [...queue.all, ...states.flatMap(({ deferred }) => deferred)];
  const messages = [...entries.filter(({ kind }) => kind === 'message'), ...(setup.director?.held() ?? [])];
  return {
    nodes: [...awaited.nodes],
    duty: awaited.duty,
    since: since === undefined ? null : eventOf(since),
    endMicros: world.firesTimers ? world.now : null,
    ...(outcome?.kind === 'finished' && outcome.again && { cycleFrom: outcome.again.from }),
    timers: states.flatMap(({ id, timers }) =>
      Array.from(timers, ([name, { time }]) => ({ node: id, name, dueMicros: time })),
    ),
    inFlight: [...new Set(messages.map(({ ref }) => ref))].sort((a, b) => a - b),
  };
}

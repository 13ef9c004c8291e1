/** Chooses the events of a counterexample that its diagram draws. */

import { groupBy } from '../../engine/base/groups.ts';
import { isFault } from '../../engine/trace/awaited.ts';
import { eventOf, sentOf, type TraceEvent } from '../../engine/trace/events.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { citedIn } from './cited.ts';
import { excerpt } from './excerpt.ts';
import { stepsOf } from './kinds.ts';
import { waitEvents } from './wait-events.ts';

export type DrawnRun = Pick<Counterexample, 'events' | 'facts' | 'nodes' | 'played' | 'needed' | 'wait'> &
  Partial<Pick<Counterexample, 'because' | 'isUntimed' | 'caveat' | 'focus' | 'cause' | 'violatedStep'>>;

export interface KeyEvents {
  readonly numbers: ReadonlySet<number>;
  /** `all`: all but those of played nodes. `nearest`: there were too many, so only those closest to the failure. */
  readonly kind: 'all' | 'needed' | 'nearest';
}

/** The most events to draw if the failure needs every one of them, and otherwise. */
const eventsMax = { needed: 80, others: 40 };

/** The numbers of all the events that a report draws, in whichever form it has. */
export function drawnEvents(run: DrawnRun): ReadonlySet<number> {
  if (run.wait === undefined) return keyEvents(run).numbers;
  const { history, round } = waitEvents(run, run.wait);
  return new Set([...history, ...round]);
}

/** For a run in which something went wrong, as opposed to a wait. */
export function keyEvents(run: DrawnRun): KeyEvents {
  const { events, facts, played = [], needed } = run;
  const cited = citedIn(run);
  const candidates = events.filter((event) => {
    // A crash in the middle of a handler cites that handler.
    if (cited.includes(event.n) || isFault(event) || (event.kind === 'handler' && event.cut !== undefined)) return true;
    if (needed !== undefined) return needed.includes(event.n);
    return event.kind !== 'handler' || !played.includes(event.node);
  });
  if (candidates.length <= (needed === undefined ? eventsMax.others : eventsMax.needed))
    return { numbers: new Set(candidates.map(({ n }) => n)), kind: needed === undefined ? 'all' : 'needed' };
  const refs = facts.map(({ ref }) => ref);
  const nearest = excerpt(withoutRepeats(candidates, cited), refs, eventsMax.others).flatMap((it) =>
    it.kind === 'hidden' ? [] : it,
  );
  const faults = candidates.filter(isFault).slice(-eventsMax.others);
  return { numbers: new Set([...[...nearest, ...faults].map(({ n }) => n), ...cited]), kind: 'nearest' };
}

/** How many steps of one kind at one node are worth drawing, at each end of their series. */
const REPEATS_MAX = 2;

/** A hundred ticks may all be needed, but they would crowd out everything else. */
function withoutRepeats(events: readonly TraceEvent[], cited: readonly number[]): TraceEvent[] {
  const timers = stepsOf(events, []).filter(({ event }) => event.kind === 'handler' && event.cause.kind === 'timer');
  const series = [...groupBy(timers, ({ localKind }) => localKind).values()];
  const repeats = new Set(series.flatMap((steps) => steps.slice(REPEATS_MAX, -REPEATS_MAX).map(({ n }) => n)));
  return events.filter(({ n }) => !repeats.has(n) || cited.includes(n));
}

/**
 * The direct predecessors of the last cited event, where the mistake often is: the previous `drawn` handler on its
 * node, and the one that sent its message.
 */
export function predecessors({ events, facts }: DrawnRun, drawn: ReadonlySet<number>): Set<number> {
  const last = events.findLast(({ n }) => facts.some(({ event }) => event === n));
  if (last?.kind !== 'handler') return new Set();
  const previous = events.findLast(
    (it) => it.kind === 'handler' && it.node === last.node && it.n < last.n && drawn.has(it.n),
  );
  const sent = sentOf(last);
  return new Set([previous?.n, sent === undefined ? undefined : eventOf(sent)].filter((n) => n !== undefined));
}

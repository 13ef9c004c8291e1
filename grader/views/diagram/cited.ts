/** The events that a report's words point to, and that its diagram must therefore draw. */
import { citedEvents } from '../../engine/trace/describe.ts';
import { eventOf } from '../../engine/trace/events.ts';
import { ineffectiveDeliveries } from '../../engine/trace/ineffective.ts';
import { SHOWN_LINES_MAX } from '../../engine/trace/provenance.ts';
import type { Counterexample } from '../../grading/judge/report.ts';

export type CitingRun = Pick<Counterexample, 'events' | 'facts' | 'focus' | 'wait'> &
  Partial<Pick<Counterexample, 'cause' | 'because' | 'diagnosis' | 'played' | 'violation' | 'violatedStep'>>;

export function citedIn(run: CitingRun): number[] {
  const { events, facts, focus, wait, because, diagnosis, cause, violatedStep } = run;
  const inWords = [because, wait?.duty, wait?.instead, diagnosis, cause, violatedStep?.because].flatMap((sentence) =>
    citedEvents(sentence ?? ''),
  );
  const [repeated] = ineffectiveDeliveries(run);
  const { subject } = run.violation ?? {};
  const numbers = new Set([
    subject && eventOf(subject.ref),
    ...facts.map(({ event }) => event),
    focus,
    violatedStep?.event,
    ...inWords,
    ...nearestInSlice(events),
    repeated?.n,
  ]);
  return events.flatMap(({ n }) => (numbers.has(n) ? n : []));
}

/** The slice often leads to an event that no rule cites, in which the wrong value arose. */
const nearestInSlice = (events: CitingRun['events']): number[] =>
  events
    .flatMap((it) => (it.kind === 'handler' ? (it.slice ?? []).map(({ distance }) => ({ n: it.n, distance })) : []))
    .sort((a, b) => a.distance - b.distance || b.n - a.n)
    .slice(0, SHOWN_LINES_MAX)
    .map(({ n }) => n);

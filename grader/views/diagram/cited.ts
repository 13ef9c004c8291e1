/** The events that a report's words point to, and that its diagram must therefore draw. */
import { citedEvents } from '../../engine/trace/describe.ts';
import type { Counterexample } from '../../grading/judge/report.ts';

export type CitingRun = Pick<Counterexample, 'events' | 'facts' | 'focus' | 'wait'> &
  Partial<Pick<Counterexample, 'cause' | 'because' | 'diagnosis'>>;

export function citedIn({ events, facts, focus, wait, because, diagnosis, cause }: CitingRun): number[] {
  const inWords = [because, wait?.duty, wait?.instead, diagnosis, cause].flatMap((sentence) =>
    citedEvents(sentence ?? ''),
  );
  const numbers = new Set([...facts.map(({ event }) => event), focus, ...inWords]);
  return events.flatMap(({ n }) => (numbers.has(n) ? n : []));
}

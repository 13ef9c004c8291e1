/** Adds the program's printed lines, changed fields and executed lines to a run that is shown. */
import type { Json } from '#contract';
import { canonical } from '../../../engine/model-checker/nodes/canonical.ts';
import { isFault } from '../../../engine/trace/awaited.ts';
import { type RunDetails, withDetails } from '../../../engine/trace/details.ts';
import { hashesOf } from '../../../engine/trace/same-run.ts';
import { type SliceCriterion, startingEvents } from '../../../engine/tracer/criterion.ts';
import type { WorldTest } from '../../course/make-world.ts';
import type { TraceRequest } from '../../sandbox/guest/trace.ts';
import type { Counterexample } from '../report.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { withTranscriptFields } from './counterexample.ts';

/** `TraceRequest.size`: for a report that may have many runs, and for the run of a test that was asked for by name. */
export const detailSizes = { usual: 200_000, named: 4_000_000 };

/** Whatever makes a node get stuck tends to happen within this many events of where the wait began. */
const AFTER_WAIT_BEGAN = 40;

/** `TraceRequest.important` for a counterexample. */
export function importantIn({ needed, wait, events }: Counterexample, criterion: SliceCriterion): number[] {
  const since = wait?.since ?? null;
  const waiting = since === null ? [] : Array.from({ length: AFTER_WAIT_BEGAN }, (_, i) => since + i);
  const restarts = events.filter((it) => it.kind === 'handler' && isFault(it)).map(({ n }) => n);
  const others = needed ?? [...restarts, ...waiting];
  return [...others, ...startingEvents(criterion)];
}

export function withTracedDetails<T extends Pick<Counterexample, 'events' | 'transcript'>>(
  shown: T,
  test: WorldTest,
  request: Pick<TraceRequest, 'run' | 'size' | 'important' | 'criterion'>,
  runner: Runner,
): T {
  const first = shown.events[0]?.n;
  const last = shown.events.at(-1)?.n;
  if (first === undefined || last === undefined) return shown;
  const found = runner.trace(test, { ...request, first, last, graded: hashesOf(shown.events) });
  // A transcript sorts the keys, and its replay must give the same bytes as the report.
  const details: RunDetails = JSON.parse(canonical(found as unknown as Json)); // details contain only JSON data
  return withTranscriptFields({ ...shown, events: withDetails(shown.events, details) }, { details });
}

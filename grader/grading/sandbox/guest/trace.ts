/** Runs the program once more on a run that is shown, to collect its details (`engine/trace/details.ts`). */

import { Writer } from '../../../engine/base/bytes.ts';
import { Recorder } from '../../../engine/simulator/answers.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import type { World } from '../../../engine/simulator/world.ts';
import { type Details, GAP, type RunDetails } from '../../../engine/trace/details.ts';
import type { HandlerEvent, TraceEvent } from '../../../engine/trace/events.ts';
import { firstDifference, type RunHashes } from '../../../engine/trace/same-run.ts';
import { type SliceCriterion, startingEvents } from '../../../engine/tracer/criterion.ts';
import { Tracer, type Tracing } from '../../../engine/tracer/tracer.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { backendOf, makeWorld, type Run, type WorldTest } from '../../course/make-world.ts';
import { Executions } from './executions.ts';
import { Provenance } from './provenance.ts';

export interface TraceRequest {
  readonly run: Run;
  /** The numbers of the first and the last event that are shown. */
  readonly first: number;
  readonly last: number;
  /**
   * About how many characters the details may take. When they are used up, the trace skips to the last events, which
   * get half as many again. So do the lines that the skipped events print.
   */
  readonly size: number;
  /** The numbers of events that matter even if the trace would skip them. They too get half of `size`. */
  readonly important?: readonly number[];
  /** Of the run as it was graded. Nothing is reported from the first event at which this run differs. */
  readonly graded?: RunHashes;
  /** What the failure is about. Without it, the details have no slice. */
  readonly criterion?: SliceCriterion;
}

const LAST_EVENTS = 60;
/** Of a longer run, only the last and the important events can list the lines that they executed. */
const EVENTS_WITH_LINES = 1000;
/** Of a longer run, the dependence graph has only the first events, the important ones, and this many of the last. */
const LAST_EVENTS_RECORDED = 200;
/** Reading this many values counts as one character, which bounds the time for a large state that seldom changes. */
const PARTS_PER_CHARACTER = 2;

/** If `built` has probes, `program` must be the one with them. `pause` is called between handlers. */
export function traceRun(
  test: WorldTest,
  { run, first, last, size, important = [], graded = [], criterion }: TraceRequest,
  program: LiveProgram,
  { bounds, built, pause }: { bounds: Bounds; built: BuiltProgram; pause?: () => void },
): RunDetails {
  const found = new Map<number, Details>();
  const used = { usual: 0, important: 0, notes: 0 };
  /** The budget that pays for the current handler. */
  let budget: keyof typeof used = 'usual';
  let gapAt: number | undefined;
  const wants = () => {
    if (world.event < first) return false;
    if (used.usual < (world.event > last - LAST_EVENTS ? 1.5 * size : size)) budget = 'usual';
    else if (used.important < 0.5 * size && important.includes(world.event)) budget = 'important';
    else budget = 'notes';
    if (budget === 'notes') gapAt ??= world.event;
    return budget !== 'notes';
  };
  // Otherwise large fields would crowd out the one line that was printed in the middle of the run.
  const wantsNotes = () => world.event >= first && used.notes < 0.5 * size;
  const onDetails = (details: Details, parts: number) => {
    used[budget] += JSON.stringify(details).length + parts / PARTS_PER_CHARACTER;
    if (Object.keys(details).length > 0) found.set(world.event, details);
  };
  const keepsLines = (n: number) => n >= first && (n > last - EVENTS_WITH_LINES || important.includes(n));
  const executions = new Executions(built, { event: () => world.event, last, isKept: keepsLines });
  const handlers: HandlerEvent[] = [];
  // The criterion does not name a handler that throws, which is the last.
  const starting = new Set(criterion && [...startingEvents(criterion), last]);
  const provenance = new Provenance(built, {
    handler: () => (world.event > last ? undefined : handlers.at(-1)),
    isImportant: (n) => n > last - LAST_EVENTS_RECORDED || important.includes(n),
    startsSlice: (n) => starting.has(n),
    criterion,
    isUntimed: test.kind === 'model-check',
  });
  const placeOfChange: Tracing['placeOfChange'] = (owner, path) => provenance.placeOfChange(owner, path);
  const tracing = { files: built.own, wants, wantsNotes, placeOfChange, onDetails };
  const listening = provenance.listening(executions.probing(program));
  const tracer = new Tracer(listening, (it) => backendOf(test, it, bounds), tracing);
  const backend = provenance.watching(executions.watching(tracer, program), program);
  const event = (it: TraceEvent) => {
    if (it.kind === 'handler' && it.n <= last) handlers.push(it);
  };
  const world: World = makeWorld(
    test,
    run,
    new Recorder(backend, new Writer(), pause),
    () => ({ ...blind, event }),
    bounds,
  );
  world.begin();
  while (world.outcome === undefined && world.event < last) world.advance();
  for (const [n, more] of executions.details(important, 0.5 * size, found)) found.set(n, { ...found.get(n), ...more });
  provenance.addTo(found);
  if (gapAt !== undefined) found.set(gapAt, { notes: [...(found.get(gapAt)?.notes ?? []), { text: GAP, after: 0 }] });
  const all = [...found].map(([n, it]) => ({ n, ...it })).sort((a, b) => a.n - b.n);
  const end = firstDifference(graded, handlers);
  if (end > last) return all;
  // These are about the run as a whole.
  return all.filter(({ n }) => n < end).map(({ slice, unreached, unread, ...it }) => it);
}

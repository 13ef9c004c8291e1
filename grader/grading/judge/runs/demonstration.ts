/** Shows what a correct program cannot guarantee: a run that passes its test, and violates a stronger property. */
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { eventOf, type HandlerEvent, type Ref, refOf, sentOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { short } from '../../../engine/trace/short.ts';
import type { FieldChange } from '../../../engine/trace/values.ts';
import type { Run } from '../../course/make-world.ts';

import type { Scenario } from '../../course/suite.ts';
import type { Counterexample } from '../report.ts';
import { counterexampleOf, type Origin, replayRecorded } from './counterexample.ts';

/** Returns null if the program obeys `test.demonstrates` in this run. */
export function demonstrate(
  test: Scenario,
  run: Run,
  answers: Uint8Array,
  bounds: Bounds,
  { manifest, picture }: Origin,
): Counterexample | null {
  const stronger = { ...test, properties: test.demonstrates ? [test.demonstrates] : [] };
  const replayed = replayRecorded(stronger, run, answers, bounds);
  const found = counterexampleOf(stronger, run.seed, replayed, manifest, picture);
  if (found === null) return null;
  // Nobody is to blame, and its refs would not fit the renumbered effects.
  const { violation, ...rest } = found;
  return { ...rest, ...withoutRoutine(found) };
}

/**
 * A script cannot be shrunk, and most of its run is heartbeats. From the first request or fault on, this keeps the
 * faults, the handlers that output something or change a status, and the messages that cause those.
 */
function withoutRoutine({ events, facts }: Counterexample): Pick<Counterexample, 'events' | 'facts'> {
  const start = events.find((it) => it.kind !== 'handler' || it.cause.kind === 'request')?.n ?? 0;
  const hasNews = (it: HandlerEvent) => it.status !== undefined || it.effects.some(({ kind }) => kind === 'output');
  const news = events.filter((it) => it.n >= start && (it.kind === 'handler' ? hasNews(it) : it.kind !== 'lost'));
  const needed = new Set(facts.map(({ ref }) => ref));
  const numbers = new Set([...news.map(({ n }) => n), ...[...needed].map(eventOf)]);
  for (const event of events.toReversed()) {
    const sent = numbers.has(event.n) ? sentOf(event) : undefined;
    if (sent === undefined) continue;
    needed.add(sent);
    numbers.add(eventOf(sent));
  }
  // Leaving effects out renumbers the others.
  const moved = new Map<Ref, Ref>();
  const renumbered = (ref: Ref) => moved.get(ref) ?? refOf(eventOf(ref), 0);
  const kept = events
    .filter(({ n }) => numbers.has(n))
    .map((event): TraceEvent => {
      if (event.kind !== 'handler') return event;
      const { n, cause } = event;
      const effects = [...event.effects.entries()].filter(
        ([i, it]) => it.kind === 'output' || needed.has(refOf(n, i + 1)),
      );
      for (const [to, [from]] of effects.entries()) moved.set(refOf(n, from + 1), refOf(n, to + 1));
      return {
        ...event,
        effects: effects.map(([, effect]) => effect),
        changes: facts.some((it) => it.event === n) ? [] : changeIn(event, events),
        cause: cause.kind === 'deliver' ? { ...cause, sent: renumbered(cause.sent) } : cause,
      };
    });

  return { events: kept, facts: facts.map((it) => ({ ...it, ref: renumbered(it.ref) })) };
}

/** Diagrams show a status only at the two facts, so this lists its fields that have changed. */
function changeIn({ n, node, status: after }: HandlerEvent, events: readonly TraceEvent[]): FieldChange[] {
  const last = events.findLast(
    (it): it is HandlerEvent => it.kind === 'handler' && it.n < n && it.node === node && it.status !== undefined,
  );
  const before = new Map(Object.entries(last?.status ?? {}));
  const changed = Object.entries(after ?? {}).filter(
    ([name, value]) => JSON.stringify(value) !== JSON.stringify(before.get(name)),
  );
  return changed.map(([name, value]) => ({ path: [name], value: short(value), text: `${name} → ${short(value)}` }));
}

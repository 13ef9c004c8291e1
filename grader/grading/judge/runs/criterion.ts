/** Says what the slice of a counterexample starts from. It reads only the violation's data, never its sentence. */
import type { Json } from '#contract';
import { citedEvents } from '../../../engine/trace/describe.ts';
import { effectOf, eventOf, type HandlerEvent, type Ref, sentOf } from '../../../engine/trace/events.ts';
import { ineffectiveDeliveries } from '../../../engine/trace/ineffective.ts';
import { isRecord, typeOf } from '../../../engine/trace/short.ts';
import { matchesPattern, type Path, valueOfEffect } from '../../../engine/trace/violation-data.ts';
import type { SliceCriterion } from '../../../engine/tracer/criterion.ts';
import type { Counterexample } from '../report.ts';

/** The distances at which the search starts from what is not the subject of the violation. */
const distances = { effect: 1.5, handler: 2, cited: 2.5, status: 1, absentDespiteAttempt: 2, ineffective: 1 };

export function criterionOf(run: Counterexample): SliceCriterion {
  const { violation, facts, focus, cause, played = [] } = run;
  const { subject, absent } = violation ?? {};
  const all = run.events.filter((it) => it.kind === 'handler');
  const handlerAt = (event: number) => all.find(({ n }) => n === event);
  const isEndless = focus !== undefined && handlerAt(focus)?.nodeError?.kind === 'overrun';
  const criterion = {
    ...(isEndless && { endless: focus }),
    effects: [] as SliceCriterion['effects'][number][],
    statuses: [] as SliceCriterion['statuses'][number][],
    handlers: [] as SliceCriterion['handlers'][number][],
  };

  /** What a played node does only reflects the message that it got. */
  const startAt = (ref: Ref, distance: number, paths: readonly Path[] = []): void => {
    const handler = handlerAt(eventOf(ref));
    if (handler === undefined) return;
    const sent = sentOf(handler);
    if (played.includes(handler.node)) {
      if (sent !== undefined) startAt(sent, distance + 1);
    } else if (effectOf(ref) === 0) criterion.handlers.push({ event: handler.n, distance });
    else if (effectOf(ref) > handler.effects.length) criterion.statuses.push({ event: handler.n, paths, distance });
    else criterion.effects.push({ ref, paths, distance });
  };
  const lastHandlerOf = (node: string, event = Number.POSITIVE_INFINITY) =>
    all.findLast((it) => it.node === node && it.n <= event);

  if (subject?.kind === 'status') {
    const event = lastHandlerOf(subject.node, eventOf(subject.ref))?.n ?? 0;
    // If the rule does not name a field, it is probably one that has just changed.
    const changed = differences(
      statusAfter(lastHandlerOf(subject.node, event - 1), all),
      statusAfter(handlerAt(event), all),
    );
    criterion.statuses.push({ event, paths: subject.path.length > 0 ? [subject.path] : changed, distance: 0 });
  } else if (subject !== undefined) startAt(subject.ref, 0, [subject.path]);

  // A script that waits for an effect cites the one that came closest.
  const attempts = facts.flatMap(({ ref }) => {
    const effect = handlerAt(eventOf(ref))?.effects[effectOf(ref) - 1];
    if (effect === undefined || effect.kind !== absent?.kind || eventOf(ref) < absent.due.from) return [];
    const value = valueOfEffect(effect);
    const isAlike = typesOf(absent).length === 0 || typesOf(absent).includes(typeOf(value));
    return isAlike ? [{ ref, paths: differences(absent.pattern, value) }] : [];
  });
  for (const { ref, paths } of attempts) startAt(ref, 0, paths);

  const cited = [...(violation?.effects ?? []), ...facts.map(({ ref }) => ref)];
  const isKnown = (ref: Ref) => ref === subject?.ref || attempts.some((it) => it.ref === ref);
  // A flood has nothing but its facts.
  const base = violation === undefined ? -distances.effect : 0;
  for (const ref of new Set(cited))
    if (!isKnown(ref)) startAt(ref, effectOf(ref) === 0 ? distances.handler : base + distances.effect);
  // An exception is followed from its own line. A loop that never ends has exceeded the budget for that.
  if (focus !== undefined && (run.where === null || isEndless))
    criterion.handlers.push({ event: focus, distance: distances.handler });
  for (const event of citedEvents(cause ?? '')) criterion.handlers.push({ event, distance: distances.cited });

  // A status that is refused has no line of its own.
  const last = all.at(-1);
  if (last?.nodeError !== undefined && last.nodeError.at === undefined)
    criterion.statuses.push({ event: last.n, paths: [], distance: 0 });

  const [repeated] = ineffectiveDeliveries(run);
  if (repeated && attempts.length === 0)
    criterion.handlers.push({ event: repeated.n, distance: distances.ineffective });
  if (absent === undefined) return criterion;
  if (absent.kind === 'status')
    for (const node of absent.nodes.length === 0 ? (violation?.nodes ?? []) : absent.nodes) {
      const handler = lastHandlerOf(node, absent.due.to);
      const paths = differences(absent.pattern, statusAfter(handler, all));
      if (handler)
        criterion.statuses.push({ event: handler.n, paths, distance: paths.length > 0 ? 0 : distances.status });
    }
  const distance = attempts.length > 0 ? distances.absentDespiteAttempt : 0;
  return {
    ...criterion,
    absent: { kind: absent.kind, types: typesOf(absent), nodes: absent.nodes, ...absent.due, distance },
  };
}

const typesOf = ({ types = [], pattern = null }: { types?: readonly string[]; pattern?: Json }): string[] =>
  [...types, typeOf(pattern)].filter((it) => it !== '');

/** An event has a status only if that has changed. */
const statusAfter = (handler: HandlerEvent | undefined, all: readonly HandlerEvent[]): Json =>
  all.findLast((it) => it.node === handler?.node && it.n <= handler.n && it.status !== undefined)?.status ?? null;

/** The paths at which a value departs from a pattern, as deep as the value goes. */
export function differences(pattern: Json | undefined, value: Json | undefined, path: Path = []): Path[] {
  if (pattern === undefined || matchesPattern(pattern, value)) return [];
  const partsOf = (it: Json | undefined) => (Array.isArray(it) || isRecord(it ?? null) ? Object(it) : undefined);
  const expected = partsOf(pattern);
  const actual = partsOf(value);
  if (expected === undefined || actual === undefined) return path.length === 0 ? [] : [path];
  return Object.keys(expected).flatMap((key) => differences(expected[key], actual[key], [...path, key]));
}

/** Finds in a run what a rule has said about its violation: the effect that it means, and the value of the field. */
import type { Json, NodeId } from '#contract';
import {
  effectOf,
  eventOf,
  type HandlerEvent,
  type Ref,
  refOf,
  type TraceEffect,
  type TraceEvent,
} from '../../../engine/trace/events.ts';
import type { Evidence, Subject } from '../../../engine/trace/violation.ts';
import { matchesPattern, type Path, type ViolationData, valueOfEffect } from '../../../engine/trace/violation-data.ts';

type Due = NonNullable<ViolationData['absent']>['due'];

/**
 * `due`: for a wait, its first and last event. The result has no `subject` if the run has no such effect, which `check`
 * reports to the lab's author. Its `nodes` are those that the violation is about, from which `blamedNodes` starts.
 */
export function locateViolation(
  rule: string,
  evidence: Evidence,
  events: readonly TraceEvent[],
  due?: Due,
): ViolationData {
  const { facts, absent } = evidence;
  const last = facts[1] ?? facts[0];
  const wanted = evidence.subject ?? (absent === undefined ? wholeEffect(last, events) : undefined);
  const subject = wanted && locateSubject(wanted, wanted.in ?? last, events);
  const lastEvent = events.find(({ n }) => n === eventOf(last));
  const node: NodeId | undefined = subject?.node ?? (lastEvent && 'node' in lastEvent ? lastEvent.node : undefined);
  const refs = [...facts, ...(evidence.effects ?? []), ...(subject ? [subject.ref] : [])];
  const [from, to] = evidence.due ?? [last, last];
  const nodes = evidence.nodes ?? (node === undefined ? [] : [node]);
  return asJson({
    rule,
    nodes,
    effects: [...new Set(refs)].filter((ref) => effectAt(ref, events) !== undefined).sort((a, b) => a - b),
    subject,
    absent: absent && { ...absent, nodes, due: due ?? { from: eventOf(from), to: eventOf(to) } },
  });
}

/** A copy without the fields that are undefined, so that it is the same in a report that was saved and read again. */
const asJson = (data: { readonly [Field in keyof ViolationData]-?: unknown }): ViolationData =>
  JSON.parse(JSON.stringify(data));

const handlerAt = (ref: Ref, events: readonly TraceEvent[]): HandlerEvent | undefined =>
  events.find((it): it is HandlerEvent => it.n === eventOf(ref) && it.kind === 'handler');

const effectAt = (ref: Ref, events: readonly TraceEvent[]) => handlerAt(ref, events)?.effects[effectOf(ref) - 1];

function wholeEffect(ref: Ref, events: readonly TraceEvent[]): Subject | undefined {
  const kind = effectAt(ref, events)?.kind;
  return kind === undefined || kind === 'get' ? undefined : { kind };
}

function locateSubject(subject: Subject, ref: Ref, events: readonly TraceEvent[]) {
  const { kind, path = [], expected } = subject;
  const found = kind === 'status' ? statusAfter(eventOf(ref), events) : effectIn(subject, ref, events);
  return found && { kind, node: found.node, ref: found.ref, path, value: valueAt(found.value, path), expected };
}

interface Found {
  readonly node: NodeId;
  readonly ref: Ref;
  readonly value: Json;
}

/** The status of this event's node. An event has one only if it has changed. */
function statusAfter(n: number, events: readonly TraceEvent[]): Found | undefined {
  const event = events.find((it) => it.n === n);
  if (event === undefined || !('node' in event)) return undefined;
  const { node } = event;
  const statuses = events.flatMap((it) => ('status' in it && it.node === node && it.n <= n ? [it.status] : []));
  const value = statuses.findLast((it) => it !== undefined);
  return value === undefined ? undefined : { node, ref: refOf(n, 0), value };
}

function effectIn({ kind, matching, to }: Subject, ref: Ref, events: readonly TraceEvent[]): Found | undefined {
  const handler = handlerAt(ref, events);
  if (handler === undefined) return undefined;
  const fits = (effect: TraceEffect) =>
    effect.kind === kind && (effect.kind !== 'send' || effect.to === (to ?? effect.to));
  const candidates = handler.effects.flatMap((effect, index) =>
    fits(effect) ? { node: handler.node, ref: refOf(handler.n, index + 1), value: valueOfEffect(effect) } : [],
  );
  if (effectOf(ref) !== 0) return candidates.find((it) => it.ref === ref);
  return candidates.find(({ value }) => matching === undefined || matchesPattern(matching, value));
}

function valueAt(whole: Json, path: Path): Json | undefined {
  let value: Json | undefined = whole;
  for (const key of path)
    value = typeof value === 'object' && value !== null && Object.hasOwn(value, key) ? Object(value)[key] : undefined;
  return value;
}

/** Explains a script's `expect` that timed out: which request was waiting, and what the program did instead. */

import type { Json, NodeId } from '#contract';
import type { Awaited } from '../../../engine/trace/awaited.ts';
import { describeFact, name, nodeList } from '../../../engine/trace/describe.ts';
import { effectOf, eventOf, type HandlerEvent, type Ref, refOf } from '../../../engine/trace/events.ts';
import { isRecord, status, typeOf } from '../../../engine/trace/short.ts';
import { listOf } from '../../../engine/trace/text.ts';

export interface Instead {
  /** A sentence. */
  readonly text: string;
  /** The effect that comes closest to what was expected, if any does. */
  readonly ref?: Ref;
  /** Other handlers did the same kind of thing, as with heartbeats, so this one is not to blame. */
  readonly isRoutine?: boolean;
}

/**
 * The latest request that the expected output would answer, unless it had such an answer before the script began to
 * wait. `handlers`: those of the nodes that are not played.
 */
export function requestFor(
  { nodes, absent, watched }: Awaited,
  handlers: readonly HandlerEvent[],
): HandlerEvent | undefined {
  if (watched === undefined || absent.kind !== 'output' || absent.pattern === undefined) return undefined;
  const fields = absent.pattern as Json; // the `fields` of a `Watch`
  const { after } = watched;
  const before = handlers.filter(({ n, node }) => n <= eventOf(after) && nodes.includes(node));
  const request = before.findLast(({ cause }) => cause.kind === 'request' && agree(cause.request, fields));
  const isAnswer = ({ ref, value }: Action) =>
    !watched.unmatched.includes(ref) && typeOf(value) === typeOf(fields) && agree(value, fields);
  const isAnswered = before.some((it) => request && it.n >= request.n && actionsIn(it, 'output').some(isAnswer));
  return isAnswered ? undefined : request;
}

/** A message or an output of the nodes that the script waited for. */
interface Action {
  readonly event: HandlerEvent;
  readonly ref: Ref;
  readonly value: Json;
  readonly to: NodeId | undefined;
}

/**
 * Undefined if there is nothing definite to say. `request`: the result of `requestFor`. `since`: the number of the
 * event with which the wait began, or null if it began with the run.
 */
export function insteadOf(
  { nodes, absent, watched }: Awaited,
  handlers: readonly HandlerEvent[],
  request: HandlerEvent | undefined,
  since: number | null,
): Instead | undefined {
  const own = handlers.filter(({ node }) => nodes.includes(node));
  if (watched === undefined || own.length === 0) return undefined;
  const { kind } = absent;
  const { after } = watched;
  const fields = (absent.pattern ?? null) as Json; // the `fields` of a `Watch`
  if (kind !== 'send' && kind !== 'output') {
    const last = own.findLast((it) => it.status !== undefined);
    if (last?.status === undefined) return undefined;
    return { text: `The last status of ${name(last.node)}, from #${last.n}, is ${status(last.status, 200)}.` };
  }
  const all = own.filter(({ n }) => n >= (since ?? 0)).flatMap((event) => actionsIn(event, kind));
  const unmatched = new Set(watched.unmatched);
  const actions = all.filter(({ ref }) => unmatched.has(ref));
  const types = kind === 'send' ? (absent.types ?? []) : [typeOf(fields)].filter((it) => it !== '');
  const alike = actions.filter(({ value }) => types.includes(typeOf(value)) || (kind === 'send' && types.length === 0));
  const requests = handlers.flatMap(({ cause }) => (cause.kind === 'request' ? [cause.request] : []));
  const related = alike.filter(({ value }) => !isForAnother(value, fields, requests));

  let closest = related.filter(({ to }) => to !== undefined && absent.to?.includes(to));
  if (kind === 'output') closest = answersTo(request ?? own.find(({ n }) => n === eventOf(after)), actions, related);
  // An output that does not agree with the waiting request answers another.
  if (closest.length === 0 && request === undefined) closest = related;
  const last = closest.at(-1);
  if (last !== undefined) {
    const text = `In #${last.event.n}, ${describeFact(last.event, effectOf(last.ref))}.`;
    return { text, ref: last.ref, isRoutine: closest[0]?.event !== last.event };
  }
  // A list of what the nodes did shows that something is missing only if the type of that is known, and not among them.
  const later = all.map(({ value }) => typeOf(value));
  if (later.some((type) => types.length === 0 || types.includes(type))) return undefined;
  const what = later.length === 0 ? 'nothing' : `only ${listOf([...new Set(later.map((it) => it || 'other values'))])}`;
  const when = since === null ? 'in the whole run' : `from #${since} on`;
  return { text: `${nodeList(nodes)} ${kind}${nodes.length === 1 ? 's' : ''} ${what} ${when}.` };
}

const actionsIn = (event: HandlerEvent, kind: 'send' | 'output'): Action[] =>
  event.effects.flatMap((effect, i): Action[] => {
    const ref = refOf(event.n, i + 1);
    if (effect.kind === 'send' && kind === 'send') return [{ event, ref, value: effect.message, to: effect.to }];
    return effect.kind === 'output' && kind === 'output' ? [{ event, ref, value: effect.value, to: undefined }] : [];
  });

/** The outputs that agree with the request of this handler: the `preferred` ones, if there are any. */
function answersTo(
  asked: HandlerEvent | undefined,
  outputs: readonly Action[],
  preferred: readonly Action[],
): Action[] {
  const answers = outputs.filter(({ value }) => asked?.cause.kind === 'request' && agree(asked.cause.request, value));
  const wanted = new Set(preferred);
  const best = answers.filter((it) => wanted.has(it));
  return best.length > 0 ? best : answers;
}

/** Whether `value` differs from what was `expected` in a field that tells two of the `requests` apart. */
function isForAnother(value: Json, expected: Json, requests: readonly Json[]): boolean {
  if (!isRecord(value) || !isRecord(expected)) return false;
  const isAsked = (key: string, it: Json | undefined) =>
    it !== undefined && requests.some((one) => isRecord(one) && one[key] === it);
  return Object.entries(expected).some(
    ([key, it]) => key !== 'type' && value[key] !== it && isAsked(key, it) && isAsked(key, value[key]),
  );
}

/** Whether the two have a field in common, apart from their types, and all such fields that have no parts are equal. */
function agree(a: Json, b: Json): boolean {
  if (!isRecord(a) || !isRecord(b)) return false;
  const shared = Object.keys(a).filter((key) => key !== 'type' && typeof a[key] !== 'object' && Object.hasOwn(b, key));
  return shared.length > 0 && shared.every((key) => a[key] === b[key]);
}

/** Explains a script's `expect` that timed out: which request was waiting, and what the program did instead. */

import type { Json } from '#contract';
import type { Awaited } from '../../../engine/trace/awaited.ts';
import { describeFact, name, nodeList } from '../../../engine/trace/describe.ts';
import { eventOf, type HandlerEvent, type Ref, refOf } from '../../../engine/trace/events.ts';
import { isRecord, status, typeOf } from '../../../engine/trace/short.ts';

export interface Instead {
  /** A sentence. */
  readonly text: string;
  /** The effect that comes closest to what was expected, if any does. */
  readonly ref?: Ref;
}

/** The latest request that the expected output would answer. `handlers`: those of the nodes that are not played. */
export function requestFor({ nodes, expected }: Awaited, handlers: readonly HandlerEvent[]): HandlerEvent | undefined {
  if (expected?.kind !== 'output' || expected.fields === undefined) return undefined;
  const { fields, after } = expected;
  return handlers.findLast(
    ({ n, node, cause }) =>
      n <= eventOf(after) && nodes.includes(node) && cause.kind === 'request' && agree(cause.request, fields),
  );
}

/** Undefined if there is nothing definite to say. `request`: the result of `requestFor`. */
export function insteadOf(
  { nodes, expected }: Awaited,
  handlers: readonly HandlerEvent[],
  request: HandlerEvent | undefined,
): Instead | undefined {
  if (expected === undefined || nodes.length === 0) return undefined;
  const own = handlers.filter(({ node }) => nodes.includes(node));
  if (own.length === 0) return undefined;
  if (expected.kind === 'status') {
    const last = own.findLast((it) => it.status !== undefined);
    if (last?.status === undefined) return undefined;
    return { text: `The last status of ${name(last.node)}, from #${last.n}, is ${status(last.status, 200)}.` };
  }
  const after = request === undefined ? expected.after : refOf(request.n, 0);
  const done = own
    .flatMap((event) => event.effects.map((effect, i) => ({ event, effect, place: i + 1, ref: refOf(event.n, i + 1) })))
    .flatMap(({ effect, ...it }) => {
      if (it.ref <= after || effect.kind !== expected.kind) return [];
      return effect.kind === 'send'
        ? { ...it, value: effect.message }
        : effect.kind === 'output'
          ? { ...it, value: effect.value }
          : [];
    });
  const cited = (it: (typeof done)[number] | undefined) =>
    it && { ref: it.ref, text: `In #${it.event.n}, ${describeFact(it.event, it.place)}.` };
  const onlyTypes = [...new Set(done.map(({ value }) => typeOf(value) || 'other values'))];
  const verb = (expected.kind === 'send' ? 'send' : 'output') + (nodes.length === 1 ? 's' : '');
  const what = onlyTypes.length === 0 ? 'nothing' : `only ${onlyTypes.join(', ')}`;
  const otherwise = { text: `${nodeList(nodes)} ${verb} ${what} ${sinceWords(after)}.` };

  if (expected.kind === 'send') {
    const alike = done.filter(({ value }) => expected.types.length === 0 || expected.types.includes(typeOf(value)));
    return cited(alike[0]) ?? otherwise;
  }
  const asked = request ?? own.find(({ n }) => n === eventOf(expected.after));
  const answers = done.filter(({ value }) => asked?.cause.kind === 'request' && agree(asked.cause.request, value));
  const type = typeOf(expected.fields ?? null);
  const isAlike = ({ value }: { value: Json }) => type !== '' && typeOf(value) === type;
  const closest = answers.find(isAlike) ?? answers.at(-1) ?? done.findLast(isAlike);
  // If the type that was expected is not known, a list of the others would not show that it is missing.
  return cited(closest) ?? (type !== '' || done.length === 0 ? otherwise : undefined);
}

/** An effect that the script has accepted is part of its event, and does not count. */
function sinceWords(after: Ref): string {
  if (after === 0) return 'in the whole run';
  return after === refOf(eventOf(after), 0) ? `from #${eventOf(after)} on` : `after that point in #${eventOf(after)}`;
}

/** Whether the two have a field in common, apart from their types, and all such fields that have no parts are equal. */
function agree(a: Json, b: Json): boolean {
  if (!isRecord(a) || !isRecord(b)) return false;
  const shared = Object.keys(a).filter((key) => key !== 'type' && typeof a[key] !== 'object' && Object.hasOwn(b, key));
  return shared.length > 0 && shared.every((key) => a[key] === b[key]);
}

/** Says what a move did, briefly enough for a phone. It leaves out timers, which have buttons of their own. */
import type { Json } from '#contract';
import { describeEffect, fateOf } from '../../../engine/trace/describe.ts';
import type { HandlerEvent, TraceEffect, TraceEvent } from '../../../engine/trace/events.ts';
import { isRecord, short, typeOf } from '../../../engine/trace/short.ts';
import type { MoveSummary } from './position.ts';

/** In characters. A challenge's values are small, and the player needs all of them. */
export const TEXT_MAX = 2000;

/** Undefined for an event that no move causes. `earlier`: the events of the run before this one. */
export function summariseMove(event: TraceEvent, earlier: readonly TraceEvent[]): MoveSummary | undefined {
  if (event.kind === 'crash') return { node: event.node, cause: `${event.node} crashes`, changes: [], effects: [] };
  if (event.kind === 'lost' || event.kind === 'lost-request') {
    const what = event.kind === 'lost' ? 'message' : 'request';
    return { node: event.node, cause: `${event.node} is down, so the ${what} is lost`, changes: [], effects: [] };
  }
  if (event.kind !== 'handler') return undefined;
  const reports = earlier.flatMap((it) =>
    it.kind === 'handler' && it.node === event.node && it.status !== undefined ? [it.status] : [],
  );
  const changes = event.status === undefined ? [] : describeChanges(reports.at(-1) ?? null, event.status);
  const outputs = event.effects.filter(({ kind }) => kind === 'output');
  const inWords = (effects: readonly TraceEffect[]) => effects.map((it) => describeEffect(it, TEXT_MAX, true));
  // The order is by interest. A crash never falls inside a handler, so the real order makes no difference.
  const effects = [...inWords(outputs), ...describeSends(event), ...inWords(lastingWrites(event))];
  const isSilent = changes.length === 0 && effects.length === 0;
  return { node: event.node, cause: describeCause(event), changes, effects: isSilent ? ['sends nothing'] : effects };
}

function describeCause({ node, cause }: HandlerEvent): string {
  switch (cause.kind) {
    case 'start':
      return `${node} restarts`;
    case 'request':
      return `${node} gets the request ${short(cause.request, TEXT_MAX)}`;
    case 'deliver':
      return `${node} receives ${messageName(cause.message)} from ${cause.from === node ? 'itself' : cause.from}`;
    case 'timer':
      return `${node}’s ${cause.name} timer fires`;
    default:
      return cause satisfies never;
  }
}

/** A message's fields are on its button. */
const messageName = (message: Json): string => typeOf(message) || 'a message';

function describeSends({ node, effects }: HandlerEvent): string[] {
  const receivers = new Map<string, string[]>();
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    const name = messageName(effect.message);
    const receiver = effect.to === node ? 'itself' : effect.to;
    receivers.set(name, [...(receivers.get(name) ?? []), receiver + fateOf(effect)]);
  }
  const list = new Intl.ListFormat('en-GB');
  return [...receivers].map(([name, nodes]) => `sends ${name} to ${list.format(nodes)}`);
}

/** A value that the same handler overwrites is left out. */
function lastingWrites({ effects }: HandlerEvent): TraceEffect[] {
  const writes = effects.filter(({ kind }) => kind === 'write' || kind === 'put');
  const keys = writes.map((it) => (it.kind === 'write' && it.op.kind === 'set' && !it.lazy ? it.op.key : undefined));
  return writes.filter((_, i) => keys[i] === undefined || keys.lastIndexOf(keys[i]) === i);
}

/** "term: 0 → 1", for each field of the status that has changed. */
function describeChanges(before: Json, after: Json): string[] {
  if (!isRecord(before) || !isRecord(after)) return describeChanges({ status: before }, { status: after });
  const describeValue = (value: Json | undefined) => (value === undefined ? 'none' : short(value, TEXT_MAX));
  return Object.keys({ ...after, ...before })
    .filter((field) => describeValue(before[field]) !== describeValue(after[field]))
    .map((field) => `${field}: ${describeValue(before[field])} → ${describeValue(after[field])}`);
}

/** Says what a run waited for in vain, and what could still have happened when it ended. */
import type { NodeId } from '#contract';
import { groupBy } from '../../engine/base/groups.ts';
import { describeEffect, describeSides, name, nodeList } from '../../engine/trace/describe.ts';
import { hasGap } from '../../engine/trace/details.ts';
import { effectOf, eventOf, type HandlerEvent, type TraceEvent } from '../../engine/trace/events.ts';
import { typeOf, word } from '../../engine/trace/short.ts';
import { harmless, listOf, mentions } from '../../engine/trace/text.ts';
import { type Composite, noFields, type Value, valueText, withChanges } from '../../engine/trace/values.ts';
import type { Wait } from '../../grading/judge/report.ts';
import { distinctBy } from '../diagram/kinds.ts';
import { stuckNodes, type WaitingRun } from '../diagram/wait-events.ts';

/** How many nodes are described, how many of those with their fields, and how many items of any list. */
const most = { nodes: 8, withFields: 4, items: 4, writes: 2 };
/** In characters: for a small field, for any value, and for all the fields of a node. */
const widths = { small: 32, value: 160, fields: 560 };

const duration = (micros: number): string => `${Math.round(micros / 100) / 10} ms`;

function listed(items: readonly string[], max = most.items): string {
  const more = items.length > max ? ` and ${items.length - max} more` : '';
  return items.slice(0, max).join(', ') + more;
}

/** Follows "Waiting": "for s2 to commit index 3, since #12. The run ends 400 ms later." */
export function waitWords({ events }: WaitingRun, { nodes, isAny, duty, since, until, endMicros }: Wait): string {
  const who =
    nodes.length > most.nodes ? nodeList(nodes) : listOf(nodes.map(name), isAny ? 'or' : 'and') || 'some node';
  const timeOf = (event: number | null) => (event === null ? 0 : events.find(({ n }) => n === event)?.at);
  const began = timeOf(since);
  const ended = until === undefined ? endMicros : timeOf(until);
  const waiting = `for ${who} to ${duty}, since ${since === null ? 'the start' : `#${since}`}.`;
  if (endMicros === null || began === undefined || typeof ended !== 'number') return waiting;
  // This must not say that it never happens: a rule may notice the delay in the very handler that ends it.
  const end = until === undefined ? 'The run ends' : `That happens only in #${until},`;
  return `${waiting} ${end} ${duration(ended - began)} later.`;
}

/** The captions of the parts of a report. */
export const waitCaptions = {
  history: 'How it came about',
  end: 'At the end of the run',
};

export const roundCaption = (isWhole: boolean): string =>
  isWhole ? 'What repeats until the end, each step once' : 'Part of what repeats until the end';

export interface EndRow {
  /** A node, or "Network". */
  readonly term: string;
  readonly sentences: readonly string[];
}

/** The messages in flight, and then each node's timers, last writes and fields. The stuck nodes come first. */
export function endRows(run: WaitingRun, wait: Wait): EndRow[] {
  const { events, played = [] } = run;
  const byNode = groupBy(events, (event) => ('node' in event ? event.node : ''));
  const handlersOf = (node: NodeId) => byNode.get(node)?.filter((it) => it.kind === 'handler') ?? [];
  const outageAt = (node: NodeId) => outageOf(byNode.get(node) ?? []);
  const named = run.nodes.filter((node) => mentions([run.because, run.cause].join(' '), node));
  const active = run.nodes.filter((node) => timersAt(node, wait).length > 0);
  const all = [...new Set([...wait.nodes, ...named, ...stuckNodes(run, wait), ...active, ...run.nodes])].filter(
    (node) => byNode.has(node) && !played.includes(node),
  );
  const nodes = all.slice(0, most.nodes);
  // Nodes of one class that have the same timers are probably in the same role, so one of them is enough.
  const roleOf = (node: NodeId) =>
    `${handlersOf(node)[0]?.file} ${timersAt(node, wait)
      .map((it) => it.name)
      .sort()}`;
  const open = nodes.filter((node) => outageAt(node)?.kind !== 'crash' && handlersOf(node).some((it) => it.changes));
  const kindOf = (node: NodeId) => (named.includes(node) ? node : roleOf(node));
  const withFields = distinctBy(open, kindOf).slice(0, most.withFields);
  const hasGaps = events.some((it) => it.kind === 'handler' && hasGap(it));
  const rows = nodes.map((node) => {
    const handlers = handlersOf(node);
    const outage = outageAt(node);
    const state = [
      ...(outage === undefined ? [] : [`${outage.kind === 'crash' ? 'Down' : 'Paused'} since #${outage.n}.`]),
      ...(outage?.kind === 'crash' || wait.timers.length === 0 ? [] : [timerWords(node, handlers, wait)]),
      ...storedWords(handlers),
    ];
    const sentences = [state.join(' '), ...(withFields.includes(node) ? fieldWords(handlers, hasGaps) : [])];
    return { term: name(node), sentences: sentences.filter((it) => it !== '') };
  });
  const idle = wait.timers.length === 0 ? ['No node has a timer.'] : [];
  const network = [flightWords(events, wait), ...partitionWords(events), ...idle].join(' ');
  const others = all.slice(most.nodes);
  return [
    { term: 'Network', sentences: [network] },
    ...rows.filter(({ sentences }) => sentences.length > 0),
    ...(others.length === 0 ? [] : [{ term: 'Not shown', sentences: [nodeList(others)] }]),
  ];
}

/** The crash or the pause from which a node has not come back. `own`: its events. */
function outageOf(own: readonly TraceEvent[]): TraceEvent | undefined {
  const life = own.findLast(({ kind }) => kind === 'crash' || kind === 'handler');
  const pause = own.findLast(({ kind }) => kind === 'pause' || kind === 'resume' || kind === 'handler');
  return [life, pause].find((event) => event?.kind === 'crash' || event?.kind === 'pause');
}

function flightWords(events: readonly TraceEvent[], { inFlight }: Wait): string {
  if (inFlight.length === 0) return 'Nothing is in flight.';
  const byNumber = new Map(events.map((event) => [event.n, event]));
  const messages = inFlight.flatMap((ref) => {
    const event = byNumber.get(eventOf(ref));
    const send = event?.kind === 'handler' ? event.effects[effectOf(ref) - 1] : undefined;
    if (event?.kind !== 'handler' || send?.kind !== 'send') return [];
    const held = send.fate === 'held' ? ', held back by the test' : '';
    return { n: event.n, held, text: `${typeOf(send.message)} from ${name(event.node)} to ${name(send.to)}` };
  });
  const items = [...groupBy(messages, ({ text, held }) => text + held).values()].map(([first, ...others]) => {
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return `${first?.text} (#${first?.n}${more}${first?.held})`;
  });
  return `In flight: ${items.slice(0, most.items).join(', ')}${items.length > most.items ? ', and others' : ''}.`;
}

function partitionWords(events: readonly TraceEvent[]): string[] {
  const open = new Map<string, number>();
  for (const event of events) {
    if (event.kind === 'partition') open.set(describeSides(event), event.n);
    if (event.kind === 'heal') open.delete(describeSides(event));
    if (event.kind === 'healed') open.clear();
  }
  return [...open].map(([sides, n]) => `Partitioned since #${n}: ${sides}.`);
}

const timersAt = (node: NodeId, { timers }: Wait) => timers.filter((timer) => timer.node === node);

function timerWords(node: NodeId, handlers: readonly HandlerEvent[], wait: Wait): string {
  const timers = timersAt(node, wait).map((timer) => {
    const due = wait.endMicros === null ? '' : ` in ${duration(Math.max(0, timer.dueMicros - wait.endMicros))}`;
    const times = timesReset(timer.name, handlers);
    return `${word(timer.name)}${due}${times > 2 ? ` (reset ${times} times)` : ''}`;
  });
  return timers.length === 0 ? 'No timer.' : `${timers.length === 1 ? 'Timer' : 'Timers'} ${listed(timers)}.`;
}

/** How many handlers in a row have set the timer again before it could fire. */
function timesReset(timer: string, handlers: readonly HandlerEvent[]): number {
  let sets = 0;
  for (const { cause, effects } of handlers) {
    const last = effects.findLast((effect) => 'name' in effect && effect.name === timer);
    const hasFired = cause.kind === 'timer' && cause.name === timer;
    if (cause.kind === 'start' || hasFired || last?.kind === 'cancel-timer') sets = 0;
    if (last?.kind === 'set-timer') sets++;
  }
  return sets - 1;
}

function storedWords(handlers: readonly HandlerEvent[]): string[] {
  for (const { n, effects } of handlers.toReversed()) {
    const writes = effects.filter(({ kind }) => kind === 'write' || kind === 'put').slice(-most.writes);
    if (writes.length > 0) return [`Last write: #${n} ${writes.map((it) => describeEffect(it)).join('; ')}.`];
  }
  return [];
}

/**
 * The fields that changed last come first. If the run has gaps in its changes, this names the event after which the
 * fields had these values.
 */
function fieldWords(handlers: readonly HandlerEvent[], hasGaps: boolean): string[] {
  const changes = handlers.flatMap((handler) => handler.changes ?? []);
  const fields = flattened(withChanges(noFields, changes)).map(({ path, value }) => ({
    path,
    text: valueText(value, widths.value),
    changed: changes.findLastIndex((change) => change.path.every((key, i) => key === (path[i] ?? key))),
  }));
  // Two objects may share a third.
  const own = distinctBy(fields, ({ path, text }) => `${path.slice(-2)} ${text}`).sort((a, b) => b.changed - a.changed);
  const items = own.map(({ path, text }) => `${path.join('.')}=${text}`);
  // Flags and counters say the most for their size, so they get their room first.
  const fitting = new Set<string>();
  for (const item of [...items.filter(({ length }) => length <= widths.small), ...items])
    if ([...fitting, item].join(', ').length <= widths.fields) fitting.add(item);
  const ordered = items.toSorted((a, b) => Number(fitting.has(b)) - Number(fitting.has(a)));
  const last = handlers.findLast((handler) => handler.changes !== undefined);
  const label = hasGaps ? `Fields after #${last?.n}` : 'Fields';
  return fitting.size === 0 ? [] : [harmless(`${label}: ${listed(ordered, fitting.size)}`)];
}

/** A large object or an instance of a class is replaced by its own fields. References are left out. */
function flattened({ entries }: Composite, parent: readonly string[] = []): { path: string[]; value: Value }[] {
  return entries.flatMap(([key, value]) => {
    const path = [...parent, key];
    if (typeof value === 'string') return /^(\[this|\[host|storage\.)/.test(value) ? [] : { path, value };
    const isLarge = parent.length === 0 && value.entries.length > most.items;
    return value.kind === 'object' && (value.type !== '' || isLarge) ? flattened(value, path) : { path, value };
  });
}

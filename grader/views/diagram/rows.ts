/**
 * Turns an event into rows: first its cause, then its effects in order. A row is a piece of text and the strokes to
 * draw next to it.
 */

import type { Json, NodeId } from '#contract';
import {
  allFieldsWidth,
  describeChanges,
  describeClock,
  describeCut,
  describeDisk,
  describeEffect,
  describeNodeError,
  describeNote,
  describeSides,
  effectOf,
  eventOf,
  fateOf,
  glue,
  type HandlerEvent,
  message,
  name,
  nodeList,
  refOf,
  type Send,
  short,
  status,
  type TraceEffect,
  type TraceEvent,
  typeOf,
  whyLost,
  widthOf,
  word,
} from '#engine';
import type { Stroke } from './canvas.ts';
import { isMarked, marksAt, point, type Row, type RowContext, simpleRow } from './row.ts';

export function rowsOf(event: TraceEvent, context: RowContext): Row[] {
  if (event.kind !== 'handler') return [worldRow(event, context)];
  const marked = isMarked(event, context);
  // A fact past the last effect is the status, or the status that should have changed.
  const last = context.facts.flatMap((fact, i) =>
    eventOf(fact) === event.n && effectOf(fact) > event.effects.length ? [i + 1] : [],
  );
  const own = [...marksAt(event.n, 0, context), ...(event.status === undefined ? last : [])];
  const words = causeWords(event, context);
  const rows: Row[] = [{ text: words, strokes: causeStrokes(event), marks: own, joins: own.length === 0 }];
  rows.push(...rowsOfEffects(event, context));
  const changes = describeChanges(event, CHANGES_MAX, context.textWidth * 0.6);
  for (const text of changes) rows.push({ ...simpleRow(text), linesMax: DETAIL_LINES });
  // The crash has a row of its own, unless the run ends before it.
  if (event.cut !== undefined && !context.flights.crashFollows(event.n))
    rows.push(simpleRow(describeCut(event), point(event.node, 'crash')));
  if (event.nodeError !== undefined)
    rows.push(simpleRow(describeNodeError(event.nodeError), point(event.node, 'crash')));
  // The status mostly repeats the changed fields, so it gives way to them unless it is one of the facts.
  const isRepeated = changes.length > 0 && last.length === 0;
  if (event.status !== undefined && (marked || event.nodeError !== undefined) && !isRepeated)
    rows.push({
      ...simpleRow(`status ${status(event.status, widthFor(event.status, STATUS_WIDTH, event, context))}`),
      marks: last,
    });
  return joined(rows, context.textWidth);
}

/** How many changed fields and printed lines of an event are shown, and how many lines each row of them may take. */
const CHANGES_MAX = 6;
const NOTES_MAX = 6;
const DETAIL_LINES = 6;

/** The number of effects → the rows of the lines that were printed after that many. */
function noteRows({ notes = [], effects }: HandlerEvent): Map<number, Row[]> {
  const rows = new Map<number, Row[]>();
  const more = notes.length - NOTES_MAX;
  for (const [i, note] of notes.slice(0, NOTES_MAX + 1).entries()) {
    const text = i === NOTES_MAX && more > 1 ? `… ${more} more printed lines …` : describeNote(note);
    const place = Math.min(note.after, effects.length);
    rows.set(place, [...(rows.get(place) ?? []), { ...simpleRow(text), linesMax: DETAIL_LINES }]);
  }
  return rows;
}

/** One row for several nodes that boot for the first time, one after the other, and do nothing. */
export function startsRow(starts: readonly HandlerEvent[], all: readonly NodeId[]): Row {
  const started = starts.map((event) => event.node);
  const ordered = all.filter((node) => started.includes(node)); // their first boots come in random order
  const who = started.length === all.length && all.length > 3 ? 'all nodes' : nodeList(ordered);
  const strokes = started.map((node) => point(node, 'start'));
  return simpleRow(started.length === 1 ? `${who} starts` : `${who} start`, ...strokes);
}

/** How wide a value of the event may be: `usual`, or enough for all its fields if the event is marked. */
const widthFor = (value: Json, usual: number, event: { readonly n: number }, context: RowContext): number =>
  isMarked(event, context) ? Math.max(usual, allFieldsWidth(value)) : usual;
const VALUE_WIDTH = 60;
const STATUS_WIDTH = 100;

function causeWords(event: HandlerEvent, context: RowContext): string {
  const { cause } = event;
  switch (cause.kind) {
    case 'start':
      return cause.boot > 1 ? `restarts (boot ${cause.boot})` : 'starts';
    case 'request':
      return `asked ${message(cause.request, widthFor(cause.request, VALUE_WIDTH, event, context))}`;
    case 'deliver':
      return arrival(cause.message, { ...event, ...cause }, context);
    case 'timer':
      return `timer ${word(cause.name)} fires`;
    default:
      return cause satisfies never;
  }
}

/** The sending row shows the whole message, so the arrival gets one line, or two if the send is not shown. */
function arrival(
  content: Json,
  event: Pick<Extract<TraceEvent, { kind: 'lost' }>, 'n' | 'from' | 'node' | 'sent'>,
  context: RowContext,
): string {
  const { from, node, sent } = event;
  const { textWidth, flights } = context;
  const origin = `←${glue}${from === node ? 'itself' : name(from)}${glue}#${eventOf(sent)}`;
  const lines = flights.isShown(eventOf(sent)) ? 1 : 2;
  const usual = Math.max(16, lines * textWidth - 8 * (lines - 1) - widthOf(origin) - 1);
  return `${message(content, widthFor(content, usual, event, context))} ${origin}`;
}

function causeStrokes(event: HandlerEvent): Stroke[] {
  const { cause, node } = event;
  if (cause.kind === 'deliver')
    return [{ kind: 'arrow', from: cause.from, to: node, label: typeOf(cause.message), end: 'arrives' }];
  if (cause.kind === 'start') return [point(node, cause.boot > 1 ? 'restart' : 'start')];
  return [point(node, cause.kind)];
}

/** Puts short neighbours on one line. */
function joined(rows: readonly Row[], textWidth: number): Row[] {
  const out: Row[] = [];
  for (const row of rows) {
    const before = out.at(-1);
    const text = before === undefined ? '' : `${before.text}; ${row.text}`;
    if (before?.joins && row.joins && widthOf(text) <= textWidth)
      out[out.length - 1] = { ...before, text, strokes: [...before.strokes, ...row.strokes] };
    else out.push(row);
  }
  return out;
}

type WorldEvent = Exclude<TraceEvent, HandlerEvent>;

const worldRow = (event: WorldEvent, context: RowContext): Row => ({
  ...simpleRow(worldWords(event, context), ...worldStrokes(event)),
  marks: marksAt(event.n, 0, context),
});

function worldWords(event: WorldEvent, context: RowContext): string {
  switch (event.kind) {
    case 'lost':
      return `${arrival(event.message, event, context)} lost: ${whyLost(event)}`;
    case 'lost-request':
      return `asked ${message(event.request)}: lost, ${name(event.node)} is down`;
    case 'crash': {
      const handler = context.flights.cutBy(event.n);
      const lost = lostWords(context.flights.lostBy(event.n));
      if (handler !== undefined) return `${describeCut(handler)} of #${handler.n}${lost}`;
      return (event.inHandler ? 'crashes inside a handler' : 'crashes') + lost;
    }
    case 'pause':
      return 'pauses';
    case 'resume':
      return 'resumes';
    case 'disk':
      return describeDisk(event);
    case 'clock':
      return describeClock(event);
    case 'partition':
      return `partition: ${describeSides(event)}`;
    case 'heal':
      return `partition ends: ${describeSides(event)}`;
    case 'healed':
      return 'healed: no more faults';
    case 'observe':
      return `observed: ${status(event.status, widthFor(event.status, STATUS_WIDTH, event, context))}`;
    default:
      return event satisfies never;
  }
}

/** Lazy writes that no later write made durable: the node restarts without them. */
function lostWords(lost: readonly string[]): string {
  if (lost.length === 0) return '';
  const more = lost.length - lostShown;
  return (
    `; ${lost.slice(0, lostShown).join(', ')}${more > 0 ? ` and ${more} more` : ''} (lazy) ` +
    `${lost.length === 1 ? 'is' : 'are'} lost`
  );
}
const lostShown = 4;

function worldStrokes(event: WorldEvent): Stroke[] {
  switch (event.kind) {
    case 'lost': {
      const end = event.why === 'down' ? 'down' : 'cut';
      return [{ kind: 'arrow', from: event.from, to: event.node, label: typeOf(event.message), end }];
    }
    case 'lost-request':
      return [point(event.node, 'lost')];
    case 'healed':
      return [{ kind: 'divider' }];
    case 'partition':
    case 'heal':
      return [];
    default:
      return [point(event.node, event.kind)];
  }
}

/** An event's rows beyond this number are only counted. */
const rowsMax = 12;

/** The first `rowsMax` rows and all marked ones. */
function rowsOfEffects(event: HandlerEvent, context: RowContext): Row[] {
  const rows = effectRows(event, context);
  const most = rowsMax + Math.min(NOTES_MAX, event.notes?.length ?? 0);
  if (rows.length <= most) return rows;
  const kept = rows.filter((row, i) => i < most || row.marks.length > 0);
  return [...kept, simpleRow(`… ${rows.length - kept.length} more rows of effects …`)];
}

/** One row per effect, except that consecutive sends of the same message share a row, as do consecutive stores. */
function effectRows(event: HandlerEvent, context: RowContext): Row[] {
  const rows: Row[] = [];
  const printed = noteRows(event);
  for (let i = 0; ; ) {
    rows.push(...(printed.get(i) ?? []));
    const first = event.effects[i];
    if (first === undefined) break;
    const marks = marksAt(event.n, i + 1, context);
    const group = [first];
    while (marks.length === 0 && marksAt(event.n, i + 1 + group.length, context).length === 0) {
      const another = event.effects[i + group.length];
      if (another === undefined || !alike(first, another) || printed.has(i + group.length)) break;
      group.push(another);
    }
    rows.push({ marks, ...groupRow(event, group, i + 1, context) });
    i += group.length;
  }
  return rows.map((row) => (row.marks.length > 0 ? { ...row, joins: false } : row));
}

/** Whether two neighbouring effects share a row. */
function alike(a: TraceEffect, b: TraceEffect): boolean {
  if (a.kind === 'write' && b.kind === 'write') return a.op.kind === 'set' && b.op.kind === 'set' && a.lazy === b.lazy;
  if (a.kind !== 'send' || b.kind !== 'send') return false;
  return a.fate === b.fate && a.copies === b.copies && JSON.stringify(a.message) === JSON.stringify(b.message);
}

function groupRow(
  event: HandlerEvent,
  group: readonly TraceEffect[],
  place: number,
  context: RowContext,
): Omit<Row, 'marks'> {
  const [first] = group;
  const sends = group.flatMap((effect) => (effect.kind === 'send' ? [effect] : []));
  const [send] = sends;
  const width = (value: Json, usual = VALUE_WIDTH) => widthFor(value, usual, event, context);
  if (send !== undefined) {
    const words = message(send.message, width(send.message, Math.max(24, Math.min(96, 4 * context.textWidth - 32))));
    const stub: Stroke = {
      kind: 'stub',
      from: event.node,
      to: sends.map(({ to }) => to),
      label: typeOf(send.message),
      fate: send.fate,
    };
    return {
      text: `${words} → ${targets(event, sends, place, context)}${fateOf(send)}`,
      strokes: [stub],
      joins: send.fate === 'sent',
    };
  }
  if (first?.kind === 'write' && first.op.kind === 'set') {
    const stores = group.flatMap((effect) => (effect.kind === 'write' && effect.op.kind === 'set' ? [effect.op] : []));
    const pairs = stores.map(({ key, value }) => `${word(key)}=${short(value, width(value))}`);
    return { text: `stores ${pairs.join(', ')}${first.lazy ? ' (lazily)' : ''}`, strokes: [], joins: true };
  }
  const text = group
    .map((effect) => describeEffect(effect, width(effect.kind === 'output' ? effect.value : null)))
    .join('; ');
  if (first?.kind !== 'output') return { text, strokes: [], joins: true };
  return { text, strokes: [point(event.node, 'output', typeOf(first.value))], joins: false };
}

/** `p2 #6, p4 ✗#9, p3 (in flight)`: where each copy arrived or was lost; with many receivers, only their names. */
function targets(event: HandlerEvent, sends: readonly Send[], place: number, context: RowContext): string {
  const landed: string[] = [];
  const flying: NodeId[] = [];
  const to = sends.map((send) => send.to);
  for (const [i, send] of sends.entries()) {
    const landings = context.flights.landings(refOf(event.n, place + i));
    if (landings.length === 0 && send.fate === 'sent') flying.push(send.to);
    const numbers = landings.map(({ n, lost }) => `${glue}${lost ? '✗' : ''}#${n}`).join('');
    if (landings.length > 0 || send.fate !== 'sent') landed.push(nameFor(event, send.to) + numbers);
  }
  const all = to.length > 2 && context.nodes.every((node) => node === event.node || to.includes(node));
  const list = (nodes: readonly NodeId[]) => (all && nodes.length === to.length ? 'all others' : names(event, nodes));
  if (landed.length === 0) return `${list(to)} ${inFlight}`;
  const arrived =
    landed.length > 4 || (all && sends[0]?.fate !== 'sent' && landed.length === to.length)
      ? list(to)
      : landed.join(', ');
  if (flying.length === 0) return arrived;
  return landed.length > 4
    ? `${arrived} (in flight to ${names(event, flying)})`
    : `${arrived}, ${names(event, flying)} ${inFlight}`;
}

const inFlight = `(in${glue}flight)`;

const nameFor = (event: HandlerEvent, node: NodeId): string => (node === event.node ? 'itself' : name(node));
const names = (event: HandlerEvent, nodes: readonly NodeId[]): string =>
  nodes.length === 1 && nodes[0] === event.node ? 'itself' : nodeList(nodes);

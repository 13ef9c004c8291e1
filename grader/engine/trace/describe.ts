/** One-line descriptions of events and effects, shared by the diagram, the reports and `replay`. */
import type { NodeId } from '#contract';
import type { Micros, OrPlain } from '../base/time.ts';
import {
  type Cause,
  type Copy,
  eventOf,
  type HandlerEvent,
  type NodeError,
  type Note,
  type Send,
  type TraceEffect,
  type TraceEvent,
  type WriteOp,
} from './events.ts';
import { message, short, status, word } from './short.ts';
import { harmless, shorten } from './text.ts';

/** The maximum width of a value, and how many effects are listed before the rest are only counted. */
interface Limits {
  readonly value: number;
  readonly effects: number;
  /** The run has no clock, as in a model check, so a timer's duration means nothing. */
  readonly isUntimed?: boolean | undefined;
}
const brief: Limits = { value: 60, effects: 6 };
/** For a reader who asked for everything; a megabyte-sized value is still shortened. */
const full: Limits = { value: 1000, effects: 200 };

/** The maximum width of a value in a fact of a violation: enough for every field of a message, and a few list items. */
export const FACT_WIDTH = 360;
const inFact: Limits = { ...brief, value: FACT_WIDTH };

/** `13.222 ms`. */
export const timeOf = (at: OrPlain<Micros>): string => `${millisOf(at)} ms`;

/** `13.222`: always three decimals, no locale. */
export function millisOf(at: OrPlain<Micros>): string {
  const whole = Math.floor(at / 1000);
  return `${whole}.${String(at - whole * 1000).padStart(3, '0')}`;
}

/** One line: `#6 13.222 ms p2 receives request(time=1) from p1 (#4); sends acknowledge(time=2) to p1`. */
export const describeEvent = (event: TraceEvent): string => numbered(event, brief);

/** The same with long values and all effects. */
export const describeInFull = (event: TraceEvent): string => numbered(event, full);

/** The same two without times, for a model check. */
export const describeUntimed = (event: TraceEvent): string => numbered(event, { ...brief, isUntimed: true });
export const describeUntimedInFull = (event: TraceEvent): string => numbered(event, { ...full, isUntimed: true });

const numbered = (event: TraceEvent, limits: Limits): string =>
  `#${event.n}${limits.isUntimed ? '' : ` ${timeOf(event.at)}`} ${sentenceOf(event, limits)}`;

/** The numbers of the events that a sentence cites, as in "sent in #4". */
export const citedEvents = (sentence: string): number[] =>
  Array.from(sentence.matchAll(/(?<=\s|\()#(\d+)\b/g), ([, n]) => Number(n));

/** One fact of an event: the event itself (0), or its k-th effect. An index past the last effect means the status. */
export function describeFact(event: TraceEvent, effectIndex: number): string {
  if (event.kind !== 'handler') return sentenceOf(event, inFact);
  const effect = event.effects[effectIndex - 1];
  if (effect !== undefined) return `${name(event.node)} ${effectWords(effect, inFact)}`;
  if (effectIndex > 0 && event.status !== undefined)
    return `${name(event.node)} now has status ${status(event.status, FACT_WIDTH)}`;
  return describeCause(event.node, event.cause, inFact);
}

function sentenceOf(event: TraceEvent, limits = brief): string {
  if (event.kind !== 'handler') return describeWorld(event, limits);
  const parts = [describeCause(event.node, event.cause, limits)];
  for (const note of event.notes?.slice(0, limits.effects) ?? []) parts.push(describeNote(note));
  for (const effect of event.effects.slice(0, limits.effects)) parts.push(effectWords(effect, limits));
  const more = event.effects.length - limits.effects;
  if (more > 0) parts.push(`and ${count(more, 'more effect')}`);
  parts.push(...describeChanges(event, limits.effects));
  if (event.cut !== undefined) parts.push(describeCut(event));
  if (event.nodeError !== undefined) parts.push(describeNodeError(event.nodeError));
  if (event.status !== undefined) parts.push(`status ${status(event.status, statusWidth(limits))}`);
  return parts.join('; ');
}

function describeCause(node: NodeId, cause: Cause, { value: max } = brief): string {
  const who = name(node);
  switch (cause.kind) {
    case 'start':
      return cause.boot > 1 ? `${who} restarts (boot ${cause.boot})` : `${who} starts`;
    case 'request':
      return `${who} is asked ${message(cause.request, max)}`;
    case 'deliver':
      return (
        `${who} receives ${message(cause.message, max)} from ${cause.from === node ? 'itself' : name(cause.from)} ` +
        `(sent in #${eventOf(cause.sent)})`
      );
    case 'timer':
      return `${who}: timer ${word(cause.name)} fires`;
    default:
      return cause satisfies never;
  }
}

/** `value`: the maximum width of a value. */
export const describeEffect = (effect: TraceEffect, value = brief.value, isUntimed = false): string =>
  effectWords(effect, { ...brief, value, isUntimed });

function effectWords(effect: TraceEffect, { value: max, isUntimed }: Limits): string {
  switch (effect.kind) {
    case 'send':
      return `sends ${message(effect.message, max)} to ${name(effect.to)}${fateOf(effect)}`;
    case 'set-timer':
      return `sets timer ${word(effect.name)}${isUntimed ? '' : ` for ${short(rounded(effect.ms))} ms`}`;
    case 'cancel-timer':
      return `cancels timer ${word(effect.name)}`;
    case 'write':
      return describeWrite(effect.op, max) + (effect.lazy ? ' (lazily)' : '');
    case 'put':
      return `puts ${pageOf(effect)} = ${short(effect.data, max)}${putFate(effect)}`;
    case 'get':
      return `gets ${pageOf(effect)}: looks bad${effect.soft ? ' (soft read error)' : ''}`;
    case 'output':
      return `outputs ${message(effect.value, max)}`;
    default:
      return effect satisfies never;
  }
}

/** `client.ts:12 prints: waiting for q1`. */
export const describeNote = ({ at, text }: Note): string =>
  harmless(at === undefined ? `(${text})` : `${at.file}:${at.line} prints: ${text}`);

/** `changes term 1 → 2, votes Set{} → Set{"s1"}`, with up to `most` changes. Empty if there are none. */
function describeChanges({ changes = [], cut }: HandlerEvent, most: number): string[] {
  const texts = changes.flatMap(({ text }) => text ?? []);
  const more = texts.length > most ? ` and ${texts.length - most} more` : '';
  const listed = texts.slice(0, most).map(harmless);
  // A handler always runs to its end, even if a crash then takes back its last effects.
  const verb = cut?.lost ? 'would have changed' : 'changes';
  return texts.length === 0 ? [] : [`${verb} ${listed.join(', ')}${more}`];
}

/** To microseconds, like the times of events. */
const rounded = (ms: number): number => Math.round(ms * 1000) / 1000;

/** Copy and page: `0/3`. */
const pageOf = ({ copy, page }: { readonly copy: Copy; readonly page: number }): string => `${copy}/${page}`;

const putFate = ({ fate }: Extract<TraceEffect, { readonly kind: 'put' }>): string =>
  fate === 'good' ? '' : ` (${fate} write)`;

export function describeDisk(event: Extract<TraceEvent, { readonly kind: 'disk' }>): string {
  return event.change === 'torn' ? `the put of ${pageOf(event)} is torn: bad` : `${pageOf(event)} ${event.change}`;
}

/** What the network did with a message, if that was anything unusual. */
export function fateOf(send: Send): string {
  switch (send.fate) {
    case 'sent':
      return send.copies > 1 ? ` (${send.copies} copies)` : '';
    case 'dropped':
      return ' (dropped)';
    case 'cut':
      return ' (link cut)';
    case 'held':
      return ' (held back)';
    default:
      return send.fate satisfies never;
  }
}

function describeWrite(op: WriteOp, max: number): string {
  switch (op.kind) {
    case 'set':
      return `stores ${word(op.key)} = ${short(op.value, max)}`;
    case 'delete':
      return `deletes ${word(op.key)}`;
    case 'append':
      return `appends ${word(op.log)}[${op.index}] = ${short(op.value, max)}`;
    case 'truncate':
      return `truncates ${word(op.log)} from ${op.from}`;
    case 'discard':
      return `discards ${word(op.log)} before ${op.before}`;
    default:
      return op satisfies never;
  }
}

/** `crashes after 2 of 4 effects`. */
export function describeCut(event: HandlerEvent): string {
  const done = event.effects.length;
  const lost = event.cut?.lost ?? 0;
  if (done === 0) return 'crashes before any effect';
  return lost === 0 ? 'crashes after the last effect' : `crashes after ${done} of ${done + lost} effects`;
}

/** `said`: a sentence that the reader has just seen, and that is not repeated. */
export function describeNodeError(nodeError: NodeError, said?: string): string {
  const where = nodeError.at === undefined ? '' : ` (${harmless(nodeError.at.file)}:${nodeError.at.line})`;
  const text = nodeError.text === said ? '' : `: ${quoted(nodeError.text)}`;
  return nodeErrorWords[nodeError.kind] + text + where;
}

const nodeErrorWords: { readonly [K in NodeError['kind']]: string } = {
  threw: 'throws',
  refused: 'fails validation',
  overrun: 'runs past its budget',
  thenable: 'returns a promise',
  todo: 'is still to do',
  missing: 'is missing',
};

/** The status is all that is shown for the node, so it may be wider. */
const statusWidth = ({ value }: Limits): number => Math.max(100, value);

/** Describes what the world does: every event except a handler. */
function describeWorld(event: Exclude<TraceEvent, HandlerEvent>, limits: Limits): string {
  const { value: max } = limits;
  switch (event.kind) {
    case 'lost':
      return (
        `${message(event.message, max)} from ${name(event.from)} to ${name(event.node)} (sent in ` +
        `#${eventOf(event.sent)}) is lost: ${whyLost(event)}`
      );
    case 'lost-request':
      return `${message(event.request, max)} is lost: ${name(event.node)} is down`;
    case 'crash':
      return `${name(event.node)} crashes${event.inHandler ? ' inside the previous handler' : ''}`;
    case 'pause':
      return `${name(event.node)} pauses`;
    case 'resume':
      return `${name(event.node)} resumes`;
    case 'disk':
      return `${name(event.node)}: ${describeDisk(event)}`;
    case 'clock':
      return `${name(event.node)}: ${describeClock(event)}`;
    case 'partition':
      return `partition: ${describeSides(event)}`;
    case 'heal':
      return `partition ends: ${describeSides(event)}`;
    case 'healed':
      return 'the healed phase begins: no more faults';
    case 'observe':
      return `${name(event.node)} is observed: ${status(event.status, statusWidth(limits))}`;
    default:
      return event satisfies never;
  }
}

export const whyLost = (event: Extract<TraceEvent, { readonly kind: 'lost' }>): string =>
  ({ down: `${name(event.node)} is down`, cut: 'the link is cut', dropped: 'dropped by hand' })[event.why];

export function describeClock(event: Extract<TraceEvent, { readonly kind: 'clock' }>): string {
  const changes: string[] = [];
  if (event.stepMs !== undefined) changes.push(`clock jumps by ${short(event.stepMs)} ms`);
  if (event.rate !== undefined) changes.push(`clock runs at rate ${short(event.rate)}`);
  return changes.length === 0 ? 'clock is unchanged' : changes.join(', ');
}

/** `p1, p2 | p3`, or `p1, p2 -/-> p3` when only that direction is cut. */
export function describeSides(event: Extract<TraceEvent, { readonly kind: 'partition' | 'heal' }>): string {
  const [left, right] = event.sides.map(nodeList);
  return `${left} ${event.oneWay ? '-/->' : '|'} ${right}`;
}

/** Lists up to six names. */
export function nodeList(nodes: readonly NodeId[]): string {
  const shown = nodes.length > 6 ? nodes.slice(0, 5) : nodes;
  const more = nodes.length - shown.length;
  return shown.map(name).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export const name = (node: NodeId): string => harmless(node);

/** An error message, as one line of bounded length. */
const quoted = (text: string): string => shorten(harmless(text.slice(0, 400)), 160);

const count = (n: number, what: string): string => `${n} ${what}${n === 1 ? '' : 's'}`;

/** Marks the event that violates a protocol step, in a run that goes on to violate a guarantee. */
export const STEP_MARK = '!';

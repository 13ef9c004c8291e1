/** Puts an event into words: first its cause, then its effects in order, and then the fields that it changed. */

import type { Json, NodeId } from '#contract';
import {
  describeClock,
  describeCut,
  describeDisk,
  describeNodeError,
  describeSides,
  name,
  nodeList,
  whyLost,
} from '../../engine/trace/describe.ts';
import { effectOf, eventOf, type HandlerEvent, type TraceEvent } from '../../engine/trace/events.ts';
import { allFieldsWidth, message, status, typeOf } from '../../engine/trace/short.ts';
import { glue } from '../../engine/trace/text.ts';
import type { Stroke } from './canvas.ts';
import { changePhrases } from './changes.ts';
import { effectPhrases } from './effects.ts';
import { brief, type Field, fieldOf, fieldsOf, idText, isEmpty, isFlag, isSame, recordText, widths } from './fields.ts';
import { withIds } from './ids.ts';
import type { Phrase } from './phrases.ts';
import { isCited, marksAt, point, type RowContext } from './row.ts';

export function phrasesOf(event: TraceEvent, context: RowContext): Phrase[] {
  if (event.kind !== 'handler') return [worldPhrase(event, context)];
  const marksAfter = (effect: number) =>
    context.facts.flatMap((fact, i) => (eventOf(fact) === event.n && effectOf(fact) > effect ? [i + 1] : []));
  const cause: Phrase = { topic: 'cause', wordings: causeWordings(event, context), strokes: causeStrokes(event) };
  if (isRelayed(event, context)) {
    const [phrase = cause] = event.cause.kind === 'request' ? effectPhrases(event, context) : [];
    return [{ ...phrase, marks: marksAfter(-1) }];
  }
  // A fact past the last effect is the status, or the status that should have changed.
  const last = marksAfter(event.effects.length);
  const marks = [...marksAt(event.n, 0, context), ...(event.status === undefined ? last : [])];
  const phrases = [{ ...cause, marks }, ...effectPhrases(event, context), ...changePhrases(event, context)];
  // The crash has a row of its own, unless that is not drawn.
  if (event.cut !== undefined && !context.flights.crashFollows(event.n))
    phrases.push(alone(describeCut(event), point(event.node, 'crash')));
  if (event.nodeError !== undefined)
    phrases.push(alone(describeNodeError(event.nodeError, context.because), point(event.node, 'crash')));
  // The status mostly repeats the changed fields, so it gives way to them unless it is one of the facts.
  const isRepeated = event.changes?.some(({ text }) => text !== undefined) && last.length === 0;
  if (event.status !== undefined && isCited(event, context) && !isRepeated)
    phrases.push({ ...alone(`status ${statusText(event.status, event, context)}`), marks: last });
  return phrases;
}

/** The cause with its flags, and the fields of the status that have changed. */
export function briefPhrasesOf(event: TraceEvent, context: RowContext): Phrase[] {
  if (event.kind !== 'handler') return phrasesOf(event, context);
  const { cause, node, n } = event;
  const why =
    cause.kind === 'deliver'
      ? `${recordText(cause.message, widths.narrow, isFlag).replace(', …)', ')')} ← ${name(cause.from)}`
      : (causeWordings(event, context)[0] ?? '');
  const before = context.past.statuses.get(node);
  const changed = fieldsOf(event.status ?? null).filter(([field, value]) => !isSame(value, fieldOf(before, field)));
  const now = changed.map(([field, value]) => `${field}=${brief(value, widths.narrow)}`).join(', ');
  const marks = context.facts.flatMap((fact, i) => (eventOf(fact) === n ? [i + 1] : []));
  return [{ topic: 'cause', wordings: [now === '' ? why : `${why}: ${now}`], strokes: causeStrokes(event), marks }];
}

const alone = (text: string, ...strokes: Stroke[]): Phrase => ({
  topic: 'other',
  wordings: [text],
  strokes,
  isAlone: true,
});

/** Whether a played node only passes a message from the test to the network, or back. */
function isRelayed({ node, cause, effects, cut, nodeError }: HandlerEvent, { played }: RowContext): boolean {
  const [effect] = effects;
  if (!played.includes(node) || effects.length !== 1 || cut !== undefined || nodeError !== undefined) return false;
  const holds = (outer: Json, inner: Json) =>
    isSame(outer, inner) || fieldsOf(outer).some(([, it]) => isSame(it, inner));
  if (cause.kind === 'request') return effect?.kind === 'send' && holds(cause.request, effect.message);
  return cause.kind === 'deliver' && effect?.kind === 'output' && holds(effect.value, cause.message);
}

/** One phrase for several nodes that boot for the first time, one after the other, and do nothing. */
export function startsPhrase(starts: readonly HandlerEvent[], all: readonly NodeId[]): Phrase {
  const started = starts.map((event) => event.node);
  const ordered = all.filter((node) => started.includes(node)); // their first boots come in random order
  const who = started.length === all.length && all.length > 3 ? 'all nodes' : nodeList(ordered);
  const strokes = started.map((node) => point(node, 'start'));
  return alone(started.length === 1 ? `${who} starts` : `${who} start`, ...strokes);
}

function statusText(value: Json, event: TraceEvent, context: RowContext): string {
  if (context.verbose) return status(value, widths.verbose);
  return status(value, Math.max(widths.wide, isCited(event, context) ? allFieldsWidth(value) : 0));
}

function causeWordings(event: HandlerEvent, context: RowContext): string[] {
  const { cause } = event;
  switch (cause.kind) {
    case 'start':
      return [cause.boot > 1 ? `restarts (boot ${cause.boot})` : 'starts'];
    case 'request':
      return contents(cause.request, event, context).map((text) => `asked ${text}`);
    case 'deliver':
      return arrival({ ...event, ...cause }, context);
    case 'timer': {
      const setter = context.past.hiddenSetterOf(event.node, cause.name);
      return [`timer ${idText(cause.name)} fires${setter === undefined ? '' : ` (set${glue}in${glue}#${setter})`}`];
    }
    default:
      return cause satisfies never;
  }
}

/** The wordings of a request or message. The shortest has only the fields that `matters` accepts. */
function contents(
  value: Json,
  event: { readonly n: number },
  context: RowContext,
  matters?: (field: Field) => boolean,
): string[] {
  if (context.verbose) return [recordText(value, widths.verbose)];
  const whole = [recordText(value, widths.usual), recordText(value, widths.wide)];
  const kept = (texts: readonly string[]) => texts.map((text) => withIds(text, value, context.ids));
  if (isCited(event, context)) return kept(whole);
  const least = recordText(value, widths.narrow, matters);
  const isBare = least === typeOf(value) && fieldsOf(value).length > 0;
  return kept([isBare ? `${least}(…)` : least, recordText(value, widths.narrow), ...whole]);
}

type Arrival = Pick<Extract<TraceEvent, { kind: 'lost' }>, 'n' | 'from' | 'node' | 'sent' | 'message'>;

/** A field is left out only if it is as in the previous message of that type or, in the first one, if it is empty. */
function arrival(event: Arrival, context: RowContext): string[] {
  const { n, from, node, sent } = event;
  const { flights, past, played, named, verbose } = context;
  const previous = past.messages.get(typeOf(event.message));
  const matters = ([name, value]: Field) => {
    if (typeof value === 'boolean' || named.has(name.toLowerCase())) return true;
    return previous === undefined ? !isEmpty(value) : !isSame(value, fieldOf(previous, name));
  };
  const send = eventOf(sent);
  const needsNumber = verbose || (send !== past.lastDrawn && (flights.isShown(send) || !played.includes(from)));
  const origin = ['←', from === node ? 'itself' : name(from), ...(needsNumber ? [`#${send}`] : [])].join(glue);
  const isDuplicate = flights.landings(sent).some((landing) => landing.n < n && !landing.lost);
  return contents(event.message, event, context, matters).map(
    (text) => `${text} ${origin}${isDuplicate ? ' (duplicate)' : ''}`,
  );
}

function causeStrokes(event: HandlerEvent): Stroke[] {
  const { cause, node } = event;
  if (cause.kind === 'deliver')
    return [{ kind: 'arrow', from: cause.from, to: node, label: typeOf(cause.message), end: 'arrives' }];
  if (cause.kind === 'start') return [point(node, cause.boot > 1 ? 'restart' : 'start')];
  return [point(node, cause.kind)];
}

type WorldEvent = Exclude<TraceEvent, HandlerEvent>;

function worldPhrase(event: WorldEvent, context: RowContext): Phrase {
  const wordings =
    event.kind === 'lost'
      ? arrival(event, context).map((text) => `${text} lost: ${whyLost(event)}`)
      : [worldWords(event, context)];
  return { topic: 'cause', wordings, strokes: worldStrokes(event), marks: marksAt(event.n, 0, context) };
}

function worldWords(event: Exclude<WorldEvent, { kind: 'lost' }>, context: RowContext): string {
  switch (event.kind) {
    case 'lost-request':
      return `asked ${message(event.request)}: lost, ${name(event.node)} is down`;
    case 'crash': {
      const handler = context.flights.cutBy(event.n);
      const lost = lostWords(context.flights.lostBy(event.n));
      if (handler !== undefined) return `${describeCut(handler)} in #${handler.n}${lost}`;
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
      return `observed: ${statusText(event.status, event, context)}`;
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

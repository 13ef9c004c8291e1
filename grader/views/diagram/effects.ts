/**
 * The phrases for what a handler did and printed, in program order. Similar effects merge into one phrase. Even the
 * shortest wording names each send, store and timer, so a reader can tell when one is missing.
 */
import type { Json } from '#contract';
import { describeEffect, describeNote, fateOf, name, nodeList } from '../../engine/trace/describe.ts';
import { type HandlerEvent, refOf, type Send, type TraceEffect } from '../../engine/trace/events.ts';
import { isRecord, typeOf } from '../../engine/trace/short.ts';
import { glue } from '../../engine/trace/text.ts';
import type { Stroke } from './canvas.ts';
import {
  brief,
  differences,
  type Field,
  fieldOf,
  fieldsOf,
  foldedText,
  idText,
  isEmpty,
  isFlag,
  isSame,
  isScalar,
  outline,
  recordText,
  someOf,
  upTo,
  widths,
} from './fields.ts';
import type { Landing } from './flights.ts';
import { withIds } from './ids.ts';
import { applyWrites } from './past.ts';
import { payloadOf } from './payload.ts';
import type { Phrase } from './phrases.ts';
import { isCited, marksAt, point, type RowContext } from './row.ts';

/** Consecutive effects of the same kind. */
interface Group {
  readonly effects: [TraceEffect, ...TraceEffect[]];
  /** How many effects come before it. */
  readonly start: number;
  readonly marks: number[];
}

/** The groups of an event beyond this number are only counted, unless they have a mark or a fault. */
const groupsMax = { usual: 12, verbose: 200 };
const NOTES_MAX = 6;
/** Up to this many similar effects are written out one by one, if there is space. */
const UNFOLDED_MAX = 3;
/** A type of message is rare if no more handlers than this send it. The reader cannot guess its fields from others. */
const RARE_MAX = 2;

export function effectPhrases(event: HandlerEvent, context: RowContext): Phrase[] {
  const printed = notePhrases(event, context);
  const store = new Map(context.past.storeOf(event.node));
  const most = context.verbose ? groupsMax.verbose : groupsMax.usual;
  const phrases: Phrase[] = [];
  let extraFaults = 0;
  let omitted = 0;
  for (const [i, group] of groupsOf(event, printed, context).entries()) {
    const { effects, start, marks } = group;
    phrases.push(...(printed.get(start) ?? []));
    let isWritten = i < most || marks.length > 0;
    if (!isWritten && effects.some(isFaulty)) {
      isWritten = extraFaults < most;
      extraFaults++;
    }
    if (isWritten) phrases.push(...groupPhrases(group, event, store, context).map((phrase) => ({ ...phrase, marks })));
    else omitted += effects.length;
    applyWrites(store, effects);
  }
  if (omitted > 0) phrases.push({ topic: 'other', wordings: [`and ${omitted} more effect${omitted > 1 ? 's' : ''}`] });
  return [...phrases, ...(printed.get(event.effects.length) ?? [])];
}

function isFaulty(effect: TraceEffect): boolean {
  if (effect.kind === 'send') return fateOf(effect) !== '';
  return effect.kind === 'get' || (effect.kind === 'put' && effect.fate !== 'good');
}

/** The number of effects → the lines that were printed after that many. Only a statement that repeats is cut short. */
function notePhrases({ notes = [], effects }: HandlerEvent, { verbose }: RowContext): Map<number, Phrase[]> {
  const phrases = new Map<number, Phrase[]>();
  const add = (after: number, text: string) => {
    const place = Math.min(after, effects.length);
    phrases.set(place, [...(phrases.get(place) ?? []), { topic: 'other', wordings: [text], isAlone: true }]);
  };
  const repeats = notes.filter(({ at }, i) => i >= NOTES_MAX && notes.findIndex((it) => isSame(it.at, at)) < i);
  const omitted = verbose || repeats.length === 1 ? [] : repeats;
  for (const note of notes) {
    if (note === omitted[0]) add(note.after, `… ${omitted.length} more printed lines …`);
    else if (!omitted.includes(note)) add(note.after, describeNote(note));
  }
  return phrases;
}

/** A marked effect is a group of its own, apart from the rest of its broadcast. A printed line ends a group. */
function groupsOf(event: HandlerEvent, printed: ReadonlyMap<number, unknown>, context: RowContext): Group[] {
  const groups: Group[] = [];
  for (const [start, effect] of event.effects.entries()) {
    const marks = marksAt(event.n, start + 1, context);
    const last = groups.at(-1);
    const isUnmarked = last?.marks.length === 0 && marks.length === 0;
    const mayJoin = last !== undefined && !context.verbose && !printed.has(start);
    if (mayJoin && (isUnmarked ? areAlike(last.effects[0], effect) : continuesBroadcast(last, effect, marks))) {
      last.effects.push(effect);
      last.marks.push(...marks);
    } else groups.push({ effects: [effect], start, marks });
  }
  return groups;
}

/** Two facts never share a phrase, because the reader could not tell which send is which. */
function continuesBroadcast(group: Group, effect: TraceEffect, marks: readonly number[]): boolean {
  return (group.marks.length === 0 || marks.length === 0) && group.effects.every((it) => isSameSend(it, effect));
}

/** Whether they send the same message to different nodes. */
const isSameSend = (a: TraceEffect, b: TraceEffect): boolean =>
  a.kind === 'send' && b.kind === 'send' && a.to !== b.to && isSame(a.message, b.message);

function areAlike(a: TraceEffect, b: TraceEffect): boolean {
  if (a.kind === 'send' && b.kind === 'send') return typeOf(a.message) === typeOf(b.message);
  if (a.kind === 'put' || a.kind === 'get') return isSame(a, b);
  if (a.kind !== 'write' || b.kind !== 'write') return a.kind === b.kind;
  if (a.lazy !== b.lazy) return false;
  if (a.op.kind === 'append' && b.op.kind === 'append')
    return a.op.log === b.op.log && typeOf(a.op.value) === typeOf(b.op.value);
  return a.op.kind === 'set' && b.op.kind === 'set';
}

type Store = ReadonlyMap<string, Json>;

/** `store`: what the node had stored before the group. */
function groupPhrases(group: Group, event: HandlerEvent, store: Store, context: RowContext): Phrase[] {
  const { effects } = group;
  const [first] = effects;
  if (first.kind === 'send') return [sendPhrase(group, event, context)];
  if (context.verbose) {
    const strokes = first.kind === 'output' ? [point(event.node, 'output')] : [];
    return [{ topic: 'other', wordings: [describeEffect(first, widths.verbose, context.isUntimed)], strokes }];
  }
  switch (first.kind) {
    case 'output':
      return outputPhrases(group, event, context);
    case 'set-timer':
      return [{ topic: 'timer', wordings: timerWordings(group, event, context) }];
    case 'cancel-timer': {
      const names = effects.flatMap((it) => (it.kind === 'cancel-timer' ? idText(it.name) : []));
      const list = someOf(names, groupsMax.usual);
      return [{ topic: 'timer', wordings: [`cancels ${list}`, `cancels timer ${list}`] }];
    }
    case 'write': {
      if (first.op.kind !== 'set' && first.op.kind !== 'append') break;
      const all = first.op.kind === 'set' ? storeWordings(group, store) : appendWordings(group, first.op.log);
      const wordings = all.slice(leastDetail(group, event, context)).map((it) => it + (first.lazy ? ' (lazily)' : ''));
      return [{ topic: 'write', wordings }];
    }
    case 'put':
    case 'get':
      break;
    default:
      return first satisfies never;
  }
  return [
    { topic: 'write', wordings: [describeEffect(first) + (effects.length > 1 ? `, ${effects.length} times` : '')] },
  ];
}

/** An effect's wordings: the least for any event, for a cited event, and for a marked effect. */
type Wordings = [any: string, cited: string, marked: string];

/** The index of the first of the `Wordings` that this group may use. */
function leastDetail({ marks }: Group, event: HandlerEvent, context: RowContext): number {
  if (marks.length > 0) return 2;
  return isCited(event, context) ? 1 : 0;
}

const ROUTINE_FACTOR = 1.5;

/** A timer that is set for about as long as the last time is routine, and needs only its name. */
function timerWordings({ effects }: Group, event: HandlerEvent, context: RowContext): string[] {
  // Setting a timer again replaces it.
  const timers = [...new Map(effects.filter((it) => it.kind === 'set-timer').map((it) => [it.name, it])).values()];
  const list = (write: (timer: (typeof timers)[number]) => string) => someOf(timers.map(write), groupsMax.usual);
  const rounded = (ms: number) => Number(ms.toFixed(ms < 100 || isCited(event, context) ? 3 : 0));
  const whole = `sets timer ${list(({ name, ms }) => `${idText(name)} for ${rounded(ms)}${glue}ms`)}`;
  const isRoutine = timers.every(({ name, ms }) => {
    const before = context.past.durationOf(event.node, name);
    return before !== undefined && ms < ROUTINE_FACTOR * before && before < ROUTINE_FACTOR * ms;
  });
  const names = list(({ name }) => idText(name));
  if (context.isUntimed) return [`sets timer ${names}`];
  if (!isRoutine || isCited(event, context)) return [whole];
  // An id such as "w3" would not read as a timer.
  if (/\d/.test(names)) return [`sets timer ${names}`, whole];
  return [`sets ${names}`, `sets timer ${names}`, whole];
}

/** Only what is new in the last value of each key. A crash may fall between writes, so they are counted. */
function storeWordings({ effects }: Group, store: Store): Wordings {
  const written = new Map<string, Json>();
  applyWrites(written, effects);
  const wording = (width: number, most: number) => {
    const texts = [...written].map(([key, value]) => {
      const news = differences(store.get(key) ?? {}, value);
      if (news.length === 0 && store.has(key) && !isScalar(value)) return `${idText(key)} unchanged`;
      if (!isRecord(value) || !news[0]?.[0]) return `${idText(key)}=${brief(value, 2 * width)}`;
      news.sort(([, a], [, b]) => Number(isScalar(b)) - Number(isScalar(a)));
      const fields = news.map(([path, part]) => `${path.slice(1)}=${brief(part, width)}`);
      return `${idText(key)}: ${someOf(fields, most)}`;
    });
    // After the fields of a record, another key would look like one more field.
    if (texts.length <= groupsMax.usual && [...written.values()].some(isRecord)) return `stores ${texts.join(' and ')}`;
    return `stores ${someOf(texts, groupsMax.usual)}`;
  };
  const whole = [...written].map(([key, value]) => `${idText(key)}=${recordText(value, widths.usual)}`);
  const times = effects.length > written.size ? ` (${effects.length}${glue}writes)` : '';
  return [
    wording(widths.narrow, 4) + times,
    wording(widths.usual, 8) + times,
    `stores ${someOf(whole, groupsMax.usual)}${times}`,
  ];
}

function appendWordings({ effects }: Group, log: string): Wordings {
  const ops = effects.flatMap((it) => (it.kind === 'write' && it.op.kind === 'append' ? it.op : []));
  const values = ops.map(({ value }) => value);
  const head = `appends ${idText(log)}[${ops[0]?.index}${ops.length > 1 ? upTo + ops.at(-1)?.index : ''}]`;
  return [
    `${head}=${foldedText(values, 3)}`,
    `${head}=${values.length > 1 ? foldedText(values.map(outline)) : listText(values, widths.usual)}`,
    `${head}=${listText(values, widths.wide)}`,
  ];
}

const listText = (values: readonly Json[], width: number): string =>
  values.length > UNFOLDED_MAX
    ? foldedText(values.map(outline))
    : values.map((value) => recordText(value, width)).join(', ');

/** One phrase for each type, because outputs often alternate between two. */
function outputPhrases(group: Group, event: HandlerEvent, context: RowContext): Phrase[] {
  const { cause, node } = event;
  const outputs = group.effects.filter((it) => it.kind === 'output').map(({ value }) => value);
  const input = payloadOf(cause);
  const isNew = ([name, value]: Field) => !isSame(value, fieldOf(input, name));
  return [...new Set(outputs.map(typeOf))].map((type) => {
    const values = outputs.filter((value) => typeOf(value) === type);
    const [first = null] = values;
    const counted = (text: string) => (text.includes(upTo) ? text : `${values.length}${glue}×${glue}${text}`);
    const texts: Wordings =
      values.length === 1
        ? [
            recordText(outline(first), widths.narrow, isNew),
            recordText(first, widths.usual),
            recordText(first, widths.wide),
          ]
        : [
            counted(foldedText(values, 1)),
            counted(foldedText(values)),
            values.length > UNFOLDED_MAX ? counted(foldedText(values)) : listText(values, widths.usual),
          ];
    const wordings = texts
      .slice(leastDetail(group, event, context))
      .map((text) => `outputs ${values.length === 1 ? withIds(text, first, context.ids) : text}`);
    return { topic: 'output', wordings, strokes: [point(node, 'output', type)] };
  });
}

/** A message's fields are written where it arrives. They are written here if that is not drawn, or if this is cited. */
function sendPhrase(group: Group, event: HandlerEvent, context: RowContext): Phrase {
  const { flights, verbose, ids } = context;
  const sends = group.effects
    .filter((effect) => effect.kind === 'send')
    .map((send, i): Flight => ({ ...send, landings: flights.landings(refOf(event.n, group.start + 1 + i)) }));
  const messages = sends.map(({ message }) => message);
  const [first = null] = messages;
  const strokes = sends.map(
    ({ to, fate }): Stroke => ({ kind: 'stub', from: event.node, to, label: typeOf(first), fate }),
  );
  const to = (some: readonly Flight[], isTraced = false) => `→${glue}${targets(some, isTraced, event, context)}`;
  if (verbose) return { topic: 'send', wordings: [`${recordText(first, widths.verbose)} ${to(sends, true)}`], strokes };

  const isBroadcast = messages.every((message) => isSame(message, first));
  const times = new Set(sends.map((send) => send.to)).size < sends.length ? `${sends.length}${glue}×${glue}` : '';
  const wording = (width: number, keeps?: (field: Field) => boolean) => {
    const messageText = (message: Json) => withIds(recordText(message, width, keeps), message, ids);
    if (isBroadcast) return `${times}${messageText(first)} ${to(sends)}`;
    if (sends.length > UNFOLDED_MAX) return `${times}${foldedText(messages)} ${to(sends)}`;
    return sends.map((send) => `${messageText(send.message)} ${to([send])}`).join('; ');
  };
  const whole = [wording(widths.usual), wording(widths.wide)];
  if (isCited(event, context)) return { topic: 'send', wordings: whole.slice(group.marks.length > 0 ? 1 : 0), strokes };

  const bare = times + foldedText(messages, 0);
  const isDrawnLater = ({ landings }: Flight) => landings.some(({ n }) => flights.isShown(n));
  if (isBroadcast ? sends.some(isDrawnLater) : sends.every(isDrawnLater))
    return { topic: 'send', wordings: [`${bare} ${to(sends)}`, `${bare} ${to(sends, true)}`], strokes };
  if (flights.timesSent(typeOf(first)) <= RARE_MAX) return { topic: 'send', wordings: whole, strokes };
  const hasId = messages.some((message) => withIds('', message, ids) !== '');
  const least = hasId || fieldsOf(first).some(isFlag) ? wording(widths.narrow, isFlag) : `${bare} ${to(sends)}`;
  const named = wording(widths.narrow, (field) => isFlag(field) || context.named.has(field[0].toLowerCase()));
  const filled = wording(widths.narrow, ([, value]) => !isEmpty(value));
  return { topic: 'send', wordings: [least, ...(isBroadcast ? [named] : []), filled, ...whole], strokes };
}

type Flight = Send & { readonly landings: readonly Landing[] };

/**
 * `p2, p3 and → p4 (dropped)`: the receivers, by what the network did. `isTraced` adds the drawn events in which the
 * copies arrive.
 */
function targets(sends: readonly Flight[], isTraced: boolean, { node }: HandlerEvent, context: RowContext): string {
  const fate = (send: Flight) => {
    const isLost = send.landings.length > 0 && send.landings.every(({ lost }) => lost);
    const isFlying =
      isTraced && send.fate === 'sent' && send.landings.length === 0 && !context.played.includes(send.to);
    return `${fateOf(send)}${isLost ? ' (lost)' : ''}${isFlying ? ' (in flight)' : ''}`;
  };
  const receiver = ({ to, landings }: Flight) => {
    const drawn = landings.filter(({ n }) => isTraced && context.flights.isShown(n));
    return [to === node ? 'itself' : name(to), ...drawn.map(({ n }) => `#${n}`)].join(glue);
  };
  const lists = [...new Set(sends.map(fate))].sort().map((words) => {
    const some = sends.filter((send) => fate(send) === words);
    const receivers = new Set(some.map(({ to }) => to));
    const isAll = receivers.size > 3 && context.nodes.every((it) => receivers.has(it) === (it !== node));
    // Otherwise the fate might seem to be only that of the last receiver.
    const fates =
      receivers.size === 1
        ? words
        : words.replace(/\((?=lost|dropped|held|in flight)/, receivers.size === 2 ? '(both ' : '(all ');
    return (isAll ? `all${glue}others` : nodeList([...new Set(some.map(receiver))])) + fates.replaceAll(' ', glue);
  });
  return lists.join(` and${glue}→${glue}`);
}

/** What a report says about the code that a run executed, and about the code that it did not. */
import { name } from '../../engine/trace/describe.ts';
import type { HandlerEvent, RanFunction, TraceEvent, Unreached } from '../../engine/trace/events.ts';
import { typeOf, word } from '../../engine/trace/short.ts';
import { listOf, mentions } from '../../engine/trace/text.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { payloadOf } from '../diagram/payload.ts';
import { placeText } from './entries.ts';
import { handlerNames } from './handlers.ts';

type Run = { readonly events: readonly TraceEvent[] };

const NAMES_MAX = 10;
const PRINTS_MAX = 3;

/** "Server.onTimer" → "onTimer" */
export const shortName = (full: string): string => full.slice(full.lastIndexOf('.') + 1);

/** Lists the first `most`, and counts the others. */
export const listed = (items: readonly string[], most: number): string =>
  listOf(items.length > most ? [...items.slice(0, most), `${items.length - most} more`] : items);

export const asCode = (name: string): string => `\`${name}\``;

/**
 * The function that deals with this kind of event. Programs usually name it after the message or the request, as in
 * `onVoteReply`. One such function may only forward to another, so the one that executed the most lines is chosen.
 * If there is none, it is the handler itself.
 */
export function mainFunctionOf({ cause, ran = [] }: HandlerEvent): RanFunction | undefined {
  const letters = (text: string) => text.toLowerCase().replace(/[^a-z]/g, '');
  const handler = ran.find((it) => shortName(it.name) === handlerNames[cause.kind]) ?? ran[0];
  const type = letters(typeOf(payloadOf(cause)));
  if (type === '') return handler;
  const names = [type, `${type}d`, `${type}ed`, `on${type}`, `handle${type}`, `receive${type}`];
  const named = ran.filter((it) => names.includes(letters(shortName(it.name))));
  // A short function may be a getter if it is called `accepted`, or if it is in another file and called just `read`.
  const isSure = (it: RanFunction) => {
    const name = letters(shortName(it.name));
    return name === type ? it.file === handler?.file : !name.startsWith(type);
  };
  const candidates = named.some(isSure) || handler === undefined ? named : [handler, ...named];
  return candidates.toSorted((a, b) => b.lines.length - a.lines.length)[0];
}

/**
 * "After the restart in #9, a1 never read `state` from its storage; `recover` never ran." Only for a node that the
 * failure is about, because another may simply have had no use for the key.
 */
export function unreadWords({ events, facts, because, wait }: Counterexample): string | undefined {
  const handlers = events.filter((it) => it.kind === 'handler');
  const isConcerned = ({ n, node }: HandlerEvent) =>
    mentions(because, node) ||
    wait?.nodes.includes(node) ||
    handlers.some((it) => it.node === node && it.n >= n && facts.some(({ event }) => event === it.n));
  const restart = handlers.find((it) => it.unread !== undefined && isConcerned(it));
  if (restart?.unread === undefined) return undefined;
  const { keys, readers } = restart.unread;
  const idle = readers.length === 0 ? '' : `; ${listed(readers.map(shortName).map(asCode), NAMES_MAX)} never ran`;
  const unread = listOf(keys.map(word).map(asCode));
  return `After the restart in #${restart.n}, ${name(restart.node)} never read ${unread} from its storage${idle}.`;
}

/** Undefined if the run does not say which code it executed. */
export function unreachedIn({ events }: Run): Unreached | undefined {
  const last = events.findLast((it) => it.kind === 'handler' && it.unreached !== undefined);
  return last?.kind === 'handler' ? last.unreached : undefined;
}

export function unprintedWords(run: Run): string | undefined {
  const places = [...new Set(unreachedIn(run)?.prints.map((it) => placeText(it, '')))];
  if (places.length === 0) return undefined;
  return `This run never reaches the ${places.length === 1 ? 'print' : 'prints'} at ${listed(places, PRINTS_MAX)}.`;
}

/** False only if the run is known not to execute this line. */
export const mayHaveRun = (run: Run, { file, line }: { readonly file: string; readonly line: number }): boolean =>
  !unreachedIn(run)?.ranges.some((it) => it.file === file && it.from <= line && line <= it.to);

/** False only if the run is known to have neither a node nor a handler's code in this file. */
export function mayUseFile({ events }: Run, file: string): boolean {
  const handlers = events.filter((it) => it.kind === 'handler');
  const files = handlers.flatMap((it) => [it.file ?? [], it.ran?.map((ran) => ran.file) ?? []].flat());
  return files.length === 0 || files.includes(file);
}

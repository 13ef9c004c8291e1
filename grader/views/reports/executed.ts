/** What a report says about the code that a run executed, and about the code that it did not. */
import { name } from '../../engine/trace/describe.ts';
import type { HandlerEvent, RanFunction, TraceEvent, Unreached } from '../../engine/trace/events.ts';
import { typeOf, word } from '../../engine/trace/short.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { type Entry, placeText } from './entries.ts';

type Run = { readonly events: readonly TraceEvent[] };

const NAMES_MAX = 8;
const PRINTS_MAX = 3;

/** "Server.onTimer" → "onTimer" */
const shortName = (full: string): string => full.slice(full.lastIndexOf('.') + 1);

/** Lists the first `most`, and counts the others. */
function listed(items: readonly string[], most: number): string {
  if (items.length > most) return `${items.slice(0, most).join(', ')} and ${items.length - most} more`;
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/**
 * The function that deals with this kind of event. Programs usually name it after the message or the request, as in
 * `onVoteReply`. Otherwise it is the handler itself.
 */
export function mainFunctionOf({ cause, ran = [] }: HandlerEvent): RanFunction | undefined {
  const letters = (text: string) => text.toLowerCase().replace(/[^a-z]/g, '');
  const subject = cause.kind === 'deliver' ? cause.message : cause.kind === 'request' ? cause.request : null;
  const type = letters(typeOf(subject));
  const named = ran.slice(1).find((it) => type !== '' && letters(shortName(it.name)).endsWith(type));
  return named ?? ran[0];
}

/** The code of the handler that broke the rule. An exception has its own line, which says more. */
export function ranEntries({ events, focus, where }: Counterexample): Entry[] {
  const event = events.find(({ n }) => n === focus);
  const main = event?.kind === 'handler' && where === null ? mainFunctionOf(event) : undefined;
  if (event?.kind !== 'handler' || main === undefined) return [];
  const later = event.ran?.slice(event.ran.indexOf(main)) ?? [];
  const names = [...new Set(later.map((it) => `\`${shortName(it.name)}\``))];
  const place = { file: main.file, line: main.from };
  return [{ kind: 'source', label: `Ran in #${event.n}`, place, text: listed(names, NAMES_MAX), ran: main }];
}

/** "After the restart in #9, a1 never read `state` from its storage; `recover` never ran." */
export function unreadWords({ events }: Run): string | undefined {
  const restart = events.find((it) => it.kind === 'handler' && it.unread !== undefined);
  if (restart?.kind !== 'handler' || restart.unread === undefined) return undefined;
  const code = (names: readonly string[]) =>
    listed(
      names.map((it) => `\`${it}\``),
      NAMES_MAX,
    );
  const { keys, readers } = restart.unread;
  const idle = readers.length === 0 ? '' : `; ${code(readers.map(shortName))} never ran`;
  return `After the restart in #${restart.n}, ${name(restart.node)} never read ${code(keys.map(word))} from its storage${idle}.`;
}

/** Undefined if the run does not say which code it executed. */
function unreachedIn({ events }: Run): Unreached | undefined {
  const last = events.findLast((it) => it.kind === 'handler' && it.unreached !== undefined);
  return last?.kind === 'handler' ? last.unreached : undefined;
}

export function unprintedWords(run: Run): string | undefined {
  const places = [...new Set(unreachedIn(run)?.prints.map((it) => placeText(it, '')))];
  if (places.length === 0) return undefined;
  return `The ${places.length === 1 ? 'print' : 'prints'} at ${listed(places, PRINTS_MAX)} never ran in this run.`;
}

/** False only if the run is known not to execute this line. */
export const mayHaveRun = (run: Run, { file, line }: { readonly file: string; readonly line: number }): boolean =>
  !unreachedIn(run)?.ranges.some((it) => it.file === file && it.from <= line && line <= it.to);

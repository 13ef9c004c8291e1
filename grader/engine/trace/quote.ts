/** Puts strings and values from a test or a program into a sentence, where they must not read as part of it. */
import type { Json } from '#contract';
import { short } from './short.ts';
import { harmless, shortenMiddle } from './text.ts';

/** In columns, without the quotes. */
const STRING_MAX = 24;
const VALUE_MAX = 48;
/** From this length on, so much is left out that the length is worth stating. */
const LONG = 100;

/** An id, a key or a name: `t1` as it is, but `"rent of May"` and `"9"` in quotes. */
export const showName = (text: string): string =>
  text.length <= STRING_MAX && /^[A-Za-z][\w./#-]*$/.test(text) ? text : showValue(text);

/** Any value. A string is always quoted, and a long one loses its middle, because strings tend to differ at the end. */
export function showValue(value: Json): string {
  if (typeof value !== 'string') return short(value, VALUE_MAX);
  const isLong = value.length >= LONG;
  const ends = isLong ? `${value.slice(0, STRING_MAX)}…${value.slice(-STRING_MAX)}` : value;
  const quoted = `"${shortenMiddle(harmless(ends), STRING_MAX).replaceAll('"', '\\"')}"`;
  return isLong ? `${quoted} (${value.length} characters)` : quoted;
}

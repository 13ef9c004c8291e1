/**
 * `localeCompare` with one fixed order, whatever the locale. For printable ASCII it is Node's order for English:
 * punctuation, digits, and then letters, with case only breaking ties. Other characters follow, by UTF-16 code unit.
 */
import type { Spend } from './spend.ts';

const punctuation = '\t\n\v\f\r _-,;:!?.\'"()[]{}@*/\\&#%';
const alphabet = `${punctuation}\`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz`;
const ranks: ReadonlyMap<string, number> = new Map(
  [...alphabet].flatMap((character, rank) => [
    [character, rank],
    [character.toUpperCase(), rank],
  ]),
);

type Options = Pick<Intl.CollatorOptions, 'caseFirst' | 'ignorePunctuation' | 'numeric' | 'sensitivity'>;

/** Returns the function that stands in for `text` in `text.localeCompare(…)`; see `compiler/replaced-methods.ts`. */
export const makeComparable =
  (spend: Spend) =>
  (text: unknown): unknown => {
    if (typeof text !== 'string' && !(text instanceof String)) return text;
    return {
      localeCompare(other: unknown, _locales?: unknown, options: Options = {}): number {
        const a = String(text);
        const b = String(other);
        spend(1 + ((a.length + b.length) >>> 2));
        return compareTexts(a, b, options);
      },
    };
  };

function compareTexts(a: string, b: string, options: Options): number {
  const order = compareLists(ranksOf(a, options), ranksOf(b, options));
  if (order !== 0 || options.sensitivity === 'base' || options.sensitivity === 'accent') return order;
  if (options.caseFirst === 'upper') return compareLists(casesOf(b), casesOf(a));
  return compareLists(casesOf(a), casesOf(b));
}

const rankOf = (character: string): number => ranks.get(character) ?? alphabet.length + character.charCodeAt(0);

function ranksOf(text: string, { numeric, ignorePunctuation }: Options): number[] {
  const result: number[] = [];
  for (const part of numeric ? (text.match(/\d+|\D/g) ?? []) : text.split('')) {
    if (numeric && /\d/.test(part)) {
      // Without leading zeros, the longer number is the greater one.
      const digits = part.replace(/^0+/, '');
      result.push(rankOf('0'), digits.length);
      for (const digit of digits) result.push(rankOf(digit));
    } else if (!ignorePunctuation || !punctuation.includes(part)) result.push(rankOf(part));
  }
  return result;
}

/** 0 for each small letter, and 1 for each capital. */
const casesOf = (text: string): number[] => (text.match(/[A-Za-z]/g) ?? []).map((letter) => (letter <= 'Z' ? 1 : 0));

function compareLists(a: readonly number[], b: readonly number[]): number {
  for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return Math.sign(a[i]! - b[i]!);
  return Math.sign(a.length - b.length);
}

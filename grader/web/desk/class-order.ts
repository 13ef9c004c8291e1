/** Searching and sorting the class, without the DOM. */
import type { OverviewRow } from './api.ts';

/** `attention` puts those who wait for a decision first. A number is the index of a column. */
export type SortKey = 'attention' | 'name' | 'total' | number;

export interface Order {
  readonly key: SortKey;
  readonly isReversed: boolean;
}

/** "Lovelace, Ada" as Canvas writes it, or else the last word, which is only a guess. */
export function lastNameOf(name: string): string {
  const [before = '', after] = name.replace(/,? (Jr|Sr|II|III|IV)\.?$/, '').split(',');
  return after === undefined ? (before.trim().split(/\s+/).at(-1) ?? '') : before.trim();
}

const withoutAccents = (text: string): string =>
  text
    .normalize('NFKD')
    .replace(/[\p{M}'’]/gu, '')
    .toLowerCase();

type Searched = Pick<OverviewRow, 'name' | 'id' | 'aliases'> & Partial<Pick<OverviewRow, 'flags'>>;

/** The rows whose name, ids or flags have every word of the query. */
export function matching<T extends Searched>(rows: readonly T[], query: string): T[] {
  const words = withoutAccents(query).split(/[\s,]+/);
  return rows.filter(({ name, id, aliases, flags = [] }) => {
    const text = withoutAccents([name, id, ...aliases, ...flags.map(({ label }) => label)].join(' '));
    return words.every((word) => text.includes(word));
  });
}

const collator = new Intl.Collator(undefined, { numeric: true });

export const byLastName = ({ name: a }: { readonly name: string }, { name: b }: { readonly name: string }): number =>
  collator.compare(lastNameOf(a), lastNameOf(b)) || collator.compare(a, b);

function rankOf({ flags, total, cells }: OverviewRow, key: SortKey): number {
  if (key === 'name') return 0;
  if (key === 'attention') return flags.some(({ isUrgent }) => isUrgent) ? 0 : 2 - Math.min(1, flags.length);
  const value = key === 'total' ? total : cells[key];
  return typeof value === 'number' ? value : -1;
}

/** Ties are in the order of the last names. */
export function sorted(rows: readonly OverviewRow[], { key, isReversed }: Order): OverviewRow[] {
  const inOrder = rows.toSorted((a, b) => rankOf(a, key) - rankOf(b, key) || byLastName(a, b));
  return isReversed ? inOrder.reverse() : inOrder;
}

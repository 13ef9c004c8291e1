/** The actual contents of the disks in part A, derived from the puts and from the faults of individual pages. */
import { type Facts, type Json, type NodeId, type PropertyContext, sharedOptions, showValue } from '#course';
import type { StableTypes } from '../protocol.ts';

interface Copy {
  data: Json;
  bad: boolean;
}

interface Page {
  readonly copies: readonly [Copy, Copy];
  /** Whether a put of this page has been requested. */
  isRequested: boolean;
  /** For each copy, whether its contents have replaced a good null since then. A repair has no reason to do that. */
  readonly isPut: [boolean, boolean];
}

/** A page that has never been touched is good and contains null. */
export type Pages = { [page: number]: Page };

function pageOf(pages: Pages, page: number): Page {
  const blank = { data: null, bad: false };
  pages[page] ??= { copies: [{ ...blank }, { ...blank }], isRequested: false, isPut: [false, false] };
  return pages[page];
}

const copiesOf = (pages: Pages, page: number) => pageOf(pages, page).copies;

export function onRequest<S extends { readonly pages: Pages }>(state: S, fact: Facts<StableTypes>['request']): S {
  if (fact.request.type === 'put') pageOf(state.pages, fact.request.page).isRequested = true;
  return state;
}

function overwrite({ copies, isRequested, isPut }: Page, copy: 0 | 1, data: Json): void {
  const old = copies[copy];
  if (JSON.stringify(data) === JSON.stringify(old.data)) return;
  isPut[copy] = isRequested && old.data === null && !old.bad;
  old.data = data;
}

export function onPut<S extends { readonly pages: Pages }>(state: S, { copy, page, data, fate }: Facts['put']): S {
  if (fate === 'null') return state;
  overwrite(pageOf(state.pages, page), copy, data);
  copiesOf(state.pages, page)[copy].bad = fate === 'bad';
  return state;
}

export function onDisk<S extends { readonly pages: Pages }>(state: S, { copy, page, data, change }: Facts['disk']): S {
  if (data !== undefined) overwrite(pageOf(state.pages, page), copy, data);
  copiesOf(state.pages, page)[copy].bad = change !== 'revives';
  return state;
}

export const isGood = (pages: Pages, copy: 0 | 1, page: number): boolean => !copiesOf(pages, page)[copy].bad;

export function holds(pages: Pages, copy: 0 | 1, page: number, data: Json): boolean {
  const found = copiesOf(pages, page)[copy];
  return !found.bad && JSON.stringify(found.data) === JSON.stringify(data);
}

export const isLost = (pages: Pages, page: number): boolean => copiesOf(pages, page).every(({ bad }) => bad);

/** What a rule demands of the two copies of a page. */
export type Demand = (pages: Pages, page: number) => boolean;

export const areGood: Demand = (pages, page) => copiesOf(pages, page).every(({ bad }) => !bad);

/** One copy still holds null, and a repair may have written the other with the program's own encoding of null. */
const isEmpty = ({ copies, isPut }: Page): boolean =>
  copies.some(({ data }) => data === null) && copies.every(({ data }, copy) => data === null || !isPut[copy]);

export const areGoodAndEqual: Demand = (pages, page) =>
  areGood(pages, page) && (holds(pages, 1, page, copiesOf(pages, page)[0].data) || isEmpty(pageOf(pages, page)));

export const pagesOf = (pages: Pages): number[] => Object.keys(pages).map(Number);

/** A page that cleanup has yet to repair. */
export const dirtyPage = (pages: Pages, isClean: Demand): number | undefined =>
  pagesOf(pages).find((page) => !isClean(pages, page) && !isLost(pages, page));

/** A page at the moment of a violation. */
export interface PageState {
  readonly page: number;
  readonly copies: readonly Readonly<Copy>[];
}

/** The details of a violation by a node that concerns a page. */
export interface AboutPage extends PageState {
  readonly node: NodeId;
}

export const stateOfPage = (pages: Pages, page: number): PageState => ({
  page,
  copies: copiesOf(pages, page).map((copy) => ({ ...copy })),
});

/** `copy 0 holds "b" and copy 1 is bad`. */
export const holding = (copies: PageState['copies']): string =>
  copies.map(({ data, bad }, copy) => `copy ${copy} ${bad ? 'is bad' : `holds ${showValue(data)}`}`).join(' and ');

/** T_D in µs. The extra millisecond allows for programs that divide T_D and round. */
export const repairTimeIn = (context: PropertyContext<StableTypes>): number =>
  1000 * (sharedOptions(context).cleanupEvery + 1);

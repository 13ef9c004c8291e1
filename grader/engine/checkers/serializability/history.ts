/**
 * A history of transactions on a store of lists, after Elle's "list-append" workload (Kingsbury and Alvaro 2020, §3).
 * Every key starts as an empty list. No value is appended to the same key twice, so a list tells its own history.
 */
import { short, word } from '../../trace/short.ts';

export type ListOp =
  | { readonly type: 'get' | 'delete'; readonly key: string }
  | { readonly type: 'append'; readonly key: string; readonly value: string };

export type List = readonly string[];

export interface Transaction {
  readonly name: string;
  readonly ops: readonly ListOp[];
  /** On any clock that the whole history shares. Equal times are concurrent. */
  readonly asked: number;
  /**
   * `results` has, for each op, the list that its key held just before it; null if the transaction was aborted. Without
   * an answer, it may have taken effect at any time after `asked`, or never.
   */
  readonly answer?: { readonly at: number; readonly results: readonly List[] | null };
}

export function listAfter(op: ListOp, before: List): List {
  if (op.type === 'append') return [...before, op.value];
  return op.type === 'delete' ? [] : before;
}

export const isPrefix = (start: List, whole: List): boolean => start.every((value, place) => whole[place] === value);

export const isSameList = (one: List, other: List): boolean => one.length === other.length && isPrefix(one, other);

/** The newest values explain the most. */
const SHOWN_MAX = 6;

export function showList(list: List): string {
  const values = list.slice(-SHOWN_MAX).map((value) => short(value, 20));
  return `[${[...(list.length > SHOWN_MAX ? ['…'] : []), ...values].join(', ')}]`;
}

/** "t2 saw a/x = [v1]" */
export const showSeen = ({ name }: Transaction, key: string, list: List): string =>
  `${name} saw ${word(key)} = ${showList(list)}`;

export const showOp = (op: ListOp): string =>
  op.type === 'append' ? `append ${short(op.value, 20)} to ${word(op.key)}` : `${op.type} ${word(op.key)}`;

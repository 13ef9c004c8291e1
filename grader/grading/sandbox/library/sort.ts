/**
 * `sort` and `toSorted` with one fixed algorithm. JavaScript leaves it to the engine which elements are compared, and
 * what an inconsistent comparator such as `(a, b) => a > b` yields. A program would then take different steps, and earn
 * different points, in Firefox and in Node.
 *
 * This is a stable merge sort. On fewer than 64 elements it makes the same comparisons as Node 20.
 */

type Compare = (a: unknown, b: unknown) => number;
type List = { [index: number]: unknown; readonly length: unknown };

/** Shorter lists are sorted by insertion. */
const MERGE_MIN = 64;

const native = { sort: Array.prototype.sort, toSorted: Array.prototype.toSorted };

/** Replacements for the methods of `Array.prototype`. */
export const sortMethods = {
  sort(this: unknown, comparator: unknown): unknown {
    const compare = compareFor(comparator);
    const list = listOf(this);
    const length = lengthOf(list);
    if (length < 2) return list;
    const present: unknown[] = [];
    for (let i = 0; i < length; i++) if (i in list) present.push(list[i]);
    const sorted = sortedValues(present, compare);
    for (let i = 0; i < sorted.length; i++) list[i] = sorted[i];
    for (let i = sorted.length; i < length; i++) delete list[i];
    return list;
  },

  toSorted(this: unknown, comparator: unknown): unknown[] {
    const compare = compareFor(comparator);
    const list = listOf(this);
    const values: unknown[] = new Array(lengthOf(list));
    for (let i = 0; i < values.length; i++) values[i] = list[i];
    return sortedValues(values, compare);
  },
};

/** Stands in for `list` in `list.sort(…)` where the realm is not sealed; see `compiler/replaced-methods.ts`. */
export function sortable(list: unknown): unknown {
  if (!Array.isArray(list) || list.sort !== native.sort || list.toSorted !== native.toSorted) return list;
  return { sort: sortMethods.sort.bind(list), toSorted: sortMethods.toSorted.bind(list) };
}

function listOf(receiver: unknown): List {
  if (receiver === undefined || receiver === null) throw new TypeError('There is nothing to sort.');
  return Object(receiver);
}

const lengthOf = (list: List): number => Math.max(0, Math.trunc(+(list.length as number)) || 0);

function compareFor(comparator: unknown): Compare {
  if (comparator === undefined) return compareAsText;
  if (typeof comparator !== 'function') throw new TypeError('The comparator must be a function.');
  return comparator as Compare; // the result is converted where it is used
}

function compareAsText(a: unknown, b: unknown): number {
  const first = `${a}`;
  const second = `${b}`;
  return first < second ? -1 : Number(first > second);
}

/** The unary plus converts as the built-in method does: `true` is 1, and a BigInt is an error. */
const comesBefore = (a: unknown, b: unknown, compare: Compare): boolean => +compare(a, b) < 0;

/** `undefined` comes last, and the comparator never sees it. */
function sortedValues(values: readonly unknown[], compare: Compare): unknown[] {
  const defined = values.filter((value) => value !== undefined);
  // Nobody can observe how strings are compared, and the engine is faster.
  const isPlain = compare === compareAsText && defined.length >= MERGE_MIN && defined.every(isString);
  const sorted: unknown[] = isPlain ? native.sort.call(defined) : mergeSort(defined, compare);
  while (sorted.length < values.length) sorted.push(undefined);
  return sorted;
}

const isString = (value: unknown): boolean => typeof value === 'string';

/** It may reorder `values`. */
function mergeSort(values: unknown[], compare: Compare): unknown[] {
  if (values.length < MERGE_MIN) return insertionSort(values, compare);
  const middle = values.length >>> 1;
  const left = mergeSort(values.slice(0, middle), compare);
  const right = mergeSort(values.slice(middle), compare);
  if (!comesBefore(right[0], left.at(-1), compare)) return left.concat(right);
  const merged: unknown[] = [];
  let l = 0;
  let r = 0;
  while (l < left.length && r < right.length)
    merged.push(comesBefore(right[r], left[l], compare) ? right[r++] : left[l++]);
  return merged.concat(left.slice(l), right.slice(r));
}

/** Binary insertion, in place. */
function insertionSort(values: unknown[], compare: Compare): unknown[] {
  if (values.length < 2) return values;
  for (let next = orderFirstRun(values, compare); next < values.length; next++) {
    const value = values[next];
    let low = 0;
    let high = next;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (comesBefore(value, values[middle], compare)) high = middle;
      else low = middle + 1;
    }
    for (let i = next; i > low; i--) values[i] = values[i - 1];
    values[low] = value;
  }
  return values;
}

/** Returns the length of the ascending or strictly descending run at the start, and reverses a descending one. */
function orderFirstRun(values: unknown[], compare: Compare): number {
  const isDescending = comesBefore(values[1], values[0], compare);
  let length = 2;
  while (length < values.length && comesBefore(values[length], values[length - 1], compare) === isDescending) length++;
  if (isDescending) values.splice(0, length, ...values.slice(0, length).reverse());
  return length;
}

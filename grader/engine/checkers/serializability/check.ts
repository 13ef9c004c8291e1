/** Strict serializability (Papadimitriou 1979) of a history of transactions. */
import { checkLinearizable } from '../consistency/check.ts';
import type { Limits } from '../consistency/history.ts';
import type { Model } from '../consistency/model.ts';
import { type Anomaly, anomalies, anomaly, firstResultOn } from './anomalies.ts';
import { explainCycle, explainFork, explainInterleaving } from './explain.ts';
import { findCycle } from './graph.ts';
import { isSameList, type List, listAfter, showList, showSeen, type Transaction } from './history.ts';
import { KeyHistories } from './key-history.ts';

export type SerializabilityResult =
  { readonly kind: 'ok' } | Anomaly | { readonly kind: 'not-established'; readonly because: string };

/**
 * Whether the committed transactions, together with some of those without an answer, could have run one at a time, each
 * between its request and its answer. If not, the result is the anomaly that the earliest answer reveals.
 *
 * Without deletions, the time is about linear in the size of the history, times log n to find the earliest anomaly.
 * With them, an empty list no longer says when it was read, so a history without a cycle also needs a search, which
 * `limits` bounds.
 */
export function checkStrictlySerializable(history: readonly Transaction[], limits: Limits = {}): SerializabilityResult {
  let result = checkWhole(history, limits);
  if (result.kind !== 'anomaly') return result;
  // One mistake causes many anomalies, and the first is closest to it. A later answer never makes one go away.
  const moments = history.flatMap(({ answer }) => answer?.at ?? []).sort((a, b) => a - b);
  let low = 0;
  let high = moments.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const earlier = checkWhole(historyUntil(moments[middle] as number, history), limits); // in bounds
    if (earlier.kind === 'anomaly') {
      result = earlier;
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return result;
}

function historyUntil(moment: number, history: readonly Transaction[]): Transaction[] {
  return history
    .filter(({ asked }) => asked <= moment)
    .map(({ answer, ...request }) => (answer !== undefined && answer.at <= moment ? { ...request, answer } : request));
}

function checkWhole(history: readonly Transaction[], limits: Limits): SerializabilityResult {
  const keys = new KeyHistories(history);
  for (const transaction of history) {
    const results = transaction.answer?.results;
    const wrong = results ? keys.addResults(transaction, results) : undefined;
    if (wrong?.kind === 'fork') return explainFork(wrong);
    if (wrong?.kind === 'interleaving') return explainInterleaving(wrong);
    if (wrong !== undefined) return wrong;
  }
  const cycle = findCycle(history, keys.all);
  if (cycle !== undefined) return explainCycle(cycle, keys);
  return keys.all.some(({ mayBeDeleted }) => mayBeDeleted) ? searchForOrder(history, limits) : { kind: 'ok' };
}

type Store = ReadonlyMap<string, List>;

function storeAsJson(store: Store): string {
  const entries = [...store].filter(([, list]) => list.length > 0);
  return JSON.stringify(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Strict serializability is the linearizability of the whole store, with transactions as its operations. */
const wholeStore: Model<Store, Transaction> = {
  init: new Map(),
  step(before, { ops }, output) {
    const store = new Map(before);
    const results = output as readonly List[] | undefined; // see `searchForOrder`
    for (const [place, op] of ops.entries()) {
      const list = store.get(op.key) ?? [];
      if (!isSameList(list, results?.[place] ?? list)) return undefined;
      store.set(op.key, listAfter(op, list));
    }
    return store;
  },
  reads: ({ ops }) => ops.every(({ type }) => type === 'get'),
  key: storeAsJson,
  describe: ({ name }) => name,
  describeState: storeAsJson,
};

function searchForOrder(history: readonly Transaction[], limits: Limits): SerializabilityResult {
  const candidates = history.filter(({ answer }) => answer?.results !== null);
  const operations = candidates.map((input) => {
    const { name, asked, answer } = input;
    return { client: name, input, asked, ...(answer && { answer: { at: answer.at, output: answer.results } }) };
  });
  const result = checkLinearizable(operations, wholeStore, limits);
  if (result.kind === 'ok') return { kind: 'ok' };
  if (result.kind === 'not-established') return result;
  const first = candidates[result.first] as Transaction; // both are indices into it
  const second = candidates[result.second] as Transaction;
  const store: Store = new Map(JSON.parse(result.prefixes[0]?.state ?? '[]'));
  return explainMismatch(first, second, store);
}

/** `store`: what the longest valid order leaves, which `second` cannot follow. */
function explainMismatch(first: Transaction, second: Transaction, store: Store): Anomaly {
  const { name, ops, answer } = second;
  const transactions = [name];
  for (const key of new Set(ops.map((op) => op.key))) {
    const seen = answer?.results?.[ops.findIndex((op) => op.key === key)] ?? [];
    const held = store.get(key) ?? [];
    if (isSameList(seen, held)) continue;
    const what = `${showSeen(second, key, seen)}, but the longest valid order of the others leaves ${showList(held)}.`;
    const result = firstResultOn(second, key);
    return anomaly(anomalies.noSerialOrder({ transactions, key, result }), what, [first, second]);
  }
  const what = `no order of the appends and deletions explains the results of ${name}.`;
  return anomaly(anomalies.noSerialOrder({ transactions }), what, [first, second]);
}

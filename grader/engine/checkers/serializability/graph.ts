/**
 * The dependency graph of a history (Adya 1999, §3.1.4), with edges for real time. An edge says that one transaction
 * must come before another, so a cycle shows that no order exists. Edges that follow from others are left out, which
 * keeps the graph about as large as the history.
 */
import { addTo } from '../../base/groups.ts';
import type { Transaction } from './history.ts';
import type { KeyHistory } from './key-history.ts';

/** A number n stands for the moment of the nth commit. Without these, real time would need an edge for every pair. */
type Vertex = Transaction | number;

/** Each transaction of the result must come before the next, and the last before the first. */
export function findCycle(history: readonly Transaction[], keys: readonly KeyHistory[]): Transaction[] | undefined {
  // A transaction without an answer has taken effect if anybody saw one of its values. Otherwise it need not have.
  const committed = history.filter(({ answer }) => answer?.results);
  const effective = new Set(committed);
  for (const key of keys) {
    for (const value of key.orders.flat()) effective.add(key.writerOf(value) as Transaction); // see `addRead`
  }
  const graph = new Graph();
  for (const key of keys) addConflicts(graph, key, effective);
  addRealTime(graph, committed, effective);
  return graph.cycle()?.filter((vertex) => typeof vertex !== 'number');
}

function addConflicts(graph: Graph, key: KeyHistory, effective: ReadonlySet<Transaction>): void {
  // Every write is accounted for: one that took effect, but that nobody saw, comes after all that were seen.
  const seen = new Set(key.orders.flat());
  const unseen = [...key.appends].filter(([value, { writer }]) => effective.has(writer) && !seen.has(value));
  const lastWriters = key.mayBeDeleted ? [] : unseen.map(([, { writer }]) => writer);
  const precedes = (before: Transaction | undefined, nextValue: string | undefined) => {
    for (const writer of nextValue === undefined ? lastWriters : [key.writerOf(nextValue)]) graph.add(before, writer);
  };
  for (const order of key.orders) {
    for (const [place, value] of order.entries()) precedes(key.writerOf(value), order[place + 1]);
  }
  for (const [reader, list] of key.reads) {
    graph.add(key.writerOf(list.at(-1)), reader);
    precedes(reader, key.orderAfter(list)[list.length]);
  }
}

function addRealTime(graph: Graph, committed: readonly Transaction[], effective: ReadonlySet<Transaction>): void {
  // The sort is stable, so a request comes before an answer at the same time.
  const moments = [
    ...[...effective].map((transaction) => ({ at: transaction.asked, transaction, isAnswer: false })),
    ...committed.map((transaction) => ({ at: transaction.answer?.at ?? 0, transaction, isAnswer: true })),
  ].sort((a, b) => a.at - b.at);
  let commits = 0;
  for (const { transaction, isAnswer } of moments) {
    if (isAnswer) {
      graph.add(commits, commits + 1);
      graph.add(transaction, ++commits);
    } else {
      graph.add(commits, transaction);
    }
  }
}

class Graph {
  private readonly successors = new Map<Vertex, Vertex[]>();

  add(from: Vertex | undefined, to: Vertex | undefined): void {
    if (from !== undefined && to !== undefined && from !== to) addTo(this.successors, from, to);
  }

  /** A depth-first search, which uses up the edges. It has its own stack, because a path may span the history. */
  cycle(): Vertex[] | undefined {
    const onPath = new Set<Vertex>();
    for (const start of this.successors.keys()) {
      const path = [start];
      for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
        onPath.add(last);
        const next = this.successors.get(last)?.pop();
        if (next === undefined) {
          onPath.delete(last);
          path.pop();
        } else if (onPath.has(next)) {
          return path.slice(path.indexOf(next));
        } else {
          path.push(next);
        }
      }
    }
    return undefined;
  }
}

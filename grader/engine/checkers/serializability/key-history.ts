/** What a history says about each key on its own: who wrote and who saw which values, and in which order they came. */
import { short, word } from '../../trace/short.ts';
import {
  type Anomaly,
  type AnomalyKind,
  anomalies,
  anomaly,
  firstResultOn,
  namesOf,
  type WrongResult,
} from './anomalies.ts';
import type { List, ListOp, Transaction } from './history.ts';
import { isPrefix, isSameList, listAfter, showList, showSeen } from './history.ts';

/** A list that the key held at some time, according to a committed transaction. */
export interface Version {
  readonly list: List;
  readonly witness: Transaction;
}

const overlap = (one: Transaction, other: Transaction): boolean =>
  one.asked <= (other.answer?.at ?? Infinity) && other.asked <= (one.answer?.at ?? Infinity);

export class KeyHistory {
  readonly key: string;
  /** Value → the transaction that appends it, and the value that the same transaction appends just before. */
  readonly appends = new Map<string, { readonly writer: Transaction; readonly follows: string | undefined }>();
  /** Committed transaction → the list that it found, before any op of its own. */
  readonly reads = new Map<Transaction, List>();
  /** The transactions that ask to delete it, even if they were aborted. */
  readonly deleters: Transaction[] = [];
  /** Whether a transaction that was not aborted deletes it. */
  mayBeDeleted = false;
  /** The longest version of each generation. A deletion starts a new generation, which is named by its first value. */
  private readonly longest = new Map<string | undefined, Version>();
  /** Value → the latest version that contained it. Only for a deleted key. */
  private readonly lastSeenIn = new Map<string, Version>();

  constructor(key: string) {
    this.key = key;
  }

  /** The values of each generation, in the order in which they were appended. */
  get orders(): List[] {
    return [...this.longest.values()].map(({ list }) => list);
  }

  /** The order that begins with this list. An empty list of a deleted key could begin any, so it gets none. */
  orderAfter(list: List): List {
    return this.longest.get(this.generationOf(list))?.list ?? [];
  }

  writerOf(value: string | undefined): Transaction | undefined {
    return value === undefined ? undefined : this.appends.get(value)?.writer;
  }

  /** Returns an earlier version that contradicts this one, because neither is a prefix of the other. */
  addVersion(version: Version): Version | undefined {
    const generation = this.generationOf(version.list);
    // A value is appended once, so it belongs to one generation.
    for (const value of this.mayBeDeleted ? version.list : []) {
      const other = this.lastSeenIn.get(value);
      if (other !== undefined && this.generationOf(other.list) !== generation) return other;
      this.lastSeenIn.set(value, version);
    }
    const known = this.longest.get(generation);
    if (known === undefined || isPrefix(known.list, version.list)) this.longest.set(generation, version);
    else if (!isPrefix(version.list, known.list)) return known;
    return undefined;
  }

  /** Returns an anomaly if no order of any transactions could produce this list. */
  addRead(reader: Transaction, list: List): Anomaly | undefined {
    this.reads.set(reader, list);
    const result = firstResultOn(reader, this.key);
    const earlier = new Set<string>();
    for (const value of list) {
      const { writer, follows } = this.appends.get(value) ?? {};
      const found = (kind: AnomalyKind, why: (shown: string) => string, ...others: Transaction[]) => {
        const transactions = namesOf(reader, writer ?? reader, ...others);
        const details = { transactions, key: this.key, result, value, ...(writer && { writer: writer.name }) };
        const what = `${showSeen(reader, this.key, list)}, ${why(short(value, 20))}.`;
        return anomaly(kind(details), what, [writer ?? reader, reader]);
      };
      if (writer === undefined)
        return found(anomalies.garbageRead, (it) => `but nobody had appended ${it} to that key`);
      if (writer.answer?.results === null) return this.abortedRead(reader, result, list, value, writer);
      if (earlier.has(value))
        return found(anomalies.duplicateWrite, (it) => `but ${writer.name} appends ${it} only once`);
      if (writer === reader)
        return found(anomalies.futureRead, (it) => `including the ${it} that it was about to append`);
      if (follows !== undefined && !earlier.has(follows)) {
        const order = (it: string) => `but ${writer.name} appends ${short(follows, 20)} before ${it}`;
        const deleter = this.deletersDuring(writer).find(
          (it) => it.answer === undefined || this.hasDeleted(it, follows),
        );
        if (deleter === undefined || list.includes(follows)) return found(anomalies.wrongResult, order);
        const why = (it: string) => `${order(it)}, as if the delete of ${deleter.name} came in between`;
        return found(anomalies.dirtyWrite, why, deleter);
      }
      earlier.add(value);
    }
    return undefined;
  }

  /**
   * The reader's op at `index` found `later`, although its own ops had left `earlier`. Undefined unless another
   * transaction can explain that.
   */
  interference(reader: Transaction, index: number, earlier: List, later: List): Anomaly | Interleaving | undefined {
    const result = { transaction: reader.name, index, expected: earlier };
    for (const value of later) {
      const writer = this.writerOf(value);
      if (writer === undefined) return undefined;
      if (writer.answer?.results === null) return this.abortedRead(reader, result, later, value, writer);
    }
    const ownOps = reader.ops.slice(0, index);
    const hasWritten = ownOps.some(({ type, key }) => key === this.key && type !== 'get');
    // A value is appended once, so nobody can bring back one that the reader has deleted.
    const added = later.filter((value) => !earlier.includes(value));
    if (added.some((value) => this.writerOf(value) === reader || this.reads.get(reader)?.includes(value)))
      return undefined;

    const value = isPrefix(earlier, later) ? added[0] : undefined;
    const writer = this.writerOf(value);
    if (value !== undefined && writer !== undefined && overlap(reader, writer)) {
      const op = reader.ops[index] as ListOp; // in bounds
      return { kind: 'interleaving', reader, writer, op, index, value, hasWritten, earlier, later };
    }
    return this.removal(reader, result, hasWritten, earlier, later);
  }

  /** Undefined unless another transaction can have turned one list into the other, by a delete or by a rollback. */
  private removal(
    reader: Transaction,
    result: WrongResult,
    hasWritten: boolean,
    earlier: List,
    later: List,
  ): Anomaly | undefined {
    const kept = earlier.filter((value) => later.includes(value));
    if (!isPrefix(kept, earlier) || !isPrefix(kept, later)) return undefined;
    const kind = hasWritten ? anomalies.dirtyWrite : anomalies.nonRepeatableRead;
    const detailsWith = (...others: Transaction[]) => ({
      transactions: namesOf(reader, ...others),
      key: this.key,
      result,
    });
    const change = `${word(this.key)} changed from ${showList(earlier)} to ${showList(later)}`;
    const what = `${change} between two ops of ${reader.name}`;
    const blame = (it: Transaction) =>
      anomaly(kind(detailsWith(it)), `${what}, while ${it.name} was writing to it.`, [it, reader]);

    const losers = earlier.slice(kept.length).map((value) => this.writerOf(value));
    if (losers[0] !== undefined && losers.every((writer) => writer?.answer === undefined)) return blame(losers[0]);
    if (kept.length > 0) return undefined;

    const suspects = this.deletersDuring(reader).filter((it) => {
      if (it.answer === undefined) return true;
      // A read may have seen a delete that was then undone.
      if (it.answer.results === null) return !hasWritten;
      return earlier.some((value) => this.hasDeleted(it, value));
    });
    if (suspects.length === 0) return undefined;
    // Any other suspect may just as well have run after the reader, or not at all.
    const deleter = suspects.find(({ answer }) => answer?.results && answer.at < (reader.answer?.at ?? Infinity));
    if (deleter !== undefined) return blame(deleter);
    if (!hasWritten) return anomaly(kind(detailsWith()), `${what}.`, [reader]);
    const either = 'Either it does not see its own write, or a concurrent delete came in between.';
    return anomaly(anomalies.wrongResultOrDirtyWrite(detailsWith()), `${what}. ${either}`, [reader]);
  }

  /** Whether the transaction's own results show that it deleted this value. */
  private hasDeleted({ ops, answer }: Transaction, value: string): boolean {
    return ops.some(
      ({ type, key }, index) => type === 'delete' && key === this.key && answer?.results?.[index]?.includes(value),
    );
  }

  private deletersDuring(transaction: Transaction): Transaction[] {
    return this.deleters.filter((other) => other !== transaction && overlap(other, transaction));
  }

  private abortedRead(
    reader: Transaction,
    result: WrongResult,
    list: List,
    value: string,
    writer: Transaction,
  ): Anomaly {
    const why = `but ${short(value, 20)} comes from ${writer.name}, which was answered "aborted"`;
    const details = { transactions: namesOf(reader, writer), key: this.key, result, value, writer: writer.name };
    return anomaly(anomalies.abortedRead(details), `${showSeen(reader, this.key, list)}, ${why}.`, [writer, reader]);
  }

  private generationOf(list: List): string | undefined {
    return this.mayBeDeleted ? list[0] : undefined;
  }
}

/** Two versions of a key that cannot both have existed. */
export interface Fork {
  readonly kind: 'fork';
  readonly history: KeyHistory;
  readonly versions: readonly [Version, Version];
}

/** `writer` appended `value` between two ops of `reader` on the same key. `op`, at `index`, is the second of those. */
export interface Interleaving {
  readonly kind: 'interleaving';
  readonly reader: Transaction;
  readonly writer: Transaction;
  readonly op: ListOp;
  readonly index: number;
  readonly value: string;
  /** Whether one of the reader's earlier ops wrote the key. */
  readonly hasWritten: boolean;
  /** The list that the reader's earlier ops left, and the one that `op` found. */
  readonly earlier: List;
  readonly later: List;
}

export class KeyHistories {
  private readonly byKey = new Map<string, KeyHistory>();

  /** Records what the transactions ask for. Their results come later, in `addResults`. */
  constructor(transactions: readonly Transaction[]) {
    for (const writer of transactions) {
      const lastAppended = new Map<string, string>();
      for (const op of writer.ops) {
        const history = this.of(op.key);
        if (op.type === 'append') {
          history.appends.set(op.value, { writer, follows: lastAppended.get(op.key) });
          lastAppended.set(op.key, op.value);
        } else if (op.type === 'delete') {
          history.deleters.push(writer);
          history.mayBeDeleted ||= writer.answer?.results !== null;
          lastAppended.delete(op.key);
        }
      }
    }
  }

  get all(): KeyHistory[] {
    return [...this.byKey.values()];
  }

  of(key: string): KeyHistory {
    const history = this.byKey.get(key) ?? new KeyHistory(key);
    this.byKey.set(key, history);
    return history;
  }

  addResults(witness: Transaction, results: readonly List[]): Anomaly | Fork | Interleaving | undefined {
    const { name, ops } = witness;
    if (results.length !== ops.length) {
      const what = `${name} needs one result for each op, which makes ${ops.length}, but it has ${results.length}.`;
      return anomaly(anomalies.wrongResult({ transactions: [name], result: { transaction: name } }), what, [witness]);
    }
    const ownLists = new Map<string, List>();
    for (const [index, op] of ops.entries()) {
      const history = this.of(op.key);
      const result = results[index] as List; // the lengths are equal
      const expected = ownLists.get(op.key);
      if (expected === undefined) {
        const wrong = history.addRead(witness, result);
        if (wrong !== undefined) return wrong;
      } else if (!isSameList(expected, result)) {
        const interference = history.interference(witness, index, expected, result);
        if (interference !== undefined) return interference;
        const left = `its earlier ops should have left ${word(op.key)} = ${showList(expected)}`;
        const what = `op ${index + 1} of ${name} returned ${showList(result)}, but ${left}.`;
        const details = { transactions: [name], key: op.key, result: { transaction: name, index, expected } };
        return anomaly(anomalies.wrongResult(details), what, [witness]);
      }
      const after = listAfter(op, result);
      ownLists.set(op.key, after);
      const version = { list: op.type === 'append' ? after : result, witness };
      const other = history.addVersion(version);
      if (other !== undefined) return { kind: 'fork', history, versions: [other, version] };
    }
    return undefined;
  }
}

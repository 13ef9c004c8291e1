/** The ways in which a history can fail to be strictly serializable, as kinds of violation. */

import type { Cycle } from '../../trace/cycle.ts';
import { type Described, type ViolationKind, violationKind } from '../../trace/violation-data.ts';
import type { List, Transaction } from './history.ts';

/** Transactions are given by their names. */
export interface AnomalyDetails {
  /** Those that the anomaly is about. Its cycle may pass through more. */
  readonly transactions: readonly string[];
  /** Set if it concerns a single key. */
  readonly key?: string;
  /** Set if one result shows it. */
  readonly result?: WrongResult;
  /** A value that the result should not have where it does, and the transaction that appends it, if there is one. */
  readonly value?: string;
  readonly writer?: string;
}

export interface WrongResult {
  readonly transaction: string;
  /** Into its ops and its results. Absent if the number of results is wrong. */
  readonly index?: number;
  /** Set if the transaction's earlier ops determine the result. */
  readonly expected?: List;
}

export interface Anomaly {
  readonly kind: 'anomaly';
  /** Its usual name: "Write skew". */
  readonly name: string;
  /** One of `anomalies`, with one or two sentences that start with the name. */
  readonly description: Described;
  /** The transactions that show it. */
  readonly transactions: readonly Transaction[];
  readonly cycle?: Cycle;
}

export type AnomalyKind = ViolationKind<AnomalyDetails>;

/** A kind's own words are only its name. The checker adds the rest, from its proof. */
const kindNamed = (name: string): AnomalyKind => violationKind<AnomalyDetails>(() => name);

export const anomalies = {
  // No order of any transactions gives this result.
  wrongResult: kindNamed('Wrong result'),
  garbageRead: kindNamed('Garbage read'),
  abortedRead: kindNamed('Aborted read'),
  duplicateWrite: kindNamed('Duplicate write'),
  futureRead: kindNamed('Future read'),
  // Another transaction came between two ops on one key.
  dirtyWrite: kindNamed('Dirty write'),
  wrongResultOrDirtyWrite: kindNamed('Wrong result or dirty write'),
  nonRepeatableRead: kindNamed('Non-repeatable read'),
  lostUpdateBetweenOps: kindNamed('Lost update'),
  intermediateRead: kindNamed('Intermediate read'),
  // Each result is possible on its own, but no order explains them all.
  lostUpdate: kindNamed('Lost update'),
  incompatibleOrder: kindNamed('Incompatible order'),
  staleRead: kindNamed('Stale read'),
  fracturedRead: kindNamed('Fractured read'),
  writeSkew: kindNamed('Write skew'),
  longFork: kindNamed('Long fork'),
  readOnlyAnomaly: kindNamed('Read-only anomaly'),
  circularInformationFlow: kindNamed('Circular information flow'),
  noSerialOrder: kindNamed('No serial order'),
} as const;

/** `named`: one of `anomalies`, with its details. `what` follows the name. */
export const anomaly = (named: Described, what: string, transactions: readonly Transaction[]): Anomaly => ({
  kind: 'anomaly',
  name: named.sentence,
  description: { ...named, sentence: `${named.sentence}: ${what}` },
  transactions,
});

export const namesOf = (...transactions: readonly Transaction[]): string[] => [
  ...new Set(transactions.map(({ name }) => name)),
];

/** The result of the transaction's first op on this key. */
export const firstResultOn = ({ name, ops }: Transaction, key: string): WrongResult => ({
  transaction: name,
  index: ops.findIndex((op) => op.key === key),
});

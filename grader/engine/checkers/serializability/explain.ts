/**
 * Names a cycle as the literature does (Berenson et al. 1995; Adya 1999; Fekete, O'Neil and O'Neil 2004; Bailis et al.
 * 2014), and explains each of its edges.
 */
import { short, word } from '../../trace/short.ts';
import { listOf } from '../../trace/text.ts';
import type { Described } from '../../trace/violation-data.ts';
import { type Anomaly, anomalies, anomaly, firstResultOn, namesOf } from './anomalies.ts';
import { showList, showOp, showSeen, type Transaction } from './history.ts';
import type { Fork, Interleaving, KeyHistories, KeyHistory } from './key-history.ts';

/** Why one transaction must come before another. Adya calls the first three wr, rw and ww. */
interface Dependency {
  readonly kind: 'seen' | 'missed' | 'overwritten' | 'real time';
  readonly before: Transaction;
  readonly after: Transaction;
  readonly reason: string;
  /** For `missed`: the key whose write was missed. */
  readonly key?: string;
}

/** One of `anomalies` with its details, and the words that follow its name. */
type Classified = [named: Described, what: string];

export function explainCycle(cycle: readonly Transaction[], keys: KeyHistories): Anomaly {
  const members = withShortcuts(cycle, keys);
  const edges = members.map((before, index) => {
    const edge = dependency(before, members[(index + 1) % members.length] as Transaction, keys); // in bounds
    if (edge === undefined) throw new Error(`The dependency graph has an edge from ${before.name} without a reason.`);
    return edge;
  });
  const [named, what] = intermediateRead(edges, keys) ?? classifyCycle(edges);
  return anomalyWithCycle(named, what, edges);
}

export function explainFork({ history, versions: [one, other] }: Fork): Anomaly {
  const index = one.list.findIndex((value, i) => value !== other.list[i]);
  const key = word(history.key);
  const missedBy = (own: string | undefined, rival: string | undefined) => {
    const writer = history.writerOf(own);
    return writer && rival !== undefined ? antiDependency(writer, history, rival) : undefined;
  };
  const there = missedBy(one.list[index], other.list[index]);
  const back = missedBy(other.list[index], one.list[index]);
  const couldBeDeleted = history.mayBeDeleted && index === 0;
  if (there && back && there.before !== there.after && !couldBeDeleted) {
    const writers = `${there.before.name} and ${there.after.name}`;
    const what = `${writers} both appended to ${key}, but neither saw the other's value.`;
    const details = { transactions: namesOf(there.before, there.after), key: history.key };
    return anomalyWithCycle(anomalies.lostUpdate(details), what, [there, back]);
  }
  const lists = [one, other].map(({ list, witness }) => `${showList(list)} in ${witness.name}`).join(' and ');
  const what = `${key} was ${lists}, but neither list can grow into the other.`;
  const details = { transactions: namesOf(one.witness, other.witness), key: history.key };
  return anomaly(anomalies.incompatibleOrder(details), what, [one.witness, other.witness]);
}

/** P0, P2 and P4 of Berenson et al. 1995: a write of one transaction falls between two ops of another. */
export function explainInterleaving(interleaving: Interleaving): Anomaly {
  const { reader, writer, op, index, value, hasWritten, earlier, later } = interleaving;
  const key = word(op.key);
  const written = `${writer.name}'s ${short(value, 20)}`;
  const first = `${reader.name} first had ${key} = ${showList(earlier)}, without ${written}`;
  const edges: Dependency[] = [
    { kind: 'missed', before: reader, after: writer, reason: first },
    { kind: 'seen', before: writer, after: reader, reason: `then ${showSeen(reader, op.key, later)}, with ${written}` },
  ];
  const wrote = `${writer.name} wrote ${key}`;
  const result = { transaction: reader.name, index, expected: earlier };
  const details = { transactions: namesOf(reader, writer), key: op.key, result, value, writer: writer.name };
  if (hasWritten) {
    const what = `${wrote} between a write of ${reader.name} and its next op.`;
    return anomalyWithCycle(anomalies.dirtyWrite(details), what, edges);
  }
  if (op.type === 'get')
    return anomalyWithCycle(
      anomalies.nonRepeatableRead(details),
      `${wrote} between two reads of ${reader.name}.`,
      edges,
    );
  const what = `${wrote} after ${reader.name} read it, and before ${reader.name} wrote it.`;
  return anomalyWithCycle(anomalies.lostUpdateBetweenOps(details), what, edges);
}

function anomalyWithCycle(named: Described, what: string, edges: readonly Dependency[]): Anomaly {
  const earliest = edges.reduce((best, edge) => (edge.before.asked < best.before.asked ? edge : best));
  const start = edges.indexOf(earliest);
  const steps = [...edges.slice(start), ...edges.slice(0, start)].map(({ before, reason }) => ({
    transaction: `${before.name}${before.answer ? '' : ' (not answered)'}: ${before.ops.map(showOp).join('; ')}`,
    reason,
  }));
  const transactions = edges.map(({ before }) => before);
  return { ...anomaly(named, what, transactions), cycle: { steps } };
}

/** The graph lacks the edges that follow from others, so its cycles make detours. */
function withShortcuts(cycle: readonly Transaction[], keys: KeyHistories): Transaction[] {
  let members = [...cycle];
  for (let unchanged = 0; unchanged < members.length; unchanged++) {
    const [first, ...rest] = members as [Transaction, ...Transaction[]]; // a cycle is not empty
    const farthest = rest.findLastIndex((other) => dependency(first, other, keys) !== undefined);
    if (farthest > 0) unchanged = 0;
    members = [...rest.slice(farthest), first];
  }
  return members;
}

/** If there are several, the one that is easiest to follow. */
function dependency(before: Transaction, after: Transaction, keys: KeyHistories): Dependency | undefined {
  const appendsOf = ({ ops }: Transaction) => ops.filter((op) => op.type === 'append');
  for (const { key, value } of appendsOf(before)) {
    const list = keys.of(key).reads.get(after);
    if (!list?.includes(value)) continue;
    const reason = `${showSeen(after, key, list)}, with ${before.name}'s ${short(value, 20)}`;
    return { kind: 'seen', before, after, reason };
  }
  if (before.answer !== undefined && before.answer.at < after.asked)
    return { kind: 'real time', before, after, reason: `${before.name} was answered before ${after.name} began` };
  for (const { key, value } of appendsOf(after)) {
    const history = keys.of(key);
    // A deletion would also explain why the value is missing.
    const comesLater = !history.mayBeDeleted || history.orderAfter(history.reads.get(before) ?? []).includes(value);
    const edge = comesLater ? antiDependency(before, history, value) : undefined;
    if (edge !== undefined) return edge;
  }
  for (const { key, value } of appendsOf(before)) {
    const later = appendsOf(after).find((op) => op.key === key && isAppendedFirst(value, op.value, keys.of(key)));
    if (later === undefined) continue;
    const reason = `in ${word(key)}, ${short(value, 20)} comes before ${after.name}'s ${short(later.value, 20)}`;
    return { kind: 'overwritten', before, after, reason };
  }
  return undefined;
}

function antiDependency(reader: Transaction, history: KeyHistory, value: string): Dependency | undefined {
  const list = history.reads.get(reader);
  const writer = history.writerOf(value);
  if (list === undefined || writer === undefined || list.includes(value)) return undefined;
  const reason = `${showSeen(reader, history.key, list)}, without ${writer.name}'s ${short(value, 20)}`;
  return { kind: 'missed', before: reader, after: writer, reason, key: history.key };
}

function isAppendedFirst(value: string, other: string, history: KeyHistory): boolean {
  const order = history.orders.find((it) => it.includes(value));
  if (order === undefined) return false;
  return order.includes(other) ? order.indexOf(value) < order.indexOf(other) : !history.mayBeDeleted;
}

/** G1b of Adya 1999: a transaction saw one value that another appends to a key, but not that one's next. */
function intermediateRead(edges: readonly Dependency[], keys: KeyHistories): Classified | undefined {
  for (const { before: reader, after: writer } of edges.length === 2 ? edges : []) {
    for (const op of writer.ops) {
      const { appends, reads } = keys.of(op.key);
      const follows = op.type === 'append' ? appends.get(op.value)?.follows : undefined;
      if (follows === undefined || reads.get(reader)?.at(-1) !== follows) continue;
      const what = `${reader.name} saw ${word(op.key)} with only some of the values that ${writer.name} appends to it.`;
      const result = firstResultOn(reader, op.key);
      return [anomalies.intermediateRead({ transactions: namesOf(reader, writer), key: op.key, result }), what];
    }
  }
  return undefined;
}

function classifyCycle(edges: readonly Dependency[]): Classified {
  const misses = edges.filter(({ kind }) => kind === 'missed');
  const transactions = edges.map(({ before }) => before.name).sort();
  const all = listOf(transactions);
  const [miss] = misses;
  if (miss === undefined)
    return [anomalies.circularInformationFlow({ transactions }), `each of ${all} builds on another of them.`];
  if (misses.length > 1) {
    const isAdjacent = misses.some(({ after }) => misses.some(({ before }) => before === after));
    if (!isAdjacent)
      return [anomalies.longFork({ transactions }), `${all} disagree about which of two writes came first.`];
    const readOnly = misses.find(({ before }) => before.ops.every(({ type }) => type === 'get'));
    if (readOnly !== undefined)
      return [
        anomalies.readOnlyAnomaly({ transactions }),
        `${readOnly.before.name} only reads, but no valid order of ${all} fits what it saw.`,
      ];
    const missers = misses.map(({ before }) => before.name).sort();
    return [
      anomalies.writeSkew({ transactions: missers }),
      `${listOf(missers)} took effect, although each missed a write of another transaction.`,
    ];
  }
  const reader = miss.before.name;
  const writer = miss.after.name;
  const result = firstResultOn(miss.before, miss.key as string); // it is a miss
  const details = { transactions: [reader, writer], result };
  if (edges.some(({ kind }) => kind === 'real time'))
    return [
      anomalies.staleRead(details),
      `${reader} missed a write of ${writer}, which must have taken effect by then.`,
    ];
  return [anomalies.fracturedRead(details), `${reader} saw some of the effects of ${writer}, but not all of them.`];
}

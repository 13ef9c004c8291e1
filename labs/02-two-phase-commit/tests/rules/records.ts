/**
 * Which records must be on disk before a message is sent, since a crash may occur between the two. A lazy write becomes
 * durable with the same node's next forced write. Records are the entries of log('tx'): objects with a field `tx`.
 */

import {
  entry,
  type Facts,
  type Fold,
  type Json,
  type NodeId,
  own,
  type Ref,
  showName,
  typed,
  Violation,
} from '#course';
import type { CommitMessage } from '../../messages.ts';
import { recordNotDurable } from '../causes/records.ts';
import type { CommitTypes } from '../protocol.ts';
import { type ByTx, commitIn, coordinatorIn, isPlayed, recordOf, type Tx, writersOf } from './ledger.ts';

const { property } = typed<CommitTypes>();

type WriteOp = Facts['write']['op'];

interface Records {
  /** By node and log index: the transaction that each durable entry is about. */
  readonly durable: { [node: NodeId]: { [index: number]: Tx } };
  /** By node and key: what is durable outside log('tx'). */
  readonly elsewhere: { [node: NodeId]: { [key: string]: Json } };
  /** By node: what a crash would undo. */
  readonly lazy: { [node: NodeId]: Change[] };
  /** The first outcome that was announced for each transaction. */
  readonly told: ByTx<'commit' | 'abort'>;
  /** The writers that have not acknowledged. A commit needs a record only while there are some. */
  readonly waiting: ByTx<NodeId[]>;
  /** The transactions that have a single writer. */
  readonly hasOneWriter: ByTx<boolean>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

/** A new log entry, or the removal of entries: those from `from` onwards, or those before `before`. */
type LogChange =
  | { readonly index: number; readonly tx: Tx; readonly ref: Ref }
  | { readonly from: number }
  | { readonly before: number };
type Change = LogChange | { readonly key: string; readonly value: Json };

function changeOf(op: WriteOp, ref: Ref): Change | undefined {
  const tx = recordOf(op);
  if (op.kind === 'set') return { key: op.key, value: op.value };
  if (op.kind === 'append' && op.log !== 'tx') return { key: `${op.log} ${op.index}`, value: op.value };
  if (op.kind === 'append') return tx === undefined ? undefined : { index: op.index, tx, ref };
  if (op.kind === 'truncate' && op.log === 'tx') return { from: op.from };
  return op.kind === 'discard' && op.log === 'tx' ? { before: op.before } : undefined;
}

function change(entries: { [index: number]: Tx }, it: LogChange): void {
  if ('tx' in it) entries[it.index] = it.tx;
  else
    for (const index of Object.keys(entries).map(Number))
      if ('from' in it ? index >= it.from : index < it.before) delete entries[index];
}

/**
 * The judge cannot interpret what a node stores outside log('tx'), so anything there that mentions the transaction
 * counts. If it is not enough, a crash will show that.
 */
function hasRecords({ durable, elsewhere }: Records, node: NodeId, tx: Tx, count: number): boolean {
  const records = Object.values(durable[node] ?? {}).filter((it) => it === tx);
  return records.length >= count || JSON.stringify(elsewhere[node] ?? {}).includes(tx);
}

/** A node's message or output, and the transaction whose commit it announces. */
interface Said {
  readonly state: Records;
  readonly node: NodeId;
  readonly message?: CommitMessage;
  readonly commit: Tx | undefined;
}

/** What the rules of the form "first the record, then the message" share. */
const recordRule = {
  class: 'safety',
  source: 'Mohan & Lindsay 1983, §2.1: a record is forced before the message that announces it',
  lecture: 'records-before-words',
  kind: 'always',
  exercised: ({ exercised }: Records) => exercised,
} as const;

/** Their fold. `recorded` returns the transaction that needs `count` records. */
function needsRecords(
  count: number,
  recorded: (said: Said) => Tx | undefined,
  because: (node: NodeId, tx: Tx) => string,
): Fold<Records, CommitTypes> {
  const judge = (said: Said, ref: Ref): Records | Violation => {
    const { state, node } = said;
    const tx = recorded(said);
    if (tx === undefined || isPlayed(node)) return state;
    if (hasRecords(state, node, tx, count)) return Object.assign(state, { exercised: true });
    const lazyRecords = (state.lazy[node] ?? []).flatMap((it) => ('tx' in it && it.tx === tx ? it.ref : []));
    return new Violation({ facts: [ref], effects: lazyRecords }, because(node, tx));
  };
  return {
    initial: (context) => ({
      durable: {},
      elsewhere: {},
      lazy: {},
      told: {},
      waiting: {},
      hasOneWriter: {},
      coordinator: coordinatorIn(context),
      exercised: false,
    }),
    on: {
      request(state, fact) {
        const { request } = fact;
        if (request.type !== 'begin') return state;
        const writers = writersOf(request.work);
        entry(state.waiting, request.tx, writers);
        entry(state.hasOneWriter, request.tx, writers.length === 1);
        return state;
      },
      write(state, { node, op, lazy, ref }) {
        const pending = entry(state.lazy, node, []);
        const next = changeOf(op, ref);
        // A participant may replace two records with one, so the records that it discards still count.
        if (next !== undefined && (node === state.coordinator || !('before' in next))) pending.push(next);
        if (lazy) return state;
        for (const it of pending) {
          if ('key' in it) entry(state.elsewhere, node, {})[it.key] = it.value;
          else change(entry(state.durable, node, {}), it);
        }
        state.lazy[node] = [];
        return state;
      },
      crash(state, { node }) {
        state.lazy[node] = [];
        return state;
      },
      send(state, fact) {
        const { node, message } = fact;
        const { tx } = message;
        const judged = judge({ state, node, message, commit: commitIn(message) }, fact.ref);
        if ('outcome' in message && message.outcome !== 'uncertain') entry(state.told, tx, message.outcome);
        const writers = own(state.waiting, tx);
        if (message.type === 'acknowledge' && writers) state.waiting[tx] = writers.filter((it) => it !== node);
        return judged;
      },
      output(state, fact) {
        const { tx, outcome } = fact.value;
        if (fact.node === state.coordinator) entry(state.told, tx, outcome);
        return judge({ state, node: fact.node, commit: outcome === 'commit' ? tx : undefined }, fact.ref);
      },
    },
  };
}

/** A reader's yes promises nothing. Nor does a writer's, once the transaction's outcome has been announced. */
function promisedByVote({ state, node, message }: Said): Tx | undefined {
  if (message?.type !== 'vote' || message.vote !== 'yes') return undefined;
  const isWriter = own(state.waiting, message.tx)?.includes(node);
  return isWriter && own(state.told, message.tx) === undefined ? message.tx : undefined;
}

export const yesIsRecorded = property<Records>({
  ...recordRule,
  id: 'yes-is-recorded',
  rule: 'Before a writer votes yes on an undecided transaction, a record of it is durable in its log.',
  cause: [recordNotDurable(1)],
  goal: 'a participant votes yes',
  ...needsRecords(
    1,
    promisedByVote,
    (node, tx) => `${node} votes yes on ${showName(tx)}, but its log has no durable record of ${showName(tx)}.`,
  ),
});

/**
 * Applies only to commits: an abort may be acknowledged without a record. It is a convention, because a coordinator
 * that never forgets a commit can always tell the participant again. With one that does forget, AC1 is violated.
 */
export const acknowledgedIsRecorded = property<Records>({
  ...recordRule,
  id: 'acknowledged-is-recorded',
  class: 'convention',
  rule:
    'Before a participant acknowledges a commit, a second record of the transaction, its outcome, is durable in ' +
    'its log.',
  cause: [recordNotDurable(2)],
  goal: 'a participant acknowledges a commit',
  ...needsRecords(
    2,
    ({ state, message }) =>
      message?.type === 'acknowledge' && own(state.told, message.tx) === 'commit' ? message.tx : undefined,
    (node, tx) => `${node} acknowledges ${showName(tx)}, but the outcome is not durable in its log.`,
  ),
});

/**
 * A sole writer may be told without a record, as in a one-phase commit: whichever outcome reaches it first, no other
 * participant can disagree. "Commit" for an aborted transaction, which a coordinator that presumes commit says to a
 * late inquiry, is left to AC1: no record would make it true, and it matters only if the receiver believes it.
 */
function announcedCommit({ state, node, message, commit }: Said): Tx | undefined {
  if (commit === undefined || node !== state.coordinator || own(state.told, commit) === 'abort') return undefined;
  if (message !== undefined && own(state.hasOneWriter, commit)) return undefined;
  return own(state.waiting, commit)?.length === 0 ? undefined : commit;
}

export const commitIsRecorded = property<Records>({
  ...recordRule,
  id: 'commit-is-recorded',
  rule:
    'Whenever the coordinator announces a commit, its record is durable in the log, unless all ' +
    'participants only read or have acknowledged it, or the announcement goes to the only writer.',
  cause: [recordNotDurable(1)],
  goal: 'the coordinator announces a commit',
  ...needsRecords(
    1,
    announcedCommit,
    (node, tx) =>
      `${node} announces the commit of ${showName(tx)}, but its log has no durable record of ${showName(tx)}.`,
  ),
});

/** Once some process has said "abort", others may repeat it without a record. */
export const refusalIsRecorded = property<Records>({
  ...recordRule,
  id: 'refusal-is-recorded',
  rule: 'Before a participant is the first to answer "abort", a record of its refusal is durable in its log.',
  source: 'Mohan & Lindsay 1983, §3: presumed abort',
  cause: [recordNotDurable(1)],
  lecture: 'presumed-abort',
  goal: 'a participant answers "abort" to another participant',
  ...needsRecords(
    1,
    ({ state, node, message }) =>
      message?.type === 'answer' &&
      message.outcome === 'abort' &&
      node !== state.coordinator &&
      own(state.told, message.tx) !== 'abort'
        ? message.tx
        : undefined,
    (node, tx) =>
      `${node} answers that ${showName(tx)} is aborted, but its log has no durable record of ${showName(tx)}: ` +
      'if it crashed now, it could still vote yes.',
  ),
});

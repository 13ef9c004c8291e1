/**
 * Which records must be on disk before a message is sent, since a crash may occur between the two. A lazy write becomes
 * durable with the same node's next forced write. Records are the entries of log('tx'): objects with a field `tx`.
 */
import { entry, type Facts, type NodeId, own, type Property, type Ref, typed, Violation } from '#course';
import type { CommitMessage } from '../../messages.ts';
import { type ByTx, commitIn, coordinatorIn, type Tx, writersOf } from './ledger.ts';
import type { CommitTypes } from './protocols.ts';

const { property } = typed<CommitTypes>();

type WriteOp = Facts['write']['op'];

interface Records {
  /** By node and log index: the transaction that each durable entry is about. */
  readonly durable: { [node: NodeId]: { [index: number]: Tx } };
  /** By node: what a crash would undo. */
  readonly lazy: { [node: NodeId]: Change[] };
  /** What the coordinator has announced for each transaction. */
  readonly told: ByTx<'commit' | 'abort'>;
  /** Transactions in which all participants only read: their commit needs no record. */
  readonly reading: ByTx<true>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

/** A new log entry, or the removal of entries: those from `from` onwards, or those before `before`. */
type Change = { readonly index: number; readonly tx: Tx } | { readonly from: number } | { readonly before: number };

/** The transaction that this write is a record of, if any. */
export function recordOf(op: WriteOp): Tx | undefined {
  if (op.kind !== 'append' || op.log !== 'tx') return undefined;
  const { tx }: { tx?: unknown } = Object(op.value);
  return typeof tx === 'string' ? tx : undefined;
}

function changeOf(op: WriteOp): Change | undefined {
  const tx = recordOf(op);
  if (op.kind === 'append') return tx === undefined ? undefined : { index: op.index, tx };
  if (op.kind === 'truncate' && op.log === 'tx') return { from: op.from };
  return op.kind === 'discard' && op.log === 'tx' ? { before: op.before } : undefined;
}

function change(entries: { [index: number]: Tx }, it: Change): void {
  if ('tx' in it) entries[it.index] = it.tx;
  else
    for (const index of Object.keys(entries).map(Number))
      if ('from' in it ? index >= it.from : index < it.before) delete entries[index];
}

/** A node's message or output, and the transaction whose commit it announces. */
interface Said {
  readonly state: Records;
  readonly node: NodeId;
  readonly message?: CommitMessage;
  readonly commit: Tx | undefined;
}

/**
 * Builds a rule of the form "first the record, then the message". `recorded` returns the transaction that needs `count`
 * records.
 */
const recordFirst = (
  about: Pick<Property<Records>, 'id' | 'rule' | 'cause'> & {
    readonly goal: string;
    readonly source?: string;
    readonly lecture?: string;
  },
  count: number,
  recorded: (said: Said) => Tx | undefined,
  because: (node: NodeId, tx: Tx) => string,
) => {
  const judge = (said: Said, ref: Ref): Records | Violation => {
    const { state, node } = said;
    const tx = recorded(said);
    if (tx === undefined) return state;
    const records = Object.values(state.durable[node] ?? {}).filter((it) => it === tx);
    if (records.length < count) return new Violation(because(node, tx), ref, ref);
    state.exercised = true;
    return state;
  };
  return property<Records>({
    source: 'Mohan & Lindsay 1983, §2.1: a record is forced before the message that announces it',
    lecture: 'records-before-words',
    ...about,
    kind: 'always',
    exercised: ({ exercised }) => exercised,
    initial: (context) => ({
      durable: {},
      lazy: {},
      told: {},
      reading: {},
      coordinator: coordinatorIn(context),
      exercised: false,
    }),
    on: {
      request(state, fact) {
        const { request } = fact;
        if (request.type === 'begin' && writersOf(request.work).length === 0) entry(state.reading, request.tx, true);
        return state;
      },
      write(state, { node, op, lazy }) {
        const waiting = entry(state.lazy, node, []);
        const next = changeOf(op);
        // A participant may replace two records with one, so the records that it discards still count.
        if (next !== undefined && (node === state.coordinator || !('before' in next))) waiting.push(next);
        if (lazy) return state;
        for (const it of waiting) change(entry(state.durable, node, {}), it);
        state.lazy[node] = [];
        return state;
      },
      crash(state, { node }) {
        state.lazy[node] = [];
        return state;
      },
      send(state, fact) {
        const { message } = fact;
        const commit = commitIn(message);
        if (commit !== undefined) entry(state.told, commit, 'commit');
        if (message.type === 'decision') entry(state.told, message.tx, message.outcome);
        return judge({ state, node: fact.node, message, commit }, fact.ref);
      },
      output(state, fact) {
        const { tx, outcome } = fact.value;
        if (fact.node === state.coordinator) entry(state.told, tx, outcome);
        return judge({ state, node: fact.node, commit: outcome === 'commit' ? tx : undefined }, fact.ref);
      },
    },
  });
};

export const yesIsRecorded = recordFirst(
  {
    id: 'yes-is-recorded',
    rule: 'Before a participant votes yes, a record of the transaction is durable in its log.',
    cause:
      'The vote is sent before the record is forced, or the record is lazy. ' +
      'After a crash in between, the participant does not know what it promised.',
    goal: 'a participant votes yes',
  },
  1,
  ({ message }) => (message?.type === 'vote' && message.vote === 'yes' ? message.tx : undefined),
  (node, tx) =>
    `${node} votes yes on ${tx}, but its log has no durable record of ${tx}: ` +
    'if it crashed now, it would know nothing about it.',
);

const acknowledged = recordFirst(
  {
    id: 'acknowledged-is-recorded',
    rule:
      'Before a participant acknowledges a commit, a second record of the transaction, its outcome, is durable in ' +
      'its log. Acknowledgements go to the coordinator.',
    cause:
      'The acknowledgement is sent before the outcome is forced. The coordinator may then forget the ' +
      'transaction. If the participant crashes and inquires, "no record" means abort.',
    goal: 'a participant acknowledges a commit',
  },
  2,
  ({ state, message }) =>
    message?.type === 'acknowledge' && own(state.told, message.tx) === 'commit' ? message.tx : undefined,
  (node, tx) =>
    `${node} acknowledges ${tx}, but the outcome is not durable in its log: ` +
    'if it crashed now, it would have to ask, and the others may have forgotten.',
);

/** Applies only to commits: an abort may be acknowledged without a record. */
export const acknowledgedIsRecorded = property<Records>({
  ...acknowledged,
  on: {
    ...acknowledged.on,
    send(state, fact) {
      const { type, tx } = fact.message;
      if (type !== 'acknowledge' || fact.to === state.coordinator) return acknowledged.on.send?.(state, fact) ?? state;
      const because = `${fact.node} acknowledges ${tx} to ${fact.to}, but acknowledgements go only to ${state.coordinator}.`;
      return new Violation(because, fact.ref, fact.ref);
    },
  },
});

export const commitIsRecorded = recordFirst(
  {
    id: 'commit-is-recorded',
    rule:
      'Whenever the coordinator announces a commit, its record is durable in the log, unless all ' +
      'participants only read.',
    cause:
      'The decision is sent or output before its record is forced, or after the record was discarded. ' +
      'After a crash the coordinator has no record, which means abort, although a participant may have committed.',
    goal: 'the coordinator announces a commit',
  },
  1,
  ({ state, node, commit }) =>
    commit !== undefined && node === state.coordinator && !own(state.reading, commit) ? commit : undefined,
  (node, tx) =>
    `${node} announces the commit of ${tx}, but its log has no durable record of ${tx}: ` +
    'if it crashed now, it would not know about the commit.',
);

/**
 * Scenario scripts check the first half of this rule. Once the coordinator has said "abort", others may repeat it
 * without a record.
 */
export const presumedAbort = recordFirst(
  {
    id: 'presumed-abort',
    rule:
      'The coordinator answers "abort" for a transaction that it has no record of. ' +
      'A participant answers from its records, and records a refusal before announcing it.',
    source: 'Mohan & Lindsay 1983, §3: presumed abort',
    cause:
      'The coordinator does not answer inquiries about unknown transactions; ' +
      'or a participant treats a missing or lazy record as an abort, which only the coordinator may do.',
    lecture: 'presumed-abort',
    goal: 'a participant answers "abort" to another participant',
  },
  1,
  ({ state, node, message }) =>
    message?.type === 'answer' &&
    message.outcome === 'abort' &&
    node !== state.coordinator &&
    own(state.told, message.tx) !== 'abort'
      ? message.tx
      : undefined,
  (node, tx) =>
    `${node} answers that ${tx} is aborted, but its log has no durable record of ${tx}: ` +
    'if it crashed now, it could still vote yes.',
);

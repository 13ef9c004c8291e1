/** Helpers shared by rules and worlds, for reading the nodes' options, messages and statuses. */
import {
  type DetailedViolation,
  entry,
  type Facts,
  type NodeId,
  optionsAt,
  own,
  type PropertyContext,
  type Ref,
} from '#course';
import type { Balances, CommitMessage, CommitOptions, CoordinatorRequest, Op, Outcome } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';

export type Tx = string;
export type Work = CoordinatorRequest['work'];
/** A value per transaction. */
export type ByTx<V> = { [tx: Tx]: V };
/** A value per node and transaction. */
export type ByNode<V> = { [node: NodeId]: ByTx<V> };

/** After this many Δ without a fault, everything that was in progress must have finished. */
export const settle = 60;
/** The longest that a process may wait for a vote, or between two inquiries, in Δ. */
export const patience = 15;

/** The participants s1, s2, … are played by the test. They have no accounts and no log for a rule to judge. */
export const isPlayed = (node: NodeId): boolean => node.startsWith('s');

const optionsOf = (context: PropertyContext<CommitTypes>): CommitOptions[] =>
  context.nodes.map((node) => optionsAt(context, node));

/** Δ of this world, in µs. */
export const delayIn = (context: PropertyContext<CommitTypes>): number => 1000 * (optionsOf(context)[0]?.delay ?? 0);
/** "15Δ (150 ms)", because a diagram shows times in ms. `delay` is in µs. */
export const deltas = (count: number, delay: number): string => `${count}Δ (${Math.round(count * delay) / 1000} ms)`;
export const coordinatorIn = (context: PropertyContext<CommitTypes>): NodeId =>
  optionsOf(context)[0]?.coordinator ?? '';
/** Each participant's initial balances. */
export const openingIn = (context: PropertyContext<CommitTypes>): { [node: NodeId]: Balances } =>
  Object.fromEntries(optionsOf(context).map(({ accounts }, i) => [context.nodes[i] ?? '', { ...accounts }]));

/** For folds that need the work of each transaction. */
export function learnWork<S extends { readonly work: ByTx<Work> }>(state: S, fact: Facts<CommitTypes>['request']): S {
  const { request } = fact;
  if (request.type === 'begin') entry(state.work, request.tx, request.work);
  return state;
}

/** What this node does in the transaction. */
export const opsOf = (work: ByTx<Work>, tx: Tx, node: NodeId): readonly Op[] => own(work, tx)?.[node] ?? [];

/** The transaction whose commit the message announces, if any. */
export function commitIn(message: CommitMessage): Tx | undefined {
  const tells = message.type === 'decision' || message.type === 'answer';
  return tells && message.outcome === 'commit' ? message.tx : undefined;
}

/** The transaction that this write is a record of, if any. */
export function recordOf(op: Facts['write']['op']): Tx | undefined {
  if (op.kind !== 'append' || op.log !== 'tx') return undefined;
  const { tx }: { tx?: unknown } = Object(op.value);
  return typeof tx === 'string' ? tx : undefined;
}

/** The details of a violation by a node that concerns a transaction. */
export interface AboutTx {
  readonly node: NodeId;
  readonly tx: Tx;
}

export interface AboutAccount extends AboutTx {
  readonly account: string;
}

/** The `tx` in a violation's details, or else in the message or output that is absent or should not have happened. */
export const transactionOf = ({ details, absent, subject }: DetailedViolation): Tx | undefined =>
  [details, absent?.pattern, subject?.value].map((it) => Object(it).tx).find((tx) => typeof tx === 'string');

export const writersOf = (work: Work): NodeId[] =>
  Object.keys(work).filter((node) => work[node]?.some((op) => op.type === 'add'));

type News = readonly (readonly [tx: Tx, word: string])[];
/** Several rules ask about each fact. */
const cache = new WeakMap<object, News>();

/**
 * What a status says about transactions, omitting decisions that the previous status already had, since those keep
 * accumulating.
 */
export function newsIn(fact: Facts<CommitTypes>['status']): News {
  const cached = cache.get(fact);
  if (cached !== undefined) return cached;
  const { before, after } = fact;
  const [told, tells] = [before, after].map((status): ByTx<string> => status?.tx ?? {});
  const news: [Tx, string][] = [];
  for (const tx in tells) {
    const word = tells[tx] as string; // a key of the record
    if ((word !== 'committed' && word !== 'aborted') || own(told, tx) !== word) news.push([tx, word]);
  }
  cache.set(fact, news);
  return news;
}

export const done = (outcome: Outcome): string => (outcome === 'commit' ? 'committed' : 'aborted');

export interface Decisions {
  /** Transactions that the participant has decided, even if a crash has made it forget that. */
  readonly closed: ByNode<true>;
}

/**
 * Whether the participant votes on a transaction that it has already decided. Only `same-vote-again` judges such a
 * vote. The coordinator no longer counts it, unless the decision was a refusal, and then a commit violates AC1.
 */
export const isLateVote = ({ closed }: Decisions, node: NodeId, tx: Tx): boolean => own(closed[node], tx) === true;

/** For folds that ask `isLateVote`. */
export function learnDecision<S extends Decisions>(state: S, { node, value }: Facts<CommitTypes>['output']): S {
  if (value.type === 'decided') entry(entry(state.closed, node, {}), value.tx, true);
  return state;
}

export interface YesVotes extends Decisions {
  /** Transactions that the participant has voted yes on and has not decided. */
  readonly open: ByNode<Ref>;
}

/** The functions of a fold that keep `open` up to date. */
export const yesVotes = {
  send<S extends YesVotes>(state: S, { node, message, ref }: Facts<CommitTypes>['send']): S {
    const isYes = message.type === 'vote' && message.vote === 'yes';
    if (isYes && !isPlayed(node) && !isLateVote(state, node, message.tx))
      entry(entry(state.open, node, {}), message.tx, ref);
    return state;
  },
  output<S extends YesVotes>(state: S, fact: Facts<CommitTypes>['output']): S {
    delete state.open[fact.node]?.[fact.value.tx];
    return learnDecision(state, fact);
  },
  status<S extends YesVotes>(state: S, { node, after }: Facts<CommitTypes>['status']): S {
    const open = state.open[node] ?? {};
    for (const tx in open) {
      if ((own(after.tx, tx) ?? 'prepared') === 'prepared') continue;
      delete open[tx];
      entry(entry(state.closed, node, {}), tx, true); // a crash may have cut off the output
    }
    return state;
  },
};

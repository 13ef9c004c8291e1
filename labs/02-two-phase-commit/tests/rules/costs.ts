/**
 * The cost of a transaction in the absence of faults. The worlds for these rules run one transaction at a time and
 * deliver every message within Δ, so nothing needs to be sent twice.
 */

import { entry, type Fold, type NodeId, own, type Ref, showName, typed, Violation, violationKind } from '#course';
import type { CommitMessage, Vote } from '../../messages.ts';
import { needlessForce, needlessMessage } from '../causes/costs.ts';
import type { Run } from '../causes/run.ts';
import type { CommitTypes } from '../protocol.ts';
import { type ByTx, coordinatorIn, recordOf, type Tx, type Work, writersOf } from './ledger.ts';

const { property } = typed<CommitTypes>();

/** A message or a forced write. */
interface Charge {
  readonly ref: Ref;
  /** The node that writes, or the participant that sends the message or gets it from the coordinator. */
  readonly node: NodeId;
  readonly type: CommitMessage['type'] | 'write';
}

interface Cost {
  readonly coordinator: NodeId;
  readonly work: Work;
  readonly votes: { [node: NodeId]: Vote };
  /**
   * Participants that need not hear of an abort, because the coordinator had their no or `read-only` before announcing
   * it.
   */
  readonly excused: NodeId[];
  isAborted: boolean;
  /** Each may force a refusal. It is an extra message, and is not charged a second time. */
  inquiries: number;
  readonly messages: Charge[];
  readonly 'forced writes': Charge[];
}

interface Costs {
  readonly of: ByTx<Cost>;
  /** The latest transaction begun. It is charged for every write that is not a record of another transaction. */
  last: Tx;
}

const votesOf = ({ votes }: Cost, vote: Vote): number => Object.values(votes).filter((it) => it === vote).length;
const isCommit = (cost: Cost): boolean => votesOf(cost, 'no') === 0 && writersOf(cost.work).length > 0;
const fateOf = (cost: Cost): string =>
  isCommit(cost) ? 'is committed' : votesOf(cost, 'no') > 0 ? 'is aborted' : 'only reads';

/** The rule's figures leave out that an abort may cross a vote which would have made it unnecessary. */
function allowanceIn({ votes, excused, isAborted }: Cost): string {
  const crossed = Object.keys(votes).filter((node) => votes[node] !== 'yes' && !excused.includes(node));
  if (!isAborted || crossed.length === 0) return '';
  const whose = crossed.length === 1 ? 'whose vote' : 'whose votes';
  return ` That allows for telling ${crossed.join(' and ')}, ${whose} had not arrived when the abort was first sent.`;
}

const costs: Fold<Costs, CommitTypes> = {
  initial: () => ({ of: {}, last: '' }),
  on: {
    request(state, fact) {
      const { request } = fact;
      if (request.type !== 'begin') return state;
      entry(state.of, request.tx, {
        coordinator: fact.node,
        work: request.work,
        votes: {},
        excused: [],
        isAborted: false,
        inquiries: 0,
        messages: [],
        'forced writes': [],
      });
      state.last = request.tx;
      return state;
    },
    send(state, fact) {
      const { message } = fact;
      const cost = own(state.of, message.tx);
      if (message.type === 'vote' && cost !== undefined) cost.votes[fact.node] ??= message.vote;
      if (message.type === 'decision' && message.outcome === 'abort' && cost !== undefined) cost.isAborted = true;
      if (message.type === 'inquire' && cost !== undefined) cost.inquiries += 1;
      const node = fact.node === cost?.coordinator ? fact.to : fact.node;
      if (fact.to !== fact.node) cost?.messages.push({ ref: fact.ref, node, type: message.type });
      return state;
    },
    deliver(state, fact) {
      const { message } = fact;
      const cost = own(state.of, message.tx);
      if (message.type === 'vote' && message.vote !== 'yes' && cost?.isAborted === false) cost.excused.push(fact.from);
      return state;
    },
    write(state, fact) {
      const cost = own(state.of, recordOf(fact.op) ?? '') ?? own(state.of, state.last);
      if (!fact.lazy) cost?.['forced writes'].push({ ref: fact.ref, node: fact.node, type: 'write' });
      return state;
    },
  },
};

/** What the two rules share. */
const costRule = {
  class: 'cost',
  source: 'Mohan & Lindsay 1983, tables of messages and forced writes for presumed abort',
  lecture: 'what-it-costs',
  kind: 'atMost',
  goal: 'a transaction receives all its votes',
  exercised: ({ of }: Costs) =>
    Object.values(of).some(({ work, votes }) => Object.keys(work).length === Object.keys(votes).length),
  ...costs,
} as const;

type Counted = 'messages' | 'forced writes';

const costsTooMuch = violationKind(
  ({ tx, cost, what, limit }: { tx: Tx; cost: Cost; what: Counted; limit: number }) => {
    const size = Object.keys(cost.work).length;
    const count = cost[what].length;
    return (
      `Transaction ${showName(tx)}, with ${size} ${size === 1 ? 'participant' : 'participants'}, ` +
      `${fateOf(cost)} and takes ${count} ${count === 1 ? what.slice(0, -1) : what}; the limit is ${limit}.` +
      (what === 'messages' ? allowanceIn(cost) : '')
    );
  },
);

/** How many of this type the limits allow for this node. Only the totals are judged. */
function shareOf(cost: Cost, { node, type }: Charge): number {
  const yes = cost.votes[node] === 'yes' ? 1 : 0;
  const commit = isCommit(cost) ? 1 : 0;
  if (type === 'write') return node === cost.coordinator ? commit : yes + yes * commit;
  if (cost.work[node] === undefined || type === 'inquire' || type === 'answer') return 0;
  if (type === 'prepare' || type === 'vote') return 1;
  if (type === 'decision' && votesOf(cost, 'no') > 0) return cost.excused.includes(node) ? 0 : 1;
  return yes * commit;
}

/** The first that exceeds its share. The one that exceeds the total is often a necessary one that comes later. */
const needlessAmong = (cost: Cost, charges: readonly Charge[]): Charge | undefined =>
  charges.find((charge, index) => {
    const earlier = charges.slice(0, index).filter(({ node, type }) => node === charge.node && type === charge.type);
    return earlier.length >= shareOf(cost, charge);
  });

/** `limitOf`: how many messages or forced writes a transaction may cost. */
function firstExcess({ of }: Costs, what: Counted, limitOf: (cost: Cost) => number): Violation | undefined {
  for (const [tx, cost] of Object.entries(of)) {
    const limit = limitOf(cost);
    const charges = cost[what];
    const first = charges[0];
    const tooMany = charges[limit];
    if (first === undefined || tooMany === undefined) continue;
    const { ref, type } = needlessAmong(cost, charges) ?? tooMany;
    return new Violation(
      { facts: [first.ref, tooMany.ref], subject: { kind: type === 'write' ? 'write' : 'send', in: ref } },
      costsTooMuch({ tx, cost, what, limit }),
    );
  }
  return undefined;
}

/**
 * Each participant needs a prepare and a vote. Each yes voter needs the decision and, for a commit, an acknowledgement.
 * An abort may also go to participants whose votes the coordinator has not yet received.
 */
function mostMessages(cost: Cost): number {
  const size = Object.keys(cost.work).length;
  const decisions = votesOf(cost, 'no') > 0 ? size - cost.excused.length : 2 * votesOf(cost, 'yes');
  return 2 * size + decisions;
}

export const messagesPerTransaction = property<Costs>({
  ...costRule,
  id: 'messages-per-transaction',
  rule:
    'In the absence of faults, a commit takes 4 messages per writer. ' +
    'A participant that only reads, or that votes no, takes 2. An abort takes 1 more for each of the others. ' +
    'Acknowledgements go only to the coordinator. Once everything is decided, notifications and inquiries stop.',
  cause: [needlessMessage],
  atEnd: (state) => firstExcess(state, 'messages', mostMessages),
});

/**
 * A participant forces each yes, and the outcome if it is a commit. The coordinator forces commits that have a yes
 * voter.
 */
const mostForcedWrites = (cost: Cost): number =>
  votesOf(cost, 'yes') * (isCommit(cost) ? 2 : 1) + (isCommit(cost) ? 1 : 0) + cost.inquiries;

export const forcedPerTransaction = property<Costs>({
  ...costRule,
  id: 'forced-writes-per-transaction',
  rule:
    'In the absence of faults, a commit with w writers takes 2w + 1 forced writes, an abort takes one per yes ' +
    'vote, and reading takes none.',
  cause: [needlessForce],
  atEnd: (state) => firstExcess(state, 'forced writes', mostForcedWrites),
});

const { id, rule, source, lecture } = messagesPerTransaction;

/** Holds in any world, with or without faults. */
export const acknowledgesToCoordinator = property<{ readonly coordinator: NodeId; exercised: boolean }>({
  id,
  rule,
  source,
  lecture,
  class: 'cost',
  cause: [
    {
      if: ({ second }: Run) =>
        second?.sends.some(({ to, message }) => message.type === 'acknowledge' && to === second.from) ?? false,
      text: 'The acknowledgement is sent to whichever process reported the commit.',
    },
  ],
  kind: 'always',
  goal: 'a participant acknowledges a commit',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ coordinator: coordinatorIn(context), exercised: false }),
  on: {
    send(state, { node, to, message, ref }) {
      if (message.type !== 'acknowledge') return state;
      if (to === state.coordinator) return Object.assign(state, { exercised: true });
      return new Violation(
        { facts: [ref] },
        `${node} acknowledges ${showName(message.tx)} to ${to}, which is not the coordinator.`,
      );
    },
  },
});

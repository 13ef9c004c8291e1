/**
 * The cost of a transaction in the absence of faults. The worlds for these rules run one transaction at a time and
 * delay no message, so nothing needs to be sent twice.
 */

import { entry, type NodeId, own, type Property, type Ref, showName, typed, Violation } from '#course';
import type { Vote } from '../../messages.ts';
import { needlessForce, needlessMessage } from '../causes/costs.ts';
import { finding } from '../causes/run.ts';
import type { CommitTypes } from '../protocol.ts';
import { type ByTx, coordinatorIn, recordOf, type Tx, type Work, writersOf } from './ledger.ts';

const { cause, property } = typed<CommitTypes>();

interface Cost {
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
  readonly messages: Ref[];
  readonly 'forced writes': Ref[];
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

/** `most`: how many messages or forced writes a transaction may cost. */
const atMost = (
  what: 'messages' | 'forced writes',
  most: (cost: Cost) => number,
  about: Pick<Property<Costs>, 'id' | 'rule' | 'cause'>,
) =>
  property<Costs>({
    ...about,
    class: 'cost',
    source: 'Mohan & Lindsay 1983, tables of messages and forced writes for presumed abort',
    lecture: 'what-it-costs',
    kind: 'atMost',
    goal: 'a transaction receives all its votes',
    exercised: ({ of }) =>
      Object.values(of).some(({ work, votes }) => Object.keys(work).length === Object.keys(votes).length),
    initial: () => ({ of: {}, last: '' }),
    on: {
      request(state, fact) {
        const { request } = fact;
        if (request.type !== 'begin') return state;
        entry(state.of, request.tx, {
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
        if (fact.to !== fact.node) cost?.messages.push(fact.ref);
        return state;
      },
      deliver(state, fact) {
        const { message } = fact;
        const cost = own(state.of, message.tx);
        if (message.type === 'vote' && message.vote !== 'yes' && cost?.isAborted === false)
          cost.excused.push(fact.from);
        return state;
      },
      write(state, fact) {
        const cost = own(state.of, recordOf(fact.op) ?? '') ?? own(state.of, state.last);
        if (!fact.lazy) cost?.['forced writes'].push(fact.ref);
        return state;
      },
    },
    atEnd({ of }) {
      for (const [tx, cost] of Object.entries(of)) {
        const enough = most(cost);
        const refs = cost[what];
        const first = refs[0];
        const tooMany = refs[enough];
        if (first === undefined || tooMany === undefined) continue;
        const size = Object.keys(cost.work).length;
        const because =
          `Transaction ${showName(tx)}, with ${size} ${size === 1 ? 'participant' : 'participants'}, ` +
          `${fateOf(cost)} and takes ${refs.length} ` +
          `${refs.length === 1 ? what.slice(0, -1) : what}; the limit is ${enough}.` +
          (what === 'messages' ? allowanceIn(cost) : '');
        return new Violation({ facts: [first, tooMany] }, because);
      }
      return undefined;
    },
  });

/**
 * Each participant needs a prepare and a vote. Each yes voter needs the decision and, for a commit, an acknowledgement.
 * An abort may also go to participants whose votes the coordinator has not yet received.
 */
export const messagesPerTransaction = atMost(
  'messages',
  (cost) => {
    const size = Object.keys(cost.work).length;
    const decisions = votesOf(cost, 'no') > 0 ? size - cost.excused.length : 2 * votesOf(cost, 'yes');
    return 2 * size + decisions;
  },
  {
    id: 'messages-per-transaction',
    rule:
      'In the absence of faults, a commit takes 4 messages per writer. ' +
      'A participant that only reads, or that votes no, takes 2. An abort takes 1 more for each of the others. ' +
      'Acknowledgements go only to the coordinator. Once everything is decided, notifications and inquiries stop.',
    cause: [finding(needlessMessage)],
  },
);

/**
 * A participant forces each yes, and the outcome if it is a commit. The coordinator forces commits that have a yes
 * voter.
 */
export const forcedPerTransaction = atMost(
  'forced writes',
  (cost) => votesOf(cost, 'yes') * (isCommit(cost) ? 2 : 1) + (isCommit(cost) ? 1 : 0) + cost.inquiries,
  {
    id: 'forced-writes-per-transaction',
    rule:
      'In the absence of faults, a commit with w writers takes 2w + 1 forced writes, an abort takes one per yes ' +
      'vote, and reading takes none.',
    cause: [finding(needlessForce)],
  },
);

const { id, rule, source, lecture } = messagesPerTransaction;

/** Holds in any world, with or without faults. */
export const acknowledgesToCoordinator = property<{ readonly coordinator: NodeId; exercised: boolean }>({
  id,
  rule,
  source,
  lecture,
  class: 'cost',
  cause: [
    cause({
      if: ({ second }) =>
        second?.sends.some(({ to, message }) => message.type === 'acknowledge' && to === second.from) ?? false,
      text: 'The acknowledgement is sent to whichever process reported the commit.',
    }),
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

/**
 * What a transaction costs while nothing fails. The worlds of these rules run one transaction after the other and delay no
 * message, so nothing needs to be sent twice.
 */
import { entry, type NodeId, own, type Property, type Ref, typed, Violation } from '#course';
import type { Vote } from '../messages.ts';
import { type ByTx, type Tx, type Work, writersOf } from './ledger.ts';
import type { CommitTypes } from './protocols.ts';
import { recordOf } from './records.ts';

const { property } = typed<CommitTypes>();

interface Cost {
  readonly work: Work;
  readonly votes: { [node: NodeId]: Vote };
  /** Who need not hear of an abort: the coordinator had its no, or its `read-only`, before it told anybody. */
  readonly excused: NodeId[];
  isAborted: boolean;
  readonly messages: Ref[];
  readonly 'forced writes': Ref[];
}

interface Costs {
  readonly of: ByTx<Cost>;
  /** The last one begun. Writes that are no record of another transaction count for it. */
  last: Tx;
}

const votesOf = ({ votes }: Cost, vote: Vote): number => Object.values(votes).filter((it) => it === vote).length;
const isCommit = (cost: Cost): boolean => votesOf(cost, 'no') === 0 && writersOf(cost.work).length > 0;
const fateOf = (cost: Cost): string =>
  isCommit(cost) ? 'is committed' : votesOf(cost, 'no') > 0 ? 'is aborted' : 'only reads';

/** `most`: how many messages or forced writes a transaction may cost. */
const atMost = (
  what: 'messages' | 'forced writes',
  most: (cost: Cost) => number,
  about: Pick<Property<Costs>, 'id' | 'rule' | 'cause'>,
) =>
  property<Costs>({
    ...about,
    source: 'Mohan & Lindsay 1983, tables of messages and forced writes for presumed abort',
    lecture: 'what-it-costs',
    kind: 'atMost',
    goal: 'a transaction gets all its votes',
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
        const [enough, refs] = [most(cost), cost[what]];
        const [first, tooMany] = [refs[0], refs[enough]];
        if (first === undefined || tooMany === undefined) continue;
        const because = `${tx}, of ${Object.keys(cost.work).length} participants, ${fateOf(cost)} and costs ${refs.length} ${what}; ${enough} would do.`;
        return new Violation(because, first, tooMany);
      }
      return undefined;
    },
  });

/**
 * Each participant: prepare and vote. Each yes voter: the decision, and of a commit its acknowledgement. An abort may also go to
 * those whose vote the coordinator does not know yet.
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
    rule: 'While nothing fails, a commit costs 4 messages for each writer. A participant that only reads, or votes no, costs 2; an abort costs 1 more for each of the others. When failures are repaired and all is decided, nobody tells or asks any more.',
    cause:
      'Readers, or participants that voted no, are told the decision; an abort is acknowledged; or a timer is too short and sends again what was not lost. If the messages never end: a commit that comes again is not acknowledged again.',
  },
);

/** Each yes is forced, and its outcome if that is a commit; the coordinator forces commits that have a yes voter. */
export const forcedPerTransaction = atMost(
  'forced writes',
  (cost) => votesOf(cost, 'yes') * (isCommit(cost) ? 2 : 1) + (isCommit(cost) ? 1 : 0),
  {
    id: 'forced-writes-per-transaction',
    rule: 'While nothing fails, a commit with w writers takes 2w + 1 forced writes; an abort takes one for each yes voter; reading takes none.',
    cause:
      'Balances, ends or aborts are forced, and could be lazy: what a crash loses of them can be worked out again, or asked for.',
  },
);

/** The rules that keep a store from being safe by doing nothing. */
import {
  causeOf,
  type Facts,
  type Fold,
  type Micros,
  millisBetween,
  type NodeId,
  Overdue,
  type Ref,
  type Rule,
  sharedOptions,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { ClientRequest } from '../../messages.ts';
import { independenceCauses, stuckCauses } from '../causes/progress.ts';
import type { StoreTypes } from '../protocol.ts';
import { ATTEMPTS_MAX, attemptIn, isSuccess, successOf } from '../worlds/requests.ts';
import { keepsFailing, locksInTheWay, neverAnswers, obstaclesTo, type Statuses } from './waits.ts';

const { property } = typed<StoreTypes>();

/** In periods: how long an answer may take without faults, … */
export const DEADLINE = 100;
/** … how long a client must wait before it may answer `unknown`, … */
const PATIENCE = 20;
/** … and how long the store may take to tidy up after an answer. */
export const SETTLING = 20;

interface Call {
  readonly request: ClientRequest;
  readonly ref: Ref;
  readonly at: Micros;
}

/** What all of these rules keep track of. */
interface Calls {
  readonly period: number;
  readonly open: { [client: NodeId]: Call };
  readonly statuses: Statuses;
  /** Group → holder → when its status began to list that holder's locks. */
  readonly lockedSince: { [group: NodeId]: [holder: string, ref: Ref][] };
  successes: number;
}

const lockedSince = (state: Calls, group: NodeId, holder: string): Ref | undefined =>
  state.lockedSince[group]?.find(([other]) => other === holder)?.[1];

type Answered = Facts<StoreTypes>['output'];

/** `judge` sees the first answer to each request. */
function calls(judge?: (call: Call, fact: Answered, state: Calls) => Violation | undefined): Fold<Calls, StoreTypes> {
  return {
    initial: (context) => ({
      period: sharedOptions(context).period,
      open: {},
      statuses: {},
      lockedSince: {},
      successes: 0,
    }),
    on: {
      request(state, { node, request, ref, at }) {
        state.open[node] = { request, ref, at };
        return state;
      },
      output(state, fact) {
        const { node, value: answer } = fact;
        const call = state.open[node];
        if (call?.request.id !== answer.id) return state;
        delete state.open[node];
        if (isSuccess(answer)) state.successes++;
        return judge?.(call, fact, state) ?? state;
      },
      status(state, { node, after, ref }) {
        const locks = after?.locks ?? [];
        state.lockedSince[node] = locks.map(({ holder }) => [holder, lockedSince(state, node, holder) ?? ref]);
        state.statuses[node] = after;
        return state;
      },
      crash(state, { node }) {
        delete state.open[node];
        delete state.statuses[node];
        return state;
      },
    },
  };
}

const givesUpEarly = violationKind(
  ({ client, id }: { client: NodeId; id: string }) => `${client} gave up on ${id} after less than ${PATIENCE} periods.`,
);

export const answered = property<Calls>({
  id: 'answered',
  class: 'liveness',
  kind: 'eventually',
  rule:
    'Once the faults stop, every client that is alive answers its request. It may answer `unknown` only if the ' +
    'request is at least 20 periods old.',
  source: 'Gray and Lamport 2006, §2',
  lecture: 'retries',
  cause: [
    causeOf(
      givesUpEarly,
      'A client must keep trying before it answers "unknown". ' +
        'If its request has already run, a retry fetches the answer.',
    ),
    ...stuckCauses,
  ],
  ...calls(({ request, ref, at }, fact, { period }) => {
    if (fact.value.type !== 'unknown' || millisBetween(at, fact.at) > (PATIENCE - 0.01) * period) return undefined;
    const evidence = { facts: [ref, fact.ref], subject: { kind: 'output' } } as const;
    return new Violation(evidence, givesUpEarly({ client: fact.node, id: request.id }));
  }),
  missing({ open, statuses }) {
    const [oldest] = Object.entries(open).sort(([, a], [, b]) => a.ref - b.ref);
    if (oldest === undefined) return undefined;
    const [client, { request, ref }] = oldest;
    const { id } = request;
    return new Overdue(
      {
        nodes: [client],
        must: `answer ${id}`,
        absent: { kind: 'output', pattern: { id } },
        since: ref,
      },
      neverAnswers({ client, request, first: id, obstacles: obstaclesTo(request, statuses) }),
    );
  },
});

const someSuccess = { goal: 'a request succeeded', exercised: ({ successes }: Calls) => successes > 0 };

export const succeedsAlone = property<Calls>({
  id: 'succeeds-alone',
  class: 'liveness',
  kind: 'always',
  rule: 'Once the faults stop, a transaction or a move that runs alone succeeds, if it is tried often enough.',
  source: 'Herlihy, Luchangco and Moir 2003, obstruction-freedom',
  lecture: 'deadlock',
  cause: stuckCauses,
  // The tests make further attempts only at requests that run alone.
  ...calls(({ request, ref }, fact, state) => {
    if (attemptIn(request.id).attempt < ATTEMPTS_MAX || isSuccess(fact.value)) return undefined;
    const description = keepsFailing({
      client: fact.node,
      request,
      obstacles: obstaclesTo(request, state.statuses, false),
    });
    const [lock] = locksInTheWay(request, state.statuses);
    if (lock !== undefined) {
      // How the lock was taken explains more than the attempts that ran into it.
      const since = lockedSince(state, lock.node, lock.holder) ?? ref;
      const must = `release the lock of ${showName(lock.holder)}`;
      return new Overdue({ nodes: [lock.node], must, absent: { kind: 'status' }, since }, description);
    }
    const absent = { kind: 'output', pattern: successOf(request) } as const;
    return new Overdue(
      { nodes: [fact.node], must: `complete ${request.id}`, absent, since: ref, until: fact.ref },
      description,
    );
  }),
  ...someSuccess,
});

const abortsNeedlessly = violationKind(
  ({ id }: { id: string }) => `${id} had its shards to itself, but did not commit.`,
);

/** Only for worlds without conflicts, moves or faults. */
export const noNeedlessAborts = property<Calls>({
  id: 'no-needless-aborts',
  class: 'result',
  kind: 'always',
  rule: 'Without faults or moves, a transaction that has its shards to itself commits at the first attempt.',
  source: 'Gray and Lamport 2006, §2, non-triviality',
  lecture: 'locks',
  cause: [],
  ...calls(({ request, ref }, fact) => {
    if (isSuccess(fact.value)) return undefined;
    const subject = { kind: 'output', path: ['type'], expected: { is: 'committed' } } as const;
    return new Violation({ facts: [ref, fact.ref], subject }, abortsNeedlessly({ id: request.id }));
  }),
  ...someSuccess,
});

export const shardsIndependent: Rule = {
  id: 'shards-independent',
  class: 'liveness',
  rule: 'A transaction needs only the groups that now own its shards, even while other shards are blocked.',
  source: 'after Guerraoui and Schiper 2001, genuineness',
  lecture: 'sharding',
  cause: independenceCauses,
};

/** The lab's one guarantee. Here it is judged on the clients' requests and answers; see also `durability.ts`. */
import {
  checkStrictlySerializable,
  type Facts,
  type NodeId,
  type Ref,
  type Rule,
  showName,
  type Transaction,
  typed,
  Violation,
} from '#course';
import type { Answer, ClientRequest } from '../../messages.ts';
import type { StoreTypes } from './protocols.ts';
import { isSuccess, shardsIn } from './requests.ts';

/** `at` counts requests and answers, because a model check has neither a clock nor refs. */
type Moment = { readonly at: number; readonly ref: Ref };

export interface Call {
  readonly node: NodeId;
  readonly request: ClientRequest;
  readonly asked: Moment;
  answered?: Moment & { readonly answer: Answer };
}

export interface History {
  readonly calls: Call[];
  moments: number;
}

/** Up to this many requests, each answer is judged at once, so that the run ends at the first wrong one. */
const SHORT_HISTORY = 8;

function transactionsOf({ request, asked, answered }: Call): Transaction[] {
  if (request.type === 'move') return [];
  const open = { name: request.id, ops: request.ops, asked: asked.at };
  if (answered === undefined || answered.answer.type === 'unknown') return [open];
  const { at, answer } = answered;
  return [{ ...open, answer: { at, results: answer.type === 'committed' ? answer.results : null } }];
}

export function judgeHistory({ calls }: History) {
  const result = checkStrictlySerializable(calls.flatMap(transactionsOf), { stepsMax: 200_000 });
  if (result.kind === 'ok') return undefined;
  if (result.kind === 'not-established') return { kind: 'ran-out', because: result.because } as const;
  const refs = result.transactions.map(({ name, answer }) => {
    const { asked, answered = asked } = calls.find(({ request }) => request.id === name) as Call; // it came from there
    return answer === undefined ? asked.ref : answered.ref;
  });
  return new Violation(result.because, Math.min(...refs), Math.max(...refs), result.cycle);
}

const answersMove = ({ type }: Answer): boolean => type === 'moved' || type === 'refused';

export function noteRequest<S extends History>(history: S, { node, request, ref }: Facts<StoreTypes>['request']): S {
  history.calls.push({ node, request, asked: { at: history.moments++, ref } });
  return history;
}

export function noteAnswer<S extends History>(history: S, fact: Facts<StoreTypes>['output']): S | Violation {
  const { node, value: answer, ref } = fact;
  const id = showName(answer.id);
  const call = history.calls.findLast((it) => it.request.id === answer.id && it.node === node);
  if (call === undefined) return new Violation(`${node} answered ${id}, which it was never asked.`, ref, ref);
  const { request, asked, answered } = call;
  if (answersMove(answer) !== (request.type === 'move'))
    return new Violation(`${id} is a ${request.type}, so its answer cannot be "${answer.type}".`, asked.ref, ref);
  if (answered !== undefined) {
    const agrees = answered.answer.type === 'unknown' || JSON.stringify(answered.answer) === JSON.stringify(answer);
    return agrees ? history : new Violation(`${node} gave two different answers to ${id}.`, answered.ref, ref);
  }
  call.answered = { at: history.moments++, ref, answer };
  const found = history.calls.length <= SHORT_HISTORY ? judgeHistory(history) : undefined;
  return found instanceof Violation ? found : history;
}

export const serializabilityRule: Rule = {
  id: 'strictly-serializable',
  class: 'safety',
  isGuarantee: true,
  rule:
    'Each committed transaction takes effect exactly once, at one instant between its request and its answer. ' +
    'An aborted one never does.',
  source: 'Papadimitriou 1979; Herlihy and Wing 1990, §3.3',
  lecture: 'strict-serializability',
  cause: [
    {
      saying: ['never asked', 'two different answers', 'cannot be'],
      text: 'The client passes on a reply without checking that it belongs to the request that is open.',
    },
    {
      saying: ['Wrong result', 'Garbage read'],
      text:
        'The results are not in the order of the ops, belong to another request, or ignore the earlier ops of their ' +
        'own transaction. Or a result is the stored list itself, which a later `push` has changed.',
    },
    {
      saying: ['Duplicate write'],
      text: 'A second copy of a request or of a decision is executed again. It may arrive long after later ones.',
    },
    {
      saying: ['Duplicate write'],
      when: ['request move'],
      text: 'The record of executed requests did not move with the shard.',
    },
    { saying: ['Duplicate write'], when: ['restart'], text: 'That record is missing from the snapshot.' },
    {
      saying: ['Duplicate write'],
      text: 'A result is the list after its op, perhaps because `push` changed it later.',
    },
    {
      saying: ['Lost data'],
      when: ['request move'],
      text:
        'The former owner freed its copy too early, perhaps on the acknowledgement of an earlier move. Or the new ' +
        'owner acknowledged a transfer that it did not install.',
    },
    {
      saying: ['Lost data'],
      text: '`snapshot` or `restore` leaves something out, such as a shard that is on its way.',
    },
    {
      saying: ['Aborted read'],
      text:
        'The abort was not final: the client gave up on its own, or a copy of the request was executed later. ' +
        'Or a participant wrote before it knew the decision.',
    },
    {
      saying: ['Write skew', 'Long fork'],
      when: ['request move', 'restart'],
      text: 'Shared locks do not survive a move or a failover.',
    },
    {
      saying: ['Write skew', 'Long fork'],
      text: 'A key that a transaction only reads is not protected until the transaction has all of its other keys.',
    },
    {
      when: ['request move'],
      text: 'Two groups serve one shard, an old copy of it replaced a newer one, or it left something behind.',
    },
    { when: ['restart'], text: 'The snapshot lacks something, such as a lock or a decision.' },
    'An op ignores a prepared transaction, perhaps in a shortcut for one shard or for reads.',
    'A participant drops its part of a commit, or a reply to an earlier request is taken for this one.',
  ],
};

export const strictlySerializable = typed<StoreTypes>().property<History>({
  ...serializabilityRule,
  kind: 'always',
  initial: () => ({ calls: [], moments: 0 }),
  on: { request: noteRequest, output: noteAnswer },
  atEnd: judgeHistory,
  judgesStuckRuns: true,
  ...goalOf({}),
});

/** What a test asks of the store, beyond transactions on one shard that stays where it is. */
export interface Demands {
  readonly hasMoves?: boolean;
  readonly crossesShards?: boolean;
}

/** A store that aborts or refuses all that is new in a part is safe, but has not earned that part's points for it. */
export function goalOf({ hasMoves = false, crossesShards = false }: Demands) {
  const commit = crossesShards ? 'a transaction across shards committed' : 'a transaction committed';
  return {
    goal: hasMoves ? `a shard moved, and ${commit}` : commit,
    exercised({ calls }: History): boolean {
      const done = calls.flatMap(({ request, answered }) => (answered && isSuccess(answered.answer) ? request : []));
      if (hasMoves && !done.some(({ type }) => type === 'move')) return false;
      return done.some((request) => request.type === 'transaction' && (!crossesShards || shardsIn(request).length > 1));
    },
  };
}

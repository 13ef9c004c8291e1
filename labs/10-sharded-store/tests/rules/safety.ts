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
import { safetyCauses } from '../causes/safety.ts';
import type { StoreTypes } from '../protocol.ts';
import { isSuccess, shardsIn } from '../worlds/requests.ts';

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
  return new Violation({ facts: [Math.min(...refs), Math.max(...refs)], drawing: result.cycle }, result.because);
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
  if (call === undefined) return new Violation({ facts: [ref] }, `${node} answered ${id}, which it was never asked.`);
  const { request, asked, answered } = call;
  if (answersMove(answer) !== (request.type === 'move'))
    return new Violation(
      { facts: [asked.ref, ref] },
      `${id} is a ${request.type}, so its answer cannot be "${answer.type}".`,
    );
  if (answered !== undefined) {
    const agrees = answered.answer.type === 'unknown' || JSON.stringify(answered.answer) === JSON.stringify(answer);
    return agrees
      ? history
      : new Violation({ facts: [answered.ref, ref] }, `${node} gave two different answers to ${id}.`);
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
  cause: safetyCauses,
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

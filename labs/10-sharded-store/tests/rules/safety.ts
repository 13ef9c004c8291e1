/** The lab's one guarantee. Here it is judged on the clients' requests and answers; see also `durability.ts`. */
import {
  type AnomalyDetails,
  causeOf,
  checkStrictlySerializable,
  type Facts,
  type NodeId,
  type Ref,
  type Rule,
  type Subject,
  showName,
  type Transaction,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Answer, ClientRequest } from '../../messages.ts';
import { withGroups } from '../causes/run.ts';
import { anomalyCauses, lastCopy } from '../causes/safety.ts';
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
  const { description, cycle } = result;
  const subject = subjectOf(description.kind.detailsOf(description) as AnomalyDetails, calls); // it is an anomaly
  const facts = [Math.min(...refs), Math.max(...refs)] as const;
  return new Violation({ facts, subject, drawing: cycle }, description);
}

/** The result that is wrong. If no single one is, those of the last of these transactions to commit. */
function subjectOf({ transactions, result }: AnomalyDetails, calls: readonly Call[]): Subject {
  const names = result === undefined ? transactions : [result.transaction];
  const commits = calls.flatMap(({ request, answered }) =>
    names.includes(request.id) && answered?.answer.type === 'committed' ? answered.ref : [],
  );
  const path = result?.index === undefined ? ['results'] : ['results', result.index];
  return {
    kind: 'output',
    in: Math.max(0, ...commits),
    path,
    ...(result?.expected && { expected: { is: result.expected } }),
  };
}

interface Answered {
  readonly node: NodeId;
  readonly id: string;
}

const answersUnasked = violationKind(
  ({ node, id }: Answered) => `${node} answered ${showName(id)}, which it was never asked.`,
);
const answersTwice = violationKind(
  ({ node, id }: Answered) => `${node} gave two different answers to ${showName(id)}.`,
);
const answersOtherType = violationKind(
  ({ request, answer }: { readonly request: ClientRequest; readonly answer: Answer }) =>
    `${showName(request.id)} is a ${request.type}, so its answer cannot be "${answer.type}".`,
);

/** `durability.ts` finds this. */
export const losesData = violationKind(
  ({ id, value, key, group }: { id: string; value: string; key: string; group: NodeId }) =>
    `Lost data: ${id} committed ${value} to ${showName(key)}, but ${group} dropped the last copy. ` +
    "No group's snapshot contains it any more.",
);

const answersTo = { move: ['moved', 'refused'], transaction: ['committed', 'aborted', 'unknown'] };

export function noteRequest<S extends History>(history: S, { node, request, ref }: Facts<StoreTypes>['request']): S {
  history.calls.push({ node, request, asked: { at: history.moments++, ref } });
  return history;
}

export function noteAnswer<S extends History>(history: S, fact: Facts<StoreTypes>['output']): S | Violation {
  const { node, value: answer, ref } = fact;
  const { id } = answer;
  const call = history.calls.findLast((it) => it.request.id === id && it.node === node);
  if (call === undefined)
    return new Violation({ facts: [ref], subject: { kind: 'output', path: ['id'] } }, answersUnasked({ node, id }));
  const { request, asked, answered } = call;
  if (!answersTo[request.type].includes(answer.type)) {
    const subject = { kind: 'output', path: ['type'], expected: { oneOf: answersTo[request.type] } } as const;
    return new Violation({ facts: [asked.ref, ref], subject }, answersOtherType({ request, answer }));
  }
  if (answered !== undefined) {
    const agrees = answered.answer.type === 'unknown' || JSON.stringify(answered.answer) === JSON.stringify(answer);
    if (agrees) return history;
    return new Violation({ facts: [answered.ref, ref], subject: { kind: 'output' } }, answersTwice({ node, id }));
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
    causeOf<unknown>(
      [answersUnasked, answersTwice, answersOtherType],
      'A client must output one answer for each request, with the id and the kind of the request that is open. ' +
        'A reply may be a copy, or belong to an earlier request.',
    ),
    causeOf(losesData, withGroups(lastCopy)),
    ...anomalyCauses,
  ],
};

export const strictlySerializable = typed<StoreTypes>().property<History>({
  ...serializabilityRule,
  kind: 'always',
  initial: () => ({ calls: [], moments: 0 }),
  on: { request: noteRequest, output: noteAnswer },
  atEnd: judgeHistory,
  judgesPrefixes: true,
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

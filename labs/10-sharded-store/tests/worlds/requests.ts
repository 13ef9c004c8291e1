/** The requests of the tests. Transaction t7 appends the value v7, so a list shows who wrote it. */
import type { NodeId } from '#course';
import type { Answer, ClientRequest, Op } from '../../messages.ts';

export const get = (key: string): Op => ({ type: 'get', key });
export const remove = (key: string): Op => ({ type: 'delete', key });
/** `transaction` completes the value. */
export const append = (key: string, prefix = 'v'): Op => ({ type: 'append', key, value: prefix });

export function transaction(number: number, ops: readonly Op[]): ClientRequest {
  const numbered = ops.map((op, index): Op => {
    if (op.type !== 'append') return op;
    const earlier = ops.slice(0, index).filter(({ type, key }) => type === 'append' && key === op.key).length;
    return { ...op, value: `${op.value}${number}${earlier === 0 ? '' : `-${earlier + 1}`}` };
  });
  return { type: 'transaction', id: `t${number}`, ops: numbered };
}

export const move = (number: number, shard: string, to: NodeId): ClientRequest => ({
  type: 'move',
  id: `m${number}`,
  shard,
  to,
});

export const keysOf = (request: ClientRequest): string[] =>
  request.type === 'move' ? [] : request.ops.map(({ key }) => key);

export const shardsIn = (request: ClientRequest): string[] =>
  request.type === 'move' ? [request.shard] : [...new Set(keysOf(request).map((key) => key.charAt(0)))];

export const isSuccess = ({ type }: Answer): boolean => type === 'committed' || type === 'moved';

/** What the answer has if the request succeeds. */
export const successOf = ({ type, id }: ClientRequest) => ({ type: type === 'move' ? 'moved' : 'committed', id });

/** A request that runs alone must succeed within this many attempts, … */
export const ATTEMPTS_MAX = 20;
/** … each of which starts this many periods after the last one failed. */
export const BACKOFF = 5;

/** The second attempt at t7 is a new transaction, t7.2, which appends v7.2. */
export function attemptAt(first: ClientRequest, attempt: number): ClientRequest {
  if (attempt === 1) return first;
  const id = `${first.id}.${attempt}`;
  if (first.type === 'move') return { ...first, id };
  const ops = first.ops.map((op) => (op.type === 'append' ? { ...op, value: `${op.value}.${attempt}` } : op));
  return { ...first, id, ops };
}

/** The inverse: "t7.2" → t7 and 2. */
export function attemptIn(id: string): { readonly first: string; readonly attempt: number } {
  const [first = '', attempt = 1] = id.split('.');
  return { first, attempt: Number(attempt) };
}

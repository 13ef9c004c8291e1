/** The clients of parts C and D. Nobody tells them when a tablet moves or splits. */
import { type Draw, type NodeId, typed } from '#course';
import type { TabletOptions, TabletRequest } from '../../messages.ts';
import type { TabletTypes } from '../protocol.ts';
import { isChange } from '../rules/files.ts';

const { workload, endsWhen } = typed<TabletTypes>();

/** A request without its id. A `put` gets a value of its own for each attempt. */
export type Operation<Request = TabletRequest> = Request extends unknown ? Omit<Request, 'id' | 'value'> : never;

export const put = (row: string, column: string): Operation => ({ type: 'put', row, column });
export const get = (row: string): Operation => ({ type: 'get', row });
export const remove = (row: string): Operation => ({ type: 'delete', row });
export const compact: Operation = { type: 'compact' };
export const split: Operation = { type: 'split', row: 'm' };

/** The nth request of a run. `index`: see `lastRoundIndexOf`. */
export function requestOf(operation: Operation, nth: number, index?: number): TabletRequest {
  const prefix = operation.type === 'compact' || operation.type === 'split' ? operation.type : 'c';
  const id = `${prefix}${nth}${index === undefined ? '' : `-last${index}`}`;
  // One value is empty, for a program that takes an empty value for a missing one.
  return operation.type === 'put' ? { ...operation, id, value: nth === 9 ? '' : `v${nth}` } : { ...operation, id };
}

export interface Load {
  /** These are sent at their times, answered or not, to `node` alone or else to the cached server. */
  readonly timed: readonly { readonly at: number; readonly operation: Operation; readonly node?: NodeId }[];
  /** From `lastAt` on, each of these is repeated, at one server after another, until it succeeds. */
  readonly last: readonly Operation[];
  readonly lastAt: number;
}

/** `hops`: how many more servers to try if this one refuses; −1 for a request to a former server. */
type Attempt = { readonly operation: Operation; readonly index?: number; readonly hops: number };

interface Clients {
  /** By row: the server that the clients try first. */
  readonly cache: Map<string, NodeId>;
  /** By id. */
  readonly attempts: Map<string, Attempt | undefined>;
  /** The servers that have ever executed a request. */
  readonly served: Set<NodeId>;
  /** An index into `last`. */
  readonly index: number;
}

/** With `draw`, clients sometimes try another server, and follow a write with a get or a delete at former servers. */
export function clientsOf(draw: Draw | undefined, { servers, period }: TabletOptions, { timed, last, lastAt }: Load) {
  const hops = servers.length - 1;
  const rowOf = (operation: Operation) => ('row' in operation && operation.type !== 'split' ? operation.row : '');
  const after = (node: NodeId) => servers[(servers.indexOf(node) + 1) % servers.length] as NodeId;
  const cached = ({ cache }: Clients, operation: Operation) => cache.get(rowOf(operation)) ?? 't1';
  const send = ({ attempts }: Clients, node: NodeId, attempt: Attempt) => {
    const request = requestOf(attempt.operation, attempts.size + 1, attempt.index);
    attempts.set(request.id, attempt);
    return { node, request, after: period / 100, optional: attempt.index === undefined };
  };
  const ask = (state: Clients, node: NodeId, attempt: Attempt) => {
    state.cache.set(rowOf(attempt.operation), node);
    return { state, requests: [send(state, node, attempt)] };
  };
  const askLast = (state: Clients, { isRetry }: { isRetry: boolean }) => {
    const { index } = state;
    const operation = last[index];
    if (operation === undefined) return { state };
    const node = isRetry ? after(cached(state, operation)) : cached(state, operation);
    return { ...ask(state, node, { operation, index, hops }), wake: [{ after: 4 * period, key: `retry ${index}` }] };
  };
  return workload<Clients>({
    init: () => ({
      state: { cache: new Map(), attempts: new Map(), served: new Set(), index: 0 },
      wake: [...timed.map(({ at }, i) => ({ after: at, key: `${i}` })), { after: lastAt, key: 'last' }],
    }),
    onTime(state, key) {
      if (key === 'last' || key === `retry ${state.index}`) return askLast(state, { isRetry: key !== 'last' });
      const { operation, node } = timed[Number(key)] ?? {};
      if (operation === undefined) return { state };
      const usual = cached(state, operation);
      const isImpatient = draw?.oneIn(5, 'tries another', key);
      if (node !== undefined) return { state, requests: [send(state, node, { operation, hops: 0 })] };
      return ask(state, isImpatient ? after(usual) : usual, { operation, hops });
    },
    onOutput(state, node, output) {
      const attempt = isChange(output) ? undefined : state.attempts.get(output.id);
      if (isChange(output) || attempt === undefined) return { state };
      state.attempts.set(output.id, undefined);
      const { operation, index } = attempt;
      if (output.type === 'refused')
        return attempt.hops > 0 ? ask(state, after(node), { ...attempt, hops: attempt.hops - 1 }) : { state };
      state.served.add(node);
      if (index === state.index) return askLast({ ...state, index: index + 1 }, { isRetry: false });
      if (!draw || index !== undefined || (operation.type !== 'put' && operation.type !== 'delete')) return { state };
      const former = [...state.served].filter((it) => it !== node);
      const isDeleted = attempt.hops >= 0 && draw.happens(0.4, 'deletes', output.id);
      const probe = { operation: (isDeleted ? remove : get)(operation.row), hops: -1 };
      return { state, requests: former.map((it) => send(state, it, probe)) };
    },
  });
}

export const endsWith = ({ last }: Load, linger: number) =>
  endsWhen<Clients>({ holds: (_, { index }) => index >= last.length, for: linger });

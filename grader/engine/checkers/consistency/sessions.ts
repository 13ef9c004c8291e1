/**
 * Session guarantees (Terry et al. 1994): what a client may count on, whichever replica answers. A session is the
 * sequence of one client's operations: each is invoked after the previous one was answered.
 *
 * The replicas are invisible, so the question is: does each key have one order of its writes for all clients, in which
 * - read your writes: no read returns a write older than an earlier write of its session;
 * - monotonic reads: no read returns a write older than what an earlier read of its session returned;
 * - monotonic writes: the writes of a session keep their order;
 * - writes follow reads: a write comes after what its session had read before it?
 * Each guarantee alone promises little: if nothing orders two writes, either could be the older one. So a system that
 * promises several guarantees is judged for all of them together.
 *
 * A read must show which write it returned: the values written to a key differ from each other and from the initial
 * one.
 */
import type { Json } from '#contract';
import { addTo, groupBy } from '../../base/groups.ts';
import { answeredAt, type CheckResult, type History, type LegalOrder, operationAt } from './history.ts';
import { type Access, type AnyModel, describeOperation } from './model.ts';

export const guarantees = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const;
export type Guarantee = (typeof guarantees)[number];

/** One guarantee, applied to two operations of a session: the write `older` comes before the write `newer`. */
interface Constraint {
  readonly guarantee: Guarantee;
  readonly older: string;
  readonly newer: string;
  readonly first: number;
  readonly second: number;
}

interface SessionAccess extends Access {
  readonly place: number;
  /** The write that the operation made or read, named by its value: as JSON, or `initially`. */
  readonly write: string;
}

const initially = 'initially';

/**
 * The limit on pairs of operations in one key's sessions, since all pairs are compared. It allows one session of 2,000
 * operations.
 */
const pairsMax = 4_000_000;

export function checkSessions<I>(
  history: History<I>,
  model: AnyModel,
  promised: readonly Guarantee[],
  /** The initial value of every key. */
  initial: Json,
): CheckResult {
  const byKey = new Map<string, SessionAccess[]>();
  for (const [place, { input, answer }] of history.entries()) {
    const access = model.access?.(input, answer?.output);
    if (access === undefined)
      return notEstablished(`${model.describe(input, answer?.output)} is neither a read nor a write`);
    if (access.value === undefined) continue; // a read without an answer
    const text = JSON.stringify(access.value);
    const write = access.kind === 'read' && text === JSON.stringify(initial) ? initially : text;
    addTo(byKey, access.key, { ...access, place, write });
  }
  const orders: LegalOrder[] = [];
  for (const all of byKey.values()) {
    const found = judgeKey(history, model, all, promised, initial);
    if (found.kind !== 'ok') return found;
    orders.push(...found.orders);
  }
  return { kind: 'ok', orders };
}

const notEstablished = (because: string): CheckResult => ({
  kind: 'not-established',
  because: `Sessions cannot be judged: ${because}.`,
});

function judgeKey(
  history: History<unknown>,
  model: AnyModel,
  all: readonly SessionAccess[],
  promised: readonly Guarantee[],
  initial: Json,
): CheckResult {
  const writers = new Map<string, number>();
  for (const { kind, write, place, value } of all) {
    if (kind !== 'write') continue;
    if (writers.has(write) || JSON.stringify(initial) === write)
      return notEstablished(
        `the value of ${describeOperation(history, model, place)} was ` +
          `${value === initial ? 'also the initial value' : 'written twice'}`,
      );
    writers.set(write, place);
  }
  const unwritten = all.find(({ kind, write }) => kind === 'read' && write !== initially && !writers.has(write));
  if (unwritten !== undefined) {
    const { place } = unwritten;
    const because = `${describeOperation(history, model, place)} returned a value that was never written.`;
    return { kind: 'illegal', because, first: place, second: place, prefixes: [] };
  }
  const sessions = [...groupBy(all, ({ place }) => history[place]?.client).values()];
  const pairs = sessions.reduce((sum, { length }) => sum + length * length, 0);
  if (pairs > pairsMax)
    return notEstablished(`one key has ${pairs} pairs of operations in its sessions, and the limit is ${pairsMax}`);
  const constraints = constraintsOf(history, sessions, promised).sort(
    (a, b) => answeredAt(operationAt(history, a.second)) - answeredAt(operationAt(history, b.second)),
  );
  const order = topologicalOrder([...writers.keys()], constraints);
  if (order !== undefined) {
    const last = order.at(-1);
    // `order` consists of the keys of `writers`.
    return { kind: 'ok', orders: [{ order: order.map((it) => writers.get(it) as number), state: last ?? initially }] };
  }
  // The first constraint that closes a cycle: no later constraint breaks it.
  let low = 1;
  let high = constraints.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (topologicalOrder([...writers.keys()], constraints.slice(0, middle)) === undefined) high = middle;
    else low = middle + 1;
  }
  const { guarantee, first, second } = constraints[high - 1] as Constraint; // with no constraints there is no cycle
  const { input, answer } = operationAt(history, first);
  const because =
    `${describeOperation(history, model, second)} is ordered before its earlier ` +
    `\`${model.describe(input, answer?.output)}\` (${guarantee.replaceAll('-', ' ')}).`;
  return { kind: 'illegal', because, first, second, prefixes: [] };
}

/** Which kinds of operations each guarantee constrains: `first` comes before `second` in a session. */
const bindings: { readonly [G in Guarantee]: readonly [first: Access['kind'], second: Access['kind']] } = {
  'read-your-writes': ['write', 'read'],
  'monotonic-reads': ['read', 'read'],
  'monotonic-writes': ['write', 'write'],
  'writes-follow-reads': ['read', 'write'],
};

function constraintsOf(
  history: History<unknown>,
  sessions: readonly (readonly SessionAccess[])[],
  promised: readonly Guarantee[],
): Constraint[] {
  return sessions.flatMap((session) =>
    session.flatMap((second) =>
      session.flatMap((first) => {
        const before = answeredAt(operationAt(history, first.place)) < (history[second.place]?.asked ?? 0);
        if (!before || first.write === second.write) return [];
        const guarantee = promised.find((it) => bindings[it][0] === first.kind && bindings[it][1] === second.kind);
        if (guarantee === undefined) return [];
        return [{ guarantee, older: first.write, newer: second.write, first: first.place, second: second.place }];
      }),
    ),
  );
}

/**
 * The writes in an order that satisfies all constraints, and in which the initial one is first; undefined when there is
 * none.
 */
function topologicalOrder(writes: readonly string[], constraints: readonly Constraint[]): string[] | undefined {
  const inDegrees = new Map(writes.map((it) => [it, 0]));
  const after = new Map<string, string[]>();
  for (const { older, newer } of constraints) {
    if (newer === initially) return undefined;
    if (older === initially) continue;
    inDegrees.set(newer, (inDegrees.get(newer) ?? 0) + 1);
    addTo(after, older, newer);
  }
  const order = writes.filter((it) => inDegrees.get(it) === 0);
  for (const write of order) {
    for (const next of after.get(write) ?? []) {
      const left = (inDegrees.get(next) ?? 0) - 1;
      inDegrees.set(next, left);
      if (left === 0) order.push(next);
    }
  }
  return order.length === writes.length ? order : undefined;
}

/**
 * A store that has lost a shard gives no wrong answer, because it gives none. Its clients cannot tell that from a
 * deadlock, but its snapshots can: after a deadlock, they still contain the data.
 */
import { type Facts, type Json, type NodeId, type Ref, typed, Violation } from '#course';
import type { Part, StoreTypes } from '../protocol.ts';
import { attemptIn, isSuccess, shardsIn } from '../worlds/requests.ts';
import {
  type Call,
  goalOf,
  type History,
  judgeHistory,
  losesData,
  noteAnswer,
  noteRequest,
  serializabilityRule,
  strictlySerializable,
} from './safety.ts';

type Message = Facts<StoreTypes>['deliver']['message'];

interface Snapshot {
  readonly group: NodeId;
  readonly ref: Ref;
  readonly content: Json;
  /** The shards that the group listed before the handler that led to this snapshot. */
  readonly served: readonly string[];
}

interface Stored extends History {
  /** In order. They are searched only if the run ends stuck. */
  readonly snapshots: Snapshot[];
  readonly served: { [group: NodeId]: readonly string[] };
  /** What each operator has received since its latest request. */
  readonly carried: { [operator: NodeId]: Message[] };
  /** What the groups have sent, and how many snapshots there were by then. Only in tests without failovers. */
  readonly sent: { readonly message: Message; readonly snapshots: number }[];
}

interface Append {
  readonly id: string;
  readonly key: string;
  readonly value: string;
  /** The answer `committed`. */
  readonly ref: Ref;
}

/** It errs towards yes, so that it also finds a value that is part of a longer string. But v1 is not in v12. */
const contains = (data: unknown, value: string): boolean =>
  JSON.stringify(data)
    .split(value)
    .some((rest, index) => index > 0 && !/^\d/.test(rest));

function mayDeleteAfter({ request, answered }: Call, key: string, moment: number): boolean {
  if (request.type === 'move' || !request.ops.some((op) => op.type === 'delete' && op.key === key)) return false;
  if (answered === undefined || answered.answer.type === 'unknown') return true;
  return answered.answer.type === 'committed' && answered.at > moment;
}

/** Since its last success, a request for the shard has gone unanswered, or has failed more than once. */
function isStuck(shard: string, calls: readonly Call[]): boolean {
  const own = calls.filter(({ request }) => shardsIn(request).includes(shard));
  const lastSuccess = own.findLastIndex(({ answered }) => answered !== undefined && isSuccess(answered.answer));
  return own
    .slice(lastSuccess + 1)
    .some(({ request, answered }) => answered === undefined || attemptIn(request.id).attempt > 1);
}

/** The committed appends that nobody can have deleted, on the shards that are stuck. */
function unreachableAppends(calls: readonly Call[]): Append[] {
  const shards = new Set(calls.flatMap(({ request }) => shardsIn(request)));
  const stuck = [...shards].filter((shard) => isStuck(shard, calls));
  return calls.flatMap(({ request, asked, answered }) => {
    if (request.type === 'move' || answered?.answer.type !== 'committed') return [];
    return request.ops
      .filter((op) => op.type === 'append')
      .filter(({ key }) => stuck.includes(key.charAt(0)) && !calls.some((call) => mayDeleteAfter(call, key, asked.at)))
      .map(({ key, value }) => ({ id: request.id, key, value, ref: answered.ref }));
  });
}

/** The snapshot with which the last copy disappeared. Undefined if one is left, or if no snapshot ever showed one. */
function lossOf(value: string, { calls, snapshots, carried }: Stored): Snapshot | undefined {
  const latest = new Map(snapshots.map(({ group, content }) => [group, content]));
  // An operator never dies, so it may hold the only copy until it answers.
  const withOperators = calls.flatMap(({ node, answered }) => (answered === undefined ? (carried[node] ?? []) : []));
  if (contains([...latest.values(), ...withOperators], value)) return undefined;
  const losses = [...latest.keys()].flatMap((group) => {
    const own = snapshots.filter((snapshot) => snapshot.group === group);
    const last = own.findLastIndex(({ content }) => contains(content, value));
    return last < 0 ? [] : own.slice(last + 1, last + 2);
  });
  return losses.sort((a, b) => a.ref - b.ref).at(-1);
}

/** The shard was still served, or the snapshot did not shrink. So the value may only have changed its form. */
function mayBeEncoded(shard: string, loss: Snapshot, { snapshots, served }: Stored): boolean {
  const index = snapshots.indexOf(loss);
  const listsSince = [...snapshots.slice(index + 1).map((later) => later.served), ...Object.values(served)];
  if (listsSince.some((shards) => shards.includes(shard))) return true;
  // it had the value
  const before = snapshots.slice(0, index).findLast(({ group }) => group === loss.group) as Snapshot;
  return JSON.stringify(loss.content).length >= JSON.stringify(before.content).length;
}

/** The value left along with its shard, or was still being sent. So it may be in a field that no snapshot covers. */
function mayBeInTransfer(shard: string, value: string, loss: Snapshot, { snapshots, sent }: Stored): boolean {
  const index = snapshots.indexOf(loss);
  return loss.served.includes(shard) || sent.some((it) => it.snapshots >= index && contains(it.message, value));
}

function lostWrite(state: Stored, hasFailovers: boolean): Violation | undefined {
  for (const { id, key, value, ref } of unreachableAppends(state.calls)) {
    const loss = lossOf(value, state);
    const shard = key.charAt(0);
    if (loss === undefined || mayBeEncoded(shard, loss, state)) continue;
    if (!hasFailovers && mayBeInTransfer(shard, value, loss, state)) continue;
    return new Violation(
      {
        facts: [Math.min(ref, loss.ref), Math.max(ref, loss.ref)],
        subject: { kind: 'write', in: loss.ref },
      },
      losesData({ id, value, key, group: loss.group }),
    );
  }
  return undefined;
}

function noteSend(state: Stored, { node, message }: Facts<StoreTypes>['send']): Stored {
  if (node in state.served) state.sent.push({ message, snapshots: state.snapshots.length });
  return state;
}

/** `strictlySerializable`, which also looks for lost data if the test's groups store snapshots. */
export function safetyIn(part: Part, takesSnapshots: boolean) {
  if (!takesSnapshots || part === 'E') return strictlySerializable;
  const hasFailovers = part === 'A' || part === 'D';
  return typed<StoreTypes>().property<Stored>({
    ...serializabilityRule,
    ...goalOf({}),
    kind: 'always',
    // This holds only once a wait has timed out. `lostWrite` takes an open request for a stuck one, so it is not valid
    // on every prefix, and no model check may use this property.
    judgesStuckRuns: true,
    initial: () => ({ calls: [], moments: 0, snapshots: [], served: {}, carried: {}, sent: [] }),
    on: {
      ...(!hasFailovers && { send: noteSend }),
      output: noteAnswer,
      request(state, fact) {
        if (fact.request.type === 'move') state.carried[fact.node] = [];
        return noteRequest(state, fact);
      },
      deliver(state, { node, message }) {
        state.carried[node]?.push(message);
        return state;
      },
      status(state, { node, after }) {
        if (after !== null) state.served[node] = after.shards;
        return state;
      },
      write(state, { node: group, op, ref }) {
        const served = state.served[group];
        if (served !== undefined && op.kind === 'set') state.snapshots.push({ group, ref, content: op.value, served });
        return state;
      },
    },
    atEnd(state) {
      const found = judgeHistory(state);
      return found instanceof Violation ? found : (lostWrite(state, hasFailovers) ?? found);
    },
  });
}

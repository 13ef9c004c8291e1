/** The likely causes of `strictly-serializable`. A finding looks only at the transactions of the violation. */
import {
  type AnomalyDetails,
  anomalies,
  causeOf,
  firstOf,
  type LikelyCause,
  mentions,
  type NodeId,
  showName,
} from '#course';
import { keysOf } from '../worlds/requests.ts';
import {
  arrivalsOf,
  departuresOf,
  type Exchange,
  exchangeOf,
  exchangesIn,
  type Handler,
  holds,
  howAnswered,
  isGroup,
  isRestart,
  movesOf,
  opsOf,
  type Run,
  serves,
  withGroups,
  writes,
} from './run.ts';

/** The transactions that the anomaly is about, and that may have taken effect. */
const suspectsIn = (run: Run, { transactions }: AnomalyDetails): Exchange[] =>
  exchangesIn(run).filter(({ id, answer }) => transactions.includes(id) && answer?.type !== 'aborted');

/** Two suspects use the key, and at least one of them writes it. */
interface Conflict {
  readonly one: Exchange;
  readonly other: Exchange;
  readonly key: string;
  readonly shard: string;
}

/** Tries each conflict in both directions. If the anomaly concerns one key, then only those on that key. */
const inConflicts = (look: (run: Run, conflict: Conflict) => string | undefined) =>
  withGroups((run, anomaly: AnomalyDetails) => {
    const suspects = suspectsIn(run, anomaly);
    const keys = [...new Set(suspects.flatMap(({ request }) => keysOf(request)))];
    const conflicts = (anomaly.key === undefined ? keys : [anomaly.key]).flatMap((key) => {
      const users = suspects.filter(({ request }) => keysOf(request).includes(key));
      return users.flatMap((one) =>
        users
          .filter((other) => other !== one && (writes(one, key) || writes(other, key)))
          .map((other) => ({ one, other, key, shard: key.charAt(0) })),
      );
    });
    return firstOf(conflicts, (conflict) => look(run, conflict));
  });

/** The handler that committed a transaction on one shard, in direct reply to the first message from its client. */
function executionOf(run: Run, { shards, asked, answered, answer }: Exchange): Handler | undefined {
  const source = answer?.type === 'committed' && shards.length === 1 ? run.senderOf(answered) : undefined;
  // If an earlier owner got the request, the reply may be a remembered one.
  const first = run.handlers.find(
    ({ n, node, from, before }) =>
      n > asked.n && from === asked.node && (node === source?.node || shards.some((shard) => serves(before, shard))),
  );
  return first === source ? source : undefined;
}

/** The value that `one` appends to the key, if `other` did not find it there, and nobody can have deleted it. */
function missedValue(run: Run, { one, other, key }: Conflict): string | undefined {
  const isDeleted = (it: Exchange) => opsOf(it).some((op) => op.key === key && op.type === 'delete');
  const mayUndo = (it: Exchange) => it.answer?.type !== 'aborted' && (it.answered?.n ?? Infinity) > one.asked.n;
  if (other.answer?.type !== 'committed' || exchangesIn(run).filter(isDeleted).some(mayUndo)) return undefined;
  const found = other.answer.results[keysOf(other.request).indexOf(key)];
  const append = opsOf(one).find((op) => op.key === key && op.type === 'append');
  return append?.type === 'append' && !found?.includes(append.value) ? append.value : undefined;
}

// ── Who answered ────────────────────────────────────────────────────────────────────────────────────────────────────

const earlyAnswer = (run: Run, anomaly: AnomalyDetails) =>
  firstOf(suspectsIn(run, anomaly), (it) => {
    const { id, asked, answered, answer } = it;
    if (answer?.type !== 'committed') return undefined;
    const last = run.senderOf(answered)?.n ?? answered?.n ?? 0;
    const received = run.handlers.filter(({ n, from }) => n > asked.n && n <= last && from === asked.node);
    if (received.some((handler) => (run.senderOf(handler)?.n ?? 0) >= asked.n)) return undefined;
    return `${howAnswered(run, it)} By #${last}, nothing that ${asked.node} sent for ${id} had reached a group.`;
  });

const wrongOwner = withGroups((run, anomaly: AnomalyDetails) =>
  firstOf(suspectsIn(run, anomaly), (it) => {
    const [shard = ''] = it.shards;
    const execution = executionOf(run, it);
    if (execution === undefined) return undefined;
    const { node, n, before, after } = execution;
    if (!serves(before, shard) && !serves(after, shard))
      return `${node} answered ${it.id} in #${n}, although it did not serve shard ${shard} then.`;
    const arrivals = arrivalsOf(run, shard).filter((arrival) => arrival.n < n);
    const own = arrivals.findLast((arrival) => arrival.node === node);
    const answered = `answered ${it.id} in #${n}`;
    if (own !== undefined && isRestart(own))
      return (
        `${node} was not serving shard ${shard} just before its failover (#${own.n}), but served it afterwards, ` +
        `and ${answered}.`
      );
    // A former owner may go on listing a shard, but it must not use it.
    const rival = arrivals.at(-1);
    const hasLeft = departuresOf(run, shard).some((left) => left.n > (rival?.n ?? 0) && left.n < n);
    if (rival === undefined || rival.node === node || hasLeft) return undefined;
    return `${node} and ${rival.node} both served shard ${shard} from #${rival.n}, and ${node} still ${answered}.`;
  }),
);

/** The handlers since the request that can have influenced its answer, through any chain of messages. */
function leadingTo(run: Run, asked: Handler, answered: Handler): Handler[] {
  const latest = new Map([[answered.node, answered.n]]);
  const found: Handler[] = [];
  for (const handler of run.handlers.toReversed()) {
    if (handler.n < asked.n || handler.n > (latest.get(handler.node) ?? 0)) continue;
    found.push(handler);
    const sender = run.senderOf(handler);
    if (sender !== undefined) latest.set(sender.node, Math.max(sender.n, latest.get(sender.node) ?? 0));
  }
  return found;
}

const ownerUnheard = withGroups((run, anomaly: AnomalyDetails) =>
  firstOf(suspectsIn(run, anomaly), ({ id, shards, asked, answered, answer }) => {
    if (answered === undefined || answer?.type !== 'committed') return undefined;
    const statuses = leadingTo(run, asked, answered).flatMap(({ before, after }) => [before, after]);
    const shard = shards.find((it) => !statuses.some((status) => serves(status, it)));
    if (shard === undefined) return undefined;
    return (
      `${id} was answered "committed" in #${answered.n}, although nothing that the owner of shard ${shard} sent ` +
      `after the request (#${asked.n}) had reached ${asked.node}, even by way of another group.`
    );
  }),
);

// ── Locks ───────────────────────────────────────────────────────────────────────────────────────────────────────────

const releasesOf = ({ handlers }: Run, id: string, key: string): Handler[] =>
  handlers.filter(({ before, after }) => holds(before, id, key) && !holds(after, id, key));

const lockLostInFailover = inConflicts((run, { one, key }) => {
  const restart = releasesOf(run, one.id, key).find(isRestart);
  if (restart === undefined) return undefined;
  const { node, n } = restart;
  return `${node} listed a lock of ${one.id} on ${showName(key)} before its failover, but not after it (#${n}).`;
});

const lockLeftBehind = inConflicts((run, { one, key, shard }) =>
  firstOf(departuresOf(run, shard), (left) => {
    // Any message but an operator's may be the decision, which releases the lock and lets the shard go at once.
    const isUndecided = holds(left.after, one.id, key) || movesOf(run, shard).some((it) => it.asked.node === left.from);
    const arrival = arrivalsOf(run, shard).find(({ n }) => n > left.n);
    if (!holds(left.before, one.id, key) || !isUndecided || !arrival || holds(arrival.after, one.id, key))
      return undefined;
    const restart = run.handlers.find((it) => it.node === left.node && isRestart(it) && it.n > left.n);
    const mayHaveForgotten = restart !== undefined && restart.n < arrival.n && !holds(restart.after, one.id, key);
    return (
      `${left.node} gave up shard ${shard} in #${left.n} while ${one.id} held a lock on ${showName(key)}, and ` +
      `${arrival.node} began to serve it in #${arrival.n} without that lock.` +
      (mayHaveForgotten ? ` In between, ${left.node} failed over (#${restart.n}).` : '')
    );
  }),
);

const lockIgnored = inConflicts((run, { one, other, key }) => {
  const lock = `a lock on ${showName(key)}`;
  const execution = executionOf(run, other);
  if (execution !== undefined && holds(execution.before, one.id, key) && holds(execution.after, one.id, key))
    return `${execution.node} answered ${other.id} in #${execution.n}, while ${one.id} held ${lock} there.`;
  const shared = run.handlers.find(({ after }) => holds(after, one.id, key) && holds(after, other.id, key));
  if (shared === undefined || !holds(shared.before, one.id, key)) return undefined;
  const { node, n } = shared;
  const writer = writes(other, key) ? other : one;
  return `In #${n}, ${node} gave ${other.id} ${lock} while ${one.id} held one, although ${writer.id} writes that key.`;
});

const readUnlocked = inConflicts(({ handlers }, { one, other, key }) => {
  const listsLocks = handlers.some(({ after }) => holds(after, other.id, key));
  const isLocked = handlers.some(({ after }) => holds(after, one.id, key));
  if (!listsLocks || isLocked || one.shards.length === 1 || writes(one, key)) return undefined;
  return (
    `No group ever listed a lock of ${one.id} on ${showName(key)}, which it reads and ${other.id} writes. What a ` +
    'transaction has read must stay unchanged until it has all of its keys.'
  );
});

// ── Writes that are missing ─────────────────────────────────────────────────────────────────────────────────────────

const missingWrite = inConflicts((run, conflict) => {
  const { one, other, key, shard } = conflict;
  const value = missedValue(run, conflict);
  const release = releasesOf(run, one.id, key).findLast(({ n, after }) => n < other.asked.n && serves(after, shard));
  const done = release ?? executionOf(run, one);
  if (value === undefined || done === undefined || done.n > other.asked.n) return undefined;
  const onTick = done.timer === undefined ? '' : ', on a tick';
  const deed = release ? `released the lock of ${one.id}` : `answered ${one.id}`;
  const miss = `${other.id}, which began later, did not find ${value} in ${showName(key)}`;
  const facts = `${done.node} ${deed} in #${done.n}${onTick}, but ${miss}.`;

  const isBetween = ({ n }: Handler) => n > done.n && n < (run.senderOf(other.answered)?.n ?? 0);
  const arrivals = arrivalsOf(run, shard);
  const arrival = arrivals.findLast(isBetween);
  if (arrival !== undefined && !departuresOf(run, shard).some(isBetween) && serves(done.after, shard))
    return `${facts} ${done.node} and ${arrival.node} both served shard ${shard} from #${arrival.n}.`;
  if (arrival !== undefined) return `${facts} In between, ${arrival.node} began to serve the shard (#${arrival.n}).`;
  const later = run.handlers.filter((it) => it.node === done.node && isBetween(it));
  // A failover is no suspect if the group has stored or sent the value since.
  const lastSign = later.findLast((it) => mentions(JSON.stringify([it.writes, it.sends]), value))?.n ?? 0;
  const restart = later.find((it) => isRestart(it) && it.n > lastSign);
  if (restart !== undefined) return `${facts} In between, ${done.node} failed over (#${restart.n}).`;
  if (release !== undefined) return `${facts} Check whether ${done.node} had the right decision, and applied it.`;
  const { message, n } = arrivals.findLast((it) => it.node === done.node && it.n < done.n) ?? {};
  const copy = message && later.find((it) => JSON.stringify(it.message) === JSON.stringify(message));
  return copy ? `${facts} In between, the message that had brought the shard in #${n} came again (#${copy.n}).` : facts;
});

export function lastCopy(run: Run, { key, group }: { key: string; group: NodeId }): string | undefined {
  const loss = [run.second, run.first].find((it) => it?.node === group);
  const shard = key.charAt(0);
  if (loss === undefined) return undefined;
  const { node, n, from } = loss;
  if (isRestart(loss)) return `${node} restored a snapshot with that value in #${n}, but its next snapshot lacks it.`;
  const left = departuresOf(run, shard).findLast((it) => it.node === node && it.n <= n);
  if (left === loss)
    return `The value left ${node}'s snapshot in #${n}, when it gave up shard ${shard}. No other snapshot had it then.`;
  if (left === undefined || arrivalsOf(run, shard).some((it) => it.n > left.n)) return undefined;
  const why = from === undefined ? 'on a tick' : `on a message that ${from} sent in #${run.senderOf(loss)?.n}`;
  return (
    `${node} gave up shard ${shard} in #${left.n}, and no group has begun to serve it since. Its last copy of the ` +
    `value went in #${n}, ${why}.`
  );
}

// ── Writes that should not be there ─────────────────────────────────────────────────────────────────────────────────

/** Whether, since the writer's request, a timer or a tick has sent anything, or a message has arrived twice. */
function mayHaveRepeated(run: Run, { writer }: AnomalyDetails): boolean {
  const requested = exchangeOf(run, writer)?.asked.n ?? 0;
  const since = run.handlers.filter(({ n }) => n > requested);
  const sends = since.flatMap(({ node, event: { cause } }) => (cause.kind === 'deliver' ? node + cause.sent : []));
  return since.some((it) => it.timer !== undefined && it.sends.length > 0) || new Set(sends).size < sends.length;
}

const NO_REPEATS = 'After the write was requested, nothing was sent on a timer, and no message arrived twice.';

function changesSinceRequest(run: Run, anomaly: AnomalyDetails): string | undefined {
  const writer = exchangeOf(run, anomaly.writer);
  if (writer === undefined || !mayHaveRepeated(run, anomaly)) return undefined;
  const shard = anomaly.key?.charAt(0) ?? '';
  const isBetween = ({ n }: Handler) => n > writer.asked.n && n < (run.second?.n ?? 0);
  const arrival = arrivalsOf(run, shard).find((it) => isBetween(it) && !isRestart(it));
  const restart = run.handlers.find((it) => isBetween(it) && isRestart(it) && serves(it.after, shard));
  const changes = [
    ...(arrival ? [`shard ${shard} went to ${arrival.node} (#${arrival.n})`] : []),
    ...(restart ? [`${restart.node} failed over (#${restart.n})`] : []),
  ];
  if (changes.length === 0) return undefined;
  return (
    `After ${writer.id} was requested, ${changes.join(', and ')}. If a message about ${writer.id} came again ` +
    'later, check that it was not taken for a new one.'
  );
}

function abortNotFinal(run: Run, anomaly: AnomalyDetails): string | undefined {
  const writer = exchangeOf(run, anomaly.writer);
  if (writer === undefined) return undefined;
  const how = howAnswered(run, writer);
  const source = run.senderOf(writer.answered);
  if (writer.answered?.timer !== undefined) return `${how} Silence does not show that ${writer.id} has had no effect.`;
  if (source && isGroup(run, source.node) && !writer.shards.some((shard) => serves(source.before, shard)))
    return `${how} ${source.node} served none of the shards of ${writer.id} then.`;
  return `${how} That is right only if no group has applied ${writer.id}, and no later message can make one do so.`;
}

function valueOfOtherKey(run: Run, { value, result }: AnomalyDetails): string | undefined {
  const reader = exchangeOf(run, result?.transaction);
  const appends = exchangesIn(run).flatMap(opsOf);
  const keys = appends.filter((op) => op.type === 'append' && op.value === value).map(({ key }) => key);
  const key = reader && keysOf(reader.request).find((it) => keys.includes(it));
  if (key === undefined) return undefined;
  const found = `${value} belongs to ${showName(key)}, which ${reader?.id} also uses.`;
  return `${found} Check that each result goes with its own op, and each op with its own key.`;
}

/** Compares a wrong result with that of the transaction's previous op on the same key. */
function ownWriteMisapplied(run: Run, { result }: AnomalyDetails): string | undefined {
  const reader = exchangeOf(run, result?.transaction);
  if (reader?.answer?.type !== 'committed' || result?.index === undefined) return undefined;
  const { results } = reader.answer;
  const ops = opsOf(reader);
  const { index } = result;
  const previous = ops.findLastIndex(({ key }, i) => i < index && key === ops[index]?.key);
  const [op, before] = [ops[previous], results[previous]];
  if (op === undefined || before === undefined || op.type === 'get') return undefined;
  const returned = (list: readonly string[]) => JSON.stringify(list) === JSON.stringify(results[index]);
  const write = `the ${op.type} in op ${previous + 1}`;
  if (returned(before)) return `Op ${index + 1} found the list from before ${write}. It must see that write.`;
  if (op.type !== 'append' || !returned([op.value, ...before])) return undefined;
  return `After ${write}, ${op.value} is at the front of the list. An append must add its value at the end.`;
}

const ofOrder = [earlyAnswer, wrongOwner, ownerUnheard, lockLostInFailover, lockLeftBehind, lockIgnored, missingWrite];

const { wrongResult, wrongResultOrDirtyWrite, garbageRead, abortedRead, duplicateWrite, futureRead } = anomalies;
const { nonRepeatableRead, dirtyWrite, lostUpdateBetweenOps, intermediateRead, fracturedRead } = anomalies;

const betweenOps = [nonRepeatableRead, dirtyWrite, lostUpdateBetweenOps];
const skews = [anomalies.writeSkew, anomalies.longFork, anomalies.readOnlyAnomaly];
/** For the anomalies in which each result is possible on its own, but no order explains them all. */
const withoutValidOrder = [
  ...betweenOps,
  ...skews,
  intermediateRead,
  fracturedRead,
  anomalies.staleRead,
  anomalies.lostUpdate,
  anomalies.incompatibleOrder,
  anomalies.circularInformationFlow,
  anomalies.noSerialOrder,
];

const hasNoRepeats = (run: Run, anomaly: AnomalyDetails): boolean => !mayHaveRepeated(run, anomaly);

export const anomalyCauses: readonly LikelyCause[] = [
  causeOf([wrongResult, wrongResultOrDirtyWrite, garbageRead], earlyAnswer),
  causeOf(wrongResult, ownWriteMisapplied),
  causeOf(garbageRead, valueOfOtherKey),
  causeOf([duplicateWrite, futureRead], withGroups(changesSinceRequest)),
  causeOf(
    [duplicateWrite, futureRead],
    'Check that no retry, and no copy of a message, can make a group apply a transaction again.',
    { if: mayHaveRepeated },
  ),
  causeOf(
    futureRead,
    `${NO_REPEATS} Check that a result is the list from before its op, and that no later op or \`push\` changes it.`,
    { if: hasNoRepeats },
  ),
  causeOf(duplicateWrite, `${NO_REPEATS} Look for two places that both apply the ops.`, { if: hasNoRepeats }),
  causeOf(abortedRead, abortNotFinal),
  ...ofOrder.map((find) => causeOf(withoutValidOrder, find)),
  causeOf([fracturedRead, ...skews], readUnlocked),
  causeOf(
    betweenOps,
    "From a transaction's first op on a key to its last, nobody else may change what it finds there.",
  ),
  causeOf(
    intermediateRead,
    'If a transaction appends to a key more than once, all of its values must be stored, and become visible together.',
  ),
  causeOf(
    skews,
    'What a transaction has read must stay unchanged until it has all of its keys, even if it never writes that key.',
  ),
];

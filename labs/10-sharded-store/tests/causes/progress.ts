/** The likely causes of a request that hangs or keeps failing. */
import { causeOf, firstOf, type LikelyCause, type NodeId } from '#course';
import { type Stuck, showLocked, stuckKinds } from '../rules/waits.ts';
import { keysOf } from '../worlds/requests.ts';
import {
  arrivalsOf,
  departuresOf,
  type Exchange,
  exchangesIn,
  type Handler,
  holds,
  isGroup,
  isRestart,
  movesOf,
  ownersOf,
  type Run,
  serves,
  withGroups,
  writes,
} from './run.ts';

// ── Who still talks to whom ─────────────────────────────────────────────────────────────────────────────────────────

/** In periods: what happens twice in this much of the end of a run is taken to go on for ever. */
const RECENT = 10;

/** The last of these handlers, if they keep coming until the end of the run. */
export function ongoing(run: Run, handlers: readonly Handler[]): Handler | undefined {
  const { events, nodes, wait } = run;
  // In a run that has fallen silent, the last event may be long before the end.
  if (wait?.timers.length === 0 && run.handlers.at(-1)?.sends.length === 0) return undefined;
  const from = (events.at(-1)?.at ?? 0) - RECENT * 1000 * (nodes[0]?.options.period ?? 0);
  return (handlers.at(-2)?.event.at ?? -Infinity) > from ? handlers.at(-1) : undefined;
}

export const sendsBetween = (run: Run, from: NodeId, to: NodeId): Handler[] =>
  run.handlersOf(from).filter(({ sends }) => sends.some((send) => send.to === to));

const hasTimer = ({ wait }: Run, node: NodeId): boolean => wait?.timers.some((it) => it.node === node) ?? true;

const groupsIn = (run: Run): NodeId[] => run.nodes.map(({ node }) => node).filter((node) => isGroup(run, node));

/** What has become of the messages from one node to a group that it needs. `since`: when that need began. */
export function linkWords(run: Run, from: NodeId, to: NodeId, since: number): string {
  const sent = sendsBetween(run, from, to).filter(({ n }) => n >= since);
  if (ongoing(run, sent) !== undefined) {
    const received = run.handlers.filter((it) => it.node === to && it.from === from && it.n > since);
    const got = received.at(-1);
    const keeps = `${from} keeps sending to ${to}`;
    if (got === undefined) return `${keeps} (#${sent[0]?.n}), but none of that arrives.`;
    if (ongoing(run, received) === undefined) return `${keeps}, but none of that has arrived since #${got.n}.`;
    const replies = sendsBetween(run, to, from).filter(({ n }) => n > since);
    const last = replies.at(-1);
    if (ongoing(run, replies) !== undefined) return `${from} and ${to} keep sending to each other (#${last?.n}).`;
    return `${keeps} (#${got.n}), but ${to} has sent nothing back${last ? ` since #${last.n}` : ''}.`;
  }
  const silent =
    sendsBetween(run, from, to).length === 0
      ? `${from} has never sent anything to ${to}`
      : `${from} has sent nothing to ${to} since #${sent.at(-1)?.n ?? since}`;
  const other = groupsIn(run).find((group) => group !== from && ongoing(run, sendsBetween(run, from, group)));
  if (other !== undefined) return `${silent}, but it keeps sending to ${other}.`;
  if (!isGroup(run, from)) return `${silent}.`;
  return `${silent}, ${hasTimer(run, from) ? 'although it still gets ticks' : 'and its isBusy is false'}.`;
}

// ── A request that is stuck ─────────────────────────────────────────────────────────────────────────────────────────

/** The cause looks at the client's latest request: the one that is open, or the last attempt. */
const causeOfStuck = (find: (run: Run, stuck: Exchange) => string | undefined): LikelyCause =>
  causeOf<Stuck, Run>(stuckKinds, (run, { client }) => {
    const stuck = exchangesIn(run).findLast(({ asked }) => asked.node === client);
    return stuck && find(run, stuck);
  });

function silentClient(run: Run, { id, asked, answer }: Exchange): string | undefined {
  const { node } = asked;
  if (answer !== undefined || hasTimer(run, node)) return undefined;
  const last = run.handlers.findLast((it) => it.node === node && it.n >= asked.n && it.sends.length > 0);
  if (last === undefined) return `${node} has sent nothing since it got ${id} in #${asked.n}, and has no timer.`;
  const silent = `${node} sent nothing after #${last.n}, and has no timer.`;
  const later = run.handlers.filter((it) => it.node === node && it.n > last.n);
  const wrong = later.find(({ outputs }) => outputs.length > 0);
  if (wrong !== undefined) return `${silent} In #${wrong.n}, it answered ${wrong.outputs[0]?.id} instead of ${id}.`;
  const reply = later.findLast(({ from }) => from !== undefined);
  return reply ? `${silent} It got a message from ${reply.from} in #${reply.n}, but did not answer ${id}.` : silent;
}

/** Only then would a retry have helped. */
const hasLostClientMessage = (run: Run, { asked }: Exchange): boolean =>
  run.events.some((it) => it.n > asked.n && it.kind === 'lost' && [it.node, it.from].includes(asked.node)) ||
  run.handlers.some(
    ({ n, node, sends }) =>
      n >= asked.n &&
      sends.some(({ to, fate }) => ['dropped', 'cut'].includes(fate) && [node, to].includes(asked.node)),
  );

export function unservedShard(run: Run, shard: string): string | undefined {
  if (ownersOf(run, shard).length > 0) return undefined;
  const left = departuresOf(run, shard).at(-1);
  if (left === undefined) return `No group has ever listed shard ${shard} in its status.`;
  if (isRestart(left)) return `${left.node} served shard ${shard} before its failover, but not after it (#${left.n}).`;
  const moves = movesOf(run, shard).flatMap(({ request, asked, answer }) =>
    request.type === 'move' && asked.n < left.n && answer?.type !== 'refused' ? { ...request, asked } : [],
  );
  // A move may be answered before it is carried out, so the one under way need not be the latest.
  const move = moves.find(
    ({ to, asked }) => !run.handlers.some((it) => it.node === to && it.n > asked.n && serves(it.before, shard)),
  );
  const gone = `${left.node} gave up shard ${shard} in #${left.n}`;
  if (move === undefined) {
    const last = moves.at(-1);
    const why = last?.to === left.node ? `${last.id} asks for it to be at ${last.to}` : 'no move required that';
    return `${gone}, although ${why}.`;
  }
  // A group that sends to the destination after a failover has remembered the move.
  const lastSent = sendsBetween(run, left.node, move.to).at(-1)?.n ?? 0;
  const restart = run.handlers.find(
    (it) => it.n > Math.max(left.n, lastSent) && it.node === left.node && isRestart(it),
  );
  // In some designs, the operator carries the shard.
  const isDirect = lastSent >= left.n;
  const link = isDirect ? ` ${linkWords(run, left.node, move.to, left.n)}` : '';
  return `${gone}${restart ? `, and failed over in #${restart.n}` : ''}.${link}`;
}

export function unfinishedMove(run: Run, shard: string): string | undefined {
  const { id, request, asked, answered, answer } = movesOf(run, shard).at(-1) ?? {};
  const owner = ownersOf(run, shard).find((group) => request?.type === 'move' && group !== request.to);
  if (answer?.type !== 'moved' || owner === undefined) return undefined;
  if (departuresOf(run, shard).some(({ node, n }) => node === owner && n > (asked?.n ?? 0))) return undefined;
  return `${id} was answered "moved" in #${answered?.n}, but ${owner} has not stopped serving shard ${shard}.`;
}

/** The locks on what the request needs, including those of its own earlier attempts. */
function locksBefore(run: Run, stuck: Exchange) {
  const needs = (key: string) =>
    stuck.request.type === 'move'
      ? stuck.shards.includes(key.charAt(0))
      : [...stuck.shards, ...keysOf(stuck.request)].includes(key);
  return run.nodes
    .flatMap(({ node, status }) => (status?.locks ?? []).map((lock) => ({ node, ...lock })))
    .filter(({ key, holder }) => holder !== stuck.id && needs(key));
}

/** Why the group that took a lock in this handler may never have been told to release it. */
function silenceAfter(run: Run, taken: Handler): string | undefined {
  const { node } = taken;
  const source = run.senderOf(taken);
  if (source === undefined || source.node === node) return undefined;
  const origin = `It took that lock on a message from ${source.node}`;
  const [death] = run.crashesOf(source.node);
  if (death !== undefined && !isGroup(run, source.node)) return `${origin}, which died in #${death}.`;
  const last = sendsBetween(run, source.node, node).at(-1);
  if (last === source && source.sends.filter(({ to }) => to === node).length === 1)
    return `${origin} (#${source.n}), which has sent nothing to ${node} since.`;
  const hasArrived = run.handlers.some((it) => it.node === node && it.from === source.node && it.n > taken.n);
  if (hasArrived || last === undefined || last.n < taken.n) return undefined;
  return `${origin}, whose later messages to ${node} never arrived. The last was sent in #${last.n}.`;
}

/** A lock whose holder has been answered, or will never be. */
function leftoverLock(run: Run, stuck: Exchange): string | undefined {
  const all = exchangesIn(run);
  return firstOf(locksBefore(run, stuck), ({ node, key, holder }) => {
    const { asked, answered, answer } = all.find(({ id }) => id === holder) ?? {};
    const own = run.handlersOf(node);
    const taken = own.findLast(({ before, after }) => !holds(before, holder, key) && holds(after, holder, key));
    const isDead = run.nodes.some((it) => it.node === asked?.node && !it.isUp);
    const isDecided = answer !== undefined && answer.type !== 'unknown';
    if (taken === undefined || (!isDecided && !isDead)) return undefined;
    const although = isDecided ? `, although ${holder} was answered "${answer.type}" in #${answered?.n}` : '';
    const lock = `a lock of ${holder} on ${showLocked(key)}`;
    const since = `since #${taken.n}${although}.`;
    const shard = key.charAt(0);
    const earlier = own.findLast(({ n, before }) => n < taken.n && holds(before, holder, key));
    const wait = waitForShard(run, stuck);
    const andThen = (first: string, second: string | undefined) => (second ? `${first} ${second}` : first);
    // It is right for a lock to move with its shard. Who should have told the new owner depends on the design.
    if (!serves(taken.before, shard) && serves(taken.after, shard) && !isRestart(taken)) return wait;
    if (earlier !== undefined)
      return andThen(`${node} stopped listing ${lock} in #${earlier.n}, but has listed it again ${since}`, wait);
    return andThen(`${node} has listed ${lock} ${since}`, wait ?? silenceAfter(run, taken));
  });
}

/** A group says that the request, or a holder of its locks, waits for a shard of another group. */
function waitForShard(run: Run, stuck: Exchange): string | undefined {
  const locks = locksBefore(run, stuck);
  const waiters = [stuck.id, ...locks.map(({ holder }) => holder)];
  const waits = run.nodes.flatMap(({ node, status }) => (status?.waits ?? []).map((wait) => ({ node, ...wait })));
  return firstOf(waits, ({ node, waiter, on }) => {
    const [owner] = on.startsWith('shard ') ? ownersOf(run, on.slice('shard '.length)) : [];
    if (!waiters.includes(waiter) || owner === undefined || owner === node) return undefined;
    // Then the lock explains the wait, whatever the messages do.
    if (waiter === stuck.id && locks.some(({ key }) => on === `shard ${key.charAt(0)}`)) return undefined;
    const lists = ({ before }: Handler) => before?.waits?.some((it) => it.waiter === waiter && it.on === on);
    const since = run.handlers.findLast((it) => it.node === node && !lists(it))?.n ?? 0;
    return `At ${node}, ${waiter} waits for ${on}, which is at ${owner}. ${linkWords(run, node, owner, since)}`;
  });
}

/** A deadlock of two, which shows even if no group says that one transaction waits for the other. */
function crossedLocks(run: Run, stuck: Exchange): string | undefined {
  const open = exchangesIn(run).filter(({ request, answer }) => request.type !== 'move' && answer === undefined);
  // Readers may share a key, and a transaction that lists the lock too is not waiting for it.
  const blocking = (holder: Exchange, waiter: Exchange) =>
    locksBefore(run, waiter).find(
      ({ holder: id, key }) =>
        id === holder.id &&
        (waiter.shards.includes(key) || writes(holder, key) || writes(waiter, key)) &&
        !run.nodes.some(({ status }) => holds(status, waiter.id, key)),
    );
  return firstOf(stuck.answer === undefined ? open : [], (other) => {
    const [theirs, own] = [blocking(other, stuck), blocking(stuck, other)];
    if (theirs === undefined || own === undefined) return undefined;
    return (
      `${stuck.id} has locked ${showLocked(own.key)} and needs ${showLocked(theirs.key)}, and for ${other.id} it is ` +
      'the other way round. One of them has to give way.'
    );
  });
}

const blockedByOthers = (run: Run, stuck: Exchange): string | undefined =>
  crossedLocks(run, stuck) ?? leftoverLock(run, stuck) ?? waitForShard(run, stuck);

function forgottenWait(run: Run, { id, shards, answer }: Exchange): string | undefined {
  const lists = (status: Handler['after']) => status?.waits?.some(({ waiter }) => waiter === id) ?? false;
  const last = run.handlers.findLast(({ before }) => lists(before));
  if (answer !== undefined || last === undefined || run.nodes.some(({ status }) => lists(status))) return undefined;
  if (isRestart(last))
    return `${last.node} listed ${id} as waiting before its failover, but not after it (#${last.n}).`;
  const shard = shards.find((it) => serves(last.before, it) && !serves(last.after, it));
  if (shard === undefined) return undefined;
  const listed = `${last.node} listed ${id} as waiting until it gave up shard ${shard} in #${last.n}.`;
  return `${listed} No group lists it as waiting now.`;
}

const deadlock = (_run: Run, { obstacles }: Stuck): string | undefined =>
  obstacles?.isDeadlock
    ? 'Each waits while it holds what another needs. One of them has to give way, or never start to wait.'
    : undefined;

export const stuckCauses: readonly LikelyCause[] = [
  causeOf(stuckKinds, deadlock),
  causeOfStuck((run, stuck) => (hasLostClientMessage(run, stuck) ? silentClient(run, stuck) : undefined)),
  causeOfStuck(withGroups((run, { shards }) => firstOf(shards, (shard) => unservedShard(run, shard)))),
  ...[blockedByOthers, forgottenWait].map(withGroups).map(causeOfStuck),
  causeOfStuck(silentClient),
];

export function wrongFirstOwner(run: Run, shard: string): string | undefined {
  const owner = run.nodes[0]?.options.owners[shard];
  const other = arrivalsOf(run, shard).find(({ node, before }) => before === null && node !== owner);
  return other && `${other.node} lists shard ${shard} from the start, but \`options.owners\` gives it to ${owner}.`;
}

const misplaced = (run: Run, { shards }: Exchange) =>
  firstOf(shards, (shard) => wrongFirstOwner(run, shard) ?? unfinishedMove(run, shard) ?? unservedShard(run, shard));

export const independenceCauses = [misplaced, blockedByOthers, silentClient].map(withGroups).map(causeOfStuck);

/**
 * Likely causes for the rules about progress. They follow what a test waited for from the client to the leader, to the
 * followers and back, and describe the first step that is missing.
 */
import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import { nameOf } from '../rules/entries.ts';
import { acknowledged } from '../rules/log-rule.ts';
import {
  appendsIn,
  appliedIn,
  completesQuorum,
  endOf,
  intervalOf,
  isOf,
  isRefusal,
  isReply,
  isRequest,
  isRunning,
  type LeaderRequest,
  logOf,
  numberIn,
  type Ran,
  type Run,
  sentAt,
  statusOf,
  triggerOf,
} from './run.ts';

/** The leader at the end of a run. */
class Leadership {
  readonly run: Run;
  readonly node: NodeId;
  readonly term: number;
  readonly commitIndex: number;
  readonly log: raft.StoredLog;
  /** Those since it won. */
  readonly handlers: readonly Ran[];

  constructor(run: Run, last: Ran) {
    this.run = run;
    this.node = last.node;
    this.term = last.after?.term ?? 0;
    this.commitIndex = last.after?.commitIndex ?? 0;
    this.log = logOf(run, last.node);
    this.handlers = raft
      .leadingUpTo(run, last)
      .filter(({ after }) => after?.role === 'leader' && after.term === this.term);
  }

  get isAlone(): boolean {
    return raft.isAlone(this.log.base, this.node);
  }

  /** Whether it is too long ago for any deferred work to be still to come. */
  isOld({ event }: Ran, intervals = 1): boolean {
    return (this.run.events.at(-1)?.at ?? 0) - event.at > intervals * intervalOf(this.run, this.node);
  }

  /** The handlers in which it receives an acknowledgement of this index. */
  receipts(index: number): Ran[] {
    return this.handlers.filter(({ message }) => message?.term === this.term && acknowledged(message) >= index);
  }

  requestsTo(follower: NodeId) {
    return this.handlers.flatMap((handler) =>
      handler.sends.flatMap(({ to, message, fate }) =>
        to === follower && isRequest(message) ? { handler, message, fate } : [],
      ),
    );
  }

  /** The follower's replies in this term, each with the last request that it had received by then. */
  repliesOf(follower: NodeId) {
    const replies = [];
    let request: raft.RaftMessage | undefined;
    for (const handler of this.run.handlers.filter(({ node }) => node === follower)) {
      if (handler.from === this.node && isRequest(handler.message)) request = handler.message;
      for (const { to, message } of handler.sends)
        if (to === this.node && isReply(message) && isRequest(request) && request.term === this.term)
          replies.push({ handler, request, reply: message });
    }
    return replies;
  }
}

function leadershipOf(run: Run): Leadership | undefined {
  const [last] = run.nodes
    .filter(({ node, status }) => status?.role === 'leader' && isRunning(run, node))
    .flatMap(({ node }) => run.handlers.findLast((it) => it.node === node) ?? [])
    .sort((a, b) => (b.after?.term ?? 0) - (a.after?.term ?? 0));
  return last && new Leadership(run, last);
}

function noLeader({ handlers, wait }: Run): string | undefined {
  // A leader that the test plays reports no status.
  const lastLeader = handlers.findLast(({ message }) => isRequest(message))?.from;
  if (lastLeader !== undefined && !raft.isJudged(lastLeader)) return undefined;
  const stands = handlers.findLast(({ before, after }) => after?.role === 'candidate' && after.term !== before?.term);
  const since = stands !== undefined && stands.n > (wait?.since ?? 0);
  const detail = since ? `${stands.node} starts the last one in #${stands.n}` : 'none starts while the test waits';
  return `No running server is leader at the end, so look at the elections: ${detail}.`;
}

// ── From the leader to one follower ─────────────────────────────────────────────────────────────────────────────────

const isLoaded = (request: LeaderRequest): boolean => request.type === 'installSnapshot' || request.entries.length > 0;

function unanswered(leader: Leadership, follower: NodeId): string | undefined {
  const own = leader.run.handlers.filter(({ node }) => node === follower);
  const answered = own.findLast(({ sends }) => sends.some(({ message }) => isReply(message)))?.n ?? 0;
  const ignored = own.filter(({ n, message }) => n > answered && isRequest(message) && message.term === leader.term);
  const [first, last] = [ignored[0], ignored.at(-1)];
  if (!raft.isJudged(follower) || first === undefined || first === last || !leader.isOld(first)) return undefined;
  return `From #${first.n} on, ${follower} answers none of the requests that it receives.`;
}

function neverBacksUp(leader: Leadership, follower: NodeId): string | undefined {
  const { run, node } = leader;
  const replies = leader.repliesOf(follower);
  const refusals = replies
    .slice(replies.findLastIndex(({ reply }) => acknowledged(reply) > 0) + 1)
    .flatMap(({ handler, request, reply }) => {
      const receipt = leader.handlers.find((it) => it.from === follower && sentAt(it) === handler.n);
      const isRefused = request.type === 'appendEntries' && reply.type === 'appendReply' && !reply.success;
      return isRefused && receipt !== undefined ? { handler, receipt, ...request, hint: reply.conflictIndex } : [];
    });
  const [lowest] = refusals.sort((a, b) => a.prevLogIndex - b.prevLogIndex);
  if (lowest === undefined || !leader.isOld(lowest.receipt) || !isRefusal(replies.at(-1)?.reply)) return undefined;
  const { handler, receipt, prevLogIndex, prevLogTerm, hint = 0 } = lowest;
  const refuses = `${follower} refuses prevLogIndex ${prevLogIndex} in #${handler.n}`;
  const log = logOf(run, follower);
  if (prevLogIndex < log.snapshotIndex)
    return `${refuses}. That index is inside its snapshot, so going back cannot help. Treat such entries as matching.`;
  if (raft.isJudged(follower) && raft.holds(log, prevLogIndex, prevLogTerm))
    return `${refuses}, and still refuses at the end, although its log matches there.`;
  if (hint > prevLogIndex) return `${refuses} with conflictIndex ${hint}, which does not lead the leader back.`;
  const later = leader.requestsTo(follower).filter((it) => it.handler.n >= receipt.n);
  if (later.some(({ message }) => message.type === 'installSnapshot' || message.prevLogIndex < prevLogIndex))
    return undefined;
  const receives = `${refuses}. ${node} receives the refusal in #${receipt.n}`;
  if ((hint || prevLogIndex) < leader.log.first)
    return (
      `${receives}, and has discarded entries that ${follower} needs. Yet it neither sends its snapshot nor tries ` +
      'a lower index. Look at what keeps nextIndex from going back, or the snapshot from being sent.'
    );
  return (
    `${receives}, but never tries a lower index. Look at what it does with a refusal, and at anything that keeps ` +
    'nextIndex from going back.'
  );
}

function notSent(leader: Leadership, follower: NodeId, index: number): string | undefined {
  const { node, log } = leader;
  const has = leader.repliesOf(follower).reduce((most, { reply }) => Math.max(most, acknowledged(reply)), 0);
  const requests = leader.requestsTo(follower);
  const since = leader.handlers.find((it) => appendsIn(it).some((entry) => entry.index > has)) ?? leader.handlers[0];
  const offer = requests.findLast(({ message }) => endOf(message) > has && isLoaded(message));
  const last = offer?.handler ?? since;
  if (has >= index || last === undefined || !leader.isOld(last, 3)) return undefined;
  const state = `${follower} has acknowledged ${has === 0 ? 'nothing' : `nothing beyond index ${has}`} in this term`;
  const what = has + 1 < log.first ? 'a snapshot or the next entries' : 'the next entries';
  const sent = offer === undefined ? `never sends it ${what}` : `sends it ${what} for the last time in #${last.n}`;
  const final = requests.at(-1);
  const receipt = has > 0 ? leader.receipts(has).find(({ from }) => from === follower) : undefined;
  const isRepeating = final !== undefined && isLoaded(final.message) && final.handler !== last;
  if (receipt && leader.isOld(receipt) && isRepeating && final.handler.n > receipt.n)
    return (
      `${node} learns in #${receipt.n} that ${follower} has index ${has}, but in #${final.handler.n} it is still ` +
      'repeating what that reply acknowledged. Look at why that reply has no effect.'
    );
  const then = final && final.handler !== last ? ` Its last request, in #${final.handler.n}, has nothing new.` : '';
  return `${state}, but ${node} ${sent}.${then} A leader must keep sending what is not acknowledged.`;
}

function notCommitted(leader: Leadership, follower: NodeId, index: number): string | undefined {
  const last = leader.repliesOf(follower).at(-1);
  if (last === undefined || isRefusal(last.reply)) return undefined;
  const { handler, request, reply } = last;
  if (request.type !== 'appendEntries') return undefined;
  const { commitIndex = Infinity } = statusOf(leader.run, follower) ?? {};
  const known = leader.handlers.find(({ after }) => (after?.commitIndex ?? 0) >= index);
  if (commitIndex >= index || known === undefined || !leader.isOld(known, 3)) return undefined;
  if (Math.min(request.leaderCommit, reply.matchIndex) > commitIndex && handler.after?.commitIndex === commitIndex)
    return (
      `In #${handler.n}, ${follower} acknowledges index ${reply.matchIndex} for a request with leaderCommit ` +
      `${request.leaderCommit}${request.entries.length === 0 ? ' and no entries' : ''}, but its commitIndex stays ` +
      `at ${commitIndex}.`
    );
  const sent = leader.requestsTo(follower).at(-1);
  if (reply.matchIndex < index || sent?.message.type !== 'appendEntries' || sent.message.leaderCommit >= index)
    return undefined;
  return (
    `${follower} has the entries, and ${leader.node} has committed index ${leader.commitIndex}. ` +
    `But its last request, in #${sent.handler.n}, has leaderCommit ${sent.message.leaderCommit}.`
  );
}

const followerStuck = (leader: Leadership, follower: NodeId, index: number): string | undefined =>
  unanswered(leader, follower) ??
  neverBacksUp(leader, follower) ??
  notSent(leader, follower, index) ??
  notCommitted(leader, follower, index);

// ── From the leader's log to a commit ───────────────────────────────────────────────────────────────────────────────

function notCounted(leader: Leadership, index: number): string | undefined {
  const { run, node, term, log, commitIndex, handlers } = leader;
  if (raft.termAt(log, index) !== term) return undefined;
  const enough = leader.isAlone
    ? handlers.find((it) => appendsIn(it).some((entry) => entry.index === index))
    : completesQuorum(run, node, leader.receipts(index));
  if (enough === undefined || !leader.isOld(enough)) return undefined;
  const has = leader.isAlone
    ? `${node} is a majority by itself, and appends index ${index} in #${enough.n}`
    : `By #${enough.n}, the replies to ${node} show that index ${index} is on a majority, counting itself`;
  const isBehindOld = (raft.termAt(log, commitIndex + 1) ?? term) < term;
  const older = isBehindOld ? ' Committing it would also commit the entries from earlier terms.' : '';
  return `${has}. The entry is from its own term, yet its commitIndex stays at ${commitIndex}.${older}`;
}

/** Why this index of the leader's log is not committed at the servers that the test waits for. */
function entryStuck(leader: Leadership, index: number): string | undefined {
  const { run, node, commitIndex, log } = leader;
  if (index > raft.lastIndexOf(log)) return `The log of the leader, ${node}, ends at index ${raft.lastIndexOf(log)}.`;
  const others = run.nodes.map((it) => it.node).filter((id) => id !== node && raft.isMember(log.base, id));
  const isCommitted = index <= commitIndex;
  if (!isCommitted && (leader.isAlone || completesQuorum(run, node, leader.receipts(index))))
    return notCounted(leader, index);
  // A server that the test keeps cut off or silent is nobody's mistake.
  const isReached = (id: NodeId) => (leader.requestsTo(id).at(-1)?.fate ?? 'sent') === 'sent';
  const takesPart = (id: NodeId) => raft.isJudged(id) || leader.repliesOf(id).length > 0;
  const suspects = others.filter((id) => isRunning(run, id) && isReached(id) && takesPart(id));
  return suspects
    .filter((id) => !isCommitted || run.wait?.nodes.includes(id))
    .map((id) => followerStuck(leader, id, index))
    .find(Boolean);
}

// ── From a client's request to its reply ────────────────────────────────────────────────────────────────────────────

/** The operation that the violation is about. */
function awaitedIn({ because, first, handlers }: Run): raft.ClientRequest | undefined {
  const [, seq, client] = /command (\d+) from (\S*) /.exec(because) ?? [];
  const request =
    client === undefined
      ? first?.request
      : handlers.find((it) => isOf({ client, seq: Number(seq) }, it.request))?.request;
  if (request === undefined || !('client' in request)) return undefined;
  const named = /\b(?:seq|read) (\d+)/.exec(because)?.[1];
  if (named !== undefined && Number(named) !== request.seq) return undefined;
  return because.includes(request.client) || because.includes('deferred a command') ? request : undefined;
}

/** The index of the last copy of this command in the leader's log. */
function indexOf({ log }: Leadership, request: raft.ClientRequest): number | undefined {
  const place = log.entries.findLastIndex(({ command }) => isOf(request, command));
  return place < 0 ? undefined : log.first + place;
}

function commandStuck(leader: Leadership, arrival: Ran, request: raft.ClientRequest): string | undefined {
  const { run, node } = leader;
  const own = raft.leadingUpTo(run, leader.handlers.at(-1) ?? arrival);
  const appends = own.flatMap((it) =>
    appendsIn(it).flatMap(({ index, command }) => (isOf(request, command) ? { n: it.n, index } : [])),
  );
  const index = appends.find(({ n }) => n >= arrival.n)?.index ?? indexOf(leader, request);
  if (index !== undefined) return entryStuck(leader, index);
  if (!leader.isOld(arrival) || own.some((it) => appliedIn(it).some(({ command }) => isOf(request, command))))
    return undefined;
  const earlier = appends[0] ? ` It appended a copy in #${appends[0].n}, which is no longer in its log.` : '';
  return `${node} receives the command as leader in #${arrival.n}, but does not append it.${earlier}`;
}

/** Mentions an older request of the same client that arrives while this one waits. */
function displacing({ handlers }: Leadership, arrival: Ran, { client, seq, type }: raft.ClientRequest): string {
  const old = handlers.find(
    ({ n, request }) => n > arrival.n && request?.type === type && request.client === client && request.seq < seq,
  );
  if (old === undefined) return '';
  const victim = type === 'read' ? 'the latest one' : 'the latest one, in the session or among the waiting requests';
  return ` An older ${type} from ${nameOf(client)} arrives in #${old.n}, and must not replace ${victim}.`;
}

function commandUnanswered(leader: Leadership, arrival: Ran, request: raft.ClientRequest): string | undefined {
  const { run, node } = leader;
  const applying = run.handlers.filter(
    (it) => it.node === node && appliedIn(it).some(({ command }) => isOf(request, command)),
  );
  const applied = applying.find(({ n }) => n >= arrival.n) ?? applying.at(-1);
  if (applied === undefined) return commandStuck(leader, arrival, request);
  if (!leader.isOld(applied.n > arrival.n ? applied : arrival)) return undefined;
  const isRetry = run.handlers.some(
    (it) => it.n < arrival.n && isOf(request, it.request) && it.before?.role === 'leader',
  );
  const retry = isRetry ? ` The request in #${arrival.n} is a retry, which needs a reply too.` : '';
  const fact =
    applied.n < arrival.n
      ? `${node} has already applied the command in #${applied.n}, but does not send the saved result.`
      : `${node} applies the command in #${applied.n}, but does not reply.`;
  return fact + retry + displacing(leader, arrival, request);
}

function readUnanswered(leader: Leadership, arrival: Ran, request: raft.ClientRequest): string | undefined {
  const { run, node, term, handlers } = leader;
  const start = handlers.flatMap(appendsIn).find((it) => it.term === term)?.index;
  if (start === undefined)
    return `${node} has appended nothing in term ${term}. A new leader needs a committed no-op before it can read.`;
  const committed = handlers.find(({ after }) => (after?.commitIndex ?? 0) >= start);
  if (committed === undefined) return entryStuck(leader, start);
  const isFresh = (receipt: Ran) => {
    const asked = run.handlers.findLast(
      ({ node: id, n, message }) => id === receipt.from && n <= sentAt(receipt) && isRequest(message),
    );
    return asked !== undefined && sentAt(asked) >= arrival.n;
  };
  const receipts = leader.receipts(1).filter(({ n }) => n > arrival.n);
  const firsts = run.nodes.flatMap((view) => receipts.find((it) => it.from === view.node && isFresh(it)) ?? []);
  firsts.sort((a, b) => a.n - b.n);
  const confirmed = leader.isAlone ? arrival : completesQuorum(run, node, firsts);
  const ready = confirmed && (confirmed.n > committed.n ? confirmed : committed);
  if (ready === undefined || !leader.isOld(ready)) return undefined;
  return (
    `By #${ready.n}, ${node} has committed an entry from its term, and a majority has confirmed it as leader since ` +
    `the read arrived. It can answer then, without waiting for later requests.${displacing(leader, arrival, request)}`
  );
}

/** Where a run is stuck in which a command was not applied, a follower did not catch up, or a client got no reply. */
export function stall(run: Run): string | undefined {
  if (run.wait === undefined) return undefined;
  const leader = leadershipOf(run);
  if (leader === undefined) return noLeader(run);
  const index = numberIn(run, /committed (?:at )?index (\d+)/);
  if (index > 0) return entryStuck(leader, index);
  const request = awaitedIn(run);
  if (request === undefined) return undefined;
  // A script may ask several servers at once, so the wait may begin just after the leader was asked.
  const arrivals = leader.handlers.filter((it) => isOf(request, it.request));
  const arrival = arrivals.find(({ n }) => n >= (run.wait?.since ?? 0)) ?? arrivals.at(-1);
  if (arrival === undefined) {
    const inherited = indexOf(leader, request);
    const stuck = inherited === undefined ? undefined : entryStuck(leader, inherited);
    const won = leader.handlers[0]?.n;
    return stuck ?? `${leader.node} wins term ${leader.term} in #${won}, and the request does not reach it after that.`;
  }
  if (!/\brepl(y|ies|ied)\b/.test(run.because)) return commandStuck(leader, arrival, request);
  const isAnswer = (output: raft.ReplicationOutput) => output.type === 'reply' && isOf(request, output);
  if (leader.handlers.some(({ n, outputs }) => n >= arrival.n && outputs.some(isAnswer))) return undefined;
  return (request.type === 'read' ? readUnanswered : commandUnanswered)(leader, arrival, request);
}

// ── Slow, but not stuck ─────────────────────────────────────────────────────────────────────────────────────────────

/** Mentions a timer that the leader sets again and again between these handlers, without its firing. */
function postponed({ handlers }: Leadership, from: Ran, until: Ran | undefined): string {
  const between = handlers.filter(({ n }) => n >= from.n && n < (until?.n ?? Infinity));
  const timersOf = ({ event }: Ran) => event.effects.flatMap((it) => (it.kind === 'set-timer' ? it.name : []));
  for (const name of timersOf(from)) {
    const again = between.find((it) => it !== from && timersOf(it).includes(name));
    if (again !== undefined && !between.some(({ timer }) => timer === name))
      return ` It sets the timer \`${name}\` there, and restarts it in #${again.n}, on ${triggerOf(again)}.`;
  }
  return '';
}

/** The step at which the leader keeps a command waiting longest. */
export function deferral(run: Run): string | undefined {
  const leader = leadershipOf(run);
  const request = awaitedIn(run);
  const arrival = request && leader?.handlers.findLast((it) => isOf(request, it.request));
  if (leader === undefined || request === undefined || arrival === undefined) return undefined;
  const { node } = leader;
  const handlers = leader.handlers.filter(({ n }) => n >= arrival.n);
  const isIt = ({ command }: raft.Entry) => isOf(request, command);
  const index = handlers.flatMap(appendsIn).find(isIt)?.index ?? Infinity;
  const appends = handlers.find((it) => appendsIn(it).some(isIt));
  // Until the entries before it are committed, it may be waiting for a reply.
  const isNext = handlers.find(({ n, after }) => n >= (appends?.n ?? 0) && (after?.commitIndex ?? 0) >= index - 1);
  const sends = handlers.find((it) =>
    it.sends.some(({ message }) => 'entries' in message && message.entries.some(isIt)),
  );
  const enough = leader.isAlone ? appends : completesQuorum(run, node, leader.receipts(index));
  const applies = handlers.find((it) => appliedIn(it).some(isIt));
  // Nothing need happen at the deadline itself.
  const deadline = arrival.event.at + 1000 * (numberIn(run, /within ([\d.]+) ms/) || 0);
  const end = Math.max(deadline, run.events.at(-1)?.at ?? 0);
  const [longest] = [
    { from: arrival, has: 'receives the command', until: appends, verb: 'append' },
    { from: leader.isAlone ? undefined : isNext, has: 'could send the entry', until: sends, verb: 'send' },
    { from: enough, has: 'knows that a majority has the entry', until: applies, verb: 'apply' },
  ]
    .flatMap(({ from, ...step }) =>
      from ? { from, ...step, lasts: (step.until?.event.at ?? end) - from.event.at } : [],
    )
    .sort((a, b) => b.lasts - a.lasts);
  const total = (applies?.event.at ?? end) - arrival.event.at;
  if (longest === undefined || longest.lasts <= total / 2) return undefined;
  const { from, has, until, verb } = longest;
  const when = until === undefined ? 'before the deadline' : `until #${until.n}, on ${triggerOf(until)}`;
  return `${node} ${has} in #${from.n}, but does not ${verb} it ${when}.${postponed(leader, from, until)}`;
}

/** A reply after which the follower's next batch waits for a timer. */
export function pausedRepair(run: Run): string | undefined {
  const leader = leadershipOf(run);
  const [follower] = run.wait?.nodes ?? [];
  if (leader === undefined || follower === undefined) return undefined;
  const { node, handlers } = leader;
  const requests = leader.requestsTo(follower);
  const startOf = (message: raft.RaftMessage) => Object(message).prevLogIndex;
  const pauses = requests.flatMap(({ handler, message }, place) => {
    const previous = requests[place - 1];
    if (handler.timer === undefined || previous === undefined || startOf(previous.message) === startOf(message))
      return [];
    const reply = handlers.findLast(({ n, from }) => from === follower && n > previous.handler.n && n < handler.n);
    const isLong = reply !== undefined && handler.event.at - reply.event.at > intervalOf(run, node) / 10;
    return isLong && isLoaded(message) ? { reply, handler } : [];
  });
  const last = pauses.at(-1);
  if (last === undefined || pauses.length < 3) return undefined;
  return (
    `${node} hears from ${follower} in #${last.reply.n}, but sends the next entries only in #${last.handler.n}, on ` +
    `${triggerOf(last.handler)}. That happens ${pauses.length} times. Send them as soon as the reply arrives.`
  );
}

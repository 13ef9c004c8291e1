/**
 * The likely cause of a missed deadline. Whatever the rule, the question is how far the awaited request got, so these
 * findings follow it to the first step that is missing.
 */
import { firstOf, mentions, type NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import {
  changeIndexOf,
  describeOutcome,
  describeRequest,
  isLeaving,
  isValid,
  mayTransferFor,
  resultOf,
} from '../rules/requests.ts';
import {
  areQuorum,
  cause,
  changeIn,
  handlersOf,
  logOf,
  orderIn,
  type Ran,
  type Run,
  sendsEntries,
  type View,
} from './safety.ts';

type Finding = string | undefined;

/** Whether the run goes on for longer than this. What has only just become possible may still happen. */
const isOlder = ({ events }: Run, { event }: Ran, ms: number): boolean =>
  (events.at(-1)?.at ?? 0) - event.at > 1000 * ms;

/** The server that leads at the end of the run. One that is paused cannot be blamed for doing nothing. */
interface Leader extends raft.MembershipStatus {
  readonly run: Run;
  readonly node: NodeId;
  readonly options: raft.MembershipOptions;
  readonly log: raft.StoredLog;
  /** Its handlers since it won. */
  readonly reign: readonly Ran[];
}

function leaderOf(run: Run): Leader | undefined {
  const leaders = run.nodes.filter(({ node, status }) => status?.role === 'leader' && raft.isRunning(run, node));
  const [view] = leaders.sort((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0));
  if (!view?.status) return undefined;
  const { node, options, status } = view;
  const reign = handlersOf(run, node).filter(({ after }) => after?.role === 'leader' && after.term === status.term);
  return { ...status, run, node, options, log: logOf(view), reign };
}

const isPast = ({ run, options }: Leader, handler: Ran): boolean => isOlder(run, handler, options.heartbeatInterval);

/** The first handler after #`since` in which the follower acknowledges this index. */
const ackOf = ({ reign, term }: Leader, follower: NodeId, index: number, since = 0): Ran | undefined =>
  reign.find(
    ({ n, from, message }) =>
      n > since && from === follower && message?.term === term && raft.acknowledged(message) >= Math.max(1, index),
  );

const commitOf = ({ reign }: Leader, index: number): Ran | undefined =>
  reign.find(({ after }) => (after?.commitIndex ?? 0) >= index);

function answerTo({ reign }: Leader, id: number) {
  for (const handler of reign)
    for (const value of handler.outputs) if ('id' in value && value.id === id) return { handler, value };
  return undefined;
}

/** The oldest request from the operator that is unanswered when this handler starts. */
const openAt = (leader: Leader, { n }: Ran): Ran | undefined =>
  leader.reign.find((it) => {
    const request = orderIn(it);
    return it.n < n && request !== undefined && (answerTo(leader, request.id)?.handler.n ?? Infinity) >= n;
  });

// ── Without a leader ────────────────────────────────────────────────────────────────────────────────────────────────

function neverStands(run: Run, view: View): Finding {
  const { node, status, options } = view;
  if (!raft.isRunning(run, node) || status === null) return undefined;
  const { configuration, commitIndex } = status;
  const log = logOf(view);
  const isVoter = raft.isVoter(configuration, node);
  const own = handlersOf(run, node);
  const since = own.findLast(
    ({ event, message, sends, before, after }) =>
      event.cause.kind === 'start' ||
      before?.role === 'leader' ||
      before?.term !== after?.term ||
      raft.isFromLeader(message ?? null) ||
      sends.some((it) => raft.isYes(it.message) || it.message.type === 'preVote'),
  );
  if (since === undefined || !(isVoter || isLeaving(node, log, commitIndex))) return undefined;
  const fired = own.findLast(({ n, timer }) => n > since.n && timer !== undefined);
  const isOverdue = fired !== undefined && fired.event.at - since.event.at > 2000 * options.electionTimeoutMax;
  if (!isOverdue && run.wait?.timers.some((it) => it.node === node)) return undefined;
  const timers = isOverdue ? `its timers still fire, as in #${fired.n}` : 'it has no timer set at the end';
  const facts = `After #${since.n}, ${node} neither hears from a leader nor stands for election, and ${timers}.`;
  if (configuration.voters.includes(node)) return facts;
  if (isVoter) return `${facts} A server that is only in next is a voter too.`;
  const index = changeIndexOf(log, commitIndex);
  const before = raft.describeVoters(raft.configurationOf(log, index - 1));
  return (
    `${facts} It must stand: the voters before index ${index} are ${before}, ` +
    `and its commitIndex is ${commitIndex}.`
  );
}

function ignoresCandidate(run: Run, { node, options }: View): Finding {
  const own = handlersOf(run, node);
  const asked = own.findLast(({ message }) => message?.type === 'requestVote');
  if (asked?.message?.type !== 'requestVote' || !asked.after || asked.after.term >= asked.message.term)
    return undefined;
  const ignores = `${node} ignores the requestVote from ${asked.from} in #${asked.n}`;
  if (asked.message.transfer) return `${ignores}, although it has transfer: true.`;
  const heard = own.findLast(({ message, before }) => raft.isFromLeader(message ?? null) || before?.role === 'leader');
  if (heard !== undefined && asked.event.at - heard.event.at <= 1000 * options.electionTimeoutMax) return undefined;
  return `${ignores}, although it has not heard from a leader within electionTimeoutMax.`;
}

// ── Replication ─────────────────────────────────────────────────────────────────────────────────────────────────────

function notRepaired(leader: Leader, member: NodeId): Finding {
  const { run, node, log, reign, term } = leader;
  const view = run.nodes.find((it) => it.node === member);
  const joined = reign.findLast(({ before }) => !before || !raft.isMember(before.configuration, member)) ?? reign[0];
  if (member === node || !view?.isUp || !raft.isMember(leader.configuration, member)) return undefined;
  if (joined === undefined || !isPast(leader, joined)) return undefined;
  const since = reign.filter(({ n }) => n >= joined.n);
  const sent = since.flatMap(({ n, sends }) =>
    sends.flatMap(({ to, message }) => (to === member && raft.isFromLeader(message) ? { n, message } : [])),
  );
  const last = sent.at(-1);
  if (last === undefined)
    return `From #${joined.n} on, ${node} leads and ${member} is a member, but ${node} sends it no appendEntries.`;
  const end = raft.lastIndexOf(logOf(view));
  const needsSnapshot = raft.isJudged(member) && end < log.first - 1 && since.some(({ from }) => from === member);
  if (needsSnapshot && sent.every(({ message }) => message.type === 'appendEntries'))
    return `${member} needs index ${end + 1}, which ${node} has discarded, but ${node} sends it no installSnapshot.`;
  if (last.message.type !== 'appendEntries') return undefined;
  const { prevLogIndex } = last.message;
  const moved = sent.findLastIndex(
    ({ message: it }) => it.type !== 'appendEntries' || it.prevLogIndex !== prevLogIndex,
  );
  const start = sent[moved + 1]?.n ?? last.n;
  const replies = since.filter(({ n, from, message }) => n > start && from === member && message?.term === term);
  // The first of these may answer an earlier request.
  const [, reply] = replies;
  if (reply?.message?.type !== 'appendReply' || reply.n >= last.n || !isPast(leader, reply)) return undefined;
  const { success, matchIndex, conflictIndex } = reply.message;
  const repeats = `but ${node} keeps sending it prevLogIndex ${prevLogIndex}.`;
  if (success)
    return matchIndex > prevLogIndex
      ? `${member} acknowledges index ${matchIndex} in #${reply.n}, ${repeats}`
      : undefined;
  if (replies.some(({ message }) => raft.acknowledged(message ?? null) > 0)) return undefined;
  const hint = conflictIndex === undefined ? 'without a hint' : `with conflictIndex ${conflictIndex}`;
  return `A refusal from ${member} ${hint} arrives in #${reply.n}, ${repeats}`;
}

function notCommitted(leader: Leader): Finding {
  const { run, node, reign, configuration, commitIndex } = leader;
  const index = reign.flatMap(raft.appendsIn).find((it) => it.index > commitIndex)?.index;
  const appended = reign.find((it) => raft.appendsIn(it).some((entry) => entry.index === index));
  if (index === undefined || appended === undefined || !isPast(leader, appended)) return undefined;
  const voters = run.nodes.map((it) => it.node).filter((id) => raft.isVoter(configuration, id));
  const acks = voters.flatMap((id) => ackOf(leader, id, index) ?? []).filter((it) => isPast(leader, it));
  const having = [node, ...acks.flatMap(({ from }) => from ?? [])];
  if (!areQuorum(having, configuration)) return firstOf(voters, (id) => notRepaired(leader, id));
  const tally = raft.describeVotes(new Set(having), configuration);
  const facts = `${node} does not commit index ${index}, although these servers have it: ${tally}.`;
  const changed = reign.findLast(changeIn);
  if (changed === undefined || acks.some(({ n }) => n > changed.n)) return facts;
  return (
    `${facts} After the change in #${changed.n}, that needs no further reply. ` +
    'Check that you also count after an append.'
  );
}

function staysJoint(leader: Leader): Finding {
  const { run, node, log, configuration, options } = leader;
  const committed = commitOf(leader, raft.configurationIndexOf(log));
  if (configuration.next === null || !committed || !isOlder(run, committed, options.electionTimeoutMax))
    return undefined;
  const whose = leader.reign.some(changeIn) ? 'its' : 'the inherited';
  return (
    `${node} has known since #${committed.n} that ${whose} joint configuration is committed, but does not append ` +
    'the one with the new voters.'
  );
}

// ── The operator ────────────────────────────────────────────────────────────────────────────────────────────────────

/** The handler that received the request that the violation is about. */
function awaitedOrder({ because, handlers, wait }: Run): Ran | undefined {
  const isRetried = wait?.nodes.length === 0;
  const fitting = handlers.filter((it) => {
    const request = orderIn(it);
    if (request === undefined) return false;
    if (request.type === 'transfer' && because.startsWith(`${request.server} does not become leader`)) return true;
    if (request.type !== 'transfer' && because.includes(`${describeOutcome(request)} within`)) return true;
    // A retry has another id.
    return because.includes(isRetried ? describeRequest(request).replace(/\d+\)$/, '') : describeRequest(request));
  });
  return fitting.findLast(({ before }) => before?.role === 'leader') ?? fitting.at(-1);
}

function wrongId({ run, reign, node }: Leader): Finding {
  const ids = new Set(handlersOf(run, node).map((it) => orderIn(it)?.id));
  return firstOf(reign, ({ n, outputs }) =>
    firstOf(outputs, (it) =>
      'id' in it && !ids.has(it.id) ? `In #${n}, ${node} answers id ${it.id}, which it never received.` : undefined,
    ),
  );
}

/** For a request that the leader has not answered, and should have given up on. */
function neverGivesUp(leader: Leader, asked: Ran): string {
  const isLong = ({ ms }: { readonly ms: number }) => ms > leader.options.heartbeatInterval;
  const timer = asked.timersSet.find(isLong)?.name;
  if (timer === undefined)
    return `${leader.node} sets no timeout in #${asked.n}, so check what else should end the wait.`;
  const set = `The timer \`${timer}\` from #${asked.n}`;
  for (const handler of leader.reign.filter(({ n }) => n >= asked.n)) {
    if (handler.timer === timer) return `${set} fires in #${handler.n}, without an answer.`;
    const last = handler.event.effects.findLast(
      (it) => (it.kind === 'set-timer' || it.kind === 'cancel-timer') && it.name === timer,
    );
    if (last?.kind === 'cancel-timer') return `${set} is cancelled in #${handler.n}.`;
    if (last !== undefined && handler !== asked) return `${set} is postponed in #${handler.n}.`;
  }
  return `${set} has not fired.`;
}

function notHandedOver(leader: Leader, asked: Ran, successor: NodeId): Finding {
  const { run, node, log, reign } = leader;
  const answered = answerTo(leader, orderIn(asked)?.id ?? 0)?.handler.n ?? Infinity;
  const during = reign.filter(({ n }) => n >= asked.n && n < answered);
  if (during.some(({ sends }) => sends.some(({ message }) => message.type === 'timeoutNow'))) {
    const told = handlersOf(run, successor).find(({ n, message }) => n > asked.n && message?.type === 'timeoutNow');
    if (told === undefined) return undefined;
    if (told.after?.term === told.before?.term)
      return `${successor} receives timeoutNow in #${told.n}, and does not stand.`;
    if (told.sends.some(({ message }) => message.type === 'requestVote' && !message.transfer))
      return `${successor} stands in #${told.n}, but without transfer: true.`;
    return firstOf(run.nodes, (view) => ignoresCandidate(run, view));
  }
  const appended = during.find((it) => it !== asked && raft.appendsIn(it).length > 0);
  const level = ackOf(leader, successor, raft.lastIndexOf(log));
  if (level !== undefined && level.n < answered && isPast(leader, level)) {
    const when = level.n < asked.n ? 'before' : 'after';
    return (
      `${successor} acknowledges the whole log in #${level.n}, ${when} the request in #${asked.n}, but ${node} sends ` +
      'no timeoutNow. Check both when the request arrives and on each reply.'
    );
  }
  return (
    notRepaired(leader, successor) ??
    (appended &&
      `${node} still appends in #${appended.n}, after the request in #${asked.n}. It must let ${successor} catch up.`)
  );
}

/** For a valid change for which the leader has appended nothing. */
function notAppended(leader: Leader, asked: Ran, change: raft.Change): Finding {
  const { node, log, reign, configuration } = leader;
  const result = resultOf(change, configuration);
  const learners = configuration.learners.filter((id) => result !== null && raft.isVoter(result, id));
  const answered = answerTo(leader, change.id)?.handler;
  const receives = `${node} receives ${describeRequest(change)} in #${asked.n}`;
  if (learners.length === 0)
    return answered === undefined
      ? `${receives}, but neither appends it nor refuses it.`
      : `${receives}, and answers notCaughtUp in #${answered.n}, although no learner is to become a voter.`;
  const [later] = reign.filter(({ n }) => n >= asked.n).flatMap(raft.appendsIn);
  const index = later === undefined ? raft.lastIndexOf(log) : later.index - 1;
  const acks = learners.flatMap((id) => ackOf(leader, id, index, asked.n) ?? []);
  const last = Math.max(...acks.map(({ n }) => n));
  if (acks.length === learners.length && last < (answered?.n ?? Infinity) && acks.every((it) => isPast(leader, it)))
    return (
      `By #${last}, every learner that is to become a voter has acknowledged index ${index}, where the log ended at ` +
      `the request in #${asked.n}. That is enough, but ${node} does not append the change.`
    );
  const stuck = firstOf(learners, (id) => notRepaired(leader, id));
  return stuck ?? (answered === undefined && acks.length === 0 ? neverGivesUp(leader, asked) : undefined);
}

function refusedAsBusy(leader: Leader, asked: Ran, refused: Ran): Finding {
  const { node, log, term, configuration } = leader;
  const open = openAt(leader, asked);
  if (open !== undefined) {
    const why = notCarriedOut(leader, open);
    return `${node} is still busy with the request from #${open.n}.${why === undefined ? '' : ` ${why}`}`;
  }
  const commitIndex = refused.before?.commitIndex ?? 0;
  if (configuration.next !== null || !raft.isVoter(configuration, node)) return undefined;
  if (raft.configurationIndexOf(log) > commitIndex) return undefined;
  if (raft.termAt(log, commitIndex) !== term)
    return leader.reign.some((it) => raft.appendsIn(it).length > 0)
      ? undefined
      : `${node} is busy until it commits an entry from its term, but it never appends one.`;
  return (
    `${node} answers busy in #${refused.n}, although no request from its term is open, and it has committed its ` +
    'configuration and an entry from its term. Look at what makes it busy, and where that is cleared.'
  );
}

function notCarriedOut(leader: Leader, asked: Ran): Finding {
  const { run, node, log, reign } = leader;
  const request = orderIn(asked);
  const present = asked.before?.configuration;
  if (request === undefined || present === undefined || !reign.includes(asked)) return undefined;
  const answer = answerTo(leader, request.id);
  const reason = answer?.value.type === 'refused' ? answer.value.reason : undefined;
  if (answer !== undefined && reason === 'busy') return refusedAsBusy(leader, asked, answer.handler);
  const isAllowed = isValid(request, present, node);
  const table = `for ${raft.describeConfiguration(present)}. Compare your checks with the table of requests.`;
  if (reason === 'invalid')
    return isAllowed ? `${node} answers invalid, although the request is valid ${table}` : undefined;
  if (answer?.value.type === 'changed') return undefined;
  if (!isAllowed) return `The request in #${asked.n} is not valid ${table} The answer must be \`invalid\`.`;
  if (request.type === 'transfer') {
    if (/become leader|not carry out/.test(run.because)) return notHandedOver(leader, asked, request.server);
    return answer === undefined && isPast(leader, asked) ? neverGivesUp(leader, asked) : undefined;
  }
  if (!isPast(leader, asked) || (answer !== undefined && reason !== 'notCaughtUp')) return undefined;
  if (!reign.some((it) => it.n >= asked.n && changeIn(it))) return notAppended(leader, asked, request);
  const committed = commitOf(leader, raft.configurationIndexOf(log));
  if (answer !== undefined || leader.configuration.next !== null || !committed || !isPast(leader, committed))
    return undefined;
  return `${node} commits its configuration in #${committed.n}, but does not answer the request from #${asked.n}.`;
}

// ── Clients ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The last handler in which the client that the violation names asked a leader, or else any server. */
function awaitedClient({ because, handlers }: Run): Ran | undefined {
  const fitting = handlers.filter(
    ({ request }) =>
      request !== undefined &&
      'client' in request &&
      (mentions(because, request.client) || because.includes(`a single ${request.type}`)),
  );
  return fitting.findLast(({ before }) => before?.role === 'leader') ?? fitting.at(-1);
}

function commandDropped(leader: Leader, asked: Ran): string {
  const drops = `${leader.node} does not append the command that it receives in #${asked.n}`;
  const open = openAt(leader, asked);
  const request = open && orderIn(open);
  if (open !== undefined && request !== undefined) {
    const meanwhile = `${drops}, while ${describeRequest(request)} is open`;
    if (!mayTransferFor(request, leader.node)) return `${meanwhile}. Only a transfer may stop commands.`;
    const answered = answerTo(leader, request.id)?.handler;
    if (answered !== undefined) return `${meanwhile}, nor after it has answered that request in #${answered.n}.`;
    return `${meanwhile}. ${neverGivesUp(leader, open)}`;
  }
  const transfer = handlersOf(leader.run, leader.node).findLast(
    (it) => it.n < asked.n && it.request?.type === 'transfer' && it.before?.role === 'leader',
  );
  return `${drops}${transfer === undefined ? '' : `, although the transfer from #${transfer.n} is over`}.`;
}

function notServed(leader: Leader, asked: Ran): Finding {
  const { run, node, log, reign, configuration } = leader;
  const { request } = asked;
  if (request === undefined || 'id' in request || !reign.includes(asked)) return undefined;
  const isIt = (it: object | null) =>
    it !== null && 'client' in it && it.client === request.client && 'seq' in it && it.seq === request.seq;
  const later = reign.filter(({ n }) => n >= asked.n);
  if (later.some(({ outputs }) => outputs.some((it) => it.type === 'reply' && isIt(it)))) return undefined;
  const changed = later.find(changeIn);
  if (request.type === 'read') {
    const backers = run.nodes
      .map((it) => it.node)
      .filter((id) => raft.isVoter(configuration, id) && (id === node || ackOf(leader, id, 1, asked.n)));
    if (changed === undefined || !areQuorum(backers, configuration)) return undefined;
    return (
      `The configuration changes in #${changed.n} while the read waits, and a quorum of the latest backs ${node}: ` +
      `${raft.describeVotes(new Set(backers), configuration)}. Keep waiting reads, and check them against that quorum.`
    );
  }
  const applied = later.find(({ outputs }) => outputs.some((it) => it.type === 'applied' && isIt(it.command)));
  if (applied !== undefined) {
    if (!/repl(y|ie)/.test(run.because)) return undefined;
    const meanwhile =
      changed && changed.n <= applied.n ? ` The command waited across the change in #${changed.n}.` : '';
    return `${node} applies the command in #${applied.n}, but does not reply.${meanwhile}`;
  }
  const isAppended = [...log.entries, ...reign.flatMap(raft.appendsIn)].some(({ command }) => isIt(command));
  return isAppended || !isPast(leader, asked) ? undefined : commandDropped(leader, asked);
}

function firstMissingStep(run: Run): Finding {
  const leader = leaderOf(run);
  const order = awaitedOrder(run);
  const asked = order ?? awaitedClient(run);
  const isWaitedFor = ({ node }: View) => run.wait?.nodes.includes(node) || mentions(run.because, node);
  const named = run.nodes.filter(isWaitedFor);
  const notLeading =
    asked?.before && asked.before.role !== 'leader'
      ? `${asked.node} is a ${asked.before.role}, not the leader, when the request arrives in #${asked.n}.`
      : undefined;
  if (leader === undefined) {
    const servers = [...named, ...run.nodes].filter(({ node }) => raft.isJudged(node));
    return (
      firstOf(servers, (view) => neverStands(run, view)) ??
      firstOf(servers, (view) => ignoresCandidate(run, view)) ??
      notLeading
    );
  }
  if (asked === undefined && /stand for election|become leader/.test(run.because))
    return firstOf(named, (view) => (view.node === leader.node ? undefined : neverStands(run, view)));
  return (
    (order === undefined && asked !== undefined ? notServed(leader, asked) : (wrongId(leader) ?? staysJoint(leader))) ??
    (order && notCarriedOut(leader, order)) ??
    notCommitted(leader) ??
    firstOf(named, ({ node }) => notRepaired(leader, node)) ??
    notLeading
  );
}

export const stalled = cause({ text: firstMissingStep });

/** Whether the leader lets a reply from the follower that is behind pass without sending it more. */
export function waitsForHeartbeat(run: Run): boolean {
  const [follower] = run.wait?.nodes ?? [];
  const replies = leaderOf(run)?.reign.filter(({ n, from }) => n > (run.wait?.since ?? 0) && from === follower) ?? [];
  return replies.length > 0 && !replies.some((it) => sendsEntries(it, follower));
}

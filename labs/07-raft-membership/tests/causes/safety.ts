/** Findings for the rules that one handler violates. `stalls.ts` has those for something that never happens. */
import { type FailingRun, type LikelyCause, listOf, type NodeId, type NodeView, type RanHandler, typed } from '#course';
import * as raft from '#lab/06-raft-replication';
import { describeRequest, leadsTo, type MembershipTypes, resultOf, without } from '../rules/requests.ts';

export type Run = FailingRun<MembershipTypes>;
export type Ran = RanHandler<MembershipTypes>;
export type View = NodeView<MembershipTypes>;

export const { cause } = typed<MembershipTypes>();

// ── Reading a run ───────────────────────────────────────────────────────────────────────────────────────────────────

export const handlersOf = ({ handlers }: Run, node: NodeId | undefined): Ran[] =>
  handlers.filter((it) => it.node === node);

/** The stored log at the end of the run. */
export function logOf(view: View): raft.StoredLog {
  const snapshot = view.stored('snapshot') as raft.Snapshot | undefined;
  return {
    first: view.first('log'),
    entries: view.log('log').map(raft.entryOf),
    snapshotIndex: snapshot?.lastIncludedIndex ?? 0,
    snapshotTerm: snapshot?.lastIncludedTerm ?? 0,
    base: snapshot?.configuration ?? view.options.configuration,
  };
}

export const changeIn = (handler: Ran) =>
  raft.appendsIn(handler).find(({ command }) => command?.type === 'configuration');

export const orderIn = ({ request }: Ran): raft.OperatorRequest | undefined =>
  request !== undefined && 'id' in request ? request : undefined;

export const sendsEntries = ({ sends }: Ran, follower?: NodeId): boolean =>
  sends.some(({ to, message }) => to === (follower ?? to) && raft.isFromLeader(message));

const truncationIn = ({ writes }: Ran) => writes.map(({ op }) => op).find((op) => op.kind === 'truncate');

/** The server that violates the rule, in the handler of the second fact. */
interface Culprit extends Ran {
  readonly after: raft.MembershipStatus;
  readonly view: View;
  /** Its handlers before this one. */
  readonly earlier: readonly Ran[];
}

function culpritOf(run: Run): Culprit | undefined {
  const { second } = run;
  const view = run.nodes.find(({ node }) => node === second?.node);
  if (!second?.after || view === undefined) return undefined;
  const earlier = handlersOf(run, second.node).filter(({ n }) => n < second.n);
  return { ...second, after: second.after, view, earlier };
}

const finding = (find: (culprit: Culprit, run: Run) => string | undefined): LikelyCause =>
  cause({
    text(run) {
      const culprit = culpritOf(run);
      return culprit && find(culprit, run);
    },
  });

/** A cause that is shown only if the handler of the second fact meets the condition. */
export const guess = (condition: (culprit: Culprit, run: Run) => boolean, text: string): LikelyCause =>
  cause({
    text,
    if(run) {
      const culprit = culpritOf(run);
      return culprit !== undefined && condition(culprit, run);
    },
  });

// ── The configuration in force ──────────────────────────────────────────────────────────────────────────────────────

function describeWrite(handler: Ran): string | undefined {
  const change = changeIn(handler);
  const truncation = truncationIn(handler);
  if (handler.writes.some(({ op }) => op.kind === 'set' && op.key === 'snapshot'))
    return handler.message?.type === 'installSnapshot' ? 'installs a snapshot' : undefined;
  if (truncation !== undefined) return `truncates its log from index ${truncation.from}`;
  return change && `appends a configuration at index ${change.index}`;
}

function configurationsIn(message: raft.RaftMessage | undefined): raft.Configuration[] {
  if (message?.type === 'installSnapshot') return [message.configuration];
  if (message?.type !== 'appendEntries') return [];
  return message.entries.flatMap(({ command }) => (command.type === 'configuration' ? command : []));
}

/** Where the wrong configuration in a status comes from. */
export const configurationTaken = finding((culprit) => {
  const { node, n, message, before, after, view } = culprit;
  const isShown = (it: raft.Configuration) => raft.sameConfiguration(it, after.configuration);
  const shown = raft.describeConfiguration(after.configuration);
  const write = describeWrite(culprit);
  if (write !== undefined && before !== null && isShown(before.configuration))
    return `In #${n}, ${node} ${write}, but the configuration in its status stays as it was.`;
  if (changeIn(culprit) === undefined && configurationsIn(message).some(isShown))
    return `${shown} comes with the ${message?.type} in #${n}. It must not replace a later one in the log.`;
  const log = logOf(view);
  const committed = raft.configurationIndexOf(log, after.commitIndex);
  if (committed > log.snapshotIndex && isShown(raft.configurationOf(log, committed)))
    return `${shown} is the configuration at index ${committed}, the latest that ${node} knows to be committed.`;
  if (!isShown(view.options.configuration)) return undefined;
  return `${shown} is the configuration in the options, which counts only if the log and the snapshot have none.`;
});

const isInSnapshot = ({ because }: Run, configuration: raft.Configuration): boolean =>
  because.includes(`with ${raft.describeConfiguration(configuration)}. `);

export const snapshotTaken: readonly LikelyCause[] = [
  guess(({ view }, run) => {
    const log = logOf(view);
    return raft.configurationIndexOf(log) > log.snapshotIndex && isInSnapshot(run, raft.configurationOf(log));
  }, 'The snapshot has your latest configuration, but that comes from an entry that the snapshot does not cover.'),
  guess(
    (_, run) => isInSnapshot(run, { voters: run.nodes.map(({ node }) => node), next: null, learners: [] }),
    'The snapshot has every server as a voter. If you take them from this.nodes as in lab 06, use the log instead.',
  ),
  guess(
    (_, { because }) => /with (\{\S*\})(?! \+).* is \1 \+/.test(because),
    'The snapshot leaves out `next`, the new voters of a joint configuration.',
  ),
];

// ── Counting ────────────────────────────────────────────────────────────────────────────────────────────────────────

interface Tally {
  readonly text: string;
  readonly servers: NodeId[];
  readonly configuration: raft.Configuration;
}

/** Every `{s1} of {s1,s2}` or `{s1} of {s1,s2} + {s2,s3}` in the sentence. */
function talliesIn(sentence: string): Tally[] {
  const ids = (list = '') => list.split(',').filter(Boolean);
  return [...sentence.matchAll(/\{([^}]*)\} of \{([^}]*)\}(?: \+ \{([^}]*)\})?/g)].map(
    ([text, some, voters, next]) => ({
      text,
      servers: ids(some),
      configuration: { voters: ids(voters), next: next === undefined ? null : ids(next), learners: [] },
    }),
  );
}

export const areQuorum = (servers: readonly NodeId[], configuration: raft.Configuration): boolean =>
  raft.isQuorum(configuration, (id) => servers.includes(id));

const areMajority = (servers: readonly NodeId[], voters: NodeId[]): boolean =>
  areQuorum(servers, { voters, next: null, learners: [] });

/** The wrong counts under which these servers are enough. Each completes "s1 must not …". */
function miscounts(view: View, { servers, configuration }: Omit<Tally, 'text'>): string[] {
  const { voters, next } = configuration;
  const others = servers.filter((id) => !raft.isVoter(configuration, id));
  const learners = without(others, view.node);
  const isEnough = next === null && 2 * servers.length > voters.length;
  const log = logOf(view);
  const previous = raft.configurationOf(log, raft.configurationIndexOf(log) - 1);
  const earlier = [previous, view.options.configuration].find((it) => areQuorum(servers, it));
  return [
    isEnough && learners.length > 0 && `count the non-voters ${raft.describeServers(learners)}`,
    isEnough && others.includes(view.node) && 'count itself while it is not a voter',
    next !== null && areMajority(servers, voters) && 'count only the old voters',
    next !== null && areMajority(servers, next) && 'count only the new voters',
    next !== null && areMajority(servers, [...new Set([...voters, ...next])]) && 'count both lists as one',
    next === null && earlier && `use the earlier configuration ${raft.describeVoters(earlier)}`,
    next === null && others.length === 0 && 2 * servers.length === voters.length && 'take exactly half as a majority',
    others.includes(view.node) && next === null && voters.length === 1 && 'take itself for the only voter',
  ].filter((it) => typeof it === 'string');
}

const mustNot = (mistakes: readonly string[]): string => `must not ${mistakes.join(', or ')}`;

function whyTooFew(view: View, { because }: Run): string | undefined {
  const tallies = talliesIn(because);
  const ways = tallies.flatMap((tally) => miscounts(view, tally));
  if (ways.length === 0) return undefined;
  const reason = tallies.some(({ configuration }) => configuration.next !== null)
    ? 'A joint configuration needs a majority of the old voters and a majority of the new ones'
    : 'These servers are not a quorum';
  return `${reason}. ${view.node} ${mustNot(ways)}.`;
}

/** For a decision without a quorum. */
export const miscounted = finding(({ view }, run) => whyTooFew(view, run));

/** For a candidate that has a quorum and does not win. */
export const needsTooMany = finding(({ node, after, view }, run) => {
  if (areQuorum([node], after.configuration))
    return `In its latest configuration, ${node}'s own vote is a quorum, so it must win without waiting for a reply.`;
  const [tally] = talliesIn(run.because);
  if (tally === undefined) return undefined;
  const { voters, next, learners } = after.configuration;
  const lacks = (all: NodeId[]) => !areMajority(tally.servers, all);
  const ways = [
    lacks(run.nodes.map((it) => it.node)) && 'require a majority of this.nodes',
    learners.length > 0 && lacks([...voters, ...(next ?? []), ...learners]) && 'require a majority of all members',
    !areQuorum(tally.servers, view.options.configuration) && 'use the configuration in its options',
  ].filter((it) => typeof it === 'string');
  return ways.length === 0 ? undefined : `These votes are a quorum. ${node} ${mustNot(ways)}.`;
});

export function quorumNotChecked(run: Run): string | undefined {
  const view = run.nodes.find(({ node }) => node === run.wait?.nodes[0]);
  if (!view?.status) return undefined;
  const { node, status } = view;
  const own = handlersOf(run, node);
  const later = own.filter(({ n }) => n > (run.wait?.since ?? 0));
  const backers = (handlers: readonly Ran[]) => [
    ...new Set([
      node,
      ...handlers.flatMap(({ from, message }) => (from && message?.type === 'appendReply' ? from : [])),
    ]),
  ];
  const ways = miscounts(view, { servers: backers(later), configuration: status.configuration }).slice(0, 1);
  if (areQuorum(backers(own), status.configuration)) ways.push('count older replies');
  const advice = ways.length === 0 ? '' : `In its quorum check, ${node} ${mustNot(ways)}.`;
  const isRepeated = (it: Ran) => it.timersSet.some(({ name }) => name === it.timer);
  const [timer, other] = new Set(later.filter(isRepeated).map((it) => it.timer));
  if (timer === undefined || other !== undefined) return advice || undefined;
  return (
    `Only the timer \`${timer}\` repeats at ${node} in that time, so if the quorum check has a timer of its own, ` +
    `that is not running. ${advice}`
  ).trim();
}

/** For two decisions whose servers do not overlap. */
export function disjointQuorums(run: Run): string {
  const lacking = talliesIn(run.because).find(({ servers, configuration }) => !areQuorum(servers, configuration));
  if (lacking !== undefined) return `${lacking.text} is not a quorum. Check how that decision was counted.`;
  const hasOwnCommit = (handler: Ran) =>
    raft
      .leadingUpTo(run, handler)
      .flatMap(raft.appendsIn)
      .some(({ term, index }) => term === handler.after?.term && index <= handler.after.commitIndex);
  const early = run.handlers.find(
    (it) =>
      it.after?.role === 'leader' &&
      it.before?.configuration.next === null &&
      !raft.sameServers(it.before.configuration.voters, it.after.configuration.voters) &&
      !hasOwnCommit(it),
  );
  const apart = 'Each decision had a quorum, so the two configurations are more than one step apart.';
  if (early === undefined) return `${apart} Find out how each server came to have its own.`;
  return `${apart} In #${early.n}, ${early.node} changes the voters before it has committed an entry from its term.`;
}

// ── Changes and answers ─────────────────────────────────────────────────────────────────────────────────────────────

/** What the open requests that the violation lists should have led to. */
export const askedFor = finding((culprit, { because }) => {
  const present = culprit.before?.configuration;
  if (present === undefined || !because.includes(`after ${raft.describeConfiguration(present)}. `)) return undefined;
  const sentences = [...culprit.earlier, culprit].flatMap((handler) => {
    const request = orderIn(handler);
    if (request === undefined || request.type === 'transfer' || !because.includes(describeRequest(request))) return [];
    const result = resultOf(request, present);
    const subject = `The request ${describeRequest(request)}`;
    if (result === null) return `${subject} is not valid here.`;
    const leaving = without(present.learners, ...result.learners);
    const stayed = leaving.filter((id) => culprit.after.configuration.learners.includes(id));
    const detail = stayed.length === 0 ? '' : `, so ${listOf(stayed)} must leave the learners`;
    return `${subject} asks for ${raft.describeConfiguration(result)}${detail}.`;
  });
  return sentences.slice(0, 2).join(' ') || undefined;
});

/** Whether a leader that appends a change too early did not wait for the commit, or was wrong about it. */
export const appendedEarly = finding((culprit, run) => {
  const { node, n, request, before, after, view } = culprit;
  const index = Number(/at index (\d+), is not committed/.exec(run.because)?.[1]);
  // The new entry may be committed in the same handler, and the earlier one with it.
  const commitIndex = (request === undefined ? after : before)?.commitIndex ?? 0;
  if (commitIndex < index)
    return `${node} appends in #${n} with commitIndex ${commitIndex}. It must wait until that has reached ${index}.`;
  if (!(index <= commitIndex && commitIndex < (changeIn(culprit)?.index ?? 0))) return undefined;
  return `${node} takes index ${index} to be committed. ${whyTooFew(view, run) ?? 'Check how it counts.'}`;
});

export const promotedOnRefusal = finding(({ node, n, from, message, before }) =>
  from && message?.type === 'appendReply' && !message.success && before?.configuration.learners.includes(from)
    ? `${node} appends it on a refusal from ${from}, in #${n}. Only a success shows what a learner has.`
    : undefined,
);

export const promotedLate = finding(({ node, event, earlier, request, view }) => {
  const asked = earlier.findLast((it) => ['promote', 'reconfigure'].includes(it.request?.type ?? ''));
  if (request !== undefined || asked === undefined) return undefined;
  if (event.at - asked.event.at <= 2000 * view.options.electionTimeoutMax) return undefined;
  return (
    `${node} has waited for the learner since #${asked.n}, for more than 2 × electionTimeoutMax. ` +
    'The last index at that moment is too old a target, so note a new one or give up.'
  );
});

export const answeredEarly = finding((culprit, { first }) => {
  const { node, after, earlier, view } = culprit;
  const since = [...earlier, culprit].filter(({ n }) => n >= (first?.n ?? 0));
  const request = first && orderIn(first);
  const appended = since.find(
    (it) =>
      request &&
      it.before &&
      it.after &&
      changeIn(it) &&
      leadsTo(request, it.before.configuration, it.after.configuration),
  );
  const index = appended && changeIn(appended)?.index;
  if (index === undefined) return undefined;
  const cut = since.find((it) => (truncationIn(it)?.from ?? Infinity) <= index);
  if (cut !== undefined) return `The change that ${node} appended at index ${index} was deleted in #${cut.n}.`;
  if (after.commitIndex < index) return `Its change is at index ${index}, and its commitIndex is ${after.commitIndex}.`;
  if (raft.configurationOf(logOf(view), after.commitIndex).next === null) return undefined;
  return 'A reconfigure is complete only once the entry after the joint one is committed too.';
});

/** For a refusal that a timer triggers. */
export const refusedByTimer = finding(({ n, timer, earlier, outputs }, { first }) => {
  const set = earlier.findLast((it) => it.timersSet.some(({ name }) => name === timer));
  if (set === undefined || first === undefined || !outputs.some(({ type }) => type === 'refused')) return undefined;
  const when = set.n < first.n ? ', before this request arrived' : '';
  return `The refusal comes when the timer \`${timer}\` fires in #${n}. That timer was set in #${set.n}${when}.`;
});

// ── Roles ───────────────────────────────────────────────────────────────────────────────────────────────────────────

export const stoodAsOutsider = finding(({ node, n, message, earlier }) => {
  if (message?.type === 'timeoutNow') return `${node} obeys the timeoutNow in #${n}. Only a voter may do that.`;
  const demoted = earlier.findLast(({ before }) => before !== null && raft.isVoter(before.configuration, node));
  if (demoted === undefined) return undefined;
  const how = truncationIn(demoted) ? 'its log was truncated in ' : '';
  return `${node} was a voter until ${how}#${demoted.n}, and in #${n} it still acts as one.`;
});

export const forgotLeader = finding(({ node, before, earlier }) => {
  const forgot = earlier.findLast((it) => it.before?.leader);
  if (before?.leader !== null || forgot === undefined || forgot.after?.term !== before.term) return undefined;
  if (earlier.some(({ n, message }) => n > forgot.n && raft.isFromLeader(message ?? null))) return undefined;
  return `The status of ${node} stops naming a leader ${raft.occasionOf(forgot)}.`;
});

/** `late`: the handler that comes too late. */
function noTimerFired(run: Run, late: Ran | undefined): string | undefined {
  if (late === undefined) return undefined;
  const earlier = raft.leadingUpTo(run, late).slice(0, -1);
  const last = earlier.at(-1);
  if (last === undefined) return undefined;
  const names = [...raft.timersAfter(earlier).keys()].map((name) => `\`${name}\``);
  const has = names.length === 0 ? 'has no timer set' : `has set only ${names.join(', ')}, and no timer fires in time`;
  return `After #${last.n}, ${late.node} ${has}. Check where the heartbeat timer is set.`;
}

export function heartbeatMissing(run: Run): string | undefined {
  const [leader] = run.wait?.nodes ?? [];
  const member = /has sent (\S+) no heartbeat/.exec(run.because)?.[1] ?? '';
  // The last handler is the one that comes too late.
  const waited = handlersOf(run, leader).filter(({ n }) => n > (run.wait?.since ?? 0));
  const fired = waited.slice(0, -1).filter(({ timer }) => timer !== undefined);
  const beat = fired.findLast((it) => sendsEntries(it)) ?? fired.at(-1);
  if (beat === undefined) return noTimerFired(run, waited.at(-1));
  const whom = beat.after?.configuration.learners.includes(member) ? `the learner ${member}` : member;
  const others = sendsEntries(beat) ? 'sends heartbeats, but none' : 'sends nothing';
  return `When the timer \`${beat.timer}\` fires in #${beat.n}, ${leader} ${others} to ${whom}.`;
}

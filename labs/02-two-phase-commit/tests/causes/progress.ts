/** Findings for a transaction that is not committed, not decided, or not asked about. */
import { firstOf, mentions, type NodeId, own, showName } from '#course';
import { patience, recordOf } from '../rules/ledger.ts';
import { type Handler, type Story, timeBetween, withStory } from './run.ts';
import { fateOfTimer, paragraph } from './timers.ts';

/** Considers the timers that are named after the transaction, or else those that are not named after any. */
function timerOf({ run, tx, delay }: Story, from: Handler): string {
  const ids = run.handlers.flatMap(({ request }) => request?.tx ?? []);
  const named = from.timersSet.filter(({ name }) => mentions(name, tx));
  const shared = from.timersSet.filter(({ name }) => !ids.some((id) => mentions(name, id)));
  return fateOfTimer(run, from, patience * delay, named.length > 0 ? named : shared);
}

/** Judges by the participant's own status. */
function needlessNo(story: Story, node: NodeId): string | undefined {
  const handlers = story.run.handlersOf(node);
  const no = handlers.find((it) => story.sends(it, { vote: 'no' }));
  if (no === undefined) return undefined;
  const votes = `${node} votes no in #${no.n}`;
  const isRefusal = (it: Handler) =>
    it.request?.tx === story.tx || story.receives(it, { type: 'inquire' }) || story.receives(it, { outcome: 'abort' });
  const refusal = handlers.find((it) => it.n < no.n && isRefusal(it));
  const first = handlers.find((it) => story.receives(it, {}));
  if (first !== undefined && first === refusal && story.receives(first, { type: 'inquire' }))
    return `${votes}, because an inquiry from ${first.from} reaches it in #${first.n}, before the prepare does.`;
  if (refusal !== undefined || !story.isOwn(node)) return undefined;
  const balances = { ...no.before?.balances };
  let isEmptied = false;
  for (const op of story.work[node] ?? []) {
    const account = showName(op.account);
    const holder = own(no.before?.locks, op.account);
    if (holder !== undefined) return `${votes}, when its status says that ${showName(holder)} locks ${account}.`;
    if (op.type === 'read') continue;
    const balance = (own(balances, op.account) ?? 0) + op.amount;
    if (balance < 0) return `${votes}, when its status shows too little money in ${account}.`;
    balances[op.account] = balance;
    isEmptied ||= balance === 0;
  }
  return paragraph(
    `${votes}, although its status shows enough money, and no lock on the accounts of ${story.name}.`,
    isEmptied && 'A balance of exactly 0 is allowed.',
  );
}

/** A node, rather than the network, is why this participant's vote is missing. */
function neverVotes(story: Story, node: NodeId): string | undefined {
  const { coordinator } = story;
  if (
    !story.begin.event.cut &&
    !story.run.handlersOf(coordinator).some((it) => story.sends(it, { type: 'prepare' }, node))
  )
    return `${coordinator} sends ${node} no prepare.`;
  const handlers = story.isOwn(node) ? story.run.handlersOf(node) : [];
  const prepare = handlers.find((it) => story.receives(it, { type: 'prepare' }) && !it.event.cut);
  if (prepare === undefined || handlers.some((it) => story.sends(it, { type: 'vote' }, coordinator))) return undefined;
  return `${node} receives the prepare in #${prepare.n}, but sends ${coordinator} no vote.`;
}

export const abortedNeedlessly = withStory((story) => {
  const { coordinator, begin, delay, run } = story;
  // A script may accept either outcome.
  if (Object(run.violation.absent?.pattern).outcome !== 'commit') return undefined;
  const abort = story.run.handlersOf(coordinator).find((it) => story.says(it, 'abort'));
  if (abort === undefined || abort.boot !== begin.boot) return undefined;
  const votes = story.votes(abort.n);
  const no = votes.find((it) => story.receives(it, { vote: 'no' }));
  if (no?.from !== undefined) return needlessNo(story, no.from);
  const missing = story.missing(votes);
  if (!story.isOwn(coordinator)) return firstOf(missing, (node) => neverVotes(story, node));
  const waited = timeBetween(begin, abort);
  if (abort.timer === undefined || missing.length === 0)
    return `${coordinator} says "abort" in #${abort.n}, although it has received no vote against ${story.name}.`;
  const tooSoon =
    `${coordinator} gives up on the votes in #${abort.n}, after ${waited} ms. ` +
    `A round trip may take 2Δ, which is ${2 * delay} ms here.`;
  return firstOf(missing, (node) => neverVotes(story, node)) ?? (waited <= 2 * delay ? tooSoon : undefined);
});

/** For a coordinator that has not reported the outcome in time. */
function coordinatorWaits(story: Story): string | undefined {
  const { coordinator: node, begin, name } = story;
  const handlers = story.run.lastBoot(node);
  const [boot] = handlers;
  if (boot === undefined || !story.isOwn(node) || !story.isUp(node)) return undefined;
  const output = handlers.find((it) => story.reports(it));
  if (output !== undefined && timeBetween(begin, output) <= patience * story.delay) return undefined;
  if (boot.boot !== begin.boot) {
    const record = story.run
      .handlersOf(node)
      .find((it) => it.writes.some(({ op, lazy }) => !lazy && recordOf(op) === story.tx));
    if (record === undefined || output !== undefined) return undefined;
    return `${node} records ${name} in #${record.n}, but does not output the outcome after its restart in #${boot.n}.`;
  }
  const tells = handlers.find((it) => story.sends(it, { type: 'decision' }));
  if (tells && !output) return `${node} sends a decision in #${tells.n}, but does not output \`outcome\`.`;
  const votes = story.votes(output === undefined ? undefined : output.n - 1);
  const no = votes.find((it) => story.receives(it, { vote: 'no' }));
  if (no !== undefined) return `${node} receives a no in #${no.n}, but does not output \`outcome\` then.`;
  const [missing] = story.missing(votes);
  if (missing === undefined)
    return `${node} has every vote by #${votes.at(-1)?.n}, but does not output \`outcome\` then.`;
  const until = output === undefined ? '' : ` before #${output.n}`;
  return (
    neverVotes(story, missing) ??
    paragraph(`${node} has no vote from ${missing}${until}, so it must abort after a timeout.`, timerOf(story, begin))
  );
}

/** The participant has the outcome, and does not report it. */
function keepsQuiet(story: Story, node: NodeId): string | undefined {
  const handlers = story.isOwn(node) ? story.run.lastBoot(node) : [];
  const decided = handlers.find((it) => story.state(it) === 'committed' || story.state(it) === 'aborted');
  if (decided !== undefined)
    return paragraph(
      `In #${decided.n}, the status of ${node} says that ${story.name} is ${story.state(decided)}, but ${node} does ` +
        'not output `decided`, then or later.',
      decided === handlers[0] && 'After a restart, it must output the outcomes in its log again.',
    );
  const yes = story.run.handlersOf(node).find((it) => story.sends(it, { vote: 'yes' }));
  const told = handlers.find(
    (it) =>
      yes && it.n > yes.n && (story.receives(it, { outcome: 'commit' }) || story.receives(it, { outcome: 'abort' })),
  );
  return told && `${node} is told the outcome in #${told.n}, but does not output \`decided\`.`;
}

/** Whether a process that is asked in this handler owes the outcome as its answer. */
function mustKnow(story: Story, { node, n, boot }: Handler): boolean {
  const handlers = story.run.handlersOf(node).filter((it) => it.n <= n);
  if (handlers.some((it) => it.boot === boot && story.reports(it))) return true;
  if (node === story.coordinator) return boot !== story.begin.boot;
  return !handlers.some((it) => story.sends(it, { vote: 'yes' }) || story.state(it) === 'prepared');
}

function unhelpfulAnswer(story: Story, node: NodeId, other: NodeId): string | undefined {
  const handlers = story.isOwn(other) ? story.run.lastBoot(other) : [];
  const asked = handlers.find(
    (it) => it.from === node && story.receives(it, { type: 'inquire' }) && !it.event.cut && mustKnow(story, it),
  );
  if (asked === undefined) return undefined;
  const since = handlers.filter((it) => it.n >= asked.n);
  const answers = (outcome: string) => since.some((it) => story.sends(it, { outcome }, node));
  if (answers('commit') || answers('abort')) return undefined;
  const isCoordinator = other === story.coordinator;
  const owed = handlers.some((it) => it.n <= asked.n && story.reports(it))
    ? 'It knows the outcome.'
    : isCoordinator
      ? 'After a restart, it must answer "commit" if its log has one, and otherwise "abort".'
      : 'It has not voted yes, so it must record a refusal and answer "abort".';
  const reply = answers('uncertain') ? 'answers "uncertain"' : 'does not answer';
  return `${other} receives an inquiry from ${node} in #${asked.n}, and ${reply}. ${owed}`;
}

/** `whom`: the processes that it should ask. */
function doesNotAsk(story: Story, node: NodeId, whom: readonly NodeId[]): string | undefined {
  const handlers = story.isOwn(node) ? story.run.lastBoot(node) : [];
  const start = handlers.find((it) => story.state(it) === 'prepared');
  if (start === undefined) return undefined;
  const inquiries = handlers.filter((it) => story.sends(it, { type: 'inquire' }));
  const last = inquiries.at(-1);
  const since = `since ${start === handlers[0] ? 'its restart in ' : ''}#${start.n}`;
  if (last === undefined)
    return paragraph(
      `${node} is in doubt about ${story.name}, but has asked nobody about it ${since}.`,
      timerOf(story, start),
    );
  const isIdle = story.run.wait?.timers.every((it) => it.node !== node);
  const end = story.run.events.at(-1)?.at ?? 0;
  const previous = inquiries.at(-2) ?? start;
  if (isIdle || end - last.event.at > 1000 * patience * story.delay)
    return paragraph(`${node} asks for the last time in #${last.n}.`, timerOf(story, last));
  if (timeBetween(previous, last) > patience * story.delay)
    return paragraph(`${node} asks nobody between #${previous.n} and #${last.n}.`, timerOf(story, previous));
  const unasked = whom.find((to) => !inquiries.some((it) => story.sends(it, { type: 'inquire' }, to)));
  return unasked && `${node} asks others, as in #${last.n}, but has not asked ${unasked} ${since}.`;
}

function participantWaits(story: Story, node: NodeId): string | undefined {
  const { coordinator, writers, begin } = story;
  if (story.run.lastBoot(node).some((it) => story.reports(it))) return undefined;
  const others = [coordinator, ...writers].filter((it) => it !== node && story.isUp(it));
  const isSameBoot = story.isUp(coordinator) && story.run.handlersOf(coordinator).at(-1)?.boot === begin.boot;
  const decision = story.run.handlersOf(coordinator).find((it) => story.reports(it));
  if (isSameBoot && decision === undefined) return coordinatorWaits(story);
  const isOwed = story.votes(decision?.n).some((it) => it.from === node && story.receives(it, { vote: 'yes' }));
  const isTold = story.run.handlersOf(coordinator).some((it) => story.sends(it, { type: 'decision' }, node));
  if (isSameBoot && isOwed && !isTold && story.isOwn(coordinator))
    return `${coordinator} decides in #${decision?.n}, but sends ${node} no decision.`;
  // In part B, nobody needs to ask the other writers, and they need not answer.
  const whom = story.isUp(coordinator) ? [coordinator] : others;
  return (
    keepsQuiet(story, node) ??
    firstOf(whom, (other) => unhelpfulAnswer(story, node, other)) ??
    doesNotAsk(story, node, whom)
  );
}

export const whyUndecided = withStory((story) => {
  const [node] = story.run.wait?.nodes ?? [];
  if (node === undefined) return undefined;
  return node === story.coordinator ? coordinatorWaits(story) : participantWaits(story, node);
});

/** For a wait that an inquiry would have ended. */
export const notAsked = withStory((story) => {
  const [node] = story.run.wait?.nodes ?? [];
  const { pattern, to = [] } = story.run.violation.absent ?? {};
  return node !== undefined && Object(pattern).type === 'inquire' ? doesNotAsk(story, node, to) : undefined;
});

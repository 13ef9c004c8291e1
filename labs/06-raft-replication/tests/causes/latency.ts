/** Why a leader is slow, although it is not stuck. */

import type * as raft from '#lab/shared/raft';
import { doesNotApply } from '../rules/waits.ts';
import { type Leadership, leadershipOf } from './leadership.ts';
import { awaitedIn } from './progress.ts';
import {
  appendsIn,
  appliedIn,
  completesQuorum,
  type Handler,
  intervalOf,
  isLoaded,
  isOf,
  type Run,
  triggerOf,
} from './run.ts';

/** Mentions a timer that the leader sets again and again between these handlers, without its firing. */
function postponed({ handlers }: Leadership, from: Handler, until: Handler | undefined): string {
  const between = handlers.filter(({ n }) => n >= from.n && n < (until?.n ?? Infinity));
  const timersOf = ({ timersSet }: Handler) => timersSet.map(({ name }) => name);
  for (const name of timersOf(from)) {
    const again = between.find((it) => it !== from && timersOf(it).includes(name));
    if (again !== undefined && !between.some(({ timer }) => timer === name))
      return ` It sets the timer \`${name}\` there, and restarts it in #${again.n}, on ${triggerOf(again)}.`;
  }
  return '';
}

/** The stage at which the leader keeps a command waiting longest. */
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
  const deadline = arrival.event.at + 1000 * (doesNotApply.detailsOf(run.violation)?.within ?? 0);
  const end = Math.max(deadline, run.events.at(-1)?.at ?? 0);
  const [longest] = [
    { from: arrival, has: 'receives the command', until: appends, verb: 'append' },
    { from: leader.isAlone ? undefined : isNext, has: 'could send the entry', until: sends, verb: 'send' },
    { from: enough, has: 'knows that a majority has the entry', until: applies, verb: 'apply' },
  ]
    .flatMap(({ from, ...stage }) =>
      from ? { from, ...stage, lasts: (stage.until?.event.at ?? end) - from.event.at } : [],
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
  const pauses = requests.flatMap(({ by: handler, message }, index) => {
    const previous = requests[index - 1];
    if (handler.timer === undefined || previous === undefined || startOf(previous.message) === startOf(message))
      return [];
    const reply = handlers.findLast(({ n, from }) => from === follower && n > previous.by.n && n < handler.n);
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

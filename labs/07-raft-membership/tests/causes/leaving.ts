/** Why a server listens to one that was removed, or leads without a quorum. */

import { occasionOf } from '#course';
import * as raft from '#lab/06-raft-replication';
import { areQuorum, miscounts, mustNot } from './quorums.ts';
import { aboutCulprit, type Handler, type Run } from './run.ts';

export const forgotLeader = aboutCulprit(({ node, before, earlier }) => {
  const forgot = earlier.findLast((it) => it.before?.leader);
  if (before?.leader !== null || forgot === undefined || forgot.after?.term !== before.term) return undefined;
  if (earlier.some(({ n, message }) => n > forgot.n && raft.isFromLeader(message ?? null))) return undefined;
  return `The status of ${node} stops naming a leader ${occasionOf(forgot)}.`;
});

export function quorumNotChecked(run: Run): string | undefined {
  const view = run.viewOf(run.wait?.nodes[0]);
  if (!view?.status) return undefined;
  const { node, status } = view;
  const own = run.handlersOf(node);
  const later = own.filter(({ n }) => n > (run.wait?.since ?? 0));
  const backers = (handlers: readonly Handler[]) => [
    ...new Set([
      node,
      ...handlers.flatMap(({ from, message }) => (from && message?.type === 'appendReply' ? from : [])),
    ]),
  ];
  const ways = miscounts(view, { votes: backers(later), cluster: status.configuration }).slice(0, 1);
  if (areQuorum(backers(own), status.configuration)) ways.push('count older replies');
  const advice = ways.length === 0 ? '' : `In its quorum check, ${node} ${mustNot(ways)}.`;
  const isRepeated = (it: Handler) => it.timersSet.some(({ name }) => name === it.timer);
  const [timer, other] = new Set(later.filter(isRepeated).map((it) => it.timer));
  if (timer === undefined || other !== undefined) return advice || undefined;
  return (
    `Only the timer \`${timer}\` repeats at ${node} in that time, so if the quorum check has a timer of its own, ` +
    `that is not running. ${advice}`
  ).trim();
}

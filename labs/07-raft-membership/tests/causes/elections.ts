/** Why a run is stuck without a leader. */

import * as raft from '#lab/06-raft-replication';
import { changeIndexOf, isLeaving } from '../rules/requests.ts';
import { logOf, type Run, type View } from './run.ts';

export function neverStands(run: Run, view: View): string | undefined {
  const { node, status, options } = view;
  if (!raft.isRunning(run, node) || status === null) return undefined;
  const { configuration, commitIndex } = status;
  const log = logOf(view);
  const isVoter = raft.isVoter(configuration, node);
  const own = run.handlersOf(node);
  const since = own.findLast(
    ({ isBoot, message, sends, before, after }) =>
      isBoot ||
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

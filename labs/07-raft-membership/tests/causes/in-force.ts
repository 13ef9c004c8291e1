/** Where a wrong configuration in a status or a snapshot comes from. */

import type { NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { aboutCulprit, changeIn, type Handler, logOf, type Run, truncationIn } from './run.ts';

function describeWrite(handler: Handler): string | undefined {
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
export const configurationTaken = aboutCulprit((culprit) => {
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

/** `held`: the configuration in a wrong snapshot. */
interface Held {
  readonly node: NodeId;
  readonly held: raft.Configuration;
}

/** Whether it is the server's latest one, from an entry after the snapshot. */
export function holdsLatest(run: Run, { node, held }: Held): boolean {
  const view = run.viewOf(node);
  if (view === undefined) return false;
  const log = logOf(view);
  return raft.configurationIndexOf(log) > log.snapshotIndex && raft.sameConfiguration(held, raft.configurationOf(log));
}

export const holdsEveryServer = ({ nodes }: Run, { held }: Held): boolean =>
  raft.sameConfiguration(held, { voters: nodes.map(({ node }) => node), next: null, learners: [] });

import type { NodeId } from '#contract';
import type { Change, Configuration } from '../../../messages.ts';

/**
 * Whether these servers can elect a leader or commit an entry. The list may name any server, and the same one twice.
 */
export function isQuorum({ voters, next }: Configuration, servers: readonly NodeId[]): boolean {
  const isMajorityOf = (list: readonly NodeId[]) => list.filter((id) => servers.includes(id)).length > list.length / 2;
  return isMajorityOf(voters) && (next === null || isMajorityOf(next));
}

/** In a joint configuration, the servers of both lists. */
export function votersOf({ voters, next }: Configuration): NodeId[] {
  return [...new Set([...voters, ...(next ?? [])])];
}

export function membersOf(configuration: Configuration): NodeId[] {
  return [...votersOf(configuration), ...configuration.learners];
}

export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return votersOf(configuration).includes(id);
}

export function isMember(configuration: Configuration, id: NodeId): boolean {
  return membersOf(configuration).includes(id);
}

/** The entry that a change appends to a configuration that is not joint; null if the change is not valid. */
export function afterChange(current: Configuration, change: Change): Configuration | null {
  const { voters, learners } = current;
  if (change.type === 'reconfigure') {
    const next = [...new Set(change.voters)];
    const isSame = next.length === voters.length && next.every((id) => voters.includes(id));
    if (next.length === 0 || isSame || !next.every((id) => isMember(current, id))) return null;
    return { voters, next, learners: learners.filter((id) => !next.includes(id)) };
  }
  const { server } = change;
  const without = (list: readonly NodeId[]) => list.filter((id) => id !== server);
  switch (change.type) {
    case 'addLearner':
      return isMember(current, server) ? null : { voters, next: null, learners: [...learners, server] };
    case 'promote':
      return learners.includes(server)
        ? { voters: [...voters, server], next: null, learners: without(learners) }
        : null;
    case 'remove':
      if (!isMember(current, server) || without(voters).length === 0) return null;
      return { voters: without(voters), next: null, learners: without(learners) };
  }
}

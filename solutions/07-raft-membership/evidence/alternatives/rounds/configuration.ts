import type { NodeId } from '#contract';
import type { Change, Configuration } from '../../../messages.ts';

/**
 * Whether these servers can elect a leader or commit an entry. The list may name any server, and the same one twice.
 */
export function isQuorum({ voters, next }: Configuration, servers: readonly NodeId[]): boolean {
  const majorityOf = (group: NodeId[]) => 2 * group.filter((id) => servers.includes(id)).length > group.length;
  return majorityOf(voters) && (next === null || majorityOf(next));
}

export function votersOf({ voters, next }: Configuration): NodeId[] {
  return [...new Set([...voters, ...(next ?? [])])];
}

export function membersOf(configuration: Configuration): NodeId[] {
  return [...votersOf(configuration), ...configuration.learners];
}

/** Whether a configuration that is not joint is already as the change asks. */
export function fulfils({ voters, learners }: Configuration, change: Change): boolean {
  switch (change.type) {
    case 'addLearner':
      return learners.includes(change.server);
    case 'promote':
      return voters.includes(change.server);
    case 'remove':
      return !voters.includes(change.server) && !learners.includes(change.server);
    case 'reconfigure':
      return without(voters, change.voters).length === 0 && without(change.voters, voters).length === 0;
  }
}

/** What the change makes of a configuration that is not joint, or null if it is not valid. */
export function changed(configuration: Configuration, change: Change): Configuration | null {
  if (fulfils(configuration, change)) return null;
  const { voters, learners } = configuration;
  if (change.type === 'reconfigure') {
    const next = [...new Set(change.voters)];
    if (next.length === 0 || without(next, membersOf(configuration)).length > 0) return null;
    return { voters, next, learners: without(learners, next) };
  }
  const { server } = change;
  switch (change.type) {
    case 'addLearner':
      if (voters.includes(server)) return null;
      return { voters, next: null, learners: [...learners, server] };
    case 'promote':
      if (!learners.includes(server)) return null;
      return { voters: [...voters, server], next: null, learners: without(learners, [server]) };
    case 'remove':
      if (voters.length === 1 && voters.includes(server)) return null;
      return { voters: without(voters, [server]), next: null, learners: without(learners, [server]) };
  }
}

export function without(servers: readonly NodeId[], others: readonly NodeId[]): NodeId[] {
  return servers.filter((id) => !others.includes(id));
}

import type { NodeId } from '#contract';
import type { Change, Configuration } from '../../../messages.ts';

/** The lists of voters that each need a majority: one, or two in a joint configuration. */
export function sidesOf({ voters, next }: Configuration): NodeId[][] {
  return next === null ? [voters] : [voters, next];
}

export function votersOf(configuration: Configuration): NodeId[] {
  return [...new Set(sidesOf(configuration).flat())];
}

export function membersOf(configuration: Configuration): NodeId[] {
  return [...votersOf(configuration), ...configuration.learners];
}

export function isVoter(configuration: Configuration, server: NodeId): boolean {
  return sidesOf(configuration).some((side) => side.includes(server));
}

/**
 * Whether these servers can elect a leader or commit an entry. The list may name any server, and the same one twice.
 */
export function isQuorum(configuration: Configuration, servers: readonly NodeId[]): boolean {
  return sidesOf(configuration).every((side) => 2 * side.filter((id) => servers.includes(id)).length > side.length);
}

/**
 * What a change makes of a configuration that is not joint. `asAsked`: it is invalid only because nothing is left to
 * do.
 */
export function plan(configuration: Configuration, change: Change): Configuration | 'asAsked' | 'invalid' {
  const { voters, learners } = configuration;
  const members = membersOf(configuration);
  if (change.type === 'reconfigure') {
    const next = [...new Set(change.voters)];
    if (next.length === 0 || !next.every((id) => members.includes(id))) return 'invalid';
    if (next.length === voters.length && next.every((id) => voters.includes(id))) return 'asAsked';
    return { voters, next, learners: learners.filter((id) => !next.includes(id)) };
  }
  const { server } = change;
  const without = (list: NodeId[]) => list.filter((id) => id !== server);
  switch (change.type) {
    case 'addLearner':
      if (learners.includes(server)) return 'asAsked';
      return voters.includes(server) ? 'invalid' : { voters, next: null, learners: [...learners, server] };
    case 'promote':
      if (voters.includes(server)) return 'asAsked';
      if (!learners.includes(server)) return 'invalid';
      return { voters: [...voters, server], next: null, learners: without(learners) };
    case 'remove':
      if (!members.includes(server)) return 'asAsked';
      if (without(voters).length === 0) return 'invalid';
      return { voters: without(voters), next: null, learners: without(learners) };
  }
}

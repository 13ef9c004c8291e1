import type { NodeId } from '#contract';
import type { Configuration } from '../../../messages.ts';

/**
 * Whether these servers can elect a leader or commit an entry. The list may name any server, and the same one twice.
 */
export function isQuorum({ voters, next }: Configuration, servers: readonly NodeId[]): boolean {
  const hasMajority = (of: NodeId[]) => 2 * of.filter((id) => servers.includes(id)).length > of.length;
  return hasMajority(voters) && (next === null || hasMajority(next));
}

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

import type { NodeId } from '#contract';
import type { Configuration } from '../../../messages.ts';

/** Thesis §4.1: a majority of the voters. §4.3: separate majorities of both halves of a joint configuration. */
export function isQuorum(configuration: Configuration, servers: readonly NodeId[]): boolean {
  const hasMajority = (voters: NodeId[]) => voters.filter((id) => servers.includes(id)).length > voters.length / 2;
  return hasMajority(configuration.voters) && (configuration.next === null || hasMajority(configuration.next));
}

export function votersOf({ voters, next }: Configuration): NodeId[] {
  return [...new Set([...voters, ...(next ?? [])])];
}

/** Thesis §4.2.1: non-voting members receive the log too. */
export function membersOf(configuration: Configuration): NodeId[] {
  return [...votersOf(configuration), ...configuration.learners];
}

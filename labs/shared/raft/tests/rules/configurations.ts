/** Which servers count in a cluster (thesis §4.1; §6). Before lab 07, all of them always do. */
import type { Json, NodeId, PropertyContext } from '#course';
import type { Configuration } from '../../messages.ts';
import { fieldsOf, type RaftTypes } from '../protocol.ts';

/** `isFixed`: membership never changes in this world, so reports can say "2 of 3". */
export type Cluster = Configuration & { readonly isFixed?: true };

/** The configuration at index 0. */
export const firstConfiguration = ({ nodes, options }: PropertyContext<RaftTypes>, node: NodeId): Cluster =>
  options[node]?.configuration ?? {
    voters: [...nodes],
    next: null,
    learners: [],
    isFixed: true,
  };

function idsIn(list: Json | undefined): NodeId[] {
  if (!Array.isArray(list)) return [];
  for (const id of list) if (typeof id !== 'string') return list.filter((it) => typeof it === 'string');
  return list;
}

/** A program may store anything, so whatever is not a list of ids counts as an empty list. */
export function configurationFrom(stored: Json | undefined): Configuration {
  const { voters, next = null, learners } = fieldsOf(stored);
  return { voters: idsIn(voters), next: next === null ? null : idsIn(next), learners: idsIn(learners) };
}

export const isVoter = ({ voters, next }: Configuration, id: NodeId): boolean =>
  voters.includes(id) || (next?.includes(id) ?? false);

export const isMember = (configuration: Configuration, id: NodeId): boolean =>
  isVoter(configuration, id) || configuration.learners.includes(id);

/** Whether the servers for which `takesPart` holds can elect a leader or commit an entry. */
export const isQuorum = ({ voters, next }: Configuration, takesPart: (id: NodeId) => boolean): boolean =>
  isMajority(voters, takesPart) && (next === null || isMajority(next, takesPart));

/**
 * Whether every quorum that could elect a leader includes one of these servers, which is what makes a commit or a read
 * safe. Exactly half of the voters will do, but only if they never change.
 */
export const meetsEveryQuorum = (cluster: Cluster, takesPart: (id: NodeId) => boolean): boolean =>
  cluster.isFixed ? !isQuorum(cluster, (id) => !takesPart(id)) : isQuorum(cluster, takesPart);

function isMajority(voters: readonly NodeId[], takesPart: (id: NodeId) => boolean): boolean {
  let count = 0;
  for (const id of voters) if (takesPart(id)) count++;
  return count > voters.length / 2;
}

export const isAlone = (configuration: Configuration, node: NodeId): boolean =>
  isQuorum(configuration, (id) => id === node);

export const sameServers = (a: readonly NodeId[], b: readonly NodeId[]): boolean =>
  a === b || (a.length === b.length && a.every((id) => b.includes(id)) && b.every((id) => a.includes(id)));

export const sameConfiguration = (a: Configuration, b: Configuration): boolean =>
  a === b ||
  (sameServers(a.voters, b.voters) &&
    sameServers(a.learners, b.learners) &&
    (a.next === null || b.next === null ? a.next === b.next : sameServers(a.next, b.next)));

/** `{s1,s2}` */
export const describeServers = (ids: Iterable<NodeId>): string => `{${[...ids].sort().join(',')}}`;

/** `{s1,s2} + {s2,s3}` */
export const describeVoters = ({ voters, next }: Configuration): string =>
  describeServers(voters) + (next === null ? '' : ` + ${describeServers(next)}`);

/** `{s1,s2} with learners {s3}` */
export const describeConfiguration = (configuration: Configuration): string =>
  describeVoters(configuration) +
  (configuration.learners.length === 0 ? '' : ` with learners ${describeServers(configuration.learners)}`);

export function describeVotes(voters: Iterable<NodeId>, cluster: Cluster): string {
  const ids = [...voters];
  return cluster.isFixed
    ? `${ids.length} of ${cluster.voters.length} (${ids.join(', ')})`
    : `${describeServers(ids)} of ${describeVoters(cluster)}`;
}

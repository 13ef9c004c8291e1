import type { NodeId } from '#contract';
import type { Change, Configuration } from './messages.ts';

/** Thesis §4.1; for a joint configuration, §6 of the paper. */
export function isQuorum({ voters, next }: Configuration, servers: readonly NodeId[]): boolean {
  const hasMajorityOf = (all: readonly NodeId[]) => all.filter((id) => servers.includes(id)).length > all.length / 2;
  return hasMajorityOf(voters) && (next === null || hasMajorityOf(next));
}

export const votersOf = ({ voters, next }: Configuration): NodeId[] => [...voters, ...without(next ?? [], voters)];

export const membersOf = (configuration: Configuration): NodeId[] => [
  ...votersOf(configuration),
  ...configuration.learners,
];

export const without = (all: readonly NodeId[], some: readonly NodeId[]): NodeId[] =>
  all.filter((id) => !some.includes(id));

const sameServers = (a: readonly NodeId[], b: readonly NodeId[]): boolean =>
  a.length === b.length && a.every((id) => b.includes(id));

export const sameConfiguration = (a: Configuration, b: Configuration): boolean =>
  sameServers(a.voters, b.voters) && sameServers(a.next ?? [], b.next ?? []) && sameServers(a.learners, b.learners);

/** The configuration that a change asks for, or its joint first step. Null if the change is not valid. */
export function changed(configuration: Configuration, change: Change): Configuration | null {
  const { voters, learners } = configuration;
  const members = membersOf(configuration);
  if (change.type === 'reconfigure') {
    const next = change.voters;
    const isSame = next.length === voters.length && without(next, voters).length === 0;
    if (next.length === 0 || isSame || without(next, members).length > 0) return null;
    return { voters, next, learners: without(learners, next) };
  }
  const { type, server } = change;
  const rest = { voters: without(voters, [server]), next: null, learners: without(learners, [server]) };
  if (type === 'addLearner') return members.includes(server) ? null : { ...rest, learners: [...learners, server] };
  if (type === 'promote') return learners.includes(server) ? { ...rest, voters: [...voters, server] } : null;
  return members.includes(server) && rest.voters.length > 0 ? rest : null;
}

/** What the operator's requests mean. */
import type { Facts, NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';

type Configuration = raft.Configuration;

export type MembershipFacts = Facts<MembershipTypes>;

/** The helpers from labs 05 and 06 type a status with only their own fields. This lab's schema has checked the rest. */
export const statusIn = (status: unknown) => status as raft.MembershipStatus;

export const without = (all: readonly NodeId[], ...some: NodeId[]): NodeId[] => all.filter((id) => !some.includes(id));

/** For a violation's subject: the first list in which two configurations differ. `path` leads to the wrong one. */
export function differingList(wrong: Configuration, expected: Configuration, ...path: string[]) {
  const differs = (list: keyof Configuration) => !raft.sameServers(wrong[list] ?? [], expected[list] ?? []);
  const list = (['voters', 'next', 'learners'] as const).find(differs) ?? 'next'; // null differs from an empty list
  return { path: [...path, list], expected: { is: expected[list] } };
}

/** `promote s4 (id 3)` */
export const describeRequest = (request: raft.OperatorRequest): string =>
  `${request.type} ${request.type === 'reconfigure' ? raft.describeServers(request.voters) : request.server} ` +
  `(id ${request.id})`;

/** The handout's table: the configuration that a change leads to first, or null if the change is invalid. */
export function resultOf(change: raft.Change, present: Configuration): Configuration | null {
  const { voters, learners } = present;
  if (change.type === 'reconfigure') {
    const next = change.voters;
    const isValid =
      next.length > 0 && !raft.sameServers(next, voters) && next.every((id) => raft.isMember(present, id));
    return isValid ? { voters, next, learners: without(learners, ...next) } : null;
  }
  const { type, server } = change;
  const rest = { voters: without(voters, server), next: null, learners: without(learners, server) };
  switch (type) {
    case 'addLearner':
      return raft.isMember(present, server) ? null : { ...rest, learners: [...learners, server] };
    case 'promote':
      return learners.includes(server) ? { ...rest, voters: [...voters, server] } : null;
    case 'remove':
      return raft.isMember(present, server) && rest.voters.length > 0 ? rest : null;
    default:
      return type satisfies never;
  }
}

export function isValid(request: raft.OperatorRequest, present: Configuration, leader: NodeId): boolean {
  if (request.type !== 'transfer') return resultOf(request, present) !== null;
  return request.server !== leader && raft.isVoter(present, request.server);
}

/**
 * The configurations that may carry out a request, or start to. A change of a single voter is safe both with and
 * without a joint configuration, whichever kind of request asks for it.
 */
export function firstStepsOf(request: raft.OperatorRequest, present: Configuration): Configuration[] {
  const result = request.type === 'transfer' ? null : resultOf(request, present);
  if (result === null) return [];
  const { voters } = present;
  const { learners } = result;
  const wanted = result.next ?? result.voters;
  if (without(wanted, ...voters).length + without(voters, ...wanted).length !== 1) return [result];
  return [result, result.next === null ? { voters, next: wanted, learners } : { voters: wanted, next: null, learners }];
}

export const leadsTo = (request: raft.OperatorRequest, present: Configuration, next: Configuration): boolean =>
  firstStepsOf(request, present).some((step) => raft.sameConfiguration(step, next));

/** Whether the configuration matches the change. */
export function fulfils(configuration: Configuration, change: raft.Change): boolean {
  if (change.type === 'reconfigure')
    return configuration.next === null && raft.sameServers(configuration.voters, change.voters);
  if (change.type === 'promote') return configuration.voters.includes(change.server);
  return raft.isMember(configuration, change.server) === (change.type === 'addLearner');
}

/** What `fulfils` requires: "a configuration without s3". */
export function describeOutcome(change: raft.Change): string {
  if (change.type === 'reconfigure')
    return `a configuration with only the voters ${raft.describeServers(change.voters)}`;
  if (change.type === 'remove') return `a configuration without ${change.server}`;
  return `a configuration with ${change.server} as a ${change.type === 'promote' ? 'voter' : 'member'}`;
}

/** Whether a leader may answer this request with a transfer. */
export const mayTransferFor = (request: raft.OperatorRequest, leader: NodeId): boolean =>
  request.type === 'reconfigure'
    ? !request.voters.includes(leader)
    : request.type === 'transfer' || (request.type === 'remove' && request.server === leader);

/**
 * The index at which the latest configuration took effect. Later entries may repeat it, because some leaders begin
 * their term with their configuration instead of a no-op. The search stops at the first committed one.
 */
export function changeIndexOf(log: raft.StoredLog, commitIndex: number): number {
  const latest = raft.configurationOf(log);
  const settled = Math.max(commitIndex, log.snapshotIndex);
  let index = raft.configurationIndexOf(log);
  while (index > settled && raft.sameConfiguration(raft.configurationOf(log, index - 1), latest))
    index = raft.configurationIndexOf(log, index - 1);
  return index;
}

/**
 * Whether the server was a voter before its latest configuration, which it does not know to be committed
 * (thesis §4.2.2).
 */
export function isLeaving(node: NodeId, log: raft.StoredLog, commitIndex: number): boolean {
  const index = changeIndexOf(log, commitIndex);
  return index > commitIndex && raft.isVoter(raft.configurationOf(log, index - 1), node);
}

/**
 * `#lab/07-raft-membership`: the rules, worlds and script words for membership changes. The rules of labs 05 and 06
 * already count using a server's configuration. `quorums.ts` awards points for the new cases, and `earlier.ts` checks
 * the rest as a single rule.
 */
export * from '#lab/06-raft-replication';
export {
  clientsStillAnswered,
  harmIn,
  partA,
  partB,
  partC,
  partD,
  partE,
  partMixed,
  protocol,
  stormRules,
} from './parts.ts';
export type { MembershipTypes } from './protocol.ts';
export * from './rules/answers.ts';
export * from './rules/changes.ts';
export { REPLY_WITHIN } from './rules/clients.ts';
export * from './rules/deadlines.ts';
export { earlierRules } from './rules/earlier.ts';
export * from './rules/in-force.ts';
export * from './rules/leaving.ts';
export * from './rules/overlap.ts';
export * from './rules/quorums.ts';
export * from './rules/recovery.ts';
export { isLeaving, resultOf, without } from './rules/requests.ts';
export * from './rules/slowness.ts';
export * from './rules/transfers.ts';
export { configuration, entriesOf, machines, stormy } from './worlds/clusters.ts';
export { type Demand, type Kind, promises } from './worlds/domain.ts';
export { anyRequest, knownPart } from './worlds/operator.ts';
export * from './worlds/property-tests.ts';
export * from './worlds/script-words.ts';
export * from './worlds/second-faults.ts';

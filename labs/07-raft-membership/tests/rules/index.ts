/**
 * `#lab/07-raft-membership`: the rules, worlds and script steps for membership changes. The rules of labs 05 and 06
 * already count using a server's configuration. `quorums.ts` awards points for the new cases, and `parts.ts` checks the
 * rest as a single rule.
 */
export * from '#lab/06-raft-replication';
export * from './answers.ts';
export * from './changes.ts';
export { REPLY_WITHIN } from './clients.ts';
export * from './deadlines.ts';
export { type Demand, type Kind, promises } from './domain.ts';
export * from './in-force.ts';
export * from './leaving.ts';
export { anyRequest, knownPart } from './operator.ts';
export * from './overlap.ts';
export {
  clientsStillAnswered,
  earlierRules,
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
export * from './property-tests.ts';
export * from './quorums.ts';
export * from './recovery.ts';
export { isLeaving, type MembershipTypes, resultOf, without } from './requests.ts';
export * from './scripts.ts';
export * from './second-faults.ts';
export * from './slowness.ts';
export * from './transfers.ts';
export { configuration, machines, stormy } from './worlds.ts';

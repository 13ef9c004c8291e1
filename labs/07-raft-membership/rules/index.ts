/**
 * `#lab/07-raft-membership`: the rules, worlds and script steps of membership. The rules of labs 05 and 06 count by a server's
 * configuration already: `quorums.ts` gives points to the cases that are new, and `parts.ts` holds the others as one rule.
 */
export * from '#lab/06-raft-replication';
export * from './answers.ts';
export * from './changes.ts';
export { promises } from './domain.ts';
export * from './in-force.ts';
export * from './laws.ts';
export * from './leaving.ts';
export * from './overlap.ts';
export {
  earlierRules,
  harmA,
  harmD,
  partA,
  partB,
  partC,
  partD,
  partE,
  partMixed,
  protocol,
  stormRules,
} from './parts.ts';
export * from './quorums.ts';
export * from './recovery.ts';
export type { MembershipTypes } from './requests.ts';
export * from './scripts.ts';
export * from './transfers.ts';
export { configuration, machines, stormy } from './worlds.ts';

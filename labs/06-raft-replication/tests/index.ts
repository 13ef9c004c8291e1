/**
 * `#lab/06-raft-replication`: the rules, worlds and script words for replication. Most rules track the
 * log that each server has stored (`rules/stored-log.ts`).
 */
export * from '#lab/shared/raft';
export { appendsIn, isRunning } from './causes/run.ts';
export { sameTimeouts } from './causes/ties.ts';
export * from './liberties.ts';
export * from './parts.ts';
export type { ReplicationTypes } from './protocol.ts';
export * from './rules/answering.ts';
export * from './rules/applied.ts';
export * from './rules/commits.ts';
export * from './rules/costs.ts';
export * from './rules/entries.ts';
export * from './rules/followers.ts';
export * from './rules/history.ts';
export * from './rules/latency.ts';
export * from './rules/leaders.ts';
export * from './rules/majorities.ts';
export * from './rules/progress.ts';
export * from './rules/replies.ts';
export * from './rules/safety.ts';
export { Backlog } from './rules/slowness.ts';
export * from './rules/snapshots.ts';
export * from './rules/stored-log.ts';
export { inSnapshot } from './rules/subjects.ts';
export { isSilent, unwritten } from './rules/unwritten.ts';
export * from './rules/waits.ts';
export * from './scenarios/liberties.ts';
export type { Clients } from './worlds/clients.ts';
export { INTERVAL, oldEntry, reliable, type Setup, servers, stormy, withClients } from './worlds/clusters.ts';
export * from './worlds/crowd.ts';
export { LARGE, promises, ranges } from './worlds/domain.ts';
export * from './worlds/played-follower.ts';
export * from './worlds/played-rival.ts';
export * from './worlds/played-server.ts';
export * from './worlds/played-world.ts';
export * from './worlds/script-words.ts';
export * from './worlds/second-faults.ts';

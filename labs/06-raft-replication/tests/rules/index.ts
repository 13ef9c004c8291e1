/**
 * `#lab/06-raft-replication`: the rules, worlds and script steps for replication. Most rules are built with
 * `log-rule.ts`.
 */
export * from '#lab/shared/raft';
export * from './answering.ts';
export * from './applied.ts';
export type { Clients } from './clients.ts';
export * from './commits.ts';
export * from './costs.ts';
export * from './crowd.ts';
export { LARGE, promises, ranges } from './domain.ts';
export * from './entries.ts';
export * from './followers.ts';
export * from './history.ts';
export * from './latency.ts';
export * from './leaders.ts';
export * from './liberties.ts';
export * from './liberty-scenarios.ts';
export * from './log-rule.ts';
export * from './majorities.ts';
export * from './parts.ts';
export * from './played-rival.ts';
export * from './played-server.ts';
export * from './played-world.ts';
export * from './progress.ts';
export * from './replies.ts';
export { appendsIn, isRunning } from './runs.ts';
export * from './safety.ts';
export * from './scripts.ts';
export * from './second-faults.ts';
export { Backlog } from './slowness.ts';
export * from './snapshots.ts';
export { INTERVAL, oldEntry, type Setup, servers, stormy, withClients } from './worlds.ts';

/**
 * `#lab/05-raft-election`: what is specific to this lab. Most of its rules also apply to the later labs, and are in
 * `labs/shared/raft/tests/rules/`.
 */
export * from '#lab/shared/raft';
export * from './protocol.ts';
export * from './rules/fixed-logs.ts';
export { promises } from './worlds/domain.ts';

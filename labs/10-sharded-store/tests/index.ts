/** Lab 10's rules and worlds, for its tests, its playground and its chapter's figures. */

export * from './protocol.ts';
export * from './rules/moves.ts';
export * from './rules/progress.ts';
export * from './rules/safety.ts';
export { neverSucceeds } from './rules/waits.ts';
export * from './worlds/disturbed.ts';
export * from './worlds/domain.ts';
export * from './worlds/models.ts';
export * from './worlds/nodes.ts';
export * from './worlds/requests.ts';
export * from './worlds/scenarios.ts';
export * from './worlds/script-words.ts';
export * from './worlds/storms.ts';
export * from './worlds/workload.ts';

/** Lab 10's rules and worlds, for its tests, its playground and its chapter's figures. */

export { idsIn } from './causes/run.ts';
export * from './protocol.ts';
export * from './rules/moves.ts';
export * from './rules/progress.ts';
export * from './rules/safety.ts';
export * from './worlds/disturbed.ts';
export * from './worlds/domain.ts';
export * from './worlds/models.ts';
export * from './worlds/nodes.ts';
export * from './worlds/requests.ts';
export * from './worlds/scenarios.ts';
export * from './worlds/storms.ts';
export * from './worlds/workload.ts';

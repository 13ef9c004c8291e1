/** Lab 10's rules and worlds, for its tests, its playground and its chapter's figures. */
export * from './rules/disturbed.ts';
export { idsIn } from './rules/evidence.ts';
export * from './rules/models.ts';
export * from './rules/moves.ts';
export * from './rules/nodes.ts';
export * from './rules/progress.ts';
export * from './rules/protocols.ts';
export * from './rules/requests.ts';
export * from './rules/safety.ts';
export * from './rules/scenarios.ts';
export * from './rules/storms.ts';
export * from './rules/workload.ts';
export * from './worlds/domain.ts';

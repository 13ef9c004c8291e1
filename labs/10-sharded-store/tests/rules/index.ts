/** Lab 10's rules and worlds, for its tests, its playground and its chapter's figures. */
export * from './disturbed.ts';
export * from './domain.ts';
export { idsIn } from './evidence.ts';
export * from './models.ts';
export * from './moves.ts';
export * from './nodes.ts';
export * from './progress.ts';
export * from './protocols.ts';
export * from './requests.ts';
export * from './safety.ts';
export * from './scenarios.ts';
export * from './storms.ts';
export * from './workload.ts';

/** Lab 09's rules and worlds, for its tests, its playground and its chapters' figures. */

export * from './liberties.ts';
export * from './protocol.ts';
export * from './rules/bigtable.ts';
export * from './rules/gfs.ts';
export * from './rules/mapreduce.ts';
export * from './rules/recovery.ts';
export * from './worlds/bigtable.ts';
export { promises } from './worlds/domain.ts';
export * from './worlds/faults.ts';
export * from './worlds/gfs.ts';
export * from './worlds/jobs.ts';
export * from './worlds/mapreduce.ts';
export * from './worlds/models.ts';
export * from './worlds/scenarios.ts';
export * from './worlds/script-words.ts';
export * from './worlds/tablet-clients.ts';

/** Lab 09's rules and worlds, for its tests, its playground and its chapter's figures. */
export * from './rules/bigtable.ts';
export * from './rules/faults.ts';
export * from './rules/gfs.ts';
export * from './rules/gfs-worlds.ts';
export * from './rules/job-worlds.ts';
export * from './rules/jobs.ts';
export * from './rules/liberties.ts';
export * from './rules/mapreduce.ts';
export * from './rules/models.ts';
export * from './rules/protocols.ts';
export * from './rules/recovery.ts';
export * from './rules/scripts.ts';
export * from './rules/tablet-clients.ts';
export * from './rules/tablet-worlds.ts';

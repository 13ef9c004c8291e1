/** Lab 09's rules and worlds, for its tests, its playground and its chapter's figures. */
export * from './bigtable.ts';
export * from './faults.ts';
export * from './gfs.ts';
export * from './gfs-worlds.ts';
export * from './job-worlds.ts';
export * from './jobs.ts';
export * from './liberties.ts';
export * from './mapreduce.ts';
export * from './models.ts';
export * from './protocols.ts';
export * from './recovery.ts';
export * from './scripts.ts';
export * from './tablet-clients.ts';
export * from './tablet-worlds.ts';

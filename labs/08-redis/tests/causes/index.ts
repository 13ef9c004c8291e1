/** All findings, for `rules/statements.ts`. */
export * from './commands.ts';
export * from './elections.ts';
export * from './failure-detection.ts';
export * from './migration.ts';
export * from './replication.ts';
export * from './sentinel.ts';
export * from './slots.ts';

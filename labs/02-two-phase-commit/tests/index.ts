/**
 * `#lab/02-two-phase-commit`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write
 * a property in one of these files and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './rules/answers.ts';
export * from './rules/atomic-commit.ts';
export * from './rules/bank.ts';
export * from './rules/costs.ts';
export * from './rules/disks.ts';
export * from './rules/every-rule.ts';
export * from './rules/ledger.ts';
export * from './rules/locks.ts';
export * from './rules/no-failures.ts';
export * from './rules/played.ts';
export * from './rules/played-protocol.ts';
export * from './rules/progress.ts';
export * from './rules/protocols.ts';
export * from './rules/records.ts';
export * from './rules/reports.ts';
export * from './rules/stable-storage.ts';
export * from './rules/stable-value.ts';
export * from './rules/storms.ts';
export * from './rules/waits.ts';
export * from './rules/worlds.ts';
export * from './worlds/domain.ts';

/**
 * `#lab/02-two-phase-commit`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write
 * a property in `rules/` and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './protocol.ts';
export * from './rules/answers.ts';
export * from './rules/atomic-commit.ts';
export * from './rules/bank.ts';
export * from './rules/costs.ts';
export * from './rules/every-rule.ts';
export * from './rules/ledger.ts';
export * from './rules/locks.ts';
export * from './rules/no-failures.ts';
export * from './rules/progress.ts';
export * from './rules/records.ts';
export * from './rules/reports.ts';
export * from './rules/stable-storage.ts';
export * from './rules/stable-value.ts';
export * from './rules/waits.ts';
export * from './worlds/bank.ts';
export * from './worlds/disks.ts';
export * from './worlds/domain.ts';
export * from './worlds/played.ts';
export * from './worlds/played-protocol.ts';
export * from './worlds/script-words.ts';
export * from './worlds/storms.ts';

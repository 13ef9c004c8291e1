/**
 * `#lab/02-two-phase-commit`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write
 * a property in one of these files and give it points in `lab.json`.
 */
export * from '../../messages.ts';
export * from './answers.ts';
export * from './atomic-commit.ts';
export * from './bank.ts';
export * from './costs.ts';
export * from './disks.ts';
export * from './domain.ts';
export * from './every-rule.ts';
export * from './ledger.ts';
export * from './locks.ts';
export * from './no-failures.ts';
export * from './played.ts';
export * from './played-protocol.ts';
export * from './progress.ts';
export * from './protocols.ts';
export * from './records.ts';
export * from './reports.ts';
export * from './stable-storage.ts';
export * from './stable-value.ts';
export * from './storms.ts';
export * from './waits.ts';
export * from './worlds.ts';

/**
 * `#lab/03-gossip`: this lab's rules as code, its messages, and the helpers that its tests share. To add a rule, write
 * a property in `rules/` and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './protocol.ts';
export * from './rules/arrivals.ts';
export * from './rules/certificates.ts';
export * from './rules/convergence.ts';
export { databaseRules, nothingRolledBack, stampsRise } from './rules/database.ts';
export * from './rules/entries.ts';
export * from './rules/exchange-cycles.ts';
export * from './rules/exchange-direction.ts';
export * from './rules/exchanges.ts';
export { nothingInvented } from './rules/origins.ts';
export * from './rules/reports.ts';
export * from './rules/retention.ts';
export * from './rules/rumour-answers.ts';
export * from './rules/rumour-cycles.ts';
export * from './rules/rumour-liveness.ts';
export * from './rules/rumour-metrics.ts';
export * from './rules/stamp-order.ts';
export * from './worlds/domain.ts';
export * from './worlds/epidemic.ts';
export * from './worlds/faults.ts';
export * from './worlds/patience.ts';
export * from './worlds/requests.ts';
export * from './worlds/rounds.ts';
export * from './worlds/script-words.ts';
export * from './worlds/scripted-sites.ts';
export * from './worlds/shared-tests.ts';
export * from './worlds/sites.ts';

/**
 * `#lab/03-gossip`: this lab's rules as code, its messages, and the helpers that its tests share. To add a rule, write
 * a property in one of these files and give it points in `lab.json`.
 */
export * from '../../messages.ts';
export * from './arrivals.ts';
export * from './certificates.ts';
export * from './convergence.ts';
export * from './database.ts';
export * from './domain.ts';
export * from './entries.ts';
export * from './exchange-cycles.ts';
export * from './exchanges.ts';
export { nothingInvented } from './origins.ts';
export * from './patience.ts';
export * from './protocols.ts';
export * from './reports.ts';
export * from './retention.ts';
export * from './rumour-answers.ts';
export * from './rumour-cycles.ts';
export * from './rumour-liveness.ts';
export * from './rumour-metrics.ts';
export * from './scripted-sites.ts';
export * from './shared-tests.ts';
export * from './worlds.ts';

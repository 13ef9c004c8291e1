/**
 * `#lab/03-gossip`: the rules of this lab as code, its messages, and what all of its tests share. A new rule is a property in
 * one of these files, with its points in `lab.json`.
 */
export * from '../messages.ts';
export * from './certificates.ts';
export * from './convergence.ts';
export * from './database.ts';
export * from './domain.ts';
export * from './entries.ts';
export * from './exchanges.ts';
export * from './protocols.ts';
export * from './retention.ts';
export * from './rumour-figures.ts';
export * from './rumour-mongering.ts';
export * from './shared-tests.ts';
export * from './worlds.ts';

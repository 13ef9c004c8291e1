/**
 * `#lab/00-warm-up`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write a
 * property in one of these files and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './rules/asking.ts';
export * from './rules/causes.ts';
export * from './rules/histories.ts';
export * from './rules/protocols.ts';
export * from './rules/questions.ts';
export * from './rules/tickets.ts';
export * from './rules/worlds.ts';
export * from './worlds/domain.ts';

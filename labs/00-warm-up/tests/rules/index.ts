/**
 * `#lab/00-warm-up`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write a
 * property in one of these files and give it points in `lab.json`.
 */
export * from '../../messages.ts';
export * from './asking.ts';
export * from './causes.ts';
export * from './domain.ts';
export * from './histories.ts';
export * from './protocols.ts';
export * from './questions.ts';
export * from './tickets.ts';
export * from './worlds.ts';

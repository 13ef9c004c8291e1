/**
 * `#lab/00-warm-up`: this lab's messages, rules, worlds and script words. To add a rule, write a property in `rules/`,
 * put the functions that explain its violations in `causes/`, and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './protocol.ts';
export * from './rules/asking.ts';
export * from './rules/histories.ts';
export * from './rules/questions.ts';
export * from './rules/tickets.ts';
export * from './worlds/domain.ts';
export * from './worlds/generators.ts';
export * from './worlds/script-words.ts';

/** Lab 08's rules and worlds, imported as `#lab/08-redis`. Start at `rules/statements.ts` and `rules/monitor.ts`. */
export { interoperable } from './liberties.ts';
export * from './protocol.ts';
export { idsOf, judging, rules, withClauses } from './rules/monitor.ts';
export { statement } from './rules/statements.ts';
export { promises } from './worlds/domain.ts';
export * from './worlds/generators.ts';
export { carries, disturbedMove, type Move, operatorAndClients } from './worlds/migration.ts';
export * from './worlds/nodes.ts';
export * from './worlds/recovery.ts';
export * from './worlds/script-words.ts';
export { stormOf } from './worlds/storms.ts';

/** Lab 08's rules and worlds, imported as `#lab/08-redis`. Start reading at `statements.ts` and `monitor.ts`. */
export { interoperable } from './liberties.ts';
export { idsOf, judging, rules } from './monitor.ts';
export { disturbedMove } from './moving-world.ts';
export * from './nodes.ts';
export * from './protocol.ts';
export * from './recovery.ts';
export type { RedisTypes } from './roles.ts';
export { about } from './statements.ts';
export { stormOf } from './storms.ts';
export * from './worlds.ts';

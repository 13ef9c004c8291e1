/** Lab 08's rules and worlds, imported as `#lab/08-redis`. Start reading at `statements.ts` and `monitor.ts`. */
export { interoperable } from './rules/liberties.ts';
export { idsOf, judging, rules } from './rules/monitor.ts';
export { disturbedMove } from './rules/moving-world.ts';
export * from './rules/nodes.ts';
export * from './rules/protocol.ts';
export * from './rules/recovery.ts';
export type { RedisTypes } from './rules/roles.ts';
export { about } from './rules/statements.ts';
export { stormOf } from './rules/storms.ts';
export * from './rules/worlds.ts';

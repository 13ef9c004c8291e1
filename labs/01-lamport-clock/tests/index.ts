/**
 * `#lab/01-lamport-clock`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write a
 * property in one of these files and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './rules/causal-broadcast.ts';
export * from './rules/clock-values.ts';
export * from './rules/event-outputs.ts';
export * from './rules/events.ts';
export * from './rules/grant-order.ts';
export * from './rules/graphs.ts';
export * from './rules/lamport-clock.ts';
export * from './rules/mutex-status.ts';
export * from './rules/mutual-exclusion.ts';
export * from './rules/patience.ts';
export * from './rules/physical-clock.ts';
export * from './rules/protocols.ts';
export * from './rules/rounding.ts';
export * from './rules/scripts.ts';
export * from './rules/vector-clock.ts';
export * from './rules/worlds.ts';
export * from './worlds/domain.ts';

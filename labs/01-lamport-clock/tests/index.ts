/**
 * `#lab/01-lamport-clock`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write a
 * property in `rules/` and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './protocol.ts';
export * from './rules/causal-broadcast.ts';
export * from './rules/clock-values.ts';
export * from './rules/event-outputs.ts';
export * from './rules/events.ts';
export * from './rules/grant-order.ts';
export * from './rules/lamport-clock.ts';
export * from './rules/mutex-status.ts';
export * from './rules/mutual-exclusion.ts';
export * from './rules/physical-clock.ts';
export * from './rules/rounding.ts';
export * from './rules/vector-clock.ts';
export * from './worlds/domain.ts';
export * from './worlds/drifting.ts';
export * from './worlds/graphs.ts';
export * from './worlds/patience.ts';
export * from './worlds/processes.ts';
export * from './worlds/script-words.ts';
export * from './worlds/turns.ts';

/**
 * `#lab/01-lamport-clock`: this lab's rules, its messages and the helpers that its tests share. To add a rule, write a
 * property in one of these files and give it points in `lab.json`.
 */
export * from '../../messages.ts';
export * from './causal-broadcast.ts';
export * from './clock-values.ts';
export * from './domain.ts';
export * from './event-outputs.ts';
export * from './events.ts';
export * from './grant-order.ts';
export * from './graphs.ts';
export * from './lamport-clock.ts';
export * from './mutex-status.ts';
export * from './mutual-exclusion.ts';
export * from './patience.ts';
export * from './physical-clock.ts';
export * from './protocols.ts';
export * from './rounding.ts';
export * from './scripts.ts';
export * from './vector-clock.ts';
export * from './worlds.ts';

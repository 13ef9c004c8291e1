/**
 * Watch: regrades a lab on every save. File changes, keys, progress and results form one stream of events
 * (`events.ts`). A loop (`watch.ts`) takes them one at a time, and a pure function (`next.ts`) decides what to do:
 * `grading.ts` decides what to grade next, and `keys.ts` defines the keys. `screen.ts` and `plain.ts` turn the state
 * (`WatchState`) into lines. This module never prints or writes files; `cli` passes it functions that draw and perform
 * side effects.
 */
export type { SideEffect, View, WatchEvent } from './events.ts';
export { watchTests } from './files.ts';
export { keysIn } from './keys.ts';
export { plainRenderer } from './plain.ts';
export { screen } from './screen.ts';
export { isEarly, reportOf, type WatchState } from './state.ts';
export { type WatchOptions, watchLab } from './watch.ts';

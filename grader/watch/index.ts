/**
 * Watch: grades a lab again at every save. File changes, keys, progress and results form one stream of events (`events.ts`). A
 * loop (`watch.ts`) takes them one by one, and a pure function (`next.ts`) decides what to do: `gradings.ts` says which grading
 * follows which, and `keys.ts` what each key does. `screen.ts` and `plain.ts` turn the state (`WatchState`) into lines. This room
 * never prints or writes: `cli` passes it functions that draw and run errands.
 */
export type { Errand, View, WatchEvent } from './events.ts';
export { keysIn } from './keys.ts';
export { plainTeller } from './plain.ts';
export { screen } from './screen.ts';
export { reportOf, type WatchState } from './state.ts';
export { type WatchOptions, watchLab } from './watch.ts';

/** What the chapter's programs have in common: they store one value. */
import type { NodeId } from '#figure';

/** It is null before the first write. */
export type Value = number | string | null;

export type Read = { type: 'read'; id: string };
export type Write = { type: 'write'; id: string; value: Value };
export type Operation = Read | Write;
export type Done = { type: 'done'; id: string; value: Value };

/** A scenario plays the view service, and hands each new view to a server as a request. */
export type View = { type: 'view'; number: number; members: readonly NodeId[] };

export const read = (nth: number): Read => ({ type: 'read', id: `read ${nth}` });
export const write = (value: Value): Write => ({ type: 'write', id: `write ${value}`, value });
export const view = (number: number, members: readonly NodeId[]): View => ({ type: 'view', number, members });
export const done = ({ id }: Operation, value: Value): Done => ({ type: 'done', id, value });

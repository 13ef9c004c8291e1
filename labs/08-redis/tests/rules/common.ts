/** What the monitors of several roles need. */
import { type NodeId, showName } from '#course';
import type { Position, ServerStatus } from '../../messages.ts';

export const showPosition = ({ replId, offset }: Position): string =>
  `offset ${offset} of ${replId === null ? 'no history' : showName(replId)}`;
export const isAt = (a: Position, b: Position): boolean => a.replId === b.replId && a.offset === b.offset;
export const valueIn = (data: ServerStatus['data'], key: string): string | null =>
  data.find((it) => it[0] === key)?.[1] ?? null;
export const showRole = (master: NodeId | null): string => (master === null ? 'a master' : `a replica of ${master}`);

export const list = (nodes: Iterable<NodeId>): string => [...nodes].join(', ') || 'none';

/** What the monitors of several roles need. */
import { listOf, type NodeId, showName } from '#course';
import type { Position, ServerStatus } from '../../messages.ts';

export const showPosition = ({ replId, offset }: Position): string =>
  `offset ${offset} of ${replId === null ? 'no history' : showName(replId)}`;
export const isAt = (a: Position, b: Position): boolean => a.replId === b.replId && a.offset === b.offset;
export const valueIn = (data: ServerStatus['data'], key: string): string | null =>
  data.find((it) => it[0] === key)?.[1] ?? null;
export const showRole = (master: NodeId | null): string => (master === null ? 'a master' : `a replica of ${master}`);

/** "a, b and c". */
export function list(nodes: Iterable<NodeId>): string {
  return listOf([...nodes]) || 'nobody';
}

/** A node, in a sentence about `self`. */
export const nameOf = (node: NodeId | undefined, self: NodeId): string => (node === self ? 'itself' : `${node}`);

/** Too few nodes, in a sentence about `self`: "nobody", or "only itself and b". */
export const only = (nodes: readonly NodeId[], self: NodeId): string =>
  nodes.length === 0 ? 'nobody' : `only ${list(nodes.map((it) => nameOf(it, self)))}`;

/** Too few votes or reports, in a sentence about `self`: "no vote", or "only its own vote and b's". */
export function onlyFrom(nodes: readonly NodeId[], self: NodeId, what: string): string {
  const others = nodes.filter((it) => it !== self).map((it) => `${it}'s`);
  const [first, ...rest] = nodes.includes(self) ? ['its own', ...others] : others;
  return first === undefined ? `no ${what}` : `only ${list([`${first} ${what}`, ...rest])}`;
}

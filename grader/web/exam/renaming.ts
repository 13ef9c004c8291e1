/** Gives the nodes a student's own names. The game never sees them: they are replaced on the way in and out. */
import type { NodeId } from '#contract';

/** At index 2, what the student sees instead of the 2 in `s2` or `p2`, such as "283". */
export type NodeNumbers = readonly string[];

/** Copies JSON data, with the names replaced in all strings and keys. */
export type Rename = <T>(value: T) => T;

const NAME = /(?<![A-Za-z\d])[A-Za-z]\d+(?![A-Za-z\d])/g;

/**
 * Swaps each node's name with the student's name for it. So one function serves both directions, and a run with the
 * original names, as in the key, wins nobody's exam.
 */
export function renaming(nodes: readonly NodeId[], numbers: NodeNumbers): Rename {
  const swapped = new Map<string, string>();
  for (const node of nodes) {
    const own = node.replace(/\d$/, (digit) => numbers[Number(digit)] ?? digit);
    swapped.set(node, own).set(own, node);
  }
  const rename = (value: unknown): unknown => {
    if (typeof value === 'string') return value.replace(NAME, (name) => swapped.get(name) ?? name);
    if (Array.isArray(value)) return value.map(rename);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, it]) => [rename(key), rename(it)]));
  };
  return rename as Rename; // it keeps the shape
}

/** The numbers in the node names of these moves. */
export const numbersIn = (moves: readonly string[]): Set<string> =>
  new Set(moves.flatMap((move) => move.match(NAME) ?? []).map((name) => name.slice(1)));

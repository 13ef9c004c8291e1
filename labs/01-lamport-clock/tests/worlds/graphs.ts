/** The graphs of part D, which determine who sends its time to whom. */
import type { Draw, NodeId } from '#course';

/** A link on which one process sends its time to another. */
export type Arc = readonly [from: NodeId, to: NodeId];

/** Arcs in one direction only. */
export const ring = (nodes: readonly NodeId[]): Arc[] =>
  nodes.length < 2 ? [] : nodes.map((node, i) => [node, nodes[(i + 1) % nodes.length] ?? node]);

const andBack = ([a, b]: Arc): Arc[] => [
  [a, b],
  [b, a],
];
export const line = (nodes: readonly NodeId[]): Arc[] => ring(nodes).slice(0, -1).flatMap(andBack);
export const star = ([centre = '', ...points]: readonly NodeId[]): Arc[] =>
  points.flatMap((point) => andBack([centre, point]));

/** A random strongly connected graph. The arcs are redrawn until every process can reach every other. */
export function randomGraph(draw: Draw, nodes: readonly NodeId[]): Arc[] {
  const all = nodes.flatMap((from) => nodes.map((to): Arc => [from, to]));
  for (let attempt = 0; ; attempt++) {
    const arcs = all.filter(([from, to], i) => from !== to && draw.chance('arc', attempt, i) < 0.4);
    if (Number.isFinite(diameter(nodes, arcs))) return arcs;
  }
}

/** The longest of the shortest paths; infinite when some process cannot be reached from another. */
export function diameter(nodes: readonly NodeId[], arcs: readonly Arc[]): number {
  const hopsFrom = (start: NodeId): number => {
    const reached = new Set([start]);
    for (let hops = 0; ; hops++) {
      if (reached.size === nodes.length) return hops;
      const next = arcs.filter(([from, to]) => reached.has(from) && !reached.has(to));
      if (next.length === 0) return Number.POSITIVE_INFINITY;
      for (const [, to] of next) reached.add(to);
    }
  };
  return Math.max(...nodes.map(hopsFrom));
}

/** The same, computed from each process's options. A shrunk run may lack some of the neighbours that they name. */
export function diameterOf(options: { readonly [node: NodeId]: { readonly neighbours: readonly NodeId[] } }): number {
  const nodes = Object.keys(options);
  const arcs = nodes.flatMap((from) =>
    (options[from]?.neighbours ?? []).filter((to) => nodes.includes(to)).map((to): Arc => [from, to]),
  );
  return diameter(nodes, arcs);
}

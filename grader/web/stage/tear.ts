/** Shows which links are cut: as a tear between neighbours, and in words, because a tear cannot show every cut. */
import type { NodeId } from '#contract';
import { centreOf, clip, type Point, pointAlong, type Rect, type Segment, type Size } from './geometry.ts';
import type { Scene } from './scene.ts';

type Cuts = Scene['cuts'];

export const isCut = (cuts: Cuts, from: NodeId, to: NodeId): boolean => cuts.some(([a, b]) => a === from && b === to);

/**
 * Each point of the stage belongs to the nearest node (a Voronoi diagram). The tear consists of the borders between
 * nodes whose link is cut in both directions, so it bends round a node that is isolated.
 */
export function tearOf(cards: ReadonlyMap<NodeId, Rect>, cuts: Cuts, box: Size): Segment[] {
  const all = [...cards.values()];
  // Nodes are wider than they are high, so distances count as if the stage were squeezed to make them square.
  const squeeze = all.reduce((sum, it) => sum + it.height, 0) / all.reduce((sum, it) => sum + it.width, 0);
  const sites = [...cards].map(([id, card]) => ({ id, x: squeeze * centreOf(card).x, y: centreOf(card).y }));
  const squeezed = { x: 0, y: 0, width: squeeze * box.width, height: box.height };
  return sites.flatMap((one, place) =>
    sites.slice(0, place).flatMap((other): Segment[] => {
      if (!isCut(cuts, one.id, other.id) || !isCut(cuts, other.id, one.id)) return [];
      const rest = sites.filter((it) => it !== one && it !== other);
      const border = borderOf(one, other, rest, squeezed);
      const stretched = ({ x, y }: Point) => ({ x: x / squeeze, y });
      return border === undefined ? [] : [[stretched(border[0]), stretched(border[1])]];
    }),
  );
}

/** The points in the box that are equally far from `one` and `other`, and no nearer to any of the rest. */
function borderOf(one: Point, other: Point, rest: readonly Point[], box: Rect): Segment | undefined {
  const middle = pointAlong([one, other], 0.5);
  const reach = box.width + box.height;
  const at = (far: number) => ({ x: middle.x + far * (other.y - one.y), y: middle.y - far * (other.x - one.x) });
  const bisector = [at(-reach), at(reach)] as const;
  let { enters = 1, leaves = 0 } = clip(bisector, box) ?? {};
  const squaredDistance = (a: Point, b: Point) => (a.x - b.x) ** 2 + (a.y - b.y) ** 2;
  for (const third of rest) {
    // Positive where the third node is nearer. It changes linearly along the bisector.
    const leadAt = (point: Point) => squaredDistance(point, one) - squaredDistance(point, third);
    const atStart = leadAt(bisector[0]);
    const atEnd = leadAt(bisector[1]);
    if (atStart > 0 && atEnd > 0) return undefined;
    if (atStart > 0) enters = Math.max(enters, atStart / (atStart - atEnd));
    if (atEnd > 0) leaves = Math.min(leaves, atStart / (atStart - atEnd));
  }
  return enters < leaves ? [pointAlong(bisector, enters), pointAlong(bisector, leaves)] : undefined;
}

/** Node → "cut off from s2, s3". A link that is cut in both directions is named at the end that has more cuts. */
export function cutWords(ids: readonly NodeId[], cuts: Cuts): Map<NodeId, string> {
  const cutCount = (id: NodeId) => cuts.filter((link) => link.includes(id)).length;
  const isNamedAt = (node: NodeId, other: NodeId) => {
    const lead = cutCount(node) - cutCount(other);
    return lead === 0 ? ids.indexOf(node) < ids.indexOf(other) : lead > 0;
  };
  const words = new Map<NodeId, string>();
  for (const node of ids) {
    const unreachable = ids.filter((other) => isCut(cuts, node, other));
    const oneWay = unreachable.filter((other) => !isCut(cuts, other, node));
    const bothWays = unreachable.filter((other) => isCut(cuts, other, node));
    const named = bothWays.filter((other) => isNamedAt(node, other));
    const clauses = [
      ...(named.length > 0 ? [`cut off from ${named.join(', ')}`] : []),
      ...(oneWay.length > 0 ? [`cannot reach ${oneWay.join(', ')}`] : []),
    ];
    if (bothWays.length > 1 && bothWays.length === ids.length - 1) words.set(node, 'isolated');
    else if (clauses.length > 0) words.set(node, clauses.join('; '));
  }
  return words;
}

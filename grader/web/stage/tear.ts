/** Shows which links are cut: as one tear across the stage if there is such a line, and otherwise in words. */
import type { NodeId } from '#contract';
import { clip, cornersOf, type Point, pointAlong, type Rect, type Segment, type Size } from './geometry.ts';
import type { Scene } from './scene.ts';

type Cuts = Scene['cuts'];

const DIRECTIONS = 48;
/** The room that a tear needs between the two sides. */
const TEAR_WIDTH = 16;

export const isCut = (cuts: Cuts, from: NodeId, to: NodeId): boolean => cuts.some(([a, b]) => a === from && b === to);

/** The smaller side comes first. Undefined unless exactly the links between two sides are cut, in both directions. */
function sidesOf(ids: readonly NodeId[], cuts: Cuts): readonly [NodeId[], NodeId[]] | undefined {
  const [first] = ids;
  const far = ids.filter((id) => first !== undefined && isCut(cuts, first, id));
  const near = ids.filter((id) => !far.includes(id));
  const isExact = ids.every((a) => ids.every((b) => isCut(cuts, a, b) === (far.includes(a) !== far.includes(b))));
  if (far.length === 0 || !isExact) return undefined;
  return far.length < near.length ? [far, near] : [near, far];
}

/** The straight line through the widest gap between the sides of a partition, from edge to edge of the stage. */
export function tearOf(nodes: ReadonlyMap<NodeId, Rect>, cuts: Cuts, box: Size): Segment | undefined {
  const sides = sidesOf([...nodes.keys()], cuts);
  if (sides === undefined) return undefined;
  const cornersIn = (side: readonly NodeId[]) =>
    [...nodes].flatMap(([id, it]) => (side.includes(id) ? cornersOf(it) : []));
  let best: { normal: Point; distance: number; gap: number } | undefined;
  for (let turn = 0; turn < DIRECTIONS; turn++) {
    const angle = (2 * Math.PI * turn) / DIRECTIONS;
    const normal = { x: Math.cos(angle), y: Math.sin(angle) };
    const distanceOf = ({ x, y }: Point) => x * normal.x + y * normal.y;
    const end = Math.max(...cornersIn(sides[0]).map(distanceOf));
    const start = Math.min(...cornersIn(sides[1]).map(distanceOf));
    if (start - end > (best?.gap ?? TEAR_WIDTH)) best = { normal, distance: (start + end) / 2, gap: start - end };
  }
  if (best === undefined) return undefined;

  const { normal, distance } = best;
  const far = box.width + box.height;
  const at = (along: number) => ({
    x: distance * normal.x - along * normal.y,
    y: distance * normal.y + along * normal.x,
  });
  const line = [at(-far), at(far)] as const;
  const inside = clip(line, { x: 0, y: 0, width: box.width, height: box.height });
  return inside && [pointAlong(line, inside.enters), pointAlong(line, inside.leaves)];
}

/** Node → "cut off from s2, s3". Each cut is named at one of its ends, and a partition on its smaller side. */
export function cutWords(ids: readonly NodeId[], cuts: Cuts): Map<NodeId, string> {
  const sides = sidesOf(ids, cuts);
  const cutCount = (id: NodeId) => cuts.filter((link) => link.includes(id)).length;
  const isNamedAt = (node: NodeId, other: NodeId) => {
    if (sides !== undefined) return sides[0].includes(node);
    const lead = cutCount(node) - cutCount(other);
    return lead === 0 ? ids.indexOf(node) < ids.indexOf(other) : lead > 0;
  };
  const words = new Map<NodeId, string>();
  for (const node of ids) {
    const unreachable = ids.filter((other) => isCut(cuts, node, other));
    const oneWay = unreachable.filter((other) => !isCut(cuts, other, node));
    const bothWays = unreachable.filter((other) => isCut(cuts, other, node) && isNamedAt(node, other));
    const others = bothWays.length > 2 && bothWays.length === ids.length - 1 ? 'all others' : bothWays.join(', ');
    const clauses = [
      ...(bothWays.length > 0 ? [`cut off from ${others}`] : []),
      ...(oneWay.length > 0 ? [`cannot reach ${oneWay.join(', ')}`] : []),
    ];
    if (clauses.length > 0) words.set(node, clauses.join('; '));
  }
  return words;
}

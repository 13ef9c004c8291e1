/** Points, rectangles and segments, in pixels from the top left corner of the stage. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

export type Rect = Point & Size;
export type Segment = readonly [from: Point, to: Point];

export const clamp = (value: number, least: number, most: number): number => Math.max(least, Math.min(most, value));

export const centreOf = ({ x, y, width, height }: Rect): Point => ({ x: x + width / 2, y: y + height / 2 });

export const lengthOf = ([from, to]: Segment): number => Math.sqrt((to.x - from.x) ** 2 + (to.y - from.y) ** 2);

/** `share`: from 0 at its start to 1 at its end. */
export const pointAlong = ([from, to]: Segment, share: number): Point => ({
  x: from.x + share * (to.x - from.x),
  y: from.y + share * (to.y - from.y),
});

/** Whether they overlap, or have less than `gap` between them. */
export const collide = (a: Rect, b: Rect, gap = 0): boolean =>
  a.x < b.x + b.width + gap && b.x < a.x + a.width + gap && a.y < b.y + b.height + gap && b.y < a.y + a.height + gap;

/** The shortest distance between them. */
export function gapBetween(a: Rect, b: Rect): number {
  const across = Math.max(0, a.x - b.x - b.width, b.x - a.x - a.width);
  const down = Math.max(0, a.y - b.y - b.height, b.y - a.y - a.height);
  return Math.sqrt(across * across + down * down);
}

export const isInside = ({ x, y, width, height }: Rect, box: Size): boolean =>
  x >= 0 && y >= 0 && x + width <= box.width && y + height <= box.height;

export const grown = ({ x, y, width, height }: Rect, by: number): Rect => ({
  x: x - by,
  y: y - by,
  width: width + 2 * by,
  height: height + 2 * by,
});

/** The distance from the line: positive on its left, and negative on its right. */
export function sideOf({ x, y }: Point, line: Segment): number {
  const [from, to] = line;
  return ((x - from.x) * (to.y - from.y) - (y - from.y) * (to.x - from.x)) / Math.max(1, lengthOf(line));
}

/** The share of the first segment at which it crosses the second. Undefined if it does not. */
export function crossing(one: Segment, other: Segment): number | undefined {
  const atStart = sideOf(one[0], other);
  const atEnd = sideOf(one[1], other);
  const crosses = atStart * atEnd < 0 && sideOf(other[0], one) * sideOf(other[1], one) <= 0;
  return crosses ? atStart / (atStart - atEnd) : undefined;
}

/** The shares of the segment at which it enters and leaves the rectangle (Liang–Barsky). Undefined if it misses. */
export function clip(
  [from, to]: Segment,
  rect: Rect,
): { readonly enters: number; readonly leaves: number } | undefined {
  const sharesBetween = (start: number, end: number, low: number, high: number): [number, number] => {
    if (start === end) return start < low || start > high ? [1, 0] : [0, 1];
    const atLow = (low - start) / (end - start);
    const atHigh = (high - start) / (end - start);
    return atLow < atHigh ? [atLow, atHigh] : [atHigh, atLow];
  };
  const across = sharesBetween(from.x, to.x, rect.x, rect.x + rect.width);
  const down = sharesBetween(from.y, to.y, rect.y, rect.y + rect.height);
  const enters = Math.max(0, across[0], down[0]);
  const leaves = Math.min(1, across[1], down[1]);
  return enters < leaves ? { enters, leaves } : undefined;
}

/** An arrow ends at least this far from a corner, which is rounded. */
const CORNER = 24;

/** From the edge of one rectangle to the edge of the other. It is horizontal or vertical if it can be. */
export function segmentBetween(from: Rect, to: Rect): Segment {
  const start = centreOf(from);
  const end = {
    x: clamp(start.x, to.x + CORNER, to.x + to.width - CORNER),
    y: clamp(start.y, to.y + CORNER, to.y + to.height - CORNER),
  };
  const whole = [start, end] as const;
  return [pointAlong(whole, clip(whole, from)?.leaves ?? 0), pointAlong(whole, clip(whole, to)?.enters ?? 1)];
}

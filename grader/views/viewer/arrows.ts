/** Draws the arrow of a message, and places its label clear of other labels. Lengths are in pixels. */
import { type Shape, shape } from '../picture/markup.ts';

export type Point = readonly [x: number, y: number];

export interface Arrow {
  readonly from: Point;
  readonly to: Point;
  /** The number of lifelines between its ends. */
  readonly crosses: number;
  /** The arrow stops this far short of `to`, where the event's symbol is drawn. */
  readonly clearance: number;
  readonly isLost: boolean;
  readonly label: string;
  /** The width of the label. */
  readonly room: number;
}

export const path = (kind: string, d: string): Shape => shape('path', { class: kind, d });

const rounded = (value: number, by = 10): number => Math.round(value * by) / by;
const coordinates = ([x, y]: Point): string => `${rounded(x)} ${rounded(y)}`;
const distance = (a: Point, b: Point): number =>
  Math.sqrt((a[0] - b[0]) * (a[0] - b[0]) + (a[1] - b[1]) * (a[1] - b[1]));

/** `taken` contains points along the labels drawn so far. This label's points are added to it. */
export function arrowOf({ from, to, crosses, clearance, isLost, label, room }: Arrow, taken: Point[]): Shape[] {
  const [x1, y1] = from;
  const [x2, y2] = to;
  if (x1 === x2) return [path('message', `M${x1} ${y1}C${x1 + 24} ${y1} ${x2 + 24} ${y2} ${x2 + 5} ${y2}`)];
  // An arrow that crosses lifelines sags a little. If they were straight, the arrows of a broadcast would look like one
  // forwarded message.
  const control: Point = [(x1 + x2) / 2, (y1 + y2) / 2 + Math.min(crosses * 14, (y2 - y1) / 3)];
  const length = distance(from, to);
  const onCurve = (along: number): Point => {
    const t = along / length;
    const u = 1 - along / length;
    return [u * u * x1 + 2 * t * u * control[0] + t * t * x2, u * u * y1 + 2 * t * u * control[1] + t * t * y2];
  };
  /** The direction of the curve at that point, from left to right. */
  const slope = (along: number): Point => {
    const a = onCurve(along - 1);
    const b = onCurve(along + 1);
    const size = distance(a, b) * Math.sign(x2 - x1);
    return [(b[0] - a[0]) / size, (b[1] - a[1]) / size];
  };
  const above = (along: number, by: number): Point => {
    const [x, y] = onCurve(along);
    const [cos, sin] = slope(along);
    return [x + sin * by, y - cos * by];
  };
  const end = length - clearance;
  const line = path(
    isLost ? 'message lost' : 'message',
    `M${coordinates(from)}Q${coordinates(control)} ${coordinates(onCurve(end - 2))}`,
  );
  const head = path(
    'head',
    `M${coordinates(onCurve(end))}L${coordinates(above(end - 9, 3.5))}L${coordinates(above(end - 9, -3.5))}z`,
  );
  const arrow = isLost ? [line] : [line, head];
  if (label === '' || room > end - 4) return arrow;

  // The best spot is near the receiver, where the arrows of a broadcast have diverged. A label that does not fit is
  // omitted, since the row names the message too.
  const pointsAt = (centre: number) => [-4, -3, -2, -1, 0, 1, 2, 3, 4].map((i) => above(centre + (room * i) / 9, 8));
  const isFree = (point: Point) => taken.every((other) => distance(point, other) > 11);
  const centre = [Math.max(end / 2, end - room / 2 - 14), 0.6 * end, end / 2, 0.35 * end]
    .filter((it) => it >= room / 2 && it <= end - room / 2)
    .find((it) => pointsAt(it).every(isFree));
  if (centre === undefined) return arrow;
  taken.push(...pointsAt(centre));
  taken.splice(0, taken.length - TAKEN_MAX);
  const [cos = 1, sin = 0] = slope(centre).map((it) => rounded(it, 1000));
  const transform = `matrix(${cos} ${sin} ${-sin} ${cos} ${coordinates(above(centre, 4))})`;
  return [...arrow, shape('text', { class: 'label', transform }, [label])];
}

/** Enough points for about ten labels. Earlier labels are too far away to collide. */
const TAKEN_MAX = 90;

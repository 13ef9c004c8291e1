/** Draws one row of lifelines, arrows and symbols into cells that are one terminal column wide. */
import type { NodeId } from '#contract';
import type { Send } from '../../engine/trace/events.ts';
import { shorten } from '../../engine/trace/text.ts';

/** The meaning of a point on a lifeline. */
export type Sign =
  | 'deliver'
  | 'request'
  | 'timer'
  | 'start'
  | 'restart'
  | 'output'
  | 'crash'
  | 'pause'
  | 'resume'
  | 'observe'
  | 'clock'
  | 'disk'
  | 'lost';

export type Stroke =
  | { readonly kind: 'point'; readonly node: NodeId; readonly sign: Sign; readonly label: string }
  /** A message that arrives, or stops on the way (`cut`) or at a node that is down (`down`). */
  | {
      readonly kind: 'arrow';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly label: string;
      readonly end: 'arrives' | 'cut' | 'down';
    }
  /** A message that leaves its sender. */
  | {
      readonly kind: 'stub';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly label: string;
      readonly fate: Send['fate'];
    }
  /** A line across all nodes. */
  | { readonly kind: 'divider' };

export type Life = 'up' | 'down' | 'paused';

export interface Pen {
  readonly life: { readonly [K in Life]: string };
  readonly sign: { readonly [K in Sign]: string };
  readonly line: string;
  readonly cross: string;
  /** Where a line leaves a lifeline: to the right, to the left. */
  readonly leave: { readonly right: string; readonly left: string };
  /** A message in flight. */
  readonly stub: { readonly right: string; readonly left: string };
  readonly head: { readonly right: string; readonly left: string };
  readonly lost: string;
  readonly held: string;
  readonly wall: string;
  readonly divider: { readonly line: string; readonly cross: string };
  readonly ellipsis: string;
  readonly marks: readonly string[];
}

export const unicodePen: Pen = {
  life: { up: '│', down: ' ', paused: '┊' },
  sign: {
    deliver: '●',
    request: '◆',
    timer: '◷',
    start: '○',
    restart: '↻',
    output: '★',
    crash: '✖',
    pause: '‖',
    resume: '○',
    observe: '◇',
    clock: '◔',
    disk: '▣',
    lost: '✗',
  },
  line: '─',
  cross: '┼',
  leave: { right: '├', left: '┤' },
  stub: { right: '╴', left: '╶' },
  head: { right: '►', left: '◄' },
  lost: '✗',
  held: '■',
  wall: '╎',
  divider: { line: '═', cross: '╪' },
  ellipsis: '…',
  marks: ['①', '②'],
};

export const asciiPen: Pen = {
  life: { up: '|', down: ' ', paused: ':' },
  sign: {
    deliver: '*',
    request: '?',
    timer: 't',
    start: 'o',
    restart: '^',
    output: '!',
    crash: 'X',
    pause: '=',
    resume: 'o',
    observe: 's',
    clock: 'c',
    disk: 'd',
    lost: 'x',
  },
  line: '-',
  cross: '+',
  leave: { right: '|', left: '|' },
  stub: { right: '-', left: '-' },
  head: { right: '>', left: '<' },
  lost: 'x',
  held: '#',
  wall: '/',
  divider: { line: '=', cross: '=' },
  ellipsis: '...',
  marks: ['(1)', '(2)'],
};

export interface Scene {
  readonly columns: number;
  /** The distance between lifelines, in terminal columns. */
  readonly gap: number;
  /** `undefined`: this node has no lifeline. */
  readonly columnOf: (node: NodeId) => number | undefined;
  readonly lives: readonly Life[];
  /** `walls[i]`: a partition between the columns i and i + 1. */
  readonly walls: readonly boolean[];
}

export function drawRow(strokes: readonly Stroke[], scene: Scene, pen: Pen): string {
  const canvas = new Canvas(scene, pen);
  for (const stroke of strokes) if (stroke.kind === 'divider') canvas.divider();
  for (const stroke of strokes) if (stroke.kind === 'arrow') canvas.arrow(stroke);
  canvas.stubs(strokes.filter((stroke) => stroke.kind === 'stub'));
  for (const stroke of strokes) if (stroke.kind === 'point') canvas.point(stroke);
  return canvas.text();
}

class Canvas {
  private readonly cells: string[];
  private readonly scene: Scene;
  private readonly pen: Pen;

  constructor(scene: Scene, pen: Pen) {
    this.scene = scene;
    this.pen = pen;
    this.cells = new Array<string>((scene.columns - 1) * scene.gap + 1).fill(' ');
    for (const [column, life] of scene.lives.entries()) this.cells[column * scene.gap] = pen.life[life];
    for (const [column, wall] of scene.walls.entries()) if (wall) this.cells[this.wallAt(column)] = pen.wall;
  }

  text(): string {
    return this.cells.join('');
  }

  divider(): void {
    const { line, cross } = this.pen.divider;
    for (let x = 0; x < this.cells.length; x++) this.cells[x] = this.isLifeline(x) ? cross : line;
  }

  arrow(stroke: Extract<Stroke, { readonly kind: 'arrow' }>): void {
    const to = this.x(stroke.to);
    const from = this.x(stroke.from) ?? to;
    if (from === undefined || to === undefined) return;
    if (from !== to) {
      const stop = stroke.end === 'cut' ? this.cutAt(from, to) : to;
      this.line(from, stop, stroke.label);
      if (stroke.end === 'cut') this.cells[stop] = this.pen.lost;
      else this.cells[to - Math.sign(to - from)] = this.pen.head[to > from ? 'right' : 'left'];
    }
    if (stroke.end !== 'cut' || from === to)
      this.cells[to] = stroke.end === 'arrives' ? this.pen.sign.deliver : this.pen.lost;
  }

  /** They all leave the same node. On each side, a message that meets a fault is drawn in preference to the others. */
  stubs(strokes: readonly Extract<Stroke, { readonly kind: 'stub' }>[]): void {
    const from = strokes[0] && this.x(strokes[0].from);
    if (from === undefined) return;
    const atLine = this.cells[from];
    const sides: number[] = [];
    for (const side of [-1, 1]) {
      const towards = strokes.filter(({ to }) => Math.sign((this.x(to) ?? from) - from) === side);
      const stroke = towards.find(({ fate }) => fate !== 'sent') ?? towards[0];
      if (stroke === undefined) continue;
      this.stub(from, this.x(stroke.to) ?? from, stroke);
      sides.push(side);
    }
    // The receivers have no lifelines, but the row must still show who sends.
    if (strokes.every(({ to }) => this.x(to) === undefined) && this.cells.length > 1) {
      const side = from === 0 ? 1 : -1;
      if (this.cells[from + side] === ' ') this.cells[from + side] = this.pen.stub[side === 1 ? 'right' : 'left'];
      sides.push(side);
    }
    const leaves = sides.length === 2 ? this.pen.cross : this.pen.leave[sides[0] === 1 ? 'right' : 'left'];
    if (sides.length > 0 && atLine === this.pen.life.up) this.cells[from] = leaves;
    else if (atLine !== undefined) this.cells[from] = atLine;
  }

  /** Draws a tick for a message in flight, and otherwise a line as far as the message got. */
  private stub(from: number, to: number, { fate, label }: Extract<Stroke, { readonly kind: 'stub' }>): void {
    const side = Math.sign(to - from);
    if (fate === 'sent') {
      if (this.cells[from + side] === ' ') this.cells[from + side] = this.pen.stub[side === 1 ? 'right' : 'left'];
      return;
    }
    const stop = fate === 'cut' ? this.cutAt(from, to) : this.dropAt(from, to, label);
    this.line(from, stop, label);
    this.cells[stop] = fate === 'held' ? this.pen.held : this.pen.lost;
  }

  point({ node, sign, label }: Extract<Stroke, { readonly kind: 'point' }>): void {
    const x = this.x(node);
    if (x === undefined) return;
    this.cells[x] = this.pen.sign[sign];
    const room = this.scene.gap - 3;
    const fitted = this.fitting(label, room);
    // The text starts to the right of the last lifeline, so that lifeline's labels go on the left.
    const last = x === this.cells.length - 1;
    if (fitted !== '' && (!last || x > 0)) this.write(last ? x - 1 - fitted.length : x + 2, fitted);
  }

  /** Draws a line across any lifelines in its way, with the label in the first segment. */
  private line(from: number, to: number, label: string): void {
    const side = Math.sign(to - from);
    for (let x = from + side; x !== to; x += side) this.cells[x] = this.isLifeline(x) ? this.pen.cross : this.pen.line;
    if (this.cells[from] !== ' ') this.cells[from] = this.pen.leave[side === 1 ? 'right' : 'left'];
    else this.cells[from] = this.pen.line;
    const stretch = Math.min(Math.abs(to - from), this.scene.gap) - 1;
    const ends = Math.abs(to - from) <= this.scene.gap ? 1 : 0;
    const fitted = this.fitting(label, stretch - 1 - ends);
    if (fitted === '') return;
    const spaced = fitted.length + 4 <= stretch - ends ? ` ${fitted} ` : fitted;
    const lead = Math.max(1, Math.floor((stretch - ends - spaced.length) / 2));
    this.write(side === 1 ? from + 1 + lead : from - lead - spaced.length, spaced);
  }

  /** Where a message stops when its link is cut: at the first wall on its way, or else half-way before its receiver. */
  private cutAt(from: number, to: number): number {
    const side = Math.sign(to - from);
    for (let x = from + side; x !== to; x += side) {
      const column = Math.floor(x / this.scene.gap);
      if (this.scene.walls[column] === true && x === this.wallAt(column)) return x;
    }
    return to - side * Math.max(1, Math.ceil(this.scene.gap / 2));
  }

  /** Half-way before the receiver, or nearer to it where the label needs the room. */
  private dropAt(from: number, to: number, label: string): number {
    const half = Math.max(1, Math.ceil(this.scene.gap / 2));
    const neighbour = Math.abs(to - from) === this.scene.gap;
    const left = neighbour ? Math.max(2, Math.min(half, this.scene.gap - label.length - 4)) : half;
    return to - Math.sign(to - from) * left;
  }

  private fitting(label: string, room: number): string {
    if (label.length <= room) return label;
    // A few letters would only be noise, and the text next to the drawing has the full name.
    return room < 6 + this.pen.ellipsis.length ? '' : shorten(label, room, this.pen.ellipsis);
  }

  private write(x: number, text: string): void {
    for (let i = 0; i < text.length; i++) this.cells[x + i] = text.charAt(i);
  }

  private x(node: NodeId): number | undefined {
    const column = this.scene.columnOf(node);
    return column === undefined ? undefined : column * this.scene.gap;
  }

  private wallAt(column: number): number {
    return column * this.scene.gap + Math.max(1, Math.floor(this.scene.gap / 2));
  }

  private isLifeline(x: number): boolean {
    return x % this.scene.gap === 0 && this.scene.lives[x / this.scene.gap] !== 'down';
  }
}

/** Draws a space-time diagram in a page: as wide as there is room for, and only where the reader is looking. */

import { type Layout, layoutOf, rowAt, yOf } from '../../views/viewer/layout.ts';
import { type Relation, relationsTo, type SpaceTime } from '../../views/viewer/rows.ts';
import { laneNameShapes, rowShapes } from '../../views/viewer/svg.ts';
import { svgElement } from './markup.browser.ts';

/** If a run has more rows than this, only those near the viewport are drawn. */
const WHOLE_MAX = 200;
/** They are drawn in blocks of this many. */
const BLOCK = 16;

export class DiagramView {
  readonly run: SpaceTime;
  readonly svg: SVGSVGElement;
  private layout: Layout;
  private room: number;
  private relations: readonly Relation[] | undefined;
  /** The range of rows that is drawn; '' if the drawing is out of date. */
  private drawn = '';

  /** Takes over the size and the children of `svg`. `room`: see `fit`. */
  constructor(run: SpaceTime, svg: SVGSVGElement, room: number) {
    this.run = run;
    this.svg = svg;
    this.room = room;
    this.layout = layoutOf(run, room);
    resize(svg, this.layout.width, this.layout.height);
  }

  /** `room`: the diagram's maximum width, in pixels. */
  fit(room: number): void {
    if (room !== this.room) {
      this.room = room;
      this.layout = layoutOf(this.run, room);
      resize(this.svg, this.layout.width, this.layout.height);
      this.drawn = '';
    }
    this.draw();
  }

  /** Highlights a row, and colours the others by their causal relation to it. */
  choose(row: number): void {
    this.relations = relationsTo(this.run.rows, row);
    this.drawn = '';
    this.draw();
  }

  /** Call this after scrolling. It does nothing if the visible rows are drawn already. */
  draw(): void {
    const { run, layout } = this;
    const isLong = run.rows.length > WHOLE_MAX;
    const from = isLong ? Math.max(0, (Math.floor(this.rowAt(0) / BLOCK) - 1) * BLOCK) : 0;
    const to = isLong ? (Math.ceil(this.rowAt(innerHeight) / BLOCK) + 1) * BLOCK : run.rows.length;
    if (this.drawn === `${from} ${to}`) return;
    this.drawn = `${from} ${to}`;
    const shapes = [...laneNameShapes(run, layout), ...rowShapes(run, layout, from, to, this.relations)];
    this.svg.replaceChildren(...shapes.map(svgElement));
  }

  /** Draws only the names of the nodes, for a heading that stays in place while the rows scroll. */
  drawNames(heading: SVGSVGElement): void {
    resize(heading, this.layout.width, yOf(this.layout, -0.5));
    heading.replaceChildren(...laneNameShapes(this.run, this.layout).map(svgElement));
  }

  /** The row at this y coordinate of the viewport. */
  rowAt(y: number): number {
    const { top, height } = this.svg.getBoundingClientRect();
    return height === 0 ? 0 : rowAt(this.layout, ((y - top) * this.layout.height) / height);
  }

  /** The y coordinate of the viewport at which a row starts. */
  topOf(row: number): number {
    const { top, height } = this.svg.getBoundingClientRect();
    return top + (yOf(this.layout, row - 0.5) * height) / this.layout.height;
  }
}

function resize(svg: SVGSVGElement, width: number, height: number): void {
  svg.setAttribute('width', String(width));
  svg.setAttribute('height', String(height));
  svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
}

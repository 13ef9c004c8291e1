/**
 * The lifelines of a diagram: which nodes have one, how wide everything is, and who is up, paused or cut off in each
 * row.
 */
import type { NodeId } from '#contract';
import { name } from '../../engine/trace/describe.ts';
import { eventOf, type Ref, type TraceEvent } from '../../engine/trace/events.ts';
import { typeOf } from '../../engine/trace/short.ts';
import { mentions, widthOf } from '../../engine/trace/text.ts';
import type { Life, Pen, Scene } from './canvas.ts';
import { type DiagramItem, eachEvent, isQuietStart } from './excerpt.ts';

/** The narrowest gap between two lifelines, in columns: a narrower one has no room for the head of an arrow. */
const gapMin = 3;
const gapMax = 18;
/** The lifelines move apart, to make room for labels on the arrows, only if the text keeps this many columns. */
const textEnough = 72;
/** Up to this many lifelines cost so little that a node gets one even if it is only the sender of a drawn message. */
const fewColumns = 4;

/** Widths are in terminal columns. */
export interface Layout {
  /** The nodes with a lifeline of their own. */
  readonly columns: readonly NodeId[];
  /** Whether the other nodes share one more lifeline, to the right. */
  readonly others: boolean;
  readonly columnOf: (node: NodeId) => number | undefined;
  /** From one lifeline to the next. */
  readonly gap: number;
  readonly markWidth: number;
  readonly numberWidth: number;
  /** 0 if there are no times. */
  readonly timeWidth: number;
  /** For the times, which are in ms. */
  readonly decimals: number;
  readonly textWidth: number;
}

/** As in `DiagramOptions`. */
interface LayoutOptions {
  readonly facts: readonly Ref[];
  readonly width: number;
  readonly verbose: boolean;
  readonly isUntimed: boolean;
  readonly because: string;
}

export function lifelineLayout(
  items: readonly DiagramItem[],
  nodes: readonly NodeId[],
  { facts, width, verbose, isUntimed, because }: LayoutOptions,
  pen: Pen,
): Layout {
  let last = 0;
  let labels = 0;
  let n = 1;
  const drawn = items.filter((item) => item.kind !== 'hidden');
  for (const event of drawn) {
    last = Math.max(last, event.at);
    n = Math.max(n, event.n);
    labels = Math.max(labels, labelWidth(event));
  }
  const markWidth = facts.length === 0 ? 0 : widthOf(pen.marks[0] ?? '') + 1;
  const numberWidth = String(n).length;
  const decimals = verbose ? 3 : decimalsOf(drawn.map(({ at }) => at));
  const timeWidth = isUntimed ? 0 : Math.max(timeText(last, decimals).length, 2);
  const free = width - markWidth - numberWidth - timeWidth - 5;
  const textMin = Math.max(12, Math.floor(width * 0.5));
  // A few lifelines with legible names are better than many with illegible ones.
  const nameGap = Math.max(gapMin, ...nodes.slice(0, -1).map((node) => Math.min(widthOf(name(node)), 8) + 1));
  const columnsMax = Math.max(2, Math.floor((free - 1 - textMin) / nameGap) + 1);
  const columns = nodesWithLifelines(items, nodes, facts, because, columnsMax);
  const others = columns.length < involvedNodes(items, nodes, facts).length;
  const spread = columns.length + (others ? 1 : 0) - 1;
  const gapLeaving = (text: number) => Math.floor((free - 1 - text) / Math.max(1, spread));
  // The last name has the text's space to itself.
  const names = Math.max(0, ...columns.slice(0, spread).map((node) => widthOf(name(node))));
  const forNames = Math.min(names + 1, gapLeaving(textMin));
  const forLabels = Math.min(labels + 4, gapLeaving(textEnough));
  const gap = Math.min(gapMax, Math.max(gapMin, forNames, forLabels));
  const index = new Map(columns.map((node, i) => [node, i]));
  const columnOf = (node: NodeId) => index.get(node) ?? (others ? columns.length : undefined);
  return {
    columns,
    columnOf,
    others,
    gap,
    markWidth,
    numberWidth,
    timeWidth,
    decimals,
    textWidth: Math.max(8, free - spread * gap - 1),
  };
}

/** `at` is in µs, and the result in ms. */
export const timeText = (at: number, decimals: number): string => (at / 1000).toFixed(decimals);

/** Enough for three digits of the time from the first event to the last, but none that is 0 in every row. */
function decimalsOf(times: readonly number[]): number {
  const span = (times.at(-1) ?? 0) - (times[0] ?? 0);
  let decimals = [1000, 10_000, 100_000].filter((limit) => span < limit).length;
  while (decimals > 0 && times.every((at) => timeText(at, decimals).endsWith('0'))) decimals--;
  return decimals;
}

function labelWidth(event: TraceEvent): number {
  if (event.kind === 'lost') return typeOf(event.message).length;
  if (event.kind !== 'handler') return 0;
  const outputs = event.effects.map((effect) => (effect.kind === 'output' ? typeOf(effect.value).length - 1 : 0));
  return Math.max(0, event.cause.kind === 'deliver' ? typeOf(event.cause.message).length : 0, ...outputs);
}

/** As many of the nodes involved as fit, starting with those of the two facts, and those that `because` names. */
function nodesWithLifelines(
  items: readonly DiagramItem[],
  nodes: readonly NodeId[],
  facts: readonly Ref[],
  because: string,
  max: number,
): readonly NodeId[] {
  const some = involvedNodes(items, nodes, facts);
  if (some.length <= max) return some;
  const weight = new Map<NodeId, number>();
  const add = (node: NodeId, by: number) => weight.set(node, (weight.get(node) ?? 0) + by);
  for (const item of items) {
    if (item.kind === 'hidden' || !('node' in item)) continue;
    add(item.node, facts.some((fact) => eventOf(fact) === item.n) ? 1_000_000 : 1);
    if (item.kind === 'handler' && item.cause.kind === 'deliver') add(item.cause.from, 1);
  }
  for (const node of some) if (mentions(because, node)) add(node, 100_000);
  const heavy = [...some].sort((a, b) => (weight.get(b) ?? 0) - (weight.get(a) ?? 0)).slice(0, max - 1);
  return some.filter((node) => heavy.includes(node));
}

/** The nodes where something visible happens and, if they are few, those whose messages arrive there. */
function involvedNodes(
  items: readonly DiagramItem[],
  nodes: readonly NodeId[],
  facts: readonly Ref[],
): readonly NodeId[] {
  if (nodes.length <= 2) return nodes;
  const active = new Set<NodeId>();
  const senders = new Set<NodeId>();
  for (const item of items) {
    if (item.kind === 'hidden' || !('node' in item)) continue;
    if (isQuietStart(item) && !facts.some((fact) => eventOf(fact) === item.n)) continue;
    active.add(item.node);
    if (item.kind === 'lost') senders.add(item.from);
    if (item.kind === 'handler' && item.cause.kind === 'deliver') senders.add(item.cause.from);
  }
  if (active.size === 0) {
    const starting = nodes.filter((node) => items.some((item) => 'node' in item && item.node === node));
    return starting.length === 0 ? nodes.slice(0, fewColumns) : starting;
  }
  const both = nodes.filter((node) => active.has(node) || senders.has(node));
  return both.length <= fewColumns ? both : both.filter((node) => active.has(node));
}

type Cut = Extract<TraceEvent, { readonly kind: 'partition' | 'heal' }>;

export class Lifelines {
  private readonly layout: Layout;
  private readonly lives = new Map<NodeId, Life>();
  private cuts: Cut[] = [];

  constructor(items: readonly DiagramItem[], layout: Layout) {
    this.layout = layout;
    // A node has no lifeline before its first boot in this run.
    for (const event of eachEvent(items))
      if (event.kind === 'handler' && event.cause.kind === 'start' && !this.lives.has(event.node))
        this.lives.set(event.node, event.cause.boot > 1 ? 'up' : 'down');
  }

  /** Call before drawing the event's rows. */
  enter(event: TraceEvent): void {
    switch (event.kind) {
      case 'handler':
        this.lives.set(event.node, 'up');
        break;
      case 'pause': // it is the machine that pauses, so its node may be down
        if (this.lifeOf(event.node) === 'up') this.lives.set(event.node, 'paused');
        break;
      case 'resume':
        if (this.lifeOf(event.node) === 'paused') this.lives.set(event.node, 'up');
        break;
      case 'partition':
        this.cuts.push(event);
        break;
      case 'heal':
        this.cuts = withoutOne(this.cuts, event);
        break;
      case 'healed':
        this.cuts = [];
        break;
      case 'crash': // see leave
      case 'lost':
      case 'lost-request':
      case 'disk':
      case 'clock':
      case 'observe':
        break;
      default:
        event satisfies never;
    }
  }

  /** Call after drawing the event's rows. */
  leave(event: TraceEvent): void {
    if (event.kind === 'crash') this.lives.set(event.node, 'down');
  }

  private lifeOf(node: NodeId): Life {
    return this.lives.get(node) ?? 'up';
  }

  scene(): Scene {
    const { columns, others, columnOf, gap } = this.layout;
    const lives = columns.map((node) => this.lifeOf(node));
    if (others) lives.push('up');
    const walls = lives.map((_, i) => this.cuts.some((cut) => divides(cut, columns[i], columns[i + 1])));
    return { columns: lives.length, gap, columnOf, lives, walls };
  }
}

function withoutOne(cuts: readonly Cut[], heal: Cut): Cut[] {
  const key = JSON.stringify([heal.sides, heal.oneWay]);
  const at = cuts.findIndex((cut) => JSON.stringify([cut.sides, cut.oneWay]) === key);
  return cuts.filter((_, i) => i !== at);
}

const divides = ({ sides: [a, b] }: Cut, left: NodeId | undefined, right: NodeId | undefined): boolean =>
  left !== undefined &&
  right !== undefined &&
  ((a.includes(left) && b.includes(right)) || (b.includes(left) && a.includes(right)));

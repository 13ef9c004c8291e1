/** Turns the nodes of a run into a picture that any view can draw safely: harmless, short and of a bounded size. */
import type { Json } from '#contract';
import type { Box, Colour, DrawPicture, NodeView, Picture, PictureRow } from './picture.ts';
import { short } from './short.ts';
import { harmless, mentions, shorten } from './text.ts';
import type { DetailedViolation } from './violation-data.ts';

const ROWS_MAX = 32;
const COLUMNS_MAX = 40;
/** Views wrap a legend, so this only guards against one that quotes a program's huge value. */
const LEGEND_MAX = 600;

/** The failure of the counterexample that a picture belongs to. */
export interface PicturedFailure {
  readonly violation: DetailedViolation;
  /** Its sentence. The lab's picture does not get it, but the reader must find the nodes that it names. */
  readonly because: string;
}

export function pictureOf(
  nodes: readonly NodeView[],
  draw: DrawPicture | undefined,
  failure?: PicturedFailure,
): Picture {
  try {
    return bounded(draw?.(nodes, failure?.violation) ?? defaultPicture(nodes), nodes, failure?.because);
  } catch (error) {
    // A picture is part of a report, and the messages of built-in errors depend on the version of Node.js.
    let reason = 'it threw';
    if (error instanceof Error) reason = error.name === 'Error' ? error.message : error.name;
    return bounded({ ...defaultPicture(nodes), legend: `The lab's own picture failed: ${reason}` }, nodes);
  }
}

/** One column for each field of the statuses, if there are any. Equal values in a column get the same colour. */
function defaultPicture(nodes: readonly NodeView[]): Picture {
  const hasStatus = nodes.some(({ status }) => status !== null);
  const statuses = nodes.map((it) => (hasStatus ? statusFields(it.status) : latestActivity(it)));
  const columns = [...new Set(statuses.flatMap((fields) => [...fields.keys()]))].slice(0, 8);
  const seen = columns.map(() => new Map<string, number>());
  const hasRoles = nodes.some(({ role }) => role !== nodes[0]?.role);
  const boxesOf = (fields: ReadonlyMap<string, Json> | undefined): Box[] =>
    columns.flatMap((name, column) => {
      const value = fields?.get(name);
      if (value === undefined) return [];
      const text = short(value, hasStatus ? 20 : 30);
      const colours = seen[column] ?? new Map<string, number>();
      const colour = colours.get(text) ?? colours.size + 1;
      colours.set(text, colour);
      return [{ column, text, ...(value !== null && { colour }) }];
    });
  return {
    legend: hasStatus ? 'The status that each node last reported.' : 'What each node last received, sent and output.',
    columns,
    rows: nodes.map(({ node, role }, i) => ({ node, summary: hasRoles ? role : '', boxes: boxesOf(statuses[i]) })),
  };
}

/** For a protocol without a status. */
function latestActivity({ received, sent, outputs }: NodeView): ReadonlyMap<string, Json> {
  const latest = { received: received.at(-1)?.message, sent: sent.at(-1)?.message, output: outputs.at(-1)?.value };
  return new Map(Object.entries(latest).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

function statusFields(status: Json): ReadonlyMap<string, Json> {
  if (status === null) return new Map();
  return new Map(typeof status === 'object' && !Array.isArray(status) ? Object.entries(status) : [['status', status]]);
}

/**
 * At most `max` rows, in their order. Those of the `wanted` nodes are the last to go, and empty ones the first. Forty
 * clients c1 to c40 do not crowd out the servers.
 */
export function someRows(rows: readonly PictureRow[], max: number, wanted: (node: string) => boolean): PictureRow[] {
  const rankOf = ({ node, isHighlighted, boxes }: PictureRow) => {
    if (wanted(node)) return 0;
    if (isHighlighted) return 1;
    return boxes.length > 0 ? 2 : 3;
  };
  if (rows.length <= max) return [...rows];
  const namePrefix = ({ node }: PictureRow) => node.replace(/\d+$/, '');
  const counts = new Map<string, number>();
  const ranked = rows.map((row) => {
    const place = counts.get(namePrefix(row)) ?? 0;
    counts.set(namePrefix(row), place + 1);
    return { row, rank: rankOf(row), place };
  });
  ranked.sort((a, b) => a.rank - b.rank || a.place - b.place);
  const kept = new Set(ranked.slice(0, max).map(({ row }) => row));
  return rows.filter((row) => kept.has(row));
}

function bounded({ legend, columns, rows }: Picture, nodes: readonly NodeView[], because = ''): Picture {
  const down = new Set(nodes.filter(({ isUp }) => !isUp).map(({ node }) => node));
  const width = Math.min(columns.length, COLUMNS_MAX);
  const more = rows.length > ROWS_MAX ? ` The run has ${rows.length} nodes, too many to show.` : '';
  return {
    legend: clipped(legend, LEGEND_MAX) + more,
    columns: columns.slice(0, width).map((heading) => clipped(heading, 24)),
    rows: someRows(rows, ROWS_MAX, (node) => mentions(because, node)).map(
      ({ node, summary, colour, isHighlighted, boxes }) => ({
        node: clipped(node, 24),
        summary: clipped(summary, 48),
        ...coloured(colour),
        ...(isHighlighted && { isHighlighted }),
        ...(down.has(node) && { isDown: true }),
        boxes: boundedBoxes(boxes, width),
      }),
    ),
  };
}

/** From left to right, omitting those that lie outside the columns or overlap an earlier one. */
function boundedBoxes(boxes: readonly Box[], width: number): Box[] {
  const kept: Box[] = [];
  let free = 0;
  const inside = boxes.filter(({ column }) => Number.isInteger(column) && column < width);
  for (const box of inside.sort((a, b) => a.column - b.column)) {
    const { column, text, detail, colour, isTentative } = box;
    if (column < free) continue;
    const span = Math.max(1, Math.min(Math.floor(box.span ?? 1) || 1, width - column));
    free = column + span;
    kept.push({
      column,
      ...(span > 1 && { span }),
      text: clipped(text, 32),
      ...(detail && { detail: clipped(detail, 32) }),
      ...coloured(colour),
      ...(isTentative && { isTentative }),
    });
  }
  return kept;
}

const coloured = (colour: Colour | undefined): { colour?: Colour } =>
  colour !== undefined && (typeof colour === 'string' || Number.isFinite(colour)) ? { colour } : {};

/** A program's string may be a megabyte long, so it is truncated before it is examined. */
const clipped = (text: string, max: number): string => shorten(harmless(String(text).slice(0, 4 * max)), max);

/**
 * Draws client operations as text, one line per client: when each was invoked and answered, and the orders that explain
 * them.
 */
import { asciiOf, harmless, shorten, shortenMiddle, widthOf, wrap } from './text.ts';

/** JSON data, because it is part of a report. */
export interface ClientLines {
  readonly operations: readonly DrawnOperation[];
  /** Earlier operations that are not in the drawing. */
  readonly hidden: number;
  /** Some orders that explain the history without the operation marked 2, and the state at their end. */
  readonly orders: readonly { readonly texts: readonly string[]; readonly state: string }[];
}

export interface DrawnOperation {
  readonly client: string;
  readonly text: string;
  /** On any clock: only the order matters. */
  readonly asked: number;
  /** null: never answered. */
  readonly answered: number | null;
  /** 1 and 2: the two that contradict each other; 3: both marks on one operation. */
  readonly mark: 0 | 1 | 2 | 3;
}

export interface ClientLinesOptions {
  /** Columns, at least 40. */
  readonly width: number;
  readonly unicode: boolean;
}

interface Pen {
  readonly open: string;
  readonly line: string;
  readonly close: string;
  /** Shows that an unanswered operation is still pending. */
  readonly pending: string;
  readonly marks: readonly string[];
  readonly ellipsis: string;
}

const unicodePen: Pen = {
  open: '├',
  line: '─',
  close: '┤',
  pending: '┄',
  marks: ['', '① ', '② ', '①② '],
  ellipsis: '…',
};
const asciiPen: Pen = {
  open: '|',
  line: '-',
  close: '|',
  pending: '.',
  marks: ['', '(1) ', '(2) ', '(1)(2) '],
  ellipsis: '...',
};

export function clientLines(drawing: ClientLines, { width, unicode }: ClientLinesOptions): string[] {
  const pen = unicode ? unicodePen : asciiPen;
  const columns = Math.max(40, width);
  const printable = (text: string) => (unicode ? harmless(text) : asciiOf(harmless(text)));
  const nameMax = 10;
  const textMax = Math.floor((columns - nameMax - 2) / 2) - 9;
  let visible = drawing.operations.map((operation) => ({
    ...operation,
    client: shortenMiddle(printable(operation.client), nameMax, pen.ellipsis),
    text: pen.marks[operation.mark] + shorten(printable(operation.text), textMax, pen.ellipsis),
  }));
  const names = Math.max(0, ...visible.map((operation) => widthOf(operation.client))) + 2;
  let hidden = drawing.hidden;
  let rows = rowsOf(visible, pen);
  while (rows.width > columns - names) {
    const earliest = visible.filter((operation) => operation.mark === 0).sort((a, b) => a.asked - b.asked)[0];
    if (earliest === undefined) break;
    visible = visible.filter((operation) => operation !== earliest);
    hidden++;
    rows = rowsOf(visible, pen);
  }
  return [
    ...(hidden === 0 ? [] : [`(${hidden} more ${hidden === 1 ? 'operation' : 'operations'} before)`]),
    ...rows.lines.map(([client, line]) => (client + ' '.repeat(names - widthOf(client)) + line).trimEnd()),
    ...ordersOf(drawing, columns, pen, printable),
  ];
}

function ordersOf(
  { orders }: ClientLines,
  columns: number,
  pen: Pen,
  printable: (text: string) => string,
): readonly string[] {
  if (orders.length === 0) return [];
  const many = orders.length > 1;
  const lead =
    `${many ? 'Some valid orders' : 'A valid order'} without ${pen.marks[2]?.trim()}, and the state at ` +
    `${many ? 'their ends' : 'its end'}:`;
  return [
    lead,
    ...orders.flatMap(({ texts, state }) =>
      wrap(
        printable(`${texts.length === 0 ? 'nothing' : texts.join(', ')} → ${state}`),
        columns - 2,
        2,
        pen.ellipsis,
      ).map((line) => `  ${line}`),
    ),
  ];
}

interface Rows {
  readonly width: number;
  readonly lines: readonly (readonly [client: string, line: string])[];
}

/** Columns reflect the order of events, not the time between them: each operation is as wide as its text needs. */
function rowsOf(operations: readonly DrawnOperation[], pen: Pen): Rows {
  const moments = [
    ...new Set(operations.flatMap((operation) => [operation.asked, operation.answered ?? operation.asked])),
  ].sort((a, b) => a - b);
  const place = new Map(moments.map((moment, i) => [moment, i]));
  const at: number[] = [];
  for (const [i, moment] of moments.entries()) {
    at[i] = i === 0 ? 0 : (at[i - 1] ?? 0) + 2;
    for (const operation of operations) {
      if (operation.answered !== moment) continue;
      const from = at[place.get(operation.asked) ?? 0] ?? 0; // invoked earlier, so it already has a column
      at[i] = Math.max(at[i] ?? 0, from + widthOf(operation.text) + 3);
    }
  }
  const column = (moment: number) => at[place.get(moment) ?? 0] ?? 0; // every moment is in the map
  const openEnds = operations
    .filter((operation) => operation.answered === null)
    .map((operation) => column(operation.asked) + widthOf(operation.text) + 4);
  const width = Math.max(0, (at.at(-1) ?? -1) + 1, ...openEnds);
  const clients = [...new Set(operations.map((operation) => operation.client))];
  const lines = clients.flatMap((client) =>
    tracksOf(operations.filter((operation) => operation.client === client)).map((track) => {
      let line = '';
      for (const operation of track) {
        const from = column(operation.asked);
        const space = (operation.answered === null ? width : column(operation.answered) + 1) - from;
        line += ' '.repeat(from - widthOf(line)) + span(operation, space, pen);
      }
      return [client, line] as const;
    }),
  );
  return { width, lines };
}

function span({ text, answered }: DrawnOperation, space: number, pen: Pen): string {
  const fill = space - widthOf(text) - 4;
  const left = Math.max(0, fill >> 1);
  const end = answered === null ? pen.pending : pen.close;
  const line = answered === null ? pen.pending : pen.line;
  return `${pen.open}${pen.line.repeat(left)} ${text} ${line.repeat(Math.max(0, fill - left))}${end}`;
}

/** A client that invokes an operation while another is pending needs a second line. */
function tracksOf(operations: readonly DrawnOperation[]): readonly (readonly DrawnOperation[])[] {
  const tracks: DrawnOperation[][] = [];
  for (const operation of [...operations].sort((a, b) => a.asked - b.asked)) {
    const free = tracks.find((track) => (track.at(-1)?.answered ?? Number.POSITIVE_INFINITY) < operation.asked);
    if (free === undefined) tracks.push([operation]);
    else free.push(operation);
  }
  return tracks;
}

/** Formats the lines of the program that a failure is shown with, for a terminal. */
import { padEnd, widthOf } from '../../engine/trace/text.ts';
import { type LinesEntry, placeText, removedRows, type ShownLine } from './entries.ts';
import { clip, hang } from './layout.ts';
import { type Style, sanitised } from './style.ts';

/**
 * This many get rows of their own and a path that a terminal can open. The others get one row, so that all fit on a
 * screen.
 */
const FULL_MAX = 3;
const INDENT = '      ';

/** `folder`: the prefix for the program's files. */
export function sourceLines({ lines, since }: LinesEntry, style: Style, folder: string): string[] {
  const shown = sanitised(lines, style.unicode);
  const isFull = ({ removed, source }: ShownLine, place: number) =>
    place < FULL_MAX || style.verbose || removed !== undefined || source === undefined;
  const placeWidth = Math.max(...shown.map((it) => widthOf(placeText(it, ''))));
  return shown.flatMap((it, place) => {
    const mark = since !== undefined && it.isEdited ? style.ink.green('+') : ' ';
    return isFull(it, place) ? fullRows(it, mark, style, folder) : oneRow(it, mark, placeWidth, style);
  });
}

const happened = ({ event, node, text }: ShownLine): string =>
  event === undefined ? text : `#${event} ${node}: ${text}`;

/** The place, the code, what happened, and what the code replaced. The first two share a row if they fit. */
function fullRows(line: ShownLine, mark: string, { ink, width, ellipsis }: Style, folder: string): string[] {
  const place = placeText(line, folder);
  const first = `  ${mark} ${ink.cyan(place)}`;
  const fits = (text: string) => widthOf(text) <= width - widthOf(place) - 6;
  const { source, text } = line;
  const old = removedRows(line).map(({ label, code, isCut }) =>
    ink.red(clip(`  -   ${code}${isCut ? ` ${ellipsis}` : ''}${label && `  (${label})`}`, width, ellipsis)),
  );
  const words = text === '' ? [] : hang(INDENT, happened(line), width).slice(0, 2);
  if (source !== undefined && old.length === 0 && fits(source)) return [`${first}  ${ink.bold(source)}`, ...words];
  const code = source === undefined ? [] : [INDENT + ink.bold(clip(source, width - INDENT.length, ellipsis))];
  if (source === undefined && fits(happened(line))) return [`${first}  ${happened(line)}`];
  return [first, ...code, ...words, ...(source === undefined ? [] : old)];
}

function oneRow(line: ShownLine, mark: string, placeWidth: number, { ink, width, ellipsis }: Style): string {
  const room = width - placeWidth - 8;
  const text = line.event === undefined ? line.text : `#${line.event}: ${line.text}`;
  // The source gets half of the row, and whatever the values leave over.
  const source = clip(line.source ?? '', Math.max(Math.floor(room / 2), room - widthOf(text)), ellipsis);
  const values = clip(text, room - widthOf(source), ellipsis);
  return `  ${mark} ${ink.cyan(padEnd(placeText(line, ''), placeWidth))}  ${source}  ${ink.dim(values)}`;
}

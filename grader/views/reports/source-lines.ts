/** Formats the lines of the program that a failure is shown with, for a terminal. */
import { padEnd, widthOf } from '../../engine/trace/text.ts';
import { type LinesEntry, placeText, type ShownLine } from './entries.ts';
import { clip, hang } from './layout.ts';
import { type Style, sanitised } from './style.ts';

/** This many get two rows and a path that a terminal can open. The others get one row, so that all fit on a screen. */
const FULL_MAX = 3;
const REMOVED_MAX = 3;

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

function fullRows(line: ShownLine, mark: string, { ink, width, ellipsis }: Style, folder: string): string[] {
  const place = placeText(line, folder);
  const room = width - widthOf(place) - 6;
  const { source, removed = [] } = line;
  const old = removed.slice(0, REMOVED_MAX).map((text, i) => {
    const more = i === REMOVED_MAX - 1 && removed.length > REMOVED_MAX ? ` ${ellipsis}` : '';
    return ink.red(
      clip(
        `  - ${padEnd(line.isEdited ? 'was:' : 'deleted next to it:', widthOf(place))}  ${text}${more}`,
        width,
        ellipsis,
      ),
    );
  });
  const first = `  ${mark} ${ink.cyan(place)}  `;
  if (source === undefined && widthOf(happened(line)) <= room) return [first + happened(line)];
  return [
    first + ink.bold(clip(source ?? '', Math.max(room, 0), ellipsis)),
    ...old,
    ...(line.text === '' ? [] : hang('      ', happened(line), width).slice(0, 2)),
  ];
}

function oneRow(line: ShownLine, mark: string, placeWidth: number, { ink, width, ellipsis }: Style): string {
  const room = width - placeWidth - 8;
  const text = line.event === undefined ? line.text : `#${line.event}: ${line.text}`;
  // The source gets half of the row, and whatever the values leave over.
  const source = clip(line.source ?? '', Math.max(Math.floor(room / 2), room - widthOf(text)), ellipsis);
  const values = clip(text, room - widthOf(source), ellipsis);
  return `  ${mark} ${ink.cyan(padEnd(placeText(line, ''), placeWidth))}  ${source}  ${ink.dim(values)}`;
}

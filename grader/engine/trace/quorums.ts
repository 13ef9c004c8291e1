/**
 * Draws two decisions of a cluster as text, one line per set of voters, to show who supported each and that no server
 * supported both.
 */
import { asciiOf, harmless, padEnd, shorten, widthOf } from './text.ts';

/** JSON data, because it is part of a report. */
export interface Quorums {
  /** The columns. */
  readonly servers: readonly string[];
  /** In the order in which they happened: ① and ②. */
  readonly decisions: readonly Decision[];
}

interface Decision {
  /** "s2 commits 2@2" */
  readonly text: string;
  /** The servers that voted or acknowledged. */
  readonly carriers: readonly string[];
  /** One set, or two in a joint configuration. */
  readonly voters: readonly (readonly string[])[];
}

const unicodePen = { marks: ['①', '②'], yes: '●', no: '○', other: '+', none: '·', ellipsis: '…' };
const asciiPen = { marks: ['(1)', '(2)'], yes: '#', no: 'o', other: '+', none: '.', ellipsis: '...' };

export function quorumLines(
  { servers, decisions }: Quorums,
  { width, unicode }: { readonly width: number; readonly unicode: boolean },
): string[] {
  const pen = unicode ? unicodePen : asciiPen;
  const printable = (text: string, max: number) =>
    shorten(unicode ? harmless(text) : asciiOf(harmless(text)), max, pen.ellipsis);
  const names = servers.map((id) => printable(id, 8));
  const cells = (texts: readonly string[]) => texts.map((it, i) => padEnd(it, widthOf(names[i] ?? '') + 2)).join('');
  const space = Math.max(12, width - widthOf(cells(names)) - '  0 of 0'.length);
  const labels = decisions.map(({ text }, i) => printable(`${pen.marks[i]} ${text}`, space));
  const line = (label: string, rest: string) => (padEnd(label, Math.max(...labels.map(widthOf)) + 2) + rest).trimEnd();
  let hasOthers = false;
  const rows = decisions.flatMap(({ carriers, voters }, i) =>
    voters.map((set, nth) => {
      const signs = servers.map((id) => {
        if (set.includes(id)) return carriers.includes(id) ? pen.yes : pen.no;
        return carriers.includes(id) && !voters.flat().includes(id) ? pen.other : pen.none;
      });
      hasOthers ||= signs.includes(pen.other);
      const count = `${signs.filter((it) => it === pen.yes).length} of ${set.length}`;
      return line(nth === 0 ? (labels[i] ?? '') : '', cells(signs) + count);
    }),
  );
  const key = [`${pen.yes} took part`, `${pen.no} did not`, `${pen.none} not a voter`];
  return [
    line('', cells(names)),
    ...rows,
    key.join('  '),
    ...(hasOthers ? [`${pen.other} took part, but is not a voter`] : []),
  ];
}

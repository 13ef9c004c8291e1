/** Shows metrics that have percentiles as a table and a box plot, with each row next to the published one. */
import { groupBy } from '../../engine/base/groups.ts';
import { widthOf } from '../../engine/trace/text.ts';
import type { MetricResult, TestResult } from '../../grading/judge/report.ts';
import { hang, padEnd, padStart } from './layout.ts';
import { count, type Style } from './style.ts';

type Row = NonNullable<MetricResult['row']>;

interface Line {
  readonly label: string;
  readonly values: Row['found'];
  readonly cutOff: number;
  readonly paint: (text: string) => string;
}

export const percentileColumns = ['p5', 'p50', 'p90', 'p99', 'max', 'mean'] as const;

export function distributionLines(tests: readonly Pick<TestResult, 'measured'>[], style: Style): string[] {
  const all = tests.flatMap(({ measured }) => (measured ?? []).flatMap(({ row }) => row ?? []));
  return [...groupBy(all, ({ table }) => table)].flatMap(([caption, rows]) => {
    const width = Math.max(...rows.map(({ name }) => widthOf(name)));
    const lines = rows.flatMap(({ name, found, published, cutOff }): Line[] => [
      { label: `  ${padEnd(name, width)} here `, values: found, cutOff, paint: String },
      { label: `  ${padEnd('', width)} paper`, values: published, cutOff: Infinity, paint: style.ink.dim },
    ]);
    const indent = ' '.repeat(widthOf(lines[0]?.label ?? ''));
    return ['', ...hang('  ', caption, style.width), ...table(lines, indent, style), '', ...plot(lines, indent, style)];
  });
}

export function percentileCell(
  { values, cutOff }: Pick<Line, 'values' | 'cutOff'>,
  column: (typeof percentileColumns)[number],
): string {
  const isCut = values[column === 'mean' ? 'max' : column] >= cutOff;
  return `${isCut ? '>' : ''}${count(Math.round(values[column]))}`;
}

function table(lines: readonly Line[], indent: string, style: Style): string[] {
  const width =
    1 + Math.max(4, ...lines.flatMap((line) => percentileColumns.map((column) => percentileCell(line, column).length)));
  const visibleColumns =
    indent.length + width * percentileColumns.length <= style.width
      ? percentileColumns
      : percentileColumns.filter((it) => it !== 'max');
  return [
    style.ink.dim(indent + visibleColumns.map((column) => padStart(column, width)).join('')),
    ...lines.map((line) =>
      line.paint(line.label + visibleColumns.map((column) => padStart(percentileCell(line, column), width)).join('')),
    ),
  ];
}

const unicodeSymbols = { box: '▒', median: '█', whisker: '─', beyond: '→' };
const asciiSymbols = { box: '=', median: '#', whisker: '-', beyond: '>' };

/** The axis is scaled to the typical published row. A row that extends beyond it ends in an arrow. */
function plot(lines: readonly Line[], indent: string, style: Style): string[] {
  const { box, median, whisker, beyond } = style.unicode ? unicodeSymbols : asciiSymbols;
  const published = lines
    .flatMap(({ values, cutOff }) => (cutOff === Infinity ? values.p99 : []))
    .sort((a, b) => a - b);
  const tick = Number(((published[Math.floor(published.length / 2)] ?? 0) / 3).toPrecision(1)) || 1;
  const perTick = Math.min(14, Math.floor((style.width - indent.length - 3) / 4));
  const place = (value: number) => Math.round((value * perTick) / tick);
  const drawn = ({ p5, p50, p90, p99 }: Line['values']) =>
    Array.from({ length: 4 * perTick + 1 }, (_, at) => {
      if (at === 4 * perTick && place(p99) > at) return beyond;
      if (at < place(p5) || at > place(p99)) return ' ';
      if (at === place(p50)) return median;
      return at <= place(p90) ? box : whisker;
    }).join('');
  const axis = [0, 1, 2, 3].map((nth) => padEnd(count(nth * tick), perTick)).join('');
  return [
    ...lines.map(({ label, values, paint }) => paint(`${label}  ${drawn(values)}`.trimEnd())),
    style.ink.dim(`${indent}  ${axis}`.trimEnd()),
    style.ink.dim(`${indent}  ${box} p5 to p90   ${median} median   ${whisker} to p99`),
  ];
}

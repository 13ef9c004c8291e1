/** Plots the throughput and latency of a real run as SVG, with its faults on the same time axis. */
import type { NodeId } from '#contract';
import type { History } from '../../engine/checkers/consistency/history.ts';
import { escaped } from '../picture/svg-text.ts';
import { count } from './style.ts';

/** A fault or an operator's command. Times are in ms. */
export interface FaultSpan {
  /** The name of the command that does the same, such as "kill". */
  readonly kind: string;
  readonly nodes: readonly NodeId[];
  readonly from: number;
  readonly to: number;
}

/** The nearest-rank percentile of ascending values. */
export const percentile = (sorted: readonly number[], rank: number): number | undefined =>
  sorted[Math.ceil((rank / 100) * sorted.length) - 1];

/** In pixels. */
const WIDTH = 960;
const LEFT = 52;
const RIGHT = 16;
const PLOT = 150;
const LANE = 18;
const GAP = 42;
const POINTS = 240;
/** Other kinds are an operator's commands. */
const faultKinds = ['kill', 'poweroff', 'pause', 'partition'];
const classOf = (kind: string): string => (faultKinds.includes(kind) ? kind : 'operator');

/** The smallest of 1, 2, 5, 10, 20, … that is at least `value`. */
function roundedUp(value: number): number {
  for (let unit = 1; ; unit *= 10) for (const step of [1, 2, 5]) if (step * unit >= value) return step * unit;
}

const text = (x: number, y: number, words: string, anchor = 'start', kind = ''): string =>
  `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}" class="${kind}">${escaped(words)}</text>`;

/** Returns a `<figure>`. All times are ms since the start. `violatedAt` is marked with a line. */
export function timelineOf(
  history: History<unknown>,
  faults: readonly FaultSpan[],
  seconds: number,
  violatedAt: number | undefined,
): string {
  const total = 1000 * seconds;
  const span = Math.max(100, total / POINTS);
  const x = (ms: number) => LEFT + (Math.min(ms, total) / total) * (WIDTH - LEFT - RIGHT);
  const buckets = Array.from({ length: Math.floor(total / span) }, (): number[] => []);
  for (const { asked, answer } of history) if (answer) buckets[Math.floor(answer.at / span)]?.push(answer.at - asked);
  for (const bucket of buckets) bucket.sort((a, b) => a - b);

  const nodes = [...new Set(faults.flatMap((fault) => fault.nodes))].sort();
  const throughputTop = 24;
  const latencyTop = throughputTop + PLOT + GAP;
  const lanesTop = latencyTop + PLOT + GAP;
  const bottom = lanesTop + nodes.length * LANE;

  const bar = ({ kind, nodes: victims, from, to }: FaultSpan, top: number, height: number, more = '') =>
    `<rect class="${classOf(kind)}${more}" x="${x(from).toFixed(1)}" y="${top}" height="${height}" ` +
    `width="${Math.max(2, x(to) - x(from)).toFixed(1)}"><title>${escaped(`${kind} ${victims.join(' ')}`)}, ` +
    `${(from / 1000).toFixed(1)} s to ${(to / 1000).toFixed(1)} s</title></rect>`;

  /** `shareOf` maps a value to 0 (the bottom) … 1 (the top). A series has a gap wherever it is undefined. */
  const plot = (
    top: number,
    title: string,
    ticks: readonly number[],
    shareOf: (value: number) => number,
    series: { readonly [kind: string]: readonly (number | undefined)[] },
  ) => {
    const y = (value: number) => top + PLOT * (1 - Math.max(0, Math.min(1, shareOf(value))));
    const pathOf = (values: readonly (number | undefined)[]) =>
      values.map((value, n) => {
        if (value === undefined) return '';
        return `${values[n - 1] === undefined ? 'M' : 'L'}${x((n + 0.5) * span).toFixed(1)} ${y(value).toFixed(1)}h0`;
      });
    return [
      text(LEFT, top - 10, title, 'start', 'title'),
      ...faults.filter(({ kind }) => faultKinds.includes(kind)).map((fault) => bar(fault, top, PLOT, ' band')),
      ...ticks.map((tick) => `<path class="grid" d="M${LEFT} ${y(tick).toFixed(1)}H${WIDTH - RIGHT}"/>`),
      ...ticks.map((tick) => text(LEFT - 6, y(tick) + 4, count(tick), 'end')),
      ...Object.entries(series).map(([kind, values]) => `<path class="${kind}" d="${pathOf(values).join('')}"/>`),
    ];
  };

  const rates = buckets.map(({ length }) => (1000 * length) / span);
  const rateStep = roundedUp(Math.max(1, ...rates) / 4);
  const rateTicks = Array.from({ length: Math.ceil(Math.max(1, ...rates) / rateStep) + 1 }, (_, n) => n * rateStep);
  const p50 = buckets.map((bucket) => percentile(bucket, 50));
  const p99 = buckets.map((bucket) => percentile(bucket, 99));
  const step = roundedUp(seconds / 12);
  const parts = [
    ...plot(throughputTop, 'Operations per second', rateTicks, (rate) => rate / (rateTicks.at(-1) ?? 1), { rates }),
    ...plot(latencyTop, 'Latency in ms (log scale)', [1, 10, 100, 1000], (ms) => Math.log10(2 * ms) / 3.6, {
      p99,
      p50,
    }),
    text(LEFT, lanesTop - 10, 'Faults', 'start', 'title'),
    ...nodes.flatMap((node, lane) => [
      text(LEFT - 6, lanesTop + lane * LANE + 11, node, 'end'),
      ...faults.filter((it) => it.nodes.includes(node)).map((it) => bar(it, lanesTop + lane * LANE, LANE - 4)),
    ]),
    ...Array.from({ length: Math.floor(seconds / step) + 1 }, (_, n) =>
      text(x(1000 * n * step), bottom + 16, `${n * step} s`, 'middle'),
    ),
    ...(violatedAt === undefined
      ? []
      : [
          `<path class="violation" d="M${x(violatedAt).toFixed(1)} ${throughputTop}V${bottom}"/>`,
          text(x(violatedAt) + 4, throughputTop + 14, '②', 'start', 'title'),
        ]),
  ];
  const keys = ['p50', 'p99', ...new Set(faults.map(({ kind }) => classOf(kind)).sort())];
  const alt = 'Throughput and latency over time, with the faults marked. The totals are listed above.';
  return (
    `<figure class="timeline" tabindex="0"><svg viewBox="0 0 ${WIDTH} ${bottom + 24}" role="img" aria-label="${alt}">` +
    `${parts.join('\n')}</svg><figcaption>${keys.map((key) => `<span class="${key}">${key}</span>`).join(' ')}` +
    '</figcaption></figure>'
  );
}

/** The result of lab 08's experiment on real processes, as text and as a self-contained page. */

import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { hang, padEnd, padStart } from '../../views/reports/layout.ts';
import { count, sanitised, styleOf, type TextOptions } from '../../views/reports/style.ts';
import { percentile } from '../../views/reports/timeline.ts';
import { staticPage } from '../../web/page/pages.ts';

/** Times are ms since the start of the trial. `lost`: it was acknowledged, but is not there at the end. */
export interface TrialWrite {
  readonly asked: number;
  readonly answered: number;
  readonly outcome: 'kept' | 'lost' | 'unacknowledged';
}

/** One fault in one store. Times are ms since its start. */
export interface Trial {
  readonly fault: 'kill' | 'partition';
  readonly faultAt: number;
  /** Undefined if the fault is never repaired. */
  readonly healedAt: number | undefined;
  readonly ms: number;
  /** Whether there was one master again in the end, which served the clients. */
  readonly hasSettled: boolean;
  readonly clients: readonly { readonly waits: boolean; readonly writes: readonly TrialWrite[] }[];
}

export interface ExperimentReport {
  readonly lab: string;
  /** The arguments of WAIT. */
  readonly wait: readonly [replicas: number, timeout: number];
  /** How long every store waits before it suspects its master, in ms. */
  readonly downAfter: number;
  /** `problem` says why a store has fewer trials than the others, or none. */
  readonly stores: readonly { readonly name: string; readonly trials: readonly Trial[]; readonly problem?: string }[];
}

const faults = {
  kill: { title: 'The master is killed', how: 'It gets kill -9, and stays down.' },
  partition: {
    title: 'The master is cut off',
    how: 'For 4 s it cannot reach any other server or sentinel, but clients can still reach it.',
  },
} as const;

const headings = ['acknowledged', 'lost', 'no service', 'p50', 'p99'];
const columnWidths = [12, 5, 10, 8, 8];

/** One client in one trial. */
interface Row {
  readonly label: string;
  readonly trial: Trial;
  readonly writes: readonly TrialWrite[];
  readonly hasLost: boolean;
  /** One for each heading. */
  readonly cells: readonly string[];
}

const experimentTitle = ({ lab }: ExperimentReport): string =>
  `Lab ${shortLab(lab)} · the same client and the same faults`;

function rowsOf({ stores }: ExperimentReport, fault: string): Row[] {
  return stores.flatMap(({ name, trials }) => {
    const trial = trials.find((it) => it.fault === fault);
    return trial?.clients.map(({ waits, writes }) => rowOf(waits ? `${name} + WAIT` : name, trial, writes)) ?? [];
  });
}

function rowOf(label: string, trial: Trial, writes: readonly TrialWrite[]): Row {
  const acknowledged = writes.filter(({ outcome }) => outcome !== 'unacknowledged');
  const lost = writes.filter(({ outcome }) => outcome === 'lost').length;
  const moments = [0, ...acknowledged.map(({ answered }) => answered), trial.ms];
  const longestGap = Math.max(...moments.map((moment, place) => moment - (moments[place - 1] ?? 0)));
  const latencies = acknowledged.map(({ asked, answered }) => answered - asked).sort((a, b) => a - b);
  const ranked = [50, 99].map((rank) => percentile(latencies, rank)).map((ms) => (ms ? `${ms.toFixed(1)} ms` : 'none'));
  const cells = [count(acknowledged.length), count(lost), `${(longestGap / 1000).toFixed(1)} s`, ...ranked];
  return { label, trial, writes, hasLost: lost > 0, cells };
}

function notesOf({ stores }: ExperimentReport): string[] {
  return stores.flatMap(({ name, trials, problem }) => [
    ...(problem === undefined ? [] : [`${name}: ${problem}`]),
    ...trials
      .filter(({ hasSettled }) => !hasSettled)
      .map(({ fault }) => `${name} had not recovered from the ${fault} when the trial ended.`),
  ]);
}

export function renderExperiment(report: ExperimentReport, options: TextOptions): string {
  const { ink, width, unicode } = styleOf(options);
  const tables = Object.entries(faults).flatMap(([fault, { title }]) => {
    const rows = rowsOf(report, fault);
    const labelWidth = Math.max(title.length, ...rows.map(({ label }) => label.length + 2));
    const line = (label: string, cells: readonly string[]) =>
      [padEnd(label, labelWidth), ...cells.map((cell, n) => padStart(cell, columnWidths[n] ?? 0))].join('  ');
    const lines = rows.map(({ label, cells, hasLost }) => {
      const text = line(`  ${label}`, cells);
      return hasLost ? ink.red(text) : text;
    });
    return rows.length === 0 ? [] : [ink.bold(line(title, headings)), ...lines, ''];
  });
  const notes = notesOf(report).flatMap((note) => [...hang('', sanitised(note, unicode), width), '']);
  return `${[...tables, ...notes].join('\n')}\n`;
}

/** In the units of the picture, which is stretched to the width of its cell. */
const STRIP = { width: 1000, height: 20 };

/** One mark for each write, at the time of its answer. `span`: the time at the right edge, in ms. */
function stripOf({ trial, writes }: Row, span: number): string {
  const x = (ms: number) => ((STRIP.width * ms) / span).toFixed(1);
  const band = (kind: string, from: number, to: number) =>
    `<rect class="${kind}" x="${x(from)}" width="${x(to - from)}" height="${STRIP.height}"/>`;
  const marks = (['unacknowledged', 'kept', 'lost'] as const).map((outcome) => {
    // The heights differ too, so that the picture does not depend on colour.
    const top = { unacknowledged: 14, kept: 8, lost: 1 }[outcome];
    const path = writes.flatMap((it) => (it.outcome === outcome ? `M${x(it.answered)} ${top}V${STRIP.height}` : []));
    return `<path class="${outcome}" d="${path.join('')}"/>`;
  });
  return (
    `<svg viewBox="0 0 ${STRIP.width} ${STRIP.height}" preserveAspectRatio="none" role="img" ` +
    `aria-label="The writes over time">${band('run', 0, trial.ms)}` +
    `${band('fault', trial.faultAt, trial.healedAt ?? trial.faultAt + span / 200)}${marks.join('')}</svg>`
  );
}

function sectionOf(report: ExperimentReport, fault: keyof typeof faults): string {
  const rows = rowsOf(report, fault);
  if (rows.length === 0) return '';
  const { title, how } = faults[fault];
  const seconds = Math.ceil(Math.max(...rows.map(({ trial }) => trial.ms)) / 1000);
  const body = rows.map((row) => {
    const cells = row.cells.map((cell, n) => `<td${row.hasLost && n === 1 ? ' class="missing"' : ''}>${cell}</td>`);
    const strip = stripOf(row, 1000 * seconds);
    return `<tr><th scope="row">${escaped(row.label)}</th>${cells.join('')}<td>${strip}</td></tr>`;
  });
  const head = ['store', ...headings, `writes from 0 to ${seconds} s`].map((it) => `<th scope="col">${it}</th>`);
  return `<h2>${title}</h2><p>${how}</p>
<div class="trials" tabindex="0" role="group" aria-label="${title}"><table><thead><tr>${head.join('')}</tr></thead>
<tbody>${body.join('\n')}</tbody></table></div>`;
}

export function renderExperimentPage(report: ExperimentReport): Promise<string> {
  const { wait, downAfter } = report;
  const key = ['kept', 'lost', 'unacknowledged', 'fault'].map((kind) => `<span class="${kind}">${kind}</span>`);
  const body = `<main class="experiment"><h1>${escaped(experimentTitle(report))}</h1>
<p>A client (ioredis, with its default options) sets one new key after another. A second client follows each write with
<code>WAIT ${wait.join(' ')}</code>, and counts it as acknowledged only if a replica has confirmed it. Every store has
the same number of servers, and suspects its master after about ${count(downAfter)} ms. At the end, all keys are read
back.</p>
${notesOf(report)
  .map((note) => `<p class="missing">${escaped(note)}</p>`)
  .join('')}
${sectionOf(report, 'kill')}
${sectionOf(report, 'partition')}
<p class="key">${key.join(' ')}</p>
<h2>How to read this</h2>
<dl><dt>lost</dt><dd>Writes that were acknowledged, but were not there at the end.</dd>
<dt>no service</dt>
<dd>The longest time without an acknowledged write. A write that is lost later counts as service.</dd>
<dt>p50, p99</dt><dd>The median and the 99th percentile of the latency of acknowledged writes.</dd></dl>
<p>Raft has no row with <code>WAIT</code>, because it always waits until a majority has the write on disk. Its clients
go through the gateway, which leaves a silent leader and asks the other servers. A trial lasts until there is one master
again, so the number of writes differs between stores.</p>
<h2>Questions</h2>
<ol><li>Which client never noticed the partition, and what did that cost it?</li>
<li>The partition lasts 4 s. Why do the losses go on after it has ended?</li>
<li><code>WAIT</code> cannot confirm a write while the master is alone. Which partition would make it confirm one that
is lost later?</li></ol>
<p>This is one run on one machine, and the next will differ. It earns no points.</p></main>`;
  return staticPage(experimentTitle(report), body);
}

/**
 * The results of experiments. A plot is a table whose bars are drawn with CSS, so its text keeps its size in a narrow
 * pane, and a screen reader gets the numbers.
 */
import { html, nothing } from 'lit-html';
import { groupBy } from '../../engine/base/groups.ts';
import { listOf } from '../../engine/trace/text.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { gradeCommand } from '../../views/reports/commands.ts';
import { type Bar, type Comparison, comparisonsOf, type Plot } from '../../views/reports/plots.ts';
import { plural } from '../../views/reports/style.ts';
import { type LinkContext, prose, showsCommands } from './words.browser.ts';

export function measurements(report: GradeReport, context: LinkContext) {
  const tables = report.tests
    .flatMap(({ table }) => table ?? [])
    .map(
      ({ title, caption, rows }) =>
        html`<details class="section" ?open=${report.asked.test !== null}>
          <summary>${title}</summary>${tableOf(title, caption, rows)}
        </details>`,
    );
  return [...comparisonsOf(report).map((it) => comparisonSection(it, report, context)), ...tables];
}

function comparisonSection(comparison: Comparison, report: GradeReport, context: LinkContext) {
  const { title, part, plots, percentiles, missing } = comparison;
  const reasons = [...groupBy(missing, ({ because }) => because ?? '')].map(
    ([because, tests]) => html`<p>Not measured: ${listOf(tests.map(({ id }) => id))}. ${prose(because)}</p>`,
  );
  const fullRun = showsCommands(context)
    ? html`run <code class="command">${gradeCommand(report, `--part ${part} --full`)}</code>`
    : html`press <b>Full run</b>`;
  const isShortened = report.seeds.kind === 'quick' && missing.length > 0;
  const origin = html`<p class="quiet">The solid bars are measured in simulated runs of this program. The hatched ones
    are the authors' published results. A result from only a few runs is noisy, so it can differ from theirs by
    chance.</p>`;
  return html`<details class="section comparison" ?open=${plots.length > 0}>
    <summary>${title} <small>${plots.length === 0 ? 'not measured' : nothing}</small></summary>
    ${plots.length === 0 ? nothing : origin}
    ${reasons}
    ${isShortened ? html`<p>A quick run leaves out some tests and runs. To get them all, ${fullRun}.</p>` : nothing}
    ${plots.map(plotOf)}
    ${
      percentiles &&
      html`<details><summary>All percentiles</summary>
      ${tableOf('Percentiles', title, percentiles)}</details>`
    }
  </details>`;
}

function plotOf({ caption, statistic, ticks, pairs }: Plot) {
  const gridLines = ticks.map(({ at }) => html`<i class="grid-line" style=${extent(at)}></i>`);
  const cells = (source: string, bar: Bar) =>
    html`<th scope="row">${source}</th><td>${bar.text}</td>
      <td class="track" aria-hidden="true"><div>${gridLines}${shapesOf(bar)}</div></td>`;
  const groups = pairs.map(
    ({ name, runs, measured, published }) => html`<tbody>
      <tr class="measured"><th scope="rowgroup" rowspan="2">${name}</th>${cells(plural(runs, 'run'), measured)}</tr>
      <tr class="published">${cells('published', published)}</tr>
    </tbody>`,
  );
  const labels = ticks.map(({ at, text }) => html`<span style=${extent(at)}>${text}</span>`);
  return html`<table class="plot ${ticks.length === 0 ? 'bars' : ''}">
    <caption>${caption}</caption>
    <thead><tr>
      <td colspan="2"></td><th scope="col">${statistic}</th>
      <td class="track" aria-hidden="true"><div>${labels}</div></td>
    </tr></thead>
    ${groups}
  </table>`;
}

/** The style that places an element on the axis. */
const extent = (from: number, to = from): string => `--from:${100 * from}%;--to:${100 * to}%`;

function shapesOf({ from, to, box }: Bar) {
  const bar = html`<i class="box" style=${extent(from, to)}></i>`;
  if (box === undefined) return bar;
  const isOnAxis = (place: number) => place < 1 || !box.isBeyond;
  return html`<i class="whisker" style=${extent(to, box.whisker)}></i>${isOnAxis(from) ? bar : nothing}
    ${isOnAxis(box.median) ? html`<i class="median" style=${extent(box.median)}></i>` : nothing}
    ${box.isBeyond ? html`<b>→</b>` : nothing}`;
}

/** `rows`: as in `Table`. */
function tableOf(label: string, caption: string, rows: readonly (readonly string[])[]) {
  const [corner, ...heads] = rows[0] ?? [];
  const body = rows
    .slice(1)
    .map(([name, ...cells]) =>
      cells.length === 0
        ? html`<tr><td class="group" colspan=${heads.length + 1}>${name}</td></tr>`
        : html`<tr><th scope="row">${name}</th>${cells.map((it) => html`<td>${it}</td>`)}</tr>`,
    );
  return html`<div class="table" tabindex="0" role="group" aria-label=${label}><table>
    <caption>${caption}</caption>
    <tr><td>${corner}</td>${heads.map((it) => html`<th scope="col">${it}</th>`)}</tr>
    ${body}
  </table></div>`;
}

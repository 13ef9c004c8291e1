/** The class: what needs attention, and the gradebook. */
import { html, nothing } from 'lit-html';
import { plural } from '../../views/reports/style.ts';
import type { AssessmentSummary, LabSummary, Overview, OverviewRow } from './api.ts';
import { matching, type Order, type SortKey, sorted } from './class-order.ts';
import { call, capitalised, type Host, hrefOf, jobButton, onSubmit, type View } from './host.browser.ts';

/** A browser takes long to lay out thousands of cells, so further rows are added as the teacher scrolls to them. */
const ROWS_AT_ONCE = 60;

export class ClassView implements View {
  private readonly host: Host;
  private overview!: Overview;
  private query = '';
  private order: Order = { key: 'attention', isReversed: false };
  private shown = ROWS_AT_ONCE;

  constructor(host: Host) {
    this.host = host;
  }

  async load(): Promise<void> {
    this.overview = await call('overview', null);
  }

  title(): string {
    return this.overview.title;
  }

  template() {
    const { title, problem, notes, assessments } = this.overview;
    const table = problem === undefined ? this.gradebook() : html`<p class="card warning problem">${problem}</p>`;
    return html`<div class="class-view">
      <h1>${title}</h1>
      <ul class="to-do">${this.decisions()}${this.labCards()}${assessments.map(assessmentCard)}</ul>
      ${table} ${notes.map((it) => html`<p class="quiet">${it}</p>`)}
    </div>`;
  }

  private decisions() {
    const { rows, problem } = this.overview;
    const waiting = rows.filter(({ flags }) => flags.some(({ isUrgent }) => isUrgent)).length;
    if (problem !== undefined) return nothing;
    return waiting === 0
      ? html`<li class="card won">No lab grade is waiting for a decision.</li>`
      : html`<li class="card failed"><b>${plural(waiting, 'student')}</b> ${waiting === 1 ? 'is' : 'are'} waiting for
        your decision.</li>`;
  }

  private labCards() {
    return this.overview.labs.map((lab) => {
      const { name, isStale, strays } = lab;
      const stale = html`<li class="card warning"><b>Lab ${name}</b> has changes that are not in its feedback yet.
        ${jobButton(this.host, { kind: 'class', lab: name }, `Update lab ${name}`)}</li>`;
      const unowned = html`<li class="card warning"><details>
        <summary><b>Lab ${name}:</b> ${plural(strays.length, 'upload counts', 'uploads count')} for nobody</summary>
        <ul>${strays.map((it) => html`<li>${it}</li>`)}</ul>
        To count one, open its owner's page and choose it there. To dismiss one, choose it for "nobody" on any page.
      </details></li>`;
      return [isStale ? stale : nothing, strays.length > 0 ? unowned : nothing, this.dismissals(lab)];
    });
  }

  private dismissals({ name, dismissals: { lines, version } }: LabSummary) {
    if (lines.length === 0) return nothing;
    const undo = (remove: number) =>
      this.host.save(async () => {
        this.overview = await call('undoDismissal', { lab: name, version, change: { remove } });
      });
    const items = lines.map(
      ({ value, reason }, nth) => html`<li><span><b>${value}</b><br>${reason}</span>
        <button type="button" aria-label="Undo the dismissal of ${value}" @click=${() => undo(nth)}>Undo</button></li>`,
    );
    return html`<li class="card"><details>
      <summary><b>Lab ${name}:</b> ${plural(lines.length, 'dismissed upload')}</summary>
      <ul class="adjustments">${items}</ul>
    </details></li>`;
  }

  private gradebook() {
    const { rows, columns } = this.overview;
    const found = sorted(matching(rows, this.query), this.order);
    const search = ({ target }: { target: HTMLInputElement }) => {
      this.query = target.value;
      this.showRows(ROWS_AT_ONCE);
    };
    const openFirst = onSubmit(() => found[0] && location.assign(studentHref(found[0])));
    const showMore = ({ target }: { target: HTMLElement }) => {
      const isNearEnd = target.scrollTop + 2 * target.clientHeight > target.scrollHeight;
      if (isNearEnd && this.shown < found.length) this.showRows(this.shown + ROWS_AT_ONCE);
    };
    const showAll = html`<button type="button" @click=${() => this.showRows(found.length)}>Show all
      ${found.length}</button>`;
    return html`<form class="search" role="search" @submit=${openFirst}>
        <input type="search" aria-label="Search" placeholder="Search by name, id or flag" autofocus
          .value=${this.query} @input=${search}>
        <span role="status">
          ${found.length < rows.length ? `${found.length} of` : ''} ${plural(rows.length, 'student')}
        </span>
      </form>
      <div class="gradebook" role="region" aria-label="Gradebook" tabindex="0" @scroll=${showMore}>
        <table>
          <thead><tr>
            ${this.heading('name', 'Student')} ${this.heading('attention', 'Attention')}
            ${this.heading('total', 'Total')}
            ${columns.map(({ title, percent }, nth) => this.heading(nth, capitalised(title), `${percent} %`))}
          </tr></thead>
          <tbody>${found.slice(0, this.shown).map((row) => this.row(row))}</tbody>
        </table>
        ${found.length > this.shown ? showAll : nothing}
      </div>`;
  }

  private showRows(count: number): void {
    this.shown = count;
    this.host.draw();
  }

  private heading(key: SortKey, title: string, aside = '') {
    const isCurrent = this.order.key === key;
    const direction = this.order.isReversed ? 'descending' : 'ascending';
    const sort = () => {
      this.order = { key, isReversed: isCurrent && !this.order.isReversed };
      this.showRows(ROWS_AT_ONCE);
    };
    return html`<th scope="col" class=${key === 'name' || key === 'attention' ? '' : 'number'}
      aria-sort=${isCurrent ? direction : nothing}>
      <button type="button" title=${key === 'name' ? 'Sort by last name' : nothing} @click=${sort}>${title}</button>
      <small>${aside}</small>
    </th>`;
  }

  private row(row: OverviewRow) {
    const { id, name, cells, total, bonus, flags } = row;
    const flagLinks = flags
      .toSorted((a, b) => Number(b.isUrgent) - Number(a.isUrgent))
      .map(
        ({ column, label, isUrgent }) =>
          html`<a class="flag ${isUrgent ? 'is-urgent' : ''}"
            href=${studentHref(row, column)}>${column.replace('lab ', '')}: ${label}</a>`,
      );
    const cellLinks = this.overview.columns.map(
      ({ title }, nth) =>
        html`<td class="number"><a class=${typeof cells[nth] === 'number' ? '' : `is-${cells[nth]}`}
          href=${studentHref(row, title)}
        tabindex="-1">${cells[nth]}</a></td>`,
    );
    return html`<tr>
      <th scope="row"><a href=${studentHref(row)}>${name}</a> ${name === id ? nothing : html`<small>${id}</small>`}</th>
      <td class="flags">${flagLinks}</td>
      <td class="number">
        <b>${total ?? '–'}</b> ${bonus ? html`<small title="bonus">+ ${bonus}</small>` : nothing}
      </td>
      ${cellLinks}
    </tr>`;
  }
}

/** By default, at the column that needs attention most. */
function studentHref(
  { id, flags }: OverviewRow,
  column = (flags.find(({ isUrgent }) => isUrgent) ?? flags[0])?.column,
): string {
  return hrefOf('student', column === undefined ? { id } : { id, column });
}

function assessmentCard({ key, name, students, incomplete, problem }: AssessmentSummary) {
  if (problem !== undefined)
    return html`<li class="card"><details><summary><b>${capitalised(name)}</b> cannot be marked yet
      </summary>${problem}</details></li>`;
  const link = html`<a href=${hrefOf('assessment', { assessment: key })}><b>${capitalised(name)}</b></a>`;
  return incomplete === 0
    ? html`<li class="card won">${link} is marked.</li>`
    : html`<li class="card warning">${link}: no mark yet for ${incomplete} of ${plural(students, 'student')}.</li>`;
}

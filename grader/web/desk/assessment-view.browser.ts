/** A quiz or an exam: its questions, its students by name, and returning its marks. */
import { html, nothing } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { plural } from '../../views/reports/style.ts';
import type { AssessmentPage, AssessmentRow, RowEdit } from './api.ts';
import { byLastName } from './class-order.ts';
import { call, capitalised, downloadList, type Host, hrefOf, jobButton, onSubmit, type View } from './host.browser.ts';

export class AssessmentView implements View {
  private readonly host: Host;
  private readonly key: string;
  private page!: AssessmentPage;
  /** The ids of the rows that had to be looked at when the view was opened. A row must not move once it is settled. */
  private irregular: ReadonlySet<string> | undefined;

  constructor(host: Host, key: string) {
    this.host = host;
    this.key = key;
  }

  async load(): Promise<void> {
    this.page = await call('assessment', { assessment: this.key });
    this.irregular ??= new Set(this.page.rows.filter(isIrregular).map(({ id }) => id));
  }

  title(): string {
    return capitalised(this.page.name);
  }

  template() {
    const { incomplete, students } = this.page;
    const rows = this.page.rows.toSorted(byLastName);
    const irregular = rows.filter(({ id }) => this.irregular?.has(id));
    const state =
      incomplete === 0
        ? `All ${plural(students, 'student')} have a mark.`
        : `There is no mark yet for ${incomplete} of ${plural(students, 'student')}.`;
    return html`<div class="document">
      <h1>${this.title()}</h1>
      <p>${state}</p>
      <section><h2>1. Mark the questions</h2>${this.questions()}</section>
      <section>
        <h2>2. Settle the rest</h2>
        <p class="quiet">These lists have names, so open them after you have marked.</p>
        ${this.rows(`${plural(irregular.length, 'student')} without answers, or with a remark`, irregular)}
          ${this.rejected()}
        ${this.rows(
          'All others',
          rows.filter((it) => !irregular.includes(it)),
        )}
        ${this.absent()}
      </section>
      <section><h2>3. Return the marks</h2>${this.returning()}</section>
    </div>`;
  }

  private questions() {
    const { questions } = this.page;
    const first = questions.find(({ unmarked }) => unmarked > 0);
    const rows = questions.map((question) => {
      const { id, title, answers, unmarked } = question;
      const link = html`<a href=${hrefOf('mark', { assessment: this.key, question: id })}
        ?autofocus=${question === first}>${title}</a>`;
      return html`<tr><th scope="row">${answers === 0 ? title : link}</th>
        <td><progress aria-label="Marked in ${title}" max=${answers || 1} value=${answers - unmarked}></progress></td>
        <td>${answers - unmarked} of ${answers} marked</td></tr>`;
    });
    return html`<table class="progress">${rows}</table>`;
  }

  private rows(title: string, rows: readonly AssessmentRow[]) {
    const items = rows.map((row) => {
      const result = /^\d/.test(row.result) ? `${row.result} of ${row.outOf}` : row.result || 'no mark yet';
      return html`<details class="row"><summary><b>${row.name}</b> <small>${row.id}</small>
          <span class=${row.result === '' ? 'is-pending' : ''}>${result}</span></summary>
        ${rowDetails(this.host, this.key, row, () => this.load())}</details>`;
    });
    return rows.length === 0 ? nothing : html`<details><summary>${title}</summary>${items}</details>`;
  }

  /** A student with a remark may have handed something in, and needs a decision of their own. */
  private absent() {
    const absent = this.page.rows.filter(
      ({ answers, remarks, result }) => answers.length + remarks.length === 0 && result === '',
    );
    const setMissing = () =>
      this.host.save(async () => {
        for (const { id, version } of absent)
          this.page = await call('editRow', { assessment: this.key, id, version, change: { mark: 'missing' } });
      });
    if (absent.length === 0) return nothing;
    return html`<p>${plural(absent.length, 'student has', 'students have')} no answers, no remark and no mark.
      <button type="button" @click=${setMissing}>Set to missing</button></p>`;
  }

  private rejected() {
    const { rejected } = this.page;
    const items = rejected.map(
      ({ label, why, href }) => html`<p>
        <code>${label}</code> ${why} ${href === undefined ? nothing : html`<a href=${href} target="_blank">Read it</a>`}
      </p>`,
    );
    return items.length === 0
      ? nothing
      : html`<details><summary>${plural(items.length, 'file that does', 'files that do')} not count</summary>${items}
        </details>`;
  }

  private returning() {
    const { isStale, folder, downloads, uncounted, rows } = this.page;
    const hasMarks = rows.some(({ result }) => result !== '');
    const exports = html`The marks for your learning platform are under <a href=${hrefOf('return')}>Return
      results</a>.`;
    const current = html`<p>Each student with a mark has a folder in <code>${folder}</code>.
      ${uncounted ? nothing : exports}</p>
      ${downloadList(downloads)}`;
    if (!hasMarks) return html`<p>No student has a mark yet.</p>`;
    return html`${isStale ? html`<p>The feedback does not have the current marks yet.</p>` : current}
      ${uncounted === undefined ? nothing : html`<p class="card warning problem">${uncounted}</p>`}
      ${jobButton(this.host, { kind: 'feedback', assessment: this.key }, 'Write the feedback', isStale)}`;
  }
}

const isIrregular = ({ answers, remarks, toCheck, mark }: AssessmentRow): boolean =>
  answers.length === 0 || remarks.length > 0 || toCheck !== '' || mark !== '';

/** One student's marks, with the means to change them. `reload` is called after a change. */
export function rowDetails(host: Host, assessment: string, row: AssessmentRow, reload: () => Promise<void>) {
  const { id, version, answers, remarks, toCheck, mark, outOf } = row;
  const edit = (change: RowEdit['change']) =>
    host.save(async () => {
      await call('editRow', { assessment, id, version, change });
      await reload();
    });
  const answerRows = answers.map(
    (it) => html`<tr>
      <th scope="row">
        <a href=${hrefOf('mark', { assessment, question: it.question, answer: it.answer })}>${capitalised(it.name)}</a>
      </th>
      <td>${it.mark === '' ? '–' : it.mark} of ${it.maximum}</td>
      <td>${it.texts.map((text) => html`<blockquote>${text}</blockquote>`)}${it.comment}</td>
    </tr>`,
  );
  const table = html`<table class="answers">${answerRows}</table>`;
  const check = html`<p class="card failed">${toCheck} <button type="button" @click=${() => edit('checked')}>
    I have checked it</button></p>`;
  const setTo = (word: string) =>
    html`<button type="button" @click=${() => edit({ mark: word })}>${capitalised(word)}</button>`;
  const replaced = html`<p>The total is set to <b>${mark}</b>, so the questions do not count.
    <button type="button" @click=${() => edit({ mark: '' })}>Undo</button></p>`;
  const form = html`<form class="buttons" @submit=${onSubmit((field) => edit({ mark: field('mark') }))}>
    <label>Set the total, out of ${outOf} <input name="mark" size="4" inputmode="decimal" required autocomplete="off">
      </label>
    <button>Set</button> ${setTo('missing')} ${setTo('excused')}
  </form>`;
  return html`${toCheck === '' ? nothing : check} ${remarks.map((it) => html`<p class="card warning">${it}</p>`)}
    ${answers.length === 0 ? html`<p>There are no answers from this student.</p>` : table}
    ${keyed(version, mark === '' ? form : replaced)}`;
}

/** One student: for each lab, what was graded and why it got its grade; for a quiz or an exam, their marks. */
import { html, nothing } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { listing } from '../report/listing.browser.ts';
import { AdjustmentForm } from './adjustment-form.browser.ts';
import {
  type AdjustmentEdit,
  type Files,
  type LabWork,
  type Line,
  NOBODY,
  type PartCalculation,
  type SimilarProgram,
  type StudentColumn,
  type StudentPage,
} from './api.ts';
import { rowDetails } from './assessment-view.browser.ts';
import { call, capitalised, type Host, hrefOf, jobButton, type View } from './host.browser.ts';

/** What takes the place of the report: the files alone, or beside those of a similar program. */
interface Shown {
  readonly files: Files;
  readonly similar?: SimilarProgram;
  readonly others?: Files;
}

export class StudentView implements View {
  private readonly host: Host;
  private readonly id: string;
  private readonly form: AdjustmentForm;
  private columnTitle: string;
  private page!: StudentPage;
  private shown: Shown | undefined;

  constructor(host: Host, id: string, columnTitle: string) {
    this.host = host;
    this.id = id;
    this.columnTitle = columnTitle;
    this.form = new AdjustmentForm(host, (change) => this.adjust(change));
  }

  async load(): Promise<void> {
    this.page = await call('student', { id: this.id });
    const lab = this.column?.lab;
    const needsFiles = lab?.upload !== undefined && lab.report === undefined;
    const files = needsFiles ? await this.filesOf(lab.id ?? '', lab) : undefined;
    this.shown = files && { files };
  }

  title(): string {
    return this.page.name;
  }

  template() {
    const { name, id, total, freeDays, columns } = this.page;
    const { column } = this;
    const facts = [
      name === id ? [] : id,
      `total ${total ?? 'not known yet'}`,
      freeDays === undefined ? [] : `free late days left: ${freeDays}`,
    ];
    const tabs = columns.map(
      (
        it,
      ) => html`<a href=${hrefOf('student', { id, column: it.title })} aria-current=${it === column ? 'page' : nothing}>
        ${capitalised(it.title)} <b class=${typeof it.cell === 'number' ? '' : `is-${it.cell}`}>${it.cell}</b></a>`,
    );
    return html`<div class="student-view">
      <header>
        <h1>${name}</h1>
        <p class="quiet">${facts.flat().join(' · ')}</p>
        <nav aria-label="Work">${tabs}</nav>
      </header>
      ${column?.lab === undefined ? this.marks(column) : this.lab(column, column.lab)}
    </div>`;
  }

  private get column(): StudentColumn | undefined {
    const { columns } = this.page;
    return columns.find(({ title }) => title === this.columnTitle) ?? columns.findLast(({ lab }) => lab) ?? columns[0];
  }

  /** Undefined if there is no program, as for an upload that could not be read. */
  private filesOf(id: string, { name }: LabWork): Promise<Files | undefined> {
    return call('program', { lab: name, id }).catch(() => undefined);
  }

  private adjust(change: AdjustmentEdit['change']): Promise<boolean> {
    const { name = '', version = '' } = this.column?.lab ?? {};
    return this.host.save(async () => {
      this.page = await call('adjust', { lab: name, id: this.page.id, version, change });
    });
  }

  private marks(column: StudentColumn | undefined) {
    if (column === undefined) return nothing;
    const { assessment } = column;
    const elsewhere = html`<p>The desk cannot show the answers here. The marks are in the file that course.yaml names.
      </p>`;
    return html`<div class="document">
      ${gradeHeading(column)}
      ${assessment === undefined ? elsewhere : rowDetails(this.host, assessment.key, assessment, () => this.load())}
      ${history(column)}
    </div>`;
  }

  private lab(column: StudentColumn, lab: LabWork) {
    const stale = html`<p class="card warning">The feedback and the exports for this lab do not have the latest changes.
      ${jobButton(this.host, { kind: 'class', lab: lab.name }, `Update lab ${lab.name}`)}</p>`;
    return html`<div class="case" role="region" aria-label="The grade" tabindex="0">
        ${gradeHeading(column)} ${this.handedIn(lab)} ${lab.isStale ? stale : nothing} ${this.concerns(lab)}
        ${calculation(column, lab)}
        <section><h3>Adjustments</h3>${this.form.template(this.page, lab)}</section>
        ${this.appeal(lab)} ${this.similar(lab)} ${history(column)}
      </div>
      <div class="evidence">${this.evidence(lab)}</div>`;
  }

  private handedIn({ upload, submitted, due, isLate, group }: LabWork) {
    const waive = html`<button type="button"
      @click=${() => this.form.suggest({ kind: 'submitted', value: 'on time' })}>Waive the late penalty</button>`;
    const fact = (term: string, text: string | undefined) =>
      text === undefined ? nothing : html`<dt>${term}</dt><dd>${text}</dd>`;
    return html`<dl>
        ${fact('Upload', upload ?? 'none')} ${fact('Group', group)} ${fact('Handed in', submitted)} ${fact('Due', due)}
      </dl>
      ${isLate ? html`<p>${waive}</p>` : nothing}`;
  }

  private concerns({ concerns, awaitsRegrade }: LabWork) {
    if (awaitsRegrade)
      return html`<p class="card won">Your decision about the upload is saved, and counts once you update the lab.</p>`;
    return [...new Set(concerns.map(({ heading }) => heading))].map((heading) => {
      const items = concerns
        .filter((it) => it.heading === heading)
        .map(({ text, line }) => {
          if (line === undefined) return html`<p>${text}</p>`;
          return html`<p>${text} <button type="button" @click=${() => this.form.suggest(line)}>
            ${remedyLabel(line)}</button></p>`;
        });
      return html`<div class="card warning"><p><b>${heading}.</b></p>${items}</div>`;
    });
  }

  private appeal(lab: LabWork) {
    if (lab.tests === undefined) return nothing;
    const again = jobButton(this.host, { kind: 'appeal', lab: lab.name, id: this.page.id }, 'Grade it again', false);
    return html`<section><h3>An appeal</h3><ol class="questions">
      <li><b>Did it happen?</b> The report has each failure's run, beside the code that was graded. ${again}</li>
      <li><b>Does the specification allow that run?</b> See <a href=${lab.specification} target="_blank">what it
        promises</a>.</li>
      <li><b>Does the run violate the rule as it is written?</b> Each rule in the calculation links to its exact text.
        </li>
      <li><b>Is the sum right?</b> The calculation accounts for every point.</li>
    </ol></section>`;
  }

  private similar(lab: LabWork) {
    const compare = async (similar: SimilarProgram) => {
      const [files = [], others] = await Promise.all([
        this.filesOf(lab.id ?? '', lab),
        similar.id === undefined ? undefined : this.filesOf(similar.id, lab),
      ]);
      this.show({ files, similar, ...(others && { others }) });
      for (const line of document.querySelectorAll('.files .current')) line.scrollIntoView({ block: 'start' });
    };
    const items = lab.similar.map(
      (it) => html`<li><span>${it.isNearCopy ? html`<b>Near-copy.</b> ` : nothing}${it.text}</span>
        <button type="button" @click=${() => compare(it)}>
          ${it.id === undefined ? 'Show the lines' : 'Compare'}</button></li>`,
    );
    if (items.length === 0) return nothing;
    return html`<section><h3>Similar programs</h3><p class="quiet">These are leads, not verdicts.</p>
      <ul class="adjustments">${items}</ul></section>`;
  }

  private show(shown: Shown | undefined): void {
    this.shown = shown;
    this.host.draw();
  }

  private evidence(lab: LabWork) {
    const { shown } = this;
    if (shown === undefined && lab.report !== undefined)
      return keyed(lab.report, html`<iframe title="The report, with the graded code" src=${lab.report}></iframe>`);
    const back = html`<button type="button" @click=${() => this.show(undefined)}>Back to the report</button>`;
    if (shown === undefined) {
      const why =
        lab.tests === undefined
          ? 'There is no program to show.'
          : 'These results lack the graded files. Update the lab to keep them.';
      return html`<p class="empty">${why}</p>`;
    }
    const { files, similar, others } = shown;
    const lacking =
      lab.tests === undefined
        ? 'The tests gave no report.'
        : 'The report is no longer cached. Grade it again to see it.';
    const places = similar?.places.map((both) => both.join(' and ')).join('; ');
    return html`<div class="comparison">
      <p>${similar === undefined ? lacking : `${similar.text} Compare ${places}.`}
        ${lab.report === undefined ? nothing : back}</p>
      ${fileListings(this.page.name, files, similar?.places[0]?.[0])}
      ${others === undefined ? nothing : fileListings(similar?.id ?? '', others, similar?.places[0]?.[1])}
    </div>`;
  }
}

/** It continues the text of a concern. */
function remedyLabel({ student, kind, value }: Line): string {
  if (student === NOBODY) return 'dismiss it';
  if (kind === 'upload') return value === '' ? 'choose the upload' : `choose ${value}`;
  if (kind === 'submitted') return value === '' ? 'enter the time' : `set the time: ${value}`;
  if (kind === 'override') return value === '' ? 'set the grade' : `set the grade to ${value}`;
  return kind;
}

/** `place`: the line to point out, as in "acceptor.ts:12". */
function fileListings(owner: string, files: Files, place = '') {
  const [, file, line] = /^(.*):(\d+)/.exec(place) ?? [];
  const listings = files.map(
    ([name, text]) =>
      html`<h3>${owner} · ${name}</h3>${listing(text, { current: name === file ? Number(line) : undefined })}`,
  );
  return html`<div class="files" role="region" aria-label="The files of ${owner}" tabindex="0">${listings}</div>`;
}

function gradeHeading({ title, cell, bonus, percent, lab }: StudentColumn) {
  const scale = typeof cell === 'number' ? ` of 100${bonus === 0 ? '' : `, and a bonus of ${bonus}`}` : '';
  return html`<p class="quiet">${capitalised(title)}${lab ? ` · ${lab.title}` : ''} · ${percent} % of the total</p>
    <h2 class="grade"><b>${cell}</b>${scale}</h2>`;
}

function calculation({ notes, cell }: StudentColumn, { parts, tests, specification }: LabWork) {
  const partRows = ({ title, points, of, losses }: PartCalculation) => [
    html`<tr><th scope="row">${title}</th><td>${points} of ${of}</td></tr>`,
    losses.map(({ points, rule, text }) => {
      const link = html`<a href="${specification}#${rule}" target="_blank">${rule}</a>: `;
      return html`<tr class="loss"><td>${rule === undefined ? nothing : link}${text}</td>
        <td>${points < 0 ? `+${-points}` : `−${points}`}</td></tr>`;
    }),
  ];
  const sum =
    tests &&
    html`<tr class="sum"><th scope="row">The tests</th><td>${tests.points} of
      ${tests.of}${tests.bonus ? ` + ${tests.bonus}` : ''}</td></tr>`;
  if (tests === undefined && notes.length === 0) return nothing;
  return html`<section><h3>Calculation</h3><table class="calculation">
    ${parts.map(partRows)} ${sum} ${notes.map((it) => html`<tr><td colspan="2">${it}</td></tr>`)}
    <tr class="sum"><th scope="row">Grade</th><td>${cell}</td></tr>
  </table></section>`;
}

function history({ history: changes }: StudentColumn) {
  const items = changes.map(
    ({ before, after, why }) => html`<li><b>${before === '' ? after : `${before} → ${after}`}</b> ${why}</li>`,
  );
  return items.length === 0 ? nothing : html`<section><h3>History</h3><ol>${items}</ol></section>`;
}

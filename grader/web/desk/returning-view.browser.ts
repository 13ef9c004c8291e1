/** The files that go back to the students and to the learning platform. */
import { html, nothing } from 'lit-html';
import type { LabSummary, Overview } from './api.ts';
import { call, capitalised, downloadList, type Host, hrefOf, jobButton, type View } from './host.browser.ts';

export class ReturningView implements View {
  private readonly host: Host;
  private overview!: Overview;

  constructor(host: Host) {
    this.host = host;
  }

  async load(): Promise<void> {
    this.overview = await call('overview', null);
  }

  title(): string {
    return 'Return results';
  }

  template() {
    const { labs, assessments, problem } = this.overview;
    const links = assessments.map(({ key, name, problem }) =>
      problem === undefined
        ? html`<li><a href=${hrefOf('assessment', { assessment: key })}>${capitalised(name)}</a></li>`
        : nothing,
    );
    const feedback = html`<section><h2>Quizzes and exams</h2>
      <p>Their marks are among the term's files. Their feedback is on their own pages:</p><ul>${links}</ul></section>`;
    return html`<div class="document">
      <h1>Return results</h1>
      ${problem === undefined ? this.term() : html`<p class="card warning problem">${problem}</p>`}
      ${links.some((it) => it !== nothing) ? feedback : nothing} ${labs.map((it) => this.lab(it))}
    </div>`;
  }

  private term() {
    const { isStale, downloads, notes } = this.overview;
    const state = isStale
      ? 'The files for the term do not have the current grades yet.'
      : 'These files are up to date.';
    return html`<section>
      <h2>The term</h2>
      <p>${state} ${notes.join(' ')}</p>
      ${isStale ? nothing : downloadList(downloads)}
      ${jobButton(this.host, { kind: 'gradebook' }, "Write the term's files", isStale)}
    </section>`;
  }

  private lab({ name, title, isStale, downloads, classPage, folder, advice }: LabSummary) {
    const lecture = html`<a href=${classPage ?? ''} target="_blank">How the class did</a> names nobody, and is for a
      lecture.`;
    const current = html`<p>In <code>${folder}</code>, <code>feedback/</code> has a folder for each student.
      ${classPage === undefined ? nothing : lecture}</p>${downloadList(downloads)}
      ${advice === undefined ? nothing : html`<p class="card warning">${advice}</p>`}`;
    return html`<section>
      <h2>Lab ${name} · ${title}</h2>
      ${isStale ? html`<p>The feedback and the files for this lab do not have the latest changes yet.</p>` : current}
      ${jobButton(this.host, { kind: 'class', lab: name }, `Update lab ${name}`, isStale)}
    </section>`;
  }
}

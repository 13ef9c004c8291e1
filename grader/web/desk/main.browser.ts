/** The desk's script: its frame, and which view it shows. Every string reaches the page as text. */
import { html, nothing, render } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { mark } from '../page/mark.ts';
import { svgElement } from '../page/markup.browser.ts';
import type { Job, JobResult } from './api.ts';
import { AssessmentView } from './assessment-view.browser.ts';
import { ClassView } from './class-view.browser.ts';
import { CallError, call, type Host, hrefOf, type View } from './host.browser.ts';
import { MarkingView } from './marking-view.browser.ts';
import { ReturningView } from './returning-view.browser.ts';
import { StudentView } from './student-view.browser.ts';

const jobTitles: Record<Job['kind'], string> = {
  class: 'Updating the lab',
  gradebook: "Writing the term's table",
  appeal: 'Grading again',
  feedback: 'Writing the feedback',
};

class Frame implements Host {
  private readonly root = document.getElementById('desk') as HTMLElement; // the page has it
  private readonly logo = svgElement(mark);
  /** It outlives the other views, so that the search and the order are as the teacher left them. */
  private readonly classView = new ClassView(this);
  /** Undefined while it is being loaded for the first time, or if that has failed. */
  private view: View | undefined;
  private wanted: View | undefined;
  /** Why the view could not be loaded, and why the last change was not saved. */
  private loadError = '';
  private saveError = '';
  private hasCancelled = false;
  private hasMissedKey = false;
  /** The address of `view`. */
  private address = location.href;
  private status = '';
  private saving: Promise<boolean> = Promise.resolve(true);
  private unsaved = 0;
  private job: { readonly job: Job; readonly result?: JobResult } | undefined;

  constructor() {
    addEventListener('hashchange', () => void this.open());
    addEventListener('beforeunload', (event) => this.unsaved > 0 && event.preventDefault());
    document.addEventListener('keydown', (event) => {
      const isTyping = (event.target as Element).closest('input:not([type=checkbox]), textarea, select') !== null;
      const isShortcut = event.ctrlKey || event.metaKey || event.altKey;
      if (!isTyping && !isShortcut) this.onKey(event);
    });
    void this.open();
  }

  get isRunning(): boolean {
    return this.job !== undefined && this.job.result === undefined;
  }

  draw(): void {
    document.title = `${this.view?.title() ?? 'Desk'} · Lockstep`;
    this.root.ariaBusy = String(this.view !== this.wanted || this.unsaved > 0 || this.isRunning);
    render(this.template(), this.root);
  }

  save(change: () => Promise<unknown>): Promise<boolean> {
    const before = this.unsaved === 0 ? Promise.resolve(true) : this.saving;
    this.unsaved++;
    this.status = 'Saving …';
    this.draw();
    this.saving = before.then(async (mayGoOn) => {
      const isSaved = mayGoOn && (await this.attempt(change));
      this.hasCancelled = !mayGoOn;
      this.unsaved--;
      if (this.unsaved === 0) this.status = isSaved ? 'Saved' : 'Not saved';
      this.draw();
      return isSaved;
    });
    return this.saving;
  }

  run(job: Job): void {
    this.job = { job };
    this.draw();
    const failed = ({ message }: Error): JobResult => ({ command: '', output: message, isOk: false });
    void call('run', job)
      .catch(failed)
      .then(async (result) => {
        await this.load(this.view);
        this.job = { job, result };
        this.draw();
      });
  }

  /** Once a key has had no effect, those after it would mark the wrong answers, so they wait for a person to look. */
  private onKey(event: KeyboardEvent): void {
    const isLeaving = this.view !== this.wanted || location.href !== this.address;
    if (event.key === 'Escape') this.dismiss();
    else if (isLeaving) this.hasMissedKey ||= Boolean(this.wanted?.onKey) && event.key.length === 1;
    else if (this.saveError === '' && !this.hasMissedKey) this.view?.onKey?.(event);
  }

  /** Its error stays on the screen until the teacher closes it or saves something, even if they go to another view. */
  private async attempt(change: () => Promise<unknown>): Promise<boolean> {
    try {
      await change();
      this.saveError = '';
      return true;
    } catch (error) {
      this.saveError = `Not saved. ${(error as Error).message}`; // only errors are thrown
      if (error instanceof CallError && error.isConflict) await this.load(this.view);
      return false;
    }
  }

  private dismiss(): void {
    this.loadError = '';
    this.saveError = '';
    this.hasCancelled = false;
    this.hasMissedKey = false;
    this.draw();
  }

  private async load(view: View | undefined): Promise<boolean> {
    try {
      await view?.load();
      this.loadError = '';
      return true;
    } catch (error) {
      this.loadError = (error as Error).message; // as above
      return false;
    }
  }

  private async open(): Promise<void> {
    const view = this.viewAt(location.hash);
    this.wanted = view;
    this.draw();
    if (this.unsaved > 0 && !(await this.saving)) {
      // The view that we were leaving still has what could not be saved.
      history.replaceState(null, '', this.address);
      this.wanted = this.view;
      this.draw();
      return;
    }
    const isLoaded = await this.load(view);
    if (this.wanted !== view) return;
    this.view = isLoaded ? view : undefined;
    this.wanted = this.view;
    this.address = location.href;
    if (this.saveError === '') this.status = '';
    this.draw();
    this.root.querySelector<HTMLElement>('main [autofocus]')?.focus();
  }

  private viewAt(hash: string): View {
    const [name, query] = hash.slice(1).split('?');
    const parameter = (key: string) => new URLSearchParams(query).get(key) ?? '';
    const assessment = parameter('assessment');
    if (name === 'student') return new StudentView(this, parameter('id'), parameter('column'));
    if (name === 'assessment') return new AssessmentView(this, assessment);
    if (name === 'mark')
      return new MarkingView(this, { assessment, question: parameter('question') }, parameter('answer'));
    return name === 'return' ? new ReturningView(this) : this.classView;
  }

  private template() {
    const link = (view: string, label: string, isCurrent: boolean) =>
      html`<a href=${hrefOf(view)} aria-current=${isCurrent ? 'page' : nothing}>${label}</a>`;
    const messages = [
      this.saveError,
      this.hasCancelled && 'What you changed after that was not saved either.',
      this.loadError,
      this.hasMissedKey && 'You pressed a key while the page was loading, and no key has had any effect since.',
      (this.saveError || this.hasMissedKey) && this.view?.onKey && 'Close this message to go on with the keyboard.',
    ];
    const error = messages.filter(Boolean).join('\n');
    const alert = html`<div class="card failed alert" role="alert">
      <p>${error}</p><button type="button" @click=${() => this.dismiss()}>Close<kbd>Esc</kbd></button>
    </div>`;
    return html`<header class="desk-bar">
        <b>${this.logo} Lockstep</b>
        <nav>
          ${link('class', 'Class', this.view === this.classView)}
          ${link('return', 'Return results', this.view instanceof ReturningView)}
        </nav>
        <p role="status">${this.status}</p>
      </header>
      ${error === '' ? nothing : alert}
      <main ?inert=${this.view !== this.wanted}>${keyed(this.view, this.view?.template())}</main>
      ${this.jobPanel()}`;
  }

  private jobPanel() {
    if (this.job === undefined) return nothing;
    const { job, result } = this.job;
    const title = jobTitles[job.kind];
    if (result === undefined)
      return html`<section class="job" aria-label=${title}><h2 role="status">${title} …</h2>
        <p>A program that must be tested takes from a few seconds to a few minutes.</p></section>`;
    const close = () => {
      this.job = undefined;
      this.draw();
    };
    // Other refusals mention the option too, but do not list the grades that it would cost.
    const mayLower = !result.isOk && job.kind !== 'appeal' && /would\s+lower\s+or\s+remove/.test(result.output);
    const lower = html`<button type="button" @click=${() => this.run({ ...job, allowLower: true } as Job)}>
      Accept these lower grades</button>`;
    return html`<section class="job ${result.isOk ? '' : 'is-failed'}" aria-label=${title}>
      <h2 role="status">${title}: ${result.isOk ? 'done' : 'read this'}</h2>
      <details ?open=${!result.isOk || job.kind !== 'class'}>
        <summary>${result.command ? html`<code>${result.command}</code>` : 'Details'}</summary>
        <pre tabindex="0">${result.output}</pre>
      </details>
      <p class="buttons">${mayLower ? lower : nothing}<button type="button" class="primary" @click=${close}>
        Close</button></p>
    </section>`;
  }
}

new Frame();

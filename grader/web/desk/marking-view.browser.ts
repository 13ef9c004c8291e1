/** Marks one question, answer by answer, from the keyboard. It never has a student's name. */
import { html, nothing } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { live } from 'lit-html/directives/live.js';
import { plural } from '../../views/reports/style.ts';
import {
  itemStarting,
  itemUsedBy,
  type Marking,
  type QuestionAddress,
  type QuestionPage,
  type RubricItem,
  type ShownAnswer,
} from './api.ts';
import { AttemptPlayer } from './attempt-player.browser.ts';
import { call, type Host, hrefOf, onSubmit, type View } from './host.browser.ts';

/** The items after these have no key. */
const DIGITS = '123456789';

const NO_ANSWERS = html`<p class="empty">Nobody has answered this question.</p>`;

const PLAYER_KEYS = html`<p class="quiet">
  <kbd>←</kbd> <kbd>→</kbd> step through the moves, and <kbd>[</kbd> <kbd>]</kbd> through the attempts.
</p>`;

const markingOf = ({ mark, comment }: Marking): Marking => ({ mark, comment });

export class MarkingView implements View {
  private readonly host: Host;
  private readonly address: QuestionAddress;
  private page!: QuestionPage;
  /** The key of the answer on the screen. */
  private current: string;
  private player: AttemptPlayer | undefined;
  private marksIdentical = true;
  private isEditingRubric = false;
  /** Those that can be undone, oldest first. */
  private changes: { readonly before: readonly ShownAnswer[]; readonly to: Marking }[] = [];
  /** By the answer's key: what is on its way to the disk, and what waits in the form, half typed or after a failure. */
  private readonly unsaved = new Map<string, Marking>();
  private readonly drafts = new Map<string, Marking>();

  /** `first`: the key of the answer to start with. Default: the first without a mark. */
  constructor(host: Host, address: QuestionAddress, first: string) {
    this.host = host;
    this.address = address;
    this.current = first;
  }

  async load(): Promise<void> {
    this.page = await call('question', this.address);
    this.changes = []; // it is loaded again only if somebody else has changed something
    const { answers } = this.page;
    this.turnTo(this.answer ?? answers.find(({ mark }) => mark === '') ?? answers[0]);
  }

  title(): string {
    return this.page.title;
  }

  onKey(event: KeyboardEvent): void {
    const focus = (name: string) => () =>
      document.querySelector<HTMLInputElement>(`.own-marking [name=${name}]`)?.select();
    const actions: Record<string, (() => unknown) | undefined> = {
      j: () => this.move(1),
      k: () => this.move(-1),
      n: () => this.page.next !== undefined && location.assign(this.nextHref),
      m: focus('mark'),
      c: focus('comment'),
      u: () => this.undo(),
      l: () => this.player?.chooseLongest(),
      p: () => this.player?.play(),
      ArrowLeft: () => this.player?.step(-1),
      ArrowRight: () => this.player?.step(1),
      '[': () => this.player?.switchAttempt(-1),
      ']': () => this.player?.switchAttempt(1),
    };
    const item = this.page.rubric[DIGITS.indexOf(event.key)];
    const action = item === undefined ? actions[event.key] : () => this.apply(item);
    if (action === undefined) return;
    event.preventDefault();
    // A key that is held down must not mark answers that nobody has read.
    if (!event.repeat || (item === undefined && event.key !== 'u')) void action();
  }

  template() {
    const { answer, answers } = this;
    const { title } = this.page;
    const marked = this.page.answers.filter(({ mark }) => mark !== '').length;
    return html`<div class="marking-view">
      <header>
        <a href=${hrefOf('assessment', { assessment: this.address.assessment })}>All questions</a>
        <h1>${title}</h1>
        <p>Answer ${answers.findIndex(({ key }) => key === this.current) + 1} of ${answers.length}</p>
        <button type="button" @click=${() => this.move(-1)}>Previous<kbd>k</kbd></button>
        <button type="button" @click=${() => this.move(1)}>Next<kbd>j</kbd></button>
        <progress aria-label="Marked" max=${answers.length || 1} value=${marked}></progress>
        <p>${marked} marked</p>
      </header>
      ${answer === undefined ? NO_ANSWERS : [this.work(answer), this.panel(answer)]}
    </div>`;
  }

  /** As they will be once everything is saved. */
  private get answers(): ShownAnswer[] {
    return this.page.answers.map((it) => ({ ...it, ...this.unsaved.get(it.key) }));
  }

  private get answer(): ShownAnswer | undefined {
    return this.answers.find(({ key }) => key === this.current);
  }

  private get nextHref(): string {
    return hrefOf('mark', { ...this.address, question: this.page.next ?? '' });
  }

  private turnTo(answer: ShownAnswer | undefined): void {
    if (answer === undefined || (answer.key === this.current && this.player !== undefined)) return;
    this.current = answer.key;
    this.player?.stop();
    this.player = new AttemptPlayer({ ...this.address, answer: answer.key }, () => this.host.draw());
  }

  private move(by: number): void {
    const { answers } = this.page;
    this.turnTo(answers[answers.findIndex(({ key }) => key === this.current) + by]);
    this.host.draw();
  }

  /** The other answers with the same words, apart from any that have been given a different mark. */
  private identicalTo(answer: ShownAnswer): ShownAnswer[] {
    const agrees = ({ mark, comment }: Marking) => mark === '' || (mark === answer.mark && comment === answer.comment);
    return this.answers.filter((it) => it.key !== answer.key && it.group === answer.group && agrees(it));
  }

  private apply({ points, text }: RubricItem): void {
    // The examiner's own words stay, whichever item they followed.
    const { comment = '' } = this.drafts.get(this.current) ?? this.answer ?? {};
    const own = comment.slice(itemStarting(comment, this.page.rubric)?.text.length ?? 0);
    this.mark({ mark: String(points), comment: `${text} ${own.trim()}`.trim() });
  }

  private mark(to: Marking): void {
    const { answer } = this;
    if (answer === undefined) return;
    const before = [answer, ...(this.marksIdentical ? this.identicalTo(answer) : [])];
    this.changes.push({ before, to });
    this.save(before, to);
    const all = this.answers;
    const place = all.findIndex(({ key }) => key === answer.key);
    if (to.mark !== '') this.turnTo([...all.slice(place), ...all].find(({ mark }) => mark === ''));
    this.host.draw();
  }

  private undo(): void {
    const last = this.changes.pop();
    if (last === undefined) return;
    this.turnTo(last.before[0]);
    for (const old of last.before) this.save([{ ...old, ...last.to }], markingOf(old));
  }

  /**
   * The next key does not wait for this, so keys mean the same however slow the disk is. An examiner who marks paper
   * sheets is not looking at the screen, and one lost key would give each later mark to the wrong student.
   */
  private save(before: readonly ShownAnswer[], to: Marking): void {
    const answers = before.map((it) => ({ key: it.key, ...markingOf(it) }));
    for (const { key } of answers) {
      this.unsaved.set(key, to);
      this.drafts.delete(key);
    }
    const saving = this.host.save(async () => {
      await call('mark', { ...this.address, answers, to });
      // Nothing else is brought up to date, or the next key could replace a colleague's mark that nobody has seen.
      const isChanged = ({ key }: ShownAnswer) => answers.some((it) => it.key === key);
      this.page = { ...this.page, answers: this.page.answers.map((it) => (isChanged(it) ? { ...it, ...to } : it)) };
      for (const { key } of answers) if (this.unsaved.get(key) === to) this.unsaved.delete(key);
    });
    void saving.then((isSaved) => isSaved || this.returnTo(before[0]));
  }

  /** For a save that has failed. It has cancelled those behind it, which then find nothing left to do. */
  private returnTo(answer: ShownAnswer | undefined): void {
    if (this.unsaved.size === 0) return;
    for (const [key, marking] of this.unsaved) this.drafts.set(key, this.drafts.get(key) ?? marking);
    this.unsaved.clear();
    this.changes = [];
    this.turnTo(this.answers.find(({ key }) => key === answer?.key));
    this.host.draw();
  }

  private work(answer: ShownAnswer) {
    const { sheet, texts } = answer;
    if (sheet !== undefined)
      return html`<div class="work">
        <p class="sheet">The answer is on the paper sheet <b>${sheet.code}</b>. The sheets come in the order in which
          they were printed.</p>
        ${keyed(sheet.href, html`<iframe title="The key" tabindex="-1" src=${sheet.href}></iframe>`)}
      </div>`;
    const facts = this.page.facts.map(([term, text]) => html`<dt>${term}</dt><dd>${text}</dd>`);
    return html`<div class="work">
      <dl>${facts}</dl>
      <div class="texts" role="region" aria-label="The student's answer" tabindex="0" ?hidden=${texts.length === 0}>
        ${texts.length > 1 ? html`<p class="quiet">The student handed in ${texts.length} versions.</p>` : nothing}
        ${texts.map((it) => html`<blockquote>${it}</blockquote>`)}
      </div>
      ${this.player?.template()}
    </div>`;
  }

  private panel(answer: ShownAnswer) {
    const { maximum, answers, next } = this.page;
    const onward =
      next === undefined
        ? html`<a href=${hrefOf('assessment', { assessment: this.address.assessment })}>Settle the rest, and return
          the marks</a>`
        : html`<a href=${this.nextHref}>Next question</a> <kbd>n</kbd>`;
    const done = html`<p class="card won">Every answer to this question is marked. ${onward}</p>`;
    const toggle = () => {
      this.isEditingRubric = !this.isEditingRubric;
      this.host.draw();
    };
    return html`<div class="panel">
      <h2 class="grade"><b>${answer.mark === '' ? '–' : answer.mark}</b> of ${maximum}</h2>
      ${answers.every(({ mark }) => mark !== '') ? done : nothing} ${this.identical(answer)}
      <h3>Rubric <button type="button" @click=${toggle}>${this.isEditingRubric ? 'Done' : 'Edit'}</button></h3>
      ${this.isEditingRubric ? this.rubricEditor() : this.rubric(answer)} ${this.ownMarking(answer)}
      <p class="buttons"><button type="button" ?disabled=${this.changes.length === 0} @click=${() => this.undo()}>
        Undo<kbd>u</kbd></button></p>
      ${answer.sheet === undefined ? PLAYER_KEYS : nothing}
    </div>`;
  }

  private identical(answer: ShownAnswer) {
    const count = this.page.answers.filter(({ group }) => group === answer.group).length - 1;
    const differing = count - this.identicalTo(answer).length;
    const toggle = ({ target }: { target: HTMLInputElement }) => {
      this.marksIdentical = target.checked;
    };
    if (count === 0) return nothing;
    return html`<div class="card warning">
      <p><b>${plural(count, 'other answer has', 'other answers have')} the same words.</b>
        ${differing === 0 ? '' : `${plural(differing, 'keeps', 'keep')} a different mark or comment.`}</p>
      <label><input type="checkbox" .checked=${this.marksIdentical} @change=${toggle}> Mark them together</label>
    </div>`;
  }

  private rubric(answer: ShownAnswer) {
    const { rubric } = this.page;
    const items = rubric.map(
      (item, nth) => html`<li><button type="button" aria-pressed=${item === itemUsedBy(answer, rubric)}
        @click=${() => this.apply(item)}>
        <kbd>${DIGITS[nth] ?? ' '}</kbd><span>${item.text}</span><b>${plural(item.points, 'mark')}</b></button></li>`,
    );
    return html`<ul class="rubric">${items}</ul>`;
  }

  private rubricEditor() {
    const { rubric, answers } = this.page;
    const edit = (index: number, item: RubricItem | undefined) =>
      this.host.save(async () => {
        this.page = await call('editRubric', { ...this.address, rubric, index, item });
        this.changes = []; // their marks may have changed with the item
      });
    const forms = [...rubric, undefined].map((item, nth) => {
      const submit = onSubmit((field) => edit(nth, { points: Number(field('points')), text: field('text') }));
      const uses = answers.filter((it) => item !== undefined && itemUsedBy(it, rubric) === item).length;
      const remove = html`<button type="button" @click=${() => edit(nth, undefined)}>Remove</button>`;
      return html`<form class="rubric-item" aria-label=${item === undefined ? 'New item' : `Item ${nth + 1}`}
        @submit=${submit}>
        <textarea name="text" aria-label="Text" rows="2" required .value=${item?.text ?? ''}></textarea>
        <p class="buttons">
          <input name="points" aria-label="Marks" type="number" min="0" max=${this.page.maximum} step="any" required
            .value=${String(item?.points ?? '')}>
          <small>${uses === 0 ? '' : `Changes ${plural(uses, 'answer')}`}</small>
          ${item === undefined ? nothing : remove}<button>${item === undefined ? 'Add' : 'Change'}</button>
        </p>
      </form>`;
    });
    return keyed(JSON.stringify(rubric), forms);
  }

  private ownMarking(answer: ShownAnswer) {
    const { mark, comment } = this.drafts.get(answer.key) ?? answer;
    const leave = () => (document.activeElement as HTMLElement | null)?.blur();
    const submit = onSubmit((field) => {
      leave();
      this.mark({ mark: field('mark').trim(), comment: field('comment').trim() });
    });
    const keep = ({ target: { name, value } }: { target: HTMLInputElement }) =>
      this.drafts.set(answer.key, { mark, comment, ...this.drafts.get(answer.key), [name]: value });
    const onKey = (event: KeyboardEvent) => {
      if (event.key === 'Escape') leave();
      if (event.key !== 'Enter' || event.isComposing) return;
      event.preventDefault();
      (event.currentTarget as HTMLFormElement).requestSubmit(); // it handles the form's keys
    };
    const form = html`<form class="own-marking" @submit=${submit} @keydown=${onKey} @input=${keep}>
      <label><span>Another mark <kbd>m</kbd></span><input name="mark" inputmode="decimal" autocomplete="off" size="4"
        .value=${live(mark)}></label>
      <label><span>Comment, which the student sees <kbd>c</kbd></span><textarea name="comment" rows="3"
        .value=${live(comment)}></textarea></label>
      <p class="buttons"><button class="primary">Save<kbd>Enter</kbd></button></p>
    </form>`;
    return keyed(answer.key, form);
  }
}

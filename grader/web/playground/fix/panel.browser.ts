/** The side panel of a challenge that can be fixed: its flawed lines, and after a win the player's own. */
import { html, nothing } from 'lit-html';
import { icon } from '../../stage/icons.browser.ts';
import type { ScreenState } from '../challenge/controller.browser.ts';
import type { Replay, ShownText } from '../challenge/display.ts';
import { type PanelParts, remedy, wonIn } from '../challenge/panel.browser.ts';
import type { ChallengeProgress } from '../challenge/progress.ts';
import { withCode } from '../challenge/texts.browser.ts';
import type { ChallengeView } from '../challenge/view.browser.ts';
import type { Checked, Fixer } from './fixer.browser.ts';
import { firstDraft, listing } from './listing.browser.ts';
import { describeLastRun, describeMilestones, describeOutcome, heldAfter } from './outcome.ts';
import type { ShownRepair } from './page-data.ts';

export interface FixPanelOptions {
  readonly text: ShownText;
  readonly repair: ShownRepair;
  readonly progress: ChallengeProgress;
  readonly view: () => Pick<ChallengeView, 'update' | 'watch'> | undefined;
  /** Undefined if this page has no compiler. May reject. */
  readonly loadFixer: (() => Promise<Fixer>) | undefined;
  /** The buttons that lead on from a challenge that is finished, and the link for a player who gives up. */
  readonly onward: () => unknown;
  readonly skip: () => unknown;
}

/** A check, and what it was of. */
interface Attempt extends Checked {
  readonly lines: string;
  readonly attack: readonly string[];
}

/** How long the green banner stays before the model checker's own attack starts, in ms. */
const PAUSE_MS = 2500;

export class FixPanel {
  private readonly options: FixPanelOptions;
  private draft: string;
  private fixer: Promise<Fixer> | undefined;
  /** Set while a check runs. */
  private checking: AbortController | undefined;
  private attempt: Attempt | undefined;
  /** The lines that ran in each of the replays that this panel has started. */
  private readonly linesIn = new WeakMap<Replay, string>();
  /** The first hint is the challenge's `fix` in words, and the second its `reference`. */
  private hintsShown = 0;
  private state: ScreenState | undefined;

  constructor(options: FixPanelOptions) {
    this.options = options;
    this.draft = options.progress.read().draft ?? firstDraft(options.repair.excerpt);
  }

  parts(state: ScreenState): PanelParts {
    this.state = state;
    const { own } = state;
    const strip = this.options.repair.excerpt.flawed.map((it) => it.trim()).join(' ');
    if (own.violation === undefined) {
      this.checking?.abort();
      return { body: this.code(state, 'plain'), strip };
    }
    if (this.options.loadFixer === undefined)
      return { body: this.withoutCompiler(state), actions: html`${this.options.onward()}` };
    if (this.attempt?.attack.join() !== own.moves.join()) this.attempt = undefined;
    const isFixed = this.attempt?.outcome.kind === 'fixed' && this.attempt.lines === this.draft;
    return {
      header: this.header(state, isFixed),
      body: html`${this.code(state, isFixed ? 'fixed' : 'editable')}${this.explanation(isFixed)}`,
      actions: isFixed ? html`${this.options.onward()}` : this.actions(),
      summary: this.words(state, isFixed)?.title ?? 'Now fix the flaw',
    };
  }

  /** A failure stays while the player edits, but a success holds only for the lines that were checked. */
  private words({ own }: ScreenState, isFixed: boolean) {
    const { attempt } = this;
    if (attempt === undefined || (attempt.outcome.kind === 'fixed' && !isFixed)) return undefined;
    return describeOutcome(attempt.outcome, own.limits, this.options.repair.excerpt.before.length);
  }

  private header(state: ScreenState, isFixed: boolean) {
    const { excerpt, question } = this.options.repair;
    const lines = excerpt.flawed.length === 1 ? 'line' : 'lines';
    const { title, text } = this.words(state, isFixed) ?? {
      title: `Now fix the ${lines}, and watch your attack fail`,
      text: question,
    };
    const fixed = html`<p class="won-in">${icon('check')}<span>Broken, and fixed</span></p>`;
    return html`${isFixed ? fixed : wonIn(state.own)}
      <div class="outcome" role="status"><h2>${title}</h2><p>${withCode(text)}</p></div>`;
  }

  private code({ shown, replay }: ScreenState, mode: 'plain' | 'editable' | 'fixed') {
    const { excerpt, runsOn } = this.options.repair;
    const original = firstDraft(excerpt);
    const lines = mode === 'plain' ? original : this.draft;
    const linesOnStage = (replay && this.linesIn.get(replay)) ?? original;
    const { text, values } = describeLastRun(shown);
    const whose = linesOnStage === original ? 'The original: ' : 'Your last version: ';
    const ran = lines === linesOnStage ? text : whose + text.charAt(0).toLowerCase() + text.slice(1);
    // Until the win, the note keeps its height, so that no line moves during the game.
    const note = mode === 'editable' && values !== '' ? html`${ran}, with <code>${values}</code>` : html`${ran}`;
    const editing = {
      draft: this.draft,
      onInput: (draft: string) => this.edit(draft),
      onFocus: () => void this.loadFixer().catch(() => {}), // a check will try again, and report it
      onSubmit: () => void this.check(),
    };
    const mark = mode === 'fixed' ? 'fixed' : 'flawed';
    const title = lines === original ? 'The flawed TypeScript' : 'Your code';
    return html`<h3 class="excerpt-title">${title} <span>on ${runsOn}</span></h3>
      ${listing({ excerpt, mark, note, editing: mode === 'plain' ? undefined : editing })}`;
  }

  private explanation(isFixed: boolean) {
    const { text, repair } = this.options;
    const { outcome } = this.attempt ?? {};
    const moral = html`<h3>What went wrong</h3><p>${withCode(text.moral ?? '')}</p>`;
    if (isFixed && outcome?.kind === 'fixed')
      return html`<h3>It still works</h3><p>${describeMilestones(outcome.reached)}</p>${moral}${remedy(text)}`;
    const reference = html`<pre class="reference">${repair.reference}</pre>
      <button type="button" class="as-link" @click=${() => this.useReference()}>Use this fix</button>`;
    const hints = html`<div class="fix-hints" tabindex="-1">
      <p><b>Hint.</b> ${withCode(text.fix ?? '')}</p>${this.hintsShown > 1 ? reference : nothing}
    </div>`;
    return html`${this.hintsShown > 0 ? hints : nothing}${moral}`;
  }

  private actions() {
    const { checking, hintsShown } = this;
    const hint = html`<button type="button" class="as-link" @click=${() => this.showHint()}
      >${hintsShown === 0 ? 'Hint' : 'Show a fix'}</button>`;
    return html`<button type="button" class="pill primary" @click=${() => (checking ? checking.abort() : this.check())}
        >${checking ? html`Checking … Stop` : html`${icon('play')}Replay my attack`}</button>
      <div class="fix-links">${hint}${this.options.skip()}</div>`;
  }

  private withoutCompiler(state: ScreenState) {
    const { text, repair } = this.options;
    return html`${this.code(state, 'plain')}${remedy(text)}
      <h3>The lines, fixed</h3><pre class="reference">${repair.reference}</pre>
      <p class="quiet">To try a fix of your own, open this challenge on the course’s web site. This copy of the page has
        no compiler.</p>`;
  }

  private edit(draft: string): void {
    this.draft = draft;
    this.options.progress.saveDraft(draft);
    this.update();
  }

  private showHint(): void {
    this.hintsShown++;
    this.update();
    const hints = document.querySelector<HTMLElement>('.fix-hints');
    hints?.focus({ preventScroll: true });
    hints?.scrollIntoView({ block: 'nearest' });
  }

  private useReference(): void {
    this.edit(this.options.repair.reference);
    document.querySelector<HTMLElement>('.excerpt textarea')?.focus();
  }

  private loadFixer(): Promise<Fixer> {
    const load = this.options.loadFixer ?? (() => Promise.reject(new Error('This page has no compiler.')));
    this.fixer ??= load().then(
      (fixer) => {
        fixer.warmUp();
        return fixer;
      },
      (error) => {
        this.fixer = undefined;
        throw error;
      },
    );
    return this.fixer;
  }

  private async check(): Promise<void> {
    const { draft: lines, state } = this;
    if (state === undefined || this.checking !== undefined) return;
    const attack = state.own.moves;
    const checking = new AbortController();
    const { signal } = checking;
    this.checking = checking;
    this.update();
    const text = 'The page could not download the model checker. Check your connection, and try again.';
    const checked = await Promise.race([
      this.loadFixer().then(
        (fixer) => fixer.check(lines, attack, signal),
        (): Checked => ({ outcome: { kind: 'unchecked', text } }),
      ),
      // A download cannot be stopped, but the player need not wait for it.
      new Promise<undefined>((resolve) => signal.addEventListener('abort', () => resolve(undefined))),
    ]);
    this.checking = undefined;
    if (checked === undefined || signal.aborted) return this.update();
    this.attempt = { ...checked, lines, attack };
    if (checked.outcome.kind === 'fixed') this.options.progress.saveFixed();
    this.update();
    document.querySelector('.panel-text')?.scrollTo(0, 0);
    // The verdict stands even if its runs cannot be shown.
    await this.show(this.attempt).catch(() => {});
  }

  /** Plays the player's attack on their code, and then the model checker's run if it has one. */
  private async show(attempt: Attempt): Promise<void> {
    const { outcome, positionAfter, lines } = attempt;
    if (positionAfter === undefined) return;
    const watch = async (run: Omit<Replay, 'positionAfter' | 'plays'>) => {
      const replay = { ...run, positionAfter, plays: true };
      this.linesIn.set(replay, lines);
      await this.options.view()?.watch(replay);
      return replay;
    };
    const title = 'Your attack, on your code';
    if (outcome.kind === 'same-attack')
      await watch({ title, moves: outcome.moves, headline: 'Your attack still works' });
    if (outcome.kind === 'error' && outcome.moves.length > 0) {
      // A node whose restart fails has no state that the stage could show.
      const moves = outcome.moves.at(-1)?.startsWith('restart ') ? outcome.moves.slice(0, -1) : outcome.moves;
      await watch({ title: outcome.replay ? 'A run in which your code fails' : title, moves });
    }
    if (outcome.kind === 'stalls') await watch({ title, moves: outcome.replay.moves });
    if (outcome.kind !== 'fixed' && outcome.kind !== 'other-attack' && outcome.kind !== 'unfinished') return;
    if (outcome.replay === undefined) return;
    const { moves } = outcome.replay;
    const first = await watch({ title, moves, held: heldAfter(outcome.replay, await positionAfter(moves)) });
    if (outcome.kind !== 'other-attack') return;
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    if (this.attempt !== attempt || this.state?.replay !== first) return;
    await watch({ title: 'The model checker’s attack', moves: outcome.moves, headline: 'Another attack works' });
  }

  private update(): void {
    this.options.view()?.update();
  }
}

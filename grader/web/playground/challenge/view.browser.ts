/** The screen of a challenge. It fills its element, which needs a height, and stores nothing. See `challenge.css`. */
import { html, nothing, render, type TemplateResult } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { banner } from '../../stage/banner.browser.ts';
import type { Scene } from '../../stage/scene.ts';
import { stage } from '../../stage/stage.browser.ts';
import { advice, lastMove } from './caption.browser.ts';
import type { Controller, ScreenState } from './controller.browser.ts';
import {
  endingOf,
  motionBetween,
  type PositionAfter,
  type Replay,
  type ShownText,
  sceneOf,
  tutorialStep,
} from './display.ts';
import { hintCard, type PanelParts, sheetStrip, sidePanel } from './panel.browser.ts';
import type { MoveOption, Position } from './position.ts';
import { help, withCode } from './texts.browser.ts';
import { timeline } from './timeline.browser.ts';

export interface ChallengeOptions {
  readonly text: ShownText;
  readonly positionAfter: PositionAfter;
  /** The moves of a saved game. They are made as far as they are possible. */
  readonly moves?: readonly string[] | undefined;
  /** Called whenever the player's own game has changed, and with its first position. */
  readonly onChange?: ((position: Position) => void) | undefined;
  /** What the top bar has on the left, and after "How to play". */
  readonly bar?: (() => { readonly start: TemplateResult; readonly links?: TemplateResult }) | undefined;
  readonly panel?: ((state: ScreenState) => PanelParts) | undefined;
}

/** How long a replay shows each move, in ms: long enough for an envelope to arrive and its reply to set out. */
const REPLAY_MOVE_MS = 900;

export class ChallengeView implements Controller {
  readonly text: ShownText;
  refusal = '';
  hintsShown = 0;
  isSheetOpen = false;
  private readonly options: ChallengeOptions;
  private readonly root = document.createElement('div');
  /** Undefined until the first position has arrived. */
  private state: ScreenState | undefined;
  /** What has been asked for, but has not arrived yet. `count`: how many moves the stage will show. */
  private awaited: { readonly count: number; readonly own: readonly string[] } | undefined;
  /** Counts the player's commands, so that a replay can tell that it has been interrupted. */
  private commands = 0;
  private hintsRead = 0;
  /** How the stage got to what it shows. */
  private motion: Scene['motion'];

  constructor(element: HTMLElement, options: ChallengeOptions) {
    this.options = options;
    this.text = options.text;
    this.root.className = 'challenge-view';
    document.addEventListener('keydown', (event) => this.onKey(event));
    element.append(this.root);
    void this.playTo(options.moves ?? []);
  }

  /** Shows another run, and leaves the player's game as it is. Resolves when it has played, or is interrupted. */
  async watch(replay: Replay): Promise<void> {
    const { state } = this;
    if (state === undefined) return;
    const command = ++this.commands;
    this.isSheetOpen = false;
    await this.load(0, state.own.moves, async () => {
      const [last, first] = await Promise.all([replay.positionAfter(replay.moves), replay.positionAfter([])]);
      const shown = last.moves.length === 0 ? last : first;
      return { own: state.own, replay, last, shown, ending: endingOf(last, replay) };
    });
    while (replay.plays && this.state?.replay === replay && this.state.shown !== this.state.last) {
      await new Promise((resolve) => setTimeout(resolve, REPLAY_MOVE_MS));
      if (command !== this.commands) return;
      await this.show(this.state.shown.moves.length + 1);
    }
  }

  stopWatching(): void {
    const own = this.state?.own;
    if (own === undefined) return;
    this.commands++;
    void this.load(own.moves.length, own.moves, async () => this.atEndOf(own));
  }

  lookAt(count: number): void {
    this.commands++;
    void this.show(count);
  }

  undo(): void {
    if (this.state?.replay !== undefined) this.stopWatching();
    else this.rewindTo(this.ownMoves.length - 1);
  }

  rewindTo(count: number): void {
    void this.playTo(this.ownMoves.slice(0, Math.max(0, count)));
  }

  showHint(): void {
    this.hintsShown = this.hintsShown === 0 ? Math.max(1, this.hintsRead) : this.hintsShown + 1;
    this.hintsRead = this.hintsShown;
    this.update();
    this.find('.hint:last-of-type')?.focus();
  }

  hideHints(): void {
    this.hintsShown = 0;
    this.update();
  }

  toggleSheet(): void {
    this.isSheetOpen = !this.isSheetOpen;
    this.update();
  }

  /** Draws the screen again. A host calls this if the result of its `bar` or `panel` has changed. */
  update(): void {
    const hadFocus = this.root.contains(document.activeElement);
    this.root.ariaBusy = String(this.awaited !== undefined);
    render(this.content(), this.root);
    // The stage looks after its own buttons, but one in the panel may have gone.
    if (hadFocus && !this.root.contains(document.activeElement))
      this.find('.stage-view')?.focus({ preventScroll: true });
  }

  private get ownMoves(): readonly string[] {
    return this.awaited?.own ?? this.state?.own.moves ?? [];
  }

  private choose({ move, refusal }: MoveOption): void {
    const { state } = this;
    if (state === undefined || this.awaited !== undefined) return; // the option belongs to the previous position
    const { moves } = state.shown;
    if (refusal !== undefined) {
      this.refusal = refusal;
      this.update();
    } else if (move === state.own.moves[moves.length]) this.lookAt(moves.length + 1);
    else void this.playTo([...moves, move]);
  }

  private async playTo(moves: readonly string[]): Promise<void> {
    this.commands++;
    const state = await this.load(moves.length, moves, async () =>
      this.atEndOf(await this.options.positionAfter(moves)),
    );
    if (state === undefined) return;
    if (state.own.violation !== undefined) this.hideHints();
    this.options.onChange?.(state.own);
  }

  private atEndOf(own: Position): ScreenState {
    return { own, replay: undefined, last: own, shown: own, ending: endingOf(own, this.text, true) };
  }

  private async show(wanted: number): Promise<void> {
    const { state } = this;
    // Looking back must not cancel a move that is on its way.
    if (state === undefined || this.ownMoves !== state.own.moves) return;
    const { last, replay = this.options } = state;
    const count = Math.max(0, Math.min(wanted, last.moves.length));
    await this.load(count, state.own.moves, async () => {
      const shown = count === last.moves.length ? last : await replay.positionAfter(last.moves.slice(0, count));
      return { ...state, shown };
    });
  }

  /** Returns undefined if it fails, or if the player has asked for something else in the meantime. */
  private async load(count: number, own: readonly string[], compute: () => Promise<ScreenState>) {
    const awaited = { count, own };
    this.awaited = awaited;
    this.root.ariaBusy = 'true';
    if (this.state === undefined) this.update();
    const result = await compute().catch((error: Error) => error.message);
    if (this.awaited !== awaited) return undefined;
    this.awaited = undefined;
    if (typeof result === 'string') {
      this.commands++;
      this.refusal = `The challenge has stopped working. Try reloading the page. The error was: ${result}`;
      this.update();
      return undefined;
    }
    const { moves, refusal } = result.own;
    const isNews = refusal !== undefined && result.own !== this.state?.own;
    this.refusal = isNews ? `Move ${moves.length + 1} could not be made. ${refusal}` : '';
    const isSameRun = result.replay === this.state?.replay;
    this.motion = this.state && isSameRun ? motionBetween(this.state.shown, result.shown) : undefined;
    this.state = result;
    this.update();
    this.revealCurrentMove();
    return result;
  }

  private onKey(event: KeyboardEvent): void {
    const { target, key } = event;
    if (!(target instanceof HTMLElement) || event.defaultPrevented || this.state === undefined) return;
    const isOnlyView = document.querySelectorAll('.challenge-view').length === 1;
    if (!this.root.contains(target) && !(target === document.body && isOnlyView)) return;
    if (target.closest('input, textarea, dialog') !== null || target.isContentEditable) return;
    if (key === 'Escape') {
      this.isSheetOpen = false;
      this.hideHints();
    }
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (step === undefined || event.altKey || event.metaKey || event.ctrlKey || event.shiftKey) return;
    event.preventDefault();
    this.lookAt((this.awaited?.count ?? this.state.shown.moves.length) + step);
  }

  /** A long game's timeline scrolls sideways. */
  private revealCurrentMove(): void {
    const window = this.find('.track-window');
    const column = this.find('.move-column.is-now');
    if (window === null || column === null) return;
    const earliest = column.offsetLeft + 2 * column.offsetWidth - window.clientWidth;
    window.scrollLeft = Math.min(Math.max(window.scrollLeft, earliest), column.offsetLeft - column.offsetWidth);
  }

  private content(): TemplateResult {
    const { state, text } = this;
    if (state === undefined)
      return html`<p class="loading" role="status">${this.refusal || 'Loading the challenge …'}</p>`;
    const ending = state.shown === state.last ? state.ending : undefined;
    const scene = { ...sceneOf(state.shown, this.controlsOf(state), ending), motion: this.motion };
    const bar = this.options.bar?.();
    const parts = this.options.panel?.(state) ?? {};
    const openHelp = () => this.root.querySelector<HTMLDialogElement>('dialog.help')?.showModal();
    const links = html`<button type="button" class="as-link" @click=${openHelp}>How to play</button>${bar?.links}`;
    const startOver = () => {
      this.isSheetOpen = false;
      this.rewindTo(0);
    };
    const sheetLinks = html`<button type="button" class="as-link" @click=${startOver}>Start over</button>${links}`;
    const classes = {
      'challenge-screen': true,
      'has-open-sheet': this.isSheetOpen,
      'is-violated': ending?.outcome === 'violated',
      'is-held': ending?.outcome === 'held',
    };
    return html`<div class=${classMap(classes)}>
      <div class="top-bar">
        ${bar?.start}
        <p class="phone-goal"><b>${text.title}</b> ${withCode(text.objective)}</p>
        <div class="bar-links">${links}</div>
      </div>
      ${sheetStrip(this, state, parts)} ${sidePanel(this, state, parts, sheetLinks)} ${hintCard(this)}
      <div class="narration" role="status">${lastMove(this, state)}${ending ? banner(ending) : nothing}</div>
      <div class="advice-line" aria-live="polite">${advice(this, state)}</div>
      <div class="arena">${stage(scene, { showsAllFields: true })}</div>
      ${timeline(this, state)}
      <dialog class="help" aria-label="How to play">
        ${help(state.shown)}<form method="dialog"><button class="pill primary">Close</button></form>
      </dialog>
    </div>`;
  }

  private controlsOf({ replay, shown }: ScreenState) {
    if (replay !== undefined) return undefined;
    const step = tutorialStep(this.text, shown.moves);
    const suggested = step === undefined ? undefined : this.text.tutorial?.[step]?.move;
    return { choose: (option: MoveOption) => this.choose(option), suggested };
  }

  private find(selector: string): HTMLElement | null {
    return this.root.querySelector(selector);
  }
}

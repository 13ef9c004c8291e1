/** A challenge to play. It flows in the page and stores nothing; its host adds the title. It needs `challenge.css`. */
import { html, render, type TemplateResult } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import type { Size } from '../geometry.ts';
import { board } from './board.browser.ts';
import type { Controller } from './controller.browser.ts';
import { CROSSING_MS, type Display, displayOf, type ShownText } from './display.ts';
import { moveButtons, nextMoveButton } from './moves.browser.ts';
import type { MoveOption, Position } from './position.ts';
import { introduction, reference, victory } from './texts.browser.ts';

export interface ChallengeOptions {
  readonly text: ShownText;
  readonly positionAfter: (moves: string[]) => Promise<Position>;
  /** The moves of a saved game. They are made as far as they are possible. */
  readonly moves?: readonly string[] | undefined;
  /** Somebody else's winning moves. The view then steps through them, and allows no others. */
  readonly solution?: readonly string[] | undefined;
  /** Called with every position that is shown, including the first. */
  readonly onChange?: ((position: Position) => void) | undefined;
  /** A winner sees this above the explanation. */
  readonly afterWin?: ((position: Position) => TemplateResult) | undefined;
}

/** The second tap of a double tap would hit whichever button has taken the place of the first. In ms. */
const DOUBLE_TAP_MS = 300;

const prefersReducedMotion = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

export class ChallengeView implements Controller {
  readonly text: ShownText;
  readonly solution: readonly string[] | undefined;
  notice = '';
  hintsShown = 0;
  showsPicture = false;
  private readonly options: ChallengeOptions;
  private readonly root = document.createElement('div');
  /** Undefined until the first position has arrived. */
  private display: Display | undefined;
  /** The moves whose position has been asked for, but has not arrived yet. */
  private awaited: readonly string[] | undefined;
  private ignoresTaps = false;
  private animationStart = Number.NEGATIVE_INFINITY;
  private isFrameRequested = false;
  /** The room for the drawing of the cluster. */
  private size: Size | undefined;
  private readonly resizes = new ResizeObserver(() => this.requestFrame());

  constructor(element: HTMLElement, options: ChallengeOptions) {
    this.options = options;
    this.text = options.text;
    this.solution = options.solution;
    this.root.className = 'challenge-view';
    this.root.addEventListener('keydown', (event) => {
      if (event.repeat && event.key === 'Enter') event.preventDefault(); // a held key would make move after move
    });
    this.root.addEventListener('mousedown', (event) => {
      if (this.ignoresTaps) event.preventDefault(); // a second tap must neither take the focus nor select text
    });
    element.append(this.root);
    this.resizes.observe(this.root);
    void this.goTo(options.moves ?? []);
  }

  choose(option: MoveOption, event: MouseEvent): void {
    if (this.awaited !== undefined) return; // the option belongs to the previous position
    if (this.solution !== undefined && option.move !== this.solution[this.moves.length]) return;
    if (option.refusal !== undefined) {
      this.say(this.moves.length === 0 ? option.refusal : `${option.refusal} You can also undo earlier moves.`);
      return;
    }
    const isByKeyboard = event.detail === 0;
    if (!isByKeyboard) this.ignoreSecondTap();
    void this.goTo([...this.moves, option.move], option);
  }

  undo(): void {
    this.rewindTo(Math.max(0, this.moves.length - 1));
  }

  rewindTo(count: number): void {
    if (count < this.moves.length) void this.goTo(this.moves.slice(0, count));
  }

  focusNode(node: string): void {
    const row = this.find(`.node-moves[data-node="${CSS.escape(node)}"]`);
    row?.focus({ preventScroll: true });
    reveal(row);
  }

  showHint(): void {
    this.hintsShown++;
    this.update();
    const hint = this.find('.hint:last-of-type');
    hint?.focus({ preventScroll: true });
    reveal(hint);
  }

  togglePicture(): void {
    this.showsPicture = !this.showsPicture;
    this.update();
  }

  /** Draws the view again. A host calls this if the result of its `afterWin` has changed. */
  update(): void {
    this.root.ariaBusy = String(this.awaited !== undefined);
    render(this.content(), this.root);
  }

  private get moves(): readonly string[] {
    return this.awaited ?? this.display?.position.moves ?? [];
  }

  private async goTo(moves: readonly string[], made?: MoveOption): Promise<void> {
    this.awaited = moves;
    this.update();
    const result = await this.options.positionAfter([...moves]).catch((error: Error) => error.message);
    if (this.awaited !== moves) return; // the player has asked for another position since
    this.awaited = undefined;
    if (typeof result === 'string') {
      this.say(`The challenge has stopped working. Try reloading the page. The error was: ${result}`);
      return;
    }
    this.options.onChange?.(result);
    this.show(result, made);
  }

  private show(position: Position, made: MoveOption | undefined): void {
    const focused = this.find(':focus');
    const list = focused?.closest('.move-list');
    const place = focused && list ? [...list.children].indexOf(focused) : 0;
    this.keepHeights(position.moves.length > 0);
    this.display = displayOf(position, this.display, made);
    this.animationStart = made && !prefersReducedMotion() ? performance.now() : Number.NEGATIVE_INFINITY;
    const { moves, refusal } = position;
    this.say(refusal === undefined ? '' : `Move ${moves.length + 1} could not be made. ${refusal}`);
    this.requestFrame();

    if (focused?.isConnected === false) this.focusNear(list, place);
    if (made === undefined) return;
    if (position.violation !== undefined) this.revealVictory();
    else if (moves.length === 1) this.revealGame();
    else reveal(this.find('.suggested'));
  }

  /** The player has read the task, and now needs its room for the buttons. */
  private revealGame(): void {
    const game = this.find('.game');
    if (game !== null && game.getBoundingClientRect().bottom > innerHeight) reveal(game, 'start');
  }

  /** The board no longer sticks, so that the explanation can fill the screen. But the winner should see it first. */
  private revealVictory(): void {
    this.find('.objective')?.scrollIntoView({ block: 'nearest', behavior: 'instant' });
    this.find('.victory')?.focus({ preventScroll: true });
    reveal(this.find('.after-win'));
  }

  /** The focused button has gone, so the focus moves to the one that has taken its place. */
  private focusNear(list: Element | null | undefined, place: number): void {
    const buttons = list?.isConnected ? [...list.querySelectorAll('button')] : [];
    const next = buttons[place] ?? buttons.at(-1) ?? this.find('.choices');
    next?.focus({ preventScroll: true });
  }

  /** If a node's row shrank, the buttons below it would move. If all the choices did, the page might scroll. */
  private keepHeights(isKept: boolean): void {
    for (const list of this.root.querySelectorAll<HTMLElement>('.node-moves, .choices'))
      list.style.minHeight = isKept ? `${list.getBoundingClientRect().height}px` : '';
  }

  private ignoreSecondTap(): void {
    this.ignoresTaps = true;
    setTimeout(() => {
      this.ignoresTaps = false;
      this.update();
    }, DOUBLE_TAP_MS);
  }

  private say(notice: string): void {
    this.notice = notice;
    this.update();
    this.find('.last-move')?.scrollTo(0, 0);
  }

  private requestFrame(): void {
    if (this.isFrameRequested) return;
    this.isFrameRequested = true;
    requestAnimationFrame(() => {
      this.isFrameRequested = false;
      if (performance.now() - this.animationStart < CROSSING_MS) this.requestFrame();
      this.measure();
      this.update();
    });
  }

  private measure(): void {
    const box = this.find('.cluster-box')?.getBoundingClientRect();
    if (box === undefined || box.width === 0) return;
    if (box.width !== this.size?.width) this.keepHeights(false); // the buttons now wrap differently
    this.size = box;
    this.root.style.setProperty('--board-height', `${this.find('.board')?.offsetHeight}px`);
  }

  private content(): TemplateResult {
    const { display, text } = this;
    const loading = html`<p class="loading" role="status">${this.notice || 'Loading the challenge …'}</p>`;
    return html`${introduction(text, display?.position)}${display === undefined ? loading : this.game(display)}`;
  }

  private game(display: Display): TemplateResult {
    const { position } = display;
    const isWon = position.violation !== undefined;
    const buttons = this.solution === undefined ? moveButtons : nextMoveButton;
    const elapsed = Math.min(CROSSING_MS, performance.now() - this.animationStart);
    return html`<div class=${classMap({ game: true, 'is-won': isWon, 'ignores-taps': this.ignoresTaps })}>
        ${board(this, display, elapsed, this.size)}
        ${isWon ? victory(this, position, this.options.afterWin?.(position)) : buttons(this, display)}
      </div>
      ${reference(position)}`;
  }

  private find(selector: string): HTMLElement | null {
    return this.root.querySelector(selector);
  }
}

/** By default, it scrolls only if the element is out of view. */
function reveal(element: Element | null, block: ScrollLogicalPosition = 'nearest'): void {
  element?.scrollIntoView({ block, behavior: prefersReducedMotion() ? 'instant' : 'smooth' });
}

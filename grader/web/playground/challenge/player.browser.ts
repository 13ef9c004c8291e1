/** A page that is one challenge. It adds the top bar, saving, sharing and Next to the screen. */
import { html, nothing, render } from 'lit-html';
import { decodeBase64 } from '../../page/base64.ts';
import { mark } from '../../page/mark.ts';
import { svgElement } from '../../page/markup.browser.ts';
import type { Fixer } from '../fix/fixer.browser.ts';
import { FixPanel } from '../fix/panel.browser.ts';
import type { ScreenState } from './controller.browser.ts';
import type { PositionAfter, Replay } from './display.ts';
import { fragmentOf, movesInFragment } from './link.ts';
import type { ChallengePageData } from './page-data.ts';
import { type PanelParts, statement } from './panel.browser.ts';
import type { Position } from './position.ts';
import { positionsFrom } from './positions.browser.ts';
import { ChallengeProgress, countOfMoves } from './progress.ts';
import { ChallengeView } from './view.browser.ts';

export interface PlayerOptions extends ChallengePageData {
  /** Undefined if this page has no compiler. `graph`: the challenge's, gzipped. */
  readonly loadFixer?: ((graph: Blob) => Promise<Fixer>) | undefined;
}

/** What the page's address holds. */
type Received =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'broken'; readonly reason: string }
  | { readonly kind: 'solution'; readonly replay: Replay };

/** Some moves can be repeated without end, and the reader's own game waits while a link is being checked. */
const LINK_MOVES_MAX = 500;

const isWon = ({ violation }: Position): boolean => violation !== undefined;

class Player {
  private readonly root: HTMLElement;
  private readonly options: PlayerOptions;
  private readonly positionAfter: PositionAfter;
  private readonly progress: ChallengeProgress;
  private readonly fixPanel: FixPanel | undefined;
  private readonly screen = document.createElement('div');
  private view: ChallengeView | undefined;
  /** The end of the player's game. Undefined until it has been shown. */
  private position: Position | undefined;
  private received: Received = { kind: 'nothing' };
  /** What the reader should know about their saved moves, or ''. */
  private notice = '';
  private hasWarnedOfStorage = false;
  private isLinkCopied = false;

  constructor(root: HTMLElement, options: PlayerOptions) {
    this.root = root;
    this.options = options;
    const { text, repair, loadFixer } = options;
    const graph = new Blob([decodeBase64(options.graph)]);
    this.positionAfter = positionsFrom(options.workerCode, options.id, graph);
    this.progress = new ChallengeProgress(() => localStorage, options.site, options.id);
    this.fixPanel =
      repair &&
      new FixPanel({
        text,
        repair,
        progress: this.progress,
        view: () => this.view,
        loadFixer: loadFixer && (() => loadFixer(graph)),
        onward: () => this.onward(),
        skip: () => this.skip(),
      });
  }

  async start(): Promise<void> {
    const { progress, positionAfter } = this;
    const saved = progress.read();
    if (saved.best !== undefined && !isWon(await positionAfter(saved.best))) progress.forgetBest();
    const { moves } = await positionAfter(saved.moves);
    if (moves.length < saved.moves.length)
      this.notice = 'This challenge has changed since you played it, so some of your moves have been undone.';
    this.screen.className = 'whole-screen';
    this.view = new ChallengeView(this.screen, {
      text: this.options.text,
      moves,
      positionAfter,
      onChange: (position) => this.save(position),
      bar: () => this.bar(),
      panel: (state) => this.panel(state),
    });
    this.root.replaceChildren();
    this.update();
    addEventListener('hashchange', () => this.receive());
    await this.receive();
  }

  private save(position: Position): void {
    // The first position is the saved one. Merely opening a page must not overwrite anything.
    const isFirst = this.position === undefined;
    this.position = position;
    if (isFirst) return;
    // The warning about storage stays until it is dismissed, and does not come back.
    if (!this.hasWarnedOfStorage) this.notice = '';
    if (!this.progress.save(position.moves, isWon(position)) && !this.hasWarnedOfStorage) {
      this.notice = 'Your browser does not let this page save your moves, so a reload will lose them.';
      this.hasWarnedOfStorage = true;
    }
    this.update();
  }

  private async receive(): Promise<void> {
    const moves = movesInFragment(location.hash);
    if (moves === undefined) return;
    this.received = await this.check(moves);
    this.update();
    this.view?.update();
    // A link to the game that is already on the screen has nothing to offer.
    if (fragmentOf(this.progress.read().moves) !== fragmentOf(moves) || this.received.kind === 'broken')
      this.dialog('received')?.showModal();
  }

  private async check(moves: readonly string[]): Promise<Received> {
    if (moves.length > LINK_MOVES_MAX) return { kind: 'broken', reason: `it has more than ${LINK_MOVES_MAX} moves` };
    const { positionAfter } = this;
    const position = await positionAfter(moves);
    const made = position.moves;
    if (!isWon(position)) {
      const isRefused = made.length < moves.length;
      const reason = isRefused ? `move ${made.length + 1} is not possible` : 'it ends before it reaches the goal';
      return { kind: 'broken', reason };
    }
    const { headline } = this.options.text;
    const replay = { title: 'A shared solution', positionAfter, moves: made, plays: false, headline };
    return { kind: 'solution', replay };
  }

  /** After a win, it includes the moves. */
  private get link(): string {
    const { position } = this;
    return location.href.replace(/#.*/, '') + (position && isWon(position) ? fragmentOf(position.moves) : '');
  }

  private async share(): Promise<void> {
    try {
      await navigator.clipboard.writeText(this.link);
      this.isLinkCopied = true;
    } catch {
      this.isLinkCopied = false;
    }
    this.update();
    this.dialog('share')?.showModal();
  }

  private dialog(name: 'share' | 'received'): HTMLDialogElement | null {
    return this.root.querySelector(`dialog.${name}`);
  }

  private update(): void {
    const dismiss = () => {
      this.notice = '';
      this.update();
    };
    const warning = html`<p class="card warning">${this.notice}
      <button type="button" class="as-link" @click=${dismiss}>Dismiss</button></p>`;
    const content = html`<h1 class="page-title">${this.options.text.title}</h1>${this.screen}
      <div class="page-notice" role="status">${this.notice === '' ? nothing : warning}</div>
      <dialog class="share" aria-label="Share">${this.sharing()}</dialog>
      <dialog class="received" aria-label="A shared solution">${this.offer()}</dialog>`;
    render(content, this.root);
  }

  private bar() {
    const { home, list, reading } = this.options;
    const name = html`${svgElement(mark)}<span>${home?.text ?? 'Lockstep'}</span>`;
    const brand = home ? html`<a class="brand" href=${home.href}>${name}</a>` : html`<b class="brand">${name}</b>`;
    const series = list ? html`<a href=${list.href}>${list.text}</a> <span>${list.place}</span>` : 'Break the protocol';
    const { received } = this;
    const solution = html`<button type="button" class="as-link" @click=${() => this.dialog('received')?.showModal()}
      >Shared solution</button>`;
    return {
      start: html`${brand}<p class="series">${series}</p>`,
      links: html`${reading ? html`<a href=${reading.href}>${reading.text}</a>` : nothing}
        ${list ? html`<a class="only-in-sheet" href=${list.href}>All challenges</a>` : nothing}
        ${received.kind === 'solution' ? solution : nothing}
        <button type="button" class="as-link" @click=${() => this.share()}>Share</button>`,
    };
  }

  private panel(state: ScreenState): PanelParts {
    const { own, replay } = state;
    const { received } = this;
    if (received.kind === 'solution' && replay === received.replay)
      return { header: statement(this.options.text, own), body: html`` };
    if (this.fixPanel !== undefined) return this.fixPanel.parts(state);
    return isWon(own) ? { actions: html`${this.onward()}` } : {};
  }

  /** The first button is the main one. */
  private onward() {
    const { build, next, list } = this.options;
    const href = (next ?? list)?.href;
    const isLinked = build !== undefined && 'href' in build;
    const text = next === undefined ? 'All challenges' : 'Next challenge';
    const onward =
      href === undefined ? nothing : html`<a class="pill ${isLinked ? '' : 'primary'}" href=${href}>${text}</a>`;
    if (build === undefined) return onward;
    if (isLinked) return html`<a class="pill primary" href=${build.href}>${build.text}</a>${onward}`;
    return html`<p class="build-command">${build.text}:<br><code>${build.command}</code></p>${onward}`;
  }

  private skip() {
    const { next, list } = this.options;
    if (next !== undefined) return html`<a href=${next.href}>Skip to the next challenge</a>`;
    return list === undefined ? nothing : html`<a href=${list.href}>All challenges</a>`;
  }

  private offer() {
    const { received } = this;
    if (received.kind === 'nothing') return nothing;
    if (received.kind === 'broken')
      return html`<h2>The solution in this link does not work</h2>
        <p>It cannot be played, because ${received.reason}. The link may have been cut off, or the challenge may have
          changed since it was shared.</p>
        <form method="dialog"><button class="pill primary">Play it yourself</button></form>`;
    return html`<h2>This link has a solution in ${countOfMoves(received.replay.moves)}</h2>
      <p>You can try the challenge yourself first. Watching the solution does not change your own game.</p>
      <form method="dialog">
        <button class="pill primary">Play it yourself</button>
        <button class="pill" @click=${() => this.view?.watch(received.replay)}>Step through the solution</button>
      </form>`;
  }

  private sharing() {
    const hasWon = this.position !== undefined && isWon(this.position);
    const isLocal = location.protocol === 'file:' || ['localhost', '127.0.0.1'].includes(location.hostname);
    const status = this.isLinkCopied ? 'The link has been copied.' : 'Copy this link.';
    const remote = hasWon ? 'Whoever opens it can try the challenge before they see your moves.' : '';
    const select = ({ target }: Event) => target instanceof HTMLInputElement && target.select();
    return html`<h2>${hasWon ? 'Share your solution' : 'Share this challenge'}</h2>
      <input class="shared-link" readonly aria-label="Link" .value=${this.link} @focus=${select}>
      <p>${status} ${isLocal ? 'This page is on your computer, so the link works only here.' : remote}</p>
      <form method="dialog"><button class="pill primary">Close</button></form>`;
  }
}

/** Replaces the content of `root` once the challenge can be played. If it cannot, `root` says why. */
export async function openChallenge(root: HTMLElement, load: () => Promise<PlayerOptions>): Promise<void> {
  try {
    await new Player(root, await load()).start();
  } catch (error) {
    const reason = error instanceof Error ? ` The error was: ${error.message}` : '';
    root
      .querySelector('[role=status]')
      ?.replaceChildren(`The challenge did not load. Try reloading the page.${reason}`);
  }
}

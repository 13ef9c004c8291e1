/** Adds saving, sharing and Next to the view of a challenge. `challenges.browser.ts` loads this on demand. */
import { html, nothing, render } from 'lit-html';
import type { ChallengeText } from '../../grading/course/playground.ts';
import type { Position } from '../../web/playground/challenge/position.ts';
import { type PositionAfter, positionsFrom } from '../../web/playground/challenge/positions.browser.ts';
import { ChallengeView } from '../../web/playground/challenge/view.browser.ts';
import { fragmentOf, movesInFragment } from './challenge-link.ts';
import { CHALLENGE_LIST, challengePath } from './challenge-paths.ts';
import { type ChallengeProgress, countOfMoves } from './challenge-progress.ts';

export interface ChallengeData {
  readonly text: ChallengeText;
  /** Gzipped, in base64. */
  readonly graph: string;
}

interface PlayerOptions extends ChallengeData {
  readonly id: string;
  readonly workerCode: string;
  /** The site's root. */
  readonly site: URL;
  readonly progress: ChallengeProgress;
  /** Only a challenge's own page knows the next challenge, and accepts a solution in its address. */
  readonly isOwnPage: boolean;
}

/** What the page's address holds. A solution has its own view, so watching it cannot touch the reader's game. */
type Received =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'broken'; readonly reason: string }
  | { readonly kind: 'solution'; readonly moves: readonly string[]; readonly element: HTMLElement };

/** Some moves can be repeated without end, and the reader's own game waits while a link is being checked. */
const LINK_MOVES_MAX = 500;

const isWon = ({ violation }: Position): boolean => violation !== undefined;

class Player {
  private readonly root: HTMLElement;
  private readonly options: PlayerOptions;
  private readonly positionAfter: PositionAfter;
  private readonly game = document.createElement('div');
  private view: ChallengeView | undefined;
  private hasShownPosition = false;
  private received: Received = { kind: 'nothing' };
  private showsSolution = false;
  /** What the reader should know about their saved moves, or ''. */
  private notice = '';
  /** What the Share button has done, or '' if it has not been pressed since the last move. */
  private shareStatus = '';

  constructor(root: HTMLElement, options: PlayerOptions) {
    this.root = root;
    this.options = options;
    const graph = new Blob([Uint8Array.from(atob(options.graph), (it) => it.charCodeAt(0))]);
    this.positionAfter = positionsFrom(options.workerCode, options.id, graph);
  }

  async start(): Promise<void> {
    const { text, progress, isOwnPage } = this.options;
    const saved = progress.read();
    if (saved.best !== undefined && !isWon(await this.positionAfter(saved.best))) progress.forgetWin();
    const { moves } = await this.positionAfter(saved.moves);
    if (moves.length < saved.moves.length)
      this.notice = 'This challenge has changed since you played it, so some of your moves have been undone.';
    this.view = new ChallengeView(this.game, {
      text,
      moves,
      positionAfter: this.positionAfter,
      onChange: (position) => this.save(position),
      afterWin: (position) => this.afterWin(position),
    });
    if (isOwnPage) {
      await this.receive();
      addEventListener('hashchange', () => this.receive());
    }
    this.update();
  }

  private save(position: Position): void {
    // The first position is the saved one. Merely opening a page must not overwrite anything.
    if (!this.hasShownPosition) {
      this.hasShownPosition = true;
      return;
    }
    const isSaved = this.options.progress.save(position.moves, isWon(position));
    this.notice = isSaved ? '' : 'Your browser does not let this page save your moves, so a reload will lose them.';
    this.shareStatus = '';
    this.update();
  }

  private async receive(): Promise<void> {
    const moves = movesInFragment(location.hash);
    if (moves === undefined) return;
    this.received = await this.check(moves);
    this.showsSolution = false;
    this.update();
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
    const element = document.createElement('div');
    const text = { ...this.options.text, hints: [], tutorial: [] };
    const afterWin = () => html`<p class="actions">
      <button type="button" class="primary" @click=${() => this.toggleSolution()}>Try it yourself</button></p>`;
    new ChallengeView(element, { text, positionAfter, solution: made, afterWin });
    return { kind: 'solution', moves: made, element };
  }

  private toggleSolution(): void {
    this.showsSolution = !this.showsSolution;
    this.update();
    // On a phone, this also scrolls to Next move.
    const button = this.showsSolution ? 'button.primary' : '.received button';
    this.root.querySelector<HTMLElement>(button)?.focus();
  }

  private async share(link: string): Promise<void> {
    try {
      await navigator.clipboard.writeText(link);
      this.shareStatus = 'The link has been copied.';
    } catch {
      this.shareStatus = 'Copy this link.';
    }
    this.view?.update();
  }

  private update(): void {
    const { received, notice } = this;
    const shown = received.kind === 'solution' && this.showsSolution ? received.element : this.game;
    // Below the game, so that no button moves when it appears.
    const warning = notice === '' ? nothing : html`<p class="card warning">${notice}</p>`;
    render(html`${this.banner()}${shown}<div role="status">${warning}</div>`, this.root);
  }

  private banner() {
    const { received, showsSolution } = this;
    if (received.kind === 'nothing') return nothing;
    if (received.kind === 'broken')
      return html`<p class="received card warning" role="alert">The solution in this link does not work:
        ${received.reason}. The link may have been cut off, or the challenge may have changed since it was shared.
        You can still play it yourself.</p>`;
    const { moves, best } = this.options.progress.read();
    if (!showsSolution && fragmentOf(moves) === fragmentOf(received.moves)) return nothing; // it is already on screen
    const advice = best === undefined ? ' You can try the challenge yourself first.' : '';
    const sentence = showsSolution
      ? 'You are watching a shared solution. It does not change your own game.'
      : `This link has a solution in ${countOfMoves(received.moves)}.${advice}`;
    return html`<p class="received card actions"><span>${sentence}</span>
      <button type="button" @click=${() => this.toggleSolution()}
        >${showsSolution ? 'Back to your game' : 'Step through the solution'}</button></p>`;
  }

  private afterWin({ moves }: Position) {
    const { id, site, isOwnPage } = this.options;
    const next = isOwnPage ? document.querySelector<HTMLAnchorElement>('a[rel=next]') : null;
    const onward = next?.href ?? site + CHALLENGE_LIST;
    const link = site + challengePath(id) + fragmentOf(moves);
    return html`<p class="actions">
        <a class="button primary" href=${onward}>${next === null ? 'All challenges' : 'Next challenge'}</a>
        <button type="button" @click=${() => this.share(link)} aria-label="Share your solution">Share</button>
      </p>
      <div role="status">${this.shareStatus === '' ? nothing : this.sharedLink(link)}</div>`;
  }

  private sharedLink(link: string) {
    const { protocol, hostname } = this.options.site;
    const isLocal = protocol === 'file:' || ['localhost', '127.0.0.1'].includes(hostname);
    const advice = isLocal
      ? 'This copy of the site is on your computer, so the link works only here.'
      : 'Whoever opens it can try the challenge before they see your moves.';
    const select = ({ target }: Event) => target instanceof HTMLInputElement && target.select();
    return html`<input class="shared-link" readonly aria-label="Link to your solution" .value=${link} @focus=${select}>
      <p class="quiet">${this.shareStatus} ${advice}</p>`;
  }
}

/** Resolves once the challenge can be played. */
const openChallenge = (root: HTMLElement, options: PlayerOptions): Promise<void> => new Player(root, options).start();

export type OpenChallenge = typeof openChallenge;

Object.assign(document.currentScript ?? {}, { data: openChallenge });

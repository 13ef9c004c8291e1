/** The playground as a component: it fills an element of a lab's page, or of a page of its own. */
import { html, render } from 'lit-html';
import type { PlayedRun, RunPosition } from '../frame.ts';
import type { PageProgram } from '../inputs.ts';
import { toolbar } from './bars.browser.ts';
import { challengeCard } from './challenges.browser.ts';
import { playgroundContent } from './content.browser.ts';
import { Player, type PlaygroundOptions } from './player.browser.ts';
import { listenForShortcuts } from './shortcuts.browser.ts';

export type { PlaygroundOptions };

interface Start {
  readonly part?: string | undefined;
  /** Runs a world for one of these parts under random faults: "ABC". */
  readonly faults?: string | undefined;
}

export class PlaygroundView {
  private readonly root = document.createElement('div');
  private readonly player: Player;
  private isVisible = true;
  private isFrameRequested = false;
  /** When the last animation frame was drawn. Undefined if the clock was not running then. */
  private drawnAt: number | undefined;

  /** Runs nothing yet. The playground is as high as `element`, which therefore needs a height. */
  constructor(element: HTMLElement, options: PlaygroundOptions) {
    this.player = new Player(options, () => this.requestFrame());
    this.root.className = 'playground';
    this.root.tabIndex = -1; // a click anywhere in it gives it the shortcuts
    element.append(this.root);
    listenForShortcuts(this.root, this.player, () => this.isVisible);
  }

  /** Later calls replay the same actions with the new program. */
  setProgram(program: PageProgram): void {
    this.player.setProgram(program);
  }

  /** Opens the first world for a part. It waits for `setProgram`. */
  start({ part, faults }: Start = {}): void {
    if (faults !== undefined) return this.startWithFaults(faults);
    const { worlds } = this.player.options.menu;
    const world = worlds.find(({ parts }) => parts.includes(part ?? '')) ?? worlds[0];
    this.player.start(world?.test ?? '');
  }

  /** The later a world comes, the more of the lab it uses. */
  private startWithFaults(parts: string): void {
    const { worlds } = this.player.options.menu;
    const own = worlds.filter((world) => [...parts].some((part) => world.parts.includes(part)));
    const world = own.findLast(({ suitsFaults }) => suitsFaults) ?? own.at(-1) ?? worlds[0];
    this.player.startWithFaults(world?.test ?? '');
  }

  /** Opens a counterexample or a saved run, paused just after an event, or at a position. Default: at its end. */
  openRun(run: PlayedRun, at?: number | RunPosition): void {
    this.player.openRun(run, at);
  }

  /** While it is hidden, its clock stands still, it draws nothing, and it has no shortcuts. */
  setVisible(isVisible: boolean): void {
    this.isVisible = isVisible;
    this.requestFrame();
  }

  private requestFrame(): void {
    if (this.isFrameRequested || !this.isVisible) return;
    this.isFrameRequested = true;
    requestAnimationFrame((now) => this.draw(now));
  }

  private draw(now: number): void {
    const { player } = this;
    const elapsed = now - (this.drawnAt ?? now);
    this.isFrameRequested = false;
    this.drawnAt = undefined;
    if (!this.isVisible) return;
    if (player.isClockRunning) {
      player.tick(elapsed);
      this.drawnAt = now;
      this.requestFrame();
    }
    this.update();
  }

  private update(): void {
    const { player } = this;
    if (player.chosen === undefined) return;
    const content = player.challenge ? challengeCard(player.challenge, player.options) : playgroundContent(player);
    render(html`${toolbar(player)}${content}`, this.root);
  }
}

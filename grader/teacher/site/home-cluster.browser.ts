/** Runs the home page's cluster on the stage. `home-cluster.ts` bundles this file with a chapter's program. */
import { html, render } from 'lit-html';
import type { Scene, SceneMove, SceneNode } from '../../web/stage/scene.ts';
import { stage } from '../../web/stage/stage.browser.ts';
import { ClusterRun, type LiveCluster } from './figures/live-cluster.ts';

/** After a longer gap between two frames, as in a hidden tab, the run does not try to catch up. */
const GAP_MAX_SECONDS = 0.25;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Messages and timers are all that moves. */
const withoutMotion = (scene: Scene): Scene => ({
  ...scene,
  messages: [],
  nodes: scene.nodes.map((node) => ({ ...node, timer: undefined })),
});

export class ClusterView {
  private readonly element: HTMLElement;
  private readonly run: ClusterRun;
  private isPaused = false;
  private isOnScreen = false;
  /** The animation frame that was requested last. */
  private request = 0;

  constructor(element: HTMLElement, cluster: LiveCluster) {
    this.element = element;
    this.run = new ClusterRun(cluster);
    const observer = new IntersectionObserver((changes) => {
      this.isOnScreen = changes.at(-1)?.isIntersecting === true;
      this.update();
    });
    observer.observe(element);
    this.update();
  }

  /** Draws, and keeps doing so while time passes. `drawnAt`: the time of the current animation frame, if any. */
  private update(drawnAt?: number): void {
    render(this.view(), this.element);
    cancelAnimationFrame(this.request);
    if (this.isPaused || !this.isOnScreen) return;
    this.request = requestAnimationFrame((time) => {
      const seconds = Math.min((time - (drawnAt ?? time)) / 1000, GAP_MAX_SECONDS);
      this.run.advance(seconds * this.run.cluster.msPerSecond);
      this.update(time);
    });
  }

  private view() {
    const { scene, description } = this.run;
    const withMoves = { ...scene, nodes: scene.nodes.map((node) => ({ ...node, moves: [this.moveAt(node)] })) };
    const togglePause = () => {
      this.isPaused = !this.isPaused;
      this.update();
    };
    // A screen reader should not interrupt somebody who is reading another part of the page.
    const politeness = this.element.matches(':focus-within') ? 'polite' : 'off';
    const [first, ...rest] = description.split(/(?<=[.?!]) /);
    return html`<button type="button" class="pause" @click=${togglePause}>${this.isPaused ? 'Resume' : 'Pause'}</button>
      <div>${stage(reducedMotion.matches ? withoutMotion(withMoves) : withMoves, { isCompact: true })}</div>
      <p class="sentence" aria-live=${politeness}><b>${first}</b> ${rest.join(' ')}</p>`;
  }

  /** It keeps its name, so that the button keeps the focus. */
  private moveAt({ id, isUp }: SceneNode): SceneMove {
    const make = () => {
      this.run.toggle(id);
      this.update();
    };
    return { name: `toggle ${id}`, label: isUp ? 'Crash' : 'Restart', icon: isUp ? 'crash' : 'restart', make };
  }
}

/** Runs and draws the home page's cluster. `home-cluster.ts` bundles this file with a chapter's program. */
import { html, render } from 'lit-html';
import { arrange } from '../../web/playground/geometry.ts';
import { clusterDrawing } from '../../web/playground/page/cluster.browser.ts';
import { chip } from '../../web/playground/page/widgets.browser.ts';
import type { Scene } from '../../web/playground/scene.ts';
import { ClusterRun, type LiveCluster } from './figures/live-cluster.ts';

/** After a longer gap between two frames, as in a hidden tab, the run does not try to catch up. */
const GAP_MAX_SECONDS = 0.25;

/** The drawing's proportions, which `home.css` has too. */
const SIZE = { width: 360, height: 260 };

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Messages and timers are all that moves. */
const withoutMotion = (scene: Scene): Scene => ({
  ...scene,
  messages: [],
  nodes: scene.nodes.map((node) => ({ ...node, timers: [] })),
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
    const { cluster, scene, now, running } = this.run;
    const drawing = clusterDrawing(reducedMotion.matches ? withoutMotion(scene) : scene, now, undefined, SIZE);
    const legend = Object.entries(cluster.marks).map(([type, mark]) => html`<span>${chip(mark)} ${type}</span>`);
    const togglePause = () => {
      this.isPaused = !this.isPaused;
      this.update();
    };
    // A screen reader should not interrupt somebody who is reading another part of the page.
    const politeness = this.element.matches(':focus-within') ? 'polite' : 'off';
    return html`<div class="servers"><div aria-hidden="true">${drawing}</div>${this.buttons(scene)}</div>
      <p class="caption" aria-live=${politeness}>${cluster.describe(running)}</p>
      <p class="legend">${legend}
        <button type="button" @click=${togglePause}>${this.isPaused ? 'Resume' : 'Pause'}</button></p>`;
  }

  /** A transparent button lies over each node. */
  private buttons({ nodes, layout, picture }: Scene) {
    const ids = nodes.map(({ id }) => id);
    const { width, height, places } = arrange(ids, layout, SIZE);
    return [...places].map(([id, { x, y }]) => {
      const row = picture.rows.find(({ node }) => node === id);
      const label = row === undefined ? `Restart ${id}` : `Crash ${id} (${row.summary})`;
      const toggle = () => {
        this.run.toggle(id);
        this.update();
      };
      return html`<button type="button" aria-label=${label} @click=${toggle}
        style="left: ${50 + (100 * x) / width}%; top: ${50 + (100 * y) / height}%"></button>`;
    });
  }
}

/** The script for the home page: that of every page, the visitor's progress, and the animation of a cluster. */
import './page.browser.ts';
import { html, render } from 'lit-html';
import { pageData } from '../../web/page/panes.browser.ts';
import type { Animation } from '../../web/playground/animation.ts';
import { clusterDrawing } from '../../web/playground/page/cluster.browser.ts';
import { chip } from '../../web/playground/page/widgets.browser.ts';
import { showProgress } from './home-progress.browser.ts';

/** A visitor only watches, so the run is faster than in the playground. */
const SPEED = 1.5;
/** The last scene stays for this long before the run starts again. */
const REST_SECONDS = 2.5;
/** After a longer gap between two frames, as in a hidden tab, the run does not try to catch up. */
const GAP_MAX_SECONDS = 0.1;

/** The drawing's proportions. The style sheet scales it. */
const SIZE = { width: 420, height: 300 };

class Projector {
  private readonly screen: HTMLElement;
  private readonly animation: Animation;
  private readonly end: number;
  /** The type of each message in the run → its mark. */
  private readonly legend;
  /** In µs. It goes beyond `end` while the last scene rests. */
  private now = 0;
  /** The pending animation frame. Undefined while the run is paused. */
  private request: number | undefined;

  constructor(screen: HTMLElement, animation: Animation) {
    this.screen = screen;
    this.animation = animation;
    this.end = animation.captions.at(-1)?.until ?? 0;
    this.legend = new Map(animation.scenes.flatMap(({ scene }) => scene.messages.map((it) => [it.text, it.mark])));
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) this.pauseAt(animation.captions[0]?.until ?? 0);
    else this.play();
  }

  private play(drawnAt?: number): void {
    this.request = requestAnimationFrame((time) => {
      if (!this.screen.isConnected) return;
      const perSecond = SPEED * this.animation.perSecond;
      this.now += perSecond * Math.min((time - (drawnAt ?? time)) / 1000, GAP_MAX_SECONDS);
      if (this.now > this.end + REST_SECONDS * perSecond) this.now = 0;
      this.play(time);
    });
    this.draw();
  }

  private pauseAt(now: number): void {
    if (this.request !== undefined) cancelAnimationFrame(this.request);
    this.request = undefined;
    this.now = now;
    this.draw();
  }

  private draw(): void {
    const { alt, scenes, captions } = this.animation;
    const now = Math.min(this.now, this.end);
    const scene = scenes.findLast(({ at }) => at <= now)?.scene;
    const caption = captions.find(({ until }) => now <= until);
    const isPlaying = this.request !== undefined;
    const steps = captions.map((it, i) => {
      const from = captions[i - 1]?.until ?? 0;
      const share = Math.max(0, Math.min(1, (now - from) / (it.until - from)));
      return html`<button type="button" class="step" aria-label="Step ${i + 1}" aria-current=${it === caption}
        @click=${() => this.pauseAt(it.until)}><span style="--share: ${share}"></span></button>`;
    });
    const toggle = () => (isPlaying ? this.pauseAt(this.now) : this.play());
    const view = html`<div role="img" aria-label=${alt}>${scene && clusterDrawing(scene, now, undefined, SIZE)}</div>
      <p class="legend">${[...this.legend].map(([type, mark]) => html`<span>${chip(mark)} ${type}</span>`)}</p>
      <p class="caption" aria-live=${isPlaying ? 'off' : 'polite'}>${caption?.text}</p>
      <p class="controls"><button type="button" @click=${toggle}>${isPlaying ? 'Pause' : 'Play'}</button>${steps}</p>`;
    render(view, this.screen);
  }
}

function animate(): void {
  const screen = document.querySelector<HTMLElement>('.animation > div:empty');
  if (screen !== null) new Projector(screen, pageData<Animation>());
}

animate();
addEventListener('replaced', animate);
showProgress();
// Back may bring up this page as it was left, without running its script again.
for (const event of ['replaced', 'storage', 'pageshow']) addEventListener(event, showProgress);

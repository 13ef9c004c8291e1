/** The stage: any lab's cluster, drawn from a `Scene`. It needs `stage.css`. */
import { noChange, render } from 'lit-html';
import { AsyncDirective, directive } from 'lit-html/async-directive.js';
import type { NodeId } from '#contract';
import { columnWidths } from './arrange.ts';
import { type Controller, drawing, type Opened, popupOf } from './drawing.browser.ts';
import { envelopeIn, nodeIn, px } from './elements.browser.ts';
import type { Size } from './geometry.ts';
import { animate, prefersReducedMotion, type Snapshot, snapshotOf } from './motion.browser.ts';
import { Placement } from './placement.browser.ts';
import { Popup } from './popup.browser.ts';
import type { Scene, StageOptions } from './scene.ts';

/** In pixels, for a parent that has no height of its own. */
const DEFAULT_HEIGHT = 420;

class StageView implements Controller {
  readonly root = document.createElement('div');
  scene: Scene = { layout: 'ring', nodes: [], messages: [], cuts: [] };
  showsOthers = false;
  opened: Opened | undefined;
  pointedAt: string | undefined;
  private readonly content = document.createElement('div');
  readonly placement = new Placement(this.content, () => this.render());
  private readonly popup = new Popup(() => this.close());
  // It waits for the next frame, because drawing may change the size of the observed element.
  private readonly resizes = new ResizeObserver(() => requestAnimationFrame(() => this.draw()));
  private options: StageOptions = {};
  private height: number | undefined;

  constructor() {
    Object.assign(this.root, { className: 'stage-view', role: 'group', ariaLabel: 'The cluster' });
    this.content.className = 'stage-content';
    this.root.append(this.content, this.popup.element);
    this.root.addEventListener('keydown', (event) => {
      if (event.repeat && event.key === 'Enter') event.preventDefault(); // a held key would make move after move
    });
    this.root.addEventListener('click', ignoreSecondClick, { capture: true });
    this.connect();
  }

  connect(): void {
    this.resizes.observe(this.root);
    document.fonts.addEventListener('loadingdone', this.onFontLoaded);
  }

  disconnect(): void {
    this.resizes.disconnect();
    document.fonts.removeEventListener('loadingdone', this.onFontLoaded);
    this.opened = undefined;
    this.popup.hide();
  }

  show(scene: Scene, options: StageOptions): void {
    const { root, content, placement } = this;
    const before = snapshotOf(content, this.scene, placement.placed);
    const focused = root.querySelector(':focus');
    const focusedNode = focused?.closest<HTMLElement>('[data-node]')?.dataset.node;
    this.scene = scene;
    this.options = options;
    if (scene.blame === undefined) this.showsOthers = false;
    root.dataset.outcome = scene.blame?.outcome ?? '';
    this.draw();
    // The host is still rendering, so a new stage is not in the document yet.
    if (!root.isConnected) queueMicrotask(() => this.draw());
    // In Chromium, `:focus-within` does not see the focus in the popup, because that is in the top layer.
    if (focused !== null && !root.contains(document.activeElement)) this.focusNear(focusedNode, before);
    const { around, placed } = placement;
    if (around !== undefined && !prefersReducedMotion())
      animate(content, around, before, snapshotOf(content, scene, placed));
  }

  pointAt(key: string | undefined): void {
    this.pointedAt = key;
    // A browser may report that the pointer has left an element while that element is being removed.
    queueMicrotask(() => this.render());
  }

  toggleOthers(): void {
    this.showsOthers = !this.showsOthers;
    this.draw();
  }

  toggle(wanted: Opened): void {
    this.open(wanted.kind === this.opened?.kind && wanted.id === this.opened.id ? undefined : wanted);
  }

  close(): void {
    this.open(undefined);
  }

  private open(opened: Opened | undefined): void {
    const wasSelecting = this.opened?.kind === 'node' || this.opened?.kind === 'message';
    this.opened = opened;
    this.draw();
    if (opened?.kind === 'node') this.options.onSelect?.({ node: opened.id });
    else if (opened?.kind === 'message') this.options.onSelect?.({ message: opened.id });
    else if (wasSelecting) this.options.onSelect?.(undefined);
  }

  private readonly onFontLoaded = () => {
    this.placement.forget();
    this.draw();
  };

  private render(): void {
    render(drawing(this), this.content);
  }

  private draw(): void {
    const { root, scene, showsOthers } = this;
    const box = this.room();
    const widths = columnWidths(box?.width ?? 0);
    root.style.setProperty('--column-node', px(widths.node));
    root.style.setProperty('--column-envelope', px(widths.envelope));
    const { showsAllFields = false, isCompact = false } = this.options;
    this.placement.update({ scene, showsOthers, showsAllFields, isCompact }, box);
    // What scrolls must be within reach of the keyboard.
    root.tabIndex = root.scrollHeight > root.clientHeight + 1 ? 0 : -1;

    const popup = this.opened && popupOf(this, this.opened);
    const anchor = popup && this.content.querySelector<HTMLElement>(popup.anchor);
    if (popup && anchor && box) return this.popup.show(anchor, popup.label, popup.content);
    this.opened = undefined;
    this.popup.hide();
  }

  /** The room that the parent gives it. Undefined while it is hidden. */
  private room(): Size | undefined {
    const { root, content } = this;
    if (root.offsetWidth === 0) return undefined;
    // If the two heights are equal, the parent may only be following the drawing.
    if (this.height === undefined || Math.abs(root.offsetHeight - content.offsetHeight) > 1) {
      const { scrollTop } = root;
      content.style.position = 'absolute';
      this.height = root.offsetHeight || DEFAULT_HEIGHT;
      content.style.position = '';
      root.scrollTop = scrollTop;
    }
    return { width: root.offsetWidth, height: this.height };
  }

  /** The focused button has gone. After a delivery the focus goes to the reply, and otherwise it stays at its node. */
  private focusNear(node: NodeId | undefined, before: Snapshot): void {
    const { content } = this;
    const { placed } = this.placement;
    const added = [...placed.keys()].find((key) => !before.placed.has(key));
    const gone = [...before.placed.values()].find(({ envelope }) => !placed.has(envelope.key));
    const reply = node === undefined && added !== undefined ? envelopeIn(content, added) : null;
    (reply ?? nodeIn(content, node ?? gone?.envelope.to ?? '') ?? this.root).focus({ preventScroll: true });
  }
}

/** The second click of a double click would hit whichever move has taken the place of the first. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1 && event.target instanceof Element && event.target.closest('[data-move]') !== null)
    event.stopPropagation();
}

class StageDirective extends AsyncDirective {
  private view: StageView | undefined;

  render(scene: Scene, options: StageOptions = {}) {
    const isNew = this.view === undefined;
    this.view ??= new StageView();
    this.view.show(scene, options);
    return isNew ? this.view.root : noChange;
  }

  protected override disconnected(): void {
    this.view?.disconnect();
  }

  protected override reconnected(): void {
    this.view?.connect();
  }
}

/** For a template. The stage fills its parent, and scrolls if it needs more height. */
export const stage = directive(StageDirective);

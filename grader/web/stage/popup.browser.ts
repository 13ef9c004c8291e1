/** The one box that opens beside a node or an envelope. It is in the top layer, so a small pane does not clip it. */
import { render } from 'lit-html';
import { clamp } from './geometry.ts';

const GAP = 8;

export class Popup {
  readonly element = document.createElement('div');
  private readonly onDismiss: () => void;
  private anchor: HTMLElement | undefined;
  private listeners: AbortController | undefined;

  /** `onDismiss`: the user has pressed Escape, or has clicked or moved the focus elsewhere. */
  constructor(onDismiss: () => void) {
    this.onDismiss = onDismiss;
    Object.assign(this.element, { className: 'stage-popup', popover: 'manual', role: 'dialog', tabIndex: -1 });
    this.element.addEventListener('keydown', (event) => {
      if (event.key !== 'Escape') return;
      event.stopPropagation();
      onDismiss();
    });
  }

  /** It keeps its place for as long as it has the same anchor. */
  show(anchor: HTMLElement, label: string, content: unknown): void {
    const { element } = this;
    const isNew = anchor !== this.anchor;
    const hadFocus = element.contains(document.activeElement);
    this.anchor = anchor;
    element.ariaLabel = label;
    render(content, element);
    if (!element.isConnected) return;
    if (this.listeners === undefined) this.open();
    if (isNew) this.standBeside(anchor);
    this.keepOnScreen();
    if (isNew || (hadFocus && !element.contains(document.activeElement))) element.focus({ preventScroll: true });
  }

  hide(): void {
    const { element, anchor } = this;
    if (anchor === undefined) return;
    if (element.contains(document.activeElement)) anchor.focus({ preventScroll: true });
    this.anchor = undefined;
    this.listeners?.abort();
    this.listeners = undefined;
    if (element.matches(':popover-open')) element.hidePopover();
    render(undefined, element);
  }

  private open(): void {
    this.element.showPopover();
    this.listeners = new AbortController();
    const dismissIfElsewhere = (event: Event) => {
      const path = event.composedPath();
      if (!path.some((it) => it === this.element || it === this.anchor)) this.onDismiss();
    };
    for (const type of ['pointerdown', 'focusin'])
      document.addEventListener(type, dismissIfElsewhere, { signal: this.listeners.signal });
  }

  /** Below the anchor if there is room, or else above it. */
  private standBeside(anchor: Element): void {
    const { left, width, top, bottom } = anchor.getBoundingClientRect();
    const { offsetWidth, offsetHeight, style } = this.element;
    const fitsBelow = bottom + 2 * GAP + offsetHeight <= innerHeight;
    style.left = `${left + (width - offsetWidth) / 2}px`;
    style.top = `${fitsBelow ? bottom + GAP : top - GAP - offsetHeight}px`;
  }

  private keepOnScreen(): void {
    const { offsetWidth, offsetHeight, style } = this.element;
    const within = (start: string, room: number) => `${clamp(Number.parseFloat(start), GAP, room - GAP)}px`;
    style.left = within(style.left, document.documentElement.clientWidth - offsetWidth);
    style.top = within(style.top, innerHeight - offsetHeight);
  }
}

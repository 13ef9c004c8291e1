/** Makes the markup of `shell.ts` work: its tabs, its splitters and its theme button. */
import { addSplitter } from './splitter.browser.ts';

/** What `dataScript` wrote into the page. */
export const pageData = <Data>(): Data => JSON.parse(document.getElementById('data')?.textContent ?? '');

const elementById = (id: string) => document.getElementById(id) as HTMLElement; // `shellOf` writes it
const tabsIn = (list: Element) => [...list.querySelectorAll<HTMLElement>('[role=tab]')];
const paneIdOf = (tab: Element): string => tab.id.slice('tab-'.length);

export class Panes {
  /** Where a page puts its own buttons. */
  readonly tools = elementById('tools');
  private readonly main = document.querySelector('.panes') as HTMLElement; // `shellOf` writes it
  private readonly onChange: () => void;
  /** See `offerBeside`. `beside`: the panes that it stays beside. */
  private companion: { readonly id: string; readonly button: HTMLElement; readonly beside: Set<string> } | undefined;
  /** See `keepAbove`. */
  private stacked: { readonly upper: string; readonly lower: string } | undefined;
  /** The selected pane of the right side. */
  private right = '';

  /** `onChange` is called whenever a pane may have appeared or disappeared, but never from the constructor. */
  constructor(onChange = () => {}) {
    this.onChange = onChange;
    offerTheme(elementById('theme'));
    const lists = [...this.main.querySelectorAll<HTMLElement>(':scope > .tabs')];
    this.main.classList.toggle('split', lists.length > 1);
    for (const list of lists.toReversed()) {
      const tabs = tabsIn(list);
      list.hidden = false;
      for (const tab of tabs) tab.addEventListener('click', () => this.show(paneIdOf(tab)));
      list.addEventListener('keydown', (event) => this.onKey(event, tabs));
      this.select(tabs[0] as HTMLElement); // a side has a pane
    }
    if (lists.length > 1) addSplitter(this.main, 'left', 'Width of the left pane');
    addEventListener('resize', onChange);
  }

  /** Adds a button that keeps this pane of the right side in view beside the others. */
  offerBeside(id: string, label: string): void {
    const button = Object.assign(document.createElement('button'), { type: 'button', textContent: label });
    const beside = new Set<string>();
    button.className = 'beside';
    button.addEventListener('click', () => {
      if (!beside.delete(this.right)) beside.add(this.right);
      this.show(this.right);
    });
    this.main.querySelector('.tabs.right')?.after(button);
    addSplitter(this.main, 'middle', 'Width of the middle pane');
    this.companion = { id, button, beside };
    this.placeCompanion();
  }

  /** Makes `lower` open below `upper`, which then keeps its place and width. Both are panes of the right side. */
  keepAbove(upper: string, lower: string): void {
    addSplitter(this.main, 'upper', 'Height of the upper pane', 'height');
    this.stacked = { upper, lower };
  }

  element(id: string): HTMLElement {
    return elementById(`pane-${id}`);
  }

  /** Brings a pane to the front of its side, and in a narrow window to the front of the page. */
  show(id: string): void {
    this.select(elementById(`tab-${id}`));
    this.onChange();
  }

  /** Like `show`, but a narrow window stays on the side that it shows. */
  prepare(id: string): void {
    const { front = '' } = this.main.dataset;
    this.select(elementById(`tab-${id}`));
    this.main.dataset.front = front;
    this.onChange();
  }

  /** The selected pane of each side. The side that is in front comes last, so showing each in turn restores them. */
  get selected(): string[] {
    const ids = [...this.main.querySelectorAll(':scope > .tabs > [aria-selected=true]')].map(paneIdOf);
    return this.main.dataset.front === 'left' ? ids.toReversed() : ids;
  }

  isVisible(id: string): boolean {
    return this.element(id).offsetParent !== null;
  }

  private select(chosen: HTMLElement): void {
    const list = chosen.parentElement as HTMLElement; // a tab is in its list
    for (const tab of tabsIn(list)) {
      tab.ariaSelected = String(tab === chosen);
      tab.tabIndex = tab === chosen ? 0 : -1;
      this.element(paneIdOf(tab)).hidden = tab !== chosen;
    }
    const side = list.classList.contains('left') ? 'left' : 'right';
    this.main.dataset.front = side;
    if (side === 'right') this.right = paneIdOf(chosen);
    this.placeCompanion();
    this.placeUpper();
  }

  private placeUpper(): void {
    if (this.stacked === undefined) return;
    const { upper, lower } = this.stacked;
    this.element(upper).classList.toggle('upper', this.right === lower);
    if (this.right === lower) this.element(upper).hidden = false;
  }

  private placeCompanion(): void {
    if (this.companion === undefined) return;
    const { id, button, beside } = this.companion;
    const isBeside = beside.has(this.right);
    button.hidden = this.right === id || this.right === this.stacked?.lower;
    button.ariaPressed = String(isBeside);
    this.element(id).classList.toggle('middle', isBeside);
    this.element(id).hidden = this.right !== id && !isBeside;
  }

  private onKey(event: KeyboardEvent, tabs: readonly HTMLElement[]): void {
    const place = tabs.indexOf(event.target as HTMLElement); // only tabs have the focus in the list
    const next = { ArrowLeft: place - 1, ArrowRight: (place + 1) % tabs.length, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    event.stopPropagation(); // the playground has a use for the arrow keys too
    tabs.at(next)?.focus();
    tabs.at(next)?.click();
  }
}

/** Makes the button switch between the light and the dark theme. */
export function offerTheme(button: HTMLElement): void {
  const { dataset } = document.documentElement;
  const isDark = () => (dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches);
  button.hidden = false;
  button.ariaPressed = String(isDark());
  button.addEventListener('click', () => {
    dataset.theme = isDark() ? 'light' : 'dark';
    button.ariaPressed = String(isDark());
    try {
      localStorage.theme = dataset.theme;
    } catch {
      // storage is unavailable, so the choice applies only to this page
    }
  });
}

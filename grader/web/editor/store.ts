/** The browser's storage, with somewhere else to put a value when it is full or switched off. */

/** The part of the DOM's `Storage` that is needed. */
export interface Area {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** How long a value lasts: for good, until the tab is closed, or until the page is reloaded. */
export type Lifetime = 'browser' | 'tab' | 'page';

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined; // the area is full, or the browser forbids it
  }
}

export class Store {
  private readonly browser: () => Area;
  private readonly tab: () => Area;
  private readonly page = new Map<string, string>();

  /** `localStorage` and `sessionStorage`. They are functions, because merely naming an area can throw. */
  constructor(browser: () => Area, tab: () => Area) {
    this.browser = browser;
    this.tab = tab;
  }

  /** What all tabs see. */
  shared(key: string): string | undefined {
    return attempt(() => this.browser().getItem(key)) ?? undefined;
  }

  /** The value that this tab wrote last, if it could not be shared, and otherwise the shared one. */
  get(key: string): string | undefined {
    return this.page.get(key) ?? attempt(() => this.tab().getItem(key)) ?? this.shared(key);
  }

  lifetimeOf(key: string): Lifetime {
    if (this.page.has(key)) return 'page';
    return attempt(() => this.tab().getItem(key)) ? 'tab' : 'browser';
  }

  set(key: string, value: string): void {
    const write = (area: () => Area) =>
      attempt(() => {
        area().setItem(key, value);
        return true;
      });
    this.page.delete(key);
    if (write(this.browser)) attempt(() => this.tab().removeItem(key));
    else if (!write(this.tab)) this.page.set(key, value);
  }
}

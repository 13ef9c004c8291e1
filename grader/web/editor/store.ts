/** The browser's storage, with somewhere else to put a value when it is full or switched off. */

/** A storage area, such as `localStorage`: the part of the DOM's `Storage` that is needed. */
export interface Area {
  readonly length: number;
  key(place: number): string | null;
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** An area that lasts only as long as the page. */
export class MemoryArea implements Area {
  readonly items = new Map<string, string>();

  get length(): number {
    return this.items.size;
  }
  key(place: number): string | null {
    return [...this.items.keys()][place] ?? null;
  }
  getItem(key: string): string | null {
    return this.items.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    this.items.set(key, value);
  }
  removeItem(key: string): void {
    this.items.delete(key);
  }
}

/** The key of a lab's files, and the start of its other keys. `course`: the path of the course's site. */
export const labKey = (course: string, lab: string): string => `lockstep ${course} ${lab}`;

/** Starts the keys of cached values, in every course on this host. */
const CACHED = 'lockstep-cache ';

/** How long a value lasts: for good, until the tab is closed, or until the page is reloaded. */
export type Lifetime = 'browser' | 'tab' | 'page';

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined; // the area is full, or the browser forbids it
  }
}

const keysIn = (area: () => Area): string[] =>
  attempt(() => Array.from({ length: area().length }, (_, place) => area().key(place) ?? '')) ?? [];

/** Deletes cached values until this one fits. Returns whether it was written. */
function write(area: () => Area, key: string, value: string): boolean {
  const tryWriting = () =>
    attempt(() => {
      area().setItem(key, value);
      return true;
    });
  if (tryWriting()) return true;
  for (const cached of keysIn(area).filter((it) => it.startsWith(CACHED))) {
    attempt(() => area().removeItem(cached));
    if (tryWriting()) return true;
  }
  return false;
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

  /** An empty store that has nothing to do with the browser's. */
  static inMemory(): Store {
    const browser = new MemoryArea();
    const tab = new MemoryArea();
    return new Store(
      () => browser,
      () => tab,
    );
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

  /** Every key for which `get` has a value. */
  keys(): string[] {
    return [...new Set([...keysIn(this.browser), ...keysIn(this.tab), ...this.page.keys()])];
  }

  set(key: string, value: string): void {
    if (!this.setShared(key, value)) this.setUnshared(key, value);
  }

  /** Leaves what other tabs see as it is. */
  setUnshared(key: string, value: string): void {
    if (write(this.tab, key, value)) this.page.delete(key);
    else this.page.set(key, value);
  }

  /** Returns false, and keeps the old value, unless the new one can be kept for good. */
  setShared(key: string, value: string): boolean {
    if (!write(this.browser, key, value)) return false;
    this.page.delete(key);
    attempt(() => this.tab().removeItem(key));
    return true;
  }

  cached(key: string): string | undefined {
    return this.shared(CACHED + key);
  }

  /** For a value that costs little to lose. It is kept only while nothing else needs the room. Undefined deletes it. */
  cache(key: string, value: string | undefined): void {
    if (value === undefined) attempt(() => this.browser().removeItem(CACHED + key));
    else write(this.browser, CACHED + key, value);
  }
}

/**
 * The disks of a node: pairs of pages, with a copy 0 and a copy 1 of each, as in Lampson & Sturgis (1979). A put is
 * applied immediately, so that the handler can read what it wrote, but it can be undone: the world settles puts as it
 * applies the handler's effects, and undoes those that a crash cut off. The draw for the nth put of a page depends only
 * on the page and on n, so guest and judge agree on it and an extra put elsewhere changes nothing. Consecutive failures
 * are bounded per page.
 */
import type { Json } from '#contract';
import { finish, mix, unit } from '../base/draw.ts';
import { toMicros } from '../base/time.ts';
import type { Copy, PutFate } from '../trace/events.ts';
import type { DiskPlan } from './plan.ts';

// Salts, which keep the three kinds of draws independent.
const PUT = 0x50555420;
const GET = 0x47455420;
const TORN = 0x544f524e;

/** One copy of a page. Immutable: a put makes a new one. */
interface Page {
  readonly data: Json;
  readonly bad: boolean;
  /** Bad for a reason that the program could not prevent: decay, a torn write, or a bad write just before a crash. */
  readonly hurt: boolean;
  /** Until then the other copy is spared. Virtual µs; infinite while the node is down. */
  readonly sparedUntil: number;
  /** Null and bad writes since the last good one. */
  readonly badWrites: number;
  /** Puts so far. */
  readonly puts: number;
}

const blank: Page = { data: null, bad: false, hurt: false, sparedUntil: 0, badWrites: 0, puts: 0 };

/** What the run's choices change: true for the puts and gets that succeed whatever the seed says. */
export interface DiskDeviations {
  readonly puts: (copy: Copy, page: number, nth: number) => boolean;
  readonly gets: (copy: Copy, page: number, nth: number) => boolean;
}

/** A put that a crash cuts off. */
export interface CutPut {
  readonly copy: Copy;
  readonly page: number;
  readonly data: Json;
  /** What it leaves behind: a bad page or the old one. If undefined, the seed decides. */
  readonly torn?: 'bad' | 'old' | undefined;
}

/**
 * The number of reads of one copy of a page, and of consecutive soft read errors. Counted only where the program itself
 * runs.
 */
interface Reads {
  count: number;
  soft: number;
}

export class Disk {
  readonly pairs: number;
  private readonly plan: DiskPlan;
  /** The node's identity in draws. */
  private readonly identity: number;
  private readonly deviations: DiskDeviations | undefined;
  private readonly pages: readonly [Page[], Page[]];
  private readonly reads: readonly [Reads[], Reads[]];
  private unsettled: (() => void)[] = [];
  /** The outcomes that a script has fixed for the next puts and gets. */
  private next: { readonly puts: PutFate[]; readonly gets: boolean[] } = { puts: [], gets: [] };

  constructor(plan: DiskPlan, identity: number, deviations?: DiskDeviations) {
    this.plan = plan;
    this.pairs = plan.pairs;
    this.identity = identity;
    this.deviations = deviations;
    const row = <T>(make: () => T): T[] => Array.from({ length: plan.pairs }, make);
    this.pages = [row(() => blank), row(() => blank)];
    this.reads = [row(() => ({ count: 0, soft: 0 })), row(() => ({ count: 0, soft: 0 }))];
  }

  /**
   * Writes one copy of a page; the put stays open until `settle` or `crash`. `nth`: its number among the puts of this
   * copy.
   */
  put(copy: Copy, page: number, data: Json, now: number): { readonly fate: PutFate; readonly nth: number } {
    const pages = this.pages[copy];
    const before = this.at(copy, page);
    const nth = before.puts + 1;
    const fate = this.fateOf(copy, page, before, now);
    pages[page] = { ...written(before, data, fate), puts: nth };
    this.unsettled.push(() => {
      pages[page] = before;
    });
    return { fate, nth };
  }

  /** Reads one copy of a page. `soft`: it looks bad but is good. `nth`: its number among the gets of this copy. */
  get(
    copy: Copy,
    page: number,
  ):
    | { readonly looksBad: false; readonly data: Json }
    | { readonly looksBad: true; readonly soft: boolean; readonly nth: number } {
    const { data, bad } = this.at(copy, page);
    const reads = this.reads[copy][page] as Reads; // `diskFor` and `readPage` check the bounds
    const { softRead = 0, softReads = 1 } = this.plan;
    const nth = ++reads.count;
    const fails =
      this.next.gets.shift() ??
      (this.draw(GET, copy, page, nth) < softRead && this.deviations?.gets(copy, page, nth) !== true);
    if (bad) return { looksBad: true, soft: false, nth };
    if (fails && reads.soft + 1 < softReads) {
      reads.soft++;
      return { looksBad: true, soft: true, nth };
    }
    reads.soft = 0;
    return { looksBad: false, data };
  }

  isBad(copy: Copy, page: number): boolean {
    return this.at(copy, page).bad;
  }

  /** Makes the oldest open put final. */
  settle(): void {
    this.unsettled.shift();
  }

  /**
   * Undoes all open puts when the node crashes. The exception is `cut`, the first effect that the crash cut off, which
   * may be torn and leave its page bad; returns true if it is. From now on the program is not to blame for the pages
   * that are bad.
   */
  crash(cut: CutPut | undefined, now: number): boolean {
    for (const undo of this.unsettled.reverse()) undo();
    this.unsettled = [];
    const torn = cut !== undefined && this.tears(cut, now);
    if (torn) {
      const before = this.at(cut.copy, cut.page);
      this.pages[cut.copy][cut.page] = { ...before, data: cut.data, bad: true };
    }
    this.changeAll((page) => (page.bad ? { ...page, hurt: true, sparedUntil: Number.POSITIVE_INFINITY } : page));
    return torn;
  }

  /**
   * The node is up again and has `cleanedWithin` ms to clean up: until then the other copies of bad pages are spared.
   */
  boot(now: number): void {
    this.changeAll((page) => (page.hurt ? { ...page, sparedUntil: this.sparedFrom(now) } : page));
  }

  /** The page becomes bad, unless it is spared; returns true if it changed. `disaster`: spares nothing. */
  decay(
    copy: Copy,
    page: number,
    how: { readonly disaster: boolean; readonly up: boolean; readonly now: number },
  ): boolean {
    const before = this.at(copy, page);
    if (before.bad || (!how.disaster && this.isSpared(copy, page, how.now))) return false;
    const sparedUntil = how.up ? this.sparedFrom(how.now) : Number.POSITIVE_INFINITY;
    this.pages[copy][page] = { ...before, bad: true, hurt: true, sparedUntil };
    return true;
  }

  /** Makes a bad page good again, with the data last written to it; returns true if it was bad. */
  revive(copy: Copy, page: number): boolean {
    const before = this.at(copy, page);
    if (!before.bad) return false;
    this.pages[copy][page] = { ...before, bad: false, hurt: false };
    return true;
  }

  /** Fixes the outcomes of the next puts and gets, as far as the plan's bounds allow. */
  setNext(puts: readonly PutFate[], softGets: readonly boolean[]): void {
    this.next = { puts: [...puts], gets: [...softGets] };
  }

  at(copy: Copy, page: number): Page {
    return this.pages[copy][page] as Page; // `diskFor` and `readPage` check the bounds
  }

  private draw(what: number, copy: Copy, page: number, nth: number): number {
    return unit(finish(mix(mix(mix(mix(this.identity, what), copy), page), nth)));
  }

  private fateOf(copy: Copy, page: number, before: Page, now: number): PutFate {
    const { nullWrite = 0, badWrite = 0, badWrites = 1 } = this.plan;
    const nth = before.puts + 1;
    const u = this.draw(PUT, copy, page, nth);
    let drawn: PutFate = 'good';
    if (u < badWrite) drawn = 'bad';
    else if (u < badWrite + nullWrite) drawn = 'null';
    const wanted = this.next.puts.shift() ?? (this.deviations?.puts(copy, page, nth) ? 'good' : drawn);
    if (wanted === 'good' || before.badWrites + 1 >= badWrites) return 'good';
    return wanted === 'bad' && this.isSpared(copy, page, now) ? 'null' : wanted;
  }

  private tears({ copy, page, torn }: CutPut, now: number): boolean {
    const u = this.draw(TORN, copy, page, this.at(copy, page).puts);
    const wanted = torn ?? (u < (this.plan.torn ?? 0) ? 'bad' : 'old');
    return wanted === 'bad' && !this.isSpared(copy, page, now);
  }

  private sparedFrom(now: number): number {
    const { cleanedWithin } = this.plan;
    return cleanedWithin === undefined ? Number.POSITIVE_INFINITY : now + toMicros(cleanedWithin);
  }

  /**
   * Faults damage one copy of a pair at a time: the other is spared until the program has had time to repair the first.
   */
  private isSpared(copy: Copy, page: number, now: number): boolean {
    const { hurt, sparedUntil } = this.at(copy === 0 ? 1 : 0, page);
    return hurt && now < sparedUntil;
  }

  private changeAll(change: (page: Page) => Page): void {
    for (const pages of this.pages) for (const [at, page] of pages.entries()) pages[at] = change(page);
  }
}

/** The page after that write; the caller sets its put count. */
function written(before: Page, data: Json, fate: PutFate): Page {
  switch (fate) {
    case 'good':
      return { ...blank, data };
    case 'null':
      return { ...before, badWrites: before.badWrites + 1 };
    case 'bad':
      return { ...blank, data, bad: true, badWrites: before.badWrites + 1 };
    default:
      return fate satisfies never;
  }
}

/** A node's clock and its named timers. */

/** Whole microseconds since 1970. It never runs backwards within one boot. */
export const now = (): number => Math.floor((performance.timeOrigin + performance.now()) * 1000);

/** The longest delay that `setTimeout` accepts, in ms. */
const DELAY_MAX = 2 ** 31 - 1;

/**
 * Timers fire in the order in which they are due, and never early by `now()`. Node's own timers promise neither, and
 * cannot wait for less than a millisecond.
 */
export class Timers {
  /** Name → µs. */
  private readonly due = new Map<string, number>();
  private readonly fire: (name: string) => void;
  private wakeAt = Number.POSITIVE_INFINITY;
  private disarm = () => {};

  constructor(fire: (name: string) => void) {
    this.fire = fire;
  }

  set(name: string, ms: number): void {
    const at = now() + Math.ceil(ms * 1000);
    this.due.set(name, at);
    if (at < this.wakeAt) this.arm(at);
  }

  cancel(name: string): void {
    this.due.delete(name);
  }

  cancelAll(): void {
    this.due.clear();
    this.disarm();
    this.wakeAt = Number.POSITIVE_INFINITY;
  }

  private arm(at: number): void {
    this.disarm();
    this.wakeAt = at;
    const ms = (at - now()) / 1000;
    if (ms < 0.5) {
      const immediate = setImmediate(() => this.wake());
      this.disarm = () => clearImmediate(immediate);
    } else {
      const timeout = setTimeout(() => this.wake(), Math.min(Math.ceil(ms), DELAY_MAX));
      this.disarm = () => clearTimeout(timeout);
    }
  }

  private wake(): void {
    const time = now();
    const expired = [...this.due].filter(([, at]) => at <= time).sort(([, a], [, b]) => a - b);
    for (const [name, at] of expired) {
      if (this.due.get(name) !== at) continue; // an earlier handler has replaced or cancelled it
      this.due.delete(name);
      this.fire(name);
    }
    this.wakeAt = Number.POSITIVE_INFINITY;
    if (this.due.size > 0) this.arm([...this.due.values()].reduce((a, b) => Math.min(a, b)));
  }
}

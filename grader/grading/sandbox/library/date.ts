/** As much of `Date` as a printed timestamp needs: see `compiler/print-only.ts`. */

/** `now`: the node's clock, in ms. Text is never parsed, because the result depends on the engine and the time zone. */
export const makeDate = (now: () => number) =>
  class Timestamp {
    readonly time: number;

    constructor(time: number = now()) {
      this.time = Math.trunc(time);
    }

    static now(): number {
      return Math.trunc(now());
    }

    getTime(): number {
      return this.time;
    }

    toISOString(): string {
      return new Date(+this.time).toISOString();
    }

    toLocaleString(): string {
      return this.toISOString();
    }

    toLocaleTimeString(): string {
      return this.toISOString().slice(-'00:00:00.000Z'.length, -1);
    }
  };

/** Which worker judges which test, and when. No report depends on it. */
import type { Test } from '../../course/suite.ts';

/**
 * After the program has been stopped in this many tests, those that follow are not run: a stop can take as long as the
 * watchdog waits, and a program that was stopped twice will be stopped again.
 */
export const STOPS_MAX = 2;

/** One worker's view of a job that several workers share. */
export interface Sharing {
  /** Its number, from 0. */
  readonly worker: number;
  /** Shared by all workers: a byte or more for each test, all 0 at first. */
  readonly states: Uint8Array;
}

const FREE = 0;
const TAKEN = 1;
/** The state of a failed test is this plus the severity of its failure, which is at least −1. */
const FAILED = 3;
/** A bit that is added to `FAILED`. */
const STOPPED = 0x80;

/**
 * The ranks of the kinds of tests, for even and for odd workers. Each worker compiles the code that it runs, which
 * takes a quarter of its time. So the two start with different kinds, and each takes the other's tests only when its
 * own are done.
 */
const ranks: { readonly [K in Test['kind']]: readonly [even: number, odd: number] } = {
  scenario: [1, 1],
  'property-test': [1, 1],
  storm: [0, 3],
  sweep: [0, 3],
  'statistical-test': [2, 2],
  'model-check': [3, 0],
};

export class TestQueue<T extends Pick<Test, 'kind'>> {
  private readonly states: Uint8Array;
  /** Indexes into `tests`, in the order in which this worker tries to take them. */
  private readonly places: readonly number[];

  /** Every worker takes the tests that are `isEarly` first. Without `sharing`, all tests are taken in order. */
  constructor(tests: readonly T[], isEarly: (test: T) => boolean, sharing?: Sharing) {
    this.states = sharing?.states ?? new Uint8Array(tests.length);
    const ranked = tests.map((test, place) => {
      if (sharing === undefined || isEarly(test)) return { place, rank: -1 };
      return { place, rank: ranks[test.kind][sharing.worker % 2 === 0 ? 0 : 1] };
    });
    this.places = ranked.sort((a, b) => a.rank - b.rank).map(({ place }) => place);
  }

  /**
   * The index of a test that this worker must now judge; −1 when none is left. A stop does not count if its test
   * `isSkipped`, which may become known only after another worker has started it.
   */
  take(isSkipped: (place: number) => boolean = () => false): number {
    const end = this.end(isSkipped);
    const claim = (place: number) => Atomics.compareExchange(this.states, place, FREE, TAKEN) === FREE;
    return this.places.find((place) => place < end && claim(place)) ?? -1;
  }

  /** `severity`: of the test's failure, if it has one. `isStopped`: the program had to be stopped in it. */
  ended(place: number, severity: number | undefined, isStopped: boolean): void {
    if (severity !== undefined) Atomics.store(this.states, place, FAILED + severity + (isStopped ? STOPPED : 0));
  }

  /** Undefined unless some worker has found a failure in this test. */
  severityAt(place: number): number | undefined {
    const state = Atomics.load(this.states, place) % STOPPED;
    return state > TAKEN ? state - FAILED : undefined;
  }

  /**
   * A stop counts only against the tests after it, even if it came earlier in time: a single worker would run every
   * test before it.
   */
  private end(isSkipped: (place: number) => boolean): number {
    let place = 0;
    for (let stops = 0; stops < STOPS_MAX && place < this.places.length; place++)
      if (Atomics.load(this.states, place) >= STOPPED && !isSkipped(place)) stops++;
    return place;
  }
}

/**
 * Rumour mongering as the paper (Demers et al. 1987) simulates it: arrays, no messages, synchronous cycles. It
 * independently confirms the metrics that lab 03 grades, and shows which numbers each wrong reading of the rules would
 * give.
 */
import { finish, mix, unit } from '../../engine/base/draw.ts';

export interface RumourOptions {
  readonly n: number;
  readonly exchange: 'push' | 'pull' | 'push-pull';
  readonly feedback: boolean;
  readonly by: 'counter' | 'coin';
  readonly k: number;
  /** Connections a site accepts in one cycle. Default: any number. */
  readonly connectionLimit?: number;
  /** How many more partners a refused site tries in the same cycle. Default 0. */
  readonly hunt?: number;
  /** How the rules are read. Default: the reading that gives Table 1. */
  readonly reading?: 'table-1' | 'no-reset' | 'within-cycle';
}

export interface RumourMetrics {
  /** The fraction of the sites that the update never reached. */
  readonly s: number;
  /** Updates sent per site. */
  readonly m: number;
  /** Cycles until a site is reached: the mean, and the last. Sites that are never reached do not count. */
  readonly tAvg: number;
  readonly tLast: number;
}

/** One update, injected at site 0; runs until no site is hot. */
export function simulateRumour(options: RumourOptions, seed: number): RumourMetrics {
  const { n } = options;
  const run = new Run(options, seed);
  while (run.hotCount > 0 && run.cycle < 1000) run.runCycle();
  const times = [...run.reachedIn].filter((cycle) => cycle >= 0);
  return {
    s: 1 - times.length / n,
    m: run.sent / n,
    tAvg: times.reduce((sum, cycle) => sum + cycle, 0) / times.length,
    tLast: Math.max(...times),
  };
}

/** The bits of `Run.heard`. */
const NEEDED = 1;
const NOT_NEEDED = 2;

/** Each array has an element for every site, which is why an element can be cast to a number. */
class Run {
  cycle = 0;
  sent = 0;
  hotCount = 1;
  readonly reachedIn: Int32Array;
  private readonly options: RumourOptions;
  private readonly hot: Uint8Array;
  private readonly counter: Int32Array;
  private readonly accepted: Int32Array;
  /** The feedback that each site got in this cycle: whether its update was needed, as bits. */
  private readonly heard: Uint8Array;
  private draws: number;

  constructor(options: RumourOptions, seed: number) {
    const { n } = options;
    this.options = options;
    this.reachedIn = new Int32Array(n).fill(-1);
    this.reachedIn[0] = 0;
    this.hot = new Uint8Array(n);
    this.hot[0] = 1;
    this.counter = new Int32Array(n);
    this.accepted = new Int32Array(n);
    this.heard = new Uint8Array(n);
    this.draws = mix(0, seed);
  }

  runCycle(): void {
    const { n, exchange } = this.options;
    this.cycle++;
    this.accepted.fill(0);
    this.heard.fill(0);
    const wasHot = this.hot.slice();
    const start = Math.floor(this.draw() * n); // the order matters when connections are refused
    for (let i = 0; i < n; i++) {
      const site = (start + i) % n;
      if (exchange === 'push' && wasHot[site] === 0) continue;
      const partner = this.connect(site);
      if (partner < 0) continue;
      if (exchange !== 'pull' && wasHot[site] === 1) this.give(site, partner);
      if (exchange !== 'push' && wasHot[partner] === 1) this.give(partner, site);
    }
    for (let site = 0; site < n; site++) if (wasHot[site] === 1) this.maybeLose(site);
  }

  private give(from: number, to: number): void {
    this.sent++;
    const reached = this.reachedIn[to] as number;
    const { reading } = this.options;
    const needed = reached < 0 || (reached === this.cycle && reading !== 'within-cycle');
    this.heard[from] = (this.heard[from] as number) | (needed ? NEEDED : NOT_NEEDED);
    if (reached >= 0) return;
    this.reachedIn[to] = this.cycle;
    this.hot[to] = 1;
    this.hotCount++;
  }

  private connect(site: number): number {
    const { n, connectionLimit, hunt = 0 } = this.options;
    for (let tries = 0; tries <= hunt; tries++) {
      const drawn = Math.floor(this.draw() * (n - 1));
      const partner = drawn < site ? drawn : drawn + 1;
      if (connectionLimit === undefined) return partner;
      if ((this.accepted[partner] as number) >= connectionLimit) continue;
      this.accepted[partner] = (this.accepted[partner] as number) + 1;
      return partner;
    }
    return -1;
  }

  /** After the contacts of a cycle a site may lose interest. A site without contacts keeps it. */
  private maybeLose(site: number): void {
    const { feedback, by, k, reading } = this.options;
    const heard = this.heard[site] as number;
    if (heard === 0) return;
    const useful = feedback && (heard & NEEDED) !== 0;
    if (useful) {
      if (by === 'counter' && reading !== 'no-reset') this.counter[site] = 0;
      return;
    }
    this.counter[site] = (this.counter[site] as number) + 1;
    const lost = by === 'counter' ? (this.counter[site] as number) >= k : this.draw() < 1 / k;
    if (!lost) return;
    this.hot[site] = 0;
    this.hotCount--;
  }

  private draw(): number {
    this.draws = mix(this.draws, 1);
    return unit(finish(this.draws));
  }
}

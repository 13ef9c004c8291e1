/** Lab 03 B, hidden: what the exchanges between two sites must repair. */

import { filters, script } from '#course';
import * as gossip from '#lab/03-gossip';
import { afterLosses } from './duties.ts';

const { assume, expect, sendsMatching, wait } = script;
const { scenario } = gossip.partB;
const two = ['n2', 'n10'];

const alone = scenario({
  id: 'alone',
  title: 'one site, with no partner to exchange with',
  properties: [gossip.converges],
  ownRule: gossip.converges,
  world: gossip.calm(
    ['n2'],
    { exchange: 'push-pull', cycles: 'timer' },
    { requests: [gossip.update(5, 'n2', 'x', 'v1'), gossip.update(50, 'n2', 'x', 'v2')], until: 100 },
    gossip.askAll(90, ['n2'], ['x']),
  ),
  script: [],
});

/** Both sides of a partition serve updates. */
const merge = scenario({
  id: 'merge',
  title: 'two partitioned sites update the same keys at the same instants, and then reconnect',
  properties: [gossip.converges, gossip.sumsTell],
  ownRule: gossip.converges,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { exchange: 'push-pull' },
      {
        observe: [15, 25, 250],
        faults: [{ kind: 'partition', at: 5, for: 100, sides: [['n2'], ['n10']] }],
        requests: [
          gossip.update(10, 'n2', 'x', 'a1'),
          gossip.update(10, 'n10', 'x', 'b1'),
          gossip.update(20, 'n10', 'y', 'b2'),
          gossip.update(20, 'n2', 'y', 'a2'),
        ],
        until: 300,
      },
      [
        gossip.cycle(50, 'n2', 1),
        gossip.cycle(150, 'n10', 2),
        gossip.cycle(200, 'n2', 3),
        ...gossip.askAll(290, two, ['x', 'y']),
      ],
    ),
  ),
  script: [],
});

/** The stamps differ only in their sites, so a sum that omits the site is the same for both. */
const sameValue = scenario({
  id: 'same-value',
  title: 'two sites receive the same update to the same key at the same instant',
  properties: [gossip.converges],
  ownRule: gossip.converges,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { exchange: 'push-pull' },
      { requests: two.map((site) => gossip.update(10, site, 'x', 'v', `u-${site}`)), until: 100 },
      [gossip.cycle(30, 'n2', 1), gossip.cycle(60, 'n10', 2), ...gossip.askAll(90, two, ['x'])],
    ),
  ),
  script: [],
});

/** A message that was sent may not have arrived, so later exchanges must send its entries again. */
const lostContents = scenario({
  id: 'lost-contents',
  title: 'two sites have one update each; all contents messages are lost at first, and none later',
  properties: [gossip.converges],
  ownRule: gossip.converges,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { exchange: 'push-pull' },
      {
        network: { delay: 5, filters: [filters.drop({ type: 'contents', window: [0, 110] })] },
        requests: [gossip.update(5, 'n2', 'x', 'a1'), gossip.update(5, 'n10', 'y', 'b1')],
        until: 300,
      },
      [
        ...[20, 50, 80, 120, 150, 180, 210].map((at, i) => gossip.cycle(at, two[i % 2] ?? '', i + 1)),
        ...gossip.askAll(290, two, ['x', 'y']),
      ],
    ),
  ),
  script: [
    assume(sendsMatching({ type: 'contents' }), 110, 'In three exchanges no site sent contents, so none were lost.'),
  ],
});

/** n10's update has a smaller stamp than n2's last one, whether stamps come from a clock or a counter. */
const olderAfterRestart = scenario({
  id: 'older-after-restart',
  title: 'a site restarts, and only then hears of an update that is older than its own',
  properties: [gossip.converges],
  ownRule: gossip.converges,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { exchange: 'push-pull' },
      { faults: [{ kind: 'crash', node: 'n2', at: 40, restartAfter: 10 }], until: 300 },
      [
        gossip.update(10, 'n10', 'x', 'b1'),
        gossip.update(20, 'n2', 'y', 'a1'),
        gossip.update(30, 'n2', 'y', 'a2'),
        gossip.cycle(100, 'n2', 1),
        gossip.cycle(200, 'n10', 2),
        ...gossip.askAll(290, two, ['x', 'y']),
      ],
    ),
  ),
  script: [],
});

const values = ['v1', 'v2', 'v3'];

/** The other tests wait for a design that needs several exchanges, so this is where it pays for being slow. */
const wholeDifference = scenario({
  id: 'whole-difference',
  title: 'n2 has three entries that n10 lacks, and starts one exchange',
  properties: [],
  ownRule: gossip.exchangeDirection,
  world: gossip.calm(two, { exchange: 'push' }, { until: 400 }),
  script: [
    values.map((value, i) => gossip.askToUpdate('n2', `k${i + 1}`, value)),
    wait(10),
    gossip.askToCycle('n2', 1),
    values.map((value, i) =>
      expect(
        gossip.stores('n10', value),
        100,
        `n2 has three entries to push, but n10 did not store k${i + 1} = ${value} after one cycle.`,
      ),
    ),
  ],
});

/** Each site starts one exchange, so if the times are equal, the winner of the tie has to travel in each direction. */
const tiedDifference = scenario({
  id: 'tied-difference',
  title: 'two sites update one key at the same instant, and one of them starts a single push-pull exchange',
  properties: [],
  ownRule: gossip.exchangeDirection,
  world: gossip.calm(two, { exchange: 'push-pull' }, { until: 500 }),
  script: two.map((starter, i) => [
    wait(100),
    gossip.askToUpdate('n2', `k${i + 1}`, `a${i + 1}`),
    gossip.askToUpdate('n10', `k${i + 1}`, `b${i + 1}`),
    wait(10),
    gossip.askToCycle(starter, i + 1),
    expect(
      // These sites have no request to answer, so their only outputs are changes.
      { kind: 'output', fields: { type: 'stored', key: `k${i + 1}` } },
      100,
      `Both sites were asked to update k${i + 1}, but after one cycle at ${starter}, neither output stored again.`,
    ),
  ]),
});

export const exchangeScenarios = [
  alone,
  merge,
  sameValue,
  lostContents,
  afterLosses,
  olderAfterRestart,
  wholeDifference,
  tiedDifference,
  gossip.equalCopies('push'),
  gossip.equalCopies('pull'),
];

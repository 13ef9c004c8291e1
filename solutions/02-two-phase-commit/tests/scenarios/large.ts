/**
 * Lab 02 at the upper ends of its domain. Each program has its own format on disk, so a test cannot start from a large
 * state and has to build one. That takes too long to repeat with many seeds.
 */
import {
  type Fault,
  filters,
  type NodeId,
  type PlannedWorld,
  type Scenario,
  script,
  testsOf,
  times,
  unscored,
} from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { expect, output } = script;
const { add, delay, promises, read } = lab;

/** Some pages are put. Copy 0 of each decays, and later copy 1, just before a crash. Finally most of them are lost. */
function largeDisk(): PlannedWorld {
  const pairs = promises.pairs.to;
  const every = lab.cleanupEvery;
  const pages = [...times(40, (i) => i), ...times(21, (i) => pairs - 1 - 51 * i)];
  const at = (period: number) => period * every;
  const requestsAt = (period: number, all: readonly lab.StableRequest[]) =>
    all.map((request, i) => ({ at: at(period) + i / 100, node: 'd1', request }));
  const decayAt = (period: number, copy: 0 | 1, page: number) =>
    ({ kind: 'decay', node: 'd1', at: at(period), copy, page, disaster: true }) as const;
  const long = (end: string) => end.padStart(promises.length.to, '.');
  const requests = [
    ...requestsAt(0.1, [...times(300, (i) => lab.put(`again ${i}`, 0, `v${i}`)), lab.put('long', 1, long('old'))]),
    ...requestsAt(
      0.3,
      pages.map((page) => lab.put(`put ${page}`, page, page === 1 ? long('new') : `data ${page}`)),
    ),
    ...[1, 3.5, 5.5].flatMap((period) =>
      requestsAt(
        period,
        pages.map((page) => lab.get(`get ${page} at ${period}`, page)),
      ),
    ),
    ...requestsAt(5.7, [lab.cleanup('cleanup')]),
  ];
  const faults: Fault[] = [
    ...pages.flatMap((page) => [decayAt(0.9, 0, page), decayAt(2.2, 1, page)]),
    { kind: 'crash', node: 'd1', at: at(2.3), restartAfter: 1 },
    ...pages.flatMap((page) => (page % 3 === 0 ? [] : [decayAt(5, 0, page), decayAt(5, 1, page)])),
  ];
  return { plan: { nodes: [lab.storage({ pairs })], network: { delay: 1 }, faults, requests, until: at(6) } };
}

const largeDiskScenario = testsOf('A', lab.stableProtocol).scenario({
  id: 'large-disk',
  title:
    'a thousand pages, long data, hundreds of puts to one page, and dozens of pages that decay or are lost at once',
  properties: lab.stableRules.map(unscored),
  ownRule: lab.everyRequestAnswered,
  world: largeDisk(),
  script: [expect(output('d1', { id: 'cleanup' }), 6 * lab.cleanupEvery, 'The cleanup was not answered in time.')],
});

/** Times are in Δ. */
interface Size {
  readonly participants: number;
  readonly accounts: number;
  /** How many transactions follow the oldest ones, and the time between two of them. */
  readonly load: number;
  readonly gap: number;
  /** When both of your nodes crash. */
  readonly crashes: readonly number[];
  readonly repairAt: number;
}

const loadAt = 10;
const news = ['decision', 'answer'];

/** A filter's `window`, from times in Δ. */
const between = (from: number, until: number) => [from * delay, until * delay] as const;

/** These transactions begin first, each on an account of its own, and matter again only after all the others. */
function oldest(played: readonly NodeId[], repairAt: number) {
  const among = (i: number, nodes: readonly NodeId[]): lab.Work =>
    Object.fromEntries([['p1', [add(`a${i}`, 200)]], ...nodes.map((node) => [node, [add(node, 0)]])]);
  const last = played.at(-1) ?? '';
  const spread = (repairAt - 20) * delay;
  const work = {
    repeated: among(0, ['s1']),
    'in doubt': among(1, played.slice(0, 5)),
    'one vote missing': among(2, played),
    'one in doubt': among(3, played),
  };
  const messageFilters = [
    filters.duplicate({ to: ['c', 'p1'], where: lab.isOf('repeated') }, spread),
    // p1 misses a commit, which the coordinator may repeat, and an abort, which it has to ask for.
    ...['in doubt', 'one vote missing'].flatMap((tx) => [
      filters.drop({ to: 'p1', type: news, where: lab.isOf(tx), window: between(0, repairAt) }),
      filters.drop({ from: 'p1', type: 'inquire', where: lab.isOf(tx), window: between(0, repairAt) }),
    ]),
    filters.drop({ to: last, where: lab.isOf('one vote missing'), window: between(0, repairAt) }),
    filters.drop({ from: 'c', to: last, type: news, window: between(0, repairAt) }),
    filters.drop({ from: last, type: 'inquire', window: between(0, repairAt - 16) }),
  ];
  return { work, messageFilters };
}

/** The first decisions of the load are lost, so transactions that begin together are in doubt together. */
function largeBank({ participants, accounts, load, gap, crashes, repairAt }: Size): PlannedWorld {
  const played = lab.playedIds(participants - 1);
  const names = times(accounts, (i) => `a${i}`);
  const { work, messageFilters } = oldest(played, repairAt);
  const [spare = '', ...shared] = names.slice(Object.keys(work).length);
  const beginAt = (at: number, tx: string, of: lab.Work) => ({ at: at * delay, node: 'c', request: lab.begin(tx, of) });
  const over = repairAt + lab.settle;
  const requests = [
    ...times(shared.length, (i) => ({ at: 1, node: 'p1', request: { type: 'refuse', tx: `refused ${i}` } })),
    ...Object.entries(work).map(([tx, of]) => beginAt(1, tx, of)),
    ...times(load, (i) => beginAt(loadAt + i * gap, `t${i}`, { p1: [add(shared[i % shared.length] ?? '', i + 1)] })),
    beginAt(repairAt - 10, 'refused 0', { p1: [add(spare, 1)] }),
    beginAt(over, 'last', { p1: names.slice(-promises.ops.to).map((it, i) => (i % 2 ? read(it) : add(it, 1))) }),
  ];
  const crashAt = (node: NodeId, at: number): Fault => ({
    kind: 'crash',
    node,
    at: at * delay,
    restartAfter: delay / 4,
  });
  const opening = Object.fromEntries(names.map((it) => [it, 2 ** 31 - 100]));
  const manner = { timeout: lab.patience * delay, asksWriters: crashes.length > 0, forgetsCommits: true, lockedAt: {} };
  return {
    plan: {
      nodes: lab.castOf(['p1', ...played], opening, delay, (node) => (lab.isPlayed(node) ? manner : undefined)),
      network: {
        delay: lab.brisk,
        filters: [...messageFilters, filters.drop({ to: 'p1', type: news, window: between(loadAt, loadAt + 3) })],
      },
      faults: crashes.flatMap((at) => [crashAt('p1', at), crashAt('c', at)]),
      requests,
      healAt: repairAt * delay,
      until: (over + lab.patience + 1) * delay,
    },
  };
}

const rulesOf = {
  B: [...lab.commitRules, lab.decidesInTime, lab.asksCoordinator],
  C: [...lab.crashRules, lab.ac5EverybodyDecides, lab.ac4NoFailuresCommit, lab.asksWriters],
};

interface Large extends Pick<Scenario, 'id' | 'title'> {
  readonly part: 'B' | 'C';
  readonly size: Size;
}

function large({ id, title, part, size }: Large): Scenario {
  const world = largeBank(size);
  return testsOf(part, lab.playedProtocol).scenario({
    id,
    title,
    properties: rulesOf[part].map(unscored),
    ownRule: lab.ac5EverybodyDecides,
    world,
    script: [
      expect(
        lab.decides('c', 'last'),
        world.plan.until - delay,
        'c did not report the outcome of last, the final transaction.',
      ),
    ],
  });
}

const backlog: Size = {
  participants: promises.participants.to,
  accounts: promises.held.to,
  load: promises.held.to - 5,
  gap: 0,
  crashes: [],
  repairAt: 50,
};

export const largeScenarios = [
  largeDiskScenario,
  large({
    id: 'backlog',
    title: 'forty participants, and more than a hundred transactions whose decisions are lost',
    part: 'B',
    size: backlog,
  }),
  large({
    id: 'backlog-restarts',
    title: 'both of your nodes restart with more than a hundred transactions in progress',
    part: 'C',
    size: { ...backlog, crashes: [loadAt + 2.5] },
  }),
  // Many accounts as well would make it too slow to replay the log in a straightforward way.
  large({
    id: 'long-logs',
    title: 'a few transactions and messages outlast hundreds of others, several restarts and 1000Δ',
    part: 'C',
    size: {
      participants: 3,
      accounts: 12,
      load: promises.history.to - 6,
      gap: 0.5,
      crashes: [80.2, 450, 460],
      repairAt: 1050,
    },
  }),
];

/** Lab 03 D, hidden: deletions, the obsolete copies that come back after them, and the expiry of certificates. */

import { type Instruction, type NodeId, type Scenario, script, typed, unscored } from '#course';
import * as gossip from '#lab/03-gossip';
import { missedDeletion, oldCertificate } from './duties.ts';

const { assume, crash, expect, restart, status, wait } = script;
const { workload } = typed<gossip.CertificateTypes>();

const { scenario } = gossip.partD;
const two = ['n2', 'n10'];
const three = ['n2', 'n10', 'n1'];
const options = { exchange: 'push-pull', ...gossip.lifetimes };

/** Runs `each` cycles at each of these sites in turn. */
export const cycles = (from: number, each: number, ...nodes: readonly NodeId[]) =>
  Array.from({ length: each * nodes.length }, (_, i) =>
    gossip.cycle(from + 20 * i, nodes[i % nodes.length] ?? '', 1 + i),
  );

/** The precondition for a later copy to be obsolete. */
const hasCopy = (node: NodeId, value: string | null, within: number): Instruction => {
  const what = value === null ? 'a death certificate' : `x = ${value}`;
  return assume(gossip.stores(node, value), within, `${node} never stored ${what}, so the test cannot continue.`);
};

/**
 * Both sites are retention sites, so there is a dormant certificate, which has survived a crash, when n10 comes back
 * with an obsolete copy after τ₁.
 */
const obsoleteCopy = ({ id, title, value }: Pick<Scenario, 'id' | 'title'> & { readonly value: string }) =>
  scenario({
    id,
    title,
    properties: [...gossip.deletionRules, gossip.certificatesOnTime],
    ownRule: gossip.staysDeleted,
    world: gossip.calm(
      two,
      options,
      {
        faults: [
          { kind: 'crash', node: 'n10', at: 100, restartAfter: 900 },
          { kind: 'crash', node: 'n2', at: 930, restartAfter: 10 },
        ],
        observe: [950, 2000],
        until: 2010,
      },
      [
        gossip.update(10, 'n2', 'x', value),
        ...cycles(30, 1, 'n10', 'n2'),
        gossip.deletion(110, 'n2', 'x'),
        gossip.cycle(900, 'n2', 1),
        ...cycles(1100, 2, 'n10', 'n2'),
        ...gossip.askAll(1240, two, ['x']),
        // n10's copy starts a new τ₁ for the certificate.
        ...cycles(1900, 1, 'n10', 'n2'),
      ],
    ),
    script: [hasCopy('n10', value, 100)],
  });

/**
 * n2 repairs n10 and then crashes, so only n10, which has restarted meanwhile, can repair n1. Partners are random, but
 * each repair has 20 cycles at both sites.
 */
const twoStaleSites = scenario({
  id: 'two-stale-sites',
  title: 'two sites miss a deletion; the first returns after τ₁, and later meets the second alone',
  properties: gossip.deletionRules,
  ownRule: gossip.staysDeleted,
  world: gossip.calm(three, { ...options, cycles: 'timer', period: 20, retention: 3 }, { until: 3500 }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    hasCopy('n10', 'v1', 400),
    hasCopy('n1', 'v1', 400),
    crash('n10'),
    crash('n1'),
    gossip.askToDelete('n2', 'x'),
    wait(800),
    restart('n10'),
    wait(450),
    crash('n2'),
    crash('n10'),
    wait(700),
    restart('n10'),
    restart('n1'),
    wait(450),
    gossip.askToGet(['n10', 'n1'], 'x'),
  ],
});

/**
 * The deletion has the later stamp if stamps come from a clock or a plain counter. But neither site has seen the
 * other's change, so with other stamps the update may win, and then there is no deletion to keep.
 */
const nothingToDelete = scenario({
  id: 'nothing-to-delete',
  title: 'an empty site deletes an item that has yet to reach it, and restarts; then the item arrives',
  properties: [gossip.converges, unscored(gossip.staysDeleted)],
  ownRule: gossip.converges,
  world: gossip.calm(two, options, { faults: [{ kind: 'crash', node: 'n10', at: 50, restartAfter: 10 }], until: 300 }, [
    gossip.update(10, 'n2', 'x', 'v1'),
    gossip.deletion(30, 'n10', 'x'),
    ...cycles(100, 2, 'n10', 'n2'),
    ...gossip.askAll(290, two, ['x']),
  ]),
  script: [],
});

/** Either change may win, but if the deletion does, even by the tie-break, the item must awaken its certificate. */
const tiedDeletion = scenario({
  id: 'tied-deletion',
  title: 'one site updates an item at the instant at which another deletes it; they first exchange after τ₁',
  properties: [gossip.converges],
  ownRule: gossip.converges,
  world: gossip.calm(two, options, { until: 1300 }, [
    gossip.update(10, 'n2', 'x', 'v1'),
    gossip.deletion(10, 'n10', 'x'),
    ...cycles(1100, 3, 'n10', 'n2'),
    ...gossip.askAll(1290, two, ['x']),
  ]),
  script: [],
});

/** A cycle that is needed only while none of those sites has stored anything since `from`. */
interface Attempt {
  readonly at: number;
  readonly node: NodeId;
  readonly from: number;
  readonly until: readonly NodeId[];
}

/** Partners are random, so an exchange between two of three sites may need several attempts. */
const attempts = (from: number, count: number, node: NodeId, ...until: readonly NodeId[]): Attempt[] =>
  Array.from({ length: count }, (_, i) => ({ at: from + 20 * i, node, from, until }));

/**
 * Like `owed`, plus any attempts that are still needed when they are due. The state lists the sites that stored
 * something.
 */
const owedUntil = (requests: gossip.Requests, tries: readonly Attempt[]) =>
  workload<readonly NodeId[]>({
    init: () => ({
      ...gossip.owed(requests).init(),
      state: [],
      wake: tries.map(({ at }, i) => ({ after: at, key: `${i}` })),
    }),
    onOutput: (state, node, output) => ({
      state: output.type === 'stored' ? [...state, node] : state,
    }),
    onTime(before, key) {
      const { at, from, node, until } = tries[Number(key)] as Attempt; // `init` uses indices as keys
      const state = at === from ? [] : before;
      if (until.some((it) => state.includes(it))) return { state };
      return { state, requests: [{ node, after: 0, request: { type: 'cycle', n: Number(key) + 1 } }] };
    },
  });

/** n1 has the certificate, and meets n10, which still has the obsolete copy; n2 has updated the item meanwhile. */
const reinstated = scenario({
  id: 'reinstated',
  title: 'an item is deleted and updated again; a site that has only the deletion meets an obsolete copy after τ₁',
  properties: [gossip.reinstatedSurvives],
  ownRule: gossip.reinstatedSurvives,
  world: {
    ...gossip.calm(
      three,
      { ...options, tau2: 4000, retention: 3 }, // a certificate that never awakens lasts to the end, too
      {
        faults: [
          { kind: 'crash', node: 'n10', at: 790, restartAfter: 1810 },
          { kind: 'partition', at: 2400, for: 1000, sides: [['n2'], ['n1', 'n10']] },
        ],
        until: 4250,
      },
    ),
    workload: owedUntil(
      [
        gossip.update(10, 'n2', 'x', 'old'),
        gossip.deletion(800, 'n2', 'x'),
        gossip.update(2450, 'n2', 'x', 'again'),
        ...gossip.askAll(4240, ['n2', 'n1'], ['x']),
      ],
      [
        ...attempts(30, 36, 'n10', 'n10'),
        ...attempts(820, 36, 'n1', 'n1'),
        ...attempts(2650, 36, 'n10', 'n10'),
        ...attempts(3450, 36, 'n2', 'n1', 'n2'),
      ],
    ),
  },
  script: [hasCopy('n10', 'old', 780), hasCopy('n1', null, 1700)],
});

/** All sites have the certificate; r = 1, so at most one still has it after τ₁. */
const retentionSite = scenario({
  id: 'retention-site',
  title: 'three sites, one retention site: who keeps a certificate after τ₁?',
  properties: [gossip.certificatesOnTime],
  ownRule: gossip.certificatesOnTime,
  world: {
    ...gossip.calm(three, { ...options, retention: 1 }, { observe: [300, 1100], until: 1110 }),
    workload: owedUntil(
      [gossip.deletion(10, 'n2', 'x'), ...three.map((node, i) => gossip.cycle(950 + 20 * i, node, 100))],
      [...attempts(30, 28, 'n10', 'n10'), ...attempts(38, 27, 'n1', 'n1')],
    ),
  },
  script: [hasCopy('n10', null, 600), hasCopy('n1', null, 600)],
});

/** A site that can draw the same retention site twice passes twelve deletions only once in 4,096 runs. */
const bothRetain = scenario({
  id: 'two-retention-sites',
  title: 'two sites, r = 2, twelve deletions: which retention sites do the certificates name?',
  properties: [gossip.certificatesAreSent],
  ownRule: gossip.certificatesAreSent,
  world: gossip.calm(
    two,
    options,
    { requests: Array.from({ length: 12 }, (_, i) => gossip.deletion(10 + i, 'n2', `k${i + 1}`)), until: 200 },
    cycles(50, 1, 'n2', 'n10'),
  ),
  script: [],
});

const justDeleted = scenario({
  id: 'just-deleted',
  title: 'a site deletes one of its two items: what does its status count?',
  properties: [],
  ownRule: gossip.accurateReports,
  world: gossip.calm(two, { ...options, retention: 0 }, { until: 200 }),
  script: [
    gossip.askToUpdate('n2', 'y', 'v2'),
    gossip.storesItsOwn('n2', 'v2'),
    gossip.askToUpdate('n2', 'x', 'v1'),
    gossip.storesItsOwn('n2', 'v1'),
    gossip.askToDelete('n2', 'x'),
    expect(
      status('n2', { items: 1, certificates: 1, dormant: 0 }),
      50,
      'n2 had x and y and was asked to delete x, so its status should count one item, one active certificate and ' +
        'no dormant one.',
    ),
  ],
});

/** With no retention sites, an expired certificate is gone, and an obsolete item is stored like any other. */
const forgotten = scenario({
  id: 'forgotten',
  title: 'two sites, no retention sites; an item is deleted while one is down, which brings it back after τ₁',
  properties: [],
  ownRule: gossip.certificatesExpire,
  world: gossip.calm(two, { ...options, retention: 0 }, { until: 9000 }),
  script: [
    gossip.askToUpdate('n2', 'x', 'v1'),
    gossip.storesItsOwn('n2', 'v1'),
    gossip.askToCycle('n2', 1),
    gossip.askToCycle('n10', 1),
    hasCopy('n10', 'v1', 100),
    wait(20),
    crash('n10'),
    gossip.askToDelete('n2', 'x'),
    wait(gossip.longAfter(gossip.lifetimes)),
    restart('n10'),
    wait(20),
    gossip.askToCycle('n10', 2),
    gossip.askToCycle('n2', 2),
    expect(
      gossip.stores('n2', 'v1'),
      100,
      'τ₁ has long passed, there are no retention sites, and n10 is back after missing the deletion. ' +
        'Both sites have had a cycle, but n2 did not store x = v1 again.',
    ),
  ],
});

/** One side deletes a key and the other updates it later, and vice versa for a second key, with the same gap. */
const crossed = scenario({
  id: 'deleted-and-updated',
  title: 'one side of a partition deletes what the other updates later, and updates what the other deletes later',
  properties: [...gossip.deletionRules, gossip.reinstatedSurvives],
  ownRule: gossip.reinstatedSurvives,
  world: gossip.calm(
    two,
    options,
    { faults: [{ kind: 'partition', at: 100, for: 200, sides: [['n2'], ['n10']] }], until: 450 },
    [
      gossip.update(10, 'n2', 'x', 'x1'),
      gossip.update(20, 'n2', 'y', 'y1'),
      ...cycles(30, 1, 'n10', 'n2'),
      gossip.deletion(110, 'n2', 'x'),
      gossip.update(120, 'n2', 'y', 'y2'),
      gossip.update(150, 'n10', 'x', 'x2'),
      gossip.deletion(160, 'n10', 'y'),
      ...cycles(350, 1, 'n10', 'n2'),
      ...gossip.askAll(440, two, ['x', 'y']),
    ],
  ),
  script: [],
});

/** By then n10's copy is empty, and n10 has never issued a stamp. */
const updatedLate = scenario({
  id: 'updated-late',
  title: "a site discards another site's certificate, restarts, and updates the item",
  properties: [gossip.converges, gossip.reinstatedSurvives, gossip.stampsRise],
  ownRule: gossip.reinstatedSurvives,
  world: gossip.calm(
    two,
    { ...options, retention: 0 },
    { faults: [{ kind: 'crash', node: 'n10', at: 950, restartAfter: 10 }], until: 1200 },
    [
      gossip.update(10, 'n2', 'x', 'v1'),
      gossip.deletion(20, 'n2', 'x'),
      ...cycles(30, 1, 'n2', 'n10'),
      gossip.cycle(900, 'n10', 3),
      gossip.update(1000, 'n10', 'x', 'again'),
      ...cycles(1020, 1, 'n10', 'n2'),
      ...gossip.askAll(1190, two, ['x']),
    ],
  ),
  script: [hasCopy('n10', null, 100)],
});

/** A timer that every request resets never fires here. */
const whileBusy = scenario({
  id: 'deleted-while-busy',
  title: 'an item is deleted, and its site stays busy with requests: when is the certificate discarded?',
  properties: [gossip.certificatesOnTime],
  ownRule: gossip.certificatesOnTime,
  world: gossip.calm(
    two,
    { ...options, retention: 0 },
    { requests: gossip.busy(['n2'], 40, 900, 'y'), observe: [850], until: 900 },
    // The last cycle is owed, so that even a shrunk run has a handler that can check the clock.
    [gossip.update(5, 'n2', 'x', 'v1'), gossip.deletion(110, 'n2', 'x'), gossip.cycle(840, 'n2', 1)],
  ),
  script: [],
});

/** One deletion or two, and the sites that have missed it. */
export const deletionScenarios = [
  justDeleted,
  missedDeletion,
  nothingToDelete,
  gossip.whileAway(440),
  crossed,
  obsoleteCopy({ id: 'obsolete-copy', title: 'a site comes back with a deleted item after τ₁', value: 'v1' }),
  obsoleteCopy({
    id: 'obsolete-and-empty',
    title: 'a site comes back with a deleted item, whose value is the empty string, after τ₁',
    value: '',
  }),
  tiedDeletion,
];

/** What follows once a certificate is no longer active. */
export const aftermathScenarios = [twoStaleSites, reinstated, updatedLate];

/** Which sites keep a certificate, and for how long. */
export const expiryScenarios = [whileBusy, forgotten, oldCertificate, retentionSite, bothRetain];

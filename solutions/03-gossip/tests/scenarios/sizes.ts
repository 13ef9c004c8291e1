/** Lab 03, hidden: the largest copies, messages, stamps, keys and values. */

import { type Json, type Scenario, type testsOf, unscored } from '#course';
import * as gossip from '#lab/03-gossip';
import { endsWhenReconciled, reconciled, reconciledWithin, turn, two } from './reconciled.ts';

const { manyKeys, times, keyLength, valueLength } = gossip.promises;
const [own] = two;

/** In the same order as strings and as numbers, so that the first and the last are at the ends of every design. */
const keys = Array.from({ length: manyKeys.to }, (_, i) => `${1000 + i}`);
const ends = [...keys.slice(0, 1), ...keys.slice(-1)];
const many = keys.length;

const itemsAt = (timeOf: (i: number) => number): gossip.Entry[] =>
  keys.map((key, i) => ({ key, value: `v${i % 7}`, stamp: { time: timeOf(i), site: 'p1' } }));

/** From the least time to the greatest. */
const items = itemsAt((i) => (i < keys.length / 2 ? i : times.to + 1 + i - keys.length));

/** In part D, stamps are not ahead of the clock. */
const oldItems = itemsAt((i) => i / 2048);
const certificates = itemsAt((i) => 1 + i / 2048).map((it) => ({ ...it, value: null, activated: 2, sites: [own] }));

/** In pieces, so that a site that mishandles large messages has a large copy all the same. */
const fed = (at: number, to: string, entries: readonly gossip.Entry[]): gossip.Requests =>
  Array.from({ length: entries.length / 100 }, (_, i) =>
    gossip.scriptedSend(at, 'p1', to, {
      type: 'contents',
      entries: entries.slice(100 * i, 100 * (i + 1)),
      reply: false,
    }),
  );

const crashAt = (at: number) => [{ kind: 'crash', node: own, at, restartAfter: 1 } as const];

/** They differ only at their ends. */
const longKeys = ['a', 'b'].map((end) => end.padStart(keyLength.to, 'é'));
const longUpdates = longKeys.map((key, i) =>
  gossip.update(1 + i, own, key, `${i}`.padStart(valueLength.to, 'é'), `u${i}`),
);

const anyCopy = [...gossip.databaseRules, ...gossip.databaseConventions];

const fullMailbox = gossip.scriptedA.scenario({
  id: 'full-mailbox',
  title: `a site receives mail about ${many} keys, makes 300 updates at one instant, and restarts`,
  properties: gossip.unscoredOfOwnSites(...anyCopy, gossip.mailToAll, gossip.newsIsStored(gossip.mailArrives)),
  ownRule: unscored(gossip.mailArrives),
  world: {
    plan: {
      nodes: gossip.mixedSites([own, 'p1']),
      network: { delay: 1 },
      requests: [
        ...keys.slice(0, 300).map((key) => gossip.update(1, own, key, 'v', `u-${key}`)),
        ...items.map((entry) => gossip.scriptedSend(5, 'p1', own, { type: 'mail', entry })),
      ],
      faults: crashAt(30),
      until: 50,
    },
    workload: gossip.owed(gossip.askAll(40, [own], [...keys.filter((_, i) => i % 9 === 1), ...ends])),
  },
  script: [],
});

const longMail = gossip.partA.scenario({
  id: 'long-mail',
  title: 'the longest keys and values are mailed',
  properties: [...anyCopy.map(unscored), gossip.mailArrives],
  ownRule: gossip.mailArrives,
  world: {
    plan: { nodes: gossip.sites(two), network: { delay: 1 }, requests: longUpdates, faults: crashAt(30), until: 50 },
    workload: gossip.owed(gossip.askAll(40, two, longKeys)),
  },
  script: [],
});

interface Copies {
  readonly id: string;
  readonly title: string;
  readonly options: { readonly [name: string]: Json };
  readonly requests: gossip.Requests;
  /** Each is updated once the copies are equal. */
  readonly changed: readonly string[];
}

/** The first property is also the scenario's own rule. */
interface Judged extends Pick<Scenario, 'properties'> {
  readonly tests: ReturnType<typeof testsOf>;
}

/** One site restarts with a large copy, and only exchanges can bring it to the other. */
function copies({ tests, id, title, properties, options, requests, changed }: Copies & Judged) {
  const updates = changed.map((key, i) => [gossip.update(0, two[i % 2] ?? own, key, 'new', `change-${i}`)]);
  const betweenEqualCopies = [gossip.cycle(0, own, 1), gossip.cycle(turn / 2, two[1], 1)];
  return tests.scenario({
    id,
    title,
    properties: gossip.unscoredOfOwnSites(...properties),
    ownRule: unscored(properties[0] ?? gossip.converges),
    world: {
      plan: {
        nodes: gossip.mixedSites([...two, 'p1'], { cycles: 'world', period: turn, ...options }),
        network: { ...gossip.rumoursLost, delay: 2 },
        requests,
        faults: crashAt(30),
        until: 50 + reconciledWithin,
        endsWhen: endsWhenReconciled,
      },
      workload: reconciled(50, [...updates, betweenEqualCopies], changed),
    },
    script: [],
  });
}

const large = (id: string, options: Copies['options'], requests = fed(1, own, items)): Copies => ({
  id: `large-copies-${id}`,
  title: `two sites reconcile ${many} keys, and then single updates: ${id.replaceAll('-', ' ')}`,
  options,
  requests,
  changed: ends,
});

const long = (id: string, options: Copies['options']): Copies => ({
  id: `long-${id}`,
  title: 'two sites reconcile the longest keys and values',
  options,
  requests: longUpdates,
  changed: longKeys,
});

const inB = { tests: gossip.fedB, properties: [gossip.converges, ...anyCopy, gossip.checksumFirst] };
const inC = { tests: gossip.fedC, properties: [gossip.everywhereInTheEnd, ...anyCopy] };
const inD = {
  tests: gossip.fedD,
  properties: [gossip.converges, gossip.staysDeleted, gossip.nothingInvented, gossip.accurateReports],
};
const backed = gossip.table1(1, { antiEntropy: 1 });
const lasting = { exchange: 'push-pull', tau1: gossip.promises.tau1.to, tau2: 1000, retention: 1 };

/** The rumours come twice in the first cycle, and again when they are old. The scripted site also asks for them. */
function manyRumours(exchange: gossip.Exchange) {
  const pull = exchange !== 'push';
  const tells = (n: number, entries: gossip.Entry[]) =>
    gossip.scriptedSend(n * gossip.period + 1, 'p1', own, { type: 'rumours', entries, pull });
  return gossip.scriptedC.scenario({
    id: `many-rumours-${exchange}`,
    title: `one site is told ${many} rumours: ${exchange}`,
    properties: gossip.unscoredOfOwnSites(
      gossip.nothingRolledBack,
      ...gossip.rumourRules,
      gossip.newsIsStored(gossip.hotRumoursAreTold),
    ),
    ownRule: unscored(gossip.hotRumoursAreTold),
    world: {
      plan: {
        nodes: gossip.mixedSites([own, 'p1'], gossip.table1(2, { exchange })),
        network: { delay: 2 },
        requests: [
          ...[1, 1, 6].map((n) => tells(n, items)),
          ...(pull ? [2, 3].map((n) => tells(n, [])) : []),
          ...gossip.askAll(7 * gossip.period, [own], ends),
        ],
        until: 12 * gossip.period,
      },
      workload: gossip.rounds([own], { most: 11 }),
    },
    script: [],
  });
}

const lifetimes = { ...gossip.lifetimes, retention: 1 };
const asksAt = (at: number) => gossip.scriptedSend(at, 'p1', own, { type: 'contents', entries: [], reply: true });
const observe = [1800, 3800, 1100 + gossip.longAfter(lifetimes)];

const manyCertificates = gossip.scriptedD.scenario({
  id: 'many-certificates',
  title: `one site receives ${many} certificates, restarts after τ₁, and then receives their obsolete items`,
  properties: gossip.unscoredOfOwnSites(
    gossip.certificatesAreKept,
    gossip.certificatesAreCounted,
    gossip.certificatesOnTime,
    gossip.certificatesExpire,
  ),
  ownRule: unscored(gossip.certificatesAreKept),
  world: {
    plan: {
      nodes: gossip.mixedSites([own, 'p1'], { exchange: 'push-pull', cycles: 'world', period: 10, ...lifetimes }),
      network: { delay: 2 },
      requests: [...fed(2, own, certificates), asksAt(800), ...fed(1000, own, oldItems), asksAt(1100)],
      faults: crashAt(900),
      observe,
      until: Math.max(...observe) + 1,
    },
    workload: gossip.owed(observe.flatMap((at) => gossip.askAll(at - 1, [own], ends))),
  },
  script: [],
});

export const sizes = {
  mail: [fullMailbox, longMail],
  contents: [
    ...gossip.exchangeForms.map((exchange) => copies({ ...inB, ...large(exchange, { exchange }) })),
    copies({ ...inB, ...long('contents', { exchange: 'push-pull' }) }),
  ],
  rumours: [
    manyRumours('push'),
    manyRumours('push-pull'),
    copies({ ...inC, ...large('behind-rumours', backed) }),
    copies({ ...inC, ...long('backup', backed) }),
  ],
  certificates: [
    manyCertificates,
    copies({ ...inD, ...large('deleted', lasting, [...fed(2, own, certificates), ...fed(2, two[1], oldItems)]) }),
    copies({ ...inD, ...long('items', lasting) }),
  ],
};

/**
 * Lab 03, hidden: storms in which the test plays the other sites. Their stamps may come from any design, and each of
 * their messages may arrive in any state.
 */

import { type Draw, drawFaults, type NodeId, textsOf, within } from '#course';
import * as gossip from '#lab/03-gossip';
import { endsWhenReconciled, reconciled, reconciledWithin, two } from '../scenarios/reconciled.ts';
import {
  batchOf,
  crashProfile,
  historyOf,
  instants,
  isLarge,
  keysOf,
  scriptedIds,
  someValue,
} from './scripted-draws.ts';

const own = 'n1';
const anyCopy = [...gossip.databaseRules, ...gossip.databaseConventions];

/** The site's own requests: one in four is an update, and the others are gets. */
const requestOf = (draw: Draw, at: number, node: NodeId, key: string, i: number): gossip.Requests =>
  draw.chance('update', i) < 0.25
    ? [gossip.update(at, node, key, someValue(draw, 'own', i), `u${i}`)]
    : [{ at, node, request: { type: 'get', id: `g${i}`, key } }];

/** Faults that end at `before`. A late message is at most 100 ms late. */
const faultsOf = (draw: Draw, nodes: readonly NodeId[], before: number, crashes: number) =>
  drawFaults(
    draw,
    {
      loss: { probability: [0, 0.2] },
      duplication: { probability: [0.05, 0.3], maxDelay: { oneOf: [1, 100] } },
      reordering: { probability: [0.05, 0.3], maxDelay: { oneOf: [10, 100] } },
      crashes: crashProfile(crashes),
    },
    { nodes, before },
  );

const mail = gossip.scriptedA.storm({
  id: 'scripted-mail',
  title: 'one site receives mail with stamps of any size from scripted sites, makes its own updates, and crashes',
  properties: gossip.unscoredOfOwnSites(...anyCopy, gossip.mailToAll, gossip.newsIsStored(gossip.mailArrives)),
  seeds: 40,
  world(draw) {
    const peers = scriptedIds(draw.chance('crowd') < 0.15 ? gossip.promises.sites.to - 1 : draw.integer(2, 6, 'peers'));
    const keys = keysOf(draw, isLarge(draw) ? 130 : within(draw, { from: 1, to: 12 }, 'keys'));
    const times = instants(draw, 260, 4);
    const history = historyOf(draw, peers, keys, times.length / 2);
    const requests = times.flatMap((at, i) => {
      // Mostly about a recent entry.
      const back = draw.integer(0, draw.pick([1, 4, i], 'how far', i), 'back', i);
      const entry = history[Math.max(0, Math.floor(i / 2) - back)] as gossip.Entry; // within the history
      if (draw.chance('mail', i) >= 0.55) return requestOf(draw, at, own, entry.key, i);
      return [gossip.scriptedSend(at, entry.stamp.site, own, { type: 'mail', entry })];
    });
    const healAt = (times.at(-1) ?? 0) + 1;
    const { faults, filters } = faultsOf(draw, [own], healAt, 8);
    const nodes = gossip.withClocks(draw, gossip.mixedSites(gossip.shuffled(draw, [own, ...peers])));
    return {
      plan: { nodes, network: { delay: [0, 2], filters }, faults, requests, healAt, until: healAt + 150 },
      workload: gossip.owed(gossip.askAll(healAt + 130, [own], keys)),
    };
  },
});

/**
 * Gives each time a fraction of its own. A design whose own times are unique needs no tie-break to converge, so for
 * lacking one it pays only `last-writer-wins`, in the tests that do have ties.
 */
const withoutTies = (history: readonly gossip.Entry[]): gossip.Entry[] =>
  history.map(({ stamp, ...entry }, i) => {
    const time = Math.min(stamp.time, gossip.promises.times.to - 1) + (2 * i + 1) / 4096;
    return { ...entry, stamp: { ...stamp, time } };
  });

const contents = gossip.scriptedB.storm({
  id: 'scripted-contents',
  title: 'scripted sites send two sites small and large contents; crashes; then the copies differ by single updates',
  properties: gossip.unscoredOfOwnSites(...anyCopy, gossip.converges, gossip.equalSums),
  features: [...gossip.exchangeForms, 'world cycles'],
  seeds: 28,
  world(draw) {
    const peers = scriptedIds(draw.integer(1, 2, 'peers'));
    const exchange = draw.pick(gossip.exchangeForms, 'exchange');
    const keys = keysOf(draw, isLarge(draw) ? draw.integer(101, 140, 'keys') : draw.integer(1, 6, 'keys'));
    const times = instants(draw, isLarge(draw) ? 12 : 175, 3);
    const history = withoutTies(historyOf(draw, peers, keys, Math.max(keys.length + 10, times.length / 2)));
    const requests = times.flatMap((at, i) => {
      const site = draw.pick(two, 'site', i);
      const kind = draw.chance('kind', i);
      if (kind < 0.35) return [gossip.cycle(at, site, i + 1)];
      if (kind < 0.5) return requestOf(draw, at, site, draw.pick(keys, 'key', i), i);
      const entries = batchOf(draw, history, (i + 1) / times.length, i);
      const reply = exchange === 'push-pull' && draw.chance('reply', i) < 0.5;
      // Only an exchange can bring a large copy to the second site.
      const to = isLarge(draw) ? two[0] : site;
      return [gossip.scriptedSend(at, draw.pick(peers, 'peer', i), to, { type: 'contents', entries, reply })];
    });
    const some = [0, 1].map((i) => draw.pick(keys, 'changed', i));
    const changes = some.map((key, i) => {
      const writers = draw.pick([two, two.slice(0, 1), two.slice(1)], 'writers', i);
      return writers.map((site) => gossip.update(0, site, key, someValue(draw, 'change', i), `change-${i}-${site}`));
    });
    const healAt = (times.at(-1) ?? 0) + 1;
    const { faults, filters } = faultsOf(draw, two, healAt, 5);
    const options = { exchange, cycles: 'world', period: within(draw, gossip.promises.period, 'period') };
    const nodes = gossip.withClocks(draw, gossip.mixedSites(gossip.shuffled(draw, [...two, ...peers]), options));
    const until = healAt + 150 + reconciledWithin;
    return {
      plan: {
        nodes,
        network: { delay: [0, 4], filters },
        faults,
        requests,
        healAt,
        until,
        endsWhen: endsWhenReconciled,
      },
      workload: reconciled(healAt + 150, changes, [...new Set([...keys.slice(0, 6), ...some])]),
    };
  },
});

const rumours = gossip.scriptedC.storm({
  id: 'scripted-rumours',
  title: 'scripted sites tell one site older and newer rumours about the same keys, ask it, and answer it; it crashes',
  properties: gossip.unscoredOfOwnSites(
    ...anyCopy,
    ...gossip.rumourRules,
    gossip.newsIsStored(gossip.hotRumoursAreTold),
  ),
  features: [
    ...gossip.exchangeForms,
    'world cycles',
    'timer cycles',
    'blind',
    'coin',
    'anti-entropy',
    'rarest anti-entropy',
    ...gossip.endsOfK,
  ],
  seeds: 60,
  world(draw, has) {
    const peers = scriptedIds(draw.integer(2, 4, 'peers'));
    const period = draw.integer(gossip.period, gossip.promises.period.to, 'period');
    const options: gossip.RumourOptions = {
      exchange: draw.pick(gossip.exchangeForms, 'exchange'),
      lose: gossip.loss(draw),
      cycles: has('world cycles') ? 'world' : 'timer',
      period,
      antiEntropy: has('anti-entropy') ? within(draw, gossip.promises.antiEntropy, 'behind') : null,
    };
    const { exchange } = options;
    const cycles = isLarge(draw) ? 8 : 44;
    const keys = keysOf(draw, isLarge(draw) ? draw.integer(101, 140, 'keys') : draw.integer(1, 12, 'keys'));
    const history = historyOf(draw, peers, keys, keys.length + draw.pick([2, 10, 40], 'updates'));
    const updates = draw.pick([0.05, 0.25, 0.8], 'load');
    const requests = Array.from({ length: cycles }, (_, n): gossip.Requests => {
      const start = (n + 1) * period;
      const batch = (...key: readonly string[]) => batchOf(draw, history, (n + 1) / cycles, n, ...key);
      const sometime = (what: string) => start + draw.between(0, draw.pick([0.4, 0.7], 'late', n) * period, what, n);
      const told = peers.flatMap((peer) => {
        const entries = exchange === 'pull' ? [] : batch(peer);
        const pull = exchange !== 'push';
        const hot = () => (draw.chance('hot', n, peer) < 0.6 ? batch(peer) : []);
        const isChosen = draw.chance('chosen', n, peer) < 0.65;
        // Two requests of a site with a timer can arrive in one cycle. This one still leaves time for three hops.
        const asksAgain = pull && isChosen && draw.chance('again', n, peer) < 0.15;
        return [
          ...(pull ? [gossip.hasHot(start - 1, peer, hot())] : []),
          ...(isChosen ? [gossip.scriptedSend(start + 1, peer, own, { type: 'rumours', entries, pull })] : []),
          ...(asksAgain
            ? [gossip.scriptedSend(start + period / 10, peer, own, { type: 'rumours', entries: [], pull })]
            : []),
        ];
      });
      const reply = draw.chance('reply', n) < 0.5;
      const isExchange = options.antiEntropy !== null && draw.chance('exchange', n) < 0.2;
      const key = draw.pick(keys, 'key', n);
      return [
        ...told,
        ...(isExchange
          ? [
              gossip.scriptedSend(sometime('contents'), 'p1', own, {
                type: 'contents',
                entries: batch('contents'),
                reply,
              }),
            ]
          : []),
        ...(draw.chance('update', n) < updates
          ? [gossip.update(sometime('updated'), own, key, someValue(draw, 'own', n), `u${n}`)]
          : gossip.askAll(sometime('asked'), [own], [key])),
      ];
    }).flat();
    const until = (cycles + 1.5) * period;
    const { faults, filters } = drawFaults(
      draw,
      {
        loss: { probability: [0.02, 0.2], shareOfRuns: 0.8 },
        duplication: { probability: 0.5, maxDelay: 2, only: { type: 'feedback', to: own } },
        crashes: { ...crashProfile(3), shareOfRuns: 0.6, handlerWait: period },
      },
      { nodes: [own], before: cycles * period },
    );
    const nodes = gossip.withClocks(draw, gossip.mixedSites(gossip.shuffled(draw, [own, ...peers]), options));
    // A design may ignore an answer that crosses into its next cycle, so with timers that must be rare.
    const delay = options.cycles === 'world' ? gossip.hop(period) : ([0, period / 50] as const);
    return {
      plan: { nodes, network: { delay, filters }, faults, requests, until },
      workload: gossip.rounds([own], { most: options.cycles === 'world' ? cycles + 1 : 0, each: period }),
    };
  },
});

/** The stamps are the true time, because a site whose stamps come from its clock may forget those that it discards. */
const certificates = gossip.scriptedD.storm({
  id: 'scripted-certificates',
  title: 'scripted sites send one site items and certificates of every age; it updates, deletes and crashes',
  properties: [
    gossip.ofOwnSites(gossip.certificatesExpire),
    ...gossip.unscoredOfOwnSites(
      gossip.nothingInvented,
      gossip.stampsRise,
      gossip.accurateReports,
      gossip.certificatesAreKept,
      gossip.certificatesAreCounted,
      gossip.certificatesOnTime,
    ),
  ],
  features: [...gossip.exchangeForms, 'world cycles', 'retention sites', 'most retention sites', 'shortest τ₂'],
  seeds: 40,
  world(draw) {
    const peers = scriptedIds(draw.integer(1, 5, 'peers'));
    const ids = gossip.shuffled(draw, [own, ...peers]);
    const { promises } = gossip;
    const tau1 = within(draw, promises.tau1, 'tau1');
    const tau2 = within(draw, promises.tau2, 'tau2');
    const lifetimes = { tau1, tau2, retention: within(draw, promises.retention, 'retention') };
    const keys = textsOf(draw, promises.keys, draw.integer(1, 6, 'keys'), (index) => `k${index}`, 'keys');
    const times = instants(draw, 190, tau1 / draw.pick([3, 10], 'pace'));
    const versions = new Map(keys.map((key) => [key, [] as gossip.Entry[]]));
    const entryOf = (key: string, at: number, i: number): gossip.Entry => {
      const known = versions.get(key) ?? [];
      if (known.length < 2 || draw.chance('new', i) < 0.08) {
        // The fraction makes the stamp unique.
        const stamp = { time: at - 1 + i / 1024, site: draw.pick(peers, 'origin', i) };
        const sites = gossip.shuffled(draw, ids, i).slice(0, lifetimes.retention);
        const isDeletion = draw.chance('deletion', i) < 0.55;
        known.push({
          key,
          stamp,
          ...(isDeletion ? { value: null, activated: at, sites } : { value: someValue(draw, i) }),
        });
      }
      const index = Math.max(0, known.length - 1 - draw.pick([0, 0, 1, 1, 1, 2], 'version', i));
      const entry = known[index] as gossip.Entry; // it has at least one
      const { activated = at, sites = [] } = entry;
      // Another retention site has awakened it, perhaps while it was still active here.
      const since = at - activated - tau1;
      if (since <= 0 || !sites.some(gossip.isScripted) || draw.chance('awakened', i) >= 0.4) return entry;
      return { ...entry, activated: at - draw.integer(0, Math.min(since, tau1), 'awakened at', i) };
    };
    const requests = times.flatMap((at, i) => {
      const key = draw.pick(keys, 'key', i);
      const kind = draw.chance('kind', i);
      if (kind < 0.03) return [{ at, node: own, request: { type: 'delete', id: `d${i}`, key } }];
      if (kind < 0.12) return requestOf(draw, at, own, key, i);
      if (kind < 0.16) return [gossip.cycle(at, own, i + 1)];
      const entries = kind < 0.3 ? [] : [entryOf(key, at, i)];
      const reply = kind < 0.3 || draw.chance('reply', i) < 0.3;
      return [gossip.scriptedSend(at, draw.pick(peers, 'peer', i), own, { type: 'contents', entries, reply })];
    });
    const last = (times.at(-1) ?? 0) + 50;
    const observe = [tau1, tau1 + tau2, gossip.longAfter(lifetimes)].map((age) => last + age + 2 * gossip.grace);
    const crashes = { ...crashProfile(12), handlerWait: tau1 };
    const { faults } = drawFaults(draw, { crashes }, { nodes: [own], before: last - 50 });
    const options = {
      exchange: draw.pick(gossip.exchangeForms, 'exchange'),
      cycles: 'world',
      period: 10,
      ...lifetimes,
    };
    return {
      plan: {
        nodes: gossip.mixedSites(ids, options),
        network: { delay: [0, 5] },
        faults,
        requests,
        observe,
        healAt: last,
        until: Math.max(...observe) + 1,
      },
      // A site that has no timer checks its clock only in a handler.
      workload: gossip.owed(observe.flatMap((at) => gossip.askAll(at - 1, [own], keys))),
    };
  },
});

export const scriptedStorms = { mail, contents, rumours, certificates };

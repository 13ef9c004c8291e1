/** Lab 03 D, hidden: what can happen to one certificate at each age. Times are in ms. */

import {
  conditions,
  endsOf,
  filters,
  inTurn,
  type NodeId,
  type Substitutes,
  type SweepStep,
  sequencesOf,
  times,
} from '#course';
import * as gossip from '#lab/03-gossip';
import { two } from '../scenarios/reconciled.ts';
import { deletes, exchanges, restarts, steadily, updates, waits, withParts } from './steps.ts';

const { promises } = gossip;

/** An exchange is over within this time. */
const gap = 35;
const network = { delay: 2 };
const deletedAt = 4 * gap;

/** The sites take turns to start an exchange. */
const turns = (start: number, count: number): gossip.Requests =>
  times(count, (i) => gossip.cycle(start + i * gap, two[(i + 1) % 2] ?? '', start + i));

/** Both sites have x when one deletes it. Its value is empty, so it is easily mistaken for a certificate. */
const opening = (deleter: NodeId, substitutes: Substitutes): gossip.Requests => [
  gossip.update(1, 'n2', 'x', substitutes.unusual('value', '', 'v1'), 'u1'),
  ...turns(gap, 2),
  gossip.deletion(deletedAt, deleter, 'x'),
];

const properties = [
  gossip.nothingInvented,
  gossip.stampsRise,
  gossip.accurateReports,
  gossip.certificatesAreKept,
  gossip.certificatesAreCounted,
  gossip.certificatesOnTime,
  gossip.certificatesExpire,
];

/** A site that has no timer checks its clock only in a handler, so it gets a request before it is observed. */
function observations(last: number, lifetimes: gossip.Lifetimes) {
  const ages = [lifetimes.tau1, lifetimes.tau1 + lifetimes.tau2, gossip.longAfter(lifetimes)];
  const observe = ages.map((age) => last + age + 2 * gossip.grace);
  return { observe, gets: observe.flatMap((at) => gossip.askAll(at - 1, two, ['x'])), until: Math.max(...observe) + 1 };
}

/** After one wait a certificate is dormant, and after two it is discarded. */
const short = { tau1: 500, tau2: 600 };
const wait = waits(700 + gap);

/** The rules know a certificate's activation and retention sites only once it has been sent. */
const lostExchange: SweepStep = {
  name: 'n2 starts an exchange whose contents are lost',
  at: (at) => ({ ...exchanges('n2').at(at), filters: [filters.drop({ type: 'contents', window: [at, at + gap] })] }),
};

export const certificateSequences = gossip.partD.sweep({
  id: 'certificate-sequences',
  title:
    'a deletion is followed by up to three exchanges, changes, restarts or waits; the sites meet after one more wait',
  properties,
  dimensions: {
    retention: endsOf(promises.retention),
    steps: sequencesOf([wait, ...two.map(exchanges), restarts('n2'), updates('n2', 'x'), deletes('n10', 'x')], 1, 3),
  },
  // Without retention sites, a certificate has only two states.
  skips: ({ retention, steps }) => retention === 0 && steps.length > 2,
  world({ retention, steps }, substitutes) {
    const lifetimes = { ...short, retention };
    const { parts, end } = inTurn([lostExchange, ...steps, wait], { from: deletedAt + gap, gap });
    const { gets, ...plan } = observations(end + 2 * gap, lifetimes);
    const requests = [...opening('n2', substitutes), ...turns(end, 2), ...gets];
    // In push, a site can awaken its certificate without the other learning of it.
    return withParts(gossip.calm(two, { exchange: 'push', ...lifetimes }, { network, ...plan }, requests), ...parts);
  },
});

export const returningCopies = gossip.partD.sweep({
  id: 'returning-copies',
  title: 'a site that missed a deletion returns while the certificate is active or dormant',
  properties: [...properties, ...gossip.deletionRules, gossip.reinstatedSurvives],
  dimensions: {
    exchange: gossip.exchangeForms,
    tau1: endsOf(promises.tau1),
    tau2: endsOf(promises.tau2),
    retention: endsOf(promises.retention),
    certificate: ['active', 'dormant'],
    deleter: two,
    'the other site updates x': ['never', 'at the instant of the deletion', 'just before it returns'],
  },
  // Nothing is promised after τ₁ without a retention site, and the shortest τ₂ leaves no time to return.
  skips: ({ certificate, retention, tau2 }) =>
    certificate === 'dormant' && (retention === 0 || tau2 === promises.tau2.from),
  world({ exchange, certificate, deleter, 'the other site updates x': when, ...lifetimes }, substitutes) {
    const { tau1, tau2 } = lifetimes;
    const count = 8;
    // The exchanges are over shortly before the certificate's state would change.
    const last = deletedAt + tau1 + (certificate === 'dormant' ? tau2 : 0) - gossip.grace;
    const returnsAt = last - count * gap;
    const { gets, ...plan } = observations(last, lifetimes);
    const requests = [...opening(deleter, substitutes), ...turns(returnsAt, count), ...gets];
    const world = gossip.calm(two, { exchange, ...lifetimes }, { network, ...plan }, requests);
    if (when === 'never') return world;
    const update = updates(deleter === 'n2' ? 'n10' : 'n2', 'x');
    return withParts(world, update.at(when === 'just before it returns' ? returnsAt - gap : deletedAt));
  },
});

const steadyExchanges = two.map((site) =>
  steadily(`${site} starts an exchange`, gap, (nth) => gossip.cycle(0, site, 1000 + nth)),
);

export const lastingCertificates = gossip.partD.sweep({
  id: 'lasting-certificates',
  title: 'a certificate must expire while its site is idle, or never rests',
  properties,
  dimensions: {
    exchange: ['push', 'pull'],
    cycles: ['world', 'timer'],
    retention: endsOf(promises.retention),
    condition: [
      conditions.idle,
      steadily('n2 updates y', gap, (nth) => gossip.update(0, 'n2', 'y', `v${nth}`, `y${nth}`)),
      ...steadyExchanges,
    ],
  },
  skips: ({ cycles, condition }) => cycles === 'timer' && steadyExchanges.some((it) => it === condition),
  world({ exchange, cycles, retention, condition }, substitutes) {
    const lifetimes = { tau1: promises.tau1.from, tau2: promises.tau2.from, retention };
    const { gets, ...plan } = observations(deletedAt, lifetimes);
    const requests = [...opening('n2', substitutes), ...turns(deletedAt + gap, 2), ...gets].filter(
      ({ request }) => cycles === 'world' || Object(request).type !== 'cycle',
    );
    const world = gossip.calm(two, { exchange, cycles, period: gap, ...lifetimes }, { network, ...plan }, requests);
    return withParts(world, condition.during(deletedAt + 3 * gap, plan.until));
  },
});

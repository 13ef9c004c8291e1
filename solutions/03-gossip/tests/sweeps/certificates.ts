/** Lab 03 D, hidden: what can happen to one certificate at each age. Times are in ms. */

import { endsOf, sequencesOf, times } from '#course';
import * as gossip from '#lab/03-gossip';
import { deletes, exchanges, inTurn, restarts, two, updates, waits, withParts } from './steps.ts';

const { promises } = gossip;

/** An exchange is over within this time. */
const gap = 35;
const network = { delay: 2 };
const deletedAt = 4 * gap;

const turns = (start: number, count: number): gossip.Requests =>
  times(count, (i) => gossip.cycle(start + i * gap, two[i % 2] ?? '', start + i));

/** Both sites have x when n2 deletes it. */
const opening = [gossip.update(1, 'n2', 'x', 'v'), ...turns(gap, 2), gossip.deletion(deletedAt, 'n2', 'x')];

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
const wait = waits(700);

export const certificateSequences = gossip.partD.sweep({
  id: 'certificate-sequences',
  title: 'a deletion is followed by up to three exchanges, changes, restarts or waits of more than τ₁',
  properties,
  dimensions: {
    retention: endsOf(promises.retention),
    steps: sequencesOf(
      [wait, exchanges('n2'), restarts('n2'), updates('n2', 'x'), ...two.map((it) => deletes(it, 'x'))],
      1,
      3,
    ),
  },
  world({ retention, steps }) {
    const lifetimes = { ...short, retention };
    const { parts, end } = inTurn(steps, deletedAt + gap, gap);
    const { gets, ...plan } = observations(end + 2 * gap, lifetimes);
    const requests = [...opening, ...turns(end, 2), ...gets];
    return withParts(
      gossip.calm(two, { exchange: 'push-pull', ...lifetimes }, { network, ...plan }, requests),
      ...parts,
    );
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
    meanwhile: sequencesOf([restarts('n2'), ...two.flatMap((site) => [updates(site, 'x'), deletes(site, 'x')])], 0, 1),
  },
  // Nothing is promised after τ₁ without a retention site, and the shortest τ₂ leaves no time to return.
  skips: ({ certificate, retention, tau2 }) =>
    certificate === 'dormant' && (retention === 0 || tau2 === promises.tau2.from),
  world({ exchange, certificate, meanwhile, ...lifetimes }) {
    const { tau1, tau2 } = lifetimes;
    const count = 8;
    // The exchanges are over shortly before the certificate's state would change.
    const last = deletedAt + tau1 + (certificate === 'dormant' ? tau2 : 0) - gossip.grace;
    const returnsAt = last - count * gap;
    const { gets, ...plan } = observations(last, lifetimes);
    const requests = [...opening, ...turns(returnsAt, count), ...gets];
    const world = gossip.calm(two, { exchange, ...lifetimes }, { network, ...plan }, requests);
    return withParts(world, ...inTurn(meanwhile, returnsAt - gap, gap).parts);
  },
});

/**
 * Part D: a site keeps a certificate for its full lifetime. Discarding one too early rarely brings its item back in the
 * same run, so this rule tracks the certificate itself. Only for worlds whose clocks all show the true time.
 */
import {
  causeOf,
  entry,
  type Facts,
  type Millis,
  type NodeId,
  type Property,
  type Ref,
  type Subject,
  sharedOptions,
  showName,
  toMillis,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { CertificateStatus, Entry, Stamp } from '../../messages.ts';
import { certificateNotKept } from '../causes/certificates.ts';
import type { CertificateTypes } from '../protocol.ts';
import { grace, type Lifetimes } from './certificates.ts';
import { changeOf, described, entriesOf, type KeyAt, partOf, ruleOf, type Told, table } from './entries.ts';
import { accurateReports } from './reports.ts';

const { property } = typed<CertificateTypes>();

/** What is known about one key at one site. Times are in ms. */
interface Slot {
  /** An upper bound on the site's stamp. 'unknown': it received a change request and has stored nothing since. */
  stamp: Stamp | 'none' | 'unknown';
  /** When it met a stamp that ties with that one, unless it has since shown which of the two it keeps. */
  tiedAt: number | null;
  /** An upper bound on its activation timestamp. */
  latest: number;
  /**
   * The site is known to have the certificate for that stamp, with this activation or a later one. `since` and `ref`
   * identify the evidence.
   */
  sure: {
    readonly activated: number;
    readonly retains: boolean;
    readonly since: number;
    readonly ref: Ref;
    readonly awakened?: true;
  } | null;
}

interface Retention extends Lifetimes {
  readonly nodes: readonly NodeId[];
  readonly slots: { [site: NodeId]: { [key: string]: Slot } };
  exercised: boolean;
}

const slotOf = ({ slots }: Retention, site: NodeId, key: string): Slot =>
  entry(slots[site] ?? {}, key, { stamp: 'none', tiedAt: null, latest: 0, sure: null });

const isActive = ({ tau1 }: Retention, activated: number, now: Millis): boolean => now < activated + tau1 - grace;

/** The certificate that the site must have now, active or dormant. */
const required = (state: Retention, { sure }: Slot, now: Millis): Slot['sure'] =>
  sure !== null && isActive(state, sure.activated + (sure.retains ? state.tau2 : 0), now) ? sure : null;

/** How the stamp compares with the slot's. Only `last-writer-wins` judges who wins a tie, so here either may. */
function order(stamp: Stamp, { stamp: own }: Slot): 'earlier' | 'same' | 'tied' | 'later' {
  if (own === 'none') return 'later';
  if (own === 'unknown' || stamp.time < own.time) return 'earlier';
  if (stamp.time > own.time) return 'later';
  return stamp.site === own.site ? 'same' : 'tied';
}

/** The site sends this entry, or receives it. */
function sees(
  state: Retention,
  seen: Entry,
  fact: Facts<CertificateTypes>['send'] | Facts<CertificateTypes>['deliver'],
): void {
  const { node, at, ref } = fact;
  const { key, value, stamp, activated = 0, sites = [] } = seen;
  const slot = slotOf(state, node, key);
  const now = toMillis(at);
  if (order(stamp, slot) === 'later') Object.assign(slot, { stamp, tiedAt: null, sure: null });
  if (order(stamp, slot) === 'tied') Object.assign(slot, { tiedAt: now, sure: null });
  // A site may answer a message before it merges that message's entries, so only a later message shows the winner.
  if (order(stamp, slot) === 'same' && 'to' in fact && now > (slot.tiedAt ?? now)) slot.tiedAt = null;
  if (value !== null) return;
  slot.latest = Math.max(slot.latest, activated);
  const isKept = order(stamp, slot) === 'same' && slot.tiedAt === null;
  if (isKept && isActive(state, activated, now) && activated > (slot.sure?.activated ?? -1))
    slot.sure = { activated, retains: sites.includes(node), since: now, ref };
}

function noteStored(slot: Slot, stamp: Stamp): void {
  if (order(stamp, slot) !== 'same') Object.assign(slot, { stamp, tiedAt: null, sure: null });
}

/** An item has arrived. If the certificate could be either active or dormant, both activations are acceptable. */
function maybeAwakens(state: Retention, slot: Slot, now: Millis, ref: Ref): void {
  const sure = required(state, slot, now);
  if (sure !== null) state.exercised = true;
  if (sure !== null && isActive(state, sure.activated, now)) return;
  if (sure !== null && now > slot.latest + state.tau1 + grace)
    slot.sure = { ...sure, activated: now, since: now, ref, awakened: true };
  slot.latest = now;
}

/** A certificate has arrived. It must not awaken a dormant one, but that mistake is left to `certificates-on-time`. */
function maybeRoused(state: Retention, slot: Slot, now: Millis): void {
  if (slot.sure === null || !isActive(state, slot.sure.activated, now)) slot.latest = now;
}

/** A certificate that a site must have. Times are in ms. */
interface Owed extends KeyAt {
  readonly activated: number;
}

const had = ({ node, key, activated }: Owed): string =>
  `${node} should have a death certificate for ${showName(key)}, activated at ${Math.floor(activated)} ms`;

const activationLost = violationKind(
  (it: Owed & { sent: number }) => `${had(it)}, but sends one that was activated at ${Math.floor(it.sent)} ms.`,
);
const olderStored = violationKind(
  (it: Owed & { older: Told }) => `${had(it)}, but stores the older ${described(it.older)}.`,
);

interface Counts extends Pick<CertificateStatus, 'certificates' | 'dormant'> {
  readonly now: number;
  /** How many certificates the site must have, and how many of them must be active. */
  readonly all: number;
  readonly active: number;
}

const countedTooFew = violationKind(
  (it: Owed & Counts) =>
    `${had(it)}. At ${Math.floor(it.now)} ms its status counts ${it.certificates} active and ` +
    `${it.dormant} dormant; there must be at least ${it.all} in total, ${it.active} of them active.`,
);

const tooFewSites = violationKind(
  ({ node, key, sites, retention, size }: KeyAt & { sites: readonly NodeId[]; retention: number; size: number }) =>
    `${node} sends a death certificate for ${showName(key)} with the retention sites [${sites.join(', ')}]; ` +
    `r is ${retention}, so it needs ${Math.min(retention, size)} of the ${size} sites.`,
);

function checkSites({ nodes, retention }: Retention, sent: Entry, fact: Facts<CertificateTypes>['send']) {
  const { key, sites = [] } = sent;
  if (nodes.filter((it) => sites.includes(it)).length >= Math.min(retention, nodes.length)) return undefined;
  return new Violation(
    { facts: [fact.ref], subject: 'sites' in sent ? partOf(fact, sent, 'sites') : partOf(fact, sent) },
    tooFewSites({ node: fact.node, key, sites, retention, size: nodes.length }),
  );
}

const kept: Property<Retention, CertificateTypes> = {
  id: 'certificates-kept',
  class: 'safety',
  rule:
    'A certificate has r distinct retention sites, and a site keeps each certificate, with its latest activation, ' +
    'for its full lifetime, even across crashes.',
  source: 'Demers et al. 1987, §2 and §2.1',
  lecture: 'death-certificates',
  cause: [
    causeOf(tooFewSites, 'Draw r different sites from `this.nodes`, or take all of them if there are fewer.'),
    certificateNotKept,
  ],
  kind: 'always',
  goal: 'an obsolete item reaches a site that has its certificate',
  exercised: ({ exercised }) => exercised,
  initial: ({ nodes, options }) => ({
    ...sharedOptions({ nodes, options }),
    nodes,
    slots: Object.fromEntries(nodes.map((node) => [node, table()])),
    exercised: false,
  }),
  on: {
    request(state, fact) {
      const change = changeOf(fact.request, fact);
      if (change !== undefined)
        Object.assign(slotOf(state, fact.node, change.key), {
          stamp: 'unknown',
          latest: toMillis(fact.at),
          sure: null,
        });
      return state;
    },
    deliver(state, fact) {
      for (const seen of entriesOf(fact.message)) {
        if (seen.value === null) maybeRoused(state, slotOf(state, fact.node, seen.key), toMillis(fact.at));
        sees(state, seen, fact);
        if (seen.value !== null) maybeAwakens(state, slotOf(state, fact.node, seen.key), toMillis(fact.at), fact.ref);
      }
      return state;
    },
    crash(state, { node, at }) {
      // The crash may have interrupted the handler that would have stored the certificate.
      for (const slot of Object.values(state.slots[node] ?? {}))
        if (slot.sure?.since === toMillis(at)) slot.sure = null;
      return state;
    },
    send(state, fact) {
      const now = toMillis(fact.at);
      for (const sent of entriesOf(fact.message)) {
        sees(state, sent, fact);
        const { key, value, activated = 0 } = sent;
        if (value !== null) continue;
        const violation = checkSites(state, sent, fact);
        if (violation !== undefined) return violation;
        const sure = required(state, slotOf(state, fact.node, key), now);
        // A site may answer a message before it merges that message's entries.
        if (sure === null || sure.since === now || activated >= sure.activated - grace) continue;
        // A certificate that was never dormant could not awaken. `certificates-on-time` reports that mistake.
        if (sure.awakened && now > activated + state.tau1 + grace) continue;
        const expected = { atLeast: sure.activated - grace };
        return new Violation(
          { facts: [sure.ref, fact.ref], subject: { ...partOf(fact, sent, 'activated'), expected } },
          activationLost({ node: fact.node, key, activated: sure.activated, sent: activated }),
        );
      }
      return state;
    },
    output(state, { node, value: output, at, ref }) {
      if (output.type !== 'stored') return state;
      const slot = slotOf(state, node, output.key);
      const sure = required(state, slot, toMillis(at));
      if (sure !== null && order(output.stamp, slot) === 'earlier')
        return new Violation(
          { facts: [sure.ref, ref] },
          olderStored({ node, key: output.key, activated: sure.activated, older: output }),
        );
      noteStored(slot, output.stamp);
      return state;
    },
  },
};

export const certificatesAreKept = property(kept);

/** The same rule, for worlds without obsolete items. */
export const certificatesAreSent = property<Retention>({
  ...kept,
  kind: 'always',
  goal: 'a site sends an active certificate',
  exercised: ({ slots }) => Object.values(slots).some((site) => Object.values(site).some(({ sure }) => sure !== null)),
});

/** The status counts the certificates that the site must have. */
export const certificatesAreCounted = property<Retention>({
  ...kept,
  ...ruleOf(accurateReports),
  cause: kept.cause,
  on: {
    ...kept.on,
    send(state, fact) {
      for (const sent of entriesOf(fact.message)) sees(state, sent, fact);
      return state;
    },
    output(state, { node, value: output }) {
      if (output.type === 'stored') noteStored(slotOf(state, node, output.key), output.stamp);
      return state;
    },
    status(state, { node, after, at, ref }) {
      const { certificates, dormant } = after;
      let all = 0;
      let active = 0;
      for (const [key, slot] of Object.entries(state.slots[node] ?? {})) {
        const sure = required(state, slot, toMillis(at));
        if (sure === null) continue;
        all++;
        if (isActive(state, sure.activated, toMillis(at))) active++;
        if (active <= certificates && all <= certificates + dormant) continue;
        const subject: Subject =
          active > certificates
            ? { kind: 'status', path: ['certificates'], expected: { atLeast: active } }
            : { kind: 'status', path: ['dormant'], expected: { atLeast: all - certificates } };
        const counts = { now: toMillis(at), certificates, dormant, all, active };
        return new Violation(
          { facts: [sure.ref, ref], subject },
          countedTooFew({ node, key, activated: sure.activated, ...counts }),
        );
      }
      return state;
    },
  },
});

/** Part D: how long a death certificate lives. The rules about the deleted items themselves are in `convergence.ts`. */
import {
  causeOf,
  entry,
  type Facts,
  type Millis,
  millis,
  type NodeId,
  type PropertyContext,
  type Ref,
  type Subject,
  sharedOptions,
  showName,
  toMillis,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { CertificateOptions, Entry, Stamp } from '../../messages.ts';
import { itemBlocked, wrongAwakening } from '../causes/certificates.ts';
import { type CertificateTypes, isScripted } from '../protocol.ts';
import { entriesOf, type KeyAt, partOf, table } from './entries.ts';

const { property } = typed<CertificateTypes>();

/**
 * In ms. Covers the difference between clocks, plus a few cycles for a site to notice that a certificate has expired.
 */
export const grace = 100;

export type Lifetimes = Pick<CertificateOptions, 'tau1' | 'tau2' | 'retention'>;

interface Lives extends Lifetimes {
  readonly nodes: readonly NodeId[];
  /** The latest activation of any certificate, ms, and the last deletion. */
  activated: number;
  ref: Ref;
  deletions: number;
  /** By key: when it was first deleted, ms, and the latest stamp of a certificate. */
  readonly deleted: { [key: string]: { at: number; stamp?: Stamp } };
  /** By site: the key that it has yet to store a certificate for. */
  readonly deleting: { [site: NodeId]: string };
  /**
   * By key: the times (ms) at which it was deleted or an obsolete item reached a site, while a certificate activated
   * then may still be sent.
   */
  readonly moments: { [key: string]: readonly number[] };
  /** Some site has counted an active certificate. */
  wasActive: boolean;
  /** The total number of dormant certificates that were observed at `moment`, and the sites that had them. */
  moment: number;
  dormant: number;
  keepers: NodeId[];
  exercised: boolean;
}

function remember(state: Lives, key: string, at: Millis): void {
  const before = state.moments[key] ?? [];
  state.activated = Math.max(state.activated, at);
  if (before.some((it) => Math.abs(it - at) < 1)) return;
  state.moments[key] = [...before.filter((it) => it > at - state.tau1 - 3 * grace), at];
}

function noteDeletion(state: Lives, key: string, at: Millis, ref: Ref): void {
  const deletion = entry(state.deleted, key, { at });
  deletion.at = Math.min(deletion.at, at);
  state.deletions++;
  state.ref = ref;
  remember(state, key, at);
}

function noteStamp({ deleted }: Lives, key: string, stamp: Stamp): void {
  const deletion = deleted[key];
  if (deletion !== undefined && (!deletion.stamp || stamp.time > deletion.stamp.time)) deletion.stamp = stamp;
}

/** An item awakens a certificate if it has an earlier stamp and arrives after τ₁. The site need not report this. */
function maybeAwakened(state: Lives, { key, stamp }: Entry, at: Millis): void {
  const { deleted, moments, retention, tau1 } = state;
  const deletion = deleted[key];
  if (deletion === undefined || at <= deletion.at + tau1 - grace) return;
  // Without retention sites, only a certificate that is just being discarded can awaken.
  if (retention === 0 && !moments[key]?.some((it) => Math.abs(it + tau1 - at) <= grace)) return;
  // Only `last-writer-wins` judges who wins a tie, so here the item may be the loser.
  if (deletion.stamp !== undefined && stamp.time > deletion.stamp.time) return;
  remember(state, key, at);
}

type Fact<Kind extends keyof Facts> = Facts<CertificateTypes>[Kind];

/** Tracks when certificates may have been activated. */
const lives = {
  source: 'Demers et al. 1987, §2.1',
  lecture: 'dormant-certificates',
  kind: 'always',
  exercised: ({ exercised }: Lives) => exercised,
  initial: ({ nodes, options }: PropertyContext<CertificateTypes>): Lives => ({
    ...sharedOptions({ nodes, options }),
    nodes,
    activated: 0,
    ref: 0,
    deletions: 0,
    deleted: table(),
    deleting: table(),
    moments: table(),
    wasActive: false,
    moment: -1,
    dormant: 0,
    keepers: [],
    exercised: false,
  }),
  on: {
    request(state: Lives, { node, request, at, ref }: Fact<'request'>): Lives {
      if (request.type !== 'delete') return state;
      state.deleting[node] = request.key;
      noteDeletion(state, request.key, toMillis(at), ref);
      return state;
    },
    output(state: Lives, { node, value: output }: Fact<'output'>): Lives {
      if (output.type !== 'stored' || output.value !== null) return state;
      if (state.deleting[node] === output.key) delete state.deleting[node];
      noteStamp(state, output.key, output.stamp);
      return state;
    },
    crash(state: Lives, { node }: Fact<'crash'>): Lives {
      // The site may have stored a certificate without an output, so any item could be older than it.
      const key = state.deleting[node];
      if (key !== undefined) noteStamp(state, key, { time: Number.MAX_VALUE, site: node });
      delete state.deleting[node];
      return state;
    },
    deliver(state: Lives, { from, message, at, ref }: Fact<'deliver'>): Lives {
      for (const arrived of entriesOf(message)) {
        if (arrived.value !== null) maybeAwakened(state, arrived, toMillis(at));
        else if (isScripted(from)) {
          noteDeletion(state, arrived.key, millis(arrived.activated ?? 0), ref);
          noteStamp(state, arrived.key, arrived.stamp);
        }
      }
      return state;
    },
    status(state: Lives, { after }: Fact<'status'>): Lives {
      state.wasActive ||= after.certificates > 0;
      return state;
    },
  },
} as const;

/** By this many ms after the last activation, even a site that is in no hurry has discarded every certificate. */
export const longAfter = ({ tau1, tau2 }: Lifetimes): number => 3 * (tau1 + tau2);

const several = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const noneLeft = (field: 'certificates' | 'dormant'): Subject => ({
  kind: 'status',
  path: [field],
  expected: { is: 0 },
});

interface Count {
  readonly node: NodeId;
  readonly count: number;
}

const neverDiscarded = violationKind(
  ({ node, count, age }: Count & { age: number }) =>
    `${node} still counts ${several(count, 'death certificate')}, ${age} ms after the last activation.`,
);

const checkExpiry = 'Check for expiry at the start of every handler, and count a certificate’s age from `activated`.';

export const certificatesExpire = property<Lives>({
  ...lives,
  id: 'certificates-expire',
  class: 'liveness',
  rule: 'Every site eventually discards a certificate that no obsolete item awakens, and retains nothing of it.',
  cause: [causeOf(neverDiscarded, checkExpiry), itemBlocked],
  goal: 'a site has an active certificate, and τ₁ + τ₂ passes several times',
  on: {
    ...lives.on,
    observe(state, { node, status, at, ref }) {
      const age = Math.floor(toMillis(at) - state.activated);
      if (age < longAfter(state)) return state;
      state.exercised ||= state.wasActive;
      const count = status.certificates + status.dormant;
      if (count === 0) return state;
      const subject = noneLeft(status.certificates > 0 ? 'certificates' : 'dormant');
      return new Violation({ facts: [state.ref, ref], subject }, neverDiscarded({ node, count, age }));
    },
  },
});

interface Sent extends KeyAt {
  /** In ms. */
  readonly activated: number;
}

const sendsOne = ({ node, key, activated }: Sent): string =>
  `${node} sends a death certificate for ${showName(key)} that was activated at ${activated} ms`;

const sentTooLate = violationKind(
  (it: Sent & { now: number; tau1: number }) =>
    `${sendsOne(it)}, but it is now ${Math.floor(it.now)} ms, and τ₁ is ${it.tau1} ms.`,
);
const activatedForNothing = violationKind(
  (it: Sent) =>
    `${sendsOne(it)}: at that time no site was asked to delete ${showName(it.key)}, ` +
    `and no older item ${showName(it.key)} reached a site after τ₁.`,
);
const activeTooLong = violationKind(
  ({ node, count, tau1 }: Count & { tau1: number }) =>
    `${node} still has ${several(count, 'active death certificate')}, although τ₁ (${tau1} ms) has ` +
    'passed since the last activation.',
);
const dormantTooLong = violationKind(
  ({ node, count, lifetime }: Count & { lifetime: number }) =>
    `${node} still has ${several(count, 'dormant death certificate')}, although τ₁ + τ₂ ` +
    `(${lifetime} ms) has passed since the last activation.`,
);
const tooManyDormant = violationKind(
  ({ dormant, retention, deletions }: Pick<Lives, 'dormant' | 'retention' | 'deletions'>) =>
    `The sites' dormant certificates add up to at least ${dormant}, but r is ${retention}, so the ` +
    `deletions in this run allow at most ${retention * deletions}.`,
);

export const certificatesOnTime = property<Lives>({
  ...lives,
  id: 'certificates-on-time',
  class: 'cost',
  rule:
    'A certificate is sent only until τ₁ after its activation. ' +
    'After that, at most r sites keep it, dormant, and τ₁ + τ₂ after its activation no site does.',
  cause: [
    causeOf(activatedForNothing, wrongAwakening),
    causeOf(
      sentTooLate,
      'Check each certificate’s age just before you send it. A dormant one must stay out of the contents.',
    ),
    causeOf(
      tooManyDormant,
      'After τ₁, only the sites that a certificate lists in `sites` may keep it, and it may list only r.',
    ),
    causeOf<Count>([activeTooLong, dormantTooLong], checkExpiry),
  ],
  goal: 'a site has an active certificate, and τ₁ passes',
  on: {
    ...lives.on,
    send(state, fact) {
      const { node, message, at, ref } = fact;
      const now = toMillis(at);
      const { tau1 } = state;
      for (const sent of entriesOf(message)) {
        const { key, value, activated = 0 } = sent;
        if (value !== null) continue;
        if (now > activated + tau1 + grace)
          return new Violation(
            { facts: [state.ref, ref], subject: partOf(fact, sent) },
            sentTooLate({ node, key, activated, now, tau1 }),
          );
        if ((state.moments[key] ?? []).some((it) => Math.abs(it - activated) <= grace)) continue;
        const subject = 'activated' in sent ? partOf(fact, sent, 'activated') : partOf(fact, sent);
        return new Violation({ facts: [state.ref, ref], subject }, activatedForNothing({ node, key, activated }));
      }
      return state;
    },
    observe(state, { node, status, at, ref }) {
      const { certificates, dormant } = status;
      const { tau1, tau2, retention, deletions } = state;
      const age = toMillis(at) - state.activated - grace;
      if (state.moment !== at) Object.assign(state, { moment: at, dormant: 0, keepers: [] });
      state.dormant += dormant;
      if (dormant > 0) state.keepers.push(node);
      state.exercised ||= state.wasActive && age > tau1;
      const facts = [state.ref, ref] as const;
      if (age > tau1 && certificates > 0)
        return new Violation(
          { facts, subject: noneLeft('certificates') },
          activeTooLong({ node, count: certificates, tau1 }),
        );
      if (age > tau1 + tau2 && dormant > 0)
        return new Violation(
          { facts, subject: noneLeft('dormant') },
          dormantTooLong({ node, count: dormant, lifetime: tau1 + tau2 }),
        );
      if (state.dormant <= retention * deletions) return state;
      // The rule cannot tell which of these sites should have discarded its certificate.
      return new Violation(
        { facts, subject: { kind: 'status', path: ['dormant'] }, nodes: state.keepers },
        tooManyDormant({ dormant: state.dormant, retention, deletions }),
      );
    },
  },
});

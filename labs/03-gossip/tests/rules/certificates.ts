/** Part D: how long a death certificate lives. The rules about the deleted items themselves are in `convergence.ts`. */
import {
  entry,
  type Facts,
  type Millis,
  millis,
  type NodeId,
  type PropertyContext,
  type Ref,
  sharedOptions,
  showName,
  toMillis,
  typed,
  Violation,
} from '#course';
import type { CertificateOptions, Entry, Stamp } from '../../messages.ts';
import { itemBlocked, wrongAwakening } from '../causes/certificates.ts';
import { finding } from '../causes/run.ts';
import { type CertificateTypes, isScripted } from '../protocol.ts';
import { compare, entriesOf, table } from './entries.ts';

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
  /** The total number of dormant certificates that were observed at all sites at `moment`. */
  moment: number;
  dormant: number;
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

function noteStamp({ deleted, nodes }: Lives, key: string, stamp: Stamp): void {
  const deletion = deleted[key];
  if (deletion !== undefined && (!deletion.stamp || compare(stamp, deletion.stamp, nodes) > 0)) deletion.stamp = stamp;
}

/** An item awakens a certificate if it has an earlier stamp and arrives after τ₁. The site need not report this. */
function maybeAwakened(state: Lives, { key, stamp }: Entry, at: Millis): void {
  const { deleted, moments, nodes, retention, tau1 } = state;
  const deletion = deleted[key];
  if (deletion === undefined || at <= deletion.at + tau1 - grace) return;
  // Without retention sites, only a certificate that is just being discarded can awaken.
  if (retention === 0 && !moments[key]?.some((it) => Math.abs(it + tau1 - at) <= grace)) return;
  if (deletion.stamp !== undefined && compare(stamp, deletion.stamp, nodes) >= 0) return;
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

export const certificatesExpire = property<Lives>({
  ...lives,
  id: 'certificates-expire',
  class: 'liveness',
  rule: 'Every site eventually discards a certificate that no obsolete item awakens, and retains nothing of it.',
  cause: [
    { saying: ['did not store'], ...finding(itemBlocked) },
    {
      saying: ['still counts'],
      text: 'Check for expiry at the start of every handler, and count a certificate’s age from `activated`.',
    },
  ],
  goal: 'a site has an active certificate, and τ₁ + τ₂ passes several times',
  on: {
    ...lives.on,
    observe(state, { node, status, at, ref }) {
      const age = Math.floor(toMillis(at) - state.activated);
      if (age < longAfter(state)) return state;
      state.exercised ||= state.wasActive;
      const count = status.certificates + status.dormant;
      const left = several(count, 'death certificate');
      const because = `${node} still counts ${left}, ${age} ms after the last activation.`;
      return count === 0 ? state : new Violation({ facts: [state.ref, ref] }, because);
    },
  },
});

export const certificatesOnTime = property<Lives>({
  ...lives,
  id: 'certificates-on-time',
  class: 'cost',
  rule:
    'A certificate is sent only until τ₁ after its activation. ' +
    'After that, at most r sites keep it, dormant, and τ₁ + τ₂ after its activation no site does.',
  cause: [
    { saying: ['no site was asked to delete'], ...finding(wrongAwakening) },
    {
      saying: ['but it is now'],
      text: 'Check each certificate’s age just before you send it. A dormant one must stay out of the contents.',
    },
    {
      saying: ['add up to'],
      text: 'After τ₁, only the sites that a certificate lists in `sites` may keep it, and it may list only r.',
    },
    {
      saying: ['has passed since the last activation'],
      text: 'Check for expiry at the start of every handler, and count a certificate’s age from `activated`.',
    },
  ],
  goal: 'a site has an active certificate, and τ₁ passes',
  on: {
    ...lives.on,
    send(state, { node, message, at, ref }) {
      const now = toMillis(at);
      const { tau1 } = state;
      for (const { key, value, activated = 0 } of entriesOf(message)) {
        if (value !== null) continue;
        const because = `${node} sends a death certificate for ${showName(key)} that was activated at ${activated} ms`;
        if (now > activated + tau1 + grace)
          return new Violation(
            { facts: [state.ref, ref] },
            `${because}, but it is now ${Math.floor(now)} ms, and τ₁ is ${tau1} ms.`,
          );
        if ((state.moments[key] ?? []).some((it) => Math.abs(it - activated) <= grace)) continue;
        const nothing =
          `at that time no site was asked to delete ${showName(key)}, ` +
          `and no older item ${showName(key)} reached a site after τ₁`;
        return new Violation({ facts: [state.ref, ref] }, `${because}: ${nothing}.`);
      }
      return state;
    },
    observe(state, { node, status, at, ref }) {
      const { certificates, dormant } = status;
      const { tau1, tau2, retention } = state;
      const age = toMillis(at) - state.activated - grace;
      state.dormant = dormant + (state.moment === at ? state.dormant : 0);
      state.moment = at;
      state.exercised ||= state.wasActive && age > tau1;
      const [because] = [
        age > tau1 &&
          certificates > 0 &&
          `${node} still has ${several(certificates, 'active death certificate')}, although τ₁ (${tau1} ms) has ` +
            'passed since the last activation.',
        age > tau1 + tau2 &&
          dormant > 0 &&
          `${node} still has ${several(dormant, 'dormant death certificate')}, although τ₁ + τ₂ ` +
            `(${tau1 + tau2} ms) has passed since the last activation.`,
        state.dormant > retention * state.deletions &&
          `The sites' dormant certificates add up to at least ${state.dormant}, but r is ${retention}, so the ` +
            `deletions in this run allow at most ${retention * state.deletions}.`,
      ].filter((it) => it !== false);
      return because === undefined ? state : new Violation({ facts: [state.ref, ref] }, because);
    },
  },
});

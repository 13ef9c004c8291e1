/** Part D: how long a death certificate lives. The rules about the deleted items themselves are in `convergence.ts`. */
import { type NodeId, type Ref, sharedOptions, typed, Violation } from '#course';
import type { CertificateOptions, Entry, Stamp } from '../../messages.ts';
import { compare, entriesOf, table } from './entries.ts';
import type { CertificateTypes } from './protocols.ts';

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
  readonly deleted: { [key: string]: { readonly at: number; stamp?: Stamp } };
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

function remember({ moments, tau1 }: Lives, key: string, at: number): void {
  const before = moments[key] ?? [];
  if (at - (before.at(-1) ?? -1) < 1) return;
  moments[key] = [...before.filter((it) => it > at - tau1 - 3 * grace), at];
}

/** An item awakens a certificate if it has an earlier stamp and arrives after τ₁. The site need not report this. */
function maybeAwakened(state: Lives, { key, stamp }: Entry, at: number): void {
  const { deleted, nodes, retention, tau1 } = state;
  const deletion = deleted[key];
  if (deletion === undefined || retention === 0 || at <= deletion.at + tau1 - grace) return;
  if (deletion.stamp !== undefined && compare(stamp, deletion.stamp, nodes) >= 0) return;
  remember(state, key, at);
  state.activated = Math.max(state.activated, at);
}

export const certificatesExpire = property<Lives>({
  id: 'certificates-expire',
  rule:
    'A certificate is sent only until τ₁ after its activation. ' +
    'After that, at most r sites keep it, dormant, and τ₁ + τ₂ after its activation no site does.',
  source: 'Demers et al. 1987, §2.1',
  cause:
    'Certificates are never discarded; or dormant ones are sent like active ones, so other sites pick them up ' +
    'again; or sites that are not retention sites keep them; ' +
    'or a certificate awakens when another certificate arrives, although only an item may awaken it.',
  lecture: 'dormant-certificates',
  kind: 'always',
  goal: 'a site has an active certificate, and τ₁ passes',
  exercised: ({ exercised }) => exercised,
  initial: ({ nodes, options }) => ({
    ...sharedOptions({ nodes, options }),
    nodes,
    activated: 0,
    ref: 0,
    deletions: 0,
    deleted: table(),
    moments: table(),
    wasActive: false,
    moment: -1,
    dormant: 0,
    exercised: false,
  }),
  on: {
    request(state, fact) {
      const { request } = fact;
      if (request.type !== 'delete') return state;
      state.deletions++;
      state.activated = Math.max(state.activated, fact.at / 1000);
      state.ref = fact.ref;
      state.deleted[request.key] ??= { at: fact.at / 1000 };
      remember(state, request.key, fact.at / 1000);
      return state;
    },
    output(state, { value: output }) {
      if (output.type !== 'stored' || output.value !== null) return state;
      const deletion = state.deleted[output.key];
      if (deletion !== undefined && (!deletion.stamp || compare(output.stamp, deletion.stamp, state.nodes) > 0))
        deletion.stamp = output.stamp;
      return state;
    },
    deliver(state, { message, at }) {
      for (const entry of entriesOf(message)) if (entry.value !== null) maybeAwakened(state, entry, at / 1000);
      return state;
    },
    send(state, { node, message, at, ref }) {
      const now = at / 1000;
      const { tau1 } = state;
      for (const { key, value, activated = 0 } of entriesOf(message)) {
        if (value !== null) continue;
        const because = `${node} sends a death certificate for ${key} that was activated at ${activated} ms`;
        if (now > activated + tau1 + grace)
          return new Violation(
            `${because}, but it is now ${Math.floor(now)} ms, and τ₁ is ${tau1} ms.`,
            state.ref,
            ref,
          );
        if ((state.moments[key] ?? []).some((it) => Math.abs(it - activated) <= grace)) continue;
        const nothing = `at that time no site was asked to delete ${key}, and no older item ${key} reached a site after τ₁`;
        return new Violation(`${because}: ${nothing}.`, state.ref, ref);
      }
      return state;
    },
    status(state, { after }) {
      state.wasActive ||= after.certificates > 0;
      return state;
    },
    observe(state, { node, status, at, ref }) {
      const { certificates, dormant } = status;
      const { tau1, tau2, retention } = state;
      const age = at / 1000 - state.activated - grace;
      state.dormant = dormant + (state.moment === at ? state.dormant : 0);
      state.moment = at;
      state.exercised ||= state.wasActive && age > tau1;
      const [because] = [
        age > tau1 &&
          certificates > 0 &&
          `${node} still has ${certificates} active death certificates, although τ₁ (${tau1} ms) has passed ` +
            'for all of them.',
        age > tau1 + tau2 &&
          dormant > 0 &&
          `${node} still has ${dormant} dormant death certificates, although τ₁ + τ₂ (${tau1 + tau2} ms) has ` +
            'passed for all of them.',
        state.dormant > retention * state.deletions &&
          `${state.deletions} deletions have at most ${retention} retention sites each, but between them the sites ` +
            `keep ${state.dormant} dormant certificates.`,
      ].filter((it) => it !== false);
      return because === undefined ? state : new Violation(because, state.ref, ref);
    },
  },
});

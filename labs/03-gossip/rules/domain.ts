/** What the handout promises of this lab's worlds: its table is made from this, and storms draw from it. */
import { type FirstRequests, typed, type WorldPlan } from '#course';
import type { CertificateRequest } from '../messages.ts';
import type { GossipTypes } from './protocols.ts';

const { domain } = typed<GossipTypes>();

type Plan = WorldPlan<GossipTypes>;

/** The same at all sites of a run. */
const optionsOf = ({ nodes }: Plan): GossipTypes['options'] => nodes[0]?.options ?? {};

const only = <T>(value: T | null | undefined): readonly T[] => (value === undefined || value === null ? [] : [value]);

const requestsOf = (
  { requests = [] }: Plan,
  { environment }: FirstRequests<GossipTypes>,
): readonly CertificateRequest[] =>
  [...requests, ...(environment?.init().requests ?? [])].map(({ request }) => request);

const keysOf = (plan: Plan, world: FirstRequests<GossipTypes>): readonly string[] =>
  requestsOf(plan, world).flatMap((it) => ('key' in it ? [it.key] : []));

/** A name that a program may take apart at any of these letters. */
const separators = 'eu/7: a, b|c.d=e@f#g_h-i';

export const promises = domain({
  sites: {
    what: 'sites (parts A, B and D)',
    from: 1,
    to: 24,
    seen: (plan) => ('lose' in optionsOf(plan) ? [] : [plan.nodes.length]),
  },
  rumourSites: {
    what: 'sites (part C)',
    from: 1,
    to: 1000,
    seen: (plan) => ('lose' in optionsOf(plan) ? [plan.nodes.length] : []),
  },
  ids: {
    what: 'ids of sites',
    forms: { 'a number': '10', 'an address': 'eu-west/db.7:80', 'that begins like another': 'n' },
    seen: ({ nodes }) => nodes.map(({ id }) => id),
  },
  keys: {
    what: 'keys',
    forms: {
      'with / : , . and spaces': separators,
      'a number': '7',
      'that begins like another': 'k',
      'that differs from another in a capital': 'K0',
      'or in a space': 'k0 ',
      'very long': 'key '.repeat(12),
    },
    seen: keysOf,
  },
  manyKeys: {
    what: 'different keys in a run',
    from: 1,
    to: 40,
    // A script asks for keys of its own.
    seen: (plan, world) => only(new Set(keysOf(plan, world)).size || null),
  },
  values: {
    what: 'values, which may come twice',
    forms: {
      empty: '',
      'with / : , . and spaces': separators,
      'a number': '0',
      '`null`': 'null',
      'very long': 'value '.repeat(10),
    },
    seen: (plan, world) => requestsOf(plan, world).flatMap((it) => (it.type === 'update' ? [it.value] : [])),
  },
  clock: {
    what: 'what the clocks show at the beginning (part D: about 0)',
    from: 0,
    to: 1_800_000_000_000,
    unit: 'ms',
    seen: (plan) =>
      'tau1' in optionsOf(plan)
        ? []
        : plan.nodes.map(({ clock }) => (clock?.offset ?? 0) - ((clock?.offset ?? 0) % 1000)),
  },
  difference: {
    what: 'by how much clocks differ at the beginning',
    from: 0,
    to: 40,
    unit: 'ms',
    seen: ({ nodes }) => {
      const offsets = nodes.map(({ clock }) => clock?.offset ?? 0);
      return only(Math.max(...offsets) - Math.min(...offsets));
    },
  },
  rate: {
    what: 'ms that a clock counts in a second (part D: 1000)',
    from: 980,
    to: 1020,
    seen: (plan) =>
      'tau1' in optionsOf(plan) ? [] : plan.nodes.map(({ clock }) => Math.round(1000 * (clock?.rate ?? 1))),
  },
  period: {
    what: '`period`, the length of a cycle',
    from: 10,
    to: 250,
    unit: 'ms',
    seen: (plan) => only(optionsOf(plan).period),
  },
  k: { what: '`k`', from: 1, to: 5, seen: (plan) => only(optionsOf(plan).lose?.k) },
  antiEntropy: { what: '`antiEntropy`', from: 1, to: 5, seen: (plan) => only(optionsOf(plan).antiEntropy) },
  tau1: { what: 'τ₁', from: 500, to: 15_000, unit: 'ms', seen: (plan) => only(optionsOf(plan).tau1) },
  tau2: { what: 'τ₂', from: 100, to: 15_000, unit: 'ms', seen: (plan) => only(optionsOf(plan).tau2) },
  retention: { what: 'r, `retention`', from: 0, to: 5, seen: (plan) => only(optionsOf(plan).retention) },
});

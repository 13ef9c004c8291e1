/** What the handout promises about this lab's worlds. Its table is generated from this, and storms draw from it. */
import { type Features, type FirstRequests, typed, type WorldPlan } from '#course';
import type { CertificateRequest, Entry } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';
import { entriesOf } from '../rules/entries.ts';
import type { ScriptedRequest } from '../scripted.ts';

const { domain } = typed<GossipTypes>();

type Plan = WorldPlan<GossipTypes>;

/** The same at all sites of a run. */
const optionsOf = ({ nodes }: Plan): GossipTypes['options'] => nodes[0]?.options ?? {};

const only = <T>(value: T | null | undefined): readonly T[] => (value === undefined || value === null ? [] : [value]);

type Request = CertificateRequest | ScriptedRequest;

const requestsOf = ({ requests = [] }: Plan, { workload }: FirstRequests<GossipTypes>): readonly Request[] =>
  [...requests, ...(workload?.init().requests ?? [])].map(({ request }) => request);

/** What a scripted site is told to send. */
const scriptedIn = (it: Request): readonly Entry[] => (it.type === 'send' ? entriesOf(it.message) : []);

const keysOf = (plan: Plan, world: FirstRequests<GossipTypes>): readonly string[] =>
  requestsOf(plan, world).flatMap((it) => ('key' in it ? [it.key] : scriptedIn(it).map(({ key }) => key)));

const valuesOf = (plan: Plan, world: FirstRequests<GossipTypes>): readonly string[] =>
  requestsOf(plan, world).flatMap((it) => (it.type === 'update' ? [it.value] : []));

/** Contains every separator at which a program might split a name. */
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
    what: 'site ids',
    forms: { 'a number': '10', 'an address': 'eu-west/db.7:80', 'a prefix of another': 'n' },
    seen: ({ nodes }) => nodes.map(({ id }) => id),
  },
  keys: {
    what: 'keys',
    forms: {
      'with / : , . and spaces': separators,
      'a number': '7',
      'a prefix of another': 'k',
      'differing from another only in case': 'K0',
      'or by a space': 'k0 ',
      'very long': 'key '.repeat(12),
    },
    seen: keysOf,
  },
  manyKeys: {
    what: 'distinct keys in a run, entries in a message, hot rumours, certificates',
    from: 1,
    to: 1100,
    // A script uses its own keys.
    seen: (plan, world) => only(new Set(keysOf(plan, world)).size || null),
  },
  values: {
    what: 'values, which may repeat',
    forms: {
      empty: '',
      'with / : , . and spaces': separators,
      'a number': '0',
      '`null`': 'null',
      'very long': 'value '.repeat(10),
    },
    seen: valuesOf,
  },
  keyLength: {
    what: 'characters in a key',
    from: 1,
    to: 1100,
    seen: (plan, world) => keysOf(plan, world).map(({ length }) => length),
  },
  valueLength: {
    what: 'characters in a value',
    from: 0,
    to: 20_000,
    seen: (plan, world) => valuesOf(plan, world).map(({ length }) => length),
  },
  times: {
    what: "`time` in a scripted site's stamp, perhaps with a fraction (part D: never ahead of the clock)",
    from: 0,
    // Below 2^41, like the clocks: a fraction that a program can add to its own times must not be rounded away here.
    to: 2 * 10 ** 12,
    seen: (plan, world) =>
      'tau1' in optionsOf(plan)
        ? []
        : requestsOf(plan, world).flatMap((it) => scriptedIn(it).map(({ stamp }) => stamp.time)),
  },
  clock: {
    what: 'initial clock reading (part D: about 0)',
    from: 0,
    to: 1_800_000_000_000,
    unit: 'ms',
    seen: (plan) =>
      'tau1' in optionsOf(plan)
        ? []
        : plan.nodes.map(({ clock }) => (clock?.offset ?? 0) - ((clock?.offset ?? 0) % 1000)),
  },
  difference: {
    what: 'initial difference between clocks',
    from: 0,
    to: 40,
    unit: 'ms',
    seen: ({ nodes }) => {
      const offsets = nodes.map(({ clock }) => clock?.offset ?? 0);
      return only(Math.max(...offsets) - Math.min(...offsets));
    },
  },
  rate: {
    what: 'clock rate, in ms per second (part D: 1000)',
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

export const exchangeForms = ['push', 'pull', 'push-pull'] as const;

export const endsOfK = ['smallest k', 'largest k'] as const;

const option = (isOn: (options: GossipTypes['options']) => boolean, excludes: readonly string[] = []) => ({
  seen: (plan: Plan) => isOn(optionsOf(plan)),
  excludes,
});

export const features: Features<GossipTypes> = {
  ...Object.fromEntries(
    exchangeForms.map((form) => [form, option(({ exchange }) => exchange === form, exchangeForms)]),
  ),
  'world cycles': option(({ cycles }) => cycles === 'world'),
  'timer cycles': option(({ cycles }) => cycles === 'timer', ['world cycles']),
  blind: option(({ lose }) => lose?.feedback === false),
  coin: option(({ lose }) => lose?.by === 'coin'),
  'anti-entropy': option(({ antiEntropy }) => typeof antiEntropy === 'number'),
  'retention sites': option(({ retention = 0 }) => retention > 0),
  'smallest k': option(({ lose }) => lose?.k === promises.k.from),
  'largest k': option(({ lose }) => lose?.k === promises.k.to, ['smallest k']),
  'rarest anti-entropy': option(({ antiEntropy }) => antiEntropy === promises.antiEntropy.to),
  'shortest τ₂': option(({ tau2 }) => tau2 === promises.tau2.from),
  'most retention sites': option(({ retention }) => retention === promises.retention.to),
};

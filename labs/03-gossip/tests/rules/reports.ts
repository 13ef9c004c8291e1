/** What a site says about itself: its outputs and its status. A mistake here does no harm to the database. */
import { type Facts, type NodeId, type Ref, showName, typed, Violation } from '#course';
import type { CertificateStatus } from '../../messages.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import { entriesOf, handlers, named, ruleOf, show, table } from './entries.ts';
import { checksumFirst } from './exchanges.ts';

const { property } = typed<GossipTypes>();

type Fact<Kind extends keyof Facts> = Facts<GossipTypes>[Kind];

interface Copy {
  readonly node: NodeId;
  crashes: number;
  /** By key: the stamp of the item in the last output, or null for no item, and the number of crashes until then. */
  readonly held: { [key: string]: { readonly stamp: string | null; readonly crashes: number } };
  /** Undefined while the site is down. Only part D counts certificates, and part A has no sums. */
  status: Partial<CertificateStatus> | undefined;
  /** Where its status last changed. */
  ref: Ref;
}

interface Asked {
  readonly id: string;
  readonly answer: 'updated' | 'value';
  readonly ref: Ref;
}

interface Reports {
  readonly sites: { readonly [site: NodeId]: Copy };
  /** Every key that a site may have. */
  readonly keys: { [key: string]: true };
  hasDeletions: boolean;
  readonly owed: { [site: NodeId]: Asked };
}

const siteOf = ({ sites }: Reports, { node }: { readonly node: NodeId }) => sites[node] as Copy; // nodes of the plan

/** A crash may have cut off the output of a change, so only a later output tells what the site has. */
const isSure = ({ crashes, held }: Copy, key: string): boolean => (held[key]?.crashes ?? 0) === crashes;

const copies = {
  kind: 'always',
  goal: 'a site counts an item',
  exercised: ({ sites }: Reports) => Object.values(sites).some(({ status }) => (status?.items ?? 0) > 0),
  initial: ({ nodes }: { readonly nodes: readonly NodeId[] }): Reports => ({
    sites: Object.fromEntries(
      nodes.map((node) => [node, { node, crashes: 0, held: table(), status: undefined, ref: 0 }]),
    ),
    keys: table(),
    hasDeletions: false,
    owed: table(),
  }),
  on: {
    request(state: Reports, { request }: Fact<'request'>): Reports {
      if (request.type !== 'cycle') state.keys[request.key] = true;
      state.hasDeletions ||= request.type === 'delete';
      return state;
    },
    deliver(state: Reports, { from, message }: Fact<'deliver'>): Reports {
      for (const { key, value } of isScripted(from) ? entriesOf(message) : []) {
        state.keys[key] = true;
        state.hasDeletions ||= value === null;
      }
      return state;
    },
    output(state: Reports, fact: Fact<'output'>): Reports {
      const { value: output } = fact;
      if (output.type === 'updated') return state;
      const { held, crashes } = siteOf(state, fact);
      held[output.key] = { stamp: output.value === null || output.stamp === null ? null : show(output.stamp), crashes };
      return state;
    },
    status(state: Reports, fact: Fact<'status'>): Reports {
      const site = siteOf(state, fact);
      site.status = fact.after;
      site.ref = fact.ref;
      return state;
    },
    crash(state: Reports, fact: Fact<'crash'>): Reports {
      const site = siteOf(state, fact);
      site.crashes++;
      site.status = undefined;
      return state;
    },
  },
} as const;

const answers = handlers<Asked, Reports>(
  (request, { ref }) =>
    request.type === 'cycle'
      ? undefined
      : { id: request.id, answer: request.type === 'get' ? 'value' : 'updated', ref },
  ({ id, answer, ref }, fact) => {
    const received = `${fact.node} received request ${showName(id)}`;
    const because = `${received}, but its handler returned without outputting ${answer}.`;
    return new Violation({ facts: [ref, fact.ref] }, because);
  },
);

function wrongOutput(state: Reports, fact: Fact<'output'>): string | undefined {
  const { node, value: output } = fact;
  if (output.type === 'stored') return undefined;
  const asked = state.owed[node];
  delete state.owed[node];
  if (asked?.id !== output.id)
    return `${node} answers request ${showName(output.id)}, but that is not the one that it is handling.`;
  if (output.type === 'updated' || output.stamp === null) return undefined;
  if (output.value === null)
    return (
      `${node} answers that ${showName(output.key)} has the value null and the stamp ${show(output.stamp)}; ` +
      'if there is no such item, both must be null.'
    );
  const site = siteOf(state, fact);
  const isUntold = isSure(site, output.key) && site.held[output.key]?.stamp !== show(output.stamp);
  return isUntold ? `${node} answers ${named(output)}, but never output stored for it.` : undefined;
}

function miscounted({ keys, hasDeletions }: Reports, site: Copy): Violation | undefined {
  const { node, held, status } = site;
  if (status?.items === undefined) return undefined;
  const all = Object.keys(keys);
  const least = all.filter((key) => held[key]?.stamp && (!hasDeletions || isSure(site, key))).length;
  const most = all.filter((key) => held[key]?.stamp || !isSure(site, key)).length;
  if (least <= status.items && status.items <= most) return undefined;
  const count = least === most ? least : `${least} to ${most}`;
  const because = `${node}'s status says items: ${status.items}, but its outputs show ${count}.`;
  return new Violation({ facts: [site.ref] }, because);
}

export const accurateReports = property<Reports>({
  ...copies,
  id: 'accurate-reports',
  class: 'convention',
  rule:
    'A site answers each request from its handler, outputs `stored` for every change, and counts its items (in ' +
    'part D, also its certificates) correctly. A certificate is not an item.',
  source: 'the handout: the interface',
  cause: [
    {
      saying: ['without outputting', 'not the one that it is handling'],
      text: 'Every branch of `onRequest` needs one answer, with the id of its request.',
    },
    { saying: ['never output stored'], text: 'One of the places that change an entry does not output `stored`.' },
    { saying: ['both must be null'], text: 'To a get, a key with a certificate does not exist.' },
    {
      saying: ['status says items'],
      text: '`items` must be the number of keys that have a value. It is safest to count them in the copy each time.',
    },
  ],
  lecture: 'the-database-and-its-stamps',
  on: {
    ...copies.on,
    request: (state, fact) => answers.request(copies.on.request(state, fact), fact),
    deliver: (state, fact) => answers.deliver(copies.on.deliver(state, fact), fact),
    crash: (state, fact) => answers.crash(copies.on.crash(state, fact), fact),
    output(state, fact) {
      const because = wrongOutput(state, fact);
      return because === undefined ? copies.on.output(state, fact) : new Violation({ facts: [fact.ref] }, because);
    },
  },
  atEnd: (state) =>
    Object.values(state.sites)
      .map((site) => miscounted(state, site))
      .find((found) => found !== undefined),
});

/** Judged at the end of a run. An active certificate is in the sum too, so sites that have one are left out. */
export const equalSums = property<Reports>({
  ...ruleOf(checksumFirst),
  ...copies,
  atEnd({ sites, keys }) {
    const all = Object.keys(keys);
    const seen = table<Copy>();
    for (const site of Object.values(sites)) {
      const { node, held, status } = site;
      if (status === undefined || status.certificates || !all.every((key) => isSure(site, key))) continue;
      const stamps = all.map((key) => held[key]?.stamp).join();
      const other = seen[stamps] ?? site;
      seen[stamps] = other;
      if (other.status?.sum === status.sum) continue;
      const sums = `${other.status?.sum} and ${status.sum}`;
      const because = `${other.node} and ${node} end up with the same stamps, but their sums differ: ${sums}.`;
      return new Violation({ facts: [other.ref, site.ref] }, because);
    }
    return undefined;
  },
});

/** What a site says about itself: its outputs and its status. A mistake here does no harm to the database. */
import {
  causeOf,
  type Facts,
  firstOf,
  type NodeId,
  type Ref,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { CertificateStatus } from '../../messages.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import { type EntryAt, entriesOf, inRequestHandlers, named, ruleOf, show, table } from './entries.ts';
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

interface RequestAt extends Pick<Asked, 'id'> {
  readonly node: NodeId;
}

const notAnswered = violationKind(
  ({ node, id, answer }: RequestAt & Pick<Asked, 'answer'>) =>
    `${node} received request ${showName(id)}, but its handler returned without outputting ${answer}.`,
);
const wrongId = violationKind(
  ({ node, id }: RequestAt) => `${node} answers request ${showName(id)}, but that is not the one that it is handling.`,
);
const stampWithoutValue = violationKind(
  ({ node, key, stamp }: Omit<EntryAt, 'value'>) =>
    `${node} answers that ${showName(key)} has the value null and the stamp ${show(stamp)}; ` +
    'if there is no such item, both must be null.',
);
const neverStored = violationKind(
  (it: Omit<EntryAt, 'stamp'>) => `${it.node} answers ${named(it)}, but never output stored for it.`,
);
const itemsMiscounted = violationKind(
  ({ node, items, least, most }: { node: NodeId; items: number; least: number; most: number }) =>
    `${node}'s status says items: ${items}, but its outputs show ${least === most ? least : `${least} to ${most}`}.`,
);

const answers = inRequestHandlers<Asked, Reports>(
  (request, { ref }) =>
    request.type === 'cycle'
      ? undefined
      : { id: request.id, answer: request.type === 'get' ? 'value' : 'updated', ref },
  ({ id, answer, ref }, fact) =>
    new Violation(
      { facts: [ref, fact.ref], absent: { kind: 'output', pattern: { type: answer, id } }, due: [ref, ref] },
      notAnswered({ node: fact.node, id, answer }),
    ),
);

function wrongOutput(state: Reports, fact: Fact<'output'>): Violation | undefined {
  const { node, value: output, ref } = fact;
  if (output.type === 'stored') return undefined;
  const asked = state.owed[node];
  delete state.owed[node];
  if (asked?.id !== output.id)
    return new Violation(
      { facts: [ref], subject: asked && { kind: 'output', path: ['id'], expected: { is: asked.id } } },
      wrongId({ node, id: output.id }),
    );
  if (output.type === 'updated' || output.stamp === null) return undefined;
  const { key, value, stamp } = output;
  if (value === null)
    return new Violation(
      { facts: [ref], subject: { kind: 'output', path: ['stamp'], expected: { is: null } } },
      stampWithoutValue({ node, key, stamp }),
    );
  const site = siteOf(state, fact);
  if (!isSure(site, key) || site.held[key]?.stamp === show(stamp)) return undefined;
  return new Violation(
    { facts: [ref], absent: { kind: 'output', pattern: { type: 'stored', key, value, stamp } }, due: [0, ref] },
    neverStored({ node, key, value }),
  );
}

function miscounted({ keys, hasDeletions }: Reports, site: Copy): Violation | undefined {
  const { node, held, status } = site;
  if (status?.items === undefined) return undefined;
  const all = Object.keys(keys);
  const least = all.filter((key) => held[key]?.stamp && (!hasDeletions || isSure(site, key))).length;
  const most = all.filter((key) => held[key]?.stamp || !isSure(site, key)).length;
  if (least <= status.items && status.items <= most) return undefined;
  const expected = least === most ? { is: least } : { atLeast: least, atMost: most };
  return new Violation(
    { facts: [site.ref], subject: { kind: 'status', path: ['items'], expected } },
    itemsMiscounted({ node, items: status.items, least, most }),
  );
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
    causeOf<RequestAt>(
      [notAnswered, wrongId],
      'Every branch of `onRequest` needs one answer, with the id of its request.',
    ),
    causeOf(neverStored, 'One of the places that change an entry does not output `stored`.'),
    causeOf(stampWithoutValue, 'To a get, a key with a certificate does not exist.'),
    causeOf(
      itemsMiscounted,
      '`items` must be the number of keys that have a value. It is safest to count them in the copy each time.',
    ),
  ],
  lecture: 'the-database-and-its-stamps',
  on: {
    ...copies.on,
    request: (state, fact) => answers.request(copies.on.request(state, fact), fact),
    deliver: (state, fact) => answers.deliver(copies.on.deliver(state, fact), fact),
    crash: (state, fact) => answers.crash(copies.on.crash(state, fact), fact),
    output: (state, fact) => wrongOutput(state, fact) ?? copies.on.output(state, fact),
  },
  atEnd: (state) => firstOf(Object.values(state.sites), (site) => miscounted(state, site)),
});

/** Judged at the end of a run. An active certificate is in the sum too, so sites that have one are left out. */
export const equalSums = property<Reports>({
  ...ruleOf(checksumFirst),
  ...copies,
  cause: 'The sum must depend only on the entries that a site shares now, not on their order or its history.',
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
      const subject = { kind: 'status', path: ['sum'], expected: { is: other.status?.sum } } as const;
      return new Violation({ facts: [other.ref, site.ref], subject, nodes: [node, other.node] }, because);
    }
    return undefined;
  },
});

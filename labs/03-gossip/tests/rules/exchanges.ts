/** What sites may send: mail (part A), exchanges (part B), and the exchanges that back up rumours (part C). */
import { type NodeId, type Ref, type Rule, typed, Violation } from '#course';
import { entryNotKept, needlessContents, notExchanged, sumsCollide, wrongDirection } from '../causes/exchanges.ts';
import { finding } from '../causes/run.ts';
import { type ExchangeTypes, type GossipTypes, isScripted, type MailTypes } from '../protocol.ts';
import { converges } from './convergence.ts';
import { handlers, named, ruleOf, show, table, toldBy } from './entries.ts';

const { cause, property } = typed<GossipTypes>();

interface Mailing {
  readonly key: string;
  readonly value: string;
  readonly ref: Ref;
  /** The sites that have not been sent it. */
  readonly left: NodeId[];
}

interface Mailings {
  readonly nodes: readonly NodeId[];
  readonly owed: { [site: NodeId]: Mailing };
  complete: boolean;
}

export const mailToAll = typed<MailTypes>().property<Mailings>({
  id: 'mail-to-all',
  class: 'cost',
  rule:
    "The site where an update is made mails the entry from that update's handler, once to each of the n − 1 other " +
    'sites. No site sends anything else.',
  source: 'Demers et al. 1987, §1.2: n messages for an update',
  cause: [
    cause({
      saying: ['not asked to make that update'],
      if: ({ second }) => second?.message !== undefined,
      text: 'A site that receives mail must only store it, and neither forward nor answer it.',
    }),
    cause({
      saying: ['again, or to itself'],
      if: ({ second }) => second?.sends.some(({ to }) => to === second.node) ?? false,
      text: '`this.nodes` includes the site itself. `this.peers` does not.',
    }),
  ],
  lecture: 'direct-mail',
  kind: 'always',
  goal: 'an update is mailed to all other sites',
  exercised: ({ complete }) => complete,
  initial: ({ nodes }) => ({ nodes, owed: table(), complete: false }),
  on: {
    ...handlers<Mailing, Mailings>(
      (request, { node, ref }, { nodes }) =>
        request.type === 'update'
          ? { key: request.key, value: request.value, ref, left: nodes.filter((it) => it !== node) }
          : undefined,
      ({ ref, left, ...entry }, fact) => {
        const because =
          `${fact.node} received the update ${named(entry)}, but its handler returned without mailing ` +
          `it to ${left[0]}.`;
        return left.length === 0 ? undefined : new Violation({ facts: [ref, fact.ref] }, because);
      },
    ),
    send(state, { node, to, message, ref }) {
      const mailing = state.owed[node];
      const { entry } = message;
      const index = mailing?.left.indexOf(to) ?? -1;
      const violation = (because: string) =>
        new Violation({ facts: [mailing?.ref ?? ref, ref] }, `${node} mails ${named(entry)} to ${to}${because}.`);
      if (mailing === undefined || entry.key !== mailing.key || entry.value !== mailing.value)
        return violation(', but was not asked to make that update');
      if (index < 0) return violation(' again, or to itself');
      mailing.left.splice(index, 1);
      state.complete ||= mailing.left.length === 0;
      return state;
    },
  },
});

/** The limit for all the messages of one exchange, in characters of JSON. */
const exchangeMax = 1000;
/** The contents of a database this large exceed the limit. */
const itemsMin = 20;

interface Costs {
  /** By site: its copy, as keys and stamps. */
  readonly held: { readonly [site: NodeId]: { [key: string]: string } };
  /** Whether all copies were equal when the cycle started. */
  equal: boolean;
  began: Ref;
  /** Characters sent since. */
  sent: number;
  exercised: boolean;
}

export const checksumFirst = property<Costs>({
  id: 'checksum-first',
  class: 'cost',
  rule:
    `Equal copies have equal sums, and an exchange between them takes at most ${exchangeMax} characters of ` +
    'messages, however large the database is.',
  source: 'Demers et al. 1987, §1.3: exchange checksums first, compare the databases only if they disagree',
  cause: [
    {
      saying: ['their sums differ'],
      text: 'The sum must depend only on the entries that a site shares now, not on their order or its history.',
    },
    finding(needlessContents),
  ],
  lecture: 'checksums',
  kind: 'atMost',
  goal: `an exchange starts when all copies are equal, with ${itemsMin} items or more`,
  exercised: ({ exercised }) => exercised,
  initial: ({ nodes }) => {
    const held = Object.fromEntries(nodes.flatMap((node) => (isScripted(node) ? [] : [[node, table<string>()]])));
    return { held, equal: false, began: 0, sent: 0, exercised: false };
  },
  on: {
    request(state, { request, ref }) {
      if (request.type === 'update') state.equal = false;
      if (request.type !== 'cycle') return state;
      const copies = Object.values(state.held).map((copy) => Object.entries(copy).sort().join());
      const items = Object.keys(Object.values(state.held)[0] ?? {}).length;
      return { ...state, equal: items >= itemsMin && new Set(copies).size === 1, began: ref, sent: 0 };
    },
    output(state, fact) {
      const told = toldBy(fact);
      const copy = state.held[fact.node];
      if (told !== undefined && copy !== undefined) copy[told.key] = show(told.stamp);
      return state;
    },
    send(state, { message, ref }) {
      if (!state.equal) return state;
      state.exercised = true;
      state.sent += JSON.stringify(message).length;
      if (state.sent <= exchangeMax) return state;
      const sent = `${state.sent} characters have been sent in it`;
      const because = `All copies were equal when this exchange started, but ${sent}.`;
      return new Violation({ facts: [state.began, ref] }, because);
    },
  },
});

export const exchangeDirection: Rule = {
  id: 'exchange-direction',
  class: 'convention',
  rule:
    'In push, entries travel from the site that starts the exchange to its partner. ' +
    'In pull, they travel the other way. In push-pull, they travel both ways. ' +
    'One exchange resolves every difference in its direction.',
  source: 'Demers et al. 1987, §1.3: ResolveDifference in three forms',
  cause: [finding(wrongDirection), { saying: ['did not store'], ...finding(entryNotKept, notExchanged) }],
  lecture: 'push-pull-and-both',
};

interface Sums {
  /** By site: its copy, as a value and a stamp for each key. */
  readonly held: { readonly [site: NodeId]: { [key: string]: string } };
  /** What was observed, by sum. */
  readonly copies: { [sum: string]: { readonly node: NodeId; readonly copy: string; readonly ref: Ref } };
}

/** For worlds without crashes, in which sites are observed. */
export const sumsTell = typed<ExchangeTypes>().property<Sums>({
  ...ruleOf(converges),
  source: 'Demers et al. 1987, §1.3: checksums',
  cause: [finding(sumsCollide)],
  lecture: 'checksums',
  kind: 'always',
  goal: 'two different copies are observed',
  exercised: ({ copies }) => Object.keys(copies).length > 1,
  initial: ({ nodes }) => ({
    held: Object.fromEntries(nodes.map((node) => [node, table<string>()])),
    copies: table(),
  }),
  on: {
    output(state, fact) {
      const told = toldBy(fact);
      const copy = state.held[fact.node];
      if (told !== undefined && copy !== undefined) copy[told.key] = `${told.value} ${show(told.stamp)}`;
      return state;
    },
    observe(state, { node, status, ref }) {
      const { held, copies } = state;
      const { sum } = status;
      const copy = JSON.stringify(Object.entries(held[node] ?? {}).sort());
      const other = copies[sum] ?? { node, copy, ref };
      const because =
        other.node === node
          ? `${node} had different copies at two times, but the same sum.`
          : `${other.node} and ${node} had different copies but equal sums.`;
      if (other.copy !== copy) return new Violation({ facts: [other.ref, ref] }, because);
      copies[sum] = other;
      return state;
    },
  },
});

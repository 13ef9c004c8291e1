/** What sites may send: mail (part A), exchanges (part B), and the exchanges that back up rumours (part C). */
import {
  causeOf,
  eventOf,
  type NodeId,
  type Ref,
  type Rule,
  type Subject,
  typed,
  Violation,
  violationKind,
} from '#course';
import {
  type Collision,
  entryNotKept,
  needlessContents,
  notExchanged,
  sumsCollide,
  wrongDirection,
} from '../causes/exchanges.ts';
import { isWaiting, type Run } from '../causes/run.ts';
import { type ExchangeTypes, type GossipTypes, isScripted, type MailTypes } from '../protocol.ts';
import { converges } from './convergence.ts';
import { type EntryAt, inRequestHandlers, named, ruleOf, show, table, toldBy } from './entries.ts';

const { property } = typed<GossipTypes>();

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

interface Mail extends Pick<EntryAt, 'node' | 'key' | 'value'> {
  readonly to: NodeId | undefined;
}

const mailOmitted = violationKind(
  (it: Mail) => `${it.node} received the update ${named(it)}, but its handler returned without mailing it to ${it.to}.`,
);
const mailUnasked = violationKind(
  (it: Mail) => `${it.node} mails ${named(it)} to ${it.to}, but was not asked to make that update.`,
);
const mailRepeated = violationKind((it: Mail) => `${it.node} mails ${named(it)} to ${it.to} again, or to itself.`);

/** The mail has this key, and differs from the update that the site is handling. */
function alteredField(update: Mailing, key: string): Subject {
  const field = key === update.key ? 'value' : 'key';
  return { kind: 'send', path: ['entry', field], expected: { is: update[field] } };
}

export const mailToAll = typed<MailTypes>().property<Mailings>({
  id: 'mail-to-all',
  class: 'cost',
  rule:
    "The site where an update is made mails the entry from that update's handler, once to each of the n − 1 other " +
    'sites. No site sends anything else.',
  source: 'Demers et al. 1987, §1.2: n messages for an update',
  cause: [
    causeOf(mailUnasked, 'A site that receives mail must only store it, and neither forward nor answer it.', {
      if: ({ second }: Run) => second?.message !== undefined,
    }),
    causeOf(mailRepeated, '`this.nodes` includes the site itself. `this.peers` does not.', {
      if: ({ second }: Run) => second?.sends.some(({ to }) => to === second.node) ?? false,
    }),
  ],
  lecture: 'direct-mail',
  kind: 'always',
  goal: 'an update is mailed to all other sites',
  exercised: ({ complete }) => complete,
  initial: ({ nodes }) => ({ nodes, owed: table(), complete: false }),
  on: {
    ...inRequestHandlers<Mailing, Mailings>(
      (request, { node, ref }, { nodes }) =>
        request.type === 'update'
          ? { key: request.key, value: request.value, ref, left: nodes.filter((it) => it !== node) }
          : undefined,
      ({ ref, left, ...entry }, fact) => {
        if (left.length === 0) return undefined;
        const absent = { kind: 'send', pattern: { type: 'mail', entry }, to: left } as const;
        return new Violation(
          { facts: [ref, fact.ref], absent, due: [ref, ref] },
          mailOmitted({ ...entry, node: fact.node, to: left[0] }),
        );
      },
    ),
    send(state, { node, to, message, ref }) {
      const mailing = state.owed[node];
      const { key, value } = message.entry;
      if (mailing === undefined || key !== mailing.key || value !== mailing.value)
        return new Violation(
          { facts: [mailing?.ref ?? ref, ref], subject: mailing && alteredField(mailing, key) },
          mailUnasked({ node, key, value, to }),
        );
      const index = mailing.left.indexOf(to);
      if (index < 0) return new Violation({ facts: [mailing.ref, ref] }, mailRepeated({ node, key, value, to }));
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
  cause: [needlessContents],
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
  cause: [wrongDirection, { text: entryNotKept, if: isWaiting }, { text: notExchanged, if: isWaiting }],
  lecture: 'push-pull-and-both',
};

interface Sums {
  /** By site: its copy, as a value and a stamp for each key. */
  readonly held: { readonly [site: NodeId]: { [key: string]: string } };
  /** What was observed, by sum. */
  readonly copies: { [sum: string]: { readonly node: NodeId; readonly copy: string; readonly ref: Ref } };
}

const sameSumObserved = violationKind(({ node, other }: Collision) =>
  other === node
    ? `${node} had different copies at two times, but the same sum.`
    : `${other} and ${node} had different copies but equal sums.`,
);

/** For worlds without crashes, in which sites are observed. */
export const sumsTell = typed<ExchangeTypes>().property<Sums>({
  ...ruleOf(converges),
  source: 'Demers et al. 1987, §1.3: checksums',
  cause: [causeOf(sameSumObserved, sumsCollide)],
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
      if (other.copy !== copy)
        return new Violation(
          {
            facts: [other.ref, ref],
            subject: { kind: 'status', path: ['sum'], expected: { isNot: sum } },
            nodes: [...new Set([node, other.node])],
          },
          sameSumObserved({ node, other: other.node, observed: [eventOf(ref), eventOf(other.ref)] }),
        );
      copies[sum] = other;
      return state;
    },
  },
});

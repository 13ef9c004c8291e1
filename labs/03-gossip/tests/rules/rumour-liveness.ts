/**
 * Part C: a rumour starts to spread, and it stops. These rules leave a site plenty of time, because `rumour-cycles`
 * judges the exact cycle. They count periods of time, so they also hold for sites with their own timers.
 */
import {
  causeOf,
  entry,
  type Facts,
  type Micros,
  type NodeId,
  Overdue,
  type Ref,
  sharedOptions,
  showName,
  toMillis,
  typed,
  type Violation,
  violationKind,
} from '#course';
import type { RumourOptions } from '../../messages.ts';
import { entryNotKept } from '../causes/exchanges.ts';
import { goesCold, staysHot } from '../causes/rumours.ts';
import type { RumourTypes } from '../protocol.ts';
import { newsIgnored } from './arrivals.ts';
import { type KeyAt, partOf, table } from './entries.ts';
import { isCycle, limits, nameOf, rumoursOf, spreading } from './rumour-rounds.ts';

const { property } = typed<RumourTypes>();

const common = { class: 'liveness', kind: 'always', lecture: 'rumour-mongering' } as const;

/** Counts the periods in which something has happened. */
interface Periods {
  count: number;
  last: number;
}

const none = (): Periods => ({ count: 0, last: -1 });

function countIn(periods: Periods, { period }: RumourOptions, at: Micros): number {
  const current = Math.floor(toMillis(at) / period);
  if (current !== periods.last) periods.count++;
  periods.last = current;
  return periods.count;
}

interface Teller {
  /** Whether what the current handler stores becomes hot. */
  isHot: boolean;
  /** By key: the output that stored a rumour which the site has never told. */
  readonly untold: { [key: string]: Ref };
  /** When it could have told one of these, but told nothing. A site that is busy with other rumours is not to blame. */
  silent: Periods;
}

interface Telling {
  readonly options: RumourOptions;
  readonly isAlone: boolean;
  readonly sites: { [site: NodeId]: Teller };
  exercised: boolean;
}

/** In cycles. A site's own timer may be slow, which `rumour-cycles` charges for. */
const silentMaxIn = ({ cycles }: RumourOptions): number => (cycles === 'timer' ? 20 : 6);

/** With timers, the rules measure time, and the site may have run fewer cycles than that time allows. */
const unitIn = ({ cycles }: RumourOptions): string => (cycles === 'timer' ? 'periods' : 'cycles');

const tellerOf = ({ sites }: Telling, { node }: { readonly node: NodeId }): Teller =>
  sites[node] ?? entry(sites, node, { isHot: false, untold: table(), silent: none() });

const neverSpread = violationKind(
  ({ node, key, options }: KeyAt & { options: RumourOptions }) =>
    `${node} has never spread the new rumour ${showName(key)}, ` +
    `and has spread nothing for ${silentMaxIn(options)} ${unitIn(options)}.`,
);

/** The site has a chance to tell its rumours. */
function offer(state: Telling, fact: Pick<Facts['request'], 'node' | 'at' | 'ref'>): Telling | Violation {
  const site = tellerOf(state, fact);
  const [key] = Object.keys(site.untold);
  const silentMax = silentMaxIn(state.options);
  if (key === undefined || state.isAlone || countIn(site.silent, state.options, fact.at) <= silentMax) return state;
  return new Overdue(
    {
      nodes: [fact.node],
      must: `spread ${showName(key)}`,
      absent: spreading,
      since: site.untold[key] ?? fact.ref,
    },
    neverSpread({ node: fact.node, key, options: state.options }),
  );
}

const pushesOnTimer = ({ exchange, cycles }: RumourOptions): boolean => exchange !== 'pull' && cycles === 'timer';

export const hotRumoursAreTold = property<Telling>({
  ...common,
  id: 'hot-rumours-are-told',
  rule: 'A site stores every rumour that is news, and eventually tells it, like its own updates, to another site.',
  source: 'Demers et al. 1987, §1.4: an infected site chooses another at random, and sends it the update',
  cause: [causeOf(newsIgnored, entryNotKept), goesCold],
  goal: 'a site tells a rumour that it has heard from another',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    options: sharedOptions(context),
    isAlone: context.nodes.length === 1,
    sites: table(),
    exercised: false,
  }),
  on: {
    request(state, fact) {
      tellerOf(state, fact).isHot = fact.request.type === 'update';
      const pushes = isCycle(fact) ? state.options.exchange !== 'pull' : pushesOnTimer(state.options);
      return pushes ? offer(state, fact) : state;
    },
    deliver(state, fact) {
      const { message } = fact;
      tellerOf(state, fact).isHot = message.type === 'rumours';
      return (message.type === 'rumours' && message.pull) || pushesOnTimer(state.options) ? offer(state, fact) : state;
    },
    output(state, fact) {
      if (fact.value.type !== 'stored') return state;
      const site = tellerOf(state, fact);
      if (site.isHot) site.untold[fact.value.key] ??= fact.ref;
      else {
        delete site.untold[fact.value.key];
        site.silent = none();
      }
      return state;
    },
    send(state, fact) {
      const site = tellerOf(state, fact);
      for (const { key, stamp } of rumoursOf(fact.message)) {
        delete site.untold[key];
        site.silent = none();
        state.exercised ||= stamp.site !== fact.node;
      }
      return state;
    },
    crash(state, { node }) {
      delete state.sites[node];
      return state;
    },
  },
});

interface Interest {
  readonly options: RumourOptions;
  /** By site and rumour: its periods in a row with unnecessary contacts or, if blind, with any contacts. */
  readonly sites: { [site: NodeId]: { [name: string]: Periods & { readonly ref: Ref } } };
  exercised: boolean;
}

const contactsOf = ({ sites }: Interest, node: NodeId) => sites[node] ?? entry(sites, node, {});

function noteContact(state: Interest, name: string, { node, at, ref }: Facts['send' | 'deliver']): void {
  const count = countIn(entry(contactsOf(state, node), name, { count: 0, last: -1, ref }), state.options, at);
  state.exercised ||= count >= limits(state.options)[1];
}

const neverStops = violationKind(({ node, key, count, options }: KeyAt & { count: number; options: RumourOptions }) => {
  const { feedback, k } = options.lose;
  const cycles = `${count} ${unitIn(options)} with ${feedback ? 'only unnecessary contacts' : 'contacts'}`;
  return `${node} still spreads ${showName(key)} after ${cycles}, although k is ${k}.`;
});

/** A coin can keep a rumour hot for any number of cycles, so only the statistical tests judge it, unless k is 1. */
export const interestIsLost = property<Interest>({
  ...common,
  id: 'interest-is-lost',
  rule: 'A site eventually stops spreading a rumour whose contacts are all unnecessary or, if blind, any rumour.',
  source: 'Demers et al. 1987, §1.4: counter',
  cause: [staysHot],
  goal: 'a site has k unnecessary contacts in a row or, if blind, k contacts',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ options: sharedOptions(context), sites: table(), exercised: false }),
  on: {
    deliver(state, fact) {
      const { message } = fact;
      for (const answer of message.type === 'feedback' && state.options.lose.feedback ? message.entries : []) {
        if (answer.needed) delete contactsOf(state, fact.node)[nameOf(answer)];
        else noteContact(state, nameOf(answer), fact);
      }
      return state;
    },
    send(state, fact) {
      const { feedback } = state.options.lose;
      // Even a site that tosses a coin instead of counting takes longer only once in 10⁸ times.
      const most = 20 * limits(state.options)[1] - 8;
      for (const rumour of rumoursOf(fact.message)) {
        if (!feedback) noteContact(state, nameOf(rumour), fact);
        const contacts = contactsOf(state, fact.node)[nameOf(rumour)];
        if (contacts === undefined || contacts.count <= most) continue;
        return new Overdue(
          {
            nodes: [fact.node],
            must: `stop spreading ${showName(rumour.key)}`,
            // The key should have left `hot`.
            absent: { kind: 'status' },
            subject: { ...partOf(fact, rumour), in: fact.ref },
            since: contacts.ref,
          },
          neverStops({ node: fact.node, key: rumour.key, count: contacts.count, options: state.options }),
        );
      }
      return state;
    },
    crash(state, { node }) {
      delete state.sites[node];
      return state;
    },
  },
});

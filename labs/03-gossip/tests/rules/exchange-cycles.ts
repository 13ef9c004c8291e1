/** How often sites start an exchange, and with whom: in part B, and behind the rumours of part C. */
import {
  causeOf,
  eventOf,
  type Micros,
  type NodeId,
  Overdue,
  type Ref,
  type Rule,
  sharedOptions,
  toMillis,
  typed,
  Violation,
  violationKind,
} from '#course';
import { cyclesTooShort, exchangesStop } from '../causes/exchanges.ts';
import type { CycleTypes } from '../protocol.ts';
import { ruleOf, table } from './entries.ts';

interface Beginnings {
  /** The number of cycles from one exchange to the next. */
  readonly every: number;
  /** The length of a cycle in ms if sites have timers, or null if the world starts the cycles. */
  readonly period: number | null;
  readonly sites: { readonly [site: NodeId]: Beginning };
  exercised: boolean;
}

interface Beginning {
  cycles: number;
  begun: number;
  /** When it last started an exchange, in cycles. `ref` is that send. */
  last: number;
  ref: Ref;
  /** Sends in this event do not start an exchange: they answer a message or announce an update. */
  event: number;
  readonly partners: { [site: NodeId]: true };
}

/** After this many exchanges, a site that chooses at random has contacted each of three others. */
const many = 50;

type Schedule = Pick<Beginnings, 'every' | 'period'>;

/** How many cycles have elapsed. */
const cyclesAt = ({ period }: Beginnings, { cycles }: Beginning, at: Micros): number =>
  period === null ? cycles : toMillis(at) / period;

/** With timers, the rules measure time, and the site may have run fewer cycles than that time allows. */
const unitOf = ({ period }: Schedule): string => (period === null ? 'cycle' : 'period');

const often = (every: number) => (every === 1 ? 'in every cycle' : `every ${every} cycles`);

export const exchangeOverdue = violationKind(
  (it: Schedule & { node: NodeId; idle: number }) =>
    `${it.node} has not started an exchange for ${Math.floor(it.idle)} ${unitOf(it)}s; ` +
    `it should start one ${often(it.every)}.`,
);
const partnerLeftOut = violationKind(
  ({ node, begun, left }: { node: NodeId; begun: number; left: NodeId }) =>
    `${node} has started ${begun} exchanges, but none with ${left}.`,
);

/** Also for the statistical tests of the choice of partner. */
export const wrongPartnerRange = 'Check the range of the random index into `this.peers`.';

const startOfExchange = { kind: 'send', types: ['checksum', 'contents'] } as const;

/**
 * For worlds without crashes. Any unprompted message starts an exchange, unless it is a rumour or an answer to one.
 * `demand`: that the exchanges do not stop, that none is late, or also that none is extra and no partner is left out.
 */
const beginnings = (rule: Rule, demand: 'continuing' | 'timely' | 'exact') =>
  typed<CycleTypes>().property<Beginnings>({
    ...ruleOf(rule),
    kind: 'always',
    goal: 'a site starts two exchanges',
    exercised: ({ exercised }) => exercised,
    initial({ nodes, options }) {
      const { antiEntropy, cycles, period } = sharedOptions({ nodes, options });
      const site = (): Beginning => ({ cycles: 0, begun: 0, last: 0, ref: 0, event: -1, partners: table() });
      return {
        every: antiEntropy ?? 1,
        period: cycles === 'timer' ? period : null,
        sites: Object.fromEntries(nodes.map((node) => [node, site()])),
        exercised: false,
      };
    },
    on: {
      request(state, { node, request, at, ref }) {
        const site = state.sites[node] as Beginning; // nodes of the plan
        const idle = cyclesAt(state, site, at) - site.last;
        // A timer may be reset a little early or late.
        const most = demand === 'continuing' ? 20 * state.every : 1.25 * state.every + 0.75;
        if (idle > most && Object.keys(state.sites).length > 1) {
          const { every, period } = state;
          const since = site.begun === 0 ? 'start' : site.ref;
          return new Overdue(
            { nodes: [node], must: 'start an exchange', absent: startOfExchange, since },
            exchangeOverdue({ node, idle, every, period }),
          );
        }
        if (request.type === 'cycle') site.cycles++;
        else site.event = eventOf(ref);
        return state;
      },
      deliver(state, { node, ref }) {
        (state.sites[node] as Beginning).event = eventOf(ref);
        return state;
      },
      send(state, { node, to, message, at, ref }) {
        const site = state.sites[node] as Beginning;
        const { type } = message;
        if (site.event === eventOf(ref) || type === 'rumours' || type === 'feedback') return state;
        const now = cyclesAt(state, site, at);
        const before = site.ref;
        site.event = eventOf(ref);
        site.begun++;
        site.last = now;
        site.ref = ref;
        site.partners[to] = true;
        state.exercised ||= site.begun > 1;
        if (demand !== 'exact') return state;
        const { begun } = site;
        if (begun > 2 + (1.2 * now) / state.every) {
          const elapsed = now <= 1 ? `one ${unitOf(state)}` : `${Math.ceil(now)} ${unitOf(state)}s`;
          return new Violation(
            { facts: [before, ref] },
            `${node} has started ${begun} exchanges within ${elapsed}; it should start one ${often(state.every)}.`,
          );
        }
        const left = Object.keys(state.sites).find((it) => it !== node && site.partners[it] !== true);
        if (begun < many || left === undefined) return state;
        return new Violation(
          { facts: [before, ref], absent: { ...startOfExchange, to: [left] }, due: [0, ref] },
          partnerLeftOut({ node, begun, left }),
        );
      },
    },
  });

/** The argument is the liveness rule that depends on the exchanges. */
export const exchangesContinue = (rule: Rule) => beginnings(rule, 'continuing');

export const regularExchanges = beginnings(
  {
    id: 'regular-exchanges',
    class: 'cost',
    rule:
      'A site starts one exchange in each cycle (in part C, every `antiEntropy` cycles), and keeps returning to ' +
      'every other site.',
    source: 'Demers et al. 1987, §1.3: every site regularly chooses another site at random',
    cause: [causeOf(partnerLeftOut, wrongPartnerRange), causeOf(exchangeOverdue, exchangesStop), cyclesTooShort],
    lecture: 'anti-entropy',
  },
  'exact',
);

/** The same rule, for worlds that lose or delay messages, where a retransmission would look like an extra exchange. */
export const timelyExchanges = beginnings(regularExchanges, 'timely');

/** Part C: the state that the per-cycle rules track for each site, each rumour that it knows, and the current cycle. */

import { type Facts, type NodeId, type PropertyContext, type Ref, sharedOptions } from '#course';
import type { Entry, RumourMessage, RumourOptions, Stamp } from '../../messages.ts';
import type { RumourTypes } from '../protocol.ts';
import { isSame, table } from './entries.ts';

/** When something happened at a site: in which of its cycles, and at what time in µs. */
export interface Moment {
  readonly cycle: number;
  readonly at: number;
}

/** The entry that a site has for a key, and the moment at which it stored it. */
export interface Known extends Moment {
  readonly key: string;
  readonly stamp: Stamp;
  readonly ref: Ref;
  /** It may or may not be hot, because it may have come by anti-entropy, or the site has crashed. */
  isOpen: boolean;
  /** Unnecessary contacts in a row, in the order in which answers arrived. In the blind forms, all contacts. */
  unnecessary: number;
  /** It was hot when the current cycle started. */
  owed: boolean;
  /** The sites that it was sent to in this cycle. */
  told: NodeId[];
  /** This cycle's requests for rumours whose senders it has not been sent to since. */
  pulls: { readonly asker: NodeId; readonly ref: Ref }[];
  /** The last answer or, until there is one, the event that stored it. */
  heard: Ref;
  /** Whether any contact in the current cycle was useful, or null if the site knows of no contact. */
  useful: boolean | null;
  /** Cycles in a row with contacts, none of them useful. */
  uselessCycles: number;
  /** Interest was lost before the current cycle. */
  lost: boolean;
  /** Interest may have been lost, so nothing is owed any more. */
  cooling: boolean;
}

export interface SiteState {
  cycle: number;
  /** The request that started that cycle. */
  began: Ref;
  /** The last cycle in which anti-entropy brought entries. */
  exchanged?: number;
  /** When it last started after a crash. */
  restarted?: Moment;
  /** The keys that its current handler may store. */
  handling: readonly string[];
  /** The keys that it may have stored without an output, because of a crash. */
  readonly unsure: { [key: string]: true };
  /** This cycle's partner. */
  partner: NodeId | null;
  /** The keys that its status lists as hot, or null before its first status. */
  hot: readonly string[] | null;
  /** Where that status was reported. */
  reported: Ref;
  readonly known: { [key: string]: Known };
  /** Rumours that arrived in this cycle, by sender and name. */
  arrived: { [what: string]: Arrived };
}

interface Arrived {
  readonly from: NodeId;
  readonly key: string;
  readonly ref: Ref;
  /** null: either answer is acceptable. */
  readonly needed: boolean | null;
  /** How often it has arrived, and been answered. */
  readonly times: number;
  answers: number;
}

export interface Rounds {
  /** The same at all sites. */
  readonly options: RumourOptions;
  readonly sites: { [node: NodeId]: SiteState };
  exercised: boolean;
  /** A rumour has reached a site that already had it before the cycle. */
  wasKnown: boolean;
}

export const nameOf = ({ key, stamp }: Pick<Entry, 'key' | 'stamp'>): string => `${key} ${stamp.time} ${stamp.site}`;
// Nodes of the plan.
export const siteOf = ({ sites }: Rounds, { node }: { readonly node: NodeId }) => sites[node] as SiteState;
export const isCycle = ({ request }: Facts<RumourTypes>['request']): boolean => request.type === 'cycle';
export const rumoursOf = (message: RumourMessage): readonly Entry[] =>
  message.type === 'rumours' ? message.entries : [];

/** What is absent if a site fails to tell a rumour. A pattern cannot say that it may be any one of the entries. */
export const spreading = { kind: 'send', pattern: { type: 'rumours' } } as const;

/**
 * The number of unnecessary contacts in a row after which a site may lose interest, and the number after which it must.
 * With a coin, it can happen at the first contact or at any later one.
 */
export const limits = ({ lose: { by, k } }: RumourOptions): readonly [may: number, must: number] =>
  by === 'counter' ? [k, k] : [1, k === 1 ? 1 : Number.POSITIVE_INFINITY];

/** What all per-cycle rules have in common. */
export const rounds = {
  source: 'Demers et al. 1987, §1.4',
  lecture: 'rumour-mongering',
  class: 'convention',
  kind: 'always',
  exercised: ({ exercised }: Rounds): boolean => exercised,
  initial: ({ nodes, options }: Pick<PropertyContext<RumourTypes>, 'nodes' | 'options'>): Rounds => ({
    options: sharedOptions({ nodes, options }),
    sites: Object.fromEntries(
      nodes.map((node) => [
        node,
        {
          cycle: 0,
          began: 0,
          handling: [],
          unsure: table(),
          partner: null,
          hot: null,
          reported: 0,
          known: table(),
          arrived: {},
        },
      ]),
    ),
    exercised: false,
    wasKnown: false,
  }),
} as const;

/** Whether the moment may lie in the site's current cycle. If it has its own timer, only the time can tell. */
export const isRecent = ({ options }: Rounds, site: SiteState, moment: Moment | undefined, at: number): boolean =>
  moment?.cycle === site.cycle && (options.cycles === 'world' || at - moment.at < 2500 * options.period);

/** Undefined if the site has another entry for the key, or none. */
export function knownOf({ known }: SiteState, { key, stamp }: Pick<Entry, 'key' | 'stamp'>): Known | undefined {
  const mine = known[key];
  return mine !== undefined && isSame(mine.stamp, stamp) ? mine : undefined;
}

/** A site that crashes may forget which rumours are hot, and what it had when the cycle started. */
export const restarts = {
  crash(state: Rounds, fact: Facts['crash']): Rounds {
    const site = siteOf(state, fact);
    for (const known of Object.values(site.known)) known.isOpen = true;
    for (const key of site.handling) site.unsure[key] = true;
    site.arrived = {};
    return state;
  },
  boot(state: Rounds, fact: Facts['boot']): Rounds {
    const site = siteOf(state, fact);
    if (fact.boot > 1) site.restarted = { cycle: site.cycle, at: fact.at };
    return state;
  },
};

export function stored(state: Rounds, fact: Facts<RumourTypes>['output']): Rounds {
  const { value: output, at, ref } = fact;
  const site = siteOf(state, fact);
  if (output.type !== 'stored' || knownOf(site, output) !== undefined) return state;
  const { key, stamp } = output;
  const { cycle } = site;
  delete site.unsure[key];
  site.known[key] = {
    key,
    stamp,
    cycle,
    at,
    ref,
    isOpen: site.exchanged === cycle || site.restarted?.cycle === cycle,
    unnecessary: 0,
    owed: false,
    told: [],
    pulls: [],
    heard: ref,
    useful: null,
    uselessCycles: 0,
    lost: false,
    cooling: false,
  };
  return state;
}

export function answered(state: Rounds, fact: Facts<RumourTypes>['deliver']): Rounds {
  const { message } = fact;
  for (const answer of message.type === 'feedback' && state.options.lose.feedback ? message.entries : []) {
    const known = knownOf(siteOf(state, fact), answer);
    if (known === undefined) continue;
    // In push, a second answer in one cycle is a duplicate.
    if (known.useful === null) known.unnecessary = answer.needed ? 0 : known.unnecessary + 1;
    known.useful ||= answer.needed;
    known.heard = fact.ref;
  }
  return state;
}

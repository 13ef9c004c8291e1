/** Part C: the state that the per-cycle rules track for each site, each rumour that it knows, and the current cycle. */
import { type Facts, type NodeId, type PropertyContext, type Ref, sharedOptions } from '#course';
import type { Entry, RumourMessage, RumourOptions } from '../../messages.ts';
import type { RumourTypes } from './protocols.ts';

export interface Known {
  readonly key: string;
  /** The cycle in which this site stored it. */
  readonly cycle: number;
  readonly ref: Ref;
  /** Unnecessary contacts in a row, in the order in which answers arrived. In the blind forms, all contacts. */
  unnecessary: number;
  /** It was hot when the current cycle started. */
  owed: boolean;
  /** The site that it was sent to in this cycle. */
  told: NodeId | null;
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
  /** The last cycle in which anti-entropy brought entries. */
  exchanged?: number;
  /** This cycle's partner. */
  partner: NodeId | null;
  /** The keys that its status lists as hot, or null before its first status. */
  hot: readonly string[] | null;
  /** By key, stamp time and site. */
  readonly known: { [name: string]: Known };
  /** Rumours that arrived in this cycle, by sender and name; `given`: how many answers. */
  arrived: { [what: string]: Arrived };
}

interface Arrived {
  readonly from: NodeId;
  readonly key: string;
  readonly ref: Ref;
  /** null: either answer is acceptable. */
  readonly needed: boolean | null;
  readonly times: number;
  given: number;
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
  kind: 'always',
  exercised: ({ exercised }: Rounds): boolean => exercised,
  initial: ({ nodes, options }: Pick<PropertyContext<RumourTypes>, 'nodes' | 'options'>): Rounds => ({
    options: sharedOptions({ nodes, options }),
    sites: Object.fromEntries(
      nodes.map((node) => [node, { cycle: 0, partner: null, hot: null, known: {}, arrived: {} }]),
    ),
    exercised: false,
    wasKnown: false,
  }),
} as const;

export function stored(state: Rounds, fact: Facts<RumourTypes>['output']): Rounds {
  const output = fact.value;
  if (output.type !== 'stored') return state;
  const { cycle, known } = siteOf(state, fact);
  const { ref } = fact;
  known[nameOf(output)] ??= {
    key: output.key,
    cycle,
    ref,
    unnecessary: 0,
    owed: false,
    told: null,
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
    const known = siteOf(state, fact).known[nameOf(answer)];
    if (known === undefined) continue;
    known.unnecessary = answer.needed ? 0 : known.unnecessary + 1;
    known.useful ||= answer.needed;
    known.heard = fact.ref;
  }
  return state;
}

/**
 * The words of this lab's rules. The schemas have checked every message, request and output before a rule sees it, so
 * the casts in the rules are safe.
 */
import type { Facts, Json, Loose, NodeId, Ref, Rule, Violation } from '#course';
import type { CertificateRequest, Entry, Stamp } from '../messages.ts';
import type { GossipTypes } from './protocols.ts';

/** What a site tells of a key; `value` null: a death certificate. */
export type Told = Pick<Entry, 'key' | 'value' | 'stamp'>;

export const show = (stamp: Stamp): string => `(${stamp.time}, ${stamp.site})`;

/** "x = v3", or of a death certificate "no x". */
export const named = ({ key, value }: Pick<Entry, 'key' | 'value'>): string =>
  value === null ? `no ${key}` : `${key} = ${value}`;

/** Negative when a comes before b: by time, and ties by the order of `nodes`. */
export const compare = (a: Stamp, b: Stamp, nodes: readonly NodeId[]): number =>
  a.time - b.time || nodes.indexOf(a.site) - nodes.indexOf(b.site);

export const lastWriterWins: Rule = {
  id: 'last-writer-wins',
  rule: '`newer` orders any two stamps, the same way at every site: by time, and equal times by the order of `nodes`.',
  source: 'Demers et al. 1987, §1.1: timestamps are totally ordered',
  cause: 'Ids compared as strings (`n10` < `n2`); or a stamp that is newer than itself.',
  lecture: 'the-database-and-its-stamps',
};

/** What is wrong with the answer of newer(a, b, nodes). */
export function checkNewer(args: readonly Json[], answer: Json): string | undefined {
  const [a, b, nodes] = args as unknown as [Stamp, Stamp, NodeId[]]; // as the law's cases are made
  const right = compare(a, b, nodes) > 0;
  if (answer === right) return undefined;
  if (a.time !== b.time) return `the times differ, so they decide: ${right}.`;
  if (a.site === b.site) return `${show(a)} is not newer than itself: false.`;
  return `the times are equal, so the order of nodes decides, in which ${right ? a.site : b.site} comes last: ${right}.`;
}

/**
 * An empty record for the state of a rule. Sites, keys and ids are any texts, and `{}` already has `constructor` and
 * `__proto__`.
 */
export const table = <V>(): { [name: string]: V } => Object.create(null);

/** Everything that travels in a message, whatever its type. */
export function entriesOf(message: Loose<GossipTypes['message']>): readonly Entry[] {
  if (message.type === 'feedback') return []; // answers name entries, and bring none
  const { entry, entries = [] } = message;
  return entry === undefined ? entries : [entry];
}

/** What the application asks a site to change. A deletion gives nothing as the value. */
export interface Change extends Pick<Entry, 'key' | 'value'> {
  readonly id: string;
  readonly ref: Ref;
}

export function changeOf(request: CertificateRequest, { ref }: { readonly ref: Ref }): Change | undefined {
  if (request.type !== 'update' && request.type !== 'delete') return undefined;
  return { id: request.id, key: request.key, value: request.type === 'update' ? request.value : null, ref };
}

/** What an output says of the local copy; undefined when it says that there is nothing. */
export function toldBy(fact: Facts<GossipTypes>['output']): Told | undefined {
  const output = fact.value;
  if (output.type === 'updated' || output.stamp === null) return undefined;
  return { key: output.key, value: output.value, stamp: output.stamp };
}

interface Owing<Debt> {
  /** What each site has yet to do in the handler under way. */
  readonly owed: { [site: NodeId]: Debt };
}

/**
 * Judges what a site does in the handler of a request: `debtOf` says what it has to do, `unpaid` what is wrong if something
 * is left. The handler is over when the next event of the site begins; a crash cuts it off.
 */
export function handlers<Debt, State extends Owing<Debt>>(
  debtOf: (request: CertificateRequest, fact: Facts<GossipTypes>['request'], state: State) => Debt | undefined,
  unpaid: (
    debt: Debt,
    fact: Facts<GossipTypes>['request'] | Facts<GossipTypes>['deliver'],
    state: State,
  ) => Violation | undefined,
) {
  const end = (
    state: State,
    fact: Facts<GossipTypes>['request'] | Facts<GossipTypes>['deliver'],
  ): State | Violation => {
    const debt = state.owed[fact.node];
    delete state.owed[fact.node];
    return (debt === undefined ? undefined : unpaid(debt, fact, state)) ?? state;
  };
  return {
    deliver: end,
    crash(state: State, { node }: Facts['crash']): State {
      delete state.owed[node];
      return state;
    },
    request(state: State, fact: Facts<GossipTypes>['request']): State | Violation {
      const next = end(state, fact);
      const debt = debtOf(fact.request, fact, state);
      if (debt !== undefined) state.owed[fact.node] = debt;
      return next;
    },
  };
}

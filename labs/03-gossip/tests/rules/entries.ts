/**
 * Helpers shared by this lab's rules. The schemas check every message, request and output before a rule sees it, so the
 * casts in the rules are safe.
 */

import {
  type DetailedViolation,
  type Facts,
  type Loose,
  type NodeId,
  type NodeView,
  type Ref,
  type Rule,
  type Subject,
  showName,
  type Violation,
} from '#course';
import type { CertificateRequest, Entry, Stamp } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';

/** What a site reports about a key. A null `value` is a death certificate. */
export type Told = Pick<Entry, 'key' | 'value' | 'stamp'>;

/** A site, and an entry or a key that it has got wrong. Most kinds of violation have these details. */
export interface EntryAt extends Told {
  readonly node: NodeId;
}
export type KeyAt = Pick<EntryAt, 'node' | 'key'>;

export const show = (stamp: Stamp): string => `(${stamp.time}, ${stamp.site})`;

/** "x = v3", or "no x" for a death certificate. */
export const named = ({ key, value }: Pick<Entry, 'key' | 'value'>): string =>
  value === null ? `no ${showName(key)}` : `${showName(key)} = ${showName(value)}`;

/** Like `named`, where "no x" would not read well. */
export const described = (entry: Pick<Entry, 'key' | 'value'>): string =>
  entry.value === null ? `certificate for ${showName(entry.key)}` : named(entry);

/** What a violation says about the entry that it concerns: its details, or the output or message that it is about. */
export function entryOf({ details, absent, subject }: DetailedViolation): Partial<Told> {
  if ('key' in details) return details;
  const effect = Object(absent?.pattern ?? (subject?.kind === 'output' ? subject.value : undefined));
  return effect.entry ?? effect.entries?.[0] ?? effect;
}

/** The key that a violation concerns. A script may wait for a value alone, because only one key ever has it. */
export function keyOf(violation: DetailedViolation, nodes: readonly NodeView<GossipTypes>[]): string | undefined {
  const { key, value } = entryOf(violation);
  if (key !== undefined) return key;
  const changes = nodes.flatMap(({ requests }) =>
    requests.flatMap(({ request }) => changeOf(request, { ref: 0 }) ?? []),
  );
  const arrived = nodes.flatMap(({ received }) => received.flatMap(({ message }) => entriesOf(message)));
  return [...changes, ...arrived].find((it) => it.value === value)?.key;
}

/** "x = v3 with stamp (5, n1)" */
export const stamped = (told: Told): string => `${named(told)} with stamp ${show(told.stamp)}`;

export const isSame = (a: Stamp, b: Stamp): boolean => a.time === b.time && a.site === b.site;

/** Negative when a comes before b: by time, with ties broken by the order of `nodes`. */
export const compare = (a: Stamp, b: Stamp, nodes: readonly NodeId[]): number =>
  a.time - b.time || nodes.indexOf(a.site) - nodes.indexOf(b.site);

/** The rule without its fold, for another property that checks a part of it. */
export const ruleOf = ({ id, class: kind = 'convention', rule, source, cause, lecture }: Rule): Rule => ({
  id,
  rule,
  source,
  cause,
  lecture,
  class: kind,
});

/**
 * An empty record for a rule's state. Sites, keys and ids can be any string, and `{}` already has `constructor` and
 * `__proto__`.
 */
export const table = <V>(): { [name: string]: V } => Object.create(null);

/** Everything that travels in a message, whatever its type. */
export function entriesOf(message: Loose<GossipTypes['message']>): readonly Entry[] {
  if (message.type === 'feedback') return []; // feedback names entries but carries none
  const { entry, entries = [] } = message;
  return entry === undefined ? entries : [entry];
}

/** The site outputs or sends an entry. */
export type Telling = Facts<GossipTypes>['output' | 'send'];

/** The subject of a violation: one of the entries in this output or message, or a field of it. */
export function partOf(fact: Telling, told: Told, ...field: readonly string[]): Subject {
  if (!('message' in fact)) return { kind: 'output', path: field };
  const { message } = fact;
  const entry = message.type === 'mail' ? ['entry'] : ['entries', entriesOf(message).indexOf(told)];
  return { kind: 'send', path: [...entry, ...field] };
}

/** A change that the application requests. The value of a deletion is null. */
export interface Change extends Pick<Entry, 'key' | 'value'> {
  readonly id: string;
  readonly ref: Ref;
}

export function changeOf(request: CertificateRequest, { ref }: { readonly ref: Ref }): Change | undefined {
  if (request.type !== 'update' && request.type !== 'delete') return undefined;
  return { id: request.id, key: request.key, value: request.type === 'update' ? request.value : null, ref };
}

/** What an output says about the local copy, or undefined if it reports no entry. */
export function toldBy(fact: Facts<GossipTypes>['output']): Told | undefined {
  const output = fact.value;
  if (output.type === 'updated' || output.stamp === null) return undefined;
  return { key: output.key, value: output.value, stamp: output.stamp };
}

interface Owing<Debt> {
  /** What each site has yet to do in the current handler. */
  readonly owed: { [site: NodeId]: Debt };
}

/**
 * Checks what a site does in the handler of a request. `debtOf` returns what the site must do, and `unpaid` returns the
 * violation if something is left undone. A handler has ended when the site's next event starts. A crash cancels the
 * debt.
 */
export function inRequestHandlers<Debt, State extends Owing<Debt>>(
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

/** Worlds in which the test plays some of the sites (`../scripted.ts`). */
import { type AnyProperty, type Json, type NodeId, type NodePlan, unscored } from '#course';
import type { Entry, MailMessage, RumourMessage } from '../../messages.ts';
import { isScripted } from '../protocol.ts';
import type { Requests } from './requests.ts';

export const mixedSites = (ids: readonly NodeId[], options: Json = {}): NodePlan[] =>
  ids.map((id) => ({ id, role: isScripted(id) ? 'scripted' : 'site', options }));

export const scriptedSend = (
  at: number,
  node: NodeId,
  to: NodeId,
  message: MailMessage | RumourMessage,
): Requests[number] => ({
  at,
  node,
  request: { type: 'send', to, message },
});

/** The site will tell these entries to any site that asks for rumours. */
export const hasHot = (at: number, node: NodeId, entries: Entry[]): Requests[number] => ({
  at,
  node,
  request: { type: 'hot', entries },
});

/** The same rule, which sees nothing of what happens at scripted sites. */
export const ofOwnSites = (rule: AnyProperty): AnyProperty => ({ ...rule, watches: (node) => !isScripted(node) });

/** A correct design may ignore much of what scripted sites send, so most of their tests look only for violations. */
export const unscoredOfOwnSites = (...rules: readonly AnyProperty[]): AnyProperty[] =>
  rules.map((rule) => unscored(ofOwnSites(rule)));

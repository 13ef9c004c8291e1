/** `filters.…` of `#course`: what a world's network does to the messages that match. Times are in ms. */
import type { Distribution, MessageFilter } from '../../engine/simulator/plan.ts';

type Match = Omit<MessageFilter, 'then'>;

export const drop = (match: Match): MessageFilter => ({ ...match, then: { kind: 'drop' } });

/** They take this long, instead of the network's usual delay. */
export const delay = (match: Match, ms: Distribution): MessageFilter => ({
  ...match,
  then: { kind: 'deliver', delay: ms },
});

/** They take this much longer than usual, so that others overtake them. */
export const reorder = (match: Match, by: Distribution): MessageFilter => ({ ...match, then: { kind: 'reorder', by } });

/** Each copy arrives `spread` after the original. */
export const duplicate = (match: Match, spread: Distribution, copies = 1): MessageFilter => ({
  ...match,
  then: { kind: 'duplicate', copies, spread },
});

/** They are held back until this time. */
export const holdUntil = (match: Match, until: number): MessageFilter => ({ ...match, then: { kind: 'hold', until } });

import { type NodeId, todo } from '#contract';
import type { Configuration } from './messages.ts';

/** Whether these servers can elect a leader or commit an entry. The list may name any server. */
export function isQuorum(_configuration: Configuration, _servers: readonly NodeId[]): boolean {
  // D1: what if `next` is not null?
  return todo('A1: which of these servers count, and how many of them are needed?');
}

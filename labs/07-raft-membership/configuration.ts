import { type NodeId, todo } from '#contract';
import type { Configuration } from './messages.ts';

/** Whether these servers can elect a leader or commit an entry. The list may name any server. */
export function isQuorum(configuration: Configuration, _servers: readonly NodeId[]): boolean {
  if (configuration.next !== null) todo('D1: which majorities do you need now? Who else is a voter, in server.ts too?');
  return todo('A1: carry over your lab 06 if you have not yet. Which servers count, and how many are needed?');
}

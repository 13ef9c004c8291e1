/** Why a follower does not answer its leader as it should. */

import type { AtIndex } from '../rules/entries.ts';
import { type Handler, isReply, isRequest, logOf, type Run } from './run.ts';

export function missingReply({ first, handlers }: Run): string | undefined {
  if (first === undefined || !isRequest(first.message)) return undefined;
  const { node, n, from } = first;
  const isAnswer = ({ to, message }: Handler['sends'][number]) => to === from && isReply(message);
  if (handlers.some((it) => it.node === node && it.n >= n && it.sends.some(isAnswer))) return undefined;
  return `${node} sends ${from} no reply in #${n} or later. Even a request that changes nothing needs one.`;
}

/** Whether the refused request starts right after the follower's snapshot. */
export const startsAtSnapshot = (run: Run, { node, index }: AtIndex): boolean =>
  index > 0 && index === logOf(run, node).snapshotIndex;

export const someRequestSetsNoTimer = ({ handlers }: Run): boolean =>
  handlers.some(({ message, timersSet }) => isRequest(message) && timersSet.length === 0);

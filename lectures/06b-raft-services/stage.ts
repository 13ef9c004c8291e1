/** The words on the stage for this chapter's challenge. Its servers never crash, so they keep everything in memory. */
import { asTerm, asTiles, type StageDescription, sealed } from '#course';
import type { Output, Request } from './flawed/late-confirmation.ts';

type Fields = { type: string; log: string[]; length: number; round: number };

function wordsOf({ type, log, length, round }: Fields): string | undefined {
  if (type === 'requestVote') return 'Vote for me?';
  if (type === 'vote') return 'Vote granted';
  // Every log starts with one entry.
  if (type === 'append') return log.length > 1 ? `Append “${log.at(-1)}”` : `Heartbeat ${round}`;
  if (type === 'accepted') return length > 1 ? 'Appended' : `Got heartbeat ${round}`;
  return type === 'rejected' ? 'Rejected' : undefined;
}

export const stage: StageDescription = {
  role({ status: { role } }) {
    if (role === 'follower') return role;
    return { word: role, authority: role === 'leader' ? 'holds' : 'bids' };
  },
  fields({ status: { term, log, commit, readers } }) {
    const tiles = log.split(' ').map((text: string, i: number) => ({ text, isCommitted: i < commit }));
    return [
      { label: 'term', memory: asTerm(term) },
      { label: 'log', memory: asTiles(tiles) },
      { label: 'reads waiting', memory: readers || 'none' },
    ];
  },
  message: (message) => sealed(wordsOf(message), message.term),
  request(request: Request) {
    if (request.type === 'timeout') return 'Time out';
    return request.type === 'write' ? `Write “${request.value}”` : `Read for ${request.client}`;
  },
  output(output: Output) {
    if (output.type === 'value') return `${output.client} read “${output.value}”`;
    return output.type === 'written' ? 'write done' : 'not the leader';
  },
};

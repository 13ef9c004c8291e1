/** The likely causes of a shard that is in the wrong place, or whose data stays behind. */

import { linkWords, ongoing, sendsBetween, unfinishedMove, unservedShard, wrongFirstOwner } from './progress.ts';
import { departuresOf, isRestart, movesOf, ownersOf, type Run } from './run.ts';

export function wrongArrival(run: Run, { shard }: { shard: string }): string | undefined {
  const arrival = run.second;
  if (arrival === undefined) return undefined;
  const { node, n } = arrival;
  if (isRestart(arrival))
    return `${node} did not list shard ${shard} just before its failover, but did after it (#${n}).`;
  if (arrival.before === null) return wrongFirstOwner(run, shard);
  const moves = movesOf(run, shard);
  const refused = moves.findLast(({ request }) => request.type === 'move' && request.to === node);
  if (refused?.answer?.type === 'refused')
    return `${refused.id} was answered "refused" in #${refused.answered?.n}, and yet the shard went to ${node}.`;
  // Follows the chain of messages backwards, to one that a later move has overtaken.
  for (let got = arrival, sent = run.senderOf(got); sent !== undefined; got = sent, sent = run.senderOf(got)) {
    const from = sent.n;
    const to = got.n;
    const newer = moves.findLast(({ asked }) => asked.n > from && asked.n < to);
    if (newer === undefined) continue;
    const old = `a message that ${sent.node} had sent in #${from}, before ${newer.id} was requested`;
    return `In #${to}, ${got.node} acted on ${old}.${got === arrival ? '' : ` That led to #${n}.`}`;
  }
  return undefined;
}

export const missingArrival = (run: Run, { shard }: { shard: string }): string | undefined =>
  unservedShard(run, shard) ?? unfinishedMove(run, shard);

/** For the runs of `dataFreed`, in which shard a goes from g2 to g3. */
export function keptCopy(run: Run): string | undefined {
  const left = departuresOf(run, 'a').findLast(({ node }) => node === 'g2');
  if (left === undefined || ownersOf(run, 'a').includes('g2')) return undefined;
  const reply = run.handlers.findLast(({ n, node, from }) => n > left.n && node === 'g2' && from === 'g3');
  const sent = sendsBetween(run, 'g2', 'g3').filter(({ n }) => n >= left.n);
  const gone = `g2 gave up shard a in #${left.n}`;
  if (sent.length === 0) return undefined;
  if (ongoing(run, sent) !== undefined) return linkWords(run, 'g2', 'g3', left.n);
  if (reply !== undefined) return `${gone}, and heard from g3 in #${reply.n}, but has kept the value all the same.`;
  return `${gone}, and has not heard from g3 since. ${linkWords(run, 'g2', 'g3', left.n)}`;
}

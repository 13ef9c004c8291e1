/** What the findings about the elections of sentinels and of cluster nodes share. */
import { msBetween, type NodeId, received, sent } from '#course';
import { type Finding, lastOfEach, lastThird, notRestored, type Run } from './run.ts';

export function secondVote(run: Run, { node, epoch }: { node: NodeId; epoch: number }): Finding {
  const votes = sent(run.handlersOf(node), 'vote', 'askVote').filter(({ message }) => message.epoch === epoch);
  const second = votes.at(-1);
  if (!second) return undefined;
  const candidateOf = ({ message, to }: typeof second) => (message.type === 'vote' ? to : node);
  const others = votes.filter((it) => candidateOf(it) !== candidateOf(second));
  // If it gave the first vote again in its last boot, no restart is to blame.
  const first = others.find(({ by }) => by.boot === second.by.boot) ?? others[0];
  if (!first) return undefined;
  if (first.by.boot !== second.by.boot) {
    // A refusal in that epoch suggests that it did remember.
    const hasRefused = received(run.bootUpTo(second.by), 'askVote', 'askFailover').some(
      (it) => it.message.epoch === epoch && it.from !== candidateOf(first) && !votes.some(({ by }) => by === it),
    );
    return hasRefused ? undefined : notRestored(run, first.by, 'its vote');
  }
  return first.message.type !== second.message.type
    ? `An askVote is also the sender's vote for itself, so ${node} cannot both stand and vote in one epoch.`
    : `${node} did not restart between #${first.by.n} and #${second.by.n}, so look at how it compares the epoch of a ` +
        'request with that of its last vote.';
}

/** For a candidate that acts without enough votes. `first` is the handler in which it stood. */
export function miscounted(run: Run, { epoch }: { epoch: number }): Finding {
  const { first, second } = run;
  if (!first || !second) return undefined;
  const votes = received(run.bootUpTo(second), 'vote');
  const forElection = votes.filter(({ n, message }) => message.epoch === epoch && n > first.n);
  const voters = lastOfEach(forElection).map(({ from }) => from);
  const stray = votes.findLast(({ from }) => !voters.includes(from));
  const repeated = forElection.find((it) => forElection.some(({ n, from }) => from === it.from && n < it.n));
  const check = 'Check how many votes it needs, and that it counts only those of this election, each voter once.';
  if (stray) {
    const flaw = stray.message.epoch === epoch ? 'arrived before it stood' : `was for epoch ${stray.message.epoch}`;
    return `${second.node} also had a vote from ${stray.from}, in #${stray.n}, but that one ${flaw}. ${check}`;
  }
  if (repeated) return `The vote from ${repeated.from} arrived again in #${repeated.n}. ${check}`;
  return `No other vote had reached ${second.node} in this boot. Check how many votes it needs, and how it counts.`;
}

/** The last election of these candidates that has had time for its votes. `split` is set if a rival stood with it. */
export function lastElection(run: Run, candidates: readonly NodeId[]) {
  const end = run.handlers.at(-1);
  const period = run.viewOf(candidates[0])?.options.period ?? 0;
  const requests = sent(run.handlers, 'askVote', 'askFailover');
  const last = sent(lastThird(run), 'askVote', 'askFailover').findLast(
    ({ by }) => candidates.includes(by.node) && end && msBetween(by, end) > period,
  );
  if (!last) return undefined;
  const { node } = last.by;
  const { epoch } = last.message;
  // A candidate may repeat its request, but it stood with the first one.
  const inEpoch = requests.filter(({ message }) => message.epoch === epoch).map(({ by }) => by);
  const start = inEpoch.find((it) => it.node === node) ?? last.by;
  const rival = inEpoch.find((it) => it.node !== node);
  const gap = rival ? Math.abs(msBetween(start, rival)) : Infinity;
  const split =
    rival && gap <= period / 10
      ? `${node} (#${start.n}) and ${rival.node} (#${rival.n}) both stood in epoch ${epoch}, ${gap} ms apart. ` +
        'If that keeps happening, check that something breaks the tie before every attempt, such as a random wait.'
      : undefined;
  const votes = received(run.handlersOf(node), 'vote').filter(({ message }) => message.epoch === epoch);
  return { node, n: start.n, epoch, voters: lastOfEach(votes).map(({ from }) => from), split };
}

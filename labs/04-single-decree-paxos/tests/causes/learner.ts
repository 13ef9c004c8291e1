/** Part C: what a failing run shows about learners, and about the proposers that they ask. */
import { occasionOf, received, sentIn, showName } from '#course';
import { isLearner, isProposer } from '../protocol.ts';
import { awaitedProposer } from './progress.ts';
import {
  duplicateIn,
  lateTimer,
  lengthOf,
  majorityAt,
  majorityIn,
  optionsIn,
  type Run,
  recipients,
  senders,
  shareOf,
  sinceRestart,
  timerBehind,
} from './run.ts';

/** What an agent had heard when it took a value to be chosen. */
export function hastyConclusion(run: Run): string | undefined {
  const { second } = run;
  const [output] = second?.outputs ?? [];
  const value = output?.type === 'learned' ? output.value : sentIn(second, 'learned')?.value;
  if (second === undefined || value === undefined) return undefined;
  const { node } = second;
  const own = run.lastBoot(node);
  const told = received(own, 'learned').at(-1);
  if (told?.message.value === value) return `${node} has this value from ${told.from}, in #${told.n}.`;
  const heard = received(own, 'accepted').filter(({ message }) => message.value === value);
  const last = heard.at(-1);
  if (last === undefined) {
    const none = `${node} has received no \`accepted\` for ${showName(value)}${sinceRestart(own)}.`;
    const report = received(own, 'promise').findLast(({ message }) => message.accepted?.value === value);
    if (report !== undefined)
      return (
        `${none} The promise in #${report.n} reports that value, but a value is chosen only if a majority accepts ` +
        'it with one number.'
      );
    const proposed = own.findLast(({ request }) => request?.type === 'propose' && request.value === value);
    return proposed === undefined ? none : `${none} It was asked to propose that value in #${proposed.n}.`;
  }
  if (majorityAt(run, heard)) return undefined;
  const same = heard.filter(({ message }) => message.n === last.message.n);
  const duplicate = same.length >= majorityIn(run) ? duplicateIn(same) : undefined;
  if (duplicate !== undefined) return duplicate;
  const count =
    `By #${second.n}, ${node} has received \`accepted\` for number ${last.message.n} from ${shareOf(run, same)}` +
    `${sinceRestart(own)}, which is not a majority.`;
  const other = heard.findLast((it) => !same.includes(it));
  if (other === undefined || senders(heard).length < majorityIn(run)) return count;
  return `${count} The acceptance in #${other.n} is for number ${other.message.n}, and must be counted separately.`;
}

/** A proposer that is asked neither answers nor tries to find out. */
export function ignoredQuery(run: Run): string | undefined {
  const own = run.lastBoot(awaitedProposer(run));
  const queries = received(own, 'query').filter(({ n }) => n >= (run.wait?.since ?? 0));
  const query = queries.find(({ from }) => run.wait?.nodes.includes(from)) ?? queries[0];
  if (query === undefined || query.before?.phase === 'prepare' || query.before?.phase === 'accept') return undefined;
  if (own.some((it) => it.n >= query.n && it.sends.length > 0)) return undefined;
  const silence = `${query.node} receives a query from ${query.from} in #${query.n}, but sends nothing from then on.`;
  if (query.before?.phase !== 'ready') return `${silence} It must answer, or start an attempt to find out.`;
  return `${silence} It is \`ready\`, but a value may have been chosen since its promises arrived.`;
}

export function tooFewQueries(run: Run): string | undefined {
  const node = run.wait?.nodes.find(isLearner);
  const own = run.lastBoot(node);
  const queries = own.filter((it) => sentIn(it, 'query'));
  const last = queries.at(-1);
  if (own.length === 0 || own.some(({ outputs }) => outputs.length > 0)) return undefined;
  if (!run.wait?.timers.some((it) => it.node === node))
    return last === undefined
      ? `${node} has sent no query${sinceRestart(own)}, and ends the run with no timer set.`
      : `${node} asks for the last time in #${last.n}, and ends the run with no timer set.`;
  const { proposers } = optionsIn(run);
  const asked = recipients(queries, 'query');
  const missed = proposers.filter((it) => !asked.includes(it));
  // With fewer queries, a random choice may well miss a proposer.
  if (queries.length < 5 * proposers.length || missed.length === 0) return undefined;
  return (
    `${node} has asked ${queries.length} times${sinceRestart(own)}, but never asked ${missed.join(', ')}. Check ` +
    'how it picks the next proposer.'
  );
}

export function mistimedQuery(run: Run, most: number): string | undefined {
  const { first, second, wait } = run;
  if (first === undefined || second === undefined) return undefined;
  if (wait !== undefined) return lateTimer(run, first, most);
  const asks = `${second.node} asks ${occasionOf(second)}.`;
  const timer = timerBehind(run, second);
  return timer === undefined ? asks : `${asks} It set that timer in #${timer.setIn.n}, for ${lengthOf(run, timer.ms)}.`;
}

/** An agent knows what was chosen, and does not say so. */
export function keptSecret(run: Run): string | undefined {
  const node = run.wait?.nodes[0];
  const own = run.lastBoot(node);
  const knows = majorityAt(run, received(own, 'accepted'));
  if (node === undefined || !isProposer(node) || knows === undefined) return undefined;
  const query = received(own, 'query').findLast(
    ({ n, from }) => !own.some((it) => it.n >= n && recipients([it], 'learned').includes(from)),
  );
  if (query === undefined) return undefined;
  const facts = `${node} finds out what was chosen in #${knows.n}, and the query from ${query.from}`;
  return query.n < knows.n
    ? `${facts} has been waiting since #${query.n}. On finding out, it must tell every learner that is waiting.`
    : `${facts} arrives in #${query.n}. It must remember the chosen value, and answer with it.`;
}

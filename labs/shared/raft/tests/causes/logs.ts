/** What a failing run shows about a vote that was refused or granted, and about the logs behind it. */
import { sentIn } from '#course';
import type { PreVoteReply } from '../../messages.ts';
import { describeEnd, fieldsOf, isUpToDate, type LogEnd } from '../protocol.ts';
import type { Handler, Run } from './run.ts';

/** Where the log ended when the rule was violated. A rule that has not looked at the log, or a script, does not say. */
type OwnLog = { readonly own?: LogEnd };

/** Where a server's log ends at the end of the run. */
function endOfLog(run: Run, { node }: Handler): LogEnd {
  const view = run.viewOf(node);
  const entries = view?.log('log') ?? [];
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = fieldsOf(view?.stored('snapshot'));
  if (view === undefined || entries.length === 0)
    return { lastLogIndex: Number(lastIncludedIndex), lastLogTerm: Number(lastIncludedTerm) };
  return { lastLogIndex: view.first('log') + entries.length - 1, lastLogTerm: Number(fieldsOf(entries.at(-1)).term) };
}

/** Names only the mistakes that would give the wrong answer for these two logs. */
function differentTerms({ from }: Handler, theirs: LogEnd, own: LogEnd): string {
  const isAhead = theirs.lastLogTerm > own.lastLogTerm;
  const lengthsAgree = isAhead ? theirs.lastLogIndex > own.lastLogIndex : theirs.lastLogIndex < own.lastLogIndex;
  const stringsAgree = String(theirs.lastLogTerm) > String(own.lastLogTerm) === isAhead;
  const strings = stringsAgree ? '' : ' If you compare the terms as strings, they are in the opposite order.';
  if (!lengthsAgree) return `The last terms differ, so they must decide, whatever the lengths.${strings}`;
  const both = `The log of ${from} is ${isAhead ? 'ahead' : 'behind'} in both last term and length.`;
  if (isAhead || !stringsAgree) return both + strings;
  return `${both} Check that the answer depends on the logs at all, and that they are compared the right way round.`;
}

/** Which case of the up-to-date rule applies to the request in this handler. */
function comparison(run: Run, asked: Handler, { own }: OwnLog): string | undefined {
  const { node, message } = asked;
  if (message?.type !== 'requestVote' && message?.type !== 'preVote') return undefined;
  if ((own ?? endOfLog(run, asked)).lastLogIndex + message.lastLogIndex === 0)
    return 'Both logs are empty. An empty log has last index 0 and last term 0, and an equal log is good enough.';
  if (own === undefined) return undefined;
  const isCompacted = own.lastLogIndex > 0 && run.viewOf(node)?.log('log').length === 0;
  const hint = isCompacted ? ` The last entry of ${node} is in its snapshot.` : '';
  if (message.lastLogTerm !== own.lastLogTerm) return differentTerms(asked, message, own) + hint;
  if (message.lastLogIndex === own.lastLogIndex) return `The logs end alike, and an equal log is good enough.${hint}`;
  return `The last terms are equal, so the longer log must win. Check how you find and compare last indices.${hint}`;
}

export const staleLogGranted = (run: Run, log: OwnLog): string | undefined =>
  run.second && comparison(run, run.second, log);

/** Why a server that is free to vote may not have done so. */
export function withheldVote(run: Run, log: OwnLog): string | undefined {
  const { first } = run;
  const { n, node, from, message, before, after } = first ?? {};
  if (first === undefined || message?.type !== 'requestVote' || !before || !after) return undefined;
  const reply = sentIn(first, 'voteReply', from);
  const vote = after.votedFor;
  if (vote !== null && vote !== from && vote === before.votedFor && after.term > before.term)
    return `In #${n}, ${node} enters term ${after.term} with its old vote for ${vote}. Clear it in a new term.`;
  if (vote !== null)
    return `After #${n}, ${node} has votedFor: ${vote}, but it ${reply ? 'refuses' : 'does not answer'} ${from}.`;
  const logs = comparison(run, first, log) ?? '';
  if (reply === undefined)
    return (
      `In #${n}, ${node} neither votes nor replies. Check that it gets as far as deciding, even after it has adopted ` +
      `a newer term, and how it compares the logs. ${logs}`
    ).trim();
  const hasOldVote = (it: Handler) => Boolean(it.before?.votedFor) && it.before?.term !== it.after?.term;
  const isCleared = run.handlers.some((it) => hasOldVote(it) && sentIn(it, 'voteReply')?.granted);
  const early = hasOldVote(first) && !isCleared ? ' Also check that it clears its old vote before it decides.' : '';
  // A refusal does not show which of the two conditions was false, so the cause must not single one out.
  return (
    `${node} refuses in #${n}, although it is in the candidate's term and has not voted in it. Check both how it ` +
    `tests votedFor and how it compares the logs. ${logs}${early}`
  ).trim();
}

/** The replies in which a server grants a vote or a pre-vote for a log that ends at `end`. */
function grantsForSameLog(run: Run, node: Handler['node'], end: LogEnd) {
  return run.handlers.flatMap((it) => {
    const { message } = it;
    if (it.node !== node || (message?.type !== 'requestVote' && message?.type !== 'preVote')) return [];
    const reply = sentIn(it, 'voteReply') ?? sentIn(it, 'preVoteReply');
    const isSame = message.lastLogIndex === end.lastLogIndex && message.lastLogTerm === end.lastLogTerm;
    return isSame && reply?.granted ? [reply] : [];
  });
}

export function wrongPreVoteAnswer(run: Run, { reply, own }: { reply: PreVoteReply; own: LogEnd }): string | undefined {
  const { second } = run;
  const { node, message, before } = second ?? {};
  if (second === undefined || message?.type !== 'preVote' || !before) return undefined;
  const logs = comparison(run, second, { own });
  if (reply.granted)
    return message.term <= before.term ? `The pre-vote is not for a newer term than that of ${node}.` : logs;
  // A server that accepts the same log elsewhere in the run probably compares logs correctly.
  const grants = grantsForSameLog(run, second.node, message);
  if (before.votedFor === null) return grants.some(({ type }) => type === 'preVoteReply') ? undefined : logs;
  const voted = `${node} has voted in term ${before.term}, which must not prevent a pre-vote for term ${message.term}.`;
  return logs === undefined || grants.length > 0 ? voted : `${voted} ${logs}`;
}

/** How the log in a candidate's request differs from the one that it has. */
export function misreportedLog(
  run: Run,
  { own, reported }: OwnLog & { readonly reported?: LogEnd },
): string | undefined {
  const { second } = run;
  if (second === undefined || own === undefined || reported === undefined) return undefined;
  const { lastLogIndex: index, lastLogTerm: term } = own;
  if (reported.lastLogIndex === term && reported.lastLogTerm === index)
    return 'lastLogIndex and lastLogTerm are swapped.';
  if (index > 0 && run.viewOf(second.node)?.log('log').length === 0)
    return `The last entry of ${second.node} is in its snapshot, which has that entry's index and term.`;
  if (reported.lastLogIndex !== index) return 'lastLogIndex must be the index of the last entry. Indices start at 1.';
  const isCurrent = [second.before?.term, second.after?.term].includes(reported.lastLogTerm);
  const hint = isCurrent ? ' It must not be taken from currentTerm.' : '';
  return `lastLogTerm must be the term of the last entry, or 0 for an empty log.${hint}`;
}

/** Finds the false report or the wrong vote that elected a leader with a stale log. Logs must not have changed. */
export function staleWinner(run: Run): string | undefined {
  const { handlers, second } = run;
  if (second === undefined) return undefined;
  const { node, after } = second;
  const own = endOfLog(run, second);
  for (const handler of handlers) {
    const { n, from, message } = handler;
    if (from !== node || message?.type !== 'requestVote' || message.term !== after?.term) continue;
    if (!isUpToDate(own, message)) return `The request in #${n} says that the log of ${node} ${describeEnd(message)}.`;
    const theirs = endOfLog(run, handler);
    if (sentIn(handler, 'voteReply')?.granted && !isUpToDate(own, theirs))
      return `${handler.node} votes for ${node} in #${n}, although its own log ${describeEnd(theirs)}.`;
  }
  return undefined;
}

/** What a failing run shows about terms, votes and their count. */
import { type NodeId, occasionOf, sentIn } from '#course';
import { describeState, hardStateOf, isFromLeader, isJudged } from '../protocol.ts';
import type { Handler, Run } from './run.ts';
import { timesOut } from './timers.ts';

export function missedTerm({ second }: Run): string | undefined {
  const { n, node, message, before, after } = second ?? {};
  if (message === undefined || !before || !after) return undefined;
  if (message.term === before.term)
    return (
      `The term in #${n} equals that of ${node}, so a check for newer terms misses it. A message from the leader of ` +
      'your own term also makes you a follower.'
    );
  if (after.term === message.term) return `In #${n}, ${node} adopts the newer term, but does not end up a follower.`;
  if (after.term !== before.term) return `In #${n}, ${node} must take the term of the message exactly as it is.`;
  return (
    `In #${n}, ${node} keeps its term. Check that a ${before.role} compares the term of every ${message.type} with ` +
    'its own, and that nothing returns before it does.'
  );
}

export function wrongTerm({ second }: Run): string | undefined {
  const { node, message, before, after } = second ?? {};
  if (second === undefined || message === undefined || !before || !after || after.term === before.term)
    return undefined;
  if (after.term === message.term && after.term < before.term)
    return `${node} takes the term of an older message ${occasionOf(second)}. Adopt a term only if it is greater.`;
  if (message.type === 'preVoteReply' || message.type === 'timeoutNow') return undefined;
  return `${node} changes its term ${occasionOf(second)}, although that message has term ${message.term}.`;
}

type Ballot = 'voteReply' | 'preVoteReply';

/** Why a message that a candidate received is not a new vote, or pre-vote, for this term. */
function flawOf(
  { n, from, message }: Handler,
  earlier: readonly Handler[],
  type: Ballot,
  term: number,
): string | undefined {
  if (message?.type !== 'voteReply' && message?.type !== 'preVoteReply') return undefined;
  const reply = `the ${message.type} from ${from} in #${n}`;
  if (message.type !== type) return `${reply}, which is not a ${type}`;
  if (!message.granted) return `${reply}, which has granted=false`;
  const answered = message.type === 'voteReply' ? message.term : message.asked;
  if (answered !== term) return `${reply}, which is for term ${answered}`;
  const first = earlier.find((it) => it.from === from && it.n < n && isVote(it, type, term));
  return first && `${reply}, which repeats #${first.n}`;
}

const isVote = ({ message }: Handler, type: Ballot, term: number): boolean =>
  message?.type === type && message.granted && (message.type === 'voteReply' ? message.term : message.asked) === term;

/** What a server may have counted, if it acts in this handler on too few votes or pre-votes for this term. */
function miscount(run: Run, wins: Handler, type: Ballot, term: number): string | undefined {
  const { node, before } = wins;
  const own = run.bootUpTo(wins);
  const isInRound = (it: Handler) => it.before?.term === (type === 'voteReply' ? term : term - 1);
  const last = flawOf(wins, own, type, term);
  // With two servers, a threshold of half is met by any reply, counted or not.
  if (last !== undefined && isInRound(wins) && run.nodes.length > 2)
    return `${node} goes ahead after ${last}. That reply must not count.`;
  // From lab 07 on, the mistake may also be in whose votes count.
  if (before !== null && 'configuration' in before) return undefined;
  const needs = 'It needs more than half of all servers, itself included.';
  const round = own.filter(isInRound);
  const kept = own.findLast((it) => it !== wins && !isInRound(it) && Object(it.message).granted);
  const suspects = [
    ...round.flatMap((it) => flawOf(it, own, type, term) ?? []).slice(-2),
    ...(kept === undefined ? [] : [`the yes from ${kept.from} in #${kept.n}, left over from an earlier round`]),
  ];
  if (suspects.length > 0) return `Check whether ${node} counts ${suspects.join('; or ')}. ${needs}`;
  return `${node} received no other reply that it could have counted, so check its threshold in #${wins.n}. ${needs}`;
}

export const falseWin = (run: Run, { term }: { readonly term: number }): string | undefined =>
  run.second && miscount(run, run.second, 'voteReply', term);

export function falseHeartbeat(run: Run): string | undefined {
  const { second } = run;
  return second && `${second.node} sends the heartbeats ${occasionOf(second)}.${howDeposed(run, second)}`;
}

/** Empty if the server has not led in this boot. */
function howDeposed(run: Run, sender: Handler): string {
  const deposed = run.bootUpTo(sender).findLast(({ before }) => before?.role === 'leader');
  if (deposed === undefined) return '';
  if (!timesOut(deposed)) return ` It stopped being leader in #${deposed.n}, and must stop its heartbeats then.`;
  return (
    ` It was leader until #${deposed.n}, when its own timer \`${deposed.timer}\` made it stand for election. ` +
    'A leader has no election timeout, so cancel or ignore that timer.'
  );
}

/** For the rules that take a heartbeat as a claim to lead: finds one from a server that is not the leader. */
export function strayHeartbeat(run: Run): string | undefined {
  for (const sender of [run.second, run.first]) {
    const { before, after } = sender ?? {};
    // A handler that a crash has cut off reports no status.
    if (sender === undefined || !after || sender.event.cut !== undefined) continue;
    if (before?.role === 'leader' || after.role === 'leader') continue;
    const sent = sender.sends.find(({ message }) => isFromLeader(message) && message.term >= after.term);
    if (sent === undefined) continue;
    const sends = `${sender.node} is a ${after.role}, but sends ${sent.message.type} ${occasionOf(sender)}.`;
    return sends + howDeposed(run, sender);
  }
  return undefined;
}

export function falsePreVote(run: Run): string | undefined {
  const { second } = run;
  const { node, message, before, after } = second ?? {};
  if (second === undefined || !before || !after) return undefined;
  if (message?.type === 'preVoteReply' && before.role === 'preCandidate')
    return miscount(run, second, 'preVoteReply', after.term);
  return (
    `${node} starts the term ${occasionOf(second)}. With preVote, every timeout leads to a pre-vote first, and ` +
    'only a pre-candidate counts the answers.'
  );
}

export function lostPreVote(run: Run): string | undefined {
  const { second: last } = run;
  if (!last?.before) return undefined;
  if (last.message?.type === 'preVoteReply' && last.message.term < last.before.term)
    return `The yes in #${last.n} comes from a server whose own term is older. It must count: match it by \`asked\`.`;
  const own = run.bootUpTo(last);
  const round = own.findLast((it) => sentIn(it, 'preVote'))?.n ?? 0;
  const no = own.findLast(
    ({ n, from, message }) => n < round && from === last.from && message?.type === 'preVoteReply' && !message.granted,
  );
  const again = no && ` ${no.from} said no in #${no.n}, but its answer to the new request must count.`;
  return `Every yes since the request in #${round} must count, and so must ${last.node} itself.${again ?? ''}`;
}

/** Finds a server that voted for two candidates in the term that has two leaders. */
export function secondVote({ handlers, second }: Run): string | undefined {
  const term = second?.after?.term;
  const firstVotes = new Map<NodeId, { readonly candidate: NodeId; readonly n: number; readonly boot: number }>();
  for (const { node, n, boot, sends, before } of handlers) {
    for (const { to, message } of sends) {
      const isVote = message.type === 'requestVote' || (message.type === 'voteReply' && message.granted);
      if (!isVote || message.term !== term || !isJudged(node)) continue;
      const candidate = message.type === 'requestVote' ? node : to;
      const first = firstVotes.get(node) ?? { candidate, n, boot };
      firstVotes.set(node, first);
      if (first.candidate === candidate) continue;
      const remembers = before?.term === term && before?.votedFor === first.candidate;
      const then = first.boot === boot || remembers ? 'then' : 'after a restart';
      const votes = `for ${first.candidate} in #${first.n}, and ${then} for ${candidate} in #${n}`;
      return `${node} voted twice in term ${term}: ${votes}.`;
    }
  }
  return undefined;
}

/** Finds the one of two leaders that had no majority. */
export function minorityLeader(run: Run): string | undefined {
  const { first, second, nodes } = run;
  for (const wins of [second, first]) {
    const { after } = wins ?? {};
    if (wins === undefined || after?.role !== 'leader' || 'configuration' in after) continue;
    const voters = run.bootUpTo(wins).flatMap((it) => (isVote(it, 'voteReply', after.term) ? it.from : []));
    const count = new Set([wins.node, ...voters]).size;
    if (count > nodes.length / 2) continue;
    const cause = miscount(run, wins, 'voteReply', after.term) ?? '';
    return `${wins.node} leads in #${wins.n} with ${count} of ${nodes.length} votes. ${cause}`;
  }
  return undefined;
}

export const forgottenVote = (run: Run): string | undefined => lostVote(run, run.betweenFacts().slice(0, -1));
export const erasedVote = (run: Run): string | undefined => lostVote(run, run.betweenFacts());

/** Follows votedFor from a server's first vote in a term, through the handlers that may have lost it. */
function lostVote({ first, second }: Run, suspects: readonly Handler[]): string | undefined {
  const vote = first?.after?.votedFor;
  if (first === undefined || second === undefined || first.event.cut !== undefined) return undefined;
  const { node } = second;
  if (!vote) return `${node} votes in #${first.n}, but does not set votedFor.`;
  const lost = suspects.find((it) => it.event.cut === undefined && it.after?.votedFor !== vote);
  if (lost === undefined)
    return `Before #${second.n}, ${node} still has votedFor: ${vote}, so its check of votedFor is missing or wrong.`;
  if (lost.isBoot) return `${node} no longer has its vote when it restarts in #${lost.n}.`;
  if (lost.after?.term !== first.after?.term) return undefined;
  return `${node} drops its vote ${occasionOf(lost)}. Clear votedFor only when the term increases.`;
}

const hardStatesIn = ({ writes }: Handler) =>
  writes.flatMap(({ op, lazy }) =>
    op.kind === 'set' && op.key === 'hardState' ? { ...hardStateOf(op.value), lazy } : [],
  );

/** Tells a write of hardState that is late or lazy from one that is incomplete or missing. */
export function unstoredState(run: Run): string | undefined {
  const { second } = run;
  if (second === undefined || !second.after) return undefined;
  const { node, after, event } = second;
  // A handler that a crash has cut off reports no status.
  if (event.cut !== undefined) return `${node} sends in #${second.n} before it has stored its term and vote durably.`;
  const own = run.bootUpTo(second);
  const writer = own.findLast((it) => hardStatesIn(it).length > 0);
  const written = writer && hardStatesIn(writer).at(-1);
  if (written?.currentTerm === after.term && written.votedFor === after.votedFor) {
    if (written.lazy) return `The write of hardState in #${writer?.n} is lazy, so a crash can undo it.`;
    const kinds = event.effects.map(({ kind }) => kind);
    if (writer === second && kinds.indexOf('send') < kinds.lastIndexOf('write'))
      return (
        `In #${second.n}, ${node} sends first, and only then writes ${describeState(written)} to hardState. ` +
        'A crash can come in between.'
      );
    const yes = second.sends.find(({ message }) => message.type === 'voteReply' && message.granted);
    if (yes === undefined || yes.to === after.votedFor) return undefined;
    return `${node} does store its votedFor, but has not set it to ${yes.to}.`;
  }
  const changed = own.findLast(
    (it) => it.before?.term !== it.after?.term || it.before?.votedFor !== it.after?.votedFor,
  );
  if (changed === undefined) return undefined;
  const state = describeState({ currentTerm: after.term, votedFor: after.votedFor });
  if (writer === undefined || written === undefined || writer.n < changed.n)
    return `From #${changed.n} on, ${node} has ${state}, but it does not write that to hardState.`;
  return `In #${writer.n}, ${node} writes ${describeState(written)} to hardState, but it has ${state}.`;
}

/** How the rules of labs 05 and 06 apply now that the configuration can change. */
import { type AnyProperty, keptRules, type Rule, typed } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import type { MembershipTypes } from '../protocol.ts';
import { isAmongVoters, onlyIn, sendsAsFollower } from './quorums.ts';
import { fulfils, type MembershipFacts, statusIn } from './requests.ts';

const { property } = typed<MembershipTypes>();

/** Hides the operator from a lab 06 rule, which should see only the clients. */
export function ofClients({ on, ...rule }: AnyProperty): AnyProperty {
  const request = (state: unknown, fact: MembershipFacts['request']) =>
    'id' in fact.request ? state : on.request?.(state, fact);
  const output = (state: unknown, fact: MembershipFacts['output']) =>
    'id' in fact.value ? state : on.output?.(state, fact);
  return property({ ...rule, on: { ...on, ...(on.request && { request }), ...(on.output && { output }) } });
}

type Handler = MembershipFacts['handled'];

/** A voter may adopt the message's term and stand for election in the same handler. */
const isLateSuccessor = ({ message, before }: Handler): boolean =>
  message?.type === 'timeoutNow' && message.term > (before?.term ?? 0);

/** A reply from a non-member may be ignored. An ignored request is reported by `anybody-answered`. */
function ignoresStranger(handler: Handler): boolean {
  const { from, message, sends, before, after } = handler;
  if (from === null || after.term !== before?.term) return false;
  if (message?.type === 'appendEntries' || message?.type === 'requestVote')
    return !isAmongVoters(handler) && !sends.some(({ to, message }) => to === from && message.type.endsWith('Reply'));
  return message?.type !== 'installSnapshot' && !raft.isMember(statusIn(before).configuration, from);
}

/** Where these rules still apply. The other cases are either judged by this lab's rules or explicitly permitted. */
const narrowed = new Map<AnyProperty, (handler: Handler) => boolean>([
  [raft.electedByMajority, sendsAsFollower],
  [raft.leaderStays, ({ node, after }) => raft.isVoter(statusIn(after).configuration, node)],
  [raft.stepsDown, (it) => !ignoresStranger(it) && !isLateSuccessor(it)],
  [raft.candidateAsks, (it) => !isLateSuccessor(it)],
  [raft.followsFigure2, (it) => isAmongVoters(it) && !isLateSuccessor(it)],
  [raft.requestsAnswered, isAmongVoters],
  [raft.freshLogAccepted, isAmongVoters],
]);

const replaced: readonly AnyProperty[] = [
  raft.commitByMajority,
  raft.majorityWins,
  raft.heartbeats,
  raft.leaderInTheEnd,
];

export const carriedOver = (rules: readonly AnyProperty[]): AnyProperty[] =>
  rules.flatMap((rule) => {
    if (rule === raft.leaderAnswered) return raft.answering(raft.answeredRule, isAmongVoters);
    if (rule === raft.durableBeforeCommit) return raft.countingDurably(fulfils);
    const applies = narrowed.get(rule);
    return replaced.includes(rule) ? [] : ofClients(applies ? onlyIn(applies, rule) : rule);
  });

const common = {
  source: 'the handout',
  cause: [stalled],
  lecture: 'the-model',
};

/** The conventions of earlier parts keep their own ids. */
export const earlierRules = {
  ...keptRules('earlier', 'labs 05 and 06, and of the earlier parts,', common),
  conventions: keptRules('earlier', 'labs 05 and 06', common).conventions,
};

/** Among your own servers these conventions are only remarks, but here another program relies on them. */
export const wireFormat: Rule = {
  id: 'wire-format',
  class: 'convention',
  rule:
    'A server copes with the liberties of other designs. In a mixed cluster, hints, rounds and batches are as lab 06 ' +
    'describes.',
  source: 'the handout',
  cause: [],
  lecture: 'the-model',
};

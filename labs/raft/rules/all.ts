/** The rules of elections that hold in any cluster, by the part of lab 05 that introduces them. */
import { type AnyProperty, inherited } from '#course';
import { candidateAsks, electedByMajority, logReported } from './candidates.ts';
import { heartbeats, leaderInTheEnd, leaderStays } from './leaders.ts';
import { electionSafety, oneVotePerTerm, survivesCrashes } from './safety.ts';
import { staleTermRefused, statusAgrees, stepsDown } from './terms.ts';
import { noEarlyElection, noLateElection } from './timeouts.ts';
import { freshLogAccepted, requestsAnswered, staleLogRefused } from './voters.ts';

export const voteRules: readonly AnyProperty[] = [
  stepsDown,
  staleTermRefused,
  candidateAsks,
  electedByMajority,
  requestsAnswered,
  statusAgrees,
  oneVotePerTerm,
  survivesCrashes,
  electionSafety,
];

export const timerRules: readonly AnyProperty[] = [
  leaderStays,
  heartbeats,
  noEarlyElection,
  noLateElection,
  leaderInTheEnd,
];

export const logRules: readonly AnyProperty[] = [logReported, staleLogRefused, freshLogAccepted];

/**
 * All of them as one rule, for a server that has grown since. A violation ends with "This is one-vote-per-term from lab 05."
 * `goalOf`: a rule about the new work, whose goal a run must reach. The lab's notes need a heading "Earlier rules".
 * `more`: rules that hold only in some worlds, such as those without replication.
 */
export const electionRulesKept = (goalOf: AnyProperty, from = 'lab 05', ...more: AnyProperty[]): AnyProperty =>
  inherited({
    id: 'election-rules-kept',
    rule: `The rules of ${from} still hold.`,
    source: 'Raft §5.1, §5.2, §5.4.1',
    cause: 'New code has changed what the old code relied on.',
    lecture: 'earlier-rules',
    from,
    notes: '05-raft-election',
    properties: [...voteRules, ...timerRules, ...logRules, ...more],
    goalOf,
  });

/** The election rules that hold in any cluster, grouped by the part of lab 05 that introduces them. */
import { type AnyProperty, inherited, type KeptRules, keptRules } from '#course';
import { candidateAsks, electedByMajority, logReported, majorityWins } from './candidates.ts';
import { followsFigure2 } from './figure-2.ts';
import { heartbeats, heartbeatsOnTime, leaderInTheEnd, leaderStays } from './leaders.ts';
import { electionSafety, oneVotePerTerm, survivesCrashes, termStoredFirst, voteKept } from './safety.ts';
import { staleTermRefused, statusAgrees, stepsDown } from './terms.ts';
import { electionStarts, noEarlyElection, noLateElection } from './timeouts.ts';
import { freshLogAccepted, requestsAnswered, staleLogRefused } from './voters.ts';

export const voteRules: readonly AnyProperty[] = [
  stepsDown,
  staleTermRefused,
  candidateAsks,
  electedByMajority,
  majorityWins,
  requestsAnswered,
  oneVotePerTerm,
  voteKept,
  survivesCrashes,
  electionSafety,
  statusAgrees,
  followsFigure2,
  termStoredFirst,
];

export const timerRules: readonly AnyProperty[] = [
  leaderStays,
  heartbeats,
  electionStarts,
  leaderInTheEnd,
  noEarlyElection,
  noLateElection,
  heartbeatsOnTime,
];

export const logRules: readonly AnyProperty[] = [logReported, staleLogRefused, freshLogAccepted];

/** The lab's notes need a heading "Earlier rules". */
export const electionKept = (): KeptRules =>
  keptRules('election', 'lab 05', {
    source: 'Raft §5.1, §5.2, §5.4.1',
    cause: 'New code has changed something that the old code relied on.',
    lecture: 'earlier-rules',
  });

/**
 * All of them combined into one rule per class, for the later labs. A violation ends with "This is
 * one-vote-per-term, one of the rules from lab 05." `goalOf` is a rule about the new work, whose goal a run must reach.
 * `aboutLogs` replaces `logRules`, for a lab that knows of more causes for them.
 */
export const electionRulesKept = (
  goalOf: AnyProperty,
  { kept = electionKept(), aboutLogs = logRules } = {},
): AnyProperty[] =>
  inherited({
    kept,
    from: 'lab 05',
    notes: '05-raft-election',
    properties: [...voteRules, ...timerRules, ...aboutLogs],
    goalOf,
  });

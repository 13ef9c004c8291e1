/** The rules that every storm of a part checks, whatever else it tests. */

import type { AnyProperty } from '#course';
import { answeredAtOnce, disastersAreLost, everyRequestAnswered } from './answers.ts';
import { ac1Agreement, ac2NoReversal, ac3AllVotedYes } from './atomic-commit.ts';
import { moneyConserved, trueBalances } from './bank.ts';
import { locksUntilDecided } from './locks.ts';
import { ac4NoFailuresCommit, commitsInTime } from './no-failures.ts';
import { ac5EverybodyDecides } from './progress.ts';
import { acknowledgedIsRecorded, commitIsRecorded, yesIsRecorded } from './records.ts';
import { allReadsOrNone, readsAreReported, sameVoteAgain, trueStatus } from './reports.ts';
import { bothCopiesWritten, cleanBeforeAnswer, cleanedUpInTime, noBadCopy, oneCopyAtATime } from './stable-storage.ts';
import { stableValue } from './stable-value.ts';

/** Part A. */
export const stableRules: readonly AnyProperty[] = [
  stableValue,
  bothCopiesWritten,
  oneCopyAtATime,
  cleanBeforeAnswer,
  disastersAreLost,
  everyRequestAnswered,
  answeredAtOnce,
  cleanedUpInTime,
  ...noBadCopy,
];

/** Parts B and C: what two-phase commit promises its users, and the locks that keep it true. */
export const guarantees: readonly AnyProperty[] = [
  ac1Agreement,
  ac2NoReversal,
  ac3AllVotedYes,
  locksUntilDecided,
  trueBalances,
];

const always = [...guarantees, readsAreReported, trueStatus, sameVoteAgain];

/** Part B. */
export const commitRules: readonly AnyProperty[] = [...always, ac4NoFailuresCommit, commitsInTime, ac5EverybodyDecides];

/** Part C, even if the coordinator never restarts. */
export const crashRules: readonly AnyProperty[] = [
  ...always,
  allReadsOrNone,
  yesIsRecorded,
  commitIsRecorded,
  acknowledgedIsRecorded,
];

/** Part C, when all nodes restart. */
export const recoveryRules: readonly AnyProperty[] = [...crashRules, ac5EverybodyDecides, moneyConserved];

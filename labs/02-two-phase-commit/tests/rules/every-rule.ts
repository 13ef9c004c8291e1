/** The rules that every storm of a part checks, whatever else it tests. */

import type { AnyProperty } from '#course';
import { disastersAreLost, everyRequestAnswered } from './answers.ts';
import { ac1Agreement, ac2NoReversal, ac3AllVotedYes } from './atomic-commit.ts';
import { moneyConserved, trueBalances } from './bank.ts';
import { locksUntilDecided } from './locks.ts';
import { ac4NoFailuresCommit, ac5EverybodyDecides } from './progress.ts';
import { acknowledgedIsRecorded, commitIsRecorded, yesIsRecorded } from './records.ts';
import {
  bothCopiesWritten,
  cleanBeforeAnswer,
  cleanedUpInTime,
  oneCopyAtATime,
  stableValue,
} from './stable-storage.ts';

/** Part A. */
export const stableRules: readonly AnyProperty[] = [
  stableValue,
  bothCopiesWritten,
  oneCopyAtATime,
  cleanBeforeAnswer,
  disastersAreLost,
  everyRequestAnswered,
  cleanedUpInTime,
];

const safe = [ac1Agreement, ac2NoReversal, ac3AllVotedYes, locksUntilDecided, trueBalances];

/** Part B. */
export const commitRules: readonly AnyProperty[] = [...safe, ac4NoFailuresCommit, ac5EverybodyDecides];

/** Part C, even if the coordinator never restarts. */
export const crashRules: readonly AnyProperty[] = [...safe, yesIsRecorded, commitIsRecorded, acknowledgedIsRecorded];

/** Part C, when all nodes restart. */
export const recoveryRules: readonly AnyProperty[] = [...crashRules, ac5EverybodyDecides, moneyConserved];

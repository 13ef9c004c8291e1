/**
 * The hidden tests of lab 03. Only the schedules are secret: the rules are in `labs/03-gossip/tests/rules/`, where
 * students can read them. Add a new rule there, with one accepted and one violating history in `rules.txt`.
 */
import type { Test } from '#course';
import { everyMerge } from './model-checks.ts';
import { newerTest } from './property-tests.ts';
import { deletionsAfterBursts, olderMailLast } from './scenarios/bursts.ts';
import { aftermathScenarios, deletionScenarios, expiryScenarios } from './scenarios/certificates.ts';
import { crashScenarios } from './scenarios/crashes.ts';
import { cycleScenarios } from './scenarios/cycles.ts';
import { oneUpdate } from './scenarios/duties.ts';
import { equalUpdates } from './scenarios/equal-updates.ts';
import { exchangeScenarios } from './scenarios/exchanges.ts';
import { lateMessages } from './scenarios/late-messages.ts';
import { sameInstant } from './scenarios/mail.ts';
import { overlapScenarios } from './scenarios/overlaps.ts';
import { rumourScenarios } from './scenarios/rumours.ts';
import { sizes } from './scenarios/sizes.ts';
import { metrics, neverChosen } from './statistical-tests.ts';
import { antiEntropyStorm, oneBusySite } from './storms/anti-entropy.ts';
import { burstStorms } from './storms/bursts.ts';
import { certificateStorm, lateStorm, tiedChanges } from './storms/certificates.ts';
import { interruptedRepairs } from './storms/interrupted-repairs.ts';
import { lastRumours, lastUpdates } from './storms/last-updates.ts';
import { mailStorm } from './storms/mail.ts';
import { backedUpStorms, roundsStorms } from './storms/rumours.ts';
import { scriptedStorms } from './storms/scripted-sites.ts';
import { certificateSequences, lastingCertificates, returningCopies } from './sweeps/certificates.ts';
import {
  everyDifference,
  lastingBackup,
  lastingConditions,
  stalledDeletions,
  stalledExchanges,
} from './sweeps/exchanges.ts';
import { lastingRumours, rumourSequences } from './sweeps/rumours.ts';
import { distantStamps } from './sweeps/stamps.ts';

export const hiddenTests: readonly Test[] = [
  // A. Direct mail
  newerTest,
  oneUpdate,
  sameInstant,
  mailStorm,
  olderMailLast,
  burstStorms.mail,
  scriptedStorms.mail,
  ...sizes.mail,
  distantStamps,
  // B. Anti-entropy
  ...exchangeScenarios,
  ...crashScenarios,
  oneBusySite,
  everyMerge,
  ...cycleScenarios,
  neverChosen,
  antiEntropyStorm,
  interruptedRepairs,
  equalUpdates.contents,
  ...equalUpdates.pairs,
  burstStorms.contents,
  ...overlapScenarios,
  lastUpdates,
  scriptedStorms.contents,
  ...sizes.contents,
  everyDifference,
  stalledExchanges,
  lastingConditions,
  // C. Rumour mongering
  ...roundsStorms,
  ...rumourScenarios,
  ...backedUpStorms,
  equalUpdates.rumours,
  burstStorms.rumours,
  lastRumours,
  scriptedStorms.rumours,
  ...sizes.rumours,
  rumourSequences,
  lastingRumours,
  lastingBackup,
  ...metrics,
  // D. Death certificates
  ...deletionScenarios,
  tiedChanges,
  ...aftermathScenarios,
  ...lateMessages,
  lateStorm,
  ...expiryScenarios,
  certificateStorm,
  equalUpdates.certificates,
  ...deletionsAfterBursts,
  burstStorms.certificates,
  scriptedStorms.certificates,
  ...sizes.certificates,
  stalledDeletions,
  certificateSequences,
  returningCopies,
  lastingCertificates,
];

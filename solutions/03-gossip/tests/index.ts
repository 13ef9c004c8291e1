/**
 * The hidden tests of lab 03. Only the schedules are secret: the rules are in `labs/03-gossip/tests/rules/`, where
 * students can read them. Add a new rule there, with one accepted and one violating history in `rules.txt`.
 */
import type { Test } from '#course';
import { antiEntropyTests } from './anti-entropy.ts';
import { bursts } from './bursts.ts';
import { certificateTests } from './certificates.ts';
import { equalUpdates } from './equal-updates.ts';
import { lastUpdates } from './last-updates.ts';
import { mailTests } from './mail.ts';
import { metrics } from './metrics.ts';
import { rumourTests } from './rumours.ts';
import { scriptedStorms } from './scripted-storms.ts';
import { sizes } from './sizes.ts';

export const hiddenTests: readonly Test[] = [
  ...mailTests,
  ...bursts.mail,
  scriptedStorms.mail,
  ...sizes.mail,
  ...antiEntropyTests,
  equalUpdates.contents,
  ...equalUpdates.pairs,
  ...bursts.contents,
  ...lastUpdates.contents,
  scriptedStorms.contents,
  ...sizes.contents,
  ...rumourTests,
  equalUpdates.rumours,
  ...bursts.rumours,
  lastUpdates.rumours,
  scriptedStorms.rumours,
  ...sizes.rumours,
  ...metrics,
  ...certificateTests,
  equalUpdates.certificates,
  ...bursts.certificates,
  scriptedStorms.certificates,
  ...sizes.certificates,
];

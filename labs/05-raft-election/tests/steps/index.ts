/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each relies on as little as
 * it can, so that a mistake in a later step does not fail an earlier one.
 */

import { checksOfC } from './logs.ts';
import { checksOfD } from './stable-leader.ts';
import { checksOfB } from './timeouts.ts';
import { checksOfA } from './votes.ts';

export const stepChecks = [...checksOfA, ...checksOfB, ...checksOfC, ...checksOfD];

/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each has one subject, and
 * names the hint or mistake in README.md that is about it. Your servers are s1, s2, …, and the test plays p1, p2, ….
 */
import { checksOfA } from './changes.ts';
import { checksOfD } from './joint-consensus.ts';
import { checksOfC } from './leaving.ts';
import { checksOfE } from './snapshots.ts';
import { checksOfB } from './transfers.ts';

export const stepChecks = [...checksOfA, ...checksOfB, ...checksOfC, ...checksOfD, ...checksOfE];

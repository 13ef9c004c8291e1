/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each has one subject, and
 * names the hint or mistake in README.md that is about it. Your servers are s1, s2, …, and the test plays p1, p2, ….
 *
 * The checks of a finished part do not run, so a step that rewrites its code repeats those that it could break.
 */
import { checksOfA } from './appends.ts';
import { checksOfB } from './catching-up.ts';
import { checksOfC } from './clients.ts';
import { checksOfD } from './snapshots.ts';

export const stepChecks = [...checksOfA, ...checksOfB, ...checksOfC, ...checksOfD];

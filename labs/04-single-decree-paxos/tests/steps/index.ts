/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each relies on as little as
 * it can, so that a mistake in a later step does not fail an earlier one. A check's `hint` is the title of the hint or
 * the mistake that it is about.
 */
import { acceptorChecks } from './acceptor.ts';
import { learnerChecks } from './learner.ts';
import { progressChecks } from './progress.ts';
import { proposerChecks } from './proposer.ts';

export const stepChecks = [...acceptorChecks, ...proposerChecks, ...learnerChecks, ...progressChecks];

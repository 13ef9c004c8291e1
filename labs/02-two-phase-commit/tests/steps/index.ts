/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { commitChecks } from './commit.ts';
import { recoveryChecks } from './recovery.ts';
import { storageChecks } from './stable-storage.ts';

export const stepChecks = [...storageChecks, ...commitChecks, ...recoveryChecks];

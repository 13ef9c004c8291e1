/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { clockChecks } from './lamport-clock.ts';
import { mutexChecks } from './mutual-exclusion.ts';
import { physicalChecks } from './physical-clock.ts';
import { vectorChecks } from './vector-clock.ts';

export const stepChecks = [...clockChecks, ...mutexChecks, ...vectorChecks, ...physicalChecks];

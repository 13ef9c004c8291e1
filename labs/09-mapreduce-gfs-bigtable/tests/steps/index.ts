/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { bigtable } from './bigtable.ts';
import { gfs } from './gfs.ts';
import { mapReduce } from './mapreduce.ts';

export const stepChecks = [...mapReduce, ...gfs, ...bigtable];

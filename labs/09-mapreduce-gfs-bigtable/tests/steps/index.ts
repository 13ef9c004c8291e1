/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { bigtable } from '../step-checks/bigtable.ts';
import { gfs } from '../step-checks/gfs.ts';
import { mapReduce } from '../step-checks/mapreduce.ts';

export const stepChecks = [...mapReduce, ...gfs, ...bigtable];

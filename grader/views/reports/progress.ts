/** Describes the progress of grading. It reports the work done so far, never the upper bounds. */
import type { Progress } from '../../grading/judge/api.ts';
import { plural } from './style.ts';

export const progressWords = ({ testsDone, tests, test, work }: Progress): string =>
  `${testsDone} of ${plural(tests, 'test')}${work === undefined ? '' : `, ${plural(work.done, work.unit)} of ${test}`}`;

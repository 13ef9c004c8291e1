/** How far a grading has got, in words: the work that is done, never the bounds that it may reach. */
import type { Progress } from '../judge/api.ts';
import { plural } from './style.ts';

export const progressWords = ({ testsDone, tests, test, work }: Progress): string =>
  `${testsDone} of ${plural(tests, 'test')}${work === undefined ? '' : `, ${plural(work.done, work.unit)} of ${test}`}`;

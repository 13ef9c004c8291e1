/**
 * The entry for `quiz`. Unlike the rest of the classroom, it loads no tests into the main thread, so it can start from
 * a bundle.
 */
export { shownFrom } from '../files.ts';
export { namesOf } from '../results/tables.ts';
export { openQuiz, type QuizOptions, writeQuiz } from './quiz.ts';

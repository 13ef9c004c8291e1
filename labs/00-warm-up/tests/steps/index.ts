/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { reportTheAnswer } from './answers.ts';
import { classify } from './histories.ts';
import { askAgain, reportOnce } from './retries.ts';
import { rememberTheTickets, surviveACrash } from './tickets.ts';

export const stepChecks = [
  ...reportTheAnswer,
  ...askAgain,
  ...reportOnce,
  ...classify,
  ...rememberTheTickets,
  ...surviveACrash,
];

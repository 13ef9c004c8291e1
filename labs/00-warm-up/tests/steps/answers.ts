/** The checks of part A: the client reports an answer. */
import { withHint } from '#course';
import * as warmUp from '../index.ts';
import { hello } from '../public.suite.ts';
import { client, expectReport, explainedStep, firstAsk, inClient, overtakenAnswer } from './common.ts';

export const reportTheAnswer = explainedStep(inClient, 'A1', 'Report the answer', 'client.ts', [
  withHint('Who needs to hear the answer?', hello),
  withHint('Who needs to hear the answer?', client([firstAsk('q1'), expectReport('q1')], [warmUp.answeredOnce])),
  withHint('Assuming that answers arrive in order', client(overtakenAnswer, [warmUp.answerMatches])),
  withHint('Keep the other lines', client(overtakenAnswer, [warmUp.statusCountsQuestions])),
]);

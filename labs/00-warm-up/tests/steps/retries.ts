/** The checks of part B: the client asks again, and reports once. */
import { type AnyProperty, filters, type Script, script, withHint } from '#course';
import * as warmUp from '../index.ts';
import { lateAnswers, lostAsk } from '../public.suite.ts';
import {
  answerTo,
  asksFor,
  client,
  expectAsk,
  expectReport,
  explainedStep,
  firstAsk,
  inClient,
  OUTAGE,
  overtakenAnswer,
  RESEND_MS,
  SOON,
} from './common.ts';

const { partB, WAIT_MAX, world } = warmUp;
const { hold, never, release, wait } = script;
const { drop, duplicate } = filters;

const lostAsks = [drop({ type: 'ask' })];
const losingAsks = (script: Script, properties: AnyProperty[] = []) => client(script, properties, lostAsks);

const retries = (count: number): Script =>
  Array.from({ length: count }, (_, index) =>
    expectAsk('q1', `Ask number ${index + 1} for q1 was lost, and c1 did not ask again within ${WAIT_MAX} ms.`),
  );

/** These come faster than `resendMs`, so a timer that each of them resets fires too late. */
const steadyQuestions = [1, 2].map((nth) => ({
  at: nth * 0.8 * RESEND_MS,
  node: 'c1',
  request: warmUp.question(`q${nth + 1}`),
}));

export const askAgain = explainedStep(inClient, 'B1', 'Ask again', 'client.ts', [
  withHint('From the request to the second ask', lostAsk),
  withHint(
    'How long to wait',
    losingAsks(
      [
        firstAsk('q1'),
        never(asksFor('q1'), 0.9 * RESEND_MS, `c1 asked q1 again before resendMs (${RESEND_MS} ms) had passed.`),
        retries(1),
        wait(10 * RESEND_MS),
      ],
      [warmUp.messagesPerAnswer],
    ),
  ),
  withHint('Setting the timer only once', losingAsks([firstAsk('q1'), retries(2)])),
  withHint('Giving up after a few tries', losingAsks([firstAsk('q1'), retries(OUTAGE / RESEND_MS)])),
  withHint(
    'Sharing one timer name between questions',
    losingAsks([
      firstAsk('q1'),
      firstAsk('q2'),
      ['q1', 'q2', 'q1', 'q2'].map((id) =>
        expectAsk(id, `While two questions were unanswered, c1 did not ask ${id} again.`),
      ),
    ]),
  ),
  withHint('Sharing one timer name between questions', {
    protocol: partB.protocol,
    world: world(1, { requests: steadyQuestions, filters: lostAsks, until: OUTAGE }, RESEND_MS),
    script: [firstAsk('q1'), expectAsk('q1', 'While new questions kept arriving, c1 did not ask q1 again.')],
  }),
  withHint(
    'Repeating every question at each timer',
    losingAsks([firstAsk('q1'), firstAsk('q2'), wait(6 * RESEND_MS)], [warmUp.messagesPerAnswer]),
  ),
  withHint(
    'From the request to the second ask',
    losingAsks([firstAsk('q1'), retries(1)], [warmUp.statusCountsQuestions]),
  ),
]);

export const reportOnce = explainedStep(inClient, 'B2', 'Report once', 'client.ts', [
  withHint(
    'Is the question still waiting?',
    client(
      [firstAsk('q1'), expectReport('q1'), firstAsk('q2'), expectReport('q2'), wait(1.5 * SOON)],
      [warmUp.answeredOnce, warmUp.statusCountsQuestions],
      [duplicate({ type: 'answer' }, SOON)],
    ),
  ),
  withHint('Recognising duplicates by their tickets', lateAnswers),
  withHint(
    'Leaving the timer running',
    client([
      firstAsk('q1'),
      expectReport('q1'),
      never(asksFor('q1'), WAIT_MAX, 'c1 asked q1 again, after it had reported the answer.'),
    ]),
  ),
  withHint(
    'One question at a time',
    client(
      [
        hold(answerTo('q1')),
        firstAsk('q1'),
        firstAsk('q2'),
        expectReport('q2'),
        expectAsk('q1', 'c1 stopped asking q1 once the other question was answered.'),
        release(answerTo('q1')),
        expectReport('q1'),
        wait(WAIT_MAX),
      ],
      [warmUp.answeredOnce, warmUp.messagesPerAnswer],
    ),
  ),
  withHint('Is the question still waiting?', client(overtakenAnswer, [warmUp.answerMatches])),
]);

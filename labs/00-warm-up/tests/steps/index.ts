/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import {
  type AnyProperty,
  type FailingRun,
  type Fault,
  type Instruction,
  type Json,
  lessonStep,
  type MessageFilter,
  typed,
  type Watch,
  withHint,
} from '#course';
import * as warmUp from '../index.ts';
import { hello, lateAnswers, lostAsk, workedExample } from '../public.suite.ts';

const { asks, gives, partB, reports, scriptedD, waitMax, world } = warmUp;
const { cause, script } = typed<warmUp.WarmUpTypes>();
const { crash, expect, hold, never, release, restart, wait } = script;

/** The longest `resendMs` of the lab, so that a wait that ignores the option is likely to be too short. */
const RESEND_MS = warmUp.promises.resendMs.to;
/** Ample time for a round trip, and too short for a retry, in ms. */
const SOON = 100;
/** The longest time for which a link is down, in ms. */
const OUTAGE = 60_000;

type Run = FailingRun<warmUp.WarmUpTypes>;

/** A step's script fails either because something did not happen, or because something wrong did. */
function inClient(run: Run): string | undefined {
  return run.wait ? warmUp.stuckQuestion(run) : (warmUp.secondReport(run) ?? warmUp.needlessAsk(run));
}

const inServer = (run: Run): string | undefined => warmUp.wrongTicket(run) ?? warmUp.silentServer(run);

/** Like `lessonStep`, but a failed check says what `finding` sees in its run. */
const explainedStep = (finding: typeof inClient, ...step: Parameters<typeof lessonStep>) =>
  lessonStep(...step).map((check) => ({
    ...check,
    ownRule: { ...check.ownRule, cause: [cause({ text: finding })] },
  }));

// ── A and B. The client ─────────────────────────────────────────────────────────────────────────────────────────────

/** Your client c1, and our server. */
const client = (script: Instruction[], properties: AnyProperty[] = [], filters: MessageFilter[] = []) => ({
  protocol: partB.protocol,
  world: world(1, { filters, until: 3 * OUTAGE }, RESEND_MS),
  properties,
  script,
});

const lostAsks: MessageFilter[] = [{ type: 'ask', then: { kind: 'drop' } }];
const losingAsks = (script: Instruction[], properties: AnyProperty[] = []) => client(script, properties, lostAsks);

const asksFor = (id: string): Watch => script.sends('c1', 's', { type: 'ask', id });
const mustAsk = (id: string, sentence: string): Instruction => expect(asksFor(id), waitMax + 1, sentence);
const firstAsk = (id: string): Instruction[] => [
  asks('c1', id),
  mustAsk(id, `c1 did not send the server an ask for ${id}.`),
];
const mustReport = (id: string): Instruction =>
  expect(reports('c1', id), SOON, `c1 did not report the answer to ${id}.`);
const answerTo = (id: string) => ({ type: 'answer', where: warmUp.about(id) });

const overtakenAnswer = [
  hold(answerTo('q1')),
  ...firstAsk('q1'),
  expect(gives('q1'), SOON, 'No ask for q1 reached the server.'),
  ...firstAsk('q2'),
  mustReport('q2'),
  release(answerTo('q1')),
  mustReport('q1'),
];

const reportTheAnswer = explainedStep(inClient, 'A1', 'Report the answer', 'client.ts', [
  withHint('Who needs to hear the answer?', hello),
  withHint('Who needs to hear the answer?', client([...firstAsk('q1'), mustReport('q1')], [warmUp.answeredOnce])),
  withHint('Assuming that answers arrive in order', client(overtakenAnswer, [warmUp.answerMatches])),
  withHint('Keep the other lines', client(overtakenAnswer, [warmUp.statusCountsQuestions])),
]);

const retries = (count: number): Instruction[] =>
  Array.from({ length: count }, (_, place) =>
    mustAsk('q1', `Ask number ${place + 1} for q1 was lost, and c1 did not ask again within ${waitMax} ms.`),
  );

/** These come faster than `resendMs`, so a timer that each of them resets fires too late. */
const steadyQuestions = [1, 2].map((nth) => ({
  at: nth * 0.8 * RESEND_MS,
  node: 'c1',
  request: warmUp.question(`q${nth + 1}`),
}));

const askAgain = explainedStep(inClient, 'B1', 'Ask again', 'client.ts', [
  withHint('From the request to the second ask', lostAsk),
  withHint(
    'How long to wait',
    losingAsks(
      [
        ...firstAsk('q1'),
        never(asksFor('q1'), 0.9 * RESEND_MS, `c1 asked q1 again before resendMs (${RESEND_MS} ms) had passed.`),
        ...retries(1),
        wait(10 * RESEND_MS),
      ],
      [warmUp.messagesPerAnswer],
    ),
  ),
  withHint('Setting the timer only once', losingAsks([...firstAsk('q1'), ...retries(2)])),
  withHint('Giving up after a few tries', losingAsks([...firstAsk('q1'), ...retries(OUTAGE / RESEND_MS)])),
  withHint(
    'Sharing one timer name between questions',
    losingAsks([
      ...firstAsk('q1'),
      ...firstAsk('q2'),
      ...['q1', 'q2', 'q1', 'q2'].map((id) =>
        mustAsk(id, `While two questions were unanswered, c1 did not ask ${id} again.`),
      ),
    ]),
  ),
  withHint('Sharing one timer name between questions', {
    protocol: partB.protocol,
    world: world(1, { requests: steadyQuestions, filters: lostAsks, until: OUTAGE }, RESEND_MS),
    script: [...firstAsk('q1'), mustAsk('q1', 'While new questions kept arriving, c1 did not ask q1 again.')],
  }),
  withHint(
    'Repeating every question at each timer',
    losingAsks([...firstAsk('q1'), ...firstAsk('q2'), wait(6 * RESEND_MS)], [warmUp.messagesPerAnswer]),
  ),
  withHint(
    'From the request to the second ask',
    losingAsks([...firstAsk('q1'), ...retries(1)], [warmUp.statusCountsQuestions]),
  ),
]);

const reportOnce = explainedStep(inClient, 'B2', 'Report once', 'client.ts', [
  withHint(
    'Is the question still waiting?',
    client(
      [...firstAsk('q1'), mustReport('q1'), ...firstAsk('q2'), mustReport('q2'), wait(1.5 * SOON)],
      [warmUp.answeredOnce, warmUp.statusCountsQuestions],
      [{ type: 'answer', then: { kind: 'duplicate', copies: 1, spread: SOON } }],
    ),
  ),
  withHint('Recognising duplicates by their tickets', lateAnswers),
  withHint(
    'Leaving the timer running',
    client([
      ...firstAsk('q1'),
      mustReport('q1'),
      never(asksFor('q1'), waitMax, 'c1 asked q1 again, after it had reported the answer.'),
    ]),
  ),
  withHint(
    'One question at a time',
    client(
      [
        hold(answerTo('q1')),
        ...firstAsk('q1'),
        ...firstAsk('q2'),
        mustReport('q2'),
        mustAsk('q1', 'c1 stopped asking q1 once the other question was answered.'),
        release(answerTo('q1')),
        mustReport('q1'),
        wait(waitMax),
      ],
      [warmUp.answeredOnce, warmUp.messagesPerAnswer],
    ),
  ),
  withHint('Is the question still waiting?', client(overtakenAnswer, [warmUp.answerMatches])),
]);

// ── C. Histories ────────────────────────────────────────────────────────────────────────────────────────────────────

/** By the model that an answer wrongly claims. Every history satisfies the weakest. */
const adviceOnClaims = {
  linearizable: 'Ignoring real time',
  sequential: 'Showing that there is no sequence',
  causal: 'Overlooking a cause',
};

/** The checks of a group of histories. Each objects to one kind of wrong answer. */
function classifies(histories: string[]) {
  const objectsIf = (isOfKind: (history: string, model: warmUp.Model | undefined) => boolean) => ({
    call: workedExample.call,
    cases: { table: histories.map((history) => [history]) },
    check([history]: readonly Json[], answer: Json) {
      const model = warmUp.models.find((it) => it === answer);
      return isOfKind(`${history}`, model) ? warmUp.whyMisclassified(`${history}`, answer) : undefined;
    },
  });
  return [
    withHint(
      'Writing down your answers',
      objectsIf((_, model) => model === undefined),
    ),
    withHint(
      'Settling for too weak a model',
      objectsIf((history, model) => model !== undefined && warmUp.isTooWeak(history, model)),
    ),
    ...Object.entries(adviceOnClaims).map(([claimed, title]) =>
      withHint(
        title,
        objectsIf((_, model) => model === claimed),
      ),
    ),
  ];
}

const classify = lessonStep('C1', 'Classify the histories', 'histories.ts', [
  withHint('Writing down your answers', workedExample),
  ...classifies(['h1', 'h2', 'h3']),
  ...classifies(['h4', 'h5', 'h6']),
  ...classifies(['h7', 'h8', 'h9']),
]);

// ── D ★. The server ─────────────────────────────────────────────────────────────────────────────────────────────────

/** Your server, and two scripted clients. */
const server = (script: Instruction[], faults: Fault[] = []) => ({
  protocol: scriptedD.protocol,
  world: world(2, { faults, until: OUTAGE }),
  properties: [warmUp.executedAtMostOnce],
  script,
});

/** Without a `ticket`, any answer will do. */
const gets = (id: string, ticket?: number, asker = 'c1'): Instruction[] => [
  asks(asker, id),
  expect(
    gives(id, ticket, asker),
    SOON,
    `${asker} asked ${id}, but did not get ${ticket === undefined ? 'an answer' : `ticket ${ticket}`}.`,
  ),
];

const counts = (tickets: number): Instruction =>
  expect(
    script.status('s', (it) => it.tickets === tickets),
    SOON,
    `The server has issued ${tickets} tickets, but its status does not say so.`,
  );

const twoTickets = [...gets('q1', 1), ...gets('q2', 2)];
const reboots = [crash('s'), restart('s'), wait(SOON)];

/** The server crashes while it handles q1, if one of its writes follows such an effect, and otherwise afterwards. */
const crashesAfter = (effect: 'send' | 'write') =>
  server(
    [asks('c1', 'q1'), wait(3 * SOON), ...gets('q2'), ...gets('q1'), ...gets('q3', 3)],
    [{ kind: 'crash', node: 's', at: 0.5, u: 0, beforeWriteAfter: effect, waitMs: SOON, restartAfter: 5 }],
  );

const rememberTheTickets = explainedStep(inServer, 'D1', 'Remember the tickets', 'server.ts', [
  withHint(
    'What the server must remember',
    server([...twoTickets, ...gets('q3', 3, 'c2'), asks('c1', 'q1'), wait(SOON)]),
  ),
  withHint('Ignoring a repeated ask', { ...server([...gets('q1'), ...gets('q1')]), properties: [] }),
  withHint(
    'What the server must remember',
    server([...twoTickets, ...gets('q1', 1), ...gets('q2', 2), ...gets('q1', 1)]),
  ),
  withHint('Counting asks instead of questions', server([...gets('q1', 1), ...twoTickets, counts(2)])),
  withHint(
    'Keeping the tickets in a plain object',
    server([...gets('constructor', 1), ...gets('__proto__', 2), ...gets('__proto__', 2)]),
  ),
]);

const surviveACrash = explainedStep(inServer, 'D2', 'Survive a crash', 'server.ts', [
  withHint('From the write to the restart', server([...twoTickets, ...reboots, ...gets('q2', 2), ...gets('q1', 1)])),
  withHint('Restoring the map but not the counter', server([...twoTickets, ...reboots, ...gets('q3', 3)])),
  withHint(
    'One entry for each ticket',
    server([
      ...gets('q1', 1),
      ...twoTickets,
      ...reboots,
      ...gets('q3', 3),
      ...reboots,
      ...gets('q4', 4),
      ...gets('q3', 3),
      ...twoTickets,
    ]),
  ),
  withHint('Answering before storing', crashesAfter('send')),
  withHint('Using two writes', crashesAfter('write')),
  withHint('Restoring the map but not the counter', server([...twoTickets, ...reboots, counts(2)])),
]);

export const stepChecks = [
  ...reportTheAnswer,
  ...askAgain,
  ...reportOnce,
  ...classify,
  ...rememberTheTickets,
  ...surviveACrash,
];

/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type FailingRun, lessonStep, steps, typed, type Watch } from '#course';
import { hello, lateAnswers, lostAsk, restartedServer, threeClients, workedExample } from './public.suite.ts';
import * as warmUp from './rules/index.ts';

const { about, asks, gives, partB, reports, scriptedD, world } = warmUp;
const { expect, hold, never } = steps;
const { cause } = typed<warmUp.WarmUpTypes>();

const asksFor = (id: string): Watch => ({
  kind: 'sent',
  match: { from: 'c1', type: 'ask', where: about(id) },
  fields: { type: 'ask', id },
});
const calm = world(1, { until: 5000 });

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

export const stepChecks = [
  ...explainedStep(inClient, 'A1', 'Report the answer', 'client.ts', [hello, threeClients]),

  ...explainedStep(inClient, 'B1', 'Ask again', 'client.ts', [
    lostAsk,
    {
      protocol: partB.protocol,
      world: calm,
      script: [
        hold({ type: 'ask' }),
        asks('c1', 'q1'),
        expect(asksFor('q1'), 500, 'c1 did not ask q1 within 500 ms.'),
        asks('c1', 'q2'),
        expect(asksFor('q1'), 500, 'While two questions were unanswered, c1 did not ask q1 again.'),
        expect(asksFor('q1'), 1000, 'c1 asked q1 twice without an answer, but not a third time.'),
      ],
    },
  ]),
  ...explainedStep(inClient, 'B2', 'Report once', 'client.ts', [
    lateAnswers,
    {
      protocol: partB.protocol,
      world: calm,
      script: [
        asks('c1', 'q1'),
        expect(asksFor('q1'), 500, 'c1 did not ask q1 within 500 ms.'),
        expect(reports('c1', 'q1'), 100, 'c1 did not report the answer to q1.'),
        never(asksFor('q1'), 500, 'c1 asked q1 again, after it had reported the answer.'),
      ],
    },
  ]),

  ...lessonStep('C1', 'Classify the histories', 'histories.ts', [workedExample]),

  ...explainedStep(inServer, 'D1', 'Remember the tickets', 'server.ts', [
    {
      protocol: scriptedD.protocol,
      world: calm,
      script: [
        asks('c1', 'q1'),
        expect(gives('q1', 1), 100, 'The first question did not get ticket 1.'),
        asks('c1', 'q1'),
        expect(gives('q1', 1), 100, 'c1 asked q1 again, and did not get ticket 1 again.'),
        asks('c1', 'q2'),
        expect(gives('q2', 2), 100, 'The second question did not get ticket 2.'),
      ],
    },
  ]),
  ...explainedStep(inServer, 'D2', 'Survive a crash', 'server.ts', [restartedServer]),
];

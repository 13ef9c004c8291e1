/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { lessonStep, steps } from '#course';
import { hello, lateAnswers, lostAsk, restartedServer, threeClients, workedExample } from './public.suite.ts';
import { about, asks, partB, reports, scriptedD, world } from './rules/index.ts';

const { expect, hold, never, sent } = steps;

const asksFor = (id: string) => sent({ from: 'c1', type: 'ask', where: about(id) });
const gives = (id: string, ticket: number) => sent({ from: 's', type: 'answer', where: about(id, ticket) });
const calm = world(1, { until: 5000 });

export const stepChecks = [
  ...lessonStep('A1', 'Report the answer', 'client.ts', [hello, threeClients]),

  ...lessonStep('B1', 'Ask again', 'client.ts', [
    lostAsk,
    {
      protocol: partB.protocol,
      world: calm,
      script: [
        hold({ type: 'ask' }),
        asks('c1', 'q1'),
        expect(asksFor('q1'), 500, 'c1 never asked q1.'),
        asks('c1', 'q2'),
        expect(asksFor('q1'), 500, 'While q1 and q2 were both unanswered, c1 did not ask q1 again.'),
        expect(asksFor('q1'), 1000, 'c1 asked q1 twice without an answer, but not a third time.'),
      ],
    },
  ]),
  ...lessonStep('B2', 'Report once', 'client.ts', [
    lateAnswers,
    {
      protocol: partB.protocol,
      world: calm,
      script: [
        asks('c1', 'q1'),
        expect(asksFor('q1'), 500, 'c1 never asked q1.'),
        expect(reports('c1', 'q1'), 100, 'c1 did not report the answer to q1.'),
        never(asksFor('q1'), 500, 'c1 asked q1 again, although it had the answer.'),
      ],
    },
  ]),

  ...lessonStep('C1', 'Classify the histories', 'histories.ts', [workedExample]),

  ...lessonStep('D1', 'Remember the tickets', 'server.ts', [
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
  ...lessonStep('D2', 'Survive a crash', 'server.ts', [restartedServer]),
];

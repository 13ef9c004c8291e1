/** The public tests. `npx lockstep grade 00` runs these and a few hidden ones. */
import { type Fault, filters, maybe, propertyTest, script, type Test } from '#course';
import * as warmUp from './index.ts';

const { answered, anyTicketBut, anyWorld, asks, GRACE, gives, partA, partB, reports, scriptedD, world } = warmUp;
const { assume, crash, end, expect, heal, hold, never, restart, sends, sendsMatching, wait } = script;
const { drop, duplicate } = filters;

export const hello = partA.scenario({
  id: 'hello',
  title: 'one question on a network that loses nothing',
  properties: [warmUp.answerMatches],
  ownRule: warmUp.answerIsTold,
  world: world(1, { until: 3 * GRACE }),
  script: [
    asks('c1', 'q1'),
    assume(answered('c1', 'q1'), GRACE, 'No ask for q1 reached the server, so no answer reached c1.'),
    expect(reports('c1', 'q1'), GRACE, 'The answer to q1 reached c1, but c1 did not report it.'),
    wait(1000),
    end(),
  ],
});

const threeClients = partA.scenario({
  id: 'three-clients',
  title: 'three clients ask three questions each, and nothing is lost',
  properties: [warmUp.answerMatches, warmUp.everyQuestionAnswered],
  ownRule: warmUp.answerIsTold,
  world: world(3, {
    requests: ['c1', 'c2', 'c3'].flatMap((node, i) =>
      [1, 2, 3].map((nth) => ({ at: nth * 2 + i, node, request: warmUp.question(`${node}-q${nth}`) })),
    ),
    healAt: 100,
    until: 3 * GRACE,
  }),
  script: [
    wait(100),
    asks('c3', 'c3-q4'),
    assume(answered('c3', 'c3-q4'), GRACE, 'No ask for c3-q4 reached the server, so no answer reached c3.'),
    expect(reports('c3', 'c3-q4'), GRACE, 'The answer to c3-q4 reached c3, but c3 did not report it.'),
    wait(1000),
    end(),
  ],
});

export const lostAsk = partB.scenario({
  id: 'lost-ask',
  title: 'the first ask is lost',
  properties: [],
  ownRule: warmUp.lostAskIsSentAgain,
  world: world(1, { filters: [drop({ type: 'ask', window: [0, 20] })], until: 3000 }),
  script: [
    asks('c1', 'q1'),
    assume(sendsMatching({ from: 'c1', type: 'ask' }), 500, 'c1 sent no ask for q1.'),
    wait(20),
    expect(
      sends('c1', 's', { type: 'ask' }),
      500,
      'The test drops any ask in the first 20 ms, and c1 did not repeat q1 to the server within the next 500 ms.',
    ),
    assume(answered('c1', 'q1'), 100, 'c1 sent another ask, but no answer to q1 arrived.'),
    expect(reports('c1', 'q1'), 100, 'The answer to q1 reached c1, but c1 did not report it.'),
  ],
});

export const lateAnswers = partB.scenario({
  id: 'late-answers',
  title: 'the answers to a question are held back, and then arrive together',
  properties: [],
  ownRule: warmUp.lateAnswersAreToldOnce,
  world: world(1, { until: 4 * GRACE }),
  script: [
    hold({ from: 's', type: 'answer' }),
    asks('c1', 'q1'),
    assume(sendsMatching({ from: 's', type: 'answer' }), GRACE, 'No ask for q1 reached the server.'),
    assume(sendsMatching({ from: 's', type: 'answer' }), GRACE, 'No second ask for q1 reached the server.'),
    heal('late'),
    assume(reports('c1', 'q1'), GRACE, 'The test released two answers, but c1 did not then report q1.'),
    never(reports('c1', 'q1'), 500, 'c1 reported the answer to q1 twice.'),
    end(),
  ],
});

const lossyStorm = partB.storm({
  id: 'lossy-storm',
  title: 'messages are lost, duplicated and reordered; nodes pause',
  seeds: 200,
  properties: [warmUp.answeredOnce, warmUp.answerMatches, warmUp.statusCountsQuestions, warmUp.everyQuestionAnswered],
  world: (draw) =>
    anyWorld(draw, 1500, (clients) => ({
      filters: [
        ...maybe(draw, 'loss', [drop({ chance: draw.between(0.1, 0.3, 'loss') })]),
        ...maybe(draw, 'copies', [duplicate({ chance: 0.2 }, [0, 400])]),
        ...maybe(draw, 'order', [filters.reorder({ chance: 0.2 }, [10, 120])]),
      ],
      faults: maybe(
        draw,
        'pauses',
        [0, 1, 2].map(
          (i): Fault => ({
            kind: 'pause',
            node: draw.pick([...clients, 's', 's'], 'pause', i),
            at: draw.between(i * 500, i * 500 + 400, 'pause at', i),
            for: draw.between(20, 200, 'pause for', i),
          }),
        ),
      ),
      healAt: 1700,
      until: 2500,
    })),
});

export const workedExample = propertyTest({
  id: 'worked-example',
  title: 'the history that the handout explains',
  part: 'C',
  ownRule: {
    id: 'histories-worked',
    class: 'result',
    rule: 'h0, the worked example in the handout.',
    source: 'handout, part C',
    cause: 'The answer is in the handout, with the diagram of h0.',
    lecture: '00b-consistency/notes.md#consistency-models',
  },
  call: { file: 'histories.ts', export: 'classify' },
  cases: { table: [['h0']] },
  check: (_args, answer) =>
    answer === 'sequential' ? undefined : 'the handout explains, below the diagram, why a different model is correct.',
});

/** The client is scripted, so this test does not depend on yours. */
const restartedServer = scriptedD.scenario({
  id: 'restarted-server',
  title: 'the server is asked two questions, crashes, and is asked again',
  properties: [],
  ownRule: warmUp.sameTicketAfterCrash,
  world: world(1, { until: 5 * GRACE }),
  script: [
    asks('c1', 'q1'),
    assume(gives('q1'), GRACE, 'The server never answered q1.'),
    asks('c1', 'q2'),
    assume(gives('q2', 2), GRACE, 'The server never gave q2 ticket 2.'),
    crash('s'),
    wait(5),
    restart('s'),
    asks('c1', 'q2'),
    never(anyTicketBut('q2', 2), 1000, 'After the crash, c1 asked q2 again and did not get ticket 2 again.'),
    asks('c1', 'q3'),
    never(anyTicketBut('q3', 3), 1000, 'After the crash, the next question (q3) did not get the next ticket (3).'),
    asks('c1', 'q2'),
    assume(gives('q2', 2), GRACE, 'After the crash, c1 asked q2 once more and did not get ticket 2.'),
    asks('c1', 'q3'),
    assume(gives('q3', 3), GRACE, 'After the crash, c1 asked q3 once more and did not get ticket 3.'),
    end(),
  ],
});

export const publicTests: readonly Test[] = [
  hello,
  threeClients,
  lostAsk,
  lateAnswers,
  lossyStorm,
  workedExample,
  restartedServer,
];

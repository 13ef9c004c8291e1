/** What `lockstep play 00` offers. */
import {
  type Challenge,
  filters,
  type MessageFilter,
  type Playground,
  type PlaygroundWorld,
  record,
  roleOf,
  Type,
  typed,
} from '#course';
import { Answered, type Message, Nothing, Request, ServerStatus } from '../messages.ts';
import * as warmUp from './index.ts';

const { milestone, prune } = typed<warmUp.WarmUpTypes>();
const { delay, drop } = filters;
const { clientProtocol, cast, question } = warmUp;

/**
 * The student's own client and server. Unlike in the graded tests of part D, a client can be crashed
 * too, which the lab does not ask it to survive, so its status may show any count.
 */
const serverProtocol = {
  ...clientProtocol,
  id: 'tickets',
  roles: {
    client: roleOf('Client', { request: Request, output: Answered, status: record({ waiting: Type.Integer() }) }),
    server: roleOf('Server', { request: Nothing, output: Nothing, status: ServerStatus }),
  },
};

const questions = [
  { at: 2, node: 'c1', request: question('q1') },
  { at: 8, node: 'c2', request: question('q2') },
];

const twoClients = (filters: readonly MessageFilter[]): Pick<PlaygroundWorld, 'plan' | 'buttons' | 'msPerSecond'> => ({
  plan: { nodes: cast(2, 50), network: { delay: [8, 10], filters }, requests: questions },
  buttons: [{ label: 'ask', nodes: ['c1', 'c2'], request: (nth) => question(`q${questions.length + nth}`) }],
  msPerSecond: 10,
});

const forClients = {
  protocol: clientProtocol,
  properties: [warmUp.answeredOnce, warmUp.answerMatches, warmUp.statusCountsQuestions],
  outsideModel: ['crash'],
} as const;

const threeAsks = prune({
  initial: () => ({ sent: 0, received: 0 }),
  on: {
    send: (state, { message }) => ({ ...state, sent: state.sent + Number(message.type === 'ask') }),
    deliver: (state, { message }) => ({ ...state, received: state.received + Number(message.type === 'ask') }),
  },
  when: ({ sent, received }) => sent > 3 || received > 3,
});

const oneQuestion: Pick<Challenge, 'stage' | 'nodes' | 'network' | 'requests' | 'prunes'> = {
  stage: { timer: () => 'Time out' },
  nodes: cast(1).map((it) => ({ ...it, options: { server: 's', resendMs: 100, questions: ['q1', 'q2'] } })),
  network: 'set',
  requests: questions.slice(0, 1),
  prunes: [threeAsks],
};

const twoQuestions = questions.map((it) => ({ ...it, node: 'c1' }));

const reports = (id: string, ticket: number) => ({
  output: ({ value }: { value: Answered }) => value.id === id && value.ticket === ticket,
});

const answers = (id: string, ticket: number) => ({
  send: ({ message }: { message: Message }) =>
    message.type === 'answer' && message.id === id && message.ticket === ticket,
});

const bothAnswered = milestone({
  what: 'the client can report answers to two different questions',
  requests: twoQuestions,
  facts: [reports('q1', 1), reports('q2', 2)],
});

export const playground: Playground = {
  worlds: [
    { id: 'reliable', title: 'A reliable network', parts: 'A', ...forClients, ...twoClients([]) },
    {
      id: 'lossy',
      title: 'A lost ask and a late answer',
      parts: 'B',
      ...forClients,
      ...twoClients([drop({ from: 'c1', type: 'ask', nth: 1 }), delay({ to: 'c2', type: 'answer', nth: 1 }, 75)]),
    },
    {
      id: 'your-server',
      title: 'Your own server',
      parts: 'D',
      protocol: serverProtocol,
      properties: [warmUp.executedAtMostOnce],
      ...twoClients([drop({ to: 'c1', type: 'answer', window: [0, 50] })]),
    },
  ],
  challenges: [
    {
      id: 'report-twice',
      title: 'Make a client report twice',
      twist: 'The client treats a repeated answer as a new one.',
      difficulty: 1,
      objective: 'Make the client report two answers to one question.',
      task:
        'The client c1 asks the server s for a numbered ticket, and asks again if its timer fires first. The server ' +
        'issues a new ticket for every ask. The client ignores an answer only if it has seen exactly the same one ' +
        'before.',
      hints: [
        'A copy of an answer will not fool the client. It needs two different tickets.',
        'Let the ask reach the server twice, and then deliver both answers.',
      ],
      limits: 'asking one question up to three times',
      headline: 'Two answers to one question',
      moral:
        'The question reached the server twice, and got two tickets. The answers differed, so the client took the ' +
        'second for a new one. Any retry can cause this, because a client cannot tell a slow answer from a lost one.',
      fix: 'The client must recognise duplicates by the id of the question, not by the contents of the answer.',
      tutorial: [
        { move: 'request c1', text: 'You decide what happens next. Press “Ask q1” to make c1 ask its question.' },
        { move: 'deliver c1 s ask', text: 'A message arrives only if you deliver it. Press the envelope.' },
        { move: 'fire c1 q1', text: 'Leave that answer on its way. Let c1 time out, as if it had waited too long.' },
        { move: 'deliver c1 s ask', text: 'c1 has asked the same question again. Deliver it.' },
        { move: 'deliver s c1 answer', text: 'Now two answers are on their way. Deliver the one with ticket 1.' },
        {
          move: 'deliver s c1 answer 2',
          text: 'Deliver ticket 2 to win. (To save a move next time, use “Again” to deliver the question twice.)',
        },
      ],
      variant: 'a-new-ticket-is-news',
      repair: {
        runsOn: 'the client',
        question: 'The two answers had different keys, so the second looked new. What do they have in common?',
        reference: 'const key = id;',
        stillWorks: [bothAnswered],
      },
      step: 'B2',
      protocol: clientProtocol,
      goal: warmUp.answeredOnce,
      ...oneQuestion,
    },
    {
      id: 'two-tickets',
      title: 'Get two tickets for one question',
      twist: 'The server stores its counter, but not its answers.',
      difficulty: 1,
      objective: 'Make the server issue two different tickets for one question.',
      task:
        'The client c1 asks the server s for a numbered ticket. This server remembers each question, so a repeated ' +
        'ask gets the same ticket. But only its ticket counter survives a crash.',
      hints: [
        'What does the server need in order to recognise a question, and how can you take that away?',
        'Deliver the ask. Then crash the server, restart it, and deliver the same ask again.',
      ],
      limits: 'one crash of the server, and asking one question up to three times',
      headline: 'Two tickets for one question',
      moral: 'The crash erased the server’s memory of the question, so it took the repeated ask for a new one.',
      fix:
        'Before it answers, the server must store which question got which ticket. After ' +
        'a crash, it reads that back.',
      variant: 'counter-only',
      repair: {
        runsOn: 'the server',
        question: 'The server saved its counter, but not which question had which ticket. What else must it save?',
        reference: "this.save('count', this.count);\nthis.save('tickets', this.tickets);",
        stillWorks: [
          milestone({
            what: 'a restarted server can repeat its answers to two different questions',
            requests: twoQuestions,
            facts: [answers('q1', 1), answers('q2', 2), { crash: () => true }, answers('q1', 1), answers('q2', 2)],
          }),
          milestone({
            what: 'a restarted server can tell how many tickets it has issued',
            facts: [{ status: ({ before, after }) => before === null && after?.tickets === 1 }],
          }),
        ],
      },
      step: 'D2',
      protocol: serverProtocol,
      goal: warmUp.executedAtMostOnce,
      crashes: { most: 1, among: ['s'] },
      ...oneQuestion,
    },
  ],
  example: {
    world: 'lossy',
    actions: [],
    moments: [
      { at: 30, caption: 'Both clients wait. The ask for q1 was lost, and the answer to q2 is slow.' },
      {
        at: 69,
        caption: 'Neither can tell which happened, so both ask again. The server issues a second ticket for q2.',
      },
      { at: 100, caption: 'Each client reports one ticket. When ticket 1 finally arrives, c2 ignores it.' },
    ],
    alt:
      'Two clients each ask twice. The server issues ticket 2 for question q1, and tickets 1 and 3 for q2. ' +
      'Client c1 reports ticket 2, and c2 reports only ticket 3.',
  },
};

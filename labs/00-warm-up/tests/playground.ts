/** What `lockstep play 00` offers. */
import {
  type Challenge,
  type MessageFilter,
  type Playground,
  type PlaygroundWorld,
  record,
  roleOf,
  Type,
  typed,
} from '#course';
import { Answered, Nothing, Request, ServerStatus } from '../messages.ts';
import * as warmUp from './rules/index.ts';

const { prune } = typed<warmUp.WarmUpTypes>();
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

const oneQuestion: Pick<Challenge, 'nodes' | 'network' | 'requests' | 'prunes'> = {
  nodes: cast(1),
  network: 'set',
  requests: questions.slice(0, 1),
  prunes: [threeAsks],
};

export const playground: Playground = {
  worlds: [
    { id: 'reliable', title: 'A reliable network', parts: 'A', ...forClients, ...twoClients([]) },
    {
      id: 'lossy',
      title: 'A lost ask and a late answer',
      parts: 'B',
      ...forClients,
      ...twoClients([
        { from: 'c1', type: 'ask', nth: 1, then: { kind: 'drop' } },
        { to: 'c2', type: 'answer', nth: 1, then: { kind: 'deliver', delay: 75 } },
      ]),
    },
    {
      id: 'your-server',
      title: 'Your own server',
      parts: 'D',
      protocol: serverProtocol,
      properties: [warmUp.executedAtMostOnce],
      ...twoClients([{ to: 'c1', type: 'answer', window: [0, 50], then: { kind: 'drop' } }]),
    },
  ],
  challenges: [
    {
      id: 'report-twice',
      title: 'Make a client report twice',
      task:
        'This client retries, and it ignores an answer if it has seen exactly the same one before. ' +
        'Ask it one question, and make it report two answers.',
      hint: 'A copy of an answer will not fool it. What does the server do if the client runs out of patience?',
      limits: 'one question and three asks',
      moral:
        'A client cannot tell a slow answer from a lost one, so even a retry can cause a duplicate. ' +
        'Recognise duplicates by the id of the question, not by the contents of the answer.',
      variant: 'a-new-ticket-is-news',
      protocol: clientProtocol,
      goal: warmUp.answeredOnce,
      ...oneQuestion,
    },
    {
      id: 'two-tickets',
      title: 'Get two tickets for one question',
      task:
        'This server recognises a repeated question, and it keeps its ticket counter on disk. ' +
        'Make it issue two different tickets for one question.',
      hint: 'The counter survives a crash. What else does the server need in order to recognise a question?',
      limits: 'one question, three asks and one crash of the server',
      moral: 'Duplicate detection must survive a crash too: the server has to store which question got which ticket.',
      variant: 'counter-only',
      protocol: serverProtocol,
      goal: warmUp.executedAtMostOnce,
      crashes: { most: 1, nodes: ['s'], betweenHandlers: true },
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

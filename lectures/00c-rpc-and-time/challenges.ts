import type { FactTest } from '#course';
import type { ChapterChallenge } from '#figure';
import { atMostOnce } from './at-most-once.ts';
import { stage } from './stage.ts';

const reports = (outcome: string): FactTest => ({
  output: ({ value }) => (value as { type: string }).type === outcome, // every output has a type
});

export const challenges: ChapterChallenge[] = [
  {
    id: 'pay-twice',
    title: 'Make one call pay twice',
    twist: 'The client hides an error by calling again.',
    difficulty: 2,
    objective: 'Make the server execute one payment twice.',
    task:
      'The server s remembers which calls it has executed, until it crashes. To be safe, it takes a new incarnation ' +
      'number at each restart, and refuses calls that carry an old one. But the client c hides errors: it sends a ' +
      'refused call again, with the new number.',
    hints: [
      'A refusal says that this copy of the call was not executed. What about an earlier copy?',
      'Let s execute the call, but keep the result from c. Crash and restart s, and deliver the same call again.',
      'Deliver the refusal to c, and then its new call to s.',
    ],
    limits: 'one call and one crash of the server',
    headline: 'One call pays twice',
    moral:
      'The server executed the call, crashed, and refused a second copy. The client took that to mean that nothing ' +
      'had been paid, but a refusal says nothing about earlier attempts.',
    fix:
      'The client must report that the outcome is unknown. A retry is safe only if the server stores the id of each ' +
      'call atomically with its effect.',
    repair: {
      runsOn: 'the client',
      question:
        'After a refusal, the client cannot know whether it has paid. What should it do, instead of calling again?',
      reference: "this.report('unknown');",
      stillWorks: [
        { what: 'a payment can succeed', facts: [reports('succeeded')] },
        {
          what: 'the user can be told that the outcome is unknown',
          facts: [{ crash: () => true }, reports('unknown')],
        },
      ],
    },
    roles: { client: 'ResendingClient', server: 'Server' },
    nodes: [
      { id: 'c', role: 'client' },
      { id: 's', role: 'server' },
    ],
    network: 'set',
    stage,
    requests: [{ at: 0, node: 'c', request: { type: 'pay' } }],
    crashes: { most: 1, among: ['s'] },
    goal: atMostOnce,
  },
];

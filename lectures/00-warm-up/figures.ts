/** Runs of lab 00's solution and of its known-wrong variants. */
import { figure, filters, script } from '#figure';
import { answeredOnce, asks, cast, executedAtMostOnce } from '#lab/00-warm-up';

const { crashInside, restart, wait } = script;
const { delay, drop } = filters;

const tickets = {
  lab: '00',
  label: ({ type, id, ticket }: { type: string; id: string; ticket?: number }) =>
    type === 'ask' ? `question ${id}` : `ticket ${ticket} for ${id}`,
};

export const silence = figure({
  ...tickets,
  test: 'lost-ask',
  world: {
    nodes: cast(1),
    network: {
      delay: 5,
      filters: [drop({ nth: 1 })],
    },
    until: 250,
  },
  script: [asks('c1', 'q1')],
  marks: [
    'c1 … ask … q1 … dropped',
    's receives ask … ticket=1 … dropped',
    'c1: timer q1',
    'c1 receives answer … ticket=2 … answered',
  ],
});

export const reportedTwice = figure({
  ...tickets,
  variant: 'no-duplicate-check',
  properties: [answeredOnce],
  world: {
    nodes: cast(1),
    network: { delay: 5, filters: [delay({ type: 'answer', nth: 1 }, 130)] },
    until: 200,
  },
  script: [asks('c1', 'q1')],
  breaks: 'answered-once',
  marks: ['c1: timer q1', 'c1 receives answer … ticket=2 … answered', 'c1 receives answer … ticket=1 … answered'],
  never: ['… dropped'],
});

export const twoWrites = figure({
  ...tickets,
  variant: 'question-then-counter',
  properties: [executedAtMostOnce],
  world: { nodes: cast(2), network: { delay: 5 }, until: 150 },
  script: [crashInside('s', 1), asks('c1', 'q1'), wait(20), restart('s'), wait(10), asks('c2', 'q2')],
  state: ({ node, stored }) =>
    node === 's' ? { counter: stored('counter') ?? 0, q1: stored('ticket of q1'), q2: stored('ticket of q2') } : {},
  breaks: 'executed-at-most-once',
  marks: [
    's receives ask … q1 … stores … q1 … 1',
    's crashes',
    's receives ask … q2 … ticket=1',
    'c1 receives answer … q1 … ticket=1',
  ],
});

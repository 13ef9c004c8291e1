/** The model checks: every schedule of a small world. */
import { type ModelCheck, typed } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { prune } = typed<warmUp.WarmUpTypes>();

/** A client may keep asking forever, so a schedule ends after four asks have been sent (or delivered). */
const fourAsks = (kind: 'send' | 'deliver'): NonNullable<ModelCheck['prunes']> => [
  prune({
    initial: () => ({ asks: 0 }),
    on: {
      [kind]: (state: { asks: number }, { message }: { message: warmUp.Message }) =>
        message.type === 'ask' ? { asks: Math.min(state.asks + 1, 5) } : state,
    },
    when: ({ asks }: { asks: number }) => asks > 4,
  }),
];

export const modelChecks = [
  warmUp.partB.modelCheck({
    id: 'two-questions',
    title: 'one client, two questions, and any message may be lost or duplicated: every schedule',
    nodes: warmUp.cast(1),
    network: 'set',
    requests: ['q1', 'q2'].map((id, at) => ({ at, node: 'c1', request: warmUp.question(id) })),
    properties: [warmUp.answeredOnce, warmUp.answerMatches],
    prunes: fourAsks('deliver'),
    bounds: { states: 200_000 },
  }),
  warmUp.partD.modelCheck({
    id: 'server-crashes',
    title: 'two clients ask, and the server crashes between any two effects: every schedule',
    nodes: warmUp.cast(2),
    network: 'multiset',
    requests: ['1', '2'].map((nth, at) => ({ at, node: `c${nth}`, request: warmUp.question(`q${nth}`) })),
    crashes: { most: 2, among: ['s'] },
    properties: [warmUp.executedAtMostOnce],
    prunes: fourAsks('send'),
    bounds: { states: 200_000 },
  }),
];

/** Part D: what a decision costs when nothing goes wrong. */

import {
  type Draw,
  type PlannedWorld,
  type Rule,
  type SingleMetricTest,
  type StatisticalTest,
  statisticalTest,
  typed,
  within,
} from '#course';
import { notReady, stuckProposer } from '../causes/progress.ts';
import { needlessMessage } from '../causes/proposer.ts';
import { findings } from '../causes/run.ts';
import { promises } from '../worlds/domain.ts';
import { deltaOf, isLearner, learnedIn, ofPartD, type PaxosTypes, protocol, valueIn } from './protocol.ts';
import { lead, propose } from './scripts.ts';
import { agents, type Cast } from './worlds.ts';

const { fold } = typed<PaxosTypes>();

export const decisionDelays: Rule = {
  id: 'decision-delays',
  class: 'cost',
  rule:
    'A lone proposer’s value is learned four message delays after the request, or five via a distinguished ' +
    'learner. In a duel, fewer than twenty proposals in a row are pre-empted.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause:
    'There is no time to wait for anything else: all prepares must leave as soon as the request arrives, and all ' +
    'accepts as soon as a promise completes the majority.',
  lecture: 'what-a-decision-costs',
};

export const stableProposer: Rule = {
  id: 'stable-proposer',
  class: 'cost',
  rule:
    'If a proposer was told to lead, its value is learned two message delays after the request, or three via a ' +
    'distinguished learner. Until the request, it does not repeat a successful phase 1 without a reason.',
  source: 'Lamport 2001, §3',
  cause: [
    {
      saying: ['message delays'],
      text:
        'Two delays leave time only for phase 2. So `lead` must run phase 1 and keep the promises, and `propose` ' +
        'must send all the accepts at once.',
    },
    ...findings(needlessMessage, notReady, stuckProposer),
  ],
  lecture: 'what-a-decision-costs',
};

export const messagesPerDecision: Rule = {
  id: 'messages-per-decision',
  class: 'cost',
  rule:
    'With A acceptors and L learners, a decision takes at most 3A + A(L + 1) messages, of which phase 2 takes ' +
    'A + A(L + 1). Nothing more is sent once everyone knows the value.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause: [
    {
      saying: ['messages per decision'],
      text:
        'The limit allows each acceptor one prepare, one promise and one accept, and one `accepted` to each learner ' +
        'and to the proposer that asked. The count goes on after the decision, when the test sends `propose` and ' +
        '`lead` again.',
    },
    ...findings(needlessMessage),
  ],
  lecture: 'what-a-decision-costs',
};

/**
 * One proposer is given a value and runs uncontested, since the other receives no requests. If it leads, the value
 * arrives after phase 1. Long after the decision it is asked to propose another value and to lead, and must do
 * nothing. Queries are lost and not counted, since `learner-asks` judges them.
 */
export function decision(draw: Draw, { leads = false, ...cast }: Cast & { readonly leads?: boolean }): PlannedWorld {
  const delta = within(draw, promises.delta, 'delta');
  const node = draw.pick(['p1', 'p2'], 'proposer');
  const requests = [
    ...(leads ? [{ at: 1, node, request: lead }] : []),
    { at: (leads ? 6 : 0) * delta + 1, node, request: propose('x') },
    { at: 90 * delta, node, request: propose('y') },
    { at: 95 * delta, node, request: lead },
  ];
  const nodes = agents({ proposers: 2, learners: 2, delta, ...cast });
  const network = { delay: delta, filters: [{ type: 'query', then: { kind: 'drop' } }] } as const;
  return { plan: { nodes, network, requests, until: 120 * delta } };
}

interface Decision {
  readonly learners: number;
  /** Δ, µs. */
  readonly delta: number;
  /** When the value arrived, or 0 if it has not. */
  asked: number;
  learned: number;
  /** When the last learner learned. */
  last: number;
  /** Messages before the first accept, and from then on. */
  before: number;
  since: number;
}

/** A metric that is defined only for runs in which all learners learn. */
const metric = (of: (state: Decision) => number): SingleMetricTest['fold'] =>
  fold({
    initial: (context): Decision => ({
      learners: context.nodes.filter(isLearner).length,
      delta: deltaOf(context),
      asked: 0,
      learned: 0,
      last: 0,
      before: 0,
      since: 0,
    }),
    on: {
      request(state: Decision, fact) {
        if (valueIn(fact) !== undefined) state.asked ||= fact.at;
        return state;
      },
      output: (state: Decision, fact) =>
        learnedIn(fact) === undefined ? state : { ...state, learned: state.learned + 1, last: fact.at },
      send(state: Decision, { node, to, message: { type } }) {
        if (node !== to && type !== 'query') state[state.since > 0 || type === 'accept' ? 'since' : 'before'] += 1;
        return state;
      },
    },
    metric: (state: Decision) => (state.learned < state.learners ? undefined : of(state)),
  });

export const delays = metric(({ asked, last, delta }) => (last - asked) / delta);
export const messages = metric(({ before, since }) => before + since);
export const messagesOfPhase2 = metric(({ since }) => since);

type Cost = Pick<SingleMetricTest, 'id' | 'title' | 'ownRule' | 'world' | 'fold' | 'unit'>;

/**
 * A statistical test whose mean must not exceed `most`. Messages are counted with all of the student's agents, and
 * delays with the proposer alone, because parts A and C already charge for a slow acceptor or learner.
 */
export const cost = (test: Cost, most: number): StatisticalTest =>
  statisticalTest({
    ...test,
    part: 'D',
    protocol: test.fold === delays ? ofPartD : protocol,
    runs: 5,
    reference: { mean: most, tolerance: 0.01, runs: 4000, atMost: true },
    published: { value: `${most}`, source: test.ownRule.source },
  });

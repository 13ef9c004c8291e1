/** Part D: a world with one uncontested decision, and the statistical tests that measure what it costs. */
import {
  type Draw,
  filters,
  type PlannedWorld,
  type SingleMetricTest,
  type StatisticalTest,
  statisticalTest,
  typed,
  within,
} from '#course';
import { deltaOf, isLearner, learnedIn, ofPartD, type PaxosTypes, protocol, valueIn } from '../protocol.ts';
import { agents, type Cast } from './agents.ts';
import { promises } from './domain.ts';
import { lead, propose } from './script-words.ts';

const { fold } = typed<PaxosTypes>();

/**
 * One proposer gets a value and runs uncontested, since the other receives no requests. If it leads, the value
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
  const network = { delay: delta, filters: [filters.drop({ type: 'query' })] };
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

type Cost = Pick<SingleMetricTest, 'id' | 'title' | 'ownRule' | 'world' | 'fold' | 'unit'> & { readonly most: number };

/**
 * A statistical test whose mean must not exceed `most`. Messages are counted with all of the student's agents, and
 * delays with the proposer alone, because parts A and C already charge for a slow acceptor or learner.
 */
export const cost = ({ most, ...test }: Cost): StatisticalTest =>
  statisticalTest({
    ...test,
    part: 'D',
    protocol: test.fold === delays ? ofPartD : protocol,
    runs: 5,
    reference: { mean: most, tolerance: 0.01, runs: 4000, atMost: true },
    published: { value: `${most}`, source: test.ownRule.source },
  });

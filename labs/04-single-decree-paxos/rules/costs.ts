/** Part D: what a decision costs when nothing goes wrong. */
import {
  type Draw,
  type Measure,
  measure,
  type PlannedWorld,
  type Rule,
  type SingleMeasure,
  typed,
  within,
} from '#course';
import { promises } from './domain.ts';
import { deltaOf, isLearner, ofPartD, type PaxosTypes, protocol, valueIn } from './protocol.ts';
import { lead, propose } from './scripts.ts';
import { agents, type Cast } from './worlds.ts';

const { fold } = typed<PaxosTypes>();

export const decisionDelays: Rule = {
  id: 'decision-delays',
  rule: 'A lone proposer’s value is learned four message delays after the request; five through a distinguished learner.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause:
    'Something waits that need not. Send the prepares when the request comes, and the accepts when a promise completes the majority; a learner learns when an `accepted` completes it.',
  lecture: 'what-a-decision-costs',
};

export const stableProposer: Rule = {
  id: 'stable-proposer',
  rule: 'If a proposer was told to lead, its value is learned two message delays after the request; three through a distinguished learner.',
  source: 'Lamport 2001, §3',
  cause:
    'On `lead` do phase 1 and keep the majority’s promises; on `propose` send the accepts at once. A new number throws the promises away: perhaps `propose` begins phase 1 again, or the timer of phase 1 goes on while you are `ready`.',
  lecture: 'what-a-decision-costs',
};

export const messagesPerDecision: Rule = {
  id: 'messages-per-decision',
  rule: 'With A acceptors and L learners a decision takes at most 3A + A(L + 1) messages, and A + A(L + 1) after `lead`. When everybody knows the value, nothing more is sent.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause:
    'Something is sent twice, or to agents that do not need it. Or an attempt begins when the value is known: because of a timer that goes on, a late refusal or another request.',
  lecture: 'what-a-decision-costs',
};

/**
 * One proposer gets a value, alone and undisturbed: the other is asked for nothing. If it leads, the value comes after phase 1
 * and before learners ask. Long after the decision it is asked for another value, and to lead: there is nothing to do.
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
  return { plan: { nodes, network: { delay: delta }, requests, until: 120 * delta } };
}

interface Decision {
  readonly learners: number;
  /** Δ, µs. */
  readonly delta: number;
  /** When the value came; 0: it has not. */
  asked: number;
  learned: number;
  /** When the last learner learned. */
  last: number;
  /** Messages before the value came, and since. */
  before: number;
  since: number;
}

/** The figure of a run in which all learners learn. */
const figure = (of: (state: Decision) => number): SingleMeasure['fold'] =>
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
      output: (state: Decision, { at }) => ({ ...state, learned: state.learned + 1, last: at }),
      send(state: Decision, { node, to }) {
        if (node !== to) state[state.asked === 0 ? 'before' : 'since'] += 1;
        return state;
      },
    },
    figure: (state: Decision) => (state.learned < state.learners ? undefined : of(state)),
  });

export const delays = figure(({ asked, last, delta }) => (last - asked) / delta);
export const messages = figure(({ before, since }) => before + since);
export const messagesOnceAsked = figure(({ since }) => since);

type Cost = Pick<SingleMeasure, 'id' | 'title' | 'ownRule' | 'world' | 'fold' | 'unit'>;

/** A measure that must not come to more than `most`. Without `lead`, it is about all agents of the student. */
export const cost = (test: Cost, most: number, how: { readonly leads?: boolean } = {}): Measure =>
  measure({
    ...test,
    part: 'D',
    protocol: how.leads ? ofPartD : protocol,
    runs: 5,
    reference: { mean: most, tolerance: 0.01, runs: 4000, atMost: true },
    published: { value: `${most}`, source: test.ownRule.source },
  });

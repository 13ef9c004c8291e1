/** The statistical test: how many messages an answer costs. */
import { filters, statisticalTest, typed } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { endsWhen, fold, workload } = typed<warmUp.WarmUpTypes>();
const { question, world } = warmUp;
const { drop } = filters;

const QUESTIONS = 6;
/** In ms. Only a slow client still has questions by then. */
const LOSSES_END = 12_000;

/** Asks each question once the previous one is answered, so the metric counts only the work for one answer. */
const oneByOne = workload<number>({
  init: () => ({ state: 1, requests: [{ node: 'c1', after: 0, request: question('q1') }] }),
  onOutput(current, _node, output) {
    if (output.id !== `q${current}`) return { state: current };
    const next = current + 1;
    return { state: next, requests: next > QUESTIONS ? [] : [{ node: 'c1', after: 1, request: question(`q${next}`) }] };
  },
});

/**
 * A try consists of an ask and, four times in five, an answer. Both arrive in 0.8² of the tries. That makes (1 + 0.8) /
 * 0.64 = 2.8125 messages per answer for any client that waits at least a round trip (≤ 20 ms) between tries, whatever
 * its timer. The closest wrong programs need 3.9 (a timer of half a round trip) and 4.1 (two asks at a time).
 */
export const cost = statisticalTest({
  id: 'cost',
  title: 'messages sent per answer when one in five is lost',
  part: 'B',
  ownRule: warmUp.messagesPerAnswer,
  protocol: warmUp.clientProtocol,
  runs: 100,
  world: (draw) => ({
    ...world(
      1,
      {
        filters: [drop({ chance: 0.2 })],
        healAt: LOSSES_END,
        until: LOSSES_END + warmUp.graceAfter(LOSSES_END),
        endsWhen: endsWhen<number>({ holds: (_, current) => current > QUESTIONS, for: 0 }),
      },
      warmUp.anyPatience(draw),
    ),
    workload: oneByOne,
  }),
  fold: fold({
    initial: () => ({ messages: 0, answers: 0, arrived: false }),
    on: {
      deliver: (state, fact) =>
        warmUp.answerFrom('s', fact)?.id === `q${state.answers + 1}` ? { ...state, arrived: true } : state,
      send: (state, { node, to }) => ({ ...state, messages: state.messages + (node === to ? 0 : 1) }),
      output: (state, { value }) =>
        state.arrived && value.id === `q${state.answers + 1}`
          ? { ...state, answers: state.answers + 1, arrived: false }
          : state,
    },
    metric: ({ messages, answers }) => (answers === QUESTIONS ? messages / QUESTIONS : undefined),
  }),
  unit: 'messages per answer',
  reference: { mean: 2.8136, tolerance: 0.5, runs: 6000, atMost: true },
});

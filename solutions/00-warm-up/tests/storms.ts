/** Lab 00, random schedules: many questions, partitions, the cost of an answer, and server crashes. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type FaultProfile,
  type MessageFilter,
  maybe,
  type NodeId,
  statisticalTest,
  typed,
  unscored,
} from '#course';
import * as warmUp from '#lab/00-warm-up';

const { endsWhen, workload, fold } = typed<warmUp.WarmUpTypes>();

const { anyWorld, question, world } = warmUp;

/** Omits the rules of part B, so a student who is halfway through that part keeps the points for part A. */
export const manyQuestions = warmUp.partA.storm({
  id: 'many-questions',
  title: 'one to three clients ask many questions at a time; nothing is lost, but nodes pause',
  seeds: 50,
  properties: [warmUp.answerMatches, warmUp.statusCountsQuestions, warmUp.everyQuestionAnswered],
  world: (draw) =>
    anyWorld(draw, 400, (clients) => ({
      faults: [0, 1, 2].map((i) => ({
        kind: 'pause',
        node: draw.pick([...clients, 's'], 'pause', i),
        at: draw.between(i * 130, i * 130 + 60, 'pause at', i),
        for: draw.between(5, 60, 'pause for', i),
      })),
      until: 700,
    })),
});

/** Two partitions. In half of the runs they are back to back, so up to two seconds pass without an answer. */
function cuts(draw: Draw, clients: readonly NodeId[]): Fault[] {
  const lengths = [0, 1].map((i) => draw.between(200, 1000, 'cut for', i));
  const first = draw.between(0, 100, 'first cut');
  const second = draw.chance('at once') < 0.5 ? first + (lengths[0] ?? 0) : draw.between(1100, 1200, 'second cut');
  return lengths.map((length, i) => {
    const cut = draw.pick([clients, ...clients.map((client) => [client])], 'who', i);
    const outward = draw.chance('outward', i) < 0.5;
    return {
      kind: 'partition',
      at: i === 0 ? first : second,
      for: length,
      sides: outward ? [cut, ['s']] : [['s'], cut],
      oneWay: draw.chance('one way', i) < 0.5,
    };
  });
}

const lossy: FaultProfile = {
  loss: { probability: 0.1 },
  duplication: { probability: 0.15, copies: 2, maxDelay: 400 },
};

/** Questions keep coming long after the network has healed, which exposes a timer that they keep resetting. */
export const partitionStorm = warmUp.partB.storm({
  id: 'partition-storm',
  title: 'clients are cut off from the server, sometimes in one direction only',
  seeds: 80,
  properties: [
    warmUp.answeredOnce,
    warmUp.answerMatches,
    warmUp.lostAskIsSentAgain,
    warmUp.messagesPerAnswer,
    warmUp.everyQuestionAnswered,
  ],
  world: (draw) =>
    anyWorld(draw, 3000, (clients) => ({
      filters: drawFaults(draw, lossy, { nodes: [...clients, 's'], before: 2300 }).filters,
      faults: cuts(draw, clients),
      healAt: 2300,
      until: 3700,
    })),
});

const asks = 6;
/** In ms. Only a slow client still has questions by then. */
const lossesEnd = 12_000;

/** Asks each question once the previous one is answered, so the metric counts only the work for one answer. */
const oneByOne = workload<number>({
  init: () => ({ state: 1, requests: [{ node: 'c1', after: 0, request: question('q1') }] }),
  onOutput(current, _node, output) {
    if (output.id !== `q${current}`) return { state: current };
    const next = current + 1;
    return { state: next, requests: next > asks ? [] : [{ node: 'c1', after: 1, request: question(`q${next}`) }] };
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
        filters: [{ chance: 0.2, then: { kind: 'drop' } }],
        healAt: lossesEnd,
        until: lossesEnd + warmUp.graceAfter(lossesEnd),
        endsWhen: endsWhen<number>({ holds: (_, current) => current > asks, for: 0 }),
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
    metric: ({ messages, answers }) => (answers === asks ? messages / asks : undefined),
  }),
  unit: 'messages per answer',
  reference: { mean: 2.8136, tolerance: 0.5, runs: 6000, atMost: true },
});

export const crashStorm = warmUp.partD.storm({
  id: 'crash-storm',
  title: 'the server crashes between any two of its effects and restarts',
  seeds: 80,
  properties: [warmUp.executedAtMostOnce, unscored(warmUp.serverAnswers)],
  world: (draw) =>
    anyWorld(
      draw,
      1800,
      () => ({
        filters: [
          ...maybe<MessageFilter>(draw, 'loss', [{ chance: 0.15, then: { kind: 'drop' } }]),
          ...maybe<MessageFilter>(draw, 'copies', [
            { chance: 0.15, then: { kind: 'duplicate', copies: 1, spread: [0, 300] } },
          ]),
          ...maybe<MessageFilter>(draw, 'order', [{ chance: 0.15, then: { kind: 'reorder', by: [10, 200] } }]),
        ],
        faults: [0, 1, 2, 3].map((i) => ({
          kind: 'crash',
          node: 's',
          at: draw.between(i * 450 + 100, i * 450 + 400, 'crash at', i),
          u: draw.chance('crash u', i),
          restartAfter: draw.between(10, 200, 'restart after', i),
        })),
        healAt: 2100,
        until: 2700,
      }),
      { grace: warmUp.SERVER_GRACE },
    ),
});

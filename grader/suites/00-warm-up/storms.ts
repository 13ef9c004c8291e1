/** Lab 00, random schedules: many questions, partitions, what an answer costs, and crashes of the server. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type FaultProfile,
  type MessageFilter,
  maybe,
  measure,
  type NodeId,
  typed,
} from '#course';
import * as warmUp from '#lab/00-warm-up';

const { environment, fold } = typed<warmUp.WarmUpTypes>();

const { anyWorld, question, world } = warmUp;

/** Without the rules of part B: while a student is halfway through that part, part A keeps its points. */
export const manyQuestions = warmUp.partA.storm({
  id: 'many-questions',
  title: 'one to three clients ask many questions at a time; nothing is lost, and machines pause',
  seeds: 100,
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

/** Two cuts; in half of the runs one follows the other, so that up to two seconds pass without an answer. */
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

/** Questions keep coming for long after the network has healed, so that a timer which they put off is seen. */
export const partitionStorm = warmUp.partB.storm({
  id: 'partition-storm',
  title: 'clients are cut off from the server, sometimes in one direction only',
  seeds: 200,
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
/** Asks the next question when the one before is answered, so that the figure counts only the work for one answer. */
const oneByOne = environment<number>({
  init: () => ({ state: 1, requests: [{ node: 'c1', after: 0, request: question('q1') }] }),
  onOutput: (state, _node, output) =>
    output.id === `q${state}` && state < asks
      ? { state: state + 1, requests: [{ node: 'c1', after: 1, request: question(`q${state + 1}`) }] }
      : { state },
});

/**
 * A try is an ask and, four times in five, an answer; both arrive in 0.8² of the tries: (1 + 0.8) / 0.64 = 2.8125
 * messages an answer for any client that waits a round trip (≤ 20 ms) before the next try, whatever the timer. The
 * nearest wrong readings: a timer of half a round trip 3.9, two asks at a time 4.1.
 */
export const cost = measure({
  id: 'cost',
  title: 'messages sent for one answer when one in five is lost',
  part: 'B',
  ownRule: warmUp.messagesPerAnswer,
  protocol: warmUp.clientProtocol,
  runs: 100,
  world: (draw) => ({
    ...world(1, { filters: [{ chance: 0.2, then: { kind: 'drop' } }], until: 12_000 }, warmUp.anyPatience(draw)),
    environment: oneByOne,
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
    figure: ({ messages, answers }) => (answers === asks ? messages / asks : undefined),
  }),
  unit: 'messages per answer',
  reference: { mean: 2.8136, tolerance: 0.5, runs: 6000, atMost: true },
});

export const crashStorm = warmUp.partD.storm({
  id: 'crash-storm',
  title: 'the server crashes between any two of its effects and comes back',
  seeds: 200,
  properties: [warmUp.executedAtMostOnce],
  world: (draw) =>
    anyWorld(draw, 1800, () => ({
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
    })),
});

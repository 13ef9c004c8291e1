/** The storms: random schedules with many questions, partitions, bursts and server crashes. */
import {
  type Draw,
  drawFaults,
  type Fault,
  type FaultProfile,
  filters,
  type MessageFilter,
  maybe,
  type NodeId,
  unscored,
  within,
} from '#course';
import * as warmUp from '#lab/00-warm-up';

const { anyWorld, promises } = warmUp;
const { drop, duplicate } = filters;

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

// ── Programs that are correct only up to some size: many questions, large tickets, long waits ────────────────────────

/** In ms: the longest outage, and the longest that a duplicate trails its original. */
const MINUTE = 60_000;

/**
 * Large runs are expensive, so most bursts are small. A long `resendMs` lets even a client that never stops asking
 * reach the end of the run.
 */
function burst(draw: Draw) {
  const { from, to } = promises.backlog;
  const questions = draw.chance('largest') < 0.3 ? to : within(draw, { from, to: from + 40 }, 'burst');
  return { questions, askers: 1, resendMs: within(draw, { from: 200, to: promises.resendMs.to }, 'resendMs') };
}

/** Some messages, among them always the first, arrive again after up to `late` ms. */
const lateCopies = (type: string, chance: number, late: number): MessageFilter[] => [
  duplicate({ type, nth: 1 }, [0.9 * late, late]),
  duplicate({ type, chance }, [0, late]),
];

/** Just below the limits of 31 and 32 bits, so that a burst crosses them, and far beyond. */
const issuedBefore = [2 ** 31 - 50, 2 ** 32 - 50, promises.issued.to];

export const burstStorm = warmUp.partB.storm({
  id: 'burst-storm',
  title: 'many questions wait during a short outage, or a few during a long one; answers are repeated much later',
  seeds: 50,
  features: ['bursts', 'large tickets'],
  properties: [
    warmUp.answeredOnce,
    warmUp.answerMatches,
    warmUp.statusCountsQuestions,
    warmUp.lostAskIsSentAgain,
    warmUp.messagesPerAnswer,
    warmUp.everyQuestionAnswered,
  ],
  world(draw, has) {
    const isLong = draw.chance('long') < 0.25;
    const outage = isLong ? within(draw, { from: MINUTE / 2, to: MINUTE }, 'outage') : draw.between(20, 200, 'outage');
    const late = isLong ? MINUTE : 700;
    const idle = isLong ? draw.between(0, MINUTE / 2, 'idle') : 0;
    const healAt = outage + 500 + late + idle;
    const { plan, ...rest } = anyWorld(
      draw,
      outage,
      (clients) => ({
        filters: lateCopies('answer', 0.05, late),
        faults: [{ kind: 'partition', at: 0, for: outage, sides: [clients, ['s']] }],
        healAt,
        until: healAt + 600,
      }),
      isLong ? { questions: draw.integer(2, 4, 'few') } : burst(draw),
    );
    const issued = has('large tickets') ? draw.pick(issuedBefore, 'issued') : 0;
    const options = { issued: draw.unusual('ticket count', issued, 0) };
    const nodes = plan.nodes.map((node) => (node.id === 's' ? { ...node, options } : node));
    // After a long outage, the last question comes only when its client has been idle for a while.
    const afterIdling = { node: 'c1', at: healAt - 1 };
    const requests = (plan.requests ?? []).map((request, i, all) =>
      isLong && i === all.length - 1 ? { ...request, ...afterIdling } : request,
    );
    return { ...rest, plan: { ...plan, nodes, requests } };
  },
});

// ── The server ───────────────────────────────────────────────────────────────────────────────────────────────────────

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
          ...maybe(draw, 'loss', [drop({ chance: 0.15 })]),
          ...maybe(draw, 'copies', [duplicate({ chance: 0.15 }, [0, 300])]),
          ...maybe(draw, 'order', [filters.reorder({ chance: 0.15 }, [10, 200])]),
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

export const crashesInBursts = warmUp.partD.storm({
  id: 'crashes-in-bursts',
  title: 'the server crashes during and after a burst of questions, and old asks arrive much later',
  seeds: 40,
  features: ['bursts'],
  properties: [warmUp.executedAtMostOnce, unscored(warmUp.serverAnswers)],
  world(draw) {
    const span = draw.between(200, 1000, 'span');
    const late = draw.pick([2000, MINUTE], 'late');
    const crash = (i: number, from: number, to: number): Fault => ({
      kind: 'crash',
      node: 's',
      at: draw.between(from, to, 'crash at', i),
      u: draw.chance('crash u', i),
      restartAfter: draw.between(1, 20, 'restart after', i),
    });
    const faults = [crash(0, 0, span / 2), crash(1, span / 2, span), crash(2, span, span + 400)];
    const healAt = span + 500 + late;
    const plan = { filters: lateCopies('ask', 0.1, late), faults, healAt, until: healAt + 600 };
    return anyWorld(draw, span, () => plan, { ...burst(draw), grace: warmUp.SERVER_GRACE });
  },
});

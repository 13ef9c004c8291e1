/** Lab 00, storms for programs that are correct only up to some size: many questions, large tickets, long waits. */
import { type Draw, type Fault, type MessageFilter, unscored, within } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { anyWorld, promises } = warmUp;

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
  { type, nth: 1, then: { kind: 'duplicate', copies: 1, spread: [0.9 * late, late] } },
  { type, chance, then: { kind: 'duplicate', copies: 1, spread: [0, late] } },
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

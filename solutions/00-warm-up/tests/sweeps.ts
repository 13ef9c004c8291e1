/**
 * The sweeps: a duplicate arrives long after its original, which exposes a node that remembers a question only for a
 * while. Time passes in pauses, because a node that runs for so long may need too many timers. Times are in ms.
 */
import { disturbed, filters, inTurn, type NodeId, type SweepStep, times } from '#course';
import * as warmUp from '#lab/00-warm-up';

const MINUTE = 60_000;
const GAP = 1000;

/**
 * A correct node may catch up on every tick that it has missed. So each pause is short enough for it to do that in one
 * handler, and all together are short enough for it to use a timer for each. An hour would make such a run too slow.
 */
const PAUSES = 11;

/** Enough for a tick in every ms. The default would take a node that ticks every 3 ms for one that never stops. */
const EVENTS_MAX = (PAUSES + 1) * MINUTE;

const pauses = (node: NodeId): SweepStep => ({
  name: `${node} keeps pausing for ${PAUSES} minutes`,
  lasts: PAUSES * MINUTE,
  at: (at) => ({ faults: times(PAUSES, (i) => ({ kind: 'pause', node, at: at + i * MINUTE, for: MINUTE - GAP })) }),
});

/** A cache may drop its old entries only when it gets a new one. */
const newQuestion: SweepStep = {
  name: 'c1 gets a new question',
  at: (at) => ({ requests: [{ at, node: 'c1', request: warmUp.question('q2') }] }),
};

/** c1 asks q1, the steps follow, and then the first message of this type arrives again. */
function lateDuplicate(type: 'ask' | 'answer', steps: readonly SweepStep[]) {
  const { parts, end } = inTurn(steps, { from: GAP, gap: GAP });
  const { plan } = warmUp.world(1, {
    requests: [{ at: 0, node: 'c1', request: warmUp.question('q1') }],
    filters: [filters.duplicate({ type, nth: 1 }, end)],
    until: end + GAP,
  });
  return { plan: { ...disturbed(plan, ...parts), eventsMax: EVENTS_MAX } };
}

export const oldAnswer = warmUp.partB.sweep({
  id: 'old-answer',
  title: 'an answer arrives again after more than ten minutes',
  properties: [warmUp.answeredOnce, warmUp.answerMatches],
  dimensions: { meanwhile: [[pauses('c1')], [pauses('c1'), newQuestion]] },
  world: ({ meanwhile }) => lateDuplicate('answer', meanwhile),
});

export const oldAsk = warmUp.scriptedD.sweep({
  id: 'old-ask',
  title: 'an ask arrives again after more than ten minutes',
  properties: [warmUp.executedAtMostOnce],
  dimensions: { meanwhile: [[pauses('s')], [pauses('s'), newQuestion]] },
  world: ({ meanwhile }) => lateDuplicate('ask', meanwhile),
});

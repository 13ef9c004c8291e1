/** Scenarios of part B: a client gets its answer, whatever is lost and however long that takes. */
import { filters, script } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { asks, GRACE, partB, question, reports, world } = warmUp;
const { end, expect, output, wait } = script;
const { drop } = filters;

/** In ms. This scenario decides whether a client gives up, so it asks only that it tries again, not how soon. */
const PATIENCE = 60_000;

const lostAnswer = partB.scenario({
  id: 'lost-answer',
  title: 'the first answer is lost, and the client has a minute to get another',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: world(1, { filters: [drop({ type: 'answer', nth: 1 })], until: PATIENCE + 100 }),
  script: [
    asks('c1', 'q1'),
    expect(
      reports('c1', 'q1'),
      PATIENCE,
      "c1 reported no answer to q1. The test drops only the server's first answer, if it sends one.",
    ),
    end(),
  ],
});

/**
 * In ms. Even a client that waits the maximum of 500 ms has to ask 120 times. The partitions in the storms are too
 * short to test that.
 */
const OUTAGE = 60_000;
const OUTAGE_GRACE = warmUp.graceAfter(OUTAGE);

const longOutage = partB.scenario({
  id: 'long-outage',
  title: 'every ask is lost for a minute',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: world(1, {
    filters: [drop({ type: 'ask', window: [0, OUTAGE] })],
    until: OUTAGE + OUTAGE_GRACE + 100,
  }),
  script: [
    asks('c1', 'q1'),
    wait(OUTAGE),
    expect(
      reports('c1', 'q1'),
      OUTAGE_GRACE,
      'Asks get through again after a minute, but c1 reported no answer to q1.',
    ),
    end(),
  ],
});

/** In ms. It is as long as the longest outage, so a client cannot tell the two apart by the silence alone. */
const IDLE = 60_000;

const longIdle = partB.scenario({
  id: 'long-idle',
  title: 'a client has nothing to ask for a minute, and then gets another question',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: world(1, { until: IDLE + 2 * GRACE + 100 }),
  script: [
    asks('c1', 'q1'),
    expect(reports('c1', 'q1'), GRACE, 'Nothing was lost, but c1 reported no answer to q1.'),
    wait(IDLE),
    asks('c1', 'q2'),
    expect(
      reports('c1', 'q2'),
      GRACE,
      'c1 was asked q2 after a minute without questions. Nothing was lost, but it reported no answer to q2.',
    ),
    end(),
  ],
});

const RESEND_MS = warmUp.promises.resendMs.to;
/** In ms. It is shorter than `resendMs`, so a timer that every question resets never fires. */
const GAP = 0.8 * RESEND_MS;

const neverQuiet = partB.scenario({
  id: 'never-quiet',
  title: 'the first ask is lost, and new questions keep coming',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: world(
    1,
    {
      filters: [drop({ type: 'ask', nth: 1 })],
      requests: Array.from({ length: GRACE / GAP }, (_, i) => ({
        at: (i + 1) * GAP,
        node: 'c1',
        request: question(`q${i + 2}`),
      })),
      until: GRACE + 100,
    },
    RESEND_MS,
  ),
  script: [
    asks('c1', 'q1'),
    expect(
      output('c1', { id: 'q1' }),
      GRACE,
      "c1 reported no answer to q1. The test drops only c1's first ask, if it sends one.",
    ),
    end(),
  ],
});

export const retryScenarios = [lostAnswer, longOutage, longIdle, neverQuiet];

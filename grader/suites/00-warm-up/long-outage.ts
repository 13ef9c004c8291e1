import { steps } from '#course';
import * as warmUp from '#lab/00-warm-up';

/** ms. A client that waits as long as it may, 500 ms, still asks 120 times: the cuts of the storms are too short for it. */
const outage = 60_000;

export const longOutage = warmUp.partB.scenario({
  id: 'long-outage',
  title: 'every ask is lost for a minute',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: warmUp.world(1, {
    filters: [{ type: 'ask', window: [0, outage], then: { kind: 'drop' } }],
    until: outage + 1100,
  }),
  script: [
    warmUp.asks('c1', 'q1'),
    steps.wait(outage),
    steps.expect(
      warmUp.reports('c1', 'q1'),
      1000,
      'Asks get through again after a minute, and c1 reported no answer to q1.',
    ),
  ],
});

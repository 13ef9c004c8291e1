import { script } from '#course';
import * as warmUp from '#lab/00-warm-up';

/**
 * In ms. Even a client that waits the maximum of 500 ms has to ask 120 times. The partitions in the storms are too
 * short to test that.
 */
const outage = 60_000;
const grace = warmUp.graceAfter(outage);

export const longOutage = warmUp.partB.scenario({
  id: 'long-outage',
  title: 'every ask is lost for a minute',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: warmUp.world(1, {
    filters: [{ type: 'ask', window: [0, outage], then: { kind: 'drop' } }],
    until: outage + grace + 100,
  }),
  script: [
    warmUp.asks('c1', 'q1'),
    script.wait(outage),
    script.expect(
      warmUp.reports('c1', 'q1'),
      grace,
      'Asks get through again after a minute, but c1 reported no answer to q1.',
    ),
    warmUp.end,
  ],
});

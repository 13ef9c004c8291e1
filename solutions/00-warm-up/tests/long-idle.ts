import { script } from '#course';
import * as warmUp from '#lab/00-warm-up';

/** In ms. It is as long as the longest outage, so a client cannot tell the two apart by the silence alone. */
const idle = 60_000;

export const longIdle = warmUp.partB.scenario({
  id: 'long-idle',
  title: 'a client has nothing to ask for a minute, and then gets another question',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: warmUp.world(1, { until: idle + 2 * warmUp.GRACE + 100 }),
  script: [
    warmUp.asks('c1', 'q1'),
    script.expect(warmUp.reports('c1', 'q1'), warmUp.GRACE, 'Nothing was lost, but c1 reported no answer to q1.'),
    script.wait(idle),
    warmUp.asks('c1', 'q2'),
    script.expect(
      warmUp.reports('c1', 'q2'),
      warmUp.GRACE,
      'c1 was asked q2 after a minute without questions. Nothing was lost, but it reported no answer to q2.',
    ),
    warmUp.end,
  ],
});

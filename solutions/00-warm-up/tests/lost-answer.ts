import { script } from '#course';
import * as warmUp from '#lab/00-warm-up';

/** In ms. This scenario decides whether a client gives up, so it asks only that it tries again, not how soon. */
const patience = 60_000;

export const lostAnswer = warmUp.partB.scenario({
  id: 'lost-answer',
  title: 'the first answer is lost, and the client has a minute to get another',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: warmUp.world(1, { filters: [{ type: 'answer', nth: 1, then: { kind: 'drop' } }], until: patience + 100 }),
  script: [
    warmUp.asks('c1', 'q1'),
    script.expect(
      warmUp.reports('c1', 'q1'),
      patience,
      "c1 reported no answer to q1. The test drops only the server's first answer, if it sends one.",
    ),
    warmUp.end,
  ],
});

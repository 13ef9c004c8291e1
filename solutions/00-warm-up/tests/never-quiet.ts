import { script } from '#course';
import * as warmUp from '#lab/00-warm-up';

const resendMs = warmUp.promises.resendMs.to;
/** In ms. It is shorter than `resendMs`, so a timer that every question resets never fires. */
const gap = 0.8 * resendMs;

export const neverQuiet = warmUp.partB.scenario({
  id: 'never-quiet',
  title: 'the first ask is lost, and new questions keep coming',
  properties: [],
  ownRule: warmUp.everyQuestionAnswered,
  world: warmUp.world(
    1,
    {
      filters: [{ type: 'ask', nth: 1, then: { kind: 'drop' } }],
      requests: Array.from({ length: warmUp.GRACE / gap }, (_, i) => ({
        at: (i + 1) * gap,
        node: 'c1',
        request: warmUp.question(`q${i + 2}`),
      })),
      until: warmUp.GRACE + 100,
    },
    resendMs,
  ),
  script: [
    warmUp.asks('c1', 'q1'),
    script.expect(
      script.output('c1', { id: 'q1' }),
      warmUp.GRACE,
      "c1 reported no answer to q1. The test drops only c1's first ask, if it sends one.",
    ),
    warmUp.end,
  ],
});

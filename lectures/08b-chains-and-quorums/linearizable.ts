/** The rule that judges all of the chapter's programs. */
import { linearizableRegister } from '#course';

export const isLinearizable = linearizableRegister({
  id: 'linearizable',
  rule: 'Each operation appears to take effect at a single instant between its request and its reply.',
  source: 'Herlihy & Wing 1990',
  cause: 'A read missed a value that had already been acknowledged or returned.',
  lecture: 'the-model',
});

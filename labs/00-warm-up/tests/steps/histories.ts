/** The checks of part C: which model does each history satisfy? */
import { type Json, lessonStep, withHint } from '#course';
import * as warmUp from '../index.ts';
import { workedExample } from '../public.suite.ts';

/** By the model that an answer wrongly claims. Every history satisfies the weakest. */
const adviceOnClaims = {
  linearizable: 'Ignoring real time',
  sequential: 'Showing that there is no sequence',
  causal: 'Overlooking a cause',
};

/** The checks of a group of histories. Each objects to one kind of wrong answer. */
function classifies(histories: string[]) {
  const objectsIf = (isOfKind: (history: string, model: warmUp.Model | undefined) => boolean) => ({
    call: workedExample.call,
    cases: { table: histories.map((history) => [history]) },
    check([history]: readonly Json[], answer: Json) {
      const model = warmUp.models.find((it) => it === answer);
      return isOfKind(`${history}`, model) ? warmUp.whyMisclassified(`${history}`, answer) : undefined;
    },
  });
  return [
    withHint(
      'Writing down your answers',
      objectsIf((_, model) => model === undefined),
    ),
    withHint(
      'Settling for too weak a model',
      objectsIf((history, model) => model !== undefined && warmUp.isTooWeak(history, model)),
    ),
    ...Object.entries(adviceOnClaims).map(([claimed, title]) =>
      withHint(
        title,
        objectsIf((_, model) => model === claimed),
      ),
    ),
  ];
}

export const classify = lessonStep('C1', 'Classify the histories', 'histories.ts', [
  withHint('Writing down your answers', workedExample),
  ...classifies(['h1', 'h2', 'h3']),
  ...classifies(['h4', 'h5', 'h6']),
  ...classifies(['h7', 'h8', 'h9']),
]);

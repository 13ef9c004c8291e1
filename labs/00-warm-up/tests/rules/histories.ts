/** Part C: judges the model that an answer claims for a history, and explains why a wrong answer is wrong. */
import { drawFrom, type Json } from '#course';

/** From the strongest to the weakest. Every history in the handout that satisfies one satisfies the later ones too. */
export const models = ['linearizable', 'sequential', 'causal', 'eventual'] as const;
export type Model = (typeof models)[number];

export const digestOf = (history: string, model: Model): number => drawFrom(0).integer(0, 999_999, history, model);

/**
 * The digests of the correct answers for h1 to h9, sorted. They are no secret, since anybody can try all four models,
 * but unlike a table of answers they spoil nothing for a reader. The course's own tests verify them with a checker.
 */
export const digests = [128803, 240409, 317544, 421056, 720245, 738739, 904108, 910369, 952866];

/** Each is the negation of the model's definition, so it is true of every history that does not satisfy the model. */
const meaning: { readonly [M in Model]: string } = {
  linearizable: 'no single sequence explains every read and preserves both each client’s order and real-time order',
  sequential: 'no single sequence explains every read and preserves each client’s order',
  causal: 'for some client, no sequence of its operations and all writes explains its reads and preserves causal order',
  eventual: 'the final reads do not agree, or a read returns a value that nobody wrote',
};

const isStrongest = (history: string, model: Model): boolean => digests.includes(digestOf(history, model));

/** Whether the history satisfies a stronger model than this one. */
export const isTooWeak = (history: string, model: Model): boolean =>
  models.slice(0, models.indexOf(model)).some((stronger) => isStrongest(history, stronger));

/** The end of a sentence, or undefined if the answer is correct. `history` is 'h1' … 'h9'. */
export function whyMisclassified(history: string, answer: Json): string | undefined {
  const claimed = models.find((model) => model === answer);
  if (claimed === undefined) return `the four models are ${models.join(', ')}.`;
  if (isStrongest(history, claimed)) return undefined;
  return isTooWeak(history, claimed)
    ? 'the history satisfies that model, but also a stronger one.'
    : `${meaning[claimed]}.`;
}

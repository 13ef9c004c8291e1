/** Lab 00, part C: checks the model given for each history in the handout, and explains why a wrong answer is wrong. */
import { drawFrom, type Json, propertyTest } from '#course';

/** From the strongest to the weakest. Every history in the handout that satisfies one satisfies the later ones too. */
export const models = ['linearizable', 'sequential', 'causal', 'eventual'] as const;
export type Model = (typeof models)[number];

export const digestOf = (history: string, model: Model): number => drawFrom(0).integer(0, 999_999, history, model);

/**
 * The digests of the correct answers, sorted. Students get this file in minified form, and could paste a table of
 * answers or a checker. `../evidence/consistency.test.ts` verifies the digests with such a checker.
 */
export const digests = [128803, 240409, 317544, 421056, 720245, 738739, 904108, 910369, 952866];

/** Each is the negation of the model's definition, so it is true of every history that does not satisfy the model. */
const meaning: { readonly [M in Model]: string } = {
  linearizable: 'no single sequence explains every read and preserves both each client’s order and real-time order',
  sequential: 'no single sequence explains every read and preserves each client’s order',
  causal: 'for some client, no sequence of its operations and all writes explains its reads and preserves causal order',
  eventual: 'the final reads do not agree, or a read returns a value that nobody wrote',
};

function judge(id: string, answer: Json): string | undefined {
  const isCorrect = (model: Model) => digests.includes(digestOf(id, model));
  const given = models.find((model) => model === answer);
  if (given === undefined) return `the four models are ${models.join(', ')}.`;
  if (isCorrect(given)) return undefined;
  return models.slice(0, models.indexOf(given)).some(isCorrect)
    ? 'the history satisfies that model, but also a stronger one.'
    : `${meaning[given]}.`;
}

const histories = (nth: number, title: string, ids: readonly string[]) =>
  propertyTest({
    id: `drawings-${nth}`,
    title,
    part: 'C',
    ownRule: {
      id: `histories-${nth}`,
      class: 'result',
      rule: `The strongest model that each of ${ids.join(', ')} satisfies.`,
      source: 'handout, part C',
      cause:
        'Look for a single sequence that explains every read and preserves each client’s order. If there is one, can ' +
        'it also preserve real-time order? If there is none, try a sequence for each client, with its ' +
        'operations and all writes. Causal order includes a client’s own order, as well as what it has read.',
      lecture: 'consistency-models',
    },
    call: { file: 'histories.ts', export: 'classify' },
    cases: { table: ids.map((id) => [id]) },
    check: ([id], answer) => judge(`${id}`, answer),
  });

export const classification = [
  histories(1, 'the first three histories', ['h1', 'h2', 'h3']),
  histories(2, 'three more, two of them with traps', ['h4', 'h5', 'h6']),
  histories(3, 'the last three, which need a second look', ['h7', 'h8', 'h9']),
];

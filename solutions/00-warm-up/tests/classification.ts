/** Lab 00, part C: checks the model given for each history in the handout, and explains why a wrong answer is wrong. */
import { type Json, propertyTest } from '#course';
import { type Model, models, satisfies, strongest } from './consistency.ts';
import { drawings, parse } from './histories.ts';

const meaning: { readonly [M in Model]: string } = {
  linearizable: 'no single sequence explains every read and preserves both each client’s order and real-time order',
  sequential: 'no single sequence explains every read and preserves each client’s order',
  causal: 'some client reads a value older than a write whose consequence it has already seen',
  eventual: 'the final reads do not agree',
};

function judge(id: string, answer: Json): string | undefined {
  const operations = parse(drawings[id] ?? '');
  const expected = strongest(operations);
  const given = models.find((model) => model === answer);
  if (given === expected) return undefined;
  if (given === undefined) return `the four models are ${models.join(', ')}.`;
  return satisfies(operations, given)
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
        'Try to arrange the operations in a single sequence. If you can, does it also preserve real-time order? ' +
        'If you cannot, does some client see an effect before its cause?',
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

/** The property tests of part C: the model that is claimed for each history in the handout. */
import { propertyTest } from '#course';
import { whyMisclassified } from '#lab/00-warm-up';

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
      lecture: '00b-consistency/notes.md#consistency-models',
    },
    call: { file: 'histories.ts', export: 'classify' },
    cases: { table: ids.map((id) => [id]) },
    check: ([id], answer) => whyMisclassified(`${id}`, answer),
  });

export const classification = [
  histories(1, 'the first three histories', ['h1', 'h2', 'h3']),
  histories(2, 'three more, two of them with traps', ['h4', 'h5', 'h6']),
  histories(3, 'the last three, which need a second look', ['h7', 'h8', 'h9']),
];

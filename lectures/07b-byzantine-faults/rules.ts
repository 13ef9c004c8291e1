/** What the correct nodes must achieve. Liars output nothing, so every output is that of a correct node. */
import { type Json, type Ref, typed, Violation } from '#course';

type Valued = { type: string; value: string };
type Sighting = { node: string; value: string; ref: Ref };

const { property } = typed<{ message: Json; request: Valued; output: Valued; status: Json; options: Json }>();

export const agreement = property<Sighting | null>({
  kind: 'always',
  id: 'agreement',
  rule: 'All correct nodes that output a value output the same one.',
  class: 'safety',
  source: 'Lamport, Shostak & Pease 1982; Castro & Liskov 1999, §4.5.1',
  cause: 'A node acted on votes that did not rule out another value.',
  goal: 'a correct node outputs a value',
  exercised: (first) => first !== null,
  initial: () => null,
  on: {
    output(first, { node, value: { value }, ref }) {
      if (first === null) return { node, value, ref };
      if (first.value === value) return first;
      const subject = { kind: 'output', path: ['value'], expected: { is: first.value } } as const;
      return new Violation(
        { facts: [first.ref, ref], subject, nodes: [first.node, node] },
        `${first.node} outputs ${first.value}, but ${node} outputs ${value}.`,
      );
    },
  },
});

export const validity = property<Sighting | null>({
  kind: 'always',
  id: 'validity',
  rule: 'If the commander is correct, every correct lieutenant decides on its order.',
  class: 'safety',
  source: 'Lamport, Shostak & Pease 1982',
  cause: 'There are too few correct lieutenants to outvote a liar.',
  goal: 'a correct commander gives an order',
  exercised: (order) => order !== null,
  initial: () => null,
  on: {
    request: (order, { node, request: { type, value }, ref }) => (type === 'order' ? { node, value, ref } : order),
    output(order, { node, value: { value }, ref }) {
      if (order === null || order.value === value) return order;
      return new Violation(
        { facts: [order.ref, ref], subject: { kind: 'output', path: ['value'], expected: { is: order.value } } },
        `The order was to ${order.value}, but ${node} decides to ${value}.`,
      );
    },
  },
});

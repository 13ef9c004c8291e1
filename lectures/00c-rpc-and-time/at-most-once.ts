/** The rule that judges the runs of `rpc.ts`. */
import { property, type Ref, Violation } from '#course';
import type { Executed } from './rpc.ts';

export const atMostOnce = property<{ [seq: number]: Ref }>({
  kind: 'always',
  id: 'at-most-once',
  rule: 'No call is executed twice.',
  class: 'safety',
  source: 'Birrell & Nelson 1984',
  cause: 'Two incarnations of the server accepted the same call.',
  goal: 'a call is executed',
  exercised: (executions) => Object.keys(executions).length > 0,
  watches: (node) => node === 's',
  initial: () => ({}),
  on: {
    output(executions, { value, ref }) {
      const { seq } = value as Executed; // the server has no other output
      const first = executions[seq];
      if (first !== undefined) return new Violation({ facts: [first, ref] }, `Call ${seq} was executed twice.`);
      return { ...executions, [seq]: ref };
    },
  },
});

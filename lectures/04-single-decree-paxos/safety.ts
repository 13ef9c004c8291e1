/** The rule that judges the runs of Multi-Paxos. */
import { property, type Ref, Violation } from '#course';
import type { Output, Request } from './multi-paxos.ts';

type Result = { readonly applied: number; readonly ref: Ref };

/** The result that reflects the most slots: so far, and when each command was submitted. */
type Answered = { latest: Result | null; atSubmission: { [id: string]: Result | null } };

export const realTimeOrder = property<Answered>({
  kind: 'always',
  id: 'real-time-order',
  rule: 'The result of a command reflects every command that was answered before it was submitted.',
  class: 'safety',
  source: 'Herlihy & Wing 1990',
  cause: 'A leader that had been replaced answered from its own copy.',
  lecture: 'serving-reads',
  goal: 'a command is answered',
  exercised: ({ latest }) => latest !== null,
  initial: () => ({ latest: null, atSubmission: {} }),
  on: {
    request(state, fact) {
      const request = fact.request as Request;
      if (request.type !== 'lead') state.atSubmission[request.id] = state.latest;
      return state;
    },
    output(state, { node, value, ref }) {
      const { id, applied } = value as Output;
      const earlier = state.atSubmission[id];
      if (earlier && applied < earlier.applied) {
        return new Violation(
          {
            facts: [earlier.ref, ref],
            subject: { kind: 'output', path: ['applied'], expected: { atLeast: earlier.applied } },
          },
          `${node} answers without having applied slot ${earlier.applied}.`,
        );
      }
      if (applied > (state.latest?.applied ?? 0)) state.latest = { applied, ref };
      return state;
    },
  },
});

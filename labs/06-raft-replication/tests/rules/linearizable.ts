/** The store as its clients see it (§8). */
import { type AnyProperty, type Facts, keyValue, linearizable, type Ref, typed } from '#course';
import { type ClientRequest, isJudged } from '#lab/shared/raft';
import { executedAgain, staleRead } from '../causes/replies.ts';
import type { ReplicationTypes } from '../protocol.ts';
import { inputOf } from './history.ts';
import { Operations, type Reply } from './operations.ts';
import { Witness } from './witness.ts';

const { property } = typed<ReplicationTypes>();

/**
 * `judged` is passed on to `linearizable`. The history records only the first reply that a client is still waiting for.
 */
export function linearizableStore(judged: 'end' | 'answers' | 'doubling'): AnyProperty {
  const definition = {
    id: 'linearizable',
    class: 'safety' as const,
    isGuarantee: true,
    rule: 'Each operation appears to take effect at a single instant between its request and its reply.',
    source: 'Raft §8; Herlihy & Wing 1990',
    cause: [staleRead, executedAgain],
    lecture: '06b-raft-services/notes.md#reads',
    model: keyValue(),
    invoke(fact: Facts['request']) {
      const request = fact.request as ClientRequest; // `on`, below, passes on only client requests and replies
      return { client: request.client, id: `${request.seq}`, input: inputOf(request) };
    },
    answer(fact: Facts['output']) {
      const { client, seq, result } = fact.value as Reply;
      // No test writes these strings.
      return { client, id: `${seq}`, output: result === 'ok' || (result !== 'failed' && result) };
    },
  };
  const recorder = linearizable(definition);
  const checker = linearizable({ ...definition, judged });
  type State = ReturnType<typeof checker.initial> & {
    readonly latest: Operations;
    readonly answered: Set<Ref>;
    readonly witness: Witness;
  };
  // biome-ignore lint/suspicious/noExplicitAny: the checker's type for `State` lacks the added fields
  return property<any>({
    ...checker,
    kind: 'always',
    goal: 'a read is answered',
    exercised: ({ operations }: State) =>
      operations.some(({ input, answer }) => input.kind === 'get' && answer !== undefined),
    initial: (context): State => ({
      latest: new Operations(),
      answered: new Set(),
      witness: new Witness(),
      ...checker.initial(context),
    }),
    on: {
      request(state: State, fact) {
        if (!isJudged(fact.node)) return state;
        state.latest.add(fact);
        state.witness.ask(fact.request);
        return checker.on.request?.(state, fact);
      },
      output(state: State, fact) {
        const { value } = fact;
        if (value.type === 'applied' && value.command.type === 'client') state.witness.apply(value.command);
        const asked = state.latest.answeredBy(value);
        if (asked === undefined || state.answered.has(asked.ref)) return state;
        state.answered.add(asked.ref);
        state.witness.answer(value as Reply); // `answeredBy` accepts only replies
        return (state.witness.holds ? recorder : checker).on.output?.(state, fact);
      },
    },
    atEnd: (state: State) => (state.witness.holds || !('atEnd' in checker) ? undefined : checker.atEnd?.(state)),
  });
}

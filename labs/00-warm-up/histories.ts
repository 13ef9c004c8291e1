import { todo } from '#contract';

export type Model = 'linearizable' | 'sequential' | 'causal' | 'eventual';

/** Returns the strongest model that a history in the handout satisfies. `history` is 'h0' … 'h9'. */
export function classify(history: string): Model {
  switch (history) {
    default:
      return todo(
        "C1: add a case for each history, and return 'linearizable', 'sequential', 'causal' or 'eventual'." +
          ` There is none for '${history}' yet.`,
      );
  }
}

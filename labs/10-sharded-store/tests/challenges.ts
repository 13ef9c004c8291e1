/** The challenges of `lockstep play 10`. */

import { type Challenge, type StageDescription, typed, Violation } from '#course';
import * as lab from './index.ts';

const { append, get, transaction } = lab;

/** Strict serializability for just the challenge's two transactions, so that a win is explained in plain words. */
const noWriteSkew = typed<lab.StoreTypes>().property<{ readNothing: string | null }>({
  id: 'no-write-skew',
  class: 'safety',
  rule: 'If two committed transactions each read the key that the other writes, one of them sees that write.',
  source: lab.serializabilityRule.source,
  cause: 'The keys that a transaction reads are not locked.',
  lecture: 'strict-serializability',
  kind: 'always',
  goal: 'a transaction reads an empty list, and commits',
  exercised: ({ readNothing }) => readNothing !== null,
  initial: () => ({ readNothing: null }),
  on: {
    output(state, { node, value: answer, ref }) {
      // Each transaction starts with its read.
      if (answer.type !== 'committed' || answer.results[0]?.length !== 0) return state;
      if (state.readNothing === null || state.readNothing === node) return { readNothing: node };
      return new Violation(
        { facts: [ref], subject: { kind: 'output', path: ['results', 0], expected: { isNot: [] } } },
        'Both transactions committed, but c1 found a/x empty, and c2 found b/x empty.',
      );
    },
  },
});

const bothCommit = typed<lab.StoreTypes>().milestone({
  what: 'both transactions can still commit, one after the other',
  facts: [{ output: ({ value }) => value.type === 'committed' }, { output: ({ value }) => value.type === 'committed' }],
});

/** The lab's own description cannot know these messages, because students design theirs. */
const writeSkewStage: StageDescription = {
  message({ type, id, results }) {
    const words: { readonly [type: string]: string } = {
      execute: `Execute ${id}`,
      prepare: `Prepare ${id}`,
      vote: `Vote ${results === null ? 'no' : 'yes'} on ${id}`,
      commit: `Commit ${id}`,
      result: `${id} ${results === null ? 'aborted' : 'committed'}`,
    };
    return words[type];
  },
  request: ({ id }) => `Begin ${id}`,
  // Each transaction starts with its read.
  output: ({ type, id, results }) =>
    type === 'committed' ? `${id} committed, read ${results[0].join(' ') || 'nothing'}` : `${id} ${type}`,
};

const options = { ...lab.storeOptions({ a: 'g1', b: 'g2' }, 2), groupOf: { 'a/x': 'g1', 'b/x': 'g2' } };

const writeSkew: Challenge = {
  id: 'write-skew',
  title: 'Cause write skew',
  twist: 'Writes take locks, but reads do not.',
  difficulty: 3,
  objective: 'Make both clients report a commit, although neither transaction saw the other’s write.',
  task:
    'The group g1 stores the key a/x, and g2 stores b/x. Client c1’s transaction reads a/x and appends to b/x, ' +
    'and c2’s reads b/x and appends to a/x. This store locks the keys that a transaction writes, but not those ' +
    'that it reads.',
  hints: [
    'Both reads must happen before either write.',
    'Each transaction reads at the first group that it reaches. Let both do that before you deliver any prepare. ' +
      'Then deliver the rest, until both clients have their results.',
  ],
  limits: 'one request for each client, and no crashes',
  headline: 'Neither transaction saw the other',
  moral:
    'The two wrote different keys, so their locks never met. Yet each missed the write of the other, so neither can ' +
    'have come first. This is called write skew.',
  fix:
    'A transaction must also lock the keys that it reads, until it is decided. Then one of the two has to wait or ' +
    'abort.',
  protocol: lab.parts.C.protocol,
  step: 'C2',
  variant: 'no-read-locks',
  repair: {
    runsOn: 'both groups',
    question:
      'Each get left its key unlocked, so the other transaction could still append to it. Which operations must ' +
      'take a lock?',
    reference: 'this.locks.set(op.key, id);',
    stillWorks: [bothCommit],
  },
  nodes: lab.storeNodes(options, ['c1', 'c2'], false),
  network: 'set',
  stage: writeSkewStage,
  requests: [
    { at: 1, node: 'c1', request: transaction(1, [get('a/x'), append('b/x')]) },
    { at: 2, node: 'c2', request: transaction(2, [get('b/x'), append('a/x')]) },
  ],
  goal: noWriteSkew,
};

export const challenges = [writeSkew];

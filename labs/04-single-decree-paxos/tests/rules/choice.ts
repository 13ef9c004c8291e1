/** Parts B and C: the safety properties about which value is chosen. */

import { entry, type Facts, type NodeId, own, type Ref, showName, typed, Violation } from '#course';
import { hastyConclusion } from '../causes/learner.ts';
import { secondChoice } from '../causes/proposer.ts';
import { findings } from '../causes/run.ts';
import {
  acceptedIn,
  halfOf,
  isAcceptor,
  isLearner,
  isProposer,
  isScriptedProposer,
  learnedIn,
  majorityOf,
  type PaxosTypes,
} from '../protocol.ts';

const { property } = typed<PaxosTypes>();

export interface Choice {
  readonly majority: number;
  readonly half: number;
  /** By number and value ("4 x"): the acceptors that have said that they accepted it. */
  readonly votes: { [proposal: string]: { [acceptor: NodeId]: true } };
  /** The first proposal that was chosen. */
  chosen: { readonly n: number; readonly value: string; readonly ref: Ref } | null;
  /**
   * All values that were chosen. If there are two, `one-value-chosen` reports it, and a learner that learns either is
   * not to blame.
   */
  readonly values: { [value: string]: true };
}

export const noChoice = (nodes: readonly NodeId[]): Choice => ({
  majority: majorityOf(nodes),
  half: halfOf(nodes),
  votes: {},
  chosen: null,
  values: {},
});

/**
 * Counts an acceptance, and returns the proposal if this one made it chosen. A report in a promise counts too, since a
 * crash may have cut off the `accepted`.
 */
export function count(state: Choice, fact: Facts<PaxosTypes>['send']): Choice['chosen'] {
  const { node, ref, message } = fact;
  const accepted = acceptedIn(message);
  if (accepted === null || !isAcceptor(node)) return null;
  const { n, value } = accepted;
  const votes = entry(state.votes, `${n} ${value}`, {});
  if (votes[node]) return null;
  votes[node] = true;
  if (Object.keys(votes).length !== state.majority) return null;
  const found = { n, value, ref };
  state.chosen ??= found;
  entry(state.values, value, true);
  return found;
}

/** The values that half of the acceptors have accepted with one number. Every majority of promises reports these. */
export const acceptedByHalf = ({ votes, half }: Choice): string[] =>
  Object.entries(votes)
    .filter(([, acceptors]) => Object.keys(acceptors).length >= half)
    .map(([proposal]) => proposal.slice(proposal.indexOf(' ') + 1));

export const oneValueChosen = property<Choice>({
  id: 'one-value-chosen',
  class: 'safety',
  isGuarantee: true,
  rule: 'Only a single value is ever chosen, meaning accepted by a majority of acceptors with the same number.',
  source: 'Lamport 2001, §2.1',
  cause: findings(secondChoice),
  lecture: 'why-one-value',
  kind: 'always',
  goal: 'a value is chosen',
  exercised: ({ chosen }) => chosen !== null,
  initial: ({ nodes }) => noChoice(nodes),
  on: {
    send(state, fact) {
      const found = count(state, fact);
      const first = state.chosen;
      if (found === null || first === null || found.value === first.value) return state;
      const because =
        `${showName(first.value)} was chosen with number ${first.n}, ` +
        `and now ${showName(found.value)} is chosen with number ${found.n}.`;
      return new Violation({ facts: [first.ref, found.ref] }, because);
    },
  },
});

interface Learning extends Choice {
  /** The first value that an agent announced when only half had accepted it. That is safe until another one follows. */
  early: { readonly value: string; readonly ref: Ref } | null;
  exercised: boolean;
}

export const learnedWasChosen = property<Learning>({
  id: 'learned-was-chosen',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A learner reports a value to the application only if it has been chosen, and no agent sends `learned` with ' +
    'any other value.',
  source: 'Lamport 2001, §2.1 and §2.3',
  cause: findings(hastyConclusion),
  lecture: 'learners',
  kind: 'always',
  goal: 'an agent says what was chosen',
  exercised: ({ exercised }) => exercised,
  initial: ({ nodes }) => ({ ...noChoice(nodes), early: null, exercised: false }),
  on: {
    send(state, fact) {
      count(state, fact);
      const { node, to, ref, message } = fact;
      if (message.type !== 'learned') return state;
      // The test knows what was chosen, even if a shrunk run leaves out the acceptances.
      if (isScriptedProposer(node)) entry(state.values, message.value, true);
      if (!isLearner(node) && !isProposer(node)) return state;
      state.exercised = true;
      const says = `${node} tells ${to} that ${showName(message.value)} was chosen`;
      return unchosen(state, message.value, ref, says) ?? state;
    },
    output(state, fact) {
      const learned = learnedIn(fact);
      if (learned === undefined) return state;
      state.exercised = true;
      return unchosen(state, learned, fact.ref, `${fact.node} learns ${showName(learned)}`) ?? state;
    },
  },
});

function unchosen(state: Learning, value: string, ref: Ref, says: string): Violation | undefined {
  const { chosen, votes, majority, values, early } = state;
  if (early !== null && early.value !== value) {
    const because = `${says}, but ${showName(early.value)} was announced earlier, when only half had accepted it.`;
    return new Violation({ facts: [early.ref, ref] }, because);
  }
  if (own(values, value)) return undefined;
  if (chosen !== null)
    return new Violation(
      { facts: [chosen.ref, ref] },
      `${says}, but ${showName(chosen.value)} was chosen with number ${chosen.n}.`,
    );
  if (acceptedByHalf(state).includes(value)) {
    state.early ??= { value, ref };
    return undefined;
  }
  const accepted = Object.entries(votes).flatMap(([proposal, acceptors]) => {
    const [n] = proposal.split(' ', 1);
    return proposal === `${n} ${value}` ? [`with number ${n} (by ${Object.keys(acceptors).sort().join(', ')})`] : [];
  });
  const how = accepted.length === 0 ? 'by nobody' : accepted.join(' and ');
  const needs = `To be chosen, it needs ${majority} acceptors with the same number`;
  return new Violation({ facts: [ref] }, `${says}, but it was accepted ${how}. ${needs}.`);
}

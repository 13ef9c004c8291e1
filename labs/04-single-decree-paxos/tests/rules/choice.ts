/** Parts B and C: the safety properties about which value is chosen. */
import { entry, type Facts, type NodeId, own, type Ref, typed, Violation } from '#course';
import { isAcceptor, isLearner, isProposer, majorityOf, type PaxosTypes } from './protocol.ts';

/** Only learners have outputs. The status of a scripted learner is null. */
const { property } = typed<Omit<PaxosTypes, 'output'> & Pick<PaxosTypes<'learner'>, 'output'>>();

export interface Choice {
  readonly majority: number;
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
  votes: {},
  chosen: null,
  values: {},
});

/** Counts an `accepted`. Returns the proposal if this one made it chosen. */
export function count(state: Choice, fact: Facts<PaxosTypes>['send']): Choice['chosen'] {
  const { node, ref, message } = fact;
  if (message.type !== 'accepted' || !isAcceptor(node)) return null;
  const { n, value } = message;
  const votes = entry(state.votes, `${n} ${value}`, {});
  if (votes[node]) return null;
  votes[node] = true;
  if (Object.keys(votes).length !== state.majority) return null;
  const found = { n, value, ref };
  state.chosen ??= found;
  entry(state.values, value, true);
  return found;
}

export const oneValueChosen = property<Choice>({
  id: 'one-value-chosen',
  rule: 'Only a single value is ever chosen, meaning accepted by a majority of acceptors with the same number.',
  source: 'Lamport 2001, §2.1',
  cause:
    'Another rule was violated first. Look for a majority that was too small, a reported value that was not ' +
    'adopted, or a number that was used twice.',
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
      const because = `${first.value} was chosen with number ${first.n}, and now ${found.value} is chosen with number ${found.n}.`;
      return new Violation(because, first.ref, found.ref);
    },
  },
});

export const learnedWasChosen = property<Choice & { exercised: boolean }>({
  id: 'learned-was-chosen',
  rule:
    'A learner reports a value to the application only if it has been chosen, and no agent sends `learned` with ' +
    'any other value.',
  source: 'Lamport 2001, §2.1 and §2.3',
  cause:
    'The learner, or the proposer that answers it, counts messages rather than distinct acceptors, treats half ' +
    'as a majority, or adds up acceptances with different numbers. ' +
    'Or a proposer answers with the value that it was asked to propose.',
  lecture: 'learners',
  kind: 'always',
  goal: 'an agent says what was chosen',
  exercised: ({ exercised }) => exercised,
  initial: ({ nodes }) => ({ ...noChoice(nodes), exercised: false }),
  on: {
    send(state, fact) {
      count(state, fact);
      const { node, to, ref, message } = fact;
      if (message.type !== 'learned' || !(isLearner(node) || isProposer(node))) return state;
      state.exercised = true;
      return unchosen(state, message.value, ref, `${node} tells ${to} that ${message.value} was chosen`) ?? state;
    },
    output(state, { node, ref, value }) {
      const learned = value.value;
      state.exercised = true;
      return unchosen(state, learned, ref, `${node} learns ${learned}`) ?? state;
    },
  },
});

function unchosen(state: Choice, value: string, ref: Ref, says: string): Violation | undefined {
  const { chosen, votes, majority, values } = state;
  if (own(values, value)) return undefined;
  if (chosen !== null)
    return new Violation(`${says}, but ${chosen.value} was chosen with number ${chosen.n}.`, chosen.ref, ref);
  const accepted = Object.entries(votes).flatMap(([proposal, acceptors]) => {
    const [n] = proposal.split(' ', 1);
    return proposal === `${n} ${value}` ? [`with number ${n} by ${Object.keys(acceptors).sort().join(', ')}`] : [];
  });
  const how = accepted.length === 0 ? 'by nobody' : accepted.join('; ');
  const because = `${says}, but it was accepted ${how}; to be chosen, it needs ${majority} acceptors with the same number.`;
  return new Violation(because, ref, ref);
}

interface Told {
  /** By learner: what it has told the application in this boot. */
  readonly told: { [learner: NodeId]: { readonly value: string; readonly ref: Ref } };
  exercised: boolean;
}

export const learnedOnce = property<Told>({
  id: 'learned-once',
  rule: 'A learner reports the value to the application once per boot, and its status agrees.',
  source: 'handout, part C',
  cause: 'More `accepted` and `learned` messages arrive after the value is known, and must not be reported again.',
  lecture: 'learners',
  kind: 'always',
  goal: 'a learner that already knows the value hears it again',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ told: {}, exercised: false }),
  on: {
    crash(state, { node }) {
      delete state.told[node];
      return state;
    },
    output(state, { node, ref, value: output }) {
      const { value } = output;
      const before = state.told[node];
      state.told[node] = { value, ref };
      if (before === undefined) return state;
      return new Violation(`${node} reports for a second time that it has learned ${value}.`, before.ref, ref);
    },
    deliver(state, fact) {
      const { type } = fact.message;
      state.exercised ||= fact.node in state.told && (type === 'accepted' || type === 'learned');
      return state;
    },
    status(state, { node, ref, after }) {
      if (!isLearner(node) || after === null) return state; // null: a scripted learner
      const { learned } = after;
      const told = state.told[node];
      if (learned === (told?.value ?? null)) return state;
      const because =
        `${node}'s status says that it has learned ${learned ?? 'nothing'}, but it told the application ` +
        `${told?.value ?? 'nothing'}.`;
      return new Violation(because, told?.ref ?? ref, ref);
    },
  },
});

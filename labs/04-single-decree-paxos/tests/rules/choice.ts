/** Parts B and C: the safety properties about which value is chosen. */

import {
  type Evidence,
  entry,
  type Facts,
  type NodeId,
  own,
  type Ref,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Proposal } from '../../messages.ts';
import { hastyConclusion } from '../causes/learner.ts';
import { secondChoice } from '../causes/proposer.ts';
import {
  acceptedIn,
  halfOf,
  isAcceptor,
  isLearner,
  isProposer,
  isScriptedProposer,
  keyOf,
  learnedIn,
  majorityOf,
  type PaxosTypes,
  proposalOf,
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
  const votes = entry(state.votes, keyOf(accepted), {});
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
    .map(([proposal]) => proposalOf(proposal).value);

/** `Choice`, and what is needed to say who may be at fault. */
interface Suspects extends Choice {
  /** By number and value: the first accept from a proposer that is not scripted. */
  readonly proposed: { [proposal: string]: { readonly node: NodeId; readonly ref: Ref } };
  readonly scripted: { [acceptor: NodeId]: true };
}

type Chosen = NonNullable<Choice['chosen']>;

const choosesTwice = violationKind(
  ({ first, second }: { first: Proposal; second: Proposal }) =>
    `${showName(first.value)} was chosen with number ${first.n}, ` +
    `and now ${showName(second.value)} is chosen with number ${second.n}.`,
);

/**
 * The higher-numbered proposal should have had the other one's value (§2.2, P2b). Its proposer may be at fault, or an
 * acceptor that is in both majorities. If the test made that proposal, the other one should not have been sent.
 */
function secondValue({ proposed, scripted, votes }: Suspects, first: Chosen, second: Chosen): Violation {
  const [lower, higher] = first.n <= second.n ? [first, second] : [second, first];
  const inBoth = Object.keys(votes[keyOf(first)] ?? {}).filter((it) => votes[keyOf(second)]?.[it] && !scripted[it]);
  const departure = proposed[keyOf(higher)];
  const accept = departure ?? proposed[keyOf(lower)];
  const field = departure && { path: ['value'], expected: { is: lower.value } };
  return new Violation(
    {
      facts: [first.ref, second.ref],
      subject: accept && { kind: 'send', in: accept.ref, ...field },
      nodes: [...(accept ? [accept.node] : []), ...inBoth.sort()],
    },
    choosesTwice({ first, second }),
  );
}

export const oneValueChosen = property<Suspects>({
  id: 'one-value-chosen',
  class: 'safety',
  isGuarantee: true,
  rule: 'Only a single value is ever chosen, meaning accepted by a majority of acceptors with the same number.',
  source: 'Lamport 2001, §2.1',
  cause: [secondChoice],
  lecture: 'why-one-value',
  kind: 'always',
  goal: 'a value is chosen',
  exercised: ({ chosen }) => chosen !== null,
  initial: ({ nodes }) => ({ ...noChoice(nodes), proposed: {}, scripted: {} }),
  on: {
    request(state, { node, request }) {
      if (request.type === 'send' && isAcceptor(node)) state.scripted[node] = true;
      return state;
    },
    send(state, fact) {
      const { node, ref, message } = fact;
      // In a model check, whose refs are all 0, this would only split states.
      if (message.type === 'accept' && ref !== 0 && isProposer(node))
        entry(state.proposed, keyOf(message), { node, ref });
      const found = count(state, fact);
      const first = state.chosen;
      if (found === null || first === null || found.value === first.value) return state;
      return secondValue(state, first, found);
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
  cause: [hastyConclusion],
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
      return unchosen(state, ref, { node, to, value: message.value }) ?? state;
    },
    output(state, fact) {
      const learned = learnedIn(fact);
      if (learned === undefined) return state;
      state.exercised = true;
      return unchosen(state, fact.ref, { node: fact.node, value: learned }) ?? state;
    },
  },
});

/** An agent says that a value is chosen: to another agent, or else to the application. */
interface Claim {
  readonly node: NodeId;
  readonly to?: NodeId;
  readonly value: string;
}

const says = ({ node, to, value }: Claim): string =>
  to === undefined ? `${node} learns ${showName(value)}` : `${node} tells ${to} that ${showName(value)} was chosen`;

const contradictsChoice = violationKind(
  (it: Claim & { chosen: Proposal }) =>
    `${says(it)}, but ${showName(it.chosen.value)} was chosen with number ${it.chosen.n}.`,
);
const claimsTooSoon = violationKind((it: Claim & { acceptances: { n: number; by: NodeId[] }[]; majority: number }) => {
  const how = it.acceptances.map(({ n, by }) => `with number ${n} (by ${by.join(', ')})`).join(' and ') || 'by nobody';
  const needs = `To be chosen, it needs ${it.majority} acceptors with the same number`;
  return `${says(it)}, but it was accepted ${how}. ${needs}.`;
});

function unchosen(state: Learning, ref: Ref, claim: Claim): Violation | undefined {
  const { chosen, votes, majority, values, early } = state;
  const { value } = claim;
  const insteadOf = (earlier: { value: string; ref: Ref }): Evidence => ({
    facts: [earlier.ref, ref],
    subject: { kind: claim.to === undefined ? 'output' : 'send', path: ['value'], expected: { is: earlier.value } },
  });
  if (early !== null && early.value !== value)
    return new Violation(
      insteadOf(early),
      `${says(claim)}, but ${showName(early.value)} was announced earlier, when only half had accepted it.`,
    );
  if (own(values, value)) return undefined;
  if (chosen !== null) return new Violation(insteadOf(chosen), contradictsChoice({ ...claim, chosen }));
  if (acceptedByHalf(state).includes(value)) {
    state.early ??= { value, ref };
    return undefined;
  }
  const acceptances = Object.entries(votes).flatMap(([key, acceptors]) => {
    const n = Number.parseInt(key, 10);
    return key === keyOf({ n, value }) ? { n, by: Object.keys(acceptors).sort() } : [];
  });
  return new Violation({ facts: [ref] }, claimsTooSoon({ ...claim, acceptances, majority }));
}

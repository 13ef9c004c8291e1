/** Part B: habits that are safe among some agents, but not among all those that the specification allows. */
import { entry, type Facts, type NodeId, type Ref, typed, Violation } from '#course';
import { isProposer, type PaxosTypes } from '../protocol.ts';
import { ofInteroperable, sharesNumber, sharesPromisedNumber } from './conventions.ts';
import { uniqueNumbers } from './proposer.ts';

const { property } = typed<PaxosTypes>();

interface Owners {
  /** By number: the proposer that prepared it first. */
  readonly owner: { [n: number]: { readonly node: NodeId; readonly ref: Ref } };
}

const twoNumbers = {
  kind: 'always',
  goal: 'two different numbers are used',
  exercised: ({ owner }: Owners) => Object.keys(owner).length > 1,
} as const;

/** A violation if a proposer prepares another one's number. */
function sharedNumber(
  state: Owners,
  fact: Facts<PaxosTypes>['send'],
  kind: typeof sharesNumber,
): Violation | undefined {
  const { node, ref, message } = fact;
  if (message.type !== 'prepare' || !isProposer(node)) return undefined;
  const owner = entry(state.owner, message.n, { node, ref });
  if (owner.node === node) return undefined;
  const { n } = message;
  const nodes = [owner.node, node] as const;
  const subject = { kind: 'send', path: ['n'], expected: { isNot: n } } as const;
  return new Violation({ facts: [owner.ref, ref], subject, nodes }, kind({ nodes, n }));
}

/** Scenario scripts check the majorities. */
export const interoperable = property<Owners>({
  ...ofInteroperable,
  ...twoNumbers,
  initial: () => ({ owner: {} }),
  on: { send: (state, fact) => sharedNumber(state, fact, sharesNumber) ?? state },
});

interface Sharing extends Owners {
  /** By acceptor and number ("a1 4"): the proposer that it was promised to first. */
  readonly promisedTo: { [promise: string]: NodeId };
  promisesBoth: boolean;
}

const { id, rule, source, cause, lecture } = uniqueNumbers;

/**
 * For tests with your own acceptors. If they promise each number to one proposer only, then only one gets a majority
 * for it, as in a Raft election, and proposers can safely share their numbers.
 */
export const numbersFitAcceptors = property<Sharing>({
  id,
  class: 'safety',
  rule,
  source,
  cause,
  lecture,
  ...twoNumbers,
  initial: () => ({ owner: {}, promisedTo: {}, promisesBoth: false }),
  on: {
    send(state, fact) {
      const { node, to, message } = fact;
      if (message.type === 'promise') state.promisesBoth ||= entry(state.promisedTo, `${node} ${message.n}`, to) !== to;
      const found = sharedNumber(state, fact, sharesPromisedNumber);
      return state.promisesBoth && found !== undefined ? found : state;
    },
  },
});

/** What scripted agents and ours do, although some designs never would. */
import { type LikelyCause, type Rule, typed } from '#course';
import type { PaxosMessage } from '../../messages.ts';

// `PaxosTypes` is inferred from the protocol, which lists these liberties.
const { liberty } = typed<{
  message: PaxosMessage;
  request: unknown;
  output: unknown;
  status: unknown;
  options: unknown;
}>();

export const disjointNumbers: LikelyCause = {
  saying: ['both use the number'],
  text:
    'Each proposer needs its own numbers, however many proposers there are. ' +
    'Derive them from its position in this.options.proposers and from the length of that list.',
};

export const ofInteroperable: Rule = {
  id: 'interoperable',
  class: 'convention',
  rule:
    'No two proposers use the same number, no agent takes exactly half of the acceptors for a majority, and each ' +
    'copes with the liberties of other designs.',
  source: 'Lamport 2001, §2.2 and §2.5',
  cause: [
    disjointNumbers,
    {
      saying: ['not a majority'],
      text:
        'A majority is more than half of the acceptors. With an even number of them, ' +
        'check the rounding and the comparison.',
    },
  ],
  lecture: 'proposers',
};

/** In phase 2(a) of §2.2, accepts go only to acceptors that have promised, so accepting need not raise the promise. */
export const skipsPromise = liberty<{ [acceptorAndNumber: string]: true }>({
  id: 'skips-promise',
  does: 'sends an accept to an acceptor that has not promised its number',
  convention: ofInteroperable,
  triedIn: 'accept-without-promise',
  watchedIn: ['earlier-proposals', 'changing-majority'],
  alsoWatchedIn: ['head-start-of-two'],
  memory: {
    initial: () => ({}),
    note(promises, { node, message }) {
      if (message.type === 'promise') promises[`${node} ${message.n}`] = true;
    },
  },
  instead: ({ to, message }, promises) =>
    message.type === 'accept' && !promises[`${to} ${message.n}`] ? [] : undefined,
});

/** In §2.2, telling the proposer is only an optimisation. */
export const refuses = liberty({
  id: 'refuses',
  does: 'refuses with a message instead of staying silent',
  convention: ofInteroperable,
  triedIn: 'earlier-proposals',
  watchedIn: ['accept-without-promise'],
  instead: ({ message }) => (message.type === 'refused' ? [] : undefined),
});

/** What scripted agents and ours do, although some designs never would. */
import { typed } from '#course';
import type { PaxosMessage } from '../messages.ts';
import { ofInteroperable } from './rules/conventions.ts';

// `PaxosTypes` is inferred from the protocol, which lists these liberties.
const { liberty } = typed<{
  message: PaxosMessage;
  request: unknown;
  output: unknown;
  status: unknown;
  options: unknown;
}>();

/** In phase 2(a) of §2.2, accepts go only to acceptors that have promised, so accepting need not raise the promise. */
export const skipsPromise = liberty<{ [acceptorAndNumber: string]: true }>({
  id: 'skips-promise',
  does: 'sends an accept to an acceptor that has not promised its number',
  convention: ofInteroperable,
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
  watchedIn: ['accept-without-promise'],
  instead: ({ message }) => (message.type === 'refused' ? [] : undefined),
});

/**
 * In phase 1(b) of §2.2, a promise for n reports a proposal below n. An acceptor that does not raise its promise when
 * it accepts has another occasion to take this liberty, but only if its proposers take `skips-promise`. So that
 * occasion is not watched. A hidden test runs the program's own acceptors and proposers through it instead.
 */
export const reportsHigher = liberty({
  id: 'reports-higher',
  does: 'reports a proposal numbered higher than n in a promise for n',
  convention: ofInteroperable,
  watchedIn: ['overtaken'],
  instead: ({ message }) => (message.type === 'promise' && (message.accepted?.n ?? 0) > message.n ? [] : undefined),
});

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

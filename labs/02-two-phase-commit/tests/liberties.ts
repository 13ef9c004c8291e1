/** What the played coordinator does, although some designs never would. */
import { type Liberty, typed } from '#course';
import type { CommitTypes } from './protocol.ts';
import { sameVoteAgain } from './rules/reports.ts';

const { liberty } = typed<CommitTypes>();

/**
 * With presumed abort, a coordinator that has forgotten a commit says "abort" to a late message about it. One that
 * keeps its decisions never does.
 */
export const presumesAbort = (type: 'decision' | 'answer'): Liberty =>
  liberty<{ [tx: string]: true }>({
    id: `presumes-abort-in-${type}`,
    does: `sends the ${type} "abort" for a commit that it has forgotten`,
    convention: sameVoteAgain,
    watchedIn: ['late-questions', 'gentle-commit'],
    alsoWatchedIn: ['questions-after-restart'],
    memory: {
      initial: () => ({}),
      note(committed, { message }) {
        if ('outcome' in message && message.outcome === 'commit') committed[message.tx] = true;
      },
    },
    instead: ({ message }, committed) =>
      message.type === type && message.outcome === 'abort' && committed[message.tx]
        ? [{ ...message, outcome: 'commit' }]
        : undefined,
  });

/** The convention that lets agents of different designs work together. `interoperable.ts` checks its numbers. */
import type { LikelyCause, Rule } from '#course';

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

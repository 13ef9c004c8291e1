/**
 * Conventions about counting. A leader that violates only these is safe among servers of its own design, but not with
 * every follower, or once membership can change.
 */

import { violationKind } from '#course';
import { isQuorum } from '#lab/shared/raft';
import { miscount } from '../causes/commits.ts';
import { ofInterface } from './answering.ts';
import { type Commit, committingWith, describeCommit } from './commits.ts';
import { readingWith } from './replies.ts';

export const fullMajorityCommits = committingWith(isQuorum, ofInterface);
export const fullMajorityReads = readingWith(isQuorum, ofInterface);

const countsWholeRequest = violationKind(
  (it: Commit) =>
    `${describeCommit(it)} The follower in this test acknowledges less than it was sent, as etcd’s may. Counting the ` +
    'whole request is safe with the paper’s followers, but with this one, only the reply’s matchIndex counts.',
);

/** Only for a test whose follower reports less than it was sent. */
export const replyIndexUsed = committingWith(
  isQuorum,
  {
    id: 'reply-index-used',
    class: 'convention',
    rule: 'A leader counts a success only up to the reply’s matchIndex, even if its request went further.',
    source: 'etcd',
    cause: [miscount],
    lecture: 'commitment',
  },
  countsWholeRequest,
);

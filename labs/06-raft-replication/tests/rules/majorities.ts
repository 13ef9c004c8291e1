/**
 * Conventions about counting. A leader that violates only these is safe among servers of its own design, but not with
 * every follower, or once membership can change.
 */
import { isQuorum } from '#lab/shared/raft';
import { ofInterface } from './answering.ts';
import { committingWith } from './commits.ts';
import { readingWith } from './replies.ts';

export const fullMajorityCommits = committingWith(isQuorum, ofInterface);
export const fullMajorityReads = readingWith(isQuorum, ofInterface);

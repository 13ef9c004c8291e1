/** The roles, and the test constructors for each part. */
import { type Protocol, record, roleOf, Type, testsOf } from '#course';
import {
  ElectionMessage,
  ElectionStatus,
  fewMessages,
  figure2,
  fixedTimeouts,
  logRules,
  refusesVotes,
  timerRules,
  voteRules,
} from '#lab/shared/raft';

export const protocol: Protocol = {
  id: 'raft-election',
  message: ElectionMessage,
  roles: {
    server: roleOf('Server', { status: ElectionStatus }),
    played: roleOf('Scripted', {
      isPlayed: true,
      request: record({ to: Type.String(), message: ElectionMessage }),
      output: ElectionMessage,
    }),
  },
  fixedRandomness: fixedTimeouts,
  liberties: [refusesVotes({ convention: figure2, watchedIn: ['vote-storm'], alsoWatchedIn: ['seven-logs'] })],
};

export const partA = testsOf('A', protocol);
export const partB = testsOf('B', protocol);
export const partC = testsOf('C', protocol);
export const partD = testsOf('D', protocol);

/** The rules of parts A to C that hold in any cluster. */
export const earlierParts = [...voteRules, ...timerRules, ...logRules, fewMessages];

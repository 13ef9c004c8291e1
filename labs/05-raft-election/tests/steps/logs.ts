/** The checks of the steps of part C: the up-to-date rule. */
import { lessonStep } from '#course';
import * as raft from '../index.ts';
import { check, expectSent, grants, inWords, refuses, shows, standsAfter } from './common.ts';

/** `log`: the terms of the entries that s1 has. */
const reports = (hint: string, log: number[], fields: { [name: string]: number }) =>
  check(hint, { term: 5, log }, [
    standsAfter('A whole timeout passed'),
    expectSent(
      'p1',
      { type: 'requestVote', ...fields },
      `The log of s1 ${raft.describeEnd(raft.endOf(log))}, but s1 sent no \`requestVote\` with ${inWords(fields)}.`,
    ),
  ]);

const reportLastEntry = lessonStep('C1', 'Report your last entry', 'server.ts', [
  reports('Counting entries from 0', [1, 1, 2, 3], { lastLogIndex: 4 }),
  reports('Sending your current term as the last term', [1, 1, 2, 3], { lastLogTerm: 3 }),
  reports('The empty log', [], { lastLogIndex: 0, lastLogTerm: 0 }),
  reports('Counting entries from 0', [2], { lastLogIndex: 1, lastLogTerm: 2 }),
]);

const withLog = { term: 12, log: [1, 1, 9] };
const refusesStaleLog = refuses('p1', 13, 'The log of p1 is shorter, and ends in an older term', [1]);

const compareLogs = lessonStep('C2', 'Compare logs', 'server.ts', [
  check('What to compare', withLog, [
    refusesStaleLog,
    grants('p2', 14, 'The log of p2 is longer, and ends in a later term', [1, 1, 9, 10]),
  ]),
  check('Letting length outweigh the term', withLog, [
    refuses('p1', 13, 'The log of p1 ends in an older term', [1, 1, 2, 2]),
    grants('p2', 14, 'The log of p2 ends in a later term', [1, 10]),
  ]),
  check('Refusing an equal log', withLog, grants('p1', 13, 'The two logs are equal', withLog.log)),
  check('Refusing an equal log', {}, grants('p1', 1, 'Both logs are empty', [])),
  check('What to compare', { term: 5, log: [1, 2, 2] }, [
    refuses('p1', 6, 'The log of p1 ends in the same term, and is shorter', [1, 2]),
    refuses('p1', 7, 'The log of p1 is empty', []),
    grants('p2', 8, 'The log of p2 ends in the same term, and is longer', [1, 2, 2, 2]),
  ]),
  check('Spending the vote on a refusal', withLog, [
    refusesStaleLog,
    shows({ term: 13, votedFor: null }, 's1 refused a candidate of term 13'),
  ]),
]);

export const checksOfC = [reportLastEntry, compareLogs].flat();

/** The checks of part A: the logical clock. */

import { bothWays, lessonStep, times, typed, withHint } from '#course';
import * as clocks from '../index.ts';
import { checksOf, handles, locals, reports, SOON, sendsOnce } from './common.ts';
import { oneStamp } from './rules.ts';

const { local, send } = clocks;

const { ask, never, output, sendsMatching, wait } = typed<clocks.ClockTypes>().script;

const logical = checksOf(clocks.clockProtocol);
const clockRules = [clocks.clockCondition, oneStamp, clocks.oneOutputPerEvent];

const nothingMore = (node: string) => never(output(node), SOON, `${node} should output each event only once.`);
const orders = (
  hint: string,
  { call, check }: typeof clocks.totalOrder,
  nodes: string[],
  pairs: [number, string, number, string][],
) =>
  withHint(hint, {
    call,
    check,
    cases: {
      table: pairs.flatMap(([time, process, otherTime, otherProcess]) =>
        bothWays({ time, process }, { time: otherTime, process: otherProcess }, nodes),
      ),
    },
  });

export const clockChecks = [
  ...lessonStep('A1', 'Local events', 'lamport-clock.ts', [
    logical('What to output', [handles('p1', local('e1')), reports('p1', 'local', 'e1'), nothingMore('p1')]),
    logical('Not advancing the clock itself', [times(3, (i) => ask('p1', local(`e${i + 1}`))), wait(1)], clockRules),
  ]),
  ...lessonStep('A2', 'Sends', 'lamport-clock.ts', [
    logical('The message', [
      sendsOnce,
      locals('p1', 1),
      never(sendsMatching({}), SOON, 'A local event should send nothing.'),
    ]),
    logical('The output of a send', [sendsOnce, reports('p1', 'send', 'm1'), nothingMore('p1')]),
    logical(
      'Stamping the message and the output differently',
      [locals('p1', 1), sendsOnce, handles('p1', send('m2', 'p2'))],
      clockRules,
    ),
  ]),
  ...lessonStep('A3', 'Receives', 'lamport-clock.ts', [
    logical('What a receive outputs', [
      handles('p1', send('m1', 'p2')),
      reports('p2', 'receive', 'm1'),
      nothingMore('p2'),
    ]),
    logical('Moving past the stamp', [locals('p1', 4), handles('p1', send('m1', 'p2')), locals('p2', 1)], clockRules),
    ...[1, 4].map((count) =>
      logical(
        'Not advancing when the message is not ahead',
        [
          locals('p2', count),
          handles('p1', send('m1', 'p2')),
          reports('p2', 'receive', 'm1'),
          handles('p2', local('e1')),
        ],
        clockRules,
      ),
    ),
  ]),
  ...lessonStep('A4', 'The total order', 'lamport-clock.ts', [
    orders(
      'The time comes first',
      clocks.totalOrder,
      ['p1', 'p2'],
      [
        [1, 'p1', 2, 'p1'],
        [9, 'p2', 10, 'p1'],
        [2, 'p2', 2 ** 40, 'p1'],
      ],
    ),
    orders('Breaking a tie', clocks.tiesByNodes, ['p1', 'p2'], [[3, 'p1', 3, 'p2']]),
    orders('Putting an event before itself', clocks.tiesByNodes, ['p1', 'p2'], [[3, 'p1', 3, 'p1']]),
    orders(
      'Comparing ids as strings',
      clocks.tiesByNodes,
      ['n2', 'n10', 'n1'],
      [
        [3, 'n2', 3, 'n10'],
        [3, 'n2', 3, 'n1'],
      ],
    ),
  ]),
];

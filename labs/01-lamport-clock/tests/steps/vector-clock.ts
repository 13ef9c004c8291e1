/** The checks of part C: the vector clock and causal broadcast. */

import { lessonStep, testNamed, times, typed, withHint } from '#course';
import * as clocks from '../index.ts';
import { publicTests } from '../public.suite.ts';
import { checksOf, handles, locals, reports, SOON, sendsOnce, tellsOthers } from './common.ts';
import { oneStamp } from './rules.ts';

const { broadcast, local, send } = clocks;

const { ask, expect, heal, hold, output, release, sendsMatching, wait } = typed<clocks.VectorTypes>().script;

const vector = checksOf(clocks.vectorProtocol);
const vectorRules = [clocks.vectorExactness, oneStamp, clocks.oneOutputPerEvent];

const broadcasts = (node: string, id: string) => handles(node, broadcast(id));
const delivers = (node: string, id: string, origin: string) =>
  expect(
    output(node, { type: 'deliver', id, origin }),
    SOON,
    `${node} should now deliver ${id}, with the origin ${origin}.`,
  );
/** p2's nth broadcast may or may not count itself. */
const countsOwn = (nth: number) =>
  expect(
    sendsMatching({
      from: 'p2',
      type: 'broadcast',
      where: ({ after }) => [`0,${nth - 1},0`, `0,${nth},0`].includes(String(after)),
    }),
    SOON,
    `This is p2's broadcast number ${nth}, and nobody else has broadcast, so \`after\` should be [0, ${nth - 1}, 0].`,
  );
const precedes = (hint: string, table: number[][][]) =>
  withHint(hint, { call: clocks.happenedBefore.call, check: clocks.happenedBefore.check, cases: { table } });
/** Vectors of ten entries. */
const onlyAt = (index: number, count: number) => times(10, (i) => (i === index ? count : 0));
const samples = [onlyAt(0, 9), onlyAt(0, 10), onlyAt(9, 1), onlyAt(9, 2), times(10, () => 3)];
/** p2 answers p1's question, which does not reach p3. */
const answered = [hold({ from: 'p1', to: 'p3' }), broadcasts('p1', 'Q'), broadcasts('p2', 'A')];

export const vectorChecks = [
  ...lessonStep('C1', 'Events', 'vector-clock.ts', [
    vector(
      'Counting your own events',
      [
        handles('p2', local('e1')),
        reports('p2', 'local', 'e1'),
        locals('p3', 2),
        locals('p1', 1),
        sendsOnce,
        reports('p1', 'send', 'm1'),
      ],
      vectorRules,
      ['p3', 'p1', 'p2'],
    ),
    vector(
      'A receive merges and counts',
      [
        locals('p2', 1),
        handles('p1', send('m1', 'p2')),
        reports('p2', 'receive', 'm1'),
        locals('p1', 1),
        handles('p2', local('e1')),
      ],
      vectorRules,
    ),
    vector(
      'Not taking the maximum in every position',
      [
        handles('p1', send('m1', 'p2')),
        handles('p3', send('m2', 'p2')),
        handles('p2', send('m3', 'p3')),
        handles('p2', send('m4', 'p3')),
        locals('p2', 3),
        locals('p1', 2),
      ],
      vectorRules,
    ),
  ]),
  ...lessonStep('C2', 'Comparisons', 'vector-clock.ts', [
    precedes('Comparing every position', [
      [
        [1, 0],
        [1, 1],
      ],
      [
        [1, 1],
        [1, 0],
      ],
      [
        [1, 3],
        [2, 0],
      ],
      [
        [2, 0],
        [1, 3],
      ],
      ...samples.flatMap((u) => samples.filter((v) => v !== u).map((v) => [u, v])),
    ]),
    precedes('Letting an event happen before itself', [times(2, () => [2, 1])]),
    withHint('Checking only one direction', testNamed(publicTests, 'concurrent-table')),
  ]),
  ...lessonStep('C3', 'Broadcast', 'vector-clock.ts', [
    vector(
      'One event and its messages',
      [hold({}), broadcasts('p2', 'b1'), tellsOthers('broadcast'), reports('p2', 'send', 'b1'), locals('p2', 1)],
      vectorRules,
    ),
    vector(
      'Delivering your own',
      [hold({}), broadcasts('p2', 'b1'), delivers('p2', 'b1', 'p2')],
      [clocks.causalDelivery],
    ),
    vector('Sending the clock as the second vector', [
      locals('p2', 2),
      handles('p1', send('m1', 'p2')),
      hold({}),
      broadcasts('p2', 'b1'),
      countsOwn(1),
    ]),
    vector('Not counting your own broadcasts', [
      hold({}),
      times(3, (i) => broadcasts('p2', `b${i + 1}`)),
      countsOwn(3),
    ]),
  ]),
  ...lessonStep('C4', 'Deliver', 'vector-clock.ts', [
    vector(
      'When a broadcast is ready',
      [
        locals('p1', 2),
        ['b1', 'b2'].map((id) => [broadcasts('p1', id), delivers('p2', id, 'p1')]),
        ask('p2', broadcast('b3')),
        broadcasts('p3', 'b4'),
        delivers('p1', 'b3', 'p2'),
        delivers('p1', 'b4', 'p3'),
      ],
      [clocks.causalDelivery],
    ),
    vector(
      'The arrival is an event',
      [
        locals('p3', 1),
        answered,
        reports('p3', 'receive', 'A'),
        heal('late'),
        reports('p3', 'receive', 'Q'),
        handles('p3', local('e1')),
      ],
      vectorRules,
    ),
    vector(
      'Checking only part of the vector',
      [answered, broadcasts('p2', 'B'), broadcasts('p3', 'C')],
      [clocks.causalDelivery, clocks.noNeedlessWait],
    ),
    vector(
      'Checking only part of the vector',
      [hold({ nth: 1 }), broadcasts('p1', 'b1'), broadcasts('p1', 'b2')],
      [clocks.causalDelivery],
    ),
    vector(
      'Not looking again after a delivery',
      [
        hold({ to: 'p3' }),
        answered,
        broadcasts('p2', 'B'),
        broadcasts('p2', 'C'),
        [3, 1, 2].map((nth) => [release({ from: 'p2', nth }), wait(2)]),
        heal('late'),
        delivers('p3', 'Q', 'p1'),
        ['A', 'B', 'C'].map((id) => delivers('p3', id, 'p2')),
      ],
      [clocks.causalDelivery],
    ),
    // The answer's origin comes first in `nodes`, so a single pass over the origins leaves it waiting.
    vector(
      'Not looking again after a delivery',
      [
        hold({ from: 'p2', to: 'p3' }),
        broadcasts('p2', 'Q'),
        delivers('p1', 'Q', 'p2'),
        broadcasts('p1', 'A'),
        reports('p3', 'receive', 'A'),
        heal('late'),
        delivers('p3', 'Q', 'p2'),
        delivers('p3', 'A', 'p1'),
      ],
      [clocks.causalDelivery],
    ),
  ]),
];

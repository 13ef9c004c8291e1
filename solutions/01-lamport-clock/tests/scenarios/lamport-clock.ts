/** Lab 01 A, hand-written schedules, each aimed at one common mistake. */

import { script, type Test } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { calm, expectReceipt, local, named, partA, send } = clocks;
const { ask, heal, hold } = script;

export const clockScenarios: readonly Test[] = [
  /**
   * Both sides have had the same number of events, so the receiver's clock equals the message's stamp. The deadlines
   * are generous, because this scenario belongs to a duty.
   */
  partA.scenario({
    id: 'equal-clocks',
    title: 'messages between processes that have had equally many events',
    properties: [clocks.clockCondition],
    ownRule: clocks.everyEventStamped,
    world: calm(named(2), 11_000),
    script: [
      ask('p1', local('e1')),
      ask('p2', local('e2')),
      ask('p2', local('e3')),
      ask('p1', send('m1', 'p2')),
      expectReceipt('p2', 'm1', 5000),
      ask('p1', local('e4')),
      ask('p2', send('m2', 'p1')),
      expectReceipt('p1', 'm2', 5000),
    ],
  }),

  /** The receiver's clock is far ahead of the message's stamp, and must not go back. */
  partA.scenario({
    id: 'late-message',
    title: 'a message arrives long after it was sent',
    properties: [clocks.clockCondition],
    ownRule: clocks.everyEventStamped,
    world: calm(named(3), 500),
    script: [
      hold({ from: 'p1', to: 'p2' }),
      ask('p1', send('m1', 'p2')),
      ['e1', 'e2', 'e3', 'e4', 'e5', 'e6', 'e7', 'e8'].map((id) => ask('p2', local(id))),
      ask('p3', local('e9')),
      ask('p3', send('m2', 'p2')),
      expectReceipt('p2', 'm2'),
      heal('late'),
      expectReceipt('p2', 'm1'),
      ask('p2', send('m3', 'p1')),
      expectReceipt('p1', 'm3'),
    ],
  }),
];

/** The checks of part A. */
import { type AnyProperty, lessonStep, type Script, script, times, withHint } from '#course';
import * as lab from '../index.ts';
import { dataWritten } from './rules.ts';

const { ask, crashInside, expect, never, output, reboot, restart, status, wait } = script;
const { decay, diskOutcomes, revive, roundTrip } = lab;

interface Setting {
  readonly properties?: readonly AnyProperty[];
  readonly softReads?: number;
  readonly badWrites?: number;
}

/** Three pages, whose only faults are those in the script. */
const disks = (hint: string, instructions: Script, { properties = [], softReads = 4, badWrites = 2 }: Setting = {}) =>
  withHint(hint, {
    protocol: lab.stableProtocol,
    world: { plan: { nodes: [lab.storage({ pairs: 3, softReads, badWrites })], network: { delay: 1 }, until: 500 } },
    properties: [lab.bothCopiesWritten, lab.oneCopyAtATime, dataWritten, lab.answeredAtOnce, ...properties],
    script: instructions,
  });

const copies = [0, 1] as const;
const disaster = (page = 1) => copies.map((copy) => decay(copy, page));
const threeSoft = [true, true, true];
const put = (id: string, data: string, page = 1) => [
  ask('d1', lab.put(id, page, data)),
  expect(output('d1', { type: 'put', id }), 1, `d1 should answer the put ${id} with the output \`put\`.`),
];
const finds = (id: string, data: string | null, why: string, page = 1) => [
  ask('d1', lab.get(id, page)),
  expect(output('d1', { type: 'value', id, page, data }), 1, `${why}, so a get should output ${JSON.stringify(data)}.`),
];
const isLost = (id: string, page = 1) => [
  ask('d1', lab.get(id, page)),
  expect(
    output('d1', { type: 'lost', id, page }),
    1,
    `Both copies of page ${page} are bad, so a get should output \`lost\`.`,
  ),
];
const cleans = (id: string) => [
  ask('d1', lab.cleanup(id)),
  expect(output('d1', { type: 'clean', id }), 1, 'd1 should answer the cleanup with the output `clean`.'),
];
const listsLost = (...pages: number[]) =>
  expect(
    status('d1', (it) => Object(it).lost.toSorted().join() === pages.join()),
    1,
    `d1's status should now show \`lost: [${pages.join(', ')}]\`.`,
  );
const period = wait(lab.cleanupEvery + 2);
const repairedInTime = 'd1 had `cleanupEvery` ms to repair one copy before the other decayed';

export const storageChecks = [
  ...lessonStep('A1', 'Stable put', 'stable-storage.ts', [
    disks('The order of a put', [put('r1', 'apple', 2), put('r2', 'pear'), decay(1, 1), put('r3', 'pear')]),
    disks(
      'Giving up too early',
      [diskOutcomes({ puts: ['bad', 'bad', 'bad', 'good', 'bad', 'bad', 'bad'] }), put('r1', 'apple')],
      { softReads: 2, badWrites: 4 },
    ),
    disks('Reading back only the status', [
      diskOutcomes({ puts: ['null'] }),
      put('r1', ''),
      diskOutcomes({ puts: ['null', 'good', 'null'] }),
      put('r2', 'pear'),
    ]),
    // In these checks, a program that writes a good copy again spends its last attempt on a bad write.
    disks('The two loops', [diskOutcomes({ puts: ['good', 'bad'] }), put('r1', '')]),
    disks('Believing a read that looks bad', [
      diskOutcomes({ puts: ['good', 'bad'], softGets: threeSoft }),
      put('r1', 'apple'),
    ]),
  ]),
  ...lessonStep('A2', 'Stable get', 'stable-storage.ts', [
    ...copies.map((copy) =>
      disks('Reading either copy', [
        put('r1', 'apple'),
        finds('r2', 'apple', 'Page 1 was put'),
        decay(copy, 1),
        finds('r3', 'apple', `Only copy ${copy} has decayed`),
        diskOutcomes({ softGets: threeSoft }),
        finds('r4', 'apple', 'A good copy looks bad only three times, and `softReads` is 4'),
      ]),
    ),
    disks('Taking an empty page for a bad one', [
      finds('r1', null, 'Page 1 was never written'),
      put('r2', ''),
      decay(1, 1),
      finds('r3', '', 'Copy 0 holds the empty string'),
    ]),
    disks('When both are bad', [put('r1', 'apple'), disaster(), isLost('r2')]),
    disks('Not keeping the list of lost pages up to date', [
      put('r1', 'apple'),
      put('r2', 'pear', 2),
      disaster(),
      isLost('r3'),
      listsLost(1),
      isLost('r4'),
      disaster(2),
      isLost('r5', 2),
      listsLost(1, 2),
      put('r6', 'plum'),
      listsLost(2),
    ]),
  ]),
  ...lessonStep('A3', 'Cleanup', 'stable-storage.ts', [
    ...copies.map((copy) =>
      disks(
        'Repairing a bad copy',
        [
          put('r1', 'apple', 0),
          put('r2', ''),
          times(3, (page) => decay(copy, page)),
          diskOutcomes({ puts: ['null'], softGets: threeSoft }),
          cleans('r3'),
          finds('r4', 'apple', 'Page 0 had a good copy', 0),
          finds('r5', '', 'Page 1 had a good copy'),
          decay(copy, 2),
          cleans('r6'),
        ],
        { properties: [lab.cleanBeforeAnswer] },
      ),
    ),
    disks(
      'Not cleaning up at the start',
      [put('r1', 'apple'), decay(0, 1), reboot('d1'), wait(1), finds('r2', 'apple', 'Copy 1 is good')],
      { properties: [lab.cleanBeforeAnswer] },
    ),
    disks(
      'Skipping two good copies',
      [
        put('r1', 'apple', 0),
        crashInside('d1', 1, 'old'),
        ask('d1', lab.put('r2', 1, '')),
        wait(1),
        restart('d1'),
        wait(1),
        cleans('r3'),
      ],
      { properties: [lab.cleanBeforeAnswer] },
    ),
    disks(
      'Lost pages',
      [
        put('r1', 'apple'),
        disaster(),
        decay(0, 2),
        cleans('r2'),
        listsLost(1),
        isLost('r3'),
        revive(1, 1),
        cleans('r4'),
      ],
      { properties: [lab.cleanBeforeAnswer, lab.disastersAreLost, lab.stableValue] },
    ),
  ]),
  ...lessonStep('A4', 'Regular cleanup', 'stable-storage.ts', [
    disks('Starting the timer', [
      put('r1', 'apple'),
      decay(0, 1),
      never(output('d1'), lab.cleanupEvery + 2, 'Nobody asked for this cleanup, so d1 should output nothing.'),
      decay(1, 1),
      finds('r2', 'apple', repairedInTime),
    ]),
    disks('Not setting the timer again', [
      put('r1', 'apple'),
      period,
      decay(0, 1),
      period,
      decay(1, 1),
      period,
      decay(0, 1),
      finds('r2', 'apple', repairedInTime),
    ]),
    disks('Postponing the cleanup with every request', [
      put('r1', 'apple'),
      decay(0, 1),
      times(5, (i) => [put(`p${i}`, 'pear', 0), roundTrip(lab.get(`g${i}`, 0)), wait(9)]),
      decay(1, 1),
      finds('r2', 'apple', repairedInTime),
    ]),
  ]),
];

/** Scenarios of part B in which a replica fails, and more faults strike while it is being replaced. */

import { type Fault, filters, script } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { ask, crash, discard, heal, hold, may, output, pause, reboot, release, restart, resume, sendsMatching, wait } =
  script;
const { PERIOD, appends, reads } = lab;

const FIRST_FAULT = 8 * PERIOD;

/** s1 dies, and the next message of this type is the moment at which its sender or receiver fails. */
function interruptedRepair(type: string, victim: 'sender' | 'receiver', fate: 'restarts' | 'dies') {
  const downFor = (fate === 'dies' ? 1000 : 0.2) * PERIOD;
  const options = lab.gfsOptions(5, 3);
  // Another design may pass this message through a client, which never crashes, or the master, which must return.
  const among = fate === 'dies' ? options.chunkservers : [...options.chunkservers, 'm'];
  const faults: Fault[] = [
    { kind: 'crash', node: 's1', at: FIRST_FAULT },
    { kind: 'triggered', at: FIRST_FAULT, trigger: lab.isOfType(type), victim, among, fault: 'crash', for: downFor },
  ];
  return lab.chunkScenario({
    id: `${type === 'newVersion' ? 'version' : type}-${victim}-${fate}`,
    title: `a replica dies, and if a ${type} message follows, its ${victim} ${fate}`,
    options,
    faults,
    script: [
      appends('c1', 'a'),
      wait(FIRST_FAULT),
      appends('c1', 'b'),
      // A master that knows only what it has stored must now tell the current replicas from the leftovers.
      reboot('m', 's1', 's2', 's3', 's4', 's5'),
      appends('c2', 'c'),
      reads('c1', 'r'),
    ],
  });
}

export const interruptedRepairs = [
  ...['newVersion', 'clone', 'copy', 'lease', 'write'].flatMap((type) => [
    interruptedRepair(type, 'sender', 'restarts'),
    interruptedRepair(type, 'receiver', 'restarts'),
    interruptedRepair(type, 'receiver', 'dies'),
  ]),
  lab.chunkScenario({
    id: 'version-unheard',
    title: 'a replica dies, and the master’s messages are lost until it restarts',
    script: [
      appends('c1', 'a'),
      hold({ from: 'm' }),
      crash('s1'),
      may(sendsMatching({ type: 'newVersion' }), 20 * PERIOD),
      crash('m'),
      discard({ from: 'm' }),
      heal('late'),
      restart('m'),
      appends('c1', 'b'),
      reads('c1', 'r'),
    ],
  }),
  lab.chunkScenario({
    id: 'append-during-copy',
    title: 'the master stops hearing from a replica, and a client appends while new versions are held up',
    script: [
      appends('c1', 'a'),
      hold({ from: 's1', to: 'm' }),
      hold({ type: 'newVersion' }),
      may(sendsMatching({ type: 'copy' }), 5 * PERIOD),
      hold({ type: 'appended' }),
      ask('c1', lab.append('b')),
      wait(PERIOD / 2),
      crash('s1'),
      heal('late'),
      may(output('c1', { id: 'b' }), 100 * PERIOD),
      appends('c2', 'c'),
      reads('c2', 'r'),
    ],
  }),
  lab.chunkScenario({
    id: 'late-clone',
    title: 'a replica dies, any order to clone to s3 is held up while s3 is silent, and later another server dies',
    options: lab.gfsOptions(4, 2),
    script: [
      appends('c1', 'a'),
      hold({ type: 'clone', where: (message) => Object(message).to === 's3' }),
      crash('s1'),
      may(sendsMatching({ type: 'clone' }), 20 * PERIOD),
      hold({ from: 's3', to: 'm' }),
      appends('c1', 'b'),
      release({ type: 'clone' }),
      wait(PERIOD),
      appends('c1', 'c'),
      heal('late'),
      crash('s4'),
      restart('s1'),
      appends('c1', 'd'),
      reads('c1', 'r'),
    ],
  }),
  ...['s2', 's3'].map((misses) =>
    lab.chunkScenario({
      id: `write-misses-${misses}`,
      title: `the writes of one append do not reach ${misses}, s1 dies, and another client appends`,
      options: lab.gfsOptions(4, 3),
      script: [
        appends('c1', 'a'),
        hold({ type: 'write', to: misses }),
        ask('c1', lab.append('b')),
        may(sendsMatching({ type: 'written' }), 5 * PERIOD),
        pause('c1'),
        crash('s1'),
        discard({ type: 'write' }),
        heal('late'),
        appends('c2', 'c'),
        resume('c1'),
        // It has been answered already if the replica that should miss the write is the primary.
        may(output('c1', { id: 'b' }), 100 * PERIOD),
        reads('c2', 'r'),
      ],
    }),
  ),
  lab.chunkScenario({
    id: 'offset-used-again',
    title:
      's1 crashes during an append, returns with a stale replica, and gets old confirmations during a later append',
    options: lab.gfsOptions(4, 3),
    script: [
      appends('c1', 'a'),
      hold({ type: 'write', to: 's2' }),
      hold({ type: 'written', where: (message) => Object(message).offset === 1 }),
      ask('c1', lab.append('b')),
      may(sendsMatching({ type: 'written' }), 5 * PERIOD),
      pause('c1'),
      crash('s1'),
      discard({ type: 'write' }),
      wait(20 * PERIOD),
      // A copy from s2 takes the record away from s1, so its offset is free again.
      hold({ type: 'copy', from: 's3' }),
      crash('s4'),
      restart('s1'),
      wait(20 * PERIOD),
      // A master that has forgotten the primary may choose s1 again.
      reboot('m'),
      wait(20 * PERIOD),
      hold({ type: 'write', to: 's3' }),
      ask('c2', lab.append('c')),
      may(sendsMatching({ type: 'write', to: 's3' }), 5 * PERIOD),
      discard({ type: 'write', to: 's3' }),
      heal('late'),
      may(output('c2', { id: 'c' }), 100 * PERIOD),
      resume('c1'),
      may(output('c1', { id: 'b' }), 100 * PERIOD),
      reads('c3', 'r'),
    ],
  }),
  lab.chunkScenario({
    id: 'repair-repeated',
    title: 'the messages of each repair arrive again, after more appends and during later repairs',
    filters: [
      filters.duplicate({ type: ['newVersion', 'clone', 'copy', 'write', 'written'] }, [5 * PERIOD, 35 * PERIOD], 6),
    ],
    script: ['s1', 's2', 's3'].map((node) => [
      appends('c1', `before ${node}`),
      crash(node),
      appends('c1', `without ${node}`),
      restart(node),
      wait(10 * PERIOD),
      reads('c1', `with ${node}`),
    ]),
  }),
];

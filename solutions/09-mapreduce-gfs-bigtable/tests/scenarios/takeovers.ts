/**
 * Scenarios of parts C and D that send each request to a server of their choice, at the worst moment. They wait for no
 * answer, and so cannot fail a server that is merely slow.
 */
import { type NodeId, type Scenario, type Script, script, type Test, times, unscored } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import type { TabletOptions } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

const { ask, crash, end, heal, hold, may, pause, reboot, release, restart, resume, sendsMatching, wait } = script;
const { PERIOD, compact, get, put, remove, split } = lab;

/** Sends the operations to this server, one after another. */
type Asks = (node: NodeId, ...operations: lab.Operation[]) => Script;

interface DirectScenario extends Pick<Scenario, 'id' | 'title'> {
  readonly script: (asks: Asks) => Script;
  /** Default: part C. */
  readonly isSplit?: boolean;
  readonly options?: Partial<TabletOptions>;
}

/** The script begins when t1 has the tablet, and t2 is down. Their clocks are as slow as they may be. */
function directScenario({ id, title, script, ...setting }: DirectScenario) {
  let count = 0;
  const asks: Asks = (node, ...operations) =>
    operations.map((it) => [ask(node, lab.requestOf(it, ++count)), wait(0.6 * PERIOD)]);
  const options = lab.tabletOptions(2, setting.options);
  const clock = { rate: 1 - options.drift };
  const nodes = lab.tabletNodes(options).map((it) => (it.role === 'server' ? { ...it, clock } : it));
  const rules = setting.isSplit ? [lab.splitLinearizable] : [...lab.tabletSafety, lab.replayBounded];
  return (setting.isSplit ? lab.partD : lab.partC).scenario({
    id,
    title,
    ownRule: unscored(setting.isSplit ? lab.splitLinearizable : lab.rowsLinearizable),
    properties: rules.map(unscored),
    world: { plan: { nodes, network: { delay: lab.healthy(PERIOD), fifo: true }, until: 200 * PERIOD } },
    // t2 may have asked for the lock before it crashes.
    script: [crash('t2'), wait(options.lease + 4 * PERIOD), script(asks), end()],
  });
}

/** t2 pauses before it handles this reply, and goes on with its recovery when the tablet has moved and changed. */
const pausedRecovery = (nth: number) =>
  directScenario({
    id: `paused-recovery-${nth}`,
    title: `a server pauses if its recovery gets to reply ${nth}, and another has time to take over`,
    script: (asks) => [
      asks('t1', put('a', 'x'), put('a', 'y'), put('a', 'z')),
      crash('t1'),
      wait(7 * PERIOD),
      restart('t2'),
      times(nth, () => may(sendsMatching({ from: 'gfs', to: 't2' }), 4 * PERIOD)),
      pause('t2'),
      wait(7 * PERIOD),
      restart('t1'),
      wait(4 * PERIOD),
      asks('t1', put('a', 'x'), compact, put('a', 'y')),
      hold({ from: 't2', to: 'chubby' }),
      resume('t2'),
      asks('t2', get('a'), get('a'), put('a', 'z'), compact),
      asks('t1', get('a')),
      // Whatever t2 has done to the files shows only in the next recovery.
      reboot('t1'),
      wait(4 * PERIOD),
      asks('t1', get('a'), get('a')),
    ],
  });

/** t1 can no longer extend its lease, and t2 gets the lock. */
const lockMoves = [
  hold({ from: 't1', to: 'chubby' }),
  restart('t2'),
  may(sendsMatching({ to: 't2', type: 'granted' }), 20 * PERIOD),
];

const formerServer = (operation: lab.Operation) =>
  directScenario({
    id: `former-server-${operation.type}`,
    title:
      'a server with a slow clock loses touch with Chubby, ' +
      `and gets a ${operation.type} after a put to another server`,
    options: { lease: 12 * PERIOD, drift: 0.25 },
    script: (asks) => [
      hold({ from: 'chubby', to: 't1' }),
      may(sendsMatching({ from: 'chubby', to: 't1' }), 4 * PERIOD),
      lockMoves,
      release({ from: 'chubby', to: 't1' }),
      times(4, () => [asks('t2', put('a', 'x')), asks('t1', operation), asks('t2', get('a'))]),
      // Once more, for a successor that is slow to recover.
      wait(3 * PERIOD),
      asks('t1', operation),
      wait(2 * PERIOD),
      asks('t2', get('a')),
      wait(2 * PERIOD),
    ],
  });

export const takeoverScenarios: readonly Test[] = [
  ...[1, 2, 4].map(pausedRecovery),
  formerServer(get('a')),
  formerServer(remove('a')),
  directScenario({
    id: 'write-never-stored',
    title: 'a server gets a put and a get, while none of its messages reach the file system',
    script: (asks) => [
      hold({ from: 't1', to: 'gfs' }),
      asks('t1', put('a', 'x'), get('a')),
      lockMoves,
      wait(3 * PERIOD),
      asks('t2', get('a')),
    ],
  }),
  directScenario({
    id: 'write-never-confirmed',
    title: 'a server gets a put, hears nothing from the file system, and loses touch with Chubby for a while',
    script: (asks) => [
      hold({ from: 'gfs', to: 't1' }),
      asks('t1', put('a', 'x')),
      lockMoves,
      release({ from: 't1', to: 'chubby' }),
      wait(3 * PERIOD),
      asks('t2', get('a')),
    ],
  }),
  directScenario({
    id: 'lease-resumes',
    title: 'a server hears of its deletion only after its lease seems to have ended, and then gets the late extensions',
    options: { memtableSize: 6 },
    script: (asks) => [
      asks('t1', put('a', 'x')),
      wait(2 * PERIOD),
      hold({ to: 't1' }),
      asks('t1', remove('a')),
      wait(8 * PERIOD),
      release({ from: 'gfs' }),
      wait(PERIOD),
      heal('late'),
      wait(4 * PERIOD),
      // The server's memory and its log must agree on whether the deletion came before this put.
      asks('t1', put('a', 'y'), get('a')),
      reboot('t1'),
      wait(4 * PERIOD),
      asks('t1', get('a'), get('a')),
    ],
  }),
  directScenario({
    id: 'slow-log',
    title: 'writes keep arriving while the file system does not reply',
    script: (asks) => [
      hold({ from: 'gfs', to: 't1' }),
      asks('t1', ...times(8, (i) => put('a', `c${i}`))),
      lockMoves,
      wait(3 * PERIOD),
      asks('t2', get('a')),
    ],
  }),
  directScenario({
    id: 'crash-loop',
    title: 'a server crashes after every put, before it hears from the file system',
    script: (asks) =>
      times(8, (i) => [
        hold({ from: 'gfs', to: 't1' }),
        asks('t1', put('a', `c${i}`)),
        reboot('t1'),
        heal('late'),
        wait(2 * PERIOD),
      ]),
  }),
  directScenario({
    id: 'writes-around-split',
    title: 'a deletion, a split and a put arrive while the replies of the file system are held up',
    isSplit: true,
    options: { memtableSize: 4 },
    script: (asks) => [
      asks('t1', put('z', 'x')),
      hold({ from: 'gfs', to: 't1' }),
      asks('t1', remove('z'), split, put('m', 'x')),
      heal('late'),
      restart('t2'),
      wait(6 * PERIOD),
      ['t1', 't2'].map((node) => asks(node, get('m'), get('z'))),
    ],
  }),
  directScenario({
    id: 'late-second-grant',
    title: 'after a split, a server may ask for two locks, hears late of any second one, and loses touch with Chubby',
    isSplit: true,
    options: { lease: 12 * PERIOD },
    script: (asks) => [
      asks('t1', split),
      wait(4 * PERIOD),
      hold({ from: 't1', to: 'chubby' }),
      reboot('t1'),
      times(2, () => may(sendsMatching({ from: 't1', type: 'acquire' }), 4 * PERIOD)),
      heal('late'),
      // The extensions of the first lock queue up behind the grant of the second, whose lease is running out.
      may(sendsMatching({ to: 't1', type: 'granted' }), PERIOD),
      hold({ from: 'chubby', to: 't1' }),
      wait(9 * PERIOD),
      release({ from: 'chubby', to: 't1' }),
      lockMoves,
      wait(2 * PERIOD),
      asks('t2', put('z', 'x'), put('a', 'x')),
      asks('t1', get('z'), get('a')),
    ],
  }),
  lab.tabletScenario({
    id: 'half-taken-over',
    title: 'a tablet splits, and then the first of three servers dies',
    options: lab.tabletOptions(3),
    script: [put('a', 'x'), split, get('z'), crash('t1'), get('a'), get('z')],
  }),
];

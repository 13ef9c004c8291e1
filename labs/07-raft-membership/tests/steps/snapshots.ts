/** The checks of the steps of part E ★: configurations in snapshots. */
import { lessonStep, script } from '#course';
import * as raft from '../index.ts';
import { check, inForceRules, voters } from './common.ts';

const { reboot, wait } = script;
const { change, leaderOf, MOMENT, says } = raft;

const compacting = voters('s1 p1 p2', { s1: { compactAfter: 1 } });
const snapshotRules = [raft.snapshotConfiguration, raft.snapshotInForce, ...inForceRules];
const changesApart = [1, 1, change(1, 's1 p1'), 1, 1, 1, change(1, 's1 p1', 'p2'), change(1, 's1 p1 + p1', 'p2')];
const compactingLeader = leaderOf('p1', 1, changesApart);
const snapshotArrives = says('p1', raft.messagesOf(1, [1, 1, 1], ['s1', 'p1']).snapshot(3));

const storeConfiguration = lessonStep('E1', 'Store the configuration', 'server.ts', [
  ...[3, 8].map((last) =>
    check(
      'What the snapshot gets',
      compacting,
      [raft.snapshotConfiguration, raft.logCompacted],
      [compactingLeader(0, last, last), wait(MOMENT)],
    ),
  ),
  check(
    'Storing your latest configuration',
    compacting,
    [raft.snapshotConfiguration],
    [compactingLeader(0, 7, 3), wait(MOMENT)],
  ),
  check('Falling back to the options', compacting, snapshotRules, [
    compactingLeader(0, 3, 3),
    reboot('s1'),
    compactingLeader(3, 7, 6),
    leaderOf('p1', 2, [...changesApart.slice(0, 6), 2])(6, 7),
  ]),
  check('Not looking again after an installation', compacting, snapshotRules, [snapshotArrives, reboot('s1'), wait(1)]),
  check('Not looking again after an installation', compacting, snapshotRules, [
    compactingLeader(0, 7),
    snapshotArrives,
  ]),
]);

export const checksOfE = [storeConfiguration].flat();

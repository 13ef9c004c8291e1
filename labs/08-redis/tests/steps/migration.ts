/** The checks of part D. */
import { lessonStep, type NodeId, type Script, script } from '#course';
import * as redis from '../index.ts';
import {
  answers,
  check,
  connects,
  error,
  listsOnly,
  NEXT_PERIOD,
  ok,
  SOON,
  scriptedExcept,
  tells,
  value,
  writes,
} from './common.ts';

const { ask, crash, discard, expect, heal, hold, never, output, reboot, sends, sendsMatching, status, wait } = script;
const { copiesTo, get, set, PERIOD } = redis;

const SLOTS = 4;
const oldKey = `{${redis.keyIn(0, SLOTS)}}1`;
const newKey = `{${redis.keyIn(0, SLOTS)}}2`;
/** In a1's other slot, which stays. */
const otherKey = redis.keyIn(3, SLOTS);

/** Slot 0 is to move from a1 to b1. Only the `real` nodes run your code. */
function cluster(sizes: number[], real: NodeId[]) {
  const shards = redis.shardsOf(sizes);
  const nodes = scriptedExcept(real, redis.cluster(shards, { slots: redis.slotTable(shards, SLOTS), backlog: 1 }));
  // A design may stop serving while a master is flagged, so c1 has to stay alive.
  const message = {
    type: 'heartbeat',
    claim: { owner: 'c1', epoch: 3, slots: [2] },
    currentEpoch: 3,
    offset: 0,
    suspects: [],
  };
  const c1IsUp = real.map((to) => ask('c1', { type: 'repeat', to, message }));
  return (hint: string, script: Script) => check('D', hint, nodes, [c1IsUp, script]);
}
const masters = cluster([1, 1, 1], ['a1', 'b1']);
const withSourceReplica = cluster([2, 1, 1], ['a1', 'a2', 'b1']);
const withTargetReplica = cluster([1, 2, 1], ['a1', 'b1', 'b2']);
const target = cluster([1, 1, 1], ['b1']);
const targetShard = cluster([1, 3, 1], ['b1', 'b2', 'b3']);
const withScriptedReplica = cluster([1, 3, 1], ['b1', 'b2']);

const importing = { type: 'setSlot', id: 2, slot: 0, state: 'importing', shard: 0 };
const migrating = { type: 'setSlot', id: 3, slot: 0, state: 'migrating', shard: 1 };
const asking = <Command extends object>(command: Command) => ({ ...command, asking: true });

const confirms = (node: NodeId, id: number) =>
  expect(
    output(node, { ...ok, id }),
    3 * PERIOD,
    `${node} did not answer \`setSlot\` ${id} with \`ok\`, although every running replica had time to copy the mark.`,
  );
const withholds = (node: NodeId) =>
  never(output(node, ok), 2 * PERIOD, `${node} answered \`ok\` before b3 had the mark.`);
const marksTarget = [ask('b1', importing), confirms('b1', 2)];
const marksBoth = [marksTarget, ask('a1', migrating), confirms('a1', 3)];
/** Long enough for a node that has found a majority to start serving. */
const joins = wait(6 * PERIOD);
const hasKey = [joins, writes('a1', 1, oldKey), wait(SOON)];
/** Both sides are marked, but nothing moves. */
const marked = [hasKey, hold({ type: ['restore', 'handOver'] }), marksBoth];
/** Lets the keys move, but not the slot. */
const unblocks = [discard({ type: 'handOver' }), heal('late'), hold({ type: 'handOver' })];

const isFlagged = (node: NodeId, by: NodeId) => [wait(4.2 * PERIOD), tells('c1', by, { type: 'fail', node })];
const failsOver = (from: NodeId, to: NodeId) => [crash(from), ask(to, { type: 'takeover' }), isFlagged(from, to)];
const sendsMarks = (node: NodeId) => [
  tells('b3', node, { type: 'psync', replId: 'another history', offset: 1 }),
  expect(
    sends(node, 'b3', { type: 'fullResync', marks: [{}] }),
    SOON,
    `b3 needed a snapshot, but ${node} sent it none with the mark in \`marks\`.`,
  ),
];

const asks = (node: NodeId) => ({ type: 'ask', slot: 0, node });
const moved = (node: NodeId, slot = 0) => ({ type: 'moved', slot, node });

const copies = (from: NodeId, to: NodeId) =>
  expect(
    sends(from, to, { type: 'restore', key: oldKey, value: 'v1' }),
    3 * PERIOD,
    `${from} still has a key of the migrating slot, but sent ${to} no \`restore\` for it.`,
  );
const restores = expect(
  sends('b1', 'a1', { type: 'restored', key: oldKey }),
  4 * PERIOD,
  'b1 did not answer `restore` with `restored`.',
);
const handsOver = expect(
  sends('a1', 'b1', { type: 'handOver', slot: 0 }),
  7 * PERIOD,
  'a1 owns slot 0 and has had time to move its keys, but sent b1 no `handOver`.',
);
const getsSlot = tells('a1', 'b1', { type: 'handOver', slot: 0 });
const claims = (slot: number, epoch: number) =>
  expect(
    status('b1', { slots: { [slot]: { owner: 'b1', epoch } } }),
    NEXT_PERIOD,
    `b1 got \`handOver\` for slot 0, but did not claim slot ${slot} in the next epoch, ${epoch}.`,
  );

export const migrationSteps = [
  ...lessonStep('D1', 'Mark', 'migrating-node.ts', [
    target('From the command to its reply', [
      marksTarget,
      ask('b1', { ...importing, id: 4 }),
      confirms('b1', 4),
      never(output('b1'), PERIOD, 'b1 answered the same `setSlot` twice.'),
    ]),
    targetShard('Confirming too soon', [
      connects,
      hold(copiesTo('b3')),
      ask('b1', importing),
      wait(1),
      ask('b1', { ...importing, id: 4 }),
      withholds('b1'),
    ]),
    targetShard('Confirming too soon', [hold(copiesTo('b3')), ask('b1', importing), withholds('b1')]),
    targetShard('From the command to its reply', [
      connects,
      ask('b2', { ...importing, id: 1 }),
      never(output('b2', ok), SOON, 'b2 is a replica, but answered `setSlot` with `ok`.'),
      marksTarget,
    ]),
    targetShard('Waiting for a dead replica', [
      wait(SOON),
      crash('b3'),
      ask('b1', importing),
      isFlagged('b3', 'b1'),
      confirms('b1', 2),
    ]),
    // b2 misses more than the backlog holds, so it gets the marks in a snapshot.
    withScriptedReplica('Leaving the marks out of a snapshot', [
      ask('b1', importing),
      ask('b1', { ...importing, id: 4, slot: 3 }),
      sendsMarks('b1'),
      connects,
      crash('b1'),
      ask('b2', { type: 'takeover' }),
      sendsMarks('b2'),
    ]),
    withScriptedReplica('After a promotion', [
      connects,
      ask('b1', importing),
      wait(SOON),
      crash('b1'),
      ask('b2', { type: 'takeover' }),
      sendsMarks('b2'),
    ]),
    targetShard('After a promotion', [
      wait(SOON),
      hold(copiesTo('b3')),
      ask('b1', importing),
      wait(SOON),
      failsOver('b1', 'b2'),
      ask('b2', { ...importing, id: 4 }),
      withholds('b2'),
      heal('late'),
      confirms('b2', 4),
    ]),
    withSourceReplica('What stays from parts A and C', [
      hasKey,
      reboot('a2'),
      expect(listsOnly('a2', 'data', [[oldKey, 'v1']]), 2 * PERIOD, "a2 restarted, but did not get a1's key back."),
    ]),
  ]),
  ...lessonStep('D2', 'Redirect', 'migrating-node.ts', [
    masters('At the source', [
      marked,
      answers('a1', set(4, newKey), asks('b1'), 'a1 is migrating the slot and lacks the key'),
      answers('a1', get(5, newKey), asks('b1'), 'a1 is migrating the slot and lacks the key'),
      ask('a1', get(6, oldKey)),
      expect(output('a1', { id: 6 }), SOON, 'a1 did not answer a `get` for a key that it still has.'),
      answers('a1', set(7, otherKey), ok, "a1 is not migrating this key's slot"),
      tells('c1', 'a1', { type: 'update', claim: { owner: 'c1', epoch: 4, slots: [0, 2] } }),
      answers('a1', get(8, newKey), moved('c1'), 'a1 no longer owns the slot'),
    ]),
    masters('At the target', [
      marked,
      answers('b1', asking(set(4, newKey)), ok, 'b1 is importing the slot and the command has `asking`'),
      answers('b1', asking(get(5, newKey)), value('v4'), 'b1 is importing the slot and the command has `asking`'),
    ]),
    target('At the target', [
      marksTarget,
      answers('b1', asking(get(4, newKey)), error('CLUSTERDOWN'), 'b1 has only just booted'),
    ]),
    withTargetReplica('Serving without an invitation', [
      marked,
      answers('b1', get(4, newKey), moved('a1'), 'b1 got a command without `asking`'),
      answers('b1', asking(get(5, otherKey)), moved('a1', 3), "b1 is not importing this key's slot"),
      answers('b2', asking(get(6, newKey)), moved('a1'), 'b2 is only a replica of the target'),
    ]),
    masters('Writing to a key that is about to move', [
      marked,
      wait(NEXT_PERIOD),
      answers('a1', set(4, oldKey), error('TRYAGAIN'), 'a1 is migrating the slot and still has the key'),
    ]),
    withSourceReplica('Answering ask too soon', [
      joins,
      marksTarget,
      hold(copiesTo('a2')),
      ask('a1', migrating),
      wait(SOON),
      answers('a1', get(4, newKey), error('TRYAGAIN'), 'a1 has a replica that lacks the mark'),
    ]),
    withTargetReplica('At the source', [
      marked,
      failsOver('b1', 'b2'),
      connects,
      answers('a1', get(4, newKey), asks('b2'), 'a1 knows that b2 has replaced b1'),
    ]),
  ]),
  ...lessonStep('D3', 'Move', 'migrating-node.ts', [
    masters('The journey of a key', [
      hasKey,
      writes('a1', 4, otherKey),
      hold({ type: ['restored', 'handOver'] }),
      marksBoth,
      copies('a1', 'b1'),
      restores,
      never(
        sendsMatching({ type: 'restore', where: (it) => Object(it).key === otherKey }),
        PERIOD,
        'a1 sent a key of a slot that is not moving.',
      ),
      answers('b1', asking(get(5, oldKey)), value('v1'), 'b1 has sent `restored` for the key'),
    ]),
    withSourceReplica('Deleting outside the history', [
      hasKey,
      writes('a1', 4, newKey),
      hold({ type: 'handOver' }),
      marksBoth,
      ['a1', 'a2'].map((node) =>
        expect(listsOnly(node, 'data', []), 8 * PERIOD, `Both keys had time to move, but ${node} did not delete them.`),
      ),
    ]),
    masters('Lost messages and failovers', [
      marked,
      copies('a1', 'b1'),
      discard({ type: 'restore' }),
      copies('a1', 'b1'),
      unblocks,
      hold({ type: 'restored' }),
      restores,
      discard({ type: 'restored' }),
      restores,
    ]),
    withSourceReplica('Lost messages and failovers', [marked, failsOver('a1', 'a2'), copies('a2', 'b1')]),
    withSourceReplica('Sending before the replicas have the step', [
      hasKey,
      marksTarget,
      hold(copiesTo('a2')),
      ask('a1', migrating),
      never(sendsMatching({ type: 'restore' }), 2 * PERIOD, 'a1 sent `restore` before a2 had the mark.'),
    ]),
    withTargetReplica('Sending before the replicas have the step', [
      marked,
      unblocks,
      hold(copiesTo('b2')),
      never(sendsMatching({ type: 'restored' }), 3 * PERIOD, 'b1 sent `restored` before b2 had the key.'),
      unblocks,
      restores,
    ]),
    withSourceReplica('Sending before the replicas have the step', [
      marked,
      unblocks,
      hold(copiesTo('a2')),
      restores,
      wait(SOON),
      answers('a1', get(4, oldKey), error('TRYAGAIN'), 'a1 has a replica that still has the key'),
    ]),
    masters('Overwriting a key', [
      hasKey,
      hold({ type: ['restored', 'handOver'] }),
      marksBoth,
      restores,
      answers('b1', asking({ ...set(4, oldKey), value: '' }), ok, 'b1 has restored the key'),
      wait(3 * PERIOD),
      answers('b1', asking(get(5, oldKey)), value(''), 'b1 has accepted a write that no `restore` may overwrite'),
    ]),
  ]),
  ...lessonStep('D4', 'Hand over', 'migrating-node.ts', [
    masters('Offering the slot', [
      joins,
      writes('a1', 1, otherKey),
      hold({ type: 'handOver' }),
      marksBoth,
      handsOver,
      discard({ type: 'handOver' }),
      handsOver,
    ]),
    masters('Handing over too soon', [
      marked,
      never(
        sendsMatching({ type: 'handOver' }),
        2 * PERIOD,
        'a1 sent `handOver` while it still had a key of the slot.',
      ),
    ]),
    target('Taking the slot', [
      marksTarget,
      getsSlot,
      claims(0, 4),
      getsSlot,
      never(
        status('b1', { currentEpoch: 5 }),
        PERIOD,
        'b1 already owned slot 0, but took a new epoch for a repeated `handOver`.',
      ),
      tells('a1', 'b1', { type: 'update', claim: { owner: 'a1', epoch: 6, slots: [0, 3] } }),
      getsSlot,
      claims(0, 7),
    ]),
    target('Claiming only the new slot', [marksTarget, getsSlot, claims(1, 4)]),
    withSourceReplica('Handing over too soon', [
      marked,
      unblocks,
      hold(copiesTo('a2')),
      never(
        sendsMatching({ type: 'handOver' }),
        5 * PERIOD,
        'a1 sent `handOver` while a2 still had a key of the slot.',
      ),
    ]),
    masters('When the move is over', [
      hasKey,
      marksBoth,
      handsOver,
      connects,
      answers('a1', get(4, oldKey), moved('b1'), 'a1 has handed the slot over'),
      answers('b1', get(5, oldKey), value('v1'), 'b1 owns the slot now'),
      never(sendsMatching({ type: 'handOver' }), 2 * PERIOD, 'a1 no longer owns the slot, but still sends `handOver`.'),
    ]),
  ]),
];

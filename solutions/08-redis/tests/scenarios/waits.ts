/** A WAIT is sent once, and no other command follows until it is answered. */
import { askedOnce, type SingleRequest, script } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, expect, heal, hold, output, restart, wait } = script;
const { copiesTo, recovery, replicaOf, synchronise, write, PERIOD } = redis;

/** The rule's monitor notices an answer that comes only at the timeout. */
const request: SingleRequest = {
  id: 'wait',
  title: 'a WAIT',
  ask: [ask('a', redis.waitCommand(9, 1, 8 * PERIOD)), wait(PERIOD / 4)],
  answer: [
    expect(output('a', { id: 9 }), 10 * PERIOD, 'a did not answer wait 9, even at its timeout.', { mayBeEarly: true }),
  ],
};

const nodes = [...redis.servers(['a', 'b'], { backlog: 2 }), redis.operator()];
const missesWrite = [synchronise, hold(copiesTo('b')), write('a', 1, 'x')];

const waits = askedOnce(
  [request],
  [
    {
      id: 'resync',
      title: 'the replica has missed a write that is still in the backlog',
      stall: missesWrite,
      change: heal(),
    },
    {
      id: 'restart',
      title: 'the replica restarts, and needs a snapshot',
      stall: [missesWrite, write('a', 2, 'y'), write('a', 3, 'z'), crash('b')],
      change: [heal(), restart('b')],
    },
    {
      id: 'failover',
      title: 'the master and its replica swap roles',
      stall: missesWrite,
      change: [ask('op', replicaOf('b', null)), ask('op', replicaOf('a', 'b')), wait(PERIOD / 4), heal()],
    },
  ],
);

export const askedOnceScenarios = waits.map((test) =>
  recovery({ ...test, part: 'A', nodes, ownRule: 'wait-answered' }),
);

/** Scenarios of part B about what clients are told: after late messages, of an empty chunk, and after a long wait. */
import { askedOnce, filters, type Json, type SingleRequest, script, type Test } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { ask, crash, expect, heal, hold, may, output, reboot, release, restart, sendsMatching, wait } = script;
const { PERIOD, appends, reads } = lab;

export const lateMessages: readonly Test[] = [
  lab.chunkScenario({
    id: 'confirmed-twice',
    title: 'the first write to s3 is lost, and every confirmation is duplicated',
    options: lab.gfsOptions(3, 3),
    filters: [filters.drop({ type: 'write', to: 's3', nth: 1 }), filters.duplicate({ type: 'written' }, PERIOD / 50)],
    script: [appends('c1', 'a'), reads('c1', 'r')],
  }),
  lab.chunkScenario({
    id: 'former-primary-read',
    title: 'the master stops hearing from a replica, and a client reads after another has appended',
    script: [
      appends('c1', 'a'),
      hold({ from: 's1', to: 'm' }),
      wait(12 * PERIOD),
      appends('c2', 'b'),
      reads('c1', 'r'),
    ],
  }),
  lab.chunkScenario({
    id: 'old-data',
    title: 'the reply to a read is duplicated, and the reply to the next read is held up',
    filters: [filters.duplicate({ type: 'data' }, 3 * PERIOD)],
    script: [
      appends('c1', 'a'),
      reads('c1', 'r1'),
      appends('c1', 'b'),
      hold({ type: 'data' }),
      ask('c1', { type: 'read', id: 'r2' }),
      wait(4 * PERIOD),
      heal('late'),
      may(output('c1', { id: 'r2' }), 100 * PERIOD),
    ],
  }),
  // A master that uses every live chunkserver clones to s3 before anything is held up, so `late-clone` misses it.
  lab.chunkScenario({
    id: 'late-clone-to-spare',
    title: 'a spare server starts late and falls silent, and any order to clone to it arrives between two appends',
    script: [
      crash('s3'),
      appends('c1', 'a'),
      hold({ type: 'clone', where: (message) => Object(message).to === 's3' }),
      restart('s3'),
      may(sendsMatching({ type: 'clone' }), 5 * PERIOD),
      hold({ from: 's3', to: 'm' }),
      appends('c1', 'b'),
      release({ type: 'clone' }),
      wait(PERIOD),
      appends('c1', 'c'),
      heal('late'),
      wait(2 * PERIOD),
      appends('c1', 'd'),
      reads('c1', 'r'),
    ],
  }),
];

export const emptyChunk = lab.chunkScenario({
  id: 'empty-chunk',
  title: 'servers crash and restart while a chunk is empty, and when it has one record',
  script: [
    reads('c1', 'r1'),
    crash('s1'),
    wait(12 * PERIOD),
    reads('c1', 'r2'),
    // Only the copy is left of the current version.
    crash('s2'),
    reboot('m', 's3'),
    restart('s1'),
    appends('c1', 'a'),
    crash('s3'),
    restart('s2'),
    wait(12 * PERIOD),
    reboot('m', 's1', 's2', 's3'),
    reads('c1', 'r3'),
    appends('c1', 'b'),
    reads('c1', 'r4'),
  ],
});

const once = (id: string, title: string, request: Json): SingleRequest => ({
  id,
  title,
  ask: [ask('c1', request), wait(PERIOD / 2)],
  answer: [expect(output('c1', { id: 'b' }), 100 * PERIOD, `c1 did not answer the ${id} "b" within 100 periods.`)],
});

/** The client has cached the locations, and hears nothing from now on. */
const stall = [appends('c1', 'a'), reads('c1', 'r'), hold({ to: 'c1', from: ['s1', 's2', 's3'] })];

const replacement = {
  id: 'replacement',
  title: 'a replica dies, and the master restarts',
  stall,
  change: [crash('s1'), crash('m'), wait(PERIOD), restart('m'), heal()],
};
const requests = [once('append', 'an append', lab.append('b')), once('read', 'a read', { type: 'read', id: 'b' })];

// The usual title says that the request is sent only once, but here the student's client sends it, and may retry.
export const waitingOperations = requests.flatMap((request) =>
  askedOnce([request], [replacement]).map(({ id, script }) =>
    lab.chunkScenario({
      id,
      title: `a client is asked for ${request.title}, and has to wait while ${replacement.title}`,
      script,
    }),
  ),
);

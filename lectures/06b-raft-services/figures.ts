/** The figures of chapter 06b: lab 06's solution and its known-wrong variants, in small scenarios. */
import { type Figure, figure, script } from '#figure';
import * as raft from '#lab/06-raft-replication';
import { label, logs, terms, withRounds } from './labels.ts';

const { append, asks, leads, put, read, settles, timeout } = raft;
const { ask, crash, heal, hold, isolate, reboot, wait } = script;

const cluster = (until: number, ...setups: raft.Setup[]) => raft.calm(raft.servers(setups), until);

/** The test supplies the rules of parts A to C. */
const lab = { lab: '06', test: 'each-operation', state: logs, label };

// ── Sessions ────────────────────────────────────────────────────────────────────────────────────────────────────────

const command = append('ann', 1, 'a');

/** s1 crashes when only s2 has Ann's command, and she retries at s2. */
const retry = {
  ...lab,
  world: cluster(700, {}, timeout(300), {}),
  script: [
    settles('s1'),
    hold({ from: 's1', to: 's3' }),
    ask('s1', command),
    wait(3),
    crash('s1'),
    hold({ to: 's1' }),
    leads('s2'),
    wait(10),
    asks('s2', command),
    wait(5),
    asks('s2', read('bob', 1)),
  ],
  from: 's1 is asked',
  hide: ['appendReply … is lost'],
  never: ['s1 … outputs reply'],
};

const upToRetry = [
  's1 is asked … client=ann',
  's1 crashes',
  's2 receives … applied(index=2 … client=ann',
  's2 is asked … client=ann, seq=1 … appends log[4]',
];

export const appliedTwice = figure({
  ...retry,
  variant: 'no-sessions',
  breaks: 'linearizable',
  keeps: ['state-machine-safety'],
  marks: [...upToRetry, 's2 receives … reply(client=bob, seq=1, result=aa)'],
});

export const leaderDies = figure({
  ...retry,
  marks: [
    ...upToRetry,
    's2 receives … reply(client=ann, seq=1, result=ok)',
    's2 receives … reply(client=bob, seq=1, result=a)',
  ],
});

// ── Reads ───────────────────────────────────────────────────────────────────────────────────────────────────────────

const roles: NonNullable<Figure['state']> = ({ status }) => ({ role: status.role, term: status.term });

const writesOld = [leads('s1'), wait(5), asks('s1', put('ann', 1, 'old')), wait(1)];

/** s2 replaces s1 and overwrites the value. The partition ends just as Cy asks s1. */
const deposed = {
  ...lab,
  world: cluster(450, {}, timeout(210), {}),
  script: [
    writesOld,
    isolate('s1'),
    leads('s2'),
    wait(5),
    asks('s2', put('bob', 1, 'new')),
    wait(5),
    heal(),
    ask('s1', read('cy', 1)),
  ],
  state: roles,
};

export const staleRead = figure({
  ...deposed,
  variant: 'reads-locally',
  breaks: 'linearizable',
  keeps: ['state-machine-safety'],
  from: 's1 is asked',
  hide: ['s1: timer heartbeat', 's3 receives appendEntries(term=1', 's1 receives … from s3'],
  marks: [
    's1 receives … reply(client=ann, seq=1, result=ok)',
    's2 receives … role=leader, term=2',
    's2 receives … reply(client=bob, seq=1, result=ok)',
    's1 is asked read … reply(client=cy, seq=1, result=old)',
  ],
});

export const refusedRead = figure({
  ...deposed,
  from: 's2 is asked',
  marks: [
    's2 receives … reply(client=bob, seq=1, result=ok)',
    's1 is asked read … sends appendEntries',
    's1 receives appendReply(term=2 … role=follower',
  ],
  never: ['… reply(client=cy'],
});

export const earlyRead = figure({
  ...lab,
  variant: 'reads-before-own-commit',
  breaks: 'linearizable',
  keeps: ['state-machine-safety'],
  world: cluster(450, {}, { ...timeout(210), maxEntries: 1 }, {}),
  script: [
    writesOld,
    hold({ from: 's1', to: 's3' }),
    asks('s1', put('ann', 2, 'new')),
    crash('s1'),
    hold({ to: 's1' }),
    leads('s2'),
    wait(1),
    asks('s2', read('cy', 1)),
  ],
  label: withRounds,
  from: 's1 is asked … seq=2',
  marks: [
    's1 receives … reply(client=ann, seq=2, result=ok)',
    's2 receives voteReply … role=leader … commitIndex=2',
    's2 is asked read',
    's2 receives … matchIndex=3 … reply(client=cy, seq=1, result=old)',
  ],
});

export const followerRead = figure({
  ...lab,
  variant: 'followers-read',
  breaks: 'linearizable',
  keeps: ['state-machine-safety'],
  world: cluster(240, {}, {}, {}),
  script: [writesOld, asks('s1', put('ann', 2, 'new')), wait(5), ask('s2', read('ann', 3))],
  from: 's1 is asked … seq=2',
  marks: [
    's2 receives … appends log[3]',
    's1 receives … reply(client=ann, seq=2, result=ok)',
    's2 is asked read … reply(client=ann, seq=3, result=old)',
  ],
});

// ── Snapshots ───────────────────────────────────────────────────────────────────────────────────────────────────────

const snapshotAndLog: NonNullable<Figure['state']> = ({ stored, log }) => {
  const snapshot = stored('snapshot');
  return {
    snapshot: snapshot ? `${snapshot.lastIncludedIndex}@${snapshot.lastIncludedTerm}` : 'none',
    log: terms(log('log')),
  };
};

/** This test supplies the rules of part D too. */
const compacting = { ...lab, test: 'first-snapshot', state: snapshotAndLog };

export const forgottenSession = figure({
  ...compacting,
  variant: 'sessions-not-saved',
  breaks: 'linearizable',
  world: cluster(450, { compactAfter: 2 }),
  script: [
    leads('s1'),
    wait(5),
    ask('s1', command),
    wait(5),
    reboot('s1'),
    leads('s1'),
    wait(5),
    ask('s1', command),
    wait(5),
    ask('s1', read('bob', 1)),
  ],
  from: 's1 is asked',
  marks: [
    's1 is asked … client=ann … snapshot',
    's1 crashes',
    's1 is asked … client=ann',
    's1 is asked read … reply(client=bob, seq=1, result=aa)',
  ],
});

const everyThird = { compactAfter: 3 };

export const catchUp = figure({
  ...compacting,
  world: cluster(330, everyThird, everyThird, everyThird),
  script: [
    leads('s1'),
    wait(5),
    isolate('s3'),
    asks('s1', put('ann', 1, 'a')),
    asks('s1', put('ann', 2, 'b')),
    heal(),
    wait(100),
    asks('s1', put('ann', 3, 'c')),
  ],
  from: 's1 is asked … seq=2',
  marks: [
    's1 receives … matchIndex=3 … snapshot',
    's1: timer heartbeat … sends installSnapshot',
    's3 receives installSnapshot … commitIndex=3',
    's3 receives … appends log[4]',
  ],
});

/** The checks of the lesson's steps. They earn no points, and tell you which step is next. Any design can pass them. */
import { lessonStep, type MessageFilter, testNamed, withHint } from '#course';
import * as lab from '../index.ts';
import { publicTests } from '../public.suite.ts';

const { DELAY, PERIOD, append, get, remove } = lab;

type Setting = Omit<lab.StoreScenario, 'id' | 'title' | 'script'>;

/** A check is about one `hint`. Each `commit` and `move` of its script must succeed. */
const checksOf = (part: lab.Part) => (hint: string, title: string, setting: Setting, script: (s: lab.Script) => void) =>
  withHint(hint, lab.storeScenario(part, { id: 'step', title, rule: lab.succeedsAlone, ...setting, script }));
const inA = checksOf('A');
const inB = checksOf('B');
const inC = checksOf('C');
const inD = checksOf('D');
const named = (hint: string, test: string) => withHint(hint, testNamed(publicTests, test));

/** In periods. By then, even a design that acts only on ticks has done what a script begins with. */
const LATER = 30;

/** What is sent on these links in the first periods arrives again `LATER`. */
const lateCopies = (link: Pick<MessageFilter, 'from' | 'to'>, periods = 3): Setting => ({
  filters: [{ ...link, window: [0, periods * PERIOD], then: { kind: 'duplicate', copies: 1, spread: LATER * PERIOD } }],
});
const awaitCopies = (s: lab.Script) => s.wait(LATER + 3);

const placed = { properties: [lab.shardsPlaced] };
const independent = { rule: lab.shardsIndependent };
const threeGroups = { owners: { a: 'g1', b: 'g2', c: 'g3' } };
const betweenGroups = { from: ['g1', 'g2'], to: ['g1', 'g2'] };
const both = [append('a/x'), append('b/x')];

/** Reads the keys one at a time, so that no read depends on a commit across shards. */
function readEach(s: lab.Script, ...keys: string[]): void {
  for (const key of keys) s.commit('c3', get(key));
}

/** c1 has read b/x but not yet c/x, when `meanwhile` happens and c2 writes to both. */
const overtakesReader = (meanwhile: (s: lab.Script) => void) => (s: lab.Script) => {
  s.cut({ from: ['c1', 'g1'], to: 'g3' });
  s.start('c1', get('a/x'), get('b/x'), get('c/x'));
  s.wait(0.8);
  meanwhile(s);
  s.start('c2', append('b/x'), append('c/x'));
  s.wait(2.5);
  s.heal('late');
  s.finish();
};

/** All messages are lost for a while, this many message delays into a commit. */
const outageAfter = (hint: string, hops: number) =>
  inC(hint, `messages are lost from ${lab.showHops(hops)} into a commit`, {}, (s) => {
    s.start('c1', ...both);
    s.waitForHops(hops);
    s.cut({});
    s.wait(2.5);
    s.heal();
    s.finish();
    readEach(s, 'a/x', 'b/x');
  });

const oneShard = [
  ...lessonStep('A1', 'Execute', 'group.ts', [
    inA('There and back', 'a get on each of two shards', {}, (s) => readEach(s, 'a/x', 'b/x')),
    inA('Changing a list that is also a result', 'one append', {}, (s) => s.commit('c1', append('a/x'))),
    named('Running the ops', 'first-transactions'),
    named('There and back', 'only-shard-a'),
    named('There and back', 'only-shard-b'),
  ]),
  ...lessonStep('A2', 'Retry', 'group.ts', [
    inA('Trying again', "a client's first few messages are lost", {}, (s) => {
      s.cut({ from: 'c1' });
      s.start('c1', append('a/x'));
      s.wait(3.5);
      s.heal();
      s.finish();
    }),
    named('One session for each client', 'lost-reply'),
    named('Recognising only the latest request', 'falling-ids'),
    inA(
      'Recognising only the latest request',
      "a request arrives again after its client's next one",
      lateCopies({ from: 'c1' }),
      (s) => {
        s.commit('c1', append('a/x'));
        s.commit('c1', append('a/x'));
        awaitCopies(s);
        readEach(s, 'a/x');
      },
    ),
    inA(
      'Forgetting a request that changed nothing',
      'a delete of an empty key arrives again after an append',
      lateCopies({ from: 'c1' }),
      (s) => {
        s.commit('c1', remove('a/x'));
        s.commit('c2', append('a/x'));
        awaitCopies(s);
        readEach(s, 'a/x');
      },
    ),
    inA(
      'Taking any reply for the answer',
      'a reply arrives again during the next request',
      lateCopies({ to: 'c1' }),
      (s) => {
        s.commit('c1', append('a/x'));
        s.wait(LATER - 3);
        s.cut({ from: 'c1' });
        s.start('c1', get('a/x'));
        s.wait(6);
        s.heal();
        s.finish();
      },
    ),
  ]),
  ...lessonStep('A3', 'Fail over', 'group.ts', [
    inA('What a snapshot may contain', 'a group fails over between an append and a get', {}, (s) => {
      s.commit('c1', append('a/x'));
      s.restart('g1');
      readEach(s, 'a/x');
    }),
    named('Restoring only the data', 'first-failover'),
    inA(
      'Restoring only the data',
      'an append arrives again after a delete and a failover',
      lateCopies({ from: 'c1' }),
      (s) => {
        s.commit('c1', append('a/x'));
        s.commit('c2', remove('a/x'));
        s.restart('g1');
        awaitCopies(s);
        readEach(s, 'a/x');
      },
    ),
  ]),
];

const moves = [
  ...lessonStep('B1', 'Hand over', 'group.ts', [
    inB('One way to move a shard', 'a shard moves, and is then read', placed, (s) => {
      s.commit('c1', append('a/x'));
      s.move('a', 'g2');
      readEach(s, 'a/x', 'b/x');
      s.settle();
    }),
    inB('Losing a shard that stays where it is', 'a shard is asked to move to its owner', placed, (s) => {
      s.commit('c1', append('a/x'));
      s.move('a', 'g1');
      readEach(s, 'a/x');
      s.settle();
    }),
    named('Finding a shard', 'first-move'),
    named('Finding a shard', 'former-owner-gone'),
    inB('Finding a shard', 'a second operator moves a shard on, and a new client looks for it', placed, (s) => {
      s.move('a', 'g2');
      s.move('a', 'g3', 'o2');
      readEach(s, 'a/x');
      s.settle();
    }),
    inB('Only one owner', 'a client appends while a transfer is held up', {}, (s) => {
      s.commit('c1', append('a/x'));
      s.cut({ from: 'g1', to: 'g2' });
      s.startMove('a', 'g2');
      s.waitForHops(3);
      s.start('c1', append('a/x'));
      s.waitForHops(5);
      s.heal('late');
      s.finish();
      readEach(s, 'a/x');
    }),
    inB(
      'Obeying an old move',
      "an operator's first message arrives again after the shard has come back",
      { ...placed, ...lateCopies({ from: 'o1' }, 0.05) },
      (s) => {
        s.move('a', 'g2');
        s.move('a', 'g1');
        awaitCopies(s);
        s.settle();
      },
    ),
  ]),
  ...lessonStep('B2', 'Retry after a move', 'group.ts', [
    named('Leaving the answers behind', 'retry-after-move'),
    inB('Two tables meet', 'a reply about shard b is lost, and shard a joins it before the retry', {}, (s) => {
      s.commit('c1', append('a/x'));
      s.start('c1', append('b/x'));
      s.waitForHops(1);
      s.isolate('c1');
      s.startMove('a', 'g2');
      s.wait(3);
      s.heal();
      s.finish();
      readEach(s, 'b/x');
    }),
  ]),
  ...lessonStep('B3', 'Resend', 'group.ts', [
    named('Never asking for ticks', 'lost-transfer'),
    inB('Installing a transfer twice', 'a transfer arrives again after an append', lateCopies({ to: 'g2' }), (s) => {
      s.move('a', 'g2');
      s.wait(3);
      s.commit('c1', append('a/x'));
      awaitCopies(s);
      readEach(s, 'a/x');
    }),
    inB(
      'Installing a transfer twice',
      'a transfer arrives again after the shard has left',
      { ...placed, ...lateCopies({ to: 'g2' }) },
      (s) => {
        s.move('a', 'g2');
        s.wait(3);
        s.move('a', 'g1');
        awaitCopies(s);
        s.settle();
      },
    ),
    inB(
      'Accepting an old confirmation',
      "a move is repeated and its transfer lost, while g2's old messages arrive again",
      lateCopies({ from: 'g2' }),
      (s) => {
        s.move('a', 'g2');
        s.wait(3);
        s.move('a', 'g1');
        s.commit('c1', append('a/x'));
        s.cut({ to: 'g2' });
        s.startMove('a', 'g2');
        awaitCopies(s);
        s.heal();
        s.finish();
        readEach(s, 'a/x');
      },
    ),
    inB('When the new owner is silent', 'the old owner hears nothing from the new one for a long time', placed, (s) => {
      s.cut({ from: 'g2', to: 'g1' });
      s.startMove('a', 'g2');
      s.wait(1);
      s.start('c1', append('a/x'));
      s.wait(LATER);
      s.start('c2', get('a/x'));
      s.wait(1);
      s.heal();
      s.finish();
      s.settle();
    }),
    inB(
      'Shards that are leaving',
      'one shard cannot reach its destination, and another is used',
      { ...independent, owners: { a: 'g1', b: 'g1' } },
      (s) => {
        s.commit('c1', append('b/x'));
        s.settle();
        s.isolate('g2');
        s.startMove('a', 'g2');
        s.wait(1);
        s.commit('c1', append('b/x'));
      },
    ),
  ]),
  ...lessonStep('B4', 'Free', 'group.ts', [
    inB(
      'Where values hide',
      'a shard passes through g2',
      { properties: [lab.dataFreed], takesSnapshots: true },
      (s) => {
        s.commit('c1', append('a/x', lab.PAYLOAD));
        s.commit('c1', get('a/y'));
        s.settle();
        s.move('a', 'g2');
        s.settle();
        s.move('a', 'g3');
        s.wait(lab.DEADLINE);
      },
    ),
    named('Confirming only the first copy', 'passing-through'),
  ]),
];

const commits = [
  // There are no locks yet, so each commit gets time to reach its participants.
  ...lessonStep('C1', 'Commit', 'group.ts', [
    inC('One way to commit', 'a transaction appends in two groups', {}, (s) => {
      s.commit('c1', ...both);
      s.settle();
      readEach(s, 'a/x', 'b/x');
    }),
    named('Returning the results by shard', 'two-groups'),
    inC('One way to commit', 'one of three participants is slow', threeGroups, (s) => {
      s.commit('c1', append('c/x'));
      s.cut({ to: 'g3' });
      s.start('c1', ...both, append('c/x'));
      s.wait(0.6);
      s.heal('late');
      s.finish();
      s.settle();
      readEach(s, 'c/x');
    }),
    inC(
      'Who takes part',
      'a transaction uses three shards in two groups, and a third group cannot be reached',
      { ...independent, owners: { a: 'g2', b: 'g3', c: 'g3', d: 'g1' } },
      (s) => {
        s.commit('c1', ...both, append('c/x'));
        s.settle();
        s.isolate('g1');
        s.commit('c1', ...both, append('c/x'));
      },
    ),
    ...['c1', 'g2'].map((to) =>
      inC('Starting a second commit for a retry', `the messages of a commit to ${to} are held up`, {}, (s) => {
        s.cut({ to });
        s.start('c1', ...both);
        s.wait(1.7);
        s.heal('late');
        s.finish();
        s.settle();
        readEach(s, 'a/x', 'b/x');
      }),
    ),
  ]),
  ...lessonStep('C2', 'Isolate', 'group.ts', [
    inC('No-wait in detail', 'two transactions need the same two keys, in opposite orders', {}, (s) => {
      s.start('c1', ...both);
      s.start('c2', ...both.toReversed());
      s.finish();
      s.commit('c1', ...both);
    }),
    ...[append, remove].map((write) =>
      inC('Locking only the writes', 'each of two transactions reads what the other writes', {}, (s) => {
        s.commit('c1', ...both);
        s.settle();
        s.start('c1', get('a/x'), write('b/x'));
        s.start('c2', get('b/x'), write('a/x'));
        s.finish();
      }),
    ),
    inC(
      'Locking only the writes',
      'a writer tries to overtake a reader',
      threeGroups,
      overtakesReader(() => {}),
    ),
    ...[append, get].map((op) =>
      inC('Keeping the shortcut from part A', 'a transaction on one shard meets a commit that is held up', {}, (s) => {
        s.start('c1', ...both);
        s.waitForHops(3);
        s.cut({ from: 'g1', to: 'g2' });
        s.waitForHops(3);
        s.start('c2', op('b/x'));
        s.waitForHops(3);
        s.heal('late');
        s.finish();
        readEach(s, 'b/x');
      }),
    ),
    inC(
      'Forgetting an abort',
      'a request meets a commit, and arrives again later',
      lateCopies({ from: 'c2' }, 0.2),
      (s) => {
        s.start('c1', ...both);
        s.waitForHops(2);
        s.start('c2', append('a/x'));
        s.finish();
        awaitCopies(s);
        readEach(s, 'a/x');
      },
    ),
    named('Conflicts that are not real', 'no-conflicts'),
    named('Conflicts that are not real', 'blocked-commit'),
  ]),
  ...lessonStep('C3', 'Finish', 'group.ts', [
    ...[1, 2].map((hops) => outageAfter('Repeating a phase', hops)),
    ...[3, 4, 5].map((hops) => outageAfter('Sending the decision only once', hops)),
    inC(
      'Sending the decision only once',
      'two transactions want one key, and messages to a third group are lost',
      threeGroups,
      (s) => {
        s.start('c1', append('c/x'), append('a/y'));
        s.start('c2', ...both, append('c/x'));
        s.waitForHops(3);
        s.cut({ to: 'g2' });
        s.wait(1.5);
        s.heal();
        s.finish();
        readEach(s, 'b/x');
      },
    ),
    inC(
      'Counting a vote twice',
      "g2's messages arrive twice, while g3 is slow",
      { ...threeGroups, filters: [{ from: 'g2', then: { kind: 'duplicate', copies: 1, spread: DELAY } }] },
      (s) => {
        s.commit('c1', append('c/x'));
        s.cut({ to: 'g3' });
        s.start('c1', ...both, append('c/x'));
        s.wait(1.5);
        s.heal();
        s.finish();
        readEach(s, 'b/x', 'c/x');
      },
    ),
    inC(
      'Locking for a late prepare',
      'the first messages of a commit arrive again after it has ended',
      lateCopies({ to: 'g2' }, 0.15),
      (s) => {
        s.commit('c1', ...both);
        awaitCopies(s);
        readEach(s, 'b/x');
      },
    ),
    inC(
      'Locking for a late prepare',
      'the first messages of two competing commits arrive again after they have ended',
      lateCopies({}, 0.15),
      (s) => {
        s.start('c1', ...both);
        s.start('c2', ...both.toReversed());
        s.finish();
        awaitCopies(s);
        readEach(s, 'a/x', 'b/x');
      },
    ),
    ...[2, 3].map((hops) =>
      inC(
        'When nobody is left to ask',
        `a client dies ${lab.showHops(hops)} into a commit, and the groups lose contact`,
        {},
        (s) => {
          s.start('c1', ...both);
          s.waitForHops(hops);
          s.kill('c1');
          s.cut(betweenGroups);
          s.wait(LATER);
          s.heal();
          readEach(s, 'a/x', 'b/x');
        },
      ),
    ),
    inC(
      'Locking for a late prepare',
      "one commit's last messages arrive again, and then the first ones of the next",
      {
        filters: [
          { to: 'g2', window: [0, PERIOD], then: { kind: 'duplicate', copies: 1, spread: 20 * PERIOD } },
          {
            to: 'g2',
            window: [5 * PERIOD, 5.6 * PERIOD],
            then: { kind: 'duplicate', copies: 1, spread: LATER * PERIOD },
          },
        ],
      },
      (s) => {
        s.commit('c1', ...both);
        s.wait(5);
        s.commit('c1', ...both);
        awaitCopies(s);
        readEach(s, 'b/x');
      },
    ),
  ]),
];

const together = [
  ...lessonStep('D1', 'Move during a commit', 'group.ts', [
    named('Groups need routes too', 'commit-after-moves'),
    inD('Groups need routes too', 'a group needs a shard whose transfer to that group was lost', {}, (s) => {
      s.cut({ to: 'g2' });
      s.startMove('a', 'g2');
      s.waitForHops(3);
      s.heal();
      s.start('c1', ...both.toReversed());
      s.finish();
      readEach(s, 'a/x');
    }),
    named('Leaving the locks behind', 'move-b-in-commit'),
    inD(
      'Leaving the locks behind',
      'a writer tries to overtake a reader after a move',
      threeGroups,
      overtakesReader((s) => {
        s.startMove('b', 'g4');
        s.wait(0.8);
      }),
    ),
    inD(
      'Leaving the locks behind',
      'the first messages of a commit arrive again after a shard has been away',
      lateCopies({ to: 'g2' }, 0.15),
      (s) => {
        s.commit('c1', ...both);
        s.wait(1);
        s.move('b', 'g1');
        s.move('b', 'g2');
        awaitCopies(s);
        readEach(s, 'b/x');
      },
    ),
    named('Losing the coordinator', 'move-a-in-commit'),
    inD(
      'If you drain or refuse',
      'a move meets a commit, and arrives again later',
      { ...placed, ...lateCopies({ from: 'o1' }) },
      (s) => {
        s.cut({ to: 'g2' });
        s.start('c1', ...both);
        s.wait(0.5);
        s.startMove('a', 'g3');
        s.wait(1);
        s.heal();
        s.finish();
        awaitCopies(s);
        s.settle();
      },
    ),
    inD(
      'If you drain or refuse',
      'a move meets a blocked commit, and another shard is used',
      { ...independent, owners: { a: 'g1', b: 'g2', c: 'g1' } },
      (s) => {
        s.commit('c2', append('c/x'));
        s.settle();
        s.isolate('g2');
        s.start('c1', ...both);
        s.wait(0.5);
        s.startMove('a', 'g3');
        s.wait(0.5);
        s.commit('c2', append('c/x'));
      },
    ),
  ]),
  ...lessonStep('D2', 'Fail over at any time', 'group.ts', [
    inD(
      'Leaving a transfer out of the snapshot',
      "a shard's second owner fails over after its transfer was lost",
      {},
      (s) => {
        s.commit('c1', append('a/x'));
        s.move('a', 'g2');
        s.settle();
        s.cut({ to: 'g3' });
        s.startMove('a', 'g3');
        s.wait(0.6);
        s.restart('g2');
        s.heal();
        s.finish();
        readEach(s, 'a/x');
      },
    ),
    named('Go through your fields', 'failover-in-commit'),
    inD(
      'Go through your fields',
      'a writer tries to overtake a reader after a failover',
      threeGroups,
      overtakesReader((s) => s.restart('g2')),
    ),
    inD('Go through your fields', 'the groups lose contact late in a commit, and fail over', {}, (s) => {
      s.start('c1', ...both);
      s.waitForHops(3);
      s.cut(betweenGroups);
      s.wait(0.5);
      s.restart('g1', 'g2');
      s.heal();
      s.finish();
      readEach(s, 'a/x', 'b/x');
    }),
    inD("Keeping the constructor's shards", 'both groups fail over after a move', placed, (s) => {
      s.commit('c1', append('a/x'));
      s.move('a', 'g2');
      s.settle();
      s.restart('g1', 'g2');
      readEach(s, 'a/x');
      s.settle();
    }),
    named('Leaving a transfer out of the snapshot', 'failover-in-move'),
  ]),
];

export const stepChecks = [...oneShard, ...moves, ...commits, ...together];

/**
 * The storms of part E crash servers, after which an election is short. Here the leaders are deposed in the middle of
 * a commit, and then keep changing. Raft's messages are those of lab 06, so a fault may name their types.
 */
import { crashOf, type Disturbed, disturbed, type MessageFilter, type NodeId } from '#course';
import * as store from '#lab/10-sharded-store';

const { append, get, PERIOD, transaction } = store;

/** In ms: when the first leaders are cut off, when their messages arrive after all, and when the faults stop. */
const CUT_AT = 4 * PERIOD;
const RETURN_AT = 13 * PERIOD;
const HEAL_AT = 29 * PERIOD;

interface Deposed {
  readonly name: string;
  /** The type of the message that tells it of the new term. */
  readonly hears: string;
  /** In periods before `RETURN_AT`. After more than an election timeout, it is a candidate again. */
  readonly restarts?: number;
}

const lost = { kind: 'drop' } as const;
const held = { kind: 'hold', until: RETURN_AT } as const;

/** The group's first server is elected and then cut off, while the others go through several terms. */
function depose(group: NodeId, { hears, restarts }: Deposed): Partial<Disturbed>[] {
  const [first = '', ...others] = store.membersOf(group);
  const unaware = [CUT_AT, RETURN_AT + PERIOD] as const;
  const filters: MessageFilter[] = [
    { from: first, to: others.slice(1), type: 'requestVote', window: [0, CUT_AT], then: held },
    { from: first, window: [CUT_AT, RETURN_AT], then: held },
    { from: others, to: others, type: 'voteReply', window: [CUT_AT, RETURN_AT - 4 * PERIOD], then: lost },
    { from: others, to: first, type: hears, window: unaware, then: { kind: 'deliver', delay: store.DELAY } },
    { from: others, to: first, window: unaware, then: lost },
  ];
  // They start late, so that the first server's timeout is the first to expire.
  const lateStart = crashOf(others, 1.55 * PERIOD)(1);
  const restart = restarts === undefined ? {} : crashOf([first], 1)(RETURN_AT - restarts * PERIOD);
  return [{ filters }, lateStart, restart];
}

/** Most heartbeats are late, so no leader lasts, and the messages of many terms mix. */
function unstable(group: NodeId, periods: number): Partial<Disturbed> {
  const servers = store.membersOf(group);
  const then = { kind: 'reorder', by: [PERIOD, periods * PERIOD] } as const;
  const late = { from: servers, to: servers, window: [RETURN_AT + PERIOD, HEAL_AT], then } as const;
  return {
    filters: [
      { ...late, type: 'appendEntries', chance: 0.75 },
      { ...late, type: 'requestVote', chance: 0.6 },
      { ...late, type: ['appendReply', 'voteReply'], chance: 0.3 },
    ],
  };
}

export const deposedLeaders = store.parts.E.sweep({
  id: 'each-deposed-leader',
  title: 'both groups lose their leaders during a commit and a move, and then most messages within a group are late',
  properties: store.rulesFor('E', {}, false),
  dimensions: {
    g1a: [
      { name: 'still leads, and hears from the next leader', hears: 'appendEntries' },
      { name: 'still leads, and gets a late vote reply', hears: 'voteReply' },
    ],
    g2a: [
      { name: 'restarts, and gets a late vote reply', hears: 'voteReply', restarts: 0.5 },
      { name: 'campaigns again, and gets a late append reply', hears: 'appendReply', restarts: 3.05 },
    ],
    'periods that a message is late, at most': [3, 4, 5, 6, 7, 8],
  },
  world({ g1a, g2a, 'periods that a message is late, at most': periods }) {
    const options = store.storeOptions({ a: 'g1', b: 'g2' }, 2);
    const load = [
      { node: 'c1', request: transaction(1, [append('a/x'), append('b/x')]), at: CUT_AT - 6 * store.DELAY },
      { node: 'o1', request: store.move(1, 'a', 'g2'), at: CUT_AT },
    ];
    const audit = [{ node: 'c1', request: transaction(2, [get('a/x'), get('b/x')]) }];
    const calm = {
      nodes: store.raftNodes(options, ['c1', 'o1']),
      network: { delay: store.DELAY },
      ...store.endingOf(HEAL_AT, PERIOD, 1),
    };
    return {
      plan: disturbed(
        calm,
        ...depose('g1', g1a),
        ...depose('g2', g2a),
        ...options.groups.map((it) => unstable(it, periods)),
      ),
      workload: store.inPhases([load, audit], { healAt: HEAL_AT, period: PERIOD, dead: [] }),
    };
  },
});

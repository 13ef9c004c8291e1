/** What a run draws before it starts: its machines and their logs, its options, and what will be asked of s1. */
import { type Draw, type Mixture, type NodeId, repeated, within } from '#course';
import * as raft from '#lab/07-raft-membership';

const { promises } = raft;

/** The one server that is not played. */
export const JUDGED = 's1';

export interface Setting {
  readonly machines: readonly NodeId[];
  readonly options: raft.MembershipOptions;
  readonly demand: raft.Demand;
  /** The share of the episodes in which a played server tries to lead. */
  readonly playedShare: number;
  /** The term of every server at its first boot, and the log of those that have one. */
  readonly term: number;
  readonly history: readonly raft.Entry[];
  readonly hasHistory: (id: NodeId) => boolean;
  /** How far the shrinker has lowered `term`. A draw whose key is a term adds this, and so stays the same. */
  readonly lowered: number;
}

/**
 * The configuration that a played leader appends next, or null if the change that it considers is invalid. `focus` is
 * the probability that the change concerns s1.
 */
export function nextConfiguration(
  draw: Draw,
  { machines, demand: { kinds } }: Pick<Setting, 'machines' | 'demand'>,
  present: raft.Configuration,
  { leader, focus, key }: { readonly leader: NodeId; readonly focus: number; readonly key: string },
): raft.Configuration | null {
  const { voters, next, learners } = present;
  if (next !== null) return { voters: next, next: null, learners };
  const server = draw.chance('focus', key) < focus ? JUDGED : draw.pick(machines, 'concerns', key);
  const isSpare = server === JUDGED || voters.length > 3 || draw.chance('shrinks', key) < 0.2;
  const removes = isSpare && kinds.includes(server === leader ? 'remove' : 'removeOther');
  if (!raft.isMember(present, server)) return raft.resultOf(raft.addLearner(0, server), present);
  if (kinds.includes('reconfigure') && draw.chance('joint', key) < 0.4) {
    const isSwitched = (id: NodeId) => id === server || draw.chance('switches', key, id) < 0.2;
    const chosen = [...voters, ...learners].filter((id) => voters.includes(id) !== isSwitched(id));
    return raft.resultOf({ type: 'reconfigure', id: 0, voters: chosen }, present);
  }
  if (learners.includes(server) && (!removes || draw.chance('promotes', key) < 0.8))
    return raft.resultOf(raft.promote(0, server), present);
  return removes ? raft.resultOf(raft.remove(0, server), present) : null;
}

/** Large sizes cost time, so each is rare, and then the largest that the handout promises. */
const sizeOf = (draw: Draw, key: string, usual: readonly number[], { to }: { to: number }, share: number): number =>
  draw.reducible(key, draw.chance('large', key) < share ? to : draw.pick(usual, 'usual', key), usual);

function demandOf(draw: Draw, has: Mixture): raft.Demand {
  const changes = sizeOf(draw, 'changes', [1, 2, 3], promises.changes, 0.05);
  const isEndless = changes > 3; // which takes removals
  const wanted: [raft.Kind, boolean][] = [
    ['addLearner', true],
    ['promote', has('promotions') || isEndless],
    ['removeOther', has('removals') || has('self-removal') || isEndless],
    ['remove', has('self-removal')],
    ['transfer', has('transfers')],
    ['reconfigure', has('joint changes')],
  ];
  const firstId = draw.pick([0, 1, 95, 2 ** 31 - 5, 2 ** 32 - 5, promises.firstId.to], 'first id');
  return {
    kinds: wanted.flatMap(([kind, isWanted]) => (isWanted ? [kind] : [])),
    reads: has('reads'),
    isSteady: has('steady load') && !isEndless && draw.chance('steady') < 0.4,
    firstId: draw.unusual('first request id', firstId, Math.min(firstId, 1)),
    burst: sizeOf(draw, 'burst', [1, 2, 2, 3], promises.burst, 0.09),
    changes,
  };
}

/**
 * A committed log. In a long one, the configurations are either spread out or all near the start, far from the end.
 */
function historyOf(draw: Draw, setting: Pick<Setting, 'machines' | 'demand' | 'term'>, first: raft.Configuration) {
  const length = setting.term === 0 ? 0 : sizeOf(draw, 'log length', [0, 0, 2, 5, 12], promises.entries, 0.12);
  const most = draw.pick([2, 5, promises.configurations.to, promises.configurations.to], 'configurations');
  const rate = draw.pick([0.5, 0.9], 'rate of changes');
  const history: raft.Entry[] = [];
  let present = first;
  let count = 0;
  let term = Math.max(1, setting.term - draw.integer(0, 12, 'oldest term'));
  for (let index = 1; index <= length; index++) {
    const isFirst = index === 1 || (term < setting.term && draw.chance('new term', index) < 0.1);
    if (isFirst && index > 1) term++;
    const leader = present.voters[0] as NodeId; // a configuration has voters
    const changes = !isFirst && count < most && draw.chance('old change', index) < rate;
    const next = changes && nextConfiguration(draw, setting, present, { leader, focus: 0.1, key: `${index}` });
    history.push(next ? { term, command: { type: 'configuration', ...next } } : raft.oldEntry(index, term));
    if (next) {
      present = next;
      count = count + 1;
    }
  }
  return history;
}

function timesOf(draw: Draw, isSteady: boolean) {
  const electionTimeoutMin = 60 * within(draw, { from: 1, to: promises.timeoutMin.to / 60 }, 'timeout');
  const heartbeats = isSteady ? 2 : draw.pick([...repeated(2, { times: 4 }), 3, 5], 'heartbeats');
  return {
    electionTimeoutMin,
    electionTimeoutMax: electionTimeoutMin * draw.pick(isSteady ? [1.5] : [1.5, 1.5, 1.5, 2], 'range'),
    heartbeatInterval: Math.max(promises.heartbeat.from, electionTimeoutMin / heartbeats),
  };
}

export function settingOf(draw: Draw, has: Mixture, checkQuorum: boolean): Setting {
  const demand = demandOf(draw, has);
  const isEndless = demand.changes > 3;
  const playedShare = draw.pick([0, 0, 0.3, 0.9, 1], 'played leaders');
  // A change can be rolled back only if the played voters can do without s1.
  const [usual, voters] =
    playedShare > 0.5
      ? [
          [4, 4, 5, 6],
          [3, 4, 5],
        ]
      : [
          [2, 3, 3, 4, 4, 5],
          [1, 1, 2, 3, 3, 4],
        ];
  const size = isEndless ? 3 : sizeOf(draw, 'machines', usual, promises.servers, 0.09);
  const played = Array.from({ length: size - 1 }, (_, i) => `p${i + 1}`);
  const startsOutside = !isEndless && size <= 6 && draw.chance('starts outside') < 0.8 * playedShare;
  const count = Math.min(
    startsOutside ? size - 1 : size,
    draw.pick(size > 6 ? [size - 7, size - 3, size, size, size] : voters, 'voters'),
  );
  const position = startsOutside ? count : draw.integer(0, count - 1, 'place');
  const order = played.toSpliced(position, 0, JUDGED);
  const learners = order.slice(count).filter((id) => draw.chance('learner', id) < 0.75);
  const configuration = { voters: order.slice(0, count), next: null, learners };
  const machines = [JUDGED, ...played];
  const drawnTerm = draw.pick([0, 1, 8, within(draw, promises.term, 'term'), 98], 'first term');
  // The history goes back up to 12 terms.
  const term = draw.unusual('first term', drawnTerm, Math.min(drawnTerm, 13));
  const history = isEndless ? [] : historyOf(draw, { machines, demand, term }, configuration);
  const configurations = history.flatMap(({ command }) => (command.type === 'configuration' ? [command] : []));
  const hasVoted = (id: NodeId) => [configuration, ...configurations].some((it) => raft.isVoter(it, id));
  const isBulky = demand.isSteady || isEndless || history.length > 12;
  const { maxEntries, compactAfter } = promises;
  const snapshotGap = draw.pick([1, 2, 3, within(draw, compactAfter, 'compact')], 'compacts');
  const options = {
    ...timesOf(draw, demand.isSteady),
    preVote: false,
    checkQuorum,
    maxEntries: isBulky ? maxEntries.to : draw.pick([1, 2, 2, 3, 5, maxEntries.to], 'batch'),
    compactAfter: has('snapshots') ? snapshotGap : null,
    configuration,
  };
  const hasHistory = (id: NodeId) => hasVoted(id) || draw.chance('has history', id) < 0.5;
  return { machines, options, demand, playedShare, term, history, hasHistory, lowered: drawnTerm - term };
}

/** The scenarios that try the liberties of `liberties.ts`. */
import { type NodePlan, type Rule, steps, type Test, typed } from '#course';
import * as raft from '#lab/shared/raft';
import { LARGE } from './domain.ts';
import type { ReplicationTypes } from './log-rule.ts';
import type { part } from './parts.ts';
import { PlayedServer } from './played-server.ts';
import { leads, messagesOf, mustApply, put, REPAIR, reboots, scriptedLeader } from './scripts.ts';
import { INTERVAL } from './worlds.ts';

/** A played server outputs the messages that it receives. */
const { workload } = typed<Omit<ReplicationTypes, 'output'> & { readonly output: raft.RaftMessage }>();

interface Setting {
  readonly scenario: ReturnType<typeof part>['scenario'];
  /** s1, with entries of these terms, and this many played voters. */
  readonly cluster: (log: number[], played: number) => readonly NodePlan[];
  /** What the scenarios are about, if they expect nothing themselves. */
  readonly about: Rule;
  /** The rule that a command is applied. */
  readonly liveness: Rule;
}

export function libertyScenarios(setting: Setting): Test[] {
  const { scenario, cluster, about } = setting;
  const withStaleTail = { about, nodes: cluster([1, 1, 1], 4) };
  const { sends } = scriptedLeader('p1', 2, [1, ...Array(LARGE.batch).fill(2)]);
  const restart = [...reboots('s1'), steps.wait(1)];
  return [
    scenario({
      ...withStaleTail,
      id: 'commit-ahead',
      title: 'a leader sends entries that it has already committed, one by one, to a follower with a stale tail',
      script: [...sends(0, 1, 3), ...restart, ...sends(1, 1, 3), ...sends(1, 2, 5), ...sends(2, 3, 5)],
    }),
    scenario({
      ...withStaleTail,
      id: 'heartbeat-ahead',
      title: 'a follower with a stale tail receives requests with one entry and with none, at several indices',
      script: [
        sends(4, 5),
        sends(4, 4),
        sends(3, 4),
        sends(2, 2),
        sends(0, 1, 3),
        sends(1, 1, 3),
        sends(1, 2, 2),
      ].flat(),
    }),
    scenario({
      ...withStaleTail,
      id: 'small-batches',
      title: 'a follower receives batches that conflict with its log, overlap it and extend it',
      script: [...sends(0, 3), ...sends(2, 5), ...sends(5, 7, 7)],
    }),
    scenario({
      ...withStaleTail,
      id: 'large-batch',
      title: `a follower receives ${LARGE.batch} entries in one request`,
      script: sends(1, 1 + LARGE.batch),
    }),
    hintsLeftOut(setting),
    scenario({ ...raft.bothRefuse, about, nodes: cluster([], 2) }),
  ];
}

function hintsLeftOut({ scenario, cluster, liveness }: Setting): Test {
  const command = put('ann', 1, 'a');
  const ids = ['s1', 'p1', 'p2'];
  // With `cluster` among its options, a played server passes on what it receives.
  const nodes = cluster([1, 1], 2).map((node) =>
    node.id === 'p1' ? { ...node, options: { ...(node.options as raft.ReplicationOptions), cluster: ids } } : node,
  );
  const test = scenario({
    id: 'hints-left-out',
    title: 'one follower refuses a request from the leader’s earlier term, and the other’s log is too short',
    about: liveness,
    nodes,
    script: [
      steps.releaseAll,
      leads('s1'),
      ...raft.says('p2', raft.appendReply(2, false)),
      steps.ask('s1', command),
      mustApply('s1', command, REPAIR),
      steps.wait(INTERVAL),
    ],
  });
  const follower = workload<PlayedServer>({
    init: () => ({ state: new PlayedServer('p1', messagesOf(1, []).snapshot(0), 1) }),
    onOutput(state, node, request) {
      const message = node === 'p1' ? state.answer('s1', request) : undefined;
      return { state, requests: message === undefined ? [] : [{ node, after: 0, request: { to: 's1', message } }] };
    },
  });
  return { ...test, world: { ...test.world, workload: follower } };
}

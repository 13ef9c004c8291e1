/** Lab 07 C: the student's servers (s1, s2, …) in one cluster with the solution's (r1, r2, …). */
import { type NodeId, type Script, script, type Test } from '#course';
import * as raft from '#lab/07-raft-membership';

const { ask, isolate, wait } = script;
const { configuration, machines, makes, serves } = raft;

/**
 * `first` repairs a short log and a conflicting one, adds `spare` and hands over; `second` reads, and removes `first`.
 */
function story(first: NodeId, second: NodeId, third: NodeId, spare: NodeId) {
  const script: Script = [
    raft.expectLeader(first, 700),
    ask(first, raft.put('ann', 1, 'a')),
    [second, third].map((node) => raft.expectApplied(node, raft.put('ann', 1, 'a'), raft.REPAIR)),
    makes(first, raft.addLearner(1, spare)),
    wait(raft.REPAIR),
    makes(first, raft.promote(2, spare)),
    ask(first, raft.transfer(3, second)),
    raft.expectLeader(second),
    raft.commits(second, raft.put('cy', 1, 'c', 'y')), // until then it may drop a read
    raft.gets(second, raft.read('ann', 2), 'a'),
    makes(second, raft.remove(4, first)),
    isolate(first, third),
    serves(second, 'bob'),
  ];
  const nodes = machines(`${first} ${second} ${third} ${spare}`, configuration(`${first} ${second} ${third}`), {
    all: { checkQuorum: true, term: 3 },
    [first]: { ...raft.timeout(500), log: [1, 1, 3, 3, 3] },
    [second]: { log: [1] },
    [third]: { log: [1, 1, 1, 2, 2, 2] },
  });
  return { ownRule: raft.mixedClusterWorks, world: raft.reliable(nodes), script };
}

export const mixedTests: readonly Test[] = [
  raft.partMixed.scenario({
    id: 'one-of-ours',
    title: 'our server is asked to add a third of yours and to hand over; yours is then asked to remove ours',
    ...story('r1', 's1', 's2', 's3'),
  }),

  raft.partMixed.scenario({
    id: 'two-of-ours',
    title: 'your server is asked to add a third of ours and to hand over; ours is then asked to remove yours',
    ...story('s1', 'r1', 'r2', 'r3'),
  }),
];

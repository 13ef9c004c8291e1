/**
 * Lab 06, all parts: a follower starts from the largest state that the handout promises. Few runs of a storm are this
 * large, so these scenarios make sure that a size limit is caught whatever the seeds.
 */
import { script, type Test } from '#course';
import * as raft from '#lab/06-raft-replication';

const { reboot, wait } = script;
const { batch, entries } = raft.LARGE;

const terms = (count: number, term: number): number[] => Array(count).fill(term);

/** Every entry has a client and a key of its own. */
const crowded = raft.messagesOf(1, terms(entries + 12, 1), undefined, (nth, term) => {
  const op = { type: 'append', key: `k${nth > entries ? nth % 2 : nth}`, value: `${nth}` } as const;
  return { term, command: { type: 'client', client: `c${nth}`, seq: 1, op } };
});

export const sizeTests: readonly Test[] = [
  raft.partA.scenario({
    id: 'long-tail',
    title: `a follower with ${entries} entries receives ${batch} more at once; the next leader replaces all but two`,
    ownRule: raft.entriesStored,
    world: raft.reliable(raft.servers([{ term: 1, log: terms(entries, 1) }], 4)),
    script: [
      raft.scriptedLeader('p1', 1, terms(entries + batch, 1)).sendsEntries(entries, entries + batch),
      wait(raft.MOMENT),
      raft.scriptedLeader('p2', 2, [1, 1, ...terms(entries, 2)]).sendsEntries(entries, entries + 1),
      wait(raft.MOMENT),
      raft.scriptedLeader('p2', 2, [1, 1, ...terms(entries, 2)]).sendsEntries(2, 2 + batch, 2 + batch),
      wait(raft.MOMENT),
    ],
  }),

  raft.partD.scenario({
    id: 'large-snapshot',
    title: `a follower receives a snapshot with ${entries} keys and clients, and entries before and after a restart`,
    ownRule: raft.snapshotComplete,
    world: raft.reliable(raft.servers([{ term: 1, compactAfter: 2 }], 2)),
    script: [
      raft.says('p1', crowded.snapshot(entries), raft.MOMENT),
      raft.says('p1', crowded.append(entries, entries + 6, entries + 6), raft.MOMENT),
      reboot('s1'),
      raft.says('p1', crowded.append(entries + 6, entries + 12, entries + 12), raft.MOMENT),
    ],
  }),
];

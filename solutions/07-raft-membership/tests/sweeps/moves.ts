/** A follower is moved from any place in the configuration to any other, by entries or by snapshots. */
import { type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { amongPlayed, type Play, sends } from './played-peers.ts';
import { whileItLasts } from './rules.ts';

const PEERS = 'p1 p2 p3 p4 p5';
const FIRST = raft.configuration('s1 p1 p2 p3 p4', 'p5');

interface Place {
  readonly name: string;
  readonly isReached: (configuration: raft.Configuration) => boolean;
  readonly isJoint: boolean;
}

const voter: Place = { name: 'voter', isReached: (it) => raft.isVoter(it, 's1'), isJoint: false };
const plainPlaces: readonly Place[] = [
  voter,
  { name: 'learner', isReached: (it) => it.learners.includes('s1'), isJoint: false },
  { name: 'non-member', isReached: (it) => !raft.isMember(it, 's1'), isJoint: false },
];
const places = [...plainPlaces, ...plainPlaces.map((it) => ({ ...it, name: `${it.name} while joint`, isJoint: true }))];

/** The next step on the cycle from voter to non-member, to learner, and back. */
function changeOf(server: string, present: raft.Configuration): raft.Change {
  if (raft.isVoter(present, server)) return raft.remove(0, server);
  return raft.isMember(present, server) ? raft.promote(0, server) : raft.addLearner(0, server);
}

function firstLeader(): raft.PlayedServer {
  const data = { store: [], sessions: [] };
  return new raft.PlayedServer('p1', { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: FIRST, data }, 0);
}

function appendCommand({ log, term, lastIndex }: raft.PlayedServer): void {
  log.entries.push(raft.oldEntry(lastIndex + 1, term));
}

function appendConfiguration({ log, term }: raft.PlayedServer, configuration: raft.Configuration): void {
  log.entries.push({ term, command: { type: 'configuration', ...configuration } });
}

function make(leader: raft.PlayedServer, change: raft.Change): void {
  appendConfiguration(leader, raft.resultOf(change, leader.configuration) as raft.Configuration); // it is valid
}

/** The leader appends the changes that lead there. A joint configuration is about p5. */
function moveTo({ isReached, isJoint }: Place, leader: raft.PlayedServer): void {
  appendCommand(leader);
  const { next, learners } = leader.configuration;
  if (next !== null) appendConfiguration(leader, { voters: next, next: null, learners });
  while (!isReached(leader.configuration)) make(leader, changeOf('s1', leader.configuration));
  if (!isJoint) return;
  if (!raft.isMember(leader.configuration, 'p5')) make(leader, raft.addLearner(0, 'p5'));
  const { voters } = leader.configuration;
  make(leader, {
    type: 'reconfigure',
    id: 0,
    voters: voters.includes('p5') ? raft.without(voters, 'p5') : [...voters, 'p5'],
  });
}

/** s1 answers a heartbeat in each term in which it is moved, so a leader may promote it. */
function* play(path: readonly Place[], bySnapshot: boolean): Play {
  const p1 = firstLeader();
  for (const place of path) {
    const known = p1.lastIndex;
    const heartbeat = p1.entriesAfter(++p1.term, known, known);
    yield* sends('p1', heartbeat);
    moveTo(place, p1);
    p1.commitIndex = p1.lastIndex;
    if (bySnapshot) {
      yield* sends('p1', p1.snapshotAt(p1.term, p1.lastIndex));
    } else {
      // Only heartbeats get through in this term, so the changes are the first that s1 hears of the next.
      yield* sends('p1', heartbeat, { optional: true });
      const request = p1.entriesAfter(++p1.term, known, p1.lastIndex);
      yield* sends('p1', request);
      yield* sends('p1', request, { optional: true });
    }
  }
}

/** The next change about s1 reaches nobody else, so p2 can win without it. */
function* rollBack(place: Place, commandsAfter: number, isReplacedByChange: boolean): Play {
  const leader = firstLeader();
  yield* sends('p1', leader.entriesAfter(++leader.term, 0, 0));
  moveTo(place, leader);
  const committed = leader.lastIndex;
  leader.commitIndex = committed;
  yield* sends('p1', leader.entriesAfter(leader.term, 0, committed));
  make(leader, changeOf('s1', leader.configuration));
  for (let left = commandsAfter; left > 0; left--) appendCommand(leader);
  yield* sends('p1', leader.entriesAfter(leader.term, committed, leader.lastIndex));

  leader.log.entries.splice(committed);
  leader.term++;
  appendCommand(leader);
  if (isReplacedByChange) {
    leader.commitIndex++;
    make(leader, raft.remove(0, 'p5'));
  }
  yield* sends('p2', leader.entriesAfter(leader.term, committed, leader.lastIndex));
}

/** After the two moves, s1 returns to the first place from each kind of place. */
const pathOf = (first: Place, second: Place) => [first, second, ...plainPlaces.flatMap((it) => [it, first])];

export const moveSweeps: readonly Test[] = [
  testsOf('A', raft.protocol).sweep({
    id: 'move-undone',
    title: 'a change of a follower’s place in the configuration is overwritten, and then the new leader falls silent',
    properties: whileItLasts(raft.stormRules.shrinking),
    dimensions: {
      'place of s1 before the change': plainPlaces,
      'commands after the change': [0, 2],
      'entries of the next leader': ['a command', 'a command and another change'],
    },
    world: ({
      'place of s1 before the change': place,
      'commands after the change': commands,
      'entries of the next leader': sent,
    }) => amongPlayed(PEERS, FIRST, { checkQuorum: false }, () => rollBack(place, commands, sent !== 'a command')),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'moved-by-entries',
    title: 'entries of new terms tell a follower that its place in the configuration has changed',
    properties: whileItLasts(raft.stormRules.D),
    dimensions: { 'first place of s1': places, 'second place': places },
    world: ({ 'first place of s1': first, 'second place': second }) =>
      amongPlayed(PEERS, FIRST, {}, () => play([first, second, voter], false)),
  }),

  testsOf('E', raft.protocol).sweep({
    id: 'moved-by-snapshots',
    title: 'snapshots tell a follower that its place in the configuration has changed',
    properties: whileItLasts(raft.stormRules.E),
    dimensions: { 'first place of s1': places, 'second place': places },
    world: ({ 'first place of s1': first, 'second place': second }) =>
      amongPlayed(PEERS, FIRST, { compactAfter: raft.promises.compactAfter.to }, () =>
        play(pathOf(first, second), true),
      ),
  }),
];

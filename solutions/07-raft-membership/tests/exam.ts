/** The flaws that lab 07's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const nothingIsLost = 'An entry that is committed in one term is in the log of the leader of every later term.';

const settled = 's1 leads, and has committed its no-op, which every server has.';
const batching =
  'A leader sends a new entry at once to each follower that has acknowledged all earlier ones. Any other follower ' +
  'gets everything it lacks in one message, when its acknowledgement arrives.';
const removals =
  'A leader sends nothing more to a server once it has appended that server’s removal, but that server keeps running.';
const statuses = 'Each server’s status shows the configuration that it uses.';

export const flaws: Flaw[] = [
  {
    variant: 'learners-commit',
    part: 'A',
    world: 'two-learners',
    flaw: 'A leader commits an entry from its term once a majority of all members has it, voters and learners alike.',
    situation: `s1, s2 and s3 are the voters, and s4 and s5 are learners. ${settled} A client has a put for s1.`,
    guarantee: nothingIsLost,
    cause:
      's1 and the two learners are a majority of the members, so s1 committed an entry that no other voter had. ' +
      'Only voters count in an election, so s2 and s3 formed a quorum in which nobody had that entry.',
  },
  {
    variant: 'learners-confirm-reads',
    part: 'A',
    world: 'one-learner',
    flaw:
      'Before it answers a read, a leader confirms with a round of heartbeats that it still leads. In that round, ' +
      'this one counts a learner’s reply as if it came from a voter.',
    situation:
      `s1, s2 and s3 are the voters, and s4 is a learner. ${settled} Ann has a put of x for s3, and Bob has a read ` +
      `of x for s1. Neither tries again if refused. ${batching}`,
    guarantee: 'A read that starts after the put has been acknowledged returns the value of that put.',
    cause:
      's3 won a later term and committed the put with s2, and needed neither s1 nor the learner for that. The ' +
      'learner’s reply therefore did not show that s1 still led, but s1 counted it and answered from its stale state.',
  },
  {
    variant: 'forgets-at-boot',
    part: 'A',
    world: 'three-shrink',
    flaw:
      'After a restart, a server keeps its log but ignores the configurations in it. It uses the cluster’s first ' +
      'configuration until it appends another.',
    situation:
      `s1, s2 and s3 have been the voters from the start. ${settled} The operator will ask s1 to remove s3, and ` +
      'then s2, and does not try again if refused. A leader refuses a change until its previous one is committed. ' +
      `${removals} ${statuses}`,
    guarantee: nothingIsLost,
    cause:
      'After two removals s1 was the only voter, and committed the second removal alone. s2 restarted with the ' +
      'configuration from two changes earlier, in which s2 and s3 are a majority that does not include s1.',
  },
  {
    variant: 'second-change-early',
    part: 'A',
    world: 'five-shrink',
    flaw: 'A leader accepts a change of configuration even while its previous change is uncommitted.',
    situation:
      `All five servers are voters. ${settled} The operator will ask s1 to remove s5, and then s4. ${batching} ` +
      removals,
    guarantee: nothingIsLost,
    cause:
      's1 appended the second removal before the first was committed, so s1 and s2 could commit as two of three ' +
      'voters while s3 still counted five. Majorities of configurations that are two changes apart need not ' +
      'overlap, and s3 won with s4 and s5.',
  },
  {
    variant: 'commits-by-first-configuration',
    part: 'A',
    world: 'five-after-growing',
    flaw:
      'To decide whether an entry is committed, a leader counts using the cluster’s first configuration. Elections ' +
      'use the latest one, as they should.',
    situation:
      'The cluster began with the voters s1, s2 and s3, and has since promoted s4 and s5. ' +
      `${settled} A client has a put for s1.`,
    guarantee: nothingIsLost,
    cause:
      's1 committed the put on two of the first three voters, which is not a majority of the present five. The ' +
      'other three are such a majority, so they could elect a leader although none of them had the entry.',
  },
  {
    variant: 'never-rolls-back',
    part: 'A',
    world: 'second-leader',
    flaw:
      'When a server deletes a conflicting entry that holds a configuration, that configuration stays in force until ' +
      'the server appends another.',
    situation:
      'The cluster began with four voters. s1 led term 1 and appended the removal of s2, which reached nobody. s2 ' +
      'has just won term 2 and sent its no-op. The operator will ask s2 to remove s4, and does not try again if ' +
      `refused. A leader refuses changes until it has committed an entry from its term. ${removals} ${statuses}`,
    guarantee: nothingIsLost,
    cause:
      's2’s no-op replaced the removal in s1’s log, but s1 kept the deleted configuration, in which s1 ' +
      'and s4 are a majority. s2 and s3 are a majority of the real one, and committed the removal of s4 without them.',
  },
  {
    variant: 'outsider-counts-its-vote',
    part: 'C',
    world: 'leader-leaves',
    flaw: 'A candidate counts its own vote even if it is not a voter in its own configuration.',
    situation:
      'All four servers are voters, and the link between s1 and s4 is cut. s1 leads, and has committed its no-op. ' +
      'The operator will ask s1 to remove itself. As in the lab, a removed server may stand for election until ' +
      'it knows that its removal is committed. Only followers and candidates have an election timer.',
    guarantee: 'At most one server is ever elected leader of a term.',
    cause:
      's1 stood after appending its own removal, and won with its own vote and that of just one of the three ' +
      'remaining voters. The other two are a real majority of the new configuration, and elected s3 in the same term.',
  },
  {
    variant: 'outsider-counts-its-copy',
    part: 'C',
    world: 'busy-leader-leaves',
    flaw: 'A leader that has appended its own removal still counts its own copy of an entry towards a majority.',
    situation:
      'All four servers are voters. s1 leads and has committed its no-op, which is still on its way to s2. The ' +
      'operator will ask s1 to remove itself, and then a client has a put for s1. A leader steps down as soon as ' +
      `it commits its own removal. ${batching}`,
    guarantee: nothingIsLost,
    cause:
      's1 was no longer a voter but counted itself, so it committed the put when only one of the three voters had ' +
      'it. s3 had the new configuration but not the put, and in that configuration s3 and s4 are a majority.',
  },
];

/** The flaws that lab 06's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const leaderCompleteness = 'An entry that is committed in one term is in the log of the leader of every later term.';
const stateMachineSafety = 'Only one entry is ever applied at an index, whichever server applies it.';
const readSeesWrite = 'A read that starts after the put has been acknowledged returns the value of that put.';

const elected = 's1 has just won term 1.';
const noopCommitted = 's1 leads term 1 and has committed index 1, which all three servers have.';
const replication =
  'Every new leader appends a no-op. It sends a follower new entries once that follower has acknowledged the ' +
  'earlier ones.';
const cutLink =
  `${elected} Its link to s3 is cut, and a client has a put for s1. ${replication} Messages may arrive in any ` +
  'order, and more than once.';
const commits = 'Followers learn of a commit from the next appendEntries, such as a heartbeat.';
const reads =
  'For a read, a correct leader starts a new, numbered round of heartbeats, and answers once a majority has ' +
  'acknowledged that round and its no-op is committed. Only a leader accepts requests, and a refused request is ' +
  'not sent again.';

export const flaws: Flaw[] = [
  {
    variant: 'always-truncates',
    part: 'A',
    world: 'cut-link',
    flaw:
      'A follower that accepts an appendEntries deletes everything in its log after the last index that the ' +
      'message covers, even if nothing conflicts.',
    situation: cutLink,
    guarantee: leaderCompleteness,
    cause:
      'A late copy of an earlier appendEntries made s2 delete the put, which it had already acknowledged. s1 ' +
      'committed the put on the strength of that acknowledgement, but only s1 kept it, so the other two could elect ' +
      'a leader without it.',
  },
  {
    variant: 'match-from-own-log',
    part: 'A',
    world: 'cut-link',
    flaw:
      'When a follower acknowledges any entry of the leader’s term, the leader assumes that the follower has its ' +
      'whole log, and commits all of it.',
    situation: cutLink,
    guarantee: leaderCompleteness,
    cause:
      's1 appended the put before an acknowledgement of its no-op arrived, and counted that acknowledgement for the ' +
      'put too. So it committed an entry that no majority had, and the other two elected a leader without it.',
  },
  {
    variant: 'follower-writes-lazily',
    part: 'B',
    world: 'one-crash',
    flaw:
      'A follower acknowledges new entries without forcing them to disk. They become durable only with its next ' +
      'forced write, such as that of a new term or a vote.',
    situation: `${elected} ${replication} A crash loses every write that is not durable.`,
    guarantee: leaderCompleteness,
    cause:
      'A follower acknowledged the no-op and then lost it in a crash, but s1 counted that copy and committed the ' +
      'entry. It was no longer on a majority, so the other two could elect a leader without it.',
  },
  {
    variant: 'entry-has-last-term',
    part: 'A',
    world: 'one-put',
    flaw:
      'A leader gives each new entry the term of the previous entry, if there is one, instead of its current term. ' +
      'It still commits the new entry once a majority has acknowledged it.',
    situation: `${noopCommitted} A client has a put for s1. ${replication} ${commits}`,
    guarantee: stateMachineSafety,
    cause:
      's1’s put and s2’s no-op both got index 2 and term 1, so an index and a term no longer identified one entry. ' +
      's1 saw no conflict, kept the put, and applied it where s2 had applied the no-op.',
  },
  {
    variant: 'election-confirms',
    part: 'C',
    world: 'put-at-leader',
    flaw: 'Until its no-op is committed, a leader answers reads immediately, from the entries that it has applied.',
    situation: `${noopCommitted} Ann has a put for s1, and Bob has a read for s3. ${replication} ${reads}`,
    guarantee: readSeesWrite,
    cause:
      's3 became leader with the put in its log, but did not know that it was committed, and so had not applied it. ' +
      'A new leader learns what is committed only by committing an entry of its own, and s3 answered before that.',
  },
  {
    variant: 'boots-committed',
    part: 'A',
    world: 'put-and-crash',
    flaw: 'A server that restarts treats every entry in its log as committed, and applies it.',
    situation: `${noopCommitted} A client has a put for s1. ${replication}`,
    guarantee: stateMachineSafety,
    cause:
      's1’s put and the next leader’s no-op were both stored at index 2, which is safe as long as only a committed ' +
      'entry is applied. But s1 restarted and applied the uncommitted put, while the new leader committed its no-op.',
  },
  {
    variant: 'any-reply-confirms',
    part: 'C',
    world: 'read-at-leader',
    flaw:
      'A leader ignores the round number in a successful appendReply of its term, and counts the reply as an ' +
      'acknowledgement of its latest round.',
    situation:
      's1 leads term 1 and has committed index 1, which s3 has not received yet. Ann has a put for s2, and Bob has ' +
      `a read for s1. ${replication} ${reads}`,
    guarantee: readSeesWrite,
    cause:
      's1 confirmed the read with a reply that s3 had sent before the read started, which did not show that s1 still ' +
      'led. In the meantime s2 had won term 2 and committed the put, so s1 answered from a stale store.',
  },
  {
    variant: 'repeats-found-at-request',
    part: 'C',
    world: 'one-append',
    flaw:
      'A leader checks for a retry only when a request arrives, by comparing it with the last command that it has ' +
      'applied for that client. The store executes every committed command without such a check.',
    situation:
      `${noopCommitted} It has just received Ann’s command to append "a" to x, which is empty. s2 can receive her ` +
      `retry, and then Bob’s read. The link between s2 and s3 is cut. ${replication} ${reads}`,
    guarantee: 'No read sees the effect of one command twice.',
    cause:
      'The retry reached the new leader s2 when the original was in its log but not yet applied, so the check missed ' +
      'it and s2 appended it again. Both entries were committed, and the store, with no check of its own, ran both.',
  },
];

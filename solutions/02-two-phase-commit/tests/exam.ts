/** The flaws that lab 02's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const agreement = 'No transaction is ever committed by one process and aborted by another.';

const rent = 'c1 coordinates the transaction “rent”, which moves 60 from ann at p1 to bob at p2.';
const inquiries = 'When its timer fires, a participant in doubt asks c1 and the other participant for the outcome.';
const notBegun = `${rent} It begins when you send c1 its request. ${inquiries}`;
const presumedAbort = 'The protocol is presumed abort, and c1 forgets a commit once both participants acknowledge it.';
const memory = 'A decision still counts after a process has forgotten it. Its status shows what it remembers.';
const lazyWrites = 'In this challenge, a lazy record reaches the disk only with that process’s next forced write.';

export const flaws: Flaw[] = [
  {
    variant: 'abort-while-collecting',
    part: 'B',
    world: 'one-transfer',
    flaw:
      'The coordinator answers an inquiry with “abort” whenever it has no record of a commit. It never answers ' +
      '“uncertain”.',
    situation: notBegun,
    guarantee: agreement,
    cause:
      'A participant that had voted yes asked while c1 was still collecting votes, and was told to abort. c1 had ' +
      'not decided that, so it committed when it had both votes.',
  },
  {
    variant: 'forgets-at-first-acknowledgement',
    part: 'B',
    world: 'one-transfer',
    flaw: 'The coordinator forgets a commit as soon as any participant has acknowledged it.',
    situation: `${notBegun} The protocol is presumed abort. ${memory}`,
    guarantee: agreement,
    cause:
      'c1 forgot the commit after one acknowledgement, while the other participant was still in doubt. When that ' +
      'one’s inquiry arrived, c1 had no record and presumed abort, so the participant aborted a committed transaction.',
  },
  {
    variant: 'presumes-abort-too',
    part: 'C',
    world: 'one-transfer',
    flaw:
      'A participant that has acknowledged a commit answers inquiries as if it had forgotten the transaction, and ' +
      'presumes abort as the coordinator would. Its status still lists the commit.',
    situation: notBegun,
    guarantee: agreement,
    cause:
      'One participant committed, and then answered “abort” to the other, which was still in doubt and aborted. ' +
      'Only the coordinator may presume abort, because it forgets a commit only when nobody can still be in doubt.',
  },
  {
    variant: 'last-word-counts',
    part: 'B',
    world: 'one-prepared',
    flaw: 'A participant adopts whichever outcome it heard last, even if it has already decided.',
    situation: `${rent} So far, only p2 has voted. ${inquiries} ${presumedAbort} ${memory}`,
    guarantee: 'A process never reverses its decision.',
    cause:
      'An old inquiry reached c1 after both participants had acknowledged the commit and c1 had forgotten it, so c1 ' +
      'presumed abort. The participant that had asked should have ignored that answer, but reversed its commit.',
  },
  {
    variant: 'commit-record-lazy',
    part: 'C',
    world: 'one-crash',
    flaw: 'The coordinator writes its commit record lazily: it does not force the record to disk.',
    situation: `${notBegun} ${presumedAbort} ${lazyWrites} ${memory}`,
    guarantee: agreement,
    cause:
      'c1 announced the commit, and then lost its unforced record in a crash. After the restart it presumed abort ' +
      'when a participant in doubt asked, so that participant aborted a committed transaction.',
  },
  {
    variant: 'refusal-forgotten-in-a-crash',
    part: 'C',
    world: 'one-crash',
    flaw:
      'A participant that is asked about a transaction before it has voted aborts it, as it should. But it writes ' +
      'that record lazily: it does not force the record to disk.',
    situation: `${notBegun} ${lazyWrites} ${memory}`,
    guarantee: agreement,
    cause:
      'A participant aborted because it was asked before it had voted, and then lost its unforced record in a ' +
      'crash. After the restart it voted yes on the late prepare, so c1 committed an aborted transaction.',
  },
  {
    variant: 'outcome-lazy',
    part: 'C',
    world: 'committed',
    flaw: 'A participant writes its commit record lazily: it acknowledges without forcing the record to disk.',
    situation:
      `${rent} c1 has committed, but neither participant has heard yet. ` +
      `${inquiries} ${presumedAbort} ${lazyWrites} ${memory}`,
    guarantee: agreement,
    cause:
      'A participant acknowledged the commit, lost its unforced record in a crash, and was in doubt again. With ' +
      'both acknowledgements, c1 forgot the commit and answered an inquiry with “abort”, so the participant aborted.',
  },
  {
    variant: 'restart-frees-locks',
    part: 'C',
    world: 'two-transactions',
    flaw: 'After a restart, a participant recovers its prepared transactions, but does not lock their accounts again.',
    situation:
      `${rent} So far, only p2 has voted. c1’s next request begins “cash”, which takes 70 from ann and involves ` +
      'only p1. A participant votes no if an account is locked or its balance is too low.',
    guarantee: 'No balance is ever below 0.',
    cause:
      'p1 voted yes on one transaction, and lost its lock on ann in a crash. It then checked the other against the ' +
      'same balance of 100 and voted yes again, so both committed and took 130.',
  },
];

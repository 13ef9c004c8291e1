/** What the checks of the steps look for that a script cannot see: writes to the disks and to the log. */
import { type NodeId, Overdue, ofLesson, type Ref, typed, Violation } from '#course';
import type { CommitTypes, StableTypes } from '../index.ts';
import { holding, onPut, type Pages, stateOfPage } from '../rules/pages.ts';

/** The tests find this out with a get, which is a later step. */
export const dataWritten = typed<StableTypes>().property<{ readonly pages: Pages; page: number; data: string | null }>({
  ...ofLesson,
  id: 'data-written',
  class: 'safety',
  rule: 'When a put is answered, the page holds its data.',
  goal: 'a put is requested',
  exercised: ({ data }) => data !== null,
  initial: () => ({ pages: {}, page: 0, data: null }),
  on: {
    request: (state, { request }) =>
      request.type === 'put' ? { ...state, page: request.page, data: request.data } : state,
    put: onPut,
    output(state, { value, ref }) {
      const { copies } = stateOfPage(state.pages, state.page);
      // The page may hold more, such as a version number, even in the same string.
      const stored = copies[0]?.data ?? null;
      const hasData = stored !== null && JSON.stringify(stored).includes(state.data ?? '');
      if (value.type !== 'put' || hasData) return state;
      return new Violation(
        { facts: [ref] },
        `d1 says that "${state.data}" is stored on page ${state.page}, but ${holding(copies)}.`,
      );
    },
  },
});

const { property } = typed<CommitTypes>();

/**
 * The node forces at most `most` writes from the first request on. Before that, it may store its opening balances.
 * `sentence` describes the violation.
 */
export const forcesAtMost = (node: NodeId, most: number, sentence: string) =>
  property<{ readonly hasBegun: boolean; readonly count: number }>({
    ...ofLesson,
    id: 'needless-force',
    rule: 'A write is forced only if something depends on it.',
    goal: 'a write is forced',
    exercised: ({ count }) => count > 0,
    initial: () => ({ hasBegun: false, count: 0 }),
    on: {
      request: (state) => ({ ...state, hasBegun: true }),
      write(state, fact) {
        if (!state.hasBegun || fact.node !== node || fact.lazy) return state;
        return state.count < most
          ? { ...state, count: state.count + 1 }
          : new Violation({ facts: [fact.ref] }, sentence);
      },
    },
  });

interface Writes {
  /** Each as JSON, because their layout is up to the program. */
  readonly writes: readonly string[];
  readonly last: Ref;
}

/** `atEnd` judges all that p1 has written. */
const completeRecords = (atEnd: (state: Writes) => Violation | undefined) =>
  property<Writes>({
    ...ofLesson,
    id: 'complete-records',
    rule: 'A node records what it will need after a crash.',
    goal: 'something is written',
    exercised: ({ writes }) => writes.length > 0,
    initial: () => ({ writes: [], last: 0 }),
    on: {
      write: (state, fact) =>
        fact.node === 'p1' ? { writes: [...state.writes, JSON.stringify(fact.op)], last: fact.ref } : state,
    },
    atEnd,
  });

/** The wait for a record that p1 has not written at all. */
const noRecord = (must: string, last: Ref, sentence: string) =>
  new Overdue({ nodes: ['p1'], must, absent: { kind: 'write' }, since: last === 0 ? 'start' : last }, sentence);

/** For a transfer from p1.a to p2. */
export const recordsItsWork = completeRecords(({ writes, last }) => {
  if (['p1.a', 'p2'].every((it) => writes.join().includes(it))) return undefined;
  const sentence = 'What p1 has recorded should include its work on p1.a, and the other writer, p2.';
  if (writes.length === 0) return noRecord('record its work', last, sentence);
  return new Violation({ facts: [last], subject: { kind: 'write', path: ['value'] } }, sentence);
});

export const recordsTheAbort = completeRecords(({ writes, last }) =>
  writes.length > 1 ? undefined : noRecord('record the abort', last, 'p1 recorded its yes, but not the abort.'),
);

/**
 * For one commit that p1 never acknowledges, and one crash of the coordinator. The specification allows a coordinator
 * that never resends, so this compares how often it told p1 before and after the crash.
 */
export const resumesResending = property<{ before: number; after: number; crash: Ref | null }>({
  ...ofLesson,
  id: 'resumes-resending',
  rule: 'A coordinator that resends commits goes on doing so after a restart.',
  goal: 'the coordinator crashes',
  exercised: ({ crash }) => crash !== null,
  initial: () => ({ before: 0, after: 0, crash: null }),
  on: {
    crash: (state, { ref }) => ({ ...state, crash: ref }),
    send(state, { to, message }) {
      if (to === 'p1' && message.type === 'decision') state[state.crash === null ? 'before' : 'after']++;
      return state;
    },
  },
  atEnd({ before, after, crash }) {
    if (crash === null || before < 3 || after > 1) return undefined;
    const absent = { kind: 'send', pattern: { type: 'decision', outcome: 'commit' }, to: ['p1'] } as const;
    return new Overdue(
      { nodes: ['c'], must: 'resend the commit to p1', absent, since: crash },
      'No acknowledgement arrives, so c should keep resending the commit after its restart.',
    );
  },
});

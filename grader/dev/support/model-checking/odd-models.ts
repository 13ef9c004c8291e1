/** More tiny programs: messages to oneself, timers with several durations, and programs that cannot be explored. */
import type { NodeConstructor, NodeId } from '#contract';
import { property } from '../../../engine/checkers/property.ts';
import type { Prune } from '../../../engine/model-checker/model.ts';
import { Violation } from '../../../engine/trace/violation.ts';
import { about } from './about.ts';

/** Every message, request and output of these programs, so a property can cast an output to it. */
type Word = { readonly type: string; readonly n?: number };

/** Sends itself a note about each request, and passes the notes on to its peer one by one. */
export function clerk(Node: NodeConstructor) {
  class Clerk extends Node<Word, Word, Word, { readonly peer?: NodeId; readonly stumbles?: number }> {
    private heard = 0;
    override onRequest({ n = 0 }: Word): void {
      this.send(this.self, { type: 'note', n });
      this.send(this.self, { type: 'done', n });
    }
    override onMessage(_from: NodeId, { type, n = 0 }: Word): void {
      if (type === 'note') this.send(this.options.peer ?? this.self, { type: 'word', n });
      if (type === 'done') this.output({ type: 'done', n });
      if (type !== 'word') return;
      this.heard = Math.max(n, this.heard);
      if (this.heard === this.options.stumbles) throw new Error('too many words');
      this.output({ type: 'heard', n });
    }
    get status() {
      return {};
    }
  }
  return { Clerk };
}

/** A clerk carries out its notes in order: no note overtakes another, and a crash loses them all. */
export const heardInOrder = property({
  ...about('heard-in-order'),
  kind: 'always',
  goal: 'something was done',
  initial: () => ({ done: 0 }),
  on: {
    output: ({ done }, { value }) => {
      const { type, n = 0 } = value as Word;
      if (type !== 'done') return { done };
      return n < done ? new Violation({ facts: [0] }, `${n} after ${done}`) : { done: n };
    },
  },
  exercised: ({ done }) => done > 0,
});

/** A node received a message and crashed before it reacted. */
export const silenced = property({
  ...about('silenced'),
  kind: 'sometimes',
  initial: () => ({ heard: false, silenced: false }),
  on: {
    deliver: (state) => ({ ...state, heard: true }),
    send: (state) => ({ ...state, heard: false }),
    output: (state) => ({ ...state, heard: false }),
    crash: (state) => ({ ...state, silenced: state.silenced || state.heard }),
  },
  reached: (state) => state.silenced,
});

/** The same as a rule: it is violated when a crash comes before the first effect. */
export const neverSilenced = property({
  ...silenced,
  ...about('never-silenced'),
  kind: 'always',
  goal: 'somebody heard something',
  on: {
    ...silenced.on,
    crash: (state) => (state.heard ? new Violation({ facts: [0] }, 'crashed before it answered') : state),
  },
  exercised: ({ heard }) => heard,
});

/**
 * A voter shows its vote in its status. This is violated when a crash comes after the last effect, before the status is
 * read.
 */
export const voteIsShown = property({
  ...about('vote-is-shown'),
  kind: 'always',
  goal: 'somebody voted',
  initial: () => ({ votes: 0, shown: 0 }),
  on: {
    send: (state, { node }) => (node === 'v' ? { ...state, votes: 1 } : state),
    status: (state, { node }) => (node === 'v' && state.votes > 0 ? { ...state, shown: 1 } : state),
    crash: (state) =>
      state.votes > state.shown ? new Violation({ facts: [0] }, 'crashed before its status was read') : state,
  },
  exercised: ({ votes }) => votes > 0,
});

/** Three timers are set together. When the first fires, it sets `later`, which is as long as the short ones. */
export function alarms(Node: NodeConstructor) {
  class Alarms extends Node<Word, Word, Word> {
    private readonly rang: string[] = [];
    override onStart(): void {
      this.setTimer('slow', 30);
      this.setTimer('quick', 10);
      this.setTimer('quick too', 10);
    }
    override onTimer(name: string): void {
      this.rang.push(name);
      if (this.rang.length === 1) this.setTimer('later', 10);
      if (name === 'later') this.cancelTimer('slow');
      this.output({ type: name });
    }
    get status() {
      return {};
    }
  }
  return { Alarms };
}

export const shortFirst = property({
  ...about('short-first'),
  kind: 'always',
  goal: 'all the short ones rang',
  initial: () => ({ rang: [] as string[] }),
  on: {
    output: ({ rang }, { value }) => {
      const { type } = value as Word;
      return type === 'slow' && rang.length < 2
        ? new Violation({ facts: [0] }, 'slow too early')
        : { rang: [...rang, type] };
    },
  },
  exercised: ({ rang }) => rang.length > 2,
});

/** For the ring: stops at the third node that takes the token. */
export const pastThreeHands: Prune = {
  initial: () => ({ hands: 0 }),
  on: { output: (state, { value }) => ((value as Word).type === 'enter' ? { hands: state.hands + 1 } : state) },
  when: ({ hands }) => hands >= 3,
};

/** Keeps functions in a field, which cannot be serialised. */
export function hoarder(Node: NodeConstructor) {
  class Hoarder extends Node<Word, Word, Word> {
    private readonly jobs: (() => void)[] = [];
    override onRequest({ type }: Word): void {
      this.jobs.push(() => this.output({ type }));
    }
    get status() {
      return { jobs: this.jobs.length };
    }
  }
  return { Hoarder };
}

/** Counts in a variable that no search can see. */
export function secretive(Node: NodeConstructor) {
  let asked = 0;
  class Secretive extends Node<Word, Word, Word> {
    private last = 0;
    override onRequest(): void {
      asked++;
      this.last = asked;
    }
    get status() {
      return { last: this.last };
    }
  }
  return { Secretive };
}

/** Never violated, so a search that includes it runs to the end, whatever else is violated. */
export const unbroken = property({
  ...about('unbroken'),
  kind: 'always',
  goal: 'it ran',
  initial: () => 0,
  on: {},
  exercised: () => true,
});

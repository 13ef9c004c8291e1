import { describe, expect, test } from 'vitest';
import type { NodeConstructor } from '#contract';
import {
  ask,
  type Make,
  message,
  programOf,
  request,
  setting,
  start,
  states,
  timerEvent,
  type Word,
  walk,
  word,
} from '#dev/model-checking/local-nodes';
import { LocalStates } from './local-states.ts';

/** The base class of the programs here. */
const base = (Node: NodeConstructor) =>
  class Counting extends Node<Word, Word, Word, { limits: { tries: number } }> {
    seen = 0;
    get status(): { seen: number; last?: string } {
      return { seen: this.seen };
    }
  };

const keeper: Make = (Node) =>
  class Keeper extends base(Node) {
    table = new Map<string, { readonly by: string }>();
    store = this.storage;
    log = this.storage.log('all');
    limits = this.options.limits;
    everyone = this.nodes;
    override onStart() {
      this.note('up');
      if (this.log.length > 0) this.output(word(`back with ${this.log.length}`));
    }
    override onRequest({ text }: Word) {
      this.seen++;
      const lazy = text.endsWith('~');
      this.note('about to write');
      this.broadcast(word(text));
      this.store.set('last', text, { lazy });
      this.log.append(text, { lazy });
      this.setTimer('again', 5);
    }
    override onMessage(from: string, { text }: Word) {
      this.table.set(text, { by: from });
      if (this.everyone !== this.nodes || this.limits !== this.options.limits || this.store !== this.storage)
        throw new Error('a fixed object has changed');
      this.output(word([...this.table].map(([key, { by }]) => `${key}:${by}`).join(' ')));
    }
    override onTimer() {
      this.output(word(`${this.storage.get('last')} of ${this.log.length} at ${this.now()}, drew ${this.random()}`));
    }
  };

describe.each([
  { how: 'copied fields', shared: true },
  { how: 'a repeated history', shared: false },
])('$how', ({ shared }) => {
  test('a state answers the same question in the same way, however often', () => {
    const of = states(keeper, shared);
    const { last } = walk(of, [request('a'), message(1, 'x'), message(0, 'y')]);
    expect(last.effects).toEqual([{ kind: 'output', value: word('x:p2 y:p1') }]);
    expect(last.status).toEqual({ seen: 1 });
    const one = ask(of, last.state, message(1, 'z'));
    const two = ask(of, last.state, message(1, 'z'));
    expect(one).toEqual(two);
    expect(one.effects).toEqual([{ kind: 'output', value: word('x:p2 y:p1 z:p2') }]);
    expect(ask(of, last.state, message(1, 'x')).state).toBe(last.state); // p2 has x already
    expect(ask(of, last.state, message(0, 'x')).state).not.toBe(last.state);
  });

  test('states are numbered in order, and equal states have equal numbers', () => {
    const of = states(keeper, shared);
    const first = ask(of, 0, start);
    expect([first.state, first.left]).toEqual([0, [0]]);
    const a = ask(of, 0, request('a'));
    // send, set, append, timer: the note before them does not count
    expect([a.state, a.left]).toEqual([1, [0, 0, 1, 2, 2]]);
    expect(ask(of, 0, request('a')).state).toBe(1);
    expect(ask(of, 0, request('b'))).toMatchObject({ state: 2, left: [0, 0, 3, 4, 4] });
    expect(ask(of, 0, start, 1).state).toBe(3); // another node’s, though all its fields are equal
    expect(ask(of, 2, start)).toMatchObject({ state: 4, effects: [{ value: word('back with 1') }] });
  });

  test('lazy writes: visible immediately, lost in a crash, saved by a later durable write', () => {
    const of = states(keeper, shared);
    const lazy = walk(of, [request('a~')]).last;
    const durable = walk(of, [request('a')]).last;
    expect(lazy.left).toEqual([0, 0, 0, 0, 0]);
    expect(lazy.state).not.toBe(durable.state);
    const read = ask(of, lazy.state, timerEvent('again')).effects[0];
    expect(read).toMatchObject({ value: { text: expect.stringMatching(/^a~ of 1 at 0, /) } });
    const later = ask(of, lazy.state, request('b'));
    expect(later.left[2]).not.toBe(0); // the first durable write also keeps the two lazy ones
    expect(ask(of, later.left[2] as number, start).effects).toContainEqual({
      kind: 'output',
      value: word('back with 1'),
    });
    expect(ask(of, later.left.at(-1) as number, start).effects).toContainEqual({
      kind: 'output',
      value: word('back with 2'),
    });
  });

  test('draws depend on the state and the event alone', () => {
    const drawn = (of: LocalStates, events: ReturnType<typeof request>[]) =>
      JSON.stringify(walk(of, [...events, timerEvent('again')]).last.effects);
    const of = states(keeper, shared);
    const first = drawn(of, [request('a')]);
    expect(drawn(of, [request('a')])).toBe(first);
    expect(drawn(of, [request('a'), request('a')])).not.toBe(first);
    const other = states(keeper, !shared);
    walk(other, [request('z'), request('y')]); // other numbers for the same contents
    expect(drawn(other, [request('a')])).toBe(first);
    expect(walk(of, [request('a'), timerEvent('again')], 1).last.effects).not.toEqual(
      walk(of, [request('a'), timerEvent('again')], 0).last.effects,
    );
    expect(JSON.stringify(walk(of, [timerEvent('again')], 1).last.effects)).toContain('at 500,');
  });

  test('an honest program passes every audit', () => {
    const of = states(keeper, shared);
    const events = [
      request('a'),
      message(1, 'x'),
      request('b~'),
      timerEvent('again'),
      request('c'),
      timerEvent('again'),
    ];
    expect(of.audit(walk(of, events).history)).toBe(undefined);
    const { left } = walk(of, events).last;
    expect(of.audit(walk(of, events, 0, left.at(-1)).history)).toBe(undefined);
  });
});

describe('there is no state after a node error', () => {
  test.each<{ what: string; make: Make; kind: string; text: RegExp }>([
    {
      what: 'an exception',
      kind: 'threw',
      text: /^onRequest of p1 threw "no"$/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            throw new Error('no');
          }
        },
    },
    {
      what: 'a message of another form',
      kind: 'refused',
      text: /onRequest of p1 sent/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            this.send('p2', { type: 'wort' } as never);
          }
        },
    },
    {
      what: 'a promise',
      kind: 'thenable',
      text: /promise/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            return { then() {} } as never;
          }
        },
    },
    {
      what: 'too many effects',
      kind: 'overrun',
      text: /more than 100 effects/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            for (;;) this.cancelTimer('x');
          }
        },
    },
    {
      what: 'a wrong status',
      kind: 'refused',
      text: /The status of p1/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            this.seen = '1' as never;
          }
        },
    },
    {
      what: 'a field that happens to be called status',
      kind: 'refused',
      text: /give a field of your own another name/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            Object.defineProperty(this, 'status', { value: 'idle', enumerable: true });
          }
        },
    },
    {
      what: 'a status that acts',
      kind: 'refused',
      text: /must be read-only/,
      make: (Node) =>
        class T extends base(Node) {
          override onRequest() {
            this.output(word('before'));
            this.seen++;
          }
          override get status() {
            if (this.seen > 0) this.output(word('x'));
            return { seen: 0 };
          }
        },
    },
  ])('$what', ({ make, kind, text }) => {
    const { last } = walk(states(make), [request('go')]);
    expect(last).toMatchObject({ state: -1, status: null, unreadable: undefined });
    expect(last.nodeError).toMatchObject({ kind, text: expect.stringMatching(text) });
    expect(last.effects[0]).toEqual({ kind: 'output', value: word('before') });
    expect(last.left.length).toBe(last.effects.length + 1);
  });

  test('a class that does not exist', () => {
    expect(
      ask(
        states(() => undefined),
        0,
        start,
      ).nodeError?.kind,
    ).toBe('missing');
  });
});

test('the answer names a state that cannot be serialised, and still has its effects', () => {
  const of = states(
    (Node) =>
      class T extends base(Node) {
        handlers: { request?: () => void } = {};
        override onRequest() {
          this.handlers.request = () => {};
          this.output(word('done'));
        }
      },
  );
  expect(walk(of, [request('go')]).last).toMatchObject({
    state: -1,
    status: { seen: 0 },
    nodeError: undefined,
    effects: [{ value: word('done') }],
    unreadable:
      "After onRequest, p1's field `handlers.request` contains a function. The model checker must be able to " +
      "save a node's state, so make it a method, and store what it needs as data.",
  });
});

describe('an audit notices state that the model checker cannot see', () => {
  const hint = 'The program keeps state where the model checker cannot see it';
  test.each<{ what: string; make: Make; found: RegExp }>([
    {
      what: 'a module variable that fields depend on',
      found: /onRequest of p1 leaves a different value in the field `seen` \(\d instead of \d\)/,
      make: (Node) => {
        let count = 0;
        return class T extends base(Node) {
          override onRequest() {
            this.seen = ++count;
          }
        };
      },
    },
    {
      what: 'a module variable that only effects depend on',
      found: /onRequest of p1 behaves differently, although its fields are the same/,
      make: (Node) => {
        let count = 0;
        return class T extends base(Node) {
          override onRequest() {
            this.output(word(`number ${++count}`));
          }
        };
      },
    },
    {
      what: 'a WeakMap with data about a node',
      found: /field `inner\.times\[2\]` \(2 instead of 1\)/,
      make: (Node) => {
        const counts = new WeakMap<object, number>();
        return class T extends base(Node) {
          inner = { times: [0] };
          override onRequest() {
            const count = (counts.get(this) ?? 0) + 1;
            counts.set(this, count);
            this.inner.times.push(count);
          }
        };
      },
    },
    {
      what: 'a closure',
      found: /onRequest of p1 (leaves a different value|behaves differently)/,
      make: (Node) => {
        const remember = (() => {
          let calls = 0;
          return () => ++calls;
        })();
        return class T extends base(Node) {
          override onRequest() {
            if (remember() % 2 === 0) this.send('p2', word('even'));
          }
        };
      },
    },
  ])('$what', ({ make, found }) => {
    const of = new LocalStates(setting, programOf(make));
    const first = ask(of, 0, start);
    // As in a search: each question once, in order.
    const reached = [first.state];
    for (let nth = 0; nth < 3; nth++) reached.push(ask(of, reached.at(-1) as number, request('go')).state);
    const sentence = of.audit({ node: 0, left: 0, events: [1, 2, 3].map(() => request('go')), states: reached });
    expect(sentence).toMatch(found);
    expect(sentence).toContain(hint);
  });
});

test('an audit names what cannot be serialised, even if only the second run shows it', () => {
  const of = states((Node) => {
    let count = 0;
    return class T extends base(Node) {
      handlers: { request?: () => void } = {};
      override onRequest() {
        if (++count > 1) this.handlers.request = () => {};
      }
    };
  });
  const { history } = walk(of, [request('go')]);
  expect(of.audit(history)).toMatch(/^After onRequest, p1's field `handlers\.request` contains a function\./);
});

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { type HandlerEvent, refOf, type Send, type TraceEffect, type TraceEvent } from '../../engine/trace/events.ts';
import { wrap } from '../../engine/trace/text.ts';
import { type DiagramOptions, diagram } from './diagram.ts';
import { type DiagramItem, onlyEvents } from './excerpt.ts';

function handler(n: number, effects: TraceEffect[], more: Partial<HandlerEvent> = {}): HandlerEvent {
  return { n, at: 1000 * n, kind: 'handler', node: 'a', cause: { kind: 'timer', name: 't' }, effects, ...more };
}
const arrival = (n: number, message: Json, effects: TraceEffect[] = [], sentIn = 0) =>
  handler(n, effects, { node: 'b', cause: { kind: 'deliver', from: 'a', message, sent: refOf(sentIn, 1) } });
const send = (message: Json, fate: Send['fate'] = 'sent'): Send => ({
  kind: 'send',
  to: 'b',
  message,
  fate,
  copies: 1,
});
const store = (key: string, value: Json, lazy = false): TraceEffect => ({
  kind: 'write',
  lazy,
  op: { kind: 'set', key, value },
});
const timer = (name: string, ms = 200): TraceEffect => ({ kind: 'set-timer', name, ms });
const output = (value: Json): TraceEffect => ({ kind: 'output', value });

/** The lines without their numbers, times and lifelines. */
function texts(shown: readonly DiagramItem[], options: DiagramOptions = {}): string[] {
  const [heading = '', ...lines] = diagram(shown, ['a', 'b'], options);
  return lines.map((line) => line.slice(heading.length).trim());
}

const vote = { type: 'vote', term: 2 };

test('the fields of a message appear once, at whichever end is drawn', () => {
  const events = [handler(0, [send(vote)]), arrival(1, vote)];
  expect(texts(events)).toEqual(['timer t fires; vote → b #1', 'vote(term=2) ← a']);
  expect(texts(onlyEvents(events, new Set([0])))).toEqual(['timer t fires; vote(term=2) → b']);
  expect(texts(onlyEvents(events, new Set([1])))).toEqual(['vote(term=2) ← a #0']);
});

test('a played node shows only the messages that it passes on', () => {
  const request = { type: 'send', to: 'b', message: vote };
  const events = [
    handler(0, [send(vote)], { cause: { kind: 'request', request } }),
    arrival(1, vote, [output({ type: 'received', message: vote })]),
  ];
  expect(texts(events, { played: ['a', 'b'] })).toEqual(['vote → b #1', 'vote(term=2) ← a']);
});

test('a duplicate says so where it arrives', () => {
  expect(texts([arrival(1, vote), arrival(2, vote)], { played: ['a'] })).toEqual([
    'vote(term=2) ← a',
    'vote(term=2) ← a (duplicate)',
  ]);
});

test('like effects are folded, but not so that a gap is hidden', () => {
  const applies = (...indexes: number[]) => [
    handler(
      0,
      indexes.map((index) => output({ type: 'applied', index })),
    ),
  ];
  expect(texts(applies(1, 2, 3, 4, 5, 6, 7))).toEqual(['timer t fires; outputs applied(index=1 to 7)']);
  expect(texts(applies(1, 2, 4, 5))).toEqual(['timer t fires; outputs 4 × applied(index=1|2|4|5)']);
  expect(texts(applies(1, 2, 3, 4, 5, 7, 8, 9))).toEqual(['timer t fires; outputs applied(index=1 to 5|7 to 9)']);
  expect(texts(applies(1, 2, 3, 4), { verbose: true })).toHaveLength(5);
});

test('a large stored object shows what changed, which after a crash may be all of it', () => {
  const state = (epoch: number) => ({ epoch, ...Object.fromEntries([...'abcdefgh'].map((it) => [it.repeat(20), 0])) });
  const events: TraceEvent[] = [
    handler(0, [store('state', state(1))]),
    handler(1, [store('state', state(2), true)]),
    { n: 2, at: 2000, kind: 'crash', node: 'a', inHandler: false },
    handler(3, [store('state', state(2))]),
  ];
  expect(texts(onlyEvents(events, new Set([1])))).toEqual(['timer t fires; stores state: epoch=2 (lazily)']);
  expect(texts(onlyEvents(events, new Set([3]))).join(' ')).toContain('epoch=2');
});

test('a changed field is left out only if the same value is stored under its name', () => {
  const changes = [{ path: ['term'], value: '2', text: 'term 1 → 2' }];
  const drawn = (effect: TraceEffect) => texts([handler(0, [effect], { changes })]).join(' ');
  expect(drawn(store('state', { term: 2 }))).not.toContain('changes');
  expect(drawn(store('state', { term: 1 }))).toContain('changes term 1 → 2');
  expect(drawn(store('state', { round: 2 }))).toContain('changes term 1 → 2');
});

test('the field that the violation names is the first change', () => {
  const changes = ['round', 'commitIndex'].map((it) => ({ path: ['log', it], value: '2', text: `log.${it} 1 → 2` }));
  expect(texts([handler(0, [], { changes })], { because: 'a commits 2.' }).join(' ')).toContain(
    'changes log.commitIndex 1 → 2, .round 1 → 2',
  );
});

test('changes that do not fit are at least named', () => {
  const value = `"${'x'.repeat(20)}"`;
  const changes = ['one', 'two', 'three', 'four', 'five'].map((it) => ({
    path: [it],
    value,
    text: `${it} 0 → ${value}`,
  }));
  const lines = texts([handler(0, [], { changes })]);
  expect(lines).toHaveLength(2);
  expect(lines.join(' ')).toMatch(/changes one → .* also .*four, five$/);
});

test('a crash inside a handler is drawn even if its own event is not', () => {
  const crash = { n: 1, at: 0, kind: 'crash', node: 'a', inHandler: true } as const;
  expect(texts(onlyEvents([handler(0, [], { cut: { lost: 2 } }), crash], new Set([0])))).toContain(
    'crashes before any effect',
  );
});

test('at any width, every send, store, timer, fault and print statement of an event appears, in order', () => {
  const kinds: ((id: string) => [TraceEffect, pattern: string])[] = [
    (id) => [send({ type: id, data: 'x'.repeat(90) }), id],
    (id) => [send({ type: id }, 'dropped'), `${id} → b \\(dropped\\)`],
    (id) => [store(id, 7), `${id}=7`],
    (id) => [timer(id), id],
  ];
  const anyStep = fc.record({ make: fc.constantFrom(...kinds), prints: fc.boolean() });
  fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 12 }), fc.integer({ min: 50, max: 120 }), (steps, width) => {
      const made = steps.map(({ make }, i) => make(`e${i}`));
      const notes = steps.flatMap(({ prints }, i) =>
        prints ? { text: `n${i}`, after: i, at: { file: 'a.ts', line: i } } : [],
      );
      const pattern = made.map(([, it], i) => (steps[i]?.prints ? `prints: n${i} .*${it}` : it)).join('.*');
      const effects = made.map(([effect]) => effect);
      expect(texts([handler(0, effects, { notes })], { width }).join(' ')).toMatch(new RegExp(pattern));
    }),
  );
});

test('at any width, an arrival shows each field that differs from the previous one', () => {
  const anyValues = fc.array(fc.nat(2), { minLength: 8, maxLength: 8 });
  const messageOf = (values: number[]) => ({
    type: 'm',
    ...Object.fromEntries(values.map((it, i) => [`longFieldName${i}`, it])),
  });
  fc.assert(
    fc.property(anyValues, anyValues, fc.integer({ min: 50, max: 120 }), (first, second, width) => {
      const events = [arrival(2, messageOf(first)), arrival(3, messageOf(second), [timer('t')], 1)];
      const [, text] = texts(events, { width }).join(' ').split('#0');
      for (const [i, value] of second.entries()) if (value !== first[i]) expect(text).toContain(`Name${i}=${value}`);
    }),
  );
});

test('a long path is broken between its names', () => {
  expect(wrap('changes replica.snapshot.lastIncludedIndex', 34, 3)).toEqual([
    'changes replica.snapshot.',
    '  lastIncludedIndex',
  ]);
});

test('a rare message whose arrival is not drawn shows its fields, however crowded the event is', () => {
  const message = { type: 'restore', key: 'k'.repeat(20), value: 'v'.repeat(20), owner: 'o'.repeat(20) };
  const crowded = (n: number) =>
    handler(n, [store('x', n), output({ type: 'ok' }), send(message, 'dropped'), timer('t')]);
  expect(texts([crowded(0)]).join()).toContain(message.value);
  expect(texts([0, 1, 2].map(crowded)).join()).not.toContain(message.value);
});

test('a restart shows first what became empty', () => {
  const changes: HandlerEvent['changes'] = [
    { path: ['term'], value: '1', text: 'term 2 → 1' },
    { path: ['store', 'keys'], value: { kind: 'array', type: '', entries: [] }, text: 'store.keys [1] → []' },
  ];
  expect(texts([handler(0, [], { cause: { kind: 'start', boot: 2 }, changes })]).join()).toContain(
    'across the crash: store.keys',
  );
});

test('however much a message is shortened, it keeps the transaction that the violation names', () => {
  fc.assert(
    fc.property(fc.dictionary(fc.stringMatching(/^[a-h]{3,9}$/), fc.nat()), (padding) => {
      const prepare = { type: 'prepare', attempt: { ...padding, tx: 't7' } };
      const asked = handler(0, [send(prepare)], { cause: { kind: 'request', request: { type: 'begin', id: 't7' } } });
      const shown = onlyEvents([asked, arrival(1, prepare), arrival(2, prepare)], new Set([1, 2]));
      expect(texts(shown, { because: 't7 is lost.' }).join().match(/t7/g)).toHaveLength(2);
    }),
  );
});

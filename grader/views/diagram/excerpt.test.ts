import fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyRun } from '#dev/arbitrary-run';
import { Run, send } from '#dev/run-builder';
import { describeFact } from '../../engine/trace/describe.ts';
import { refOf } from '../../engine/trace/events.ts';
import { diagram } from './diagram.ts';
import { type DiagramItem, eachEvent, excerpt } from './excerpt.ts';

/** `3 4 (5) 9`: the events shown, and in brackets how many are not. */
const sketch = (shown: readonly DiagramItem[]): string =>
  shown.map((item) => (item.kind === 'hidden' ? `(${item.events.length})` : item.n)).join(' ');

/**
 * 0 … 2 start; 3 a asks b; 4 … 13 c talks to itself; 14 b receives; 15 … 20 c again; 21 a receives b's answer.
 * What c does leads to nothing.
 */
function bystander() {
  const run = new Run();
  run.start('a', 'b', 'c');
  const ticks = (count: number) => {
    for (let i = 0; i < count; i++) run.handler('c', { kind: 'timer', name: 'tick' }, []);
  };
  const asked = run.ask('a', 'go', [send('b', 'question')]);
  ticks(10);
  const answered = run.deliver(asked, 'b', [send('a', 'answer')]);
  ticks(6);
  const last = run.deliver(answered, 'a');
  return { run, asked, answered, last };
}

test('a short run is shown in full', () => {
  const { run } = bystander();
  expect(excerpt(run.events, [], run.events.length)).toEqual(run.events);
});

test('the causal past of the facts is shown, and unrelated events are not', () => {
  const { run, asked, last } = bystander();
  expect(sketch(excerpt(run.events, [refOf(last, 0), refOf(asked, 1)], 10))).toBe('(3) 3 (10) 14 (6) 21');
});

test('the events nearest to the facts come first', () => {
  const { run, last } = bystander();
  expect(sketch(excerpt(run.events, [refOf(last, 0)], 2))).toBe('(14) 14 (6) 21');
  expect(sketch(excerpt(run.events, [refOf(last, 0)], 1))).toBe('(21) 21');
});

test('without facts the last events are shown', () => {
  const { run } = bystander();
  expect(sketch(excerpt(run.events, [], 3))).toBe('(3) 3 (10) 14 (6) 21');
});

test('crashes of nodes in the past, partitions and lost messages are shown', () => {
  const { run, asked } = bystander();
  run.add({ kind: 'partition', sides: [['a'], ['b']], oneWay: false }); // 22
  run.lose(asked, 'b', 'cut'); // 23
  run.handler('c', { kind: 'timer', name: 'tick' }, []);
  run.handler('c', { kind: 'timer', name: 'tick' }, []);
  run.add({ kind: 'crash', node: 'a', inHandler: false }); // 26
  const back = run.handler('a', { kind: 'start', boot: 2 }, []); // 27
  expect(sketch(excerpt(run.events, [refOf(back, 0)], 12))).toBe('(3) 3 (10) 14 (6) 21 22 23 (2) 26 27');
});

test('the last crash and restart of every node are shown, because no causal path leads to what a node forgot', () => {
  const run = new Run();
  run.start('a', 'b');
  const down = () => {
    run.add({ kind: 'crash', node: 'b', inHandler: false });
    run.handler('b', { kind: 'start', boot: 2 }, []);
  };
  const ticks = (count: number) => {
    for (let i = 0; i < count; i++) run.handler('a', { kind: 'timer', name: 'tick' }, []);
  };
  down(); // 2, 3
  ticks(2);
  down(); // 6, 7
  ticks(20); // 8 … 27
  const last = run.ask('a', 'go', []); // 28
  expect(sketch(excerpt(run.events, [refOf(last, 0)], 7))).toBe('(6) 6 7 (16) 24 25 26 27 28');
});

test('one event is shown rather than counted', () => {
  const run = new Run();
  run.start('a', 'b');
  const first = run.ask('a', 1, []);
  run.ask('b', 2, []);
  const last = run.ask('a', 3, []);
  expect(sketch(excerpt(run.events, [refOf(first, 0), refOf(last, 0)], 2))).toBe('(2) 2 3 4');
});

test('nothing is lost, nothing moves, and not many more than `max` events are shown', () => {
  fc.assert(
    fc.property(anyRun, fc.integer({ min: 2, max: 20 }), (run, max) => {
      const shown = excerpt(run.events, run.facts, max);
      expect([...eachEvent(shown)]).toEqual(run.events);
      const visible = shown.filter((item) => item.kind !== 'hidden');
      expect(visible.length).toBeLessThanOrEqual(2 * max + 1); // single events fill the holes between
    }),
  );
});

test('no field is cut from the events of a violation', () => {
  const run = new Run();
  run.start('a', 'b', 'c', 'd', 'e');
  const fields = { term: 12, prevLogIndex: 104, prevLogTerm: 11, leaderCommit: 99, round: 1234, last: 'decides' };
  const sent = run.ask('a', 'go', [send('b', { type: 'appendEntries', ...fields })]);
  const got = run.deliver(sent, 'b', [send('a', { type: 'appendReply', ...fields })]);
  // A rare message would show its fields anyway.
  for (let i = 0; i < 2; i++) run.ask('c', { type: 'go' }, [send('a', { type: 'appendReply' })]);
  const text = (facts: number[]) => diagram(run.events, ['a', 'b', 'c', 'd', 'e'], { facts }).join('\n');
  expect([text([]), text([refOf(got, 1)])].map((it) => it.match(/last=decides/g)?.length ?? 0)).toEqual([1, 2]);
  expect(describeFact(run.events[got]!, 1)).toContain('last=decides');
});

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { HandlerEvent } from '../../engine/trace/events.ts';
import { codeMarks, keptLines, lineAfterEdits, placeOfEvent } from './code-marks.ts';
import type { ShownLine } from './entries.ts';

const file = 'a.ts';
const ran = [{ name: 'A.onTimer', file, from: 1, to: 60, lines: [2, 40, 41, 42], values: [[41, 'x = 2'] as const] }];
const event: HandlerEvent = {
  kind: 'handler',
  n: 7,
  at: 0,
  node: 'a',
  cause: { kind: 'timer', name: 'beat' },
  effects: [],
  ran,
};
const shown = (line: number, event: number, text: string): ShownLine => ({ file, line, event, text });
const brief = (marks: ReturnType<typeof codeMarks>) =>
  marks
    .toSorted((a, b) => a.line - b.line)
    .map((it) => `${it.line}${it.hasRun ? ' ran' : ''}${it.isCited ? ' cited' : ''} ${it.text}`.trim());

test("a value beside a line is the chosen event's, unless it names another", () => {
  const lines = [shown(41, 3, 'x = 1'), shown(42, 7, 'y = NaN'), shown(50, 3, 'z = 0')];
  expect(brief(codeMarks(lines))).toEqual(['41 cited #3: x = 1', '42 cited #7: y = NaN', '50 cited #3: z = 0']);
  expect(brief(codeMarks(lines, event))).toEqual([
    '2 ran',
    '40 ran',
    '41 ran cited x = 2',
    '42 ran cited y = NaN',
    '50 cited #3: z = 0',
  ]);
});

test('no line is marked as having run in a handler that a crash cut short', () => {
  expect(codeMarks([], { ...event, cut: { lost: 1 } })).toEqual([]);
});

test('an event opens at its shown line, or else at its error, or else where most of its lines are', () => {
  const failed = { ...event, errorPlace: { file, line: 42 } };
  expect(placeOfEvent([shown(50, 3, ''), shown(2, 7, '')], failed)?.line).toBe(2);
  expect(placeOfEvent([shown(50, 3, '')], failed)?.line).toBe(42);
  expect(placeOfEvent([], event)?.line).toBe(40);
});

test('a handler that only passes the event on is skipped', () => {
  const helper = { name: 'A.beat', file, from: 70, to: 73, lines: [71, 72] };
  const passing = { ...event, ran: [...ran, helper], places: [{ file, line: 72, callers: [{ file, line: 42 }] }] };
  expect(placeOfEvent([], passing)?.line).toBe(71);
  expect(placeOfEvent([], { ...passing, places: [{ file, line: 41 }, ...passing.places] })?.line).toBe(40);
});

test('a line is only ever followed to an equal line, and no two to the same', () => {
  const text = fc.array(fc.constantFrom('}', 'return;', '', 'a(b)', 'c(d)', 'e(f)'), { minLength: 1 });
  fc.assert(
    fc.property(text, text, (before, after) => {
      const kept = keptLines(before.join('\n'), after.join('\r\n'));
      for (const [from, to] of kept) expect(after[to - 1]).toBe(before[from - 1]);
      expect(new Set(kept.values()).size).toBe(kept.size);
      const same = keptLines(before.join('\n'), before.join('\n'));
      expect([...same]).toEqual(before.map((_, place) => [place + 1, place + 1]));
    }),
  );
});

test('lines are followed between two edits, and a common line in new code is not taken for an old one', () => {
  const before = ['one(a)', 'send(b)', 'return;', 'two(c)', 'old(d)', 'break;', 'old(e)', 'end(f)'].join('\n');
  const after = ['// new', 'one(x)', 'send(b)', 'return;', 'two(c)', 'fresh(d)', 'break;', 'fresh(e)', 'end(f)'];
  expect(Object.fromEntries(keptLines(before, after.join('\n')))).toEqual({ 2: 3, 3: 4, 4: 5, 8: 9 });
  expect([2, 5].map((line) => lineAfterEdits(line, before, after.join('\n')))).toEqual([3, 6]);
});

import { expect, test } from 'vitest';
import { currentLab, hintsUsed, partsDone, withEntries } from './logbook.ts';

test('an entry replaces the one before it, in its place', () => {
  const first = withEntries('', [
    { kind: 'current', lab: '00-a' },
    { kind: 'hints', lab: '00-a', hints: 'A', used: 1 },
    { kind: 'done', lab: '00-a', part: 'A', isDone: true },
    { kind: 'done', lab: '00-a', part: 'B', isDone: true },
  ]);
  const second = withEntries(first, [
    { kind: 'hints', lab: '00-a', hints: 'A', used: 2 },
    { kind: 'current', lab: '01-b' },
    { kind: 'done', lab: '00-a', part: 'A', isDone: false },
  ]);
  expect(second.split('\n').slice(1)).toEqual(['current 01-b', 'hints 00-a A 2', 'done 00-a B', '']);
  expect([currentLab(second), partsDone(second, '00-a'), hintsUsed(second, '00-a', 'A')]).toEqual(['01-b', ['B'], 2]);
});

test('a file with a merge conflict and a remark can be read, and loses no line', () => {
  const text =
    '<<<<<<< HEAD\r\nhints 00-a A 3\r\n=======\r\nhints 00-a A 1\r\n>>>>>>> x\r\nask Ada\r\nhints 00-a B many\r\n' +
    'done 00-ab C\r\n';
  expect([hintsUsed(text, '00-a', 'A'), hintsUsed(text, '00-a', 'B'), partsDone(text, '00-a')]).toEqual([3, 0, []]);
  expect(hintsUsed(withEntries(text, [{ kind: 'hints', lab: '00-a', hints: 'A', used: 2 }]), '00-a', 'A')).toBe(3);
  expect(withEntries(text, [{ kind: 'current', lab: '00-a' }])).toBe(`${text.replaceAll('\r', '')}current 00-a\n`);
});

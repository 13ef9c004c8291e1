import { expect, test } from 'vitest';
import type { Member } from '../roster/roster.ts';
import type { Platform } from './layouts.ts';
import { caseless, folded, lateMarkIn, loginOf, mentions, namesBoth, readingsOf, resembles } from './names.ts';

const member = (id: string, name: string): Member => ({ id, name, aliases: [] });

test('names are compared without case, accents and punctuation, unless nothing else is left', () => {
  expect(caseless('Straße')).toBe('strasse');
  expect(["Zoë O'Neill", '🚀'].map(folded)).toEqual(['zoeoneill', '🚀']);
  expect(['ada@uni', 'a@b@uni', 'ada'].map(loginOf)).toEqual(['ada', 'a@b', 'ada']);
  expect(['Ann Lee', 'An', '🚀'].filter((name) => mentions('lab_ann--LEE', name))).toEqual(['Ann Lee']);
  expect(['leeannb', 'Ann Lee', 'Cy B Ash'].filter((it) => resembles('Ann B. Lee', it))).toEqual([
    'leeannb',
    'Ann Lee',
  ]);
});

test('a name that two students share does not name both', () => {
  const pair = [member('ann', 'Ann Lee'), member('bob', 'Lee')] as const;
  for (const text of ['Ann Lee', 'ann', 'bob', 'ann and bob']) {
    expect(namesBoth(text, pair[0], pair[1]), text).toBe(text === 'ann and bob');
    expect(namesBoth(text, pair[1], pair[0]), text).toBe(text === 'ann and bob');
  }
});

test.each([
  ['ada(2)', 'ada', 2, false],
  ['ada (12)', 'ada', 12, false],
  ['ada-try2', 'ada', 2, false],
  ['ada Attempt_12', 'ada', 12, false],
  ['ada v2_LATE', 'ada', 102, true],
  ['ada v123', 'ada v123', 0, false],
  ['slate', 'slate', 0, false],
])('%s may be from %s, with the number %d', (name, stem, number, isLate) => {
  expect(readingsOf(name).at(-1)).toEqual({ stem, number, isLate });
});

test.each<[string, Platform, Member[], string]>([
  ['ada_late', 'folders', [member('ada', 'Ada')], 'isLate'],
  ['Tom Late_late', 'folders', [member('s1', 'Tom Late')], 'isLate'],
  ['ada_late', 'folders', [], 'mayBeLate'],
  ['LATE-20261234', 'folders', [member('20261234', 'Ada')], 'mayBeLate'],
  ['tom_late', 'folders', [member('tom', 'Tom Late')], 'mayBeLate'],
  ['quillada_late', 'canvas', [member('7', 'Quill, Ada')], 'mayBeLate'],
  ['always_late', 'canvas', [{ ...member('7', 'Ada'), group: 'Always Late' }], ''],
  ['Tom Late', 'folders', [member('s1', 'Tom Late')], ''],
  ['Tom Late', 'moodle', [], ''],
  ['slater', 'folders', [], ''],
  ['tom_late_riser', 'canvas', [], ''],
  ['ada_late', 'folders', [member('ada', 'Ada Late Riser')], 'isLate'],
])('the word "late" in %s from %s', (name, platform, students, expected) => {
  expect(lateMarkIn(name, platform, students)).toEqual(expected ? { [expected]: true } : {});
});

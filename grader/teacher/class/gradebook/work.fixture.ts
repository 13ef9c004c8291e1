/** Work, adjustments and a course as plain data, for tests that need no uploads. */
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Assignment } from '../../course/assignments.ts';
import type { CourseFile } from '../../course/course-file.ts';
import type { Time } from '../../course/time.ts';
import type { Adjustment, Decision, When } from './adjustments.ts';
import type { Grade, Work } from './grade.ts';
import type { Terms } from './lateness.ts';

export const due = Date.UTC(2027, 2, 10, 12);
export const late = { percentPerDay: 10, days: 3, graceMinutes: 0 };
export const terms: Terms = { name: '00', due, late };

export const afterDue = (days: number, minutes = 0): Time => ({ clock: due + (24 * 60 * days + minutes) * 60_000 });

export const scoreOf = (points: number, bonus = 0, of = 100) => ({ points, of, bonus });

export const workOf = (id: string, changes: Partial<Work> = {}): Work => ({
  name: id.toUpperCase(),
  id,
  aliases: [],
  isEnrolled: true,
  score: scoreOf(80),
  upload: `${id}.zip`,
  ...changes,
});

export const gradeWith = (cell: number | Grade['status'], changes: Partial<Grade> = {}): Grade => ({
  ...(typeof cell === 'number' ? { status: 'graded', points: cell } : { status: cell, points: undefined }),
  bonus: 0,
  isOverridden: false,
  late: '',
  freeDays: 0,
  overrides: [],
  times: [],
  notes: [],
  doubts: [],
  ...changes,
});

export const adjustmentOf = (decision: Decision): Adjustment => ({
  ...decision,
  place: 'a.csv:2',
  assignment: '00',
  student: 'ada',
  reason: 'Agreed',
});
export const excuse = adjustmentOf({ kind: 'excuse' });
export const comment = adjustmentOf({ kind: 'comment', text: 'Well done!' });
export const override = (points: number, bonus?: number) => adjustmentOf({ kind: 'override', points, bonus });
export const extension = (when: When) => adjustmentOf({ kind: 'extension', when });
export const submitted = (when: When) => adjustmentOf({ kind: 'submitted', when });

export const adjustmentsFile = (...lines: string[]): string => ['lab,student,kind,value,reason', ...lines].join('\n');

/** The gradebook needs no more of a lab than this. */
export const labOf = (id: string, changes: object = {}) =>
  ({ id, parts: [{ id: 'A' }, { id: 'B' }], ...changes }) as unknown as Manifest;

export const assignmentNamed = (name: string, changes: Partial<Assignment> = {}): Assignment => ({
  name,
  lab: labOf(name.startsWith('00') ? '00-warm-up' : `${name.slice(0, 2)}-lab`),
  weight: 1,
  due,
  ...changes,
});

export const courseFileWith = (changes: Partial<CourseFile>): CourseFile => ({
  title: undefined,
  results: '/nowhere',
  roster: undefined,
  earlier: [],
  timeZone: undefined,
  period: undefined,
  late,
  acceptsDrafts: false,
  assignments: [assignmentNamed('00')],
  marks: [],
  contents: undefined,
  chapters: new Map(),
  ...changes,
});

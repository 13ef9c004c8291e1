/** The format of course.yaml, and its entries as they are written. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Static, Type } from '@sinclair/typebox';
import { UsageError } from '../../grading/course/errors.ts';
import { record } from '../../grading/course/schemas.ts';
import { readText } from '../../grading/loader/read-text.ts';
import { reasonOf } from '../../grading/loader/text-file.ts';
import { Day, lineAtPath, readYaml, Text } from './yaml.ts';

/** In the course's root folder. */
export const COURSE_FILE = 'course.yaml';

const Amount = Type.String({ pattern: '^\\d{1,4}(\\.\\d+)?$', description: 'a number such as 10 or 7.5' });
const Whole = Type.String({ pattern: '^\\d{1,4}$', description: 'a whole number' });
/** Part → rule → points. `plan.ts` applies them when the lab is installed. */
const Points = Type.Record(
  Type.String(),
  Type.Record(Type.String(), Whole, { description: 'a part with the points of its rules, such as A: { rule-id: 10 }' }),
  { description: 'parts with the points of their rules, such as A: { rule-id: 10 }' },
);
export type Points = Static<typeof Points>;
const Lab = record({
  lab: Text,
  parts: Type.Optional(Type.Array(Text, { minItems: 1, description: 'a list such as [A, B]' })),
  weight: Amount,
  points: Type.Optional(Points),
  release: Day,
  due: Type.Optional(Type.String({ format: 'time', description: 'a date and time such as 2027-03-01 23:59' })),
  solution: Day,
  answers: Day,
});
const Schema = record({
  title: Type.Optional(Type.String({ pattern: '\\S', description: 'a name such as Distributed Systems' })),
  results: Text,
  roster: Type.Optional(Text),
  earlier: Type.Optional(Type.Array(Text, { description: 'a list of folders, such as [../2026]' })),
  timeZone: Type.Optional(Text),
  late: Type.Optional(
    record({ percentPerDay: Amount, days: Whole, graceMinutes: Type.Optional(Whole), freeDays: Type.Optional(Whole) }),
  ),
  drafts: Type.Optional(Type.String({ enum: ['review', 'accept'], description: 'review or accept' })),
  labs: Type.Array(Lab, { minItems: 1, description: 'a list: each lab starts with `- lab:`' }),
  marks: Type.Optional(
    Type.Array(record({ name: Text, weight: Amount, file: Text, outOf: Type.Optional(Amount) }), {
      description: 'a list: each column starts with `- name:`',
    }),
  ),
  contents: Type.Optional(Type.Array(Text, { description: 'a list of chapters, such as [00, 01, 00c]' })),
  chapters: Type.Optional(
    Type.Array(record({ chapter: Text, release: Day, answers: Day }), {
      description: 'a list: each chapter starts with `- chapter:`',
    }),
  ),
});

/** `line` counts from 1, and `text` is a sentence. */
export type Refuse = (line: number, text: string) => void;

/** Calls `read`, and throws a UsageError that lists the mistakes that it reports, if there are any. */
export function throwingMistakes<T>(read: (refuse: Refuse) => T): T {
  const mistakes: string[] = [];
  const result = read((line, text) => mistakes.push(`${COURSE_FILE}:${line}: ${text}`));
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return result;
}

/** The course file as it is written, before any lab or chapter has been looked up. */
export interface Entries {
  readonly given: Static<typeof Schema>;
  /** The line of this key or list item. */
  readonly lineAt: (...path: (string | number)[]) => number;
  /** Reports a mistake at the line of this key or list item: `at('labs', 0)(text)`. */
  readonly at: (...path: (string | number)[]) => (text: string) => void;
}

/** Undefined if there is no course file, or if it does not match the schema. */
export function readEntries(root: string, refuse: Refuse): Entries | undefined {
  const file = readText(join(root, COURSE_FILE));
  // Ignoring it would release every lab and waive every deadline.
  if (file.kind === 'missing' && existsSync(join(root, 'course.yml'))) refuse(1, 'Rename course.yml to course.yaml.');
  if (file.kind === 'unusable') refuse(1, `This file ${reasonOf(file)}.`);
  const given = file.kind === 'text' ? readYaml(file.text, Schema, refuse) : undefined;
  if (file.kind !== 'text' || given === undefined) return undefined;
  return {
    given,
    lineAt: (...path) => lineAtPath(file.text, path),
    at:
      (...path) =>
      (text) =>
        refuse(lineAtPath(file.text, path), text),
  };
}

/** Runs `class` and `gradebook` in this process. Each program is just the number of points that it is to get. */
import fs, { readFileSync, symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { vi } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { resolveLab } from '../../../grading/loader/labs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { type Content, writeFiles } from '../../../student/hand-in/files.ts';
import { loadCourseFile } from '../../course/course-file.ts';
import { type RunRequest, runClass } from '../class.ts';
import type { Graders } from '../grading/graders.ts';
import { type ClassOptions, openClass } from '../open-class.ts';
import { claimFolder } from '../results/folder.ts';
import { gradeCell } from './grade.ts';
import { termOf } from './term.ts';
import { writeGradebook } from './term-table.ts';

// Hashing the grader and comparing with solutions/ would take most of the time. They have tests of their own.
vi.mock(import('../grading/version.ts'), async (original) => ({
  ...(await original()),
  versionOf: vi.fn(() => 'version'),
}));
vi.mock(import('../../../grading/loader/cache-key.ts'), async (original) => ({
  ...(await original()),
  testKeysOf: async () => ({}),
  graderSources: () => new Map(),
}));
vi.mock(import('../similarity/compare-class.ts'), async (original) => ({
  ...(await original()),
  compareClass: async (_, results) => ({
    results,
    text: 'similarity',
    similarity: { pairs: [], published: [], earlier: [], median: 0 },
  }),
}));
// So would waiting for the real disk. The tests of durability use a model of one.
Object.assign(fs, { fsyncSync() {} });
syncBuiltinESMExports();

const report = sampleReport({});

export const graders: Graders = {
  capacity: 1,
  async grade({ handIn, parts }) {
    const [points = 0, bonus = 0] = String(handIn.files[0]?.[1]).split('+').map(Number);
    return {
      kind: 'graded',
      report: { ...report, parts: parts ? [] : report.parts, points, bonus, of: parts ? 70 : 100, bonusOf: 20 },
      results: [],
    };
  },
  close: async () => {},
};

/** A course folder with these files. */
export function courseWith(files: Record<string, Content>): string {
  const root = makeTempFolder();
  for (const name of ['labs', 'lectures']) symlinkSync(join(courseRoot, name), join(root, name), 'junction');
  write(root, files);
  return root;
}

export const write = (root: string, files: Record<string, Content>): void =>
  writeFiles(root, new Map(Object.entries(files)));

/** Upload name → "75", or "100+20" with a bonus. A name that ends in _ is the start of a file name, as on Canvas. */
export function uploads(folder: string, points: Record<string, string | number>, lab = '00'): Record<string, string> {
  const [file] = loadManifest(resolveLab(lab)).handIn;
  const pathOf = (name: string) => `${folder}/${name}${name.endsWith('_') ? '' : '/'}${file}`;
  return Object.fromEntries(Object.entries(points).map(([name, it]) => [pathOf(name), String(it)]));
}

export type FakeOptions = ClassOptions & Partial<Pick<RunRequest, 'key' | 'now' | 'fullFeedback' | 'graders'>>;

const AFTER_EVERY_DEADLINE = new Date('2100-01-01');

export async function graded(root: string, options: FakeOptions, lab = '00') {
  const opened = await openClass(loadManifest(resolveLab(lab)), options, { root, cwd: root });
  const done = await runClass({
    ...opened,
    ...claimFolder(opened.out, 'out', opened.assignment, options.key ?? 'the-key-of-a-test-class', () => ''),
    now: options.now ?? AFTER_EVERY_DEADLINE,
    fullFeedback: options.fullFeedback,
    allowLower: options.allowLower,
    graders: options.graders ?? graders,
    signal: new AbortController().signal,
    onProgress: () => {},
    onUnwritten: (error) => {
      throw error;
    },
  });
  const read = (path: string) => readFileSync(join(opened.out, path), 'utf8').replace(/^\ufeff/, '');
  return {
    read,
    results: done?.results ?? [],
    accounts: done?.accounts ?? [],
    /** The rows of a CSV file without its header, with | between the cells. */
    rows: (path: string): string[] => parse(read(path), { from: 2 }).map((cells) => cells.join('|')),
    /** "Ada: 90, 1 day late, deadline" */
    lines: (done?.results ?? []).map(({ name, grade, concerns }) => {
      const kinds = concerns.flatMap(({ kind }) => (kind === 'rejected' ? [] : kind)); // the lab's other files
      return `${name}: ${[gradeCell(grade), grade.late || [], kinds].flat().join(', ')}`;
    }),
  };
}

/** "Ada: 100 80 = 85 + 5" */
export function termIn(root: string, ...folders: string[]) {
  const term = termOf(
    folders.map((it) => join(root, it)),
    loadCourseFile(root),
    root,
  );
  const lines = term.rows.map((it) => `${it.name}: ${it.grades.map(gradeCell).join(' ')} = ${it.total} + ${it.bonus}`);
  const save = (allowLower = false, name = 'results/gradebook.csv') =>
    writeGradebook(join(root, name), name, term, allowLower);
  return { ...term, lines, save };
}

export interface Participant {
  readonly id: number;
  readonly name: string;
  readonly status?: string;
  /** The day in December 2026. Default: the 23rd. 0: never. */
  readonly day?: number;
  readonly group?: string;
  readonly grade?: string;
  readonly comment?: string;
}

/** As Moodle 4.5 writes it. The email address has the last two digits of the id, so 7 and 107 are one student. */
export function worksheet(participants: readonly Participant[], maximum = '100.00'): string {
  const hasGroups = participants.some(({ group }) => group);
  const rows = participants.map((it) => {
    const { id, name, day = 23, status = day ? 'Submitted for grading' : 'No submission' } = it;
    const weekday = ['Mon', 'Tues', 'Wednes', 'Thurs', 'Fri', 'Satur', 'Sun'][day % 7];
    const timeOf = (isSet: unknown) => (isSet ? `"${weekday}day, ${day} December 2026, 4:06 PM"` : '-');
    const grading = `${it.grade ?? ''},${maximum},Yes,${timeOf(day)},${timeOf(it.grade && day)},"${it.comment ?? ''}"`;
    const who = `"Participant ${id}","${name}",s${id % 100}@example.invalid`;
    return `${who},"${status} -  - ",${hasGroups ? `"${it.group}",` : ''}${grading}\n`;
  });
  return (
    `\ufeffIdentifier,"Full name","Email address",Status,${hasGroups ? 'Group,' : ''}Grade,"Maximum grade",` +
    `"Grade can be changed","Last modified (submission)","Last modified (grade)","Feedback comments"\n${rows.join('')}`
  );
}

export const adjustments = (...lines: string[]): string => `lab,student,kind,value,reason\n${lines.join('\n')}\n`;

/** Writes an exam file for each student on the roster, a seating order, and the key. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { UsageError } from '../../../grading/course/errors.ts';
import { contentAt } from '../../../student/hand-in/files.ts';
import { examPage } from '../../../web/exam/page.ts';
import type { ExamChallenge } from '../../../web/exam/page-data.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { csvOf } from '../csv.ts';
import type { ExamRecord, StudentExam } from '../records/records.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import { replaceFiles } from '../results/own-files.ts';
import type { Member } from '../roster/roster.ts';
import { deal, examOf, FLAWS_PER_VERSION, hyphenated, versionAt, versionName, versionsOf } from './deal.ts';
import { nameAndId } from './hand-ins.ts';
import { examName, loadMaterial, type Material, type OpenExam, rosterAt } from './open-exam.ts';
import { keyPage } from './pages.ts';

export interface SetExam {
  readonly record: ExamRecord;
  /** The exams whose files this run wrote. */
  readonly written: readonly StudentExam[];
  /** Those of students who are no longer on the roster. They stay valid. */
  readonly unlisted: readonly StudentExam[];
  /** Whether the lab or the kit has changed since the exam was first set. */
  readonly hasChanged: boolean;
}

export const examFilePath = ({ file }: StudentExam): string => `students/${file}.html`;

/** Never replaces a student's file, which may have been handed out. Throws a UsageError or an `Unwritten`. */
export async function setExam(opened: OpenExam, key: string): Promise<SetExam> {
  const { folder, name, title } = opened;
  const roster = opened.roster ? relative(folder, resolve(opened.cwd, opened.roster)) : opened.record?.roster;
  const students = studentsOn(roster ? resolve(folder, roster) : opened.course?.roster, opened);
  const material = await loadMaterial(opened.lab);
  const before = opened.record ?? newRecord(opened, material, key);
  const record = deal({ ...before, roster }, students, key, earlierRoundsOf(opened));
  const versions = record.versions.map((flaws) => flaws.map(({ variant }) => flawOf(variant, material, opened)));

  for (const exam of record.exams.slice(before.exams.length)) assertHasNoOtherFile(exam, folder);

  const challenges = versions.map((flaws) => flaws.map(challengeOf));
  const written = record.exams.filter((exam) => !existsSync(join(folder, examFilePath(exam))));
  const files = new Map([
    ['seating.csv', seatingCsv(record)],
    ['key.html', await keyPage(title, versions)],
  ]);
  for (const exam of written) {
    const page = await examPage(title, nameAndId(exam), {
      heading: { exam: name, student: exam.id, code: exam.code },
      fileName: `${hyphenated(`${name} ${exam.file}`)}.json`, // underscores could make it look like Canvas's
      numbers: exam.numbers,
      workerCode: material.workerCode,
      challenges: challenges[versionAt(exam.seat, record)] ?? [],
    });
    files.set(examFilePath(exam), page);
  }
  writeRecords(folder, { exam: record }); // first, so that no file exists that could not be marked
  replaceFiles(folder, files, { keeps: (path) => path === 'key.html' });

  const listed = new Set(students.map((it) => examOf(it, record.exams)));
  const unlisted = record.exams.filter((it) => !listed.has(it));
  return { record, written, unlisted, hasChanged: material.hash !== record.material };
}

/** A file that has outlived its record would be handed out, but its hand-in would not count. */
function assertHasNoOtherFile(exam: StudentExam, folder: string): void {
  const page = contentAt(folder, examFilePath(exam));
  if (page === undefined || page.includes(exam.code)) return;
  throw new UsageError(
    `Nothing was changed, because ${examFilePath(exam)} is not in the exam's records. Restore them from your backup. ` +
      "If you have handed out nothing yet, delete the exam's folder instead.",
  );
}

function studentsOn(path: string | undefined, opened: OpenExam): readonly Member[] {
  if (path === undefined)
    throw new UsageError(
      `An exam needs a roster. Set "roster" in ${COURSE_FILE}, or add --roster with Moodle's grading worksheet, ` +
        "Canvas's gradebook, or a CSV with the columns id and name.",
    );
  const { members, hasTermIds, shown } = rosterAt(path, opened);
  if (!hasTermIds)
    throw new UsageError(
      `${shown} has only Moodle's participant numbers, which differ in every assignment, so the marks could not ` +
        'reach the gradebook. Use a grading worksheet that shows email addresses or ID numbers.',
    );
  return members;
}

function newRecord({ name, parts }: OpenExam, material: Material, key: string): ExamRecord {
  const all = [...material.flaws.values()];
  const assigned = all.filter(({ part }) => parts.includes(part));
  const flaws = assigned.map(({ variant, flaw, guarantee, cause, nodes, graph }) => ({
    variant,
    flaw,
    guarantee,
    cause,
    nodes,
    fewestMoves: graph.fewestMoves,
  }));
  const versions = versionsOf(flaws, key, name);
  if (versions.length < 2) {
    const partsWithFlaws = [...new Set(all.map(({ part }) => part))].sort();
    const counts = partsWithFlaws.map((id) => `${all.filter(({ part }) => part === id).length} in part ${id}`);
    throw new UsageError(
      `An exam needs at least ${2 * FLAWS_PER_VERSION} flaws, so that neighbours get different ones, but the ` +
        `assigned parts have ${flaws.length}. The lab has ${counts.join(', ') || 'none'}, and bonus parts do not ` +
        `count. Check --part and "labs" in ${COURSE_FILE}, or hold a written quiz instead.`,
    );
  }
  return { name, material: material.hash, versions, exams: [], batches: [], marked: [] };
}

function earlierRoundsOf({ subject, folder, round = 1 }: OpenExam): ExamRecord[] {
  const names = Array.from({ length: round - 1 }, (_, nth) => examName(subject, nth + 1));
  return names.flatMap((name) => readRecords(join(dirname(folder), hyphenated(name)))?.exam ?? []);
}

function flawOf(variant: string, { flaws }: Material, { name, parts, round = 1 }: OpenExam): ProvenFlaw {
  const flaw = flaws.get(variant);
  if (flaw !== undefined && parts.includes(flaw.part)) return flaw;
  const problem = flaw ? `whose part ${flaw.part} is no longer required` : 'which the lab no longer has';
  throw new UsageError(
    `Nothing was changed, because ${name} was set with the flaw "${variant}", ${problem}. ` +
      `Put it back, or set a new exam with --round ${round + 1}.`,
  );
}

/** Names each field, so that a secret one cannot slip in. */
const challengeOf = ({ world, nodes, flaw, situation, guarantee, graph }: ProvenFlaw): ExamChallenge => ({
  world,
  nodes,
  flaw,
  situation,
  guarantee,
  graph: gzipSync(JSON.stringify(graph)).toString('base64'),
});

function seatingCsv(record: ExamRecord): string {
  const rows = record.exams
    .toSorted((a, b) => a.seat - b.seat)
    .map((it) => [it.seat, it.name, it.id, versionName(versionAt(it.seat, record)), examFilePath(it)]);
  return csvOf([['seat', 'name', 'id', 'version', 'file'], ...rows], true);
}

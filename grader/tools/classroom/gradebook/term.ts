/**
 * Joins the labs into one table for the term. It works the grades out again from what `class` saved, so it always
 * follows the current course file and adjustments.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '#grading';
import { shortLab } from '#views';
import { COURSE_FILE, type CourseFile } from '../../course-file/index.ts';
import { csvOf } from '../csv.ts';
import { readCache, writeCache } from '../grading/store.ts';
import { hashOf } from '../grading/version.ts';
import { adjustmentsIn, shownFrom } from '../open-class.ts';
import { rememberedIn } from '../results/folder.ts';
import { replaceFiles } from '../results/own-files.ts';
import { idsOf, type Student } from '../roster/roster.ts';
import { adjustmentsFor, readAdjustments } from './adjustments.ts';
import { type Grade, gradeOf, rounded, type Work } from './grade.ts';
import { termsOf } from './lateness.ts';

interface Saved {
  readonly lab: string;
  readonly parts: readonly string[] | undefined;
  /** See `Roster`. */
  readonly hasTermIds: boolean;
  /** `told`: the hash of the grade in the student's feedback and in the exports. */
  readonly students: readonly { readonly work: Work; readonly told: string }[];
}

const toldOf = ({ status, points, bonus, notes }: Grade): string => hashOf([status, points, bonus, notes]);

/** `out`: the lab's folder of results. Throws an `Unwritten`. */
export function saveWork(
  out: string,
  lab: Omit<Saved, 'students'>,
  all: readonly { work: Work; grade: Grade }[],
): void {
  const students = all.map(({ work, grade }) => ({ work, told: toldOf(grade) }));
  writeCache(out, 'work', { ...lab, students } satisfies Saved);
}

export interface TermRow extends Student {
  /** One for each lab. Undefined: the student was not in that lab's class. */
  readonly grades: readonly (Grade | undefined)[];
  /** Weighted means over the labs that count for this student. Undefined until each of those has a grade. */
  readonly total: number | undefined;
  readonly bonus: number | undefined;
}

export interface Term {
  /** The labs that have results. `percent`: a lab's share of the total. */
  readonly labs: readonly { readonly id: string; readonly percent: number }[];
  /** Sorted by name. */
  readonly rows: readonly TermRow[];
  /** The labs in the course file that have a weight but no results. */
  readonly ungraded: readonly string[];
  /** The labs whose feedback and exports no longer have these grades. */
  readonly stale: readonly string[];
}

/** `folders`: absolute; folders of results, or folders up to two levels above them. Throws a UsageError. */
export function termOf(folders: readonly string[], course: CourseFile | undefined, cwd: string): Term {
  const found = [...new Set(folders.flatMap((it) => resultsIn(it, 2)))].flatMap((out) => {
    const saved = readCache<Saved>(out, 'work');
    const assignment = course?.labs.find(({ lab }) => lab.id === saved?.lab);
    if (saved === undefined)
      throw new UsageError(`The grading in ${shownFrom(cwd, out)} did not finish. Run \`class\` again to complete it.`);
    return course && !assignment ? [] : [{ ...saved, out, assignment, weight: assignment?.weight ?? 1 }];
  });
  if (found.length === 0)
    throw new UsageError(
      `There are no results in ${folders.map((it) => shownFrom(cwd, it)).join(', ')}. Grade a lab first: ` +
        'npx lockstep class 01 SUBMISSIONS',
    );
  const labs = found.sort((a, b) => (a.lab < b.lab ? -1 : 1));
  const people = peopleIn(labs.map(({ students }) => students.filter(({ work }) => work.isEnrolled)));
  const stale = new Set<string>();
  const columns = labs.map(({ lab, out, parts, assignment, hasTermIds, students }, place) => {
    const name = `Lab ${shortLab(lab)}`;
    const shown = shownFrom(cwd, out);
    const next = labs[place + 1];
    if (next?.lab === lab)
      throw new UsageError(
        `${name} has results in both ${shown} and ${shownFrom(cwd, next.out)}. Move one away, or name the folders to use.`,
      );
    if (String(parts) !== String(assignment?.parts))
      throw new UsageError(`${name} was graded on different parts from those in ${COURSE_FILE}. Run \`class\` again.`);
    if (!hasTermIds && labs.length > 1)
      throw new UsageError(
        `${name} has only Moodle's participant numbers, which differ in every assignment. Run \`class\` again with ` +
          '--roster and a grading worksheet that shows email addresses or ID numbers.',
      );
    const remembered = rememberedIn(out);
    const file = remembered.adjustments ? resolve(out, remembered.adjustments) : adjustmentsIn(out, course);
    const all = remembered.adjustments || existsSync(file) ? readAdjustments(file, shownFrom(cwd, file)) : [];
    // An adjustment may be for someone who joined after this lab was graded.
    const works = people.map(({ latest, inLabs }) => inLabs[place]?.work ?? unlisted(latest));
    const strangers = students.flatMap(({ work }) => (works.some(({ id }) => id === work.id) ? [] : work));
    const adjustments = adjustmentsFor(lab, [...works, ...strangers], all);
    const terms = termsOf(lab, course, assignment?.due === undefined ? remembered.due : undefined);
    return works.map((work, nth) => {
      const own = adjustments.get(work.id) ?? [];
      const told = people[nth]?.inLabs[place]?.told;
      const grade = gradeOf(work, terms, own);
      if (told === undefined) return grade.status === 'missing' ? undefined : grade;
      if (toldOf(grade) !== told) stale.add(lab);
      return grade;
    });
  });
  const weights = labs.map(({ weight }) => weight);
  const rows = people.map(({ latest: { name, id } }, nth) => {
    const grades = columns.map((column) => column[nth]);
    return { name, id, grades, ...totalOf(grades, weights) };
  });
  const keyOf = ({ name, id }: Student) => `${name.toLowerCase()}\0${id}`;
  const sum = weights.reduce((a, b) => a + b) || 1;
  return {
    labs: labs.map(({ lab, weight }) => ({ id: lab, percent: rounded((100 * weight) / sum) })),
    rows: rows.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)),
    ungraded: (course?.labs ?? []).flatMap(({ lab, weight }) =>
      weight === 0 || labs.some((it) => it.lab === lab.id) ? [] : lab.id,
    ),
    stale: [...stale],
  };
}

const unlisted = ({ name, id, aliases }: Work): Work => ({ name, id, aliases, isEnrolled: true, score: 'missing' });

/** Each student's entries in the labs. An email address can change, so aliases count too, but only after all ids. */
function peopleIn(labs: readonly Saved['students'][]) {
  const people: { latest: Work; inLabs: (Saved['students'][number] | undefined)[] }[] = [];
  for (const [place, students] of labs.entries()) {
    const waiting = new Set(students);
    for (const keysOf of [({ id }: Work) => [id.toLowerCase()], idsOf])
      for (const student of waiting) {
        const keys = keysOf(student.work);
        const person = people.find(
          ({ inLabs }) => !inLabs[place] && inLabs.some((it) => it && keysOf(it.work).some((id) => keys.includes(id))),
        );
        if (person === undefined) continue;
        person.latest = student.work;
        person.inLabs[place] = student;
        waiting.delete(student);
      }
    for (const it of waiting)
      people.push({ latest: it.work, inLabs: labs.map((_, n) => (n === place ? it : undefined)) });
  }
  return people;
}

function resultsIn(folder: string, depth: number): string[] {
  if (readCache(folder, 'history') !== undefined) return [folder];
  try {
    const inner = depth === 0 ? [] : readdirSync(folder).filter((name) => !/^(\.|node_modules$)/.test(name));
    return inner.sort().flatMap((name) => resultsIn(join(folder, name), depth - 1));
  } catch {
    return []; // not a folder
  }
}

function totalOf(grades: TermRow['grades'], weights: readonly number[]): Pick<TermRow, 'total' | 'bonus'> {
  const counted = weights.flatMap((weight, place) =>
    weight === 0 || grades[place]?.status === 'excused' ? [] : { weight, grade: grades[place] },
  );
  const isKnown = counted.length > 0 && counted.every(({ grade }) => grade && grade.status !== 'pending');
  const sumOf = (value: (grade?: Grade) => number) => counted.reduce((sum, it) => sum + it.weight * value(it.grade), 0);
  const meanOf = (field: 'points' | 'bonus') =>
    isKnown ? rounded(sumOf((grade) => grade?.[field] ?? 0) / sumOf(() => 1)) : undefined;
  return { total: meanOf('points'), bonus: meanOf('bonus') };
}

/** The points, or a word that says why there are none. */
export const cellOf = (grade: Grade | undefined): string | number => grade?.points ?? grade?.status ?? 'unlisted';

/** If the teacher has edited the last table, that moves to edited/. Throws an `Unwritten`. */
export const writeGradebook = (path: string, term: Term): void =>
  replaceFiles(dirname(path), basename(path), new Map([[basename(path), termCsv(term)]]));

function termCsv({ labs, rows }: Term): string {
  const notesOf = ({ grades }: TermRow) =>
    labs.flatMap(({ id }, place) =>
      grades[place]?.notes.length ? `Lab ${shortLab(id)}: ${grades[place].notes.join(' ')}` : [],
    );
  return csvOf(
    [
      ['name', 'id', ...labs.map(({ id, percent }) => `lab ${shortLab(id)} (${percent} %)`), 'total', 'bonus', 'notes'],
      ...rows.map((it) => [it.name, it.id, ...it.grades.map(cellOf), it.total, it.bonus, notesOf(it).join(' ')]),
    ],
    true,
  );
}

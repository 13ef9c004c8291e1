/** What may be handed out: what the course file releases, except solutions that someone is still working on. */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Selection } from '#grading';
import { type CourseFile, lastDayFor, parseTime, releasedOn, solvedBy } from '../../course-file/index.ts';
import { readCache, writeCache } from '../grading/store.ts';
import type { OpenClass } from '../open-class.ts';
import { ADJUSTMENTS, type When } from './adjustments.ts';
import { clockOf, termsOf } from './lateness.ts';
import { readAdjustments } from './read-adjustments.ts';

export interface Released extends Pick<Selection, 'labs' | 'solutions'> {
  /** Lab id → the last day on which an extension lets someone hand in work that its solution gives away. */
  readonly withheld: ReadonlyMap<string, string>;
}

interface Extension {
  readonly assignment: string;
  readonly when: When;
}

/** Every extension that `class` has seen, wherever it wrote its results. */
interface Seen {
  /** By the path of the file of adjustments, relative to the course's results. They stay if the file is removed. */
  readonly files: Record<string, readonly Extension[]>;
  /** The latest that a roster has shown, by assignment and student. */
  readonly rosters: Record<string, Extension>;
}

const seenIn = ({ results }: CourseFile): Seen => readCache(results, 'extensions') ?? { files: {}, rosters: {} };

const extensionsIn = (file: string, course: CourseFile): Extension[] =>
  readAdjustments(file, file, course).flatMap((it) =>
    it.kind === 'extension' ? { assignment: it.assignment, when: it.when } : [],
  );

/** Records the extensions of this class for `releasedBy`. Throws an `Unwritten`. */
export function noteExtensions({ course, assignment: { name }, adjustmentsFile, submissions }: OpenClass): void {
  if (course === undefined) return;
  const seen = seenIn(course);
  seen.files[relative(course.results, adjustmentsFile)] = extensionsIn(adjustmentsFile, course);
  for (const { id, extension } of submissions)
    if (extension !== undefined) seen.rosters[`${name} ${id}`] = { assignment: name, when: extension };
  writeCache(course.results, 'extensions', seen);
}

/** `day`: "2027-03-01". Throws a UsageError if the adjustments have a mistake. */
export function releasedBy(day: string, course: CourseFile): Released {
  const { labs, solutions } = releasedOn(day, course);
  const withheld = new Map<string, string>();
  if (solutions.length === 0) return { labs, solutions, withheld };
  const { files, rosters } = seenIn(course);
  const extensions = Object.values(rosters);
  for (const [path, noted] of Object.entries({ [ADJUSTMENTS]: [], ...files })) {
    const file = resolve(course.results, path);
    extensions.push(...(existsSync(file) ? extensionsIn(file, course) : noted));
  }
  for (const lab of solutions) {
    const solved = solvedBy(lab, course);
    // The course file need not have the deadline, but that cannot be after the solution's day.
    const latest = parseTime(solved[0]?.solution ?? day);
    for (const { assignment: name, when } of extensions) {
      const assignment = solved.find((it) => it.name === name);
      if (assignment === undefined) continue;
      const lastDay = lastDayFor(clockOf(when, termsOf(assignment, course, latest)), course.late);
      if (lastDay >= (withheld.get(lab) ?? day)) withheld.set(lab, lastDay);
    }
  }
  return { labs, solutions: solutions.filter((lab) => !withheld.has(lab)), withheld };
}

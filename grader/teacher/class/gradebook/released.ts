/** What may be handed out: what the course file releases, except solutions that someone is still working on. */
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Selection } from '../../../grading/loader/student-copy.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import { solvedBy } from '../../course/assignments.ts';
import { type CourseFile, releasedOn } from '../../course/course-file.ts';
import { lastDayFor } from '../../course/late-policy.ts';
import { parseTime } from '../../course/time.ts';
import type { OpenUploads } from '../open-uploads.ts';
import type { Extension, SeenExtensions } from '../records/records.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import { worksheetsIn } from '../roster/read-roster.ts';
import { ADJUSTMENTS, noAdjustments } from './adjustments.ts';
import { clockOf, termsOf } from './lateness.ts';
import { readAdjustments } from './read-adjustments.ts';

export interface Released extends Pick<Selection, 'labs' | 'solutions'> {
  /** Lab id → the last day on which an extension lets someone hand in work that its solution gives away. */
  readonly withheld: ReadonlyMap<string, string>;
}

const seenIn = ({ results }: CourseFile): SeenExtensions =>
  readRecords(results)?.extensions ?? { files: {}, rosters: {}, worksheets: {} };

const extensionsIn = (file: string, course: CourseFile): Extension[] =>
  readAdjustments(file, file, course).flatMap((it) =>
    it.kind === 'extension' ? { assignment: it.assignment, when: it.when } : [],
  );

/** Throws a UsageError if the adjustments had extensions and are gone. `class` would start an empty file. */
export function refuseLostExtensions({ course, adjustmentsFile }: OpenUploads, cwd: string): void {
  if (course === undefined || existsSync(adjustmentsFile)) return;
  if (!seenIn(course).files[relative(course.results, adjustmentsFile)]?.length) return;
  throw new UsageError(
    `${shownFrom(cwd, adjustmentsFile)} is gone, and without its extensions \`handout\` could release a solution too ` +
      `early. Put it back, or start a new file there with this line:\n  ${noAdjustments.trim()}`,
  );
}

/** Records the extensions of this class for `releasedBy`. Throws an `Unwritten`. */
export function noteExtensions(opened: OpenUploads): void {
  const { course, adjustmentsFile, submissions, roster, remembered, out } = opened;
  const { name } = opened.assignment;
  if (course === undefined) return;
  const seen = structuredClone(seenIn(course));
  seen.files[relative(course.results, adjustmentsFile)] = extensionsIn(adjustmentsFile, course);
  for (const { id, extension } of submissions)
    if (extension !== undefined) seen.rosters[`${name} ${id}`] = { assignment: name, when: extension };
  if (roster?.sheet?.platform === 'moodle' && remembered.roster !== undefined) {
    const path = relative(course.results, resolve(out, remembered.roster));
    seen.worksheets[name] = { path, participant: roster.members[0]?.platformId };
  }
  writeRecords(course.results, { extensions: seen });
}

/** Those of every file of adjustments and every roster that `class` has read. Throws a UsageError. */
export function allExtensions(course: CourseFile): Extension[] {
  const { files, rosters, worksheets } = seenIn(course);
  const extensions = Object.values(rosters);
  for (const [path, noted] of Object.entries({ [ADJUSTMENTS]: [], ...files })) {
    const file = resolve(course.results, path);
    extensions.push(...(existsSync(file) ? extensionsIn(file, course) : noted));
  }
  // A newer worksheet may have been downloaded since `class` ran.
  for (const [assignment, { path, participant }] of Object.entries(worksheets)) {
    const folder = dirname(resolve(course.results, path));
    for (const [, { members }] of existsSync(folder) ? worksheetsIn(folder, String) : [])
      if (members.some(({ platformId }) => platformId === participant))
        extensions.push(...members.flatMap(({ extension }) => (extension ? { assignment, when: extension } : [])));
  }
  return extensions;
}

/** `day`: "2027-03-01". Throws a UsageError if the adjustments have a mistake, or the records are damaged. */
export function releasedBy(day: string, course: CourseFile): Released {
  const { labs, solutions } = releasedOn(day, course);
  const withheld = new Map<string, string>();
  if (solutions.length === 0) return { labs, solutions, withheld };
  const extensions = allExtensions(course);
  for (const lab of solutions) {
    const solved = solvedBy(lab, course);
    // The course file need not have the deadline, but that cannot be after the solution's day.
    const latest = parseTime(solved[0]?.solution ?? day);
    for (const { assignment: name, when } of extensions) {
      // The lab may have been split or joined since the extension was noted.
      const assignment =
        solved.find((it) => it.name === name) ?? solved.findLast((it) => it.name.startsWith(name.slice(0, 2)));
      if (assignment === undefined) continue;
      const lastDay = lastDayFor(clockOf(when, termsOf(assignment, course, latest)), course.late);
      if (lastDay >= (withheld.get(lab) ?? day)) withheld.set(lab, lastDay);
    }
  }
  return { labs, solutions: solutions.filter((lab) => !withheld.has(lab)), withheld };
}

/**
 * What a version does, as JSON that does not depend on our internal names. `save.ts` stores these results, and the
 * tests compare a later version's with them, so keep their keys.
 */
import { readFileSync, symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { lockstepIn } from '#dev/course-folder';
import { basesOf, rulesOf } from '../../grading/course/rules-of.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { officialKeyOf, officialSeed } from '../../grading/judge/lab/official.ts';
import { MINOR_POINTS_MAX } from '../../grading/judge/lab/own-nodes.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import { renderJson } from '../../views/reports/json.ts';

export const FIRST_LAB = '00-warm-up';

/** One archive for each version. */
export const savedFolder = join(import.meta.dirname, 'saved');

export async function pointsOfLab(lab: string) {
  const manifest = loadManifest(lab);
  const suite = await loadSuite(lab);
  const rules = [...suite.public, ...suite.hidden].flatMap(rulesOf);
  const classOf = (id: string) => rules.find((rule) => rule.id === id)?.class;
  const parts = manifest.parts.map((part) => {
    const worth = Object.entries(part.points).map(([id, points]) => [id, `${points} for ${classOf(id)}`]);
    const scoring = {
      isBonus: part.bonus ?? false,
      buildsOn: basesOf(part.id, manifest),
      duties: (part.duties ?? []).map(({ rule }) => rule),
      rules: Object.fromEntries(worth),
    };
    return [part.id, scoring];
  });
  return {
    safetyCap: manifest.safetyCap ?? 'default',
    capsOnlyWithHarm: [...new Set(rules.filter((rule) => rule.capsOnlyWithHarm).map(({ id }) => id))].sort(),
    minorPointsMax: MINOR_POINTS_MAX,
    parts: Object.fromEntries(parts),
  };
}

export function someSecretSeeds(): number[] {
  const keys = [officialKeyOf('A course key from an earlier term'), officialKeyOf('Another course key', 'Zoë')];
  return keys.flatMap((key) => [0, 1].map((nth) => officialSeed(key, FIRST_LAB, 'lossy-storm', nth)));
}

/** As `grade --format json` prints it. */
export async function quickReportOf(lab: string, path: string, asked: Asked = {}): Promise<GradeReport> {
  const program = { ...readProgram(lab, { kind: 'folder', path }), label: 'handed in' };
  const outcome = await gradeLocally({ lab, program, quick: true, ...asked });
  if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
  return JSON.parse(renderJson(outcome.report));
}

/** `root` is a course whose labs are installed. */
export function meaningOfCourse(root: string): unknown {
  const course = loadCourseFile(root);
  if (course === undefined) throw new Error(`${root} has no course file.`);
  const fromRoot = (path: string) => relative(root, path).replaceAll('\\', '/');
  return {
    results: fromRoot(course.results),
    roster: course.roster && fromRoot(course.roster),
    earlier: course.earlier.map(fromRoot),
    timeZone: course.timeZone,
    late: course.late,
    acceptsDrafts: course.acceptsDrafts,
    labs: course.assignments.map(({ name, lab, parts, weight, release, due, solution }) => {
      const points = Object.fromEntries(lab.parts.map((part) => [part.id, part.points]));
      return { name, parts, weight, release, due, solution, points };
    }),
    marks: course.marks.map(({ name, weight, outOf, file }) => ({ name, weight, outOf, file: fromRoot(file) })),
    contents: course.contents,
    chapters: Object.fromEntries(course.chapters),
  };
}

export function meaningOfPlan(file: string): unknown {
  const root = makeTempFolder();
  for (const name of ['labs', 'lectures']) symlinkSync(join(kitRoot, name), join(root, name), 'junction');
  writeFile(join(root, 'course.yaml'), readFileSync(file));
  return meaningOfCourse(root);
}

/** Together, they write every kind of record. */
export const termCommands = [
  'class 00 uploads --roster worksheet.csv',
  'gradebook',
  'quiz 00 uploads',
  'quiz 04 --exam',
  'quiz 04 --exam hand-ins',
] as const;

export async function runOrThrow(course: string, command: string): Promise<void> {
  const printed = await lockstepIn(course, command);
  if (!printed.startsWith('exit 0\n')) throw new Error(`lockstep ${command}: ${printed}`);
}

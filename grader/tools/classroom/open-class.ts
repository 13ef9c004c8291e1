/** Reads and checks everything that `class` needs before it grades: uploads, roster, adjustments and course file. */
import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import type { Manifest } from '#grading';
import { UsageError, withParts } from '#grading';
import { shortLab } from '#views';
import { COURSE_FILE, type CourseFile, loadCourseFile, type Time } from '../course-file/index.ts';
import { ADJUSTMENTS, type Adjustment, adjustmentsFor, readAdjustments } from './gradebook/adjustments.ts';
import { latenessOf, type Terms, termsOf } from './gradebook/lateness.ts';
import { hashOf } from './grading/version.ts';
import { type Remembered, rememberedIn } from './results/folder.ts';
import { readRoster, worksheetsIn } from './roster/read-roster.ts';
import type { Roster } from './roster/roster.ts';
import { type Comparison, type ComparisonOptions, openComparison } from './similarity/compare-class.ts';
import { type Collected, collect } from './submissions/collect.ts';
import type { Platform, Uploader } from './submissions/layouts.ts';
import { ownersOn } from './submissions/owners.ts';
import { ARCHIVE } from './submissions/tree.ts';

/** Paths are as the user typed them. */
export interface ClassOptions extends ComparisonOptions {
  readonly submissions: string;
  readonly out?: string | undefined;
  readonly roster?: string | undefined;
  readonly adjustments?: string | undefined;
  readonly due?: Time | undefined;
}

/** The course's root folder, and the folder that relative paths are resolved against. */
export interface Where {
  readonly root: string;
  readonly cwd: string;
}

export interface OpenClass extends Collected {
  readonly lab: Manifest;
  /** The lab with only the parts that count. */
  readonly counted: Manifest;
  /** Their ids; undefined if all parts count. */
  readonly parts: readonly string[] | undefined;
  readonly course: CourseFile | undefined;
  /** The folder of results, and the file of adjustments, which may not exist yet. */
  readonly out: string;
  readonly adjustmentsFile: string;
  /** By student id. */
  readonly adjustments: ReadonlyMap<string, readonly Adjustment[]>;
  readonly terms: Terms;
  readonly remembered: Remembered;
  readonly comparison: Comparison;
}

/** A path for a message: relative, unless that is longer. */
export const shownFrom = (cwd: string, path: string): string =>
  [relative(cwd, path) || '.', path].sort((a, b) => a.length - b.length)[0] ?? path;

/** Writes nothing. Throws a UsageError. */
export async function openClass(lab: Manifest, options: ClassOptions, { root, cwd }: Where): Promise<OpenClass> {
  const shown = (path: string) => shownFrom(cwd, path);
  const course = loadCourseFile(root);
  const assignment = course?.labs.find((it) => it.lab.id === lab.id);
  if (course !== undefined && assignment === undefined)
    throw new UsageError(`Lab ${shortLab(lab.id)} is not in ${COURSE_FILE}. Add it to "labs"; its weight may be 0.`);
  const parts = assignment?.parts;
  const counted = withParts(lab, parts);

  const source = resolve(cwd, options.submissions);
  const results = course?.results ?? join(dirname(source), `${basename(source).replace(ARCHIVE, '')}-results`);
  const out = resolve(cwd, options.out ?? join(results, shortLab(lab.id)));
  if (!relative(source, out).startsWith('..') && !isAbsolute(relative(source, out)))
    throw new UsageError(
      `${shown(out)} is inside the submissions folder and would be treated as a submission. ` +
        'Use --out to choose another folder.',
    );
  const before = rememberedIn(out);
  const chosen = (name: 'roster' | 'adjustments') => {
    const typed = options[name];
    const earlier = before[name] && resolve(out, before[name]);
    return { typed: typed && resolve(cwd, typed), earlier };
  };

  let rosterFile: string | undefined;
  let seen: string[] = [];
  const rosterFor = (platform: Platform, uploaders: readonly Uploader[]): Roster | undefined => {
    const { typed, earlier } = chosen('roster');
    const beside = platform === 'moodle' ? worksheetsIn(dirname(source), shown) : [];
    const fitting = beside.flatMap(([path, it]) => (fits(it, uploaders) ? { path, hash: hashOf(it.members) } : []));
    seen = fitting.map(({ hash }) => hash);
    const kept = earlier && existsSync(earlier) ? [earlier] : [];
    const fresh = fitting.filter(({ hash }) => kept.length === 0 || !before.seen?.includes(hash));
    const found = [...new Set([...fresh.map(({ path }) => path), ...kept])];
    if (typed === undefined && found.length > 1)
      throw new UsageError(
        `There are several rosters for this export: ${found.map(shown).join(', ')}. Pass the newest with --roster.`,
      );
    rosterFile = typed ?? found[0] ?? assertExists(earlier, 'roster', cwd);
    const path = rosterFile ?? course?.roster;
    return path === undefined ? undefined : readRoster(path, shown(path), lab);
  };
  const collected = await collect(source, options.submissions, { lab, rosterFor });

  const { typed, earlier } = chosen('adjustments');
  const adjustmentsFile = typed ?? assertExists(earlier, 'adjustments', cwd) ?? adjustmentsIn(out, course);
  const all = typed || existsSync(adjustmentsFile) ? readAdjustments(adjustmentsFile, shown(adjustmentsFile)) : [];
  const adjustments = adjustmentsFor(lab.id, collected.submissions, all);

  if (options.due !== undefined && assignment?.due !== undefined)
    throw new UsageError(`${COURSE_FILE} has this lab's deadline. Change it there, and remove --due.`);
  const due = assignment?.due === undefined ? (options.due ?? before.due) : undefined;
  if (options.due !== undefined && !collected.submissions.some(({ submitted }) => submitted))
    throw new UsageError(
      "--due needs the times of submission, which come with Moodle's grading worksheet, a Gradescope export, or a " +
        'roster with a column "submitted". Add --roster, or remove --due.',
    );
  const terms = termsOf(lab.id, course, due);
  for (const it of collected.submissions) latenessOf(it, terms, adjustments.get(it.id) ?? []); // fail before grading
  const remembered = {
    roster: rosterFile && relative(out, rosterFile),
    seen,
    adjustments: typed || earlier || all.length > 0 ? relative(out, adjustmentsFile) : undefined,
    due,
  };
  const comparison = await openComparison(lab, options, { root, cwd, course, due: terms.due });
  return {
    ...collected,
    lab,
    counted,
    parts,
    course,
    out,
    adjustmentsFile,
    adjustments,
    terms,
    remembered,
    comparison,
  };
}

/** Where the adjustments are, unless the teacher has chosen another file. `out`: a lab's folder of results. */
export const adjustmentsIn = (out: string, course: CourseFile | undefined): string =>
  join(course?.results ?? out, ADJUSTMENTS);

/** Going on without a file that an earlier run used would change grades. */
function assertExists(path: string | undefined, option: string, cwd: string): string | undefined {
  if (path === undefined || existsSync(path)) return path;
  throw new UsageError(
    `The last run read the ${option} from ${shownFrom(cwd, path)}, which is gone. Put it back, or pass --${option}.`,
  );
}

function fits(worksheet: Roster, uploaders: readonly Uploader[]): boolean {
  try {
    return Boolean(ownersOn(worksheet, 'moodle', uploaders));
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

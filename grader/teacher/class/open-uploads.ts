/** Finds the program that counts for each student, from the uploads, the roster and the adjustments. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { ARCHIVE } from '../../grading/work/entries.ts';
import { isWithin, shownFrom } from '../../student/hand-in/files.ts';
import { type Assignment, assignmentOf } from '../course/assignments.ts';
import { type CourseFile, loadCourseFile } from '../course/course-file.ts';
import type { Time } from '../course/time.ts';
import { type Adjustment, adjustmentsFor, dismissalsFor, prevailingAdjustment } from './gradebook/adjustments.ts';
import { type Terms, termsOf } from './gradebook/lateness.ts';
import { readAdjustments } from './gradebook/read-adjustments.ts';
import { adjustmentsIn, isSavedFor, savedIn } from './gradebook/saved.ts';
import { hashOf } from './grading/version.ts';
import type { Remembered } from './records/records.ts';
import { rememberedIn } from './results/folder.ts';
import { readRoster, worksheetsIn } from './roster/read-roster.ts';
import type { Roster } from './roster/roster.ts';
import type { Source } from './submissions/batch.ts';
import { type Collected, collect } from './submissions/collect.ts';
import type { Attempt, Platform } from './submissions/layouts.ts';
import { ownersOn } from './submissions/owners.ts';
import type { Claim, Claims, Submission } from './submissions/submission.ts';

/** Paths are as the user typed them. */
export interface UploadOptions {
  readonly submissions: string;
  /** Whether they are a further batch. Otherwise they replace the earlier ones, unless they are one of those. */
  readonly add?: boolean | undefined;
  /** Whether recorded grades may be lowered or removed. An earlier batch that is gone is then left out. */
  readonly allowLower?: boolean | undefined;
  readonly layout?: Platform | undefined;
  /** Chooses among the assignments of a split lab. */
  readonly part?: string | undefined;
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

export interface OpenUploads extends Collected {
  readonly assignment: Assignment;
  readonly course: CourseFile | undefined;
  /** The folder of results, and the file of adjustments, which may not exist yet. */
  readonly out: string;
  readonly adjustmentsFile: string;
  /** By student id. */
  readonly adjustments: ReadonlyMap<string, readonly Adjustment[]>;
  readonly dismissals: readonly Claim[];
  readonly terms: Terms;
  readonly remembered: Remembered;
  /** Whether the last run read batches that this one does not. */
  readonly isReplacing: boolean;
  /** The absolute paths of everything that the teacher has supplied. */
  readonly inputs: readonly string[];
}

/**
 * Writes nothing. Options that are omitted come from `recall`, and by default are those of the last run of `class`.
 * Throws a UsageError.
 */
export async function openUploads(
  lab: Manifest,
  options: UploadOptions,
  { root, cwd }: Where,
  recall: (out: string) => Remembered = rememberedIn,
): Promise<OpenUploads> {
  const shown = (path: string) => shownFrom(cwd, path);
  const { course, assignment, out } = destinationOf(lab, options, { root, cwd });
  const source = resolve(cwd, options.submissions);
  const before = recall(out);
  const sources = sourcesOf(options, before, out, cwd);
  const due = assignment.due === undefined ? (options.due ?? before.due) : undefined;
  const terms = termsOf(assignment, course, due);
  const pathsForOption = (name: 'roster' | 'adjustments') => {
    const typed = options[name];
    const earlier = before[name] && resolve(out, before[name]);
    return { typed: typed && resolve(cwd, typed), earlier };
  };

  let rosterFile: string | undefined;
  let seen: string[] = [];
  const rosterFor = (attempts: readonly Attempt[]): Roster | undefined => {
    const { typed, earlier } = pathsForOption('roster');
    const fromMoodle = attempts.filter(({ platform }) => platform === 'moodle');
    const folders = new Set(fromMoodle.map(({ batch }) => dirname(sources[batch]?.path ?? source)));
    const beside = [...folders].flatMap((folder) => worksheetsIn(folder, shown));
    const fitting = beside.flatMap(([path, it]) =>
      isWorksheetFor(it, fromMoodle) ? { path, hash: hashOf(it.members) } : [],
    );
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
    return path === undefined ? undefined : readRoster(path, shown(path), assignment, terms);
  };

  const { typed, earlier } = pathsForOption('adjustments');
  const file = typed ?? assertExists(earlier, 'adjustments', cwd) ?? adjustmentsIn(out, course);
  const all = typed || existsSync(file) ? readAdjustments(file, shown(file), course, { [assignment.name]: due }) : [];
  const claimsOf = (students: readonly Submission[]): Claims => {
    const claims = all.filter(({ kind }) => kind === 'upload');
    const enrolled = students.filter(({ isEnrolled }) => isEnrolled);
    const entries = [...adjustmentsFor(assignment.name, enrolled, claims)].flatMap(([id, own]) => {
      const claim = prevailingAdjustment(own, 'upload');
      return claim === undefined ? [] : [[id, claim] as const];
    });
    return new Map(entries);
  };
  const dismissals = dismissalsFor(assignment.name, all);
  const collected = await collect(sources, { assignment, rosterFor, claimsOf, dismissals });

  const batches = sources.map(({ path, layout }) => ({ path: relative(out, path), layout }));
  const others = [rosterFile ?? course?.roster ?? [], course?.marks.map((it) => it.file) ?? []].flat();
  return {
    ...collected,
    assignment,
    course,
    out,
    adjustmentsFile: file,
    adjustments: adjustmentsFor(assignment.name, collected.submissions, all),
    dismissals,
    terms,
    remembered: {
      batches,
      roster: rosterFile && relative(out, rosterFile),
      seen,
      adjustments: typed || earlier || all.length > 0 ? relative(out, file) : undefined,
      due,
    },
    isReplacing: before.batches?.[0]?.path !== batches[0]?.path,
    inputs: [...sources.map(({ path }) => path), file, ...others],
  };
}

export type Destination = Pick<OpenUploads, 'course' | 'assignment' | 'out'>;

/** Where the results for these uploads go. It does not read them. Throws a UsageError. */
export function destinationOf(lab: Manifest, options: UploadOptions, { root, cwd }: Where): Destination {
  const course = loadCourseFile(root);
  const assignment = assignmentOf(lab, course, options.part);
  const source = resolve(cwd, options.submissions);
  const results = course?.results ?? join(dirname(source), `${basename(source).replace(ARCHIVE, '')}-results`);
  return { course, assignment, out: resolve(cwd, options.out ?? folderFor(assignment, results)) };
}

/** What to lock in order to change a lab's results. The labs of a course share adjustments and free late days. */
export const foldersToLock = ({ course, out }: Pick<Destination, 'course' | 'out'>): string[] =>
  course === undefined ? [out] : [course.results, out];

/** A part that was graded before its lab was split keeps its folder. */
function folderFor(assignment: Assignment, results: string): string {
  const unsplit = join(results, assignment.name.slice(0, 2));
  return isSavedFor(assignment, savedIn(unsplit)) ? unsplit : join(results, assignment.name);
}

function sourcesOf(
  { submissions, add, layout, allowLower }: UploadOptions,
  before: Remembered,
  out: string,
  cwd: string,
): Source[] {
  const typed = { path: resolve(cwd, submissions), shown: submissions };
  const earlier = (before.batches ?? []).map((it) => {
    const path = resolve(out, it.path);
    return { ...it, path, shown: shownFrom(cwd, path) };
  });
  const same = earlier.find(({ path }) => isWithin(path, typed.path) && isWithin(typed.path, path));
  if (same === undefined && !add) return [{ ...typed, layout }];
  if (earlier.length === 0)
    throw new UsageError(
      `${shownFrom(cwd, out)} has no results to add these uploads to. Name the folder that has them with --out.`,
    );
  const overlapping = earlier.find(
    (it) => it !== same && (isWithin(it.path, typed.path) || isWithin(typed.path, it.path)),
  );
  if (overlapping !== undefined)
    throw new UsageError(
      `${typed.shown} overlaps ${overlapping.shown}, so uploads would be read twice. Move it to a folder of its own.`,
    );
  const gone = earlier.filter((it) => it !== same && !existsSync(it.path));
  if (gone[0] !== undefined && !allowLower)
    throw new UsageError(
      `The last run also read the uploads in ${gone[0].shown}, which is gone. Put it back, or run \`class\` with ` +
        '--allow-lower to do without them.',
    );
  const kept = earlier.filter((it) => !gone.includes(it));
  if (same === undefined) return [...kept, { ...typed, layout }];
  return kept.map((it) => (it === same ? { ...typed, layout: layout ?? it.layout } : it));
}

/** Throws a UsageError if writing these files and folders in `out` would touch what the teacher has supplied. */
export function assertSparesInputs(
  inputs: readonly string[],
  out: string,
  names: readonly string[],
  cwd: string,
): void {
  for (const input of inputs) {
    if (isWithin(input, out))
      throw new UsageError(
        `${shownFrom(cwd, out)} is inside the submissions folder and would be treated as a submission. ` +
          'Use --out to choose another folder.',
      );
    if (names.some((name) => isWithin(join(out, name), input)))
      throw new UsageError(
        `This command would overwrite ${shownFrom(cwd, input)}, which is also one of its inputs. ` +
          `Move it out of ${shownFrom(cwd, out)}.`,
      );
  }
}

/** Going on without a file that an earlier run used would change grades. */
function assertExists(path: string | undefined, option: string, cwd: string): string | undefined {
  if (path === undefined || existsSync(path)) return path;
  throw new UsageError(
    `The last run read the ${option} from ${shownFrom(cwd, path)}, which is gone. Put it back, or pass --${option}.`,
  );
}

function isWorksheetFor(worksheet: Roster, attempts: readonly Attempt[]): boolean {
  try {
    ownersOn(worksheet, attempts);
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

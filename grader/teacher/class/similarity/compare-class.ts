/** Decides what the programs of a class are compared with, and turns near-copies into concerns. */
import { relative, resolve } from 'node:path';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { resolveLab } from '../../../grading/loader/labs.ts';
import { isWithin } from '../../../student/hand-in/files.ts';
import { type CourseFile, releasedOn } from '../../course/course-file.ts';
import { formatTime } from '../../course/time.ts';
import type { OpenUploads } from '../open-uploads.ts';
import type { Result } from '../results/result.ts';
import { displayNamesAmong } from '../results/tables.ts';
import { type Similarity, similarityOf } from './compare.ts';
import { earlierLabsOf, handedOut, publicPrograms } from './course-code.ts';
import { type EarlierTerms, readEarlier } from './earlier-terms.ts';
import { releasesIn } from './released.ts';
import { nearCopies, similarityText } from './report.ts';

/** As the user typed them. */
export interface ComparisonOptions {
  readonly submissions: string;
  readonly earlier?: readonly string[] | undefined;
  /** Labs whose solutions students were given. With "none", only those named here count. */
  readonly released?: readonly string[] | undefined;
}

export interface Comparison extends EarlierTerms {
  /** The ids of the labs whose solutions are ignored. */
  readonly released: readonly string[];
}

interface Setting {
  readonly root: string;
  readonly cwd: string;
  readonly course: CourseFile | undefined;
  /** The lab's deadline, on the course's clock. */
  readonly due: number | undefined;
}

/** Throws a UsageError. */
export async function openComparison(lab: Manifest, options: ComparisonOptions, setting: Setting): Promise<Comparison> {
  const { cwd, course } = setting;
  const typed = new Map(options.earlier?.map((it) => [resolve(cwd, it), it]));
  const terms: EarlierTerms[] = [];
  for (const path of new Set([...typed.keys(), ...(course?.earlier ?? [])])) {
    const shown = typed.get(path) ?? relative(cwd, path);
    if (isWithin(path, resolve(cwd, options.submissions)))
      throw new UsageError(
        `${shown} contains this term's submissions, so everyone would match their own program. ` +
          'Keep earlier terms in a folder of their own.',
      );
    const term = await readEarlier(path, shown, lab);
    const none = `${shown} contains none of the files of lab ${lab.id} (${lab.handIn.join(', ')}).`;
    // The course file names the same folders for all labs, and a lab may be new.
    if (term.programs.length === 0 && typed.has(path))
      throw new UsageError(`${none} Pass --earlier a folder or an export with earlier submissions for this lab.`);
    terms.push(term.programs.length === 0 ? { ...term, unread: [none, ...term.unread] } : term);
  }
  return {
    programs: terms.flatMap((it) => it.programs),
    unread: terms.flatMap((it) => it.unread),
    released: releasedFor(lab, options.released ?? [], setting),
  };
}

/**
 * Only the solutions to the labs that this one continues are ever ignored, and only if they were out by its deadline.
 * Its own solution and those that build on it contain the answer, however long ago they were released.
 */
function releasedFor(lab: Manifest, typed: readonly string[], { root, course, due }: Setting): string[] {
  const lastDay = due === undefined ? undefined : formatTime(due).slice(0, 10);
  const noted = [...releasesIn(root)].flatMap(([id, day]) => (day <= (lastDay ?? day) ? id : []));
  const planned = course === undefined || lastDay === undefined ? [] : releasedOn(lastDay, course).solutions;
  const named = typed.filter((it) => it !== 'none').map((it) => resolveLab(it));
  const all = typed.includes('none') ? named : [...named, ...noted, ...planned];
  return earlierLabsOf(lab).flatMap(({ id }) => (all.includes(id) ? id : []));
}

export interface Compared {
  readonly similarity: Similarity;
  /** For similarity.txt. */
  readonly text: string;
  /** With a concern for each near-copy. They name other students, so feedback must not be made from these results. */
  readonly results: readonly Result[];
}

export async function compareClass(
  request: Pick<OpenUploads, 'assignment' | 'submissions'> & {
    readonly lab: Manifest;
    readonly comparison: Comparison;
  },
  results: readonly Result[],
): Promise<Compared> {
  const { lab, submissions, comparison } = request;
  const displayName = displayNamesAmong(submissions);
  const authors = submissions.flatMap(({ found, team, name, id }) =>
    found.kind === 'found' ? { id, name: displayName({ name, id }), team, files: found.handIn.files } : [],
  );
  const similarity = await similarityOf(authors, {
    handedOut: handedOut(lab, comparison.released),
    published: publicPrograms(lab, request.assignment.parts),
    earlier: comparison.programs,
  });
  const copies = nearCopies(similarity);
  const byId = new Map(authors.map((it) => [it.id, copies.get(it) ?? []]));
  const concernsOf = ({ id }: Result) =>
    (byId.get(id) ?? []).map((it) => ({ kind: 'copy' as const, text: harmless(it) }));
  return {
    similarity,
    text: similarityText(similarity, { ...comparison, earlier: comparison.programs.length }),
    results: results.map((it) => ({ ...it, concerns: [...it.concerns, ...concernsOf(it)] })),
  };
}

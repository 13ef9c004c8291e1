/** What `class` keeps for the desk and for appeals, so that neither needs the uploads. */
import { harmless } from '../../../engine/trace/text.ts';
import { kitVersion } from '../../../grading/loader/kit.ts';
import type { HandIn } from '../../../grading/work/versions.ts';
import { prevailingAdjustment } from '../gradebook/adjustments.ts';
import { type ClassRequest, taskOf } from '../grading/grade-class.ts';
import { seedIdOf } from '../grading/seeds.ts';
import { versionOf } from '../grading/version.ts';
import type { OpenUploads } from '../open-uploads.ts';
import { keepEvidence, readEvidence } from '../records/evidence.ts';
import type { Saved, SavedStudent } from '../records/records.ts';
import type { Author, Match, Similarity } from '../similarity/compare.ts';
import { sentencesOn } from '../similarity/report.ts';
import { skippedIn } from '../submissions/batch.ts';
import { unreturnedAmong } from './feedback.ts';
import type { Concern, Result, Score } from './result.ts';

/** The exact files that counted, how they were tested, and what the tests gave. */
export interface GradedProgram {
  readonly handIn: HandIn;
  /** See `Task`. */
  readonly task: string;
  readonly version: string;
  readonly kitVersion: string;
  /** The result of `seedIdOf`. */
  readonly seedId: string;
  /** Undefined if the program got no points, for example because it was too slow. */
  readonly score: Score | undefined;
}

/** Another program that has much in common with a student's. */
export interface Similar extends Pick<Match, 'isNearCopy'> {
  /** "Contains 90 % of the program by Bob." */
  readonly text: string;
  /** The other author, if they are in this class. */
  readonly id: string | undefined;
  /** The largest common passages: "acceptor.ts:12" in the student's program, and in the other one. */
  readonly places: Match['places'];
}

export interface StudentReview {
  readonly id: string;
  /** Without the doubts about the grade, which change with the adjustments. */
  readonly concerns: readonly Concern[];
  readonly similar: readonly Similar[];
}

export interface ClassReview {
  /** The labels of all uploads. */
  readonly uploads: readonly string[];
  readonly students: readonly StudentReview[];
}

/** Both are undefined if the evidence is missing or damaged. `out`: the folder of results. */
export const reviewIn = (out: string, { review }: Saved) => readEvidence<ClassReview>(out, review);
export const programIn = (out: string, student: SavedStudent | undefined) =>
  readEvidence<GradedProgram>(out, student?.program);

/** How many similar programs are kept for each student. In a short lab, nearly all pairs may be similar. */
const SIMILAR_MAX = 5;

type Request = Omit<ClassRequest, 'policy'> & OpenUploads;

/**
 * Keeps the evidence, and returns the fields of the records that refer to it. `results` are in the order of the
 * submissions. Throws an `Unwritten`.
 */
export function keepReview(
  request: Request,
  results: readonly Result[],
  similarity: Similarity,
): Pick<Saved, 'review' | 'skipped' | 'dismissed' | 'unreturned'> & {
  readonly students: readonly Partial<SavedStudent>[];
} {
  const { out, submissions, labels, strays, sheet } = request;
  const version = versionOf(request.assignment.lab);
  const similar = similarByStudent(similarity);
  const reviews = results.map(({ id, concerns, grade }) => ({
    id,
    concerns: concerns.filter(
      ({ kind, text }) => !grade.doubts.some((it) => it.kind === kind && harmless(it.text) === text),
    ),
    similar: similar.get(id) ?? [],
  }));
  const keepProgram = ({ team, score }: Result, handIn: HandIn) =>
    keepEvidence<GradedProgram>(out, {
      handIn,
      task: taskOf(request, version, team, handIn).id,
      version,
      kitVersion: kitVersion(),
      seedId: seedIdOf(request.seeds, team),
      score,
    });
  const students = results.map((result, nth) => {
    const found = submissions[nth]?.found;
    return {
      program: found?.kind === 'found' ? keepProgram(result, found.handIn) : undefined,
      claim: prevailingAdjustment(request.adjustments.get(result.id) ?? [], 'upload')?.path,
      concerns: [...new Set(reviews[nth]?.concerns.map(({ kind }) => kind))],
      canvasKeys: sheet?.platform === 'canvas' ? result.entry?.keys : undefined,
    };
  });
  const review = keepEvidence<ClassReview>(out, {
    uploads: labels.map((it) => harmless(it)),
    students: reviews,
  });
  const skipped = skippedIn(strays);
  const dismissed = request.dismissals.map(({ path }) => path);
  return { review, skipped, dismissed, unreturned: unreturnedAmong(results), students };
}

/** By student id, the closest first. */
function similarByStudent({ pairs, published, earlier }: Similarity): Map<string, Similar[]> {
  const all = new Map<string, Similar[]>();
  const add = (owner: string, describe: () => Similar) => {
    const own = all.get(owner) ?? [];
    if (own.length < SIMILAR_MAX) all.set(owner, [...own, describe()]);
  };
  const inClass = new Set(pairs);
  const nearFirst = [...published, ...earlier, ...pairs].sort((a, b) => Number(b.isNearCopy) - Number(a.isNearCopy));
  for (const match of nearFirst) {
    const { author, source, isNearCopy } = match;
    const classmate = inClass.has(match) ? (source as Author) : undefined; // see `Similarity`
    const [ofAuthor, ofSource] = sentencesOn(match, classmate !== undefined);
    add(author.id, () => ({ text: harmless(ofAuthor), id: classmate?.id, isNearCopy, places: match.places }));
    if (classmate === undefined) continue;
    const swapped = () => match.places.map(([one, other]) => [other, one] as const);
    add(classmate.id, () => ({ text: harmless(ofSource), id: author.id, isNearCopy, places: swapped() }));
  }
  return all;
}

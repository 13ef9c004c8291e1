/** A student's report, reduced to what the class tables need and what a person should review. */

import { groupBy } from '../../../engine/base/groups.ts';
import { harmless, listOf } from '../../../engine/trace/text.ts';
import { GAVE_UP } from '../../../grading/compiler/source-file.ts';
import { isOpen } from '../../../grading/judge/lab/score.ts';
import { problemsOutside, unattemptedParts } from '../../../grading/judge/lab/unattempted.ts';
import type { GradeReport, PartResult } from '../../../grading/judge/report.ts';
import { plural, verdictWords } from '../../../views/reports/style.ts';
import type { Grade, Work } from '../gradebook/grade.ts';
import type { Submission } from '../submissions/submission.ts';

export interface Score extends Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf' | 'parts'> {
  /** The ids of the bonus parts that the student has left alone, if any. Their results must not count as failures. */
  readonly unattempted?: readonly string[] | undefined;
}

export const attemptedParts = ({ parts, unattempted = [] }: Score): PartResult[] =>
  parts.filter(({ id }) => !unattempted.includes(id));

/** `missing`: there is no upload. `refused`: it cannot be graded. `failed`: the grader is to blame. */
export interface NoGrade {
  readonly kind: 'missing' | 'refused' | 'failed' | 'slow';
  /** A sentence. */
  readonly why: string;
}

/** Kind → its label in a table, and the heading of its section for the teacher. Most urgent first. */
export const concerns = {
  guessed: ['their upload?', 'An upload may be theirs, but does not count until you confirm that'],
  unconfirmed: ['owner guessed', 'No grade and no feedback: the owner of the upload is only a guess'],
  closest: ['similar name', 'No grade: an upload that belongs to nobody has a name much like theirs'],
  stranger: ['not on the roster', 'Not on the roster, so left out of the gradebooks'],
  refused: ['no grade', 'No grade: the upload cannot be graded'],
  versions: ['pending', 'No grade: more than one program could be the one that counts'],
  unclaimed: ['whose upload?', 'No grade: there is no upload in their name, but there is one that belongs to nobody'],
  failed: ['grader failed', 'No grade: the grader failed. The next run will retry'],
  slow: ['too slow', 'No grade: the program takes too long, although it may be correct'],
  absent: ['no files', 'No grade: the files are not in the export'],
  draft: ['draft', 'No grade: a draft that was never submitted'],
  untimed: ['time unknown', 'No grade: the late policy needs the time of submission'],
  freeDays: ['late days unknown', 'No grade: it depends on the free late days that earlier labs have used'],
  byHand: ['graded by hand', 'No grade: someone entered a different grade on the platform, which is left unchanged'],
  missing: ['no upload', 'No upload. The exports leave these students out, and the lab counts as 0 in their total'],
  another: ['another upload?', 'They have an upload, but one that belongs to nobody has a name much like theirs'],
  lookalike: ['same student?', 'Graded separately, but perhaps one student. With a roster, the last attempt counts'],
  group: ['check the group', 'Graded, but check the group'],
  deadline: ['check the time', 'Graded, but check the time'],
  replaced: ['check the platform', 'An adjustment disagrees with the grade on the platform'],
  overridden: ['override', 'An override is lower than the points from the tests'],
  unused: ['unused points', 'Points were added or deducted, but do not count'],
  copy: ['near-copy', 'Near-copies. Their points are unchanged; similarity.txt says where to look'],
  stopped: ['stopped', 'The program had to be stopped. This may depend on the machine, so the next run will retry'],
  unproven: ['no harm shown', 'Capped for a safety violation, but no run shows harm. The design may be safe'],
  open: ['not established', 'Points are missing, but no mistake was found in that part'],
  rejected: ['cannot run', 'Files that cannot run. Their tests earn no points, even if the mistake is small'],
  zero: ['no points', 'No points at all. This may be the skeleton, or the wrong version'],
  choice: ['several versions', 'More than one version was handed in'],
  ignored: ['ignored files', 'Graded, but the upload also has links or archives that were not read'],
  hidden: ['not established', 'Rules that are not established, perhaps because of a mistake in the same part'],
} as const;

export interface Concern {
  readonly kind: keyof typeof concerns;
  readonly text: string;
  /** A line for the adjustments, which must not be wrapped. */
  readonly line?: string;
}

export interface Result extends Omit<Submission, 'found' | 'versions'> {
  /** The points from the tests. Undefined is not zero: a person must decide. */
  readonly score: Score | undefined;
  /** Why there are none. */
  readonly ungraded?: string | undefined;
  readonly work: Work;
  readonly grade: Grade;
  readonly concerns: readonly Concern[];
}

/** Applies the late policy and the student's adjustments. */
export type Policy = (work: Work) => Grade;

/** What the tests say about one program. */
export type Tested = (Score & Pick<GradeReport, 'problems' | 'unstarted' | 'harmSearchRuns'>) | NoGrade;

/** `counted`: the ids of the parts that count, if not all do. The others were tested because they can cap these. */
export function testedOf(report: GradeReport, counted: readonly string[] | undefined): Tested {
  const { points, of, bonus, bonusOf, unstarted, harmSearchRuns } = report;
  const unattempted = unattemptedParts(report);
  const others = report.parts.filter(({ id }) => counted?.includes(id) === false);
  const uncounted = (field: 'points' | 'of', isBonus: boolean) =>
    others.reduce((sum, part) => sum + (part.bonus === isBonus ? part[field] : 0), 0);
  return {
    points: points - uncounted('points', false),
    of: of - uncounted('of', false),
    bonus: bonus - uncounted('points', true),
    bonusOf: bonusOf - uncounted('of', true),
    parts: report.parts.filter((it) => !others.includes(it)),
    problems: problemsOutside(unattempted, report),
    unstarted,
    ...(unattempted.length > 0 && { unattempted }),
    ...(harmSearchRuns !== undefined && { harmSearchRuns }),
  };
}

/** "30", "100 + 20", or "?" if there are no points. */
function pointsText(tested: Tested | undefined): string {
  if (tested === undefined || 'why' in tested) return '?';
  return tested.bonus === 0 ? `${tested.points}` : `${tested.points} + ${tested.bonus}`;
}

/** `ofVersions`: the results for the submission's `versions`, as far as they were tested. */
export function resultOf(
  submission: Submission,
  found: Tested,
  policy: Policy,
  ofVersions: readonly Tested[] = [],
): Result {
  const { found: upload, versions: programs, ...student } = submission;
  const { entry, entries, platformId, lookalikes, isDefaultGroup, folder, team, returned, closestStudents, ...facts } =
    student;
  const report = 'why' in found ? undefined : found;
  const tested = report && { points: report.points, of: report.of, bonus: report.bonus };
  const versions = programs?.map(({ path }, nth) => ({ path, points: pointsText(ofVersions[nth]) }));
  const work: Work = {
    ...facts,
    score: upload.kind === 'missing' ? 'missing' : tested,
    versions: versions?.some(({ points }) => points !== pointsText(found)) ? versions : undefined,
  };
  const grade = policy(work);
  const all: Concern[] = [...grade.doubts, ...rosterConcerns(submission, grade)];
  if (!('why' in found)) all.push(...programConcerns(found, upload));
  else if (found.kind !== 'missing' && grade.status === 'pending') all.push({ kind: found.kind, text: found.why });
  const inOrder = Object.keys(concerns).flatMap((kind) => all.filter((it) => it.kind === kind));
  return {
    ...student,
    score: report && {
      points: report.points,
      of: report.of,
      bonus: report.bonus,
      bonusOf: report.bonusOf,
      parts: report.parts,
      unattempted: report.unattempted,
    },
    ungraded: 'why' in found ? found.why : undefined,
    work,
    grade,
    concerns: inOrder.map((it) => ({ ...it, text: harmless(it.text) })),
  };
}

/** Adds a concern where an extension applies to only some members of a group. */
export const withGroupsChecked = (results: readonly Result[]): Result[] =>
  results.map((result) => {
    const { team, grade } = result;
    const other = results.find((it) => it.team === team && it.grade.status === 'graded' && it.grade.late === '');
    if (grade.late === '' || grade.isOverridden || result.group === undefined || other === undefined) return result;
    const text = `The work is ${grade.late}, but on time for ${other.name}. Is that extension meant for the whole group?`;
    return { ...result, concerns: [...result.concerns, { kind: 'group', text }] };
  });

function rosterConcerns(submission: Submission, grade: Grade): Concern[] {
  const { entry, isEnrolled, unconfirmed, isDefaultGroup, group, lookalikes, closestStudents = [] } = submission;
  const found: Concern[] = [];
  if (grade.status === 'excused' && /\d/.test(entry?.grade ?? '')) {
    const text = `Excused, but it still shows ${entry?.grade}. In Moodle, remove that by hand.`;
    found.push({ kind: 'replaced', text });
  }
  if (!isEnrolled && !unconfirmed) {
    const names = closestStudents.map(({ name, id }) => (name === id ? name : `${name} (${id})`));
    const hint = names.length === 0 ? '' : `On the roster, the name is closest to ${listOf(names)}. `;
    const advice =
      'Download the roster again, or say whose upload it is with an adjustment of the kind "upload". ' +
      'To dismiss it, write "nobody" as the student.';
    found.push({ kind: 'stranger', text: hint + advice });
  }
  if (isDefaultGroup && group) {
    const text = `Did the members of "${group}" really work together? Moodle cannot give them feedback files.`;
    found.push({ kind: 'group', text });
  }
  if (lookalikes.length > 0) found.push({ kind: 'lookalike', text: `See ${lookalikes.join(', ')}.` });
  return found;
}

function programConcerns(tested: Exclude<Tested, NoGrade>, upload: Submission['found']): Concern[] {
  const { points, bonus, problems, unstarted, harmSearchRuns } = tested;
  const parts = attemptedParts(tested);
  const requiredRules = parts.filter((part) => !part.bonus).flatMap(({ properties }) => properties);
  // The others have concerns of their own.
  const first = requiredRules.find((it) => it.verdict !== 'rejected' && !isOpen(it));
  const found = parts.flatMap((part) => {
    const ofPart = partConcerns(part);
    // Otherwise the skeleton's own mistakes would put everyone who has not begun a part up for review.
    return unstarted.includes(part.id) ? ofPart.filter(({ kind }) => kind !== 'hidden') : ofPart;
  });
  found.push(...capConcerns(parts, harmSearchRuns));
  if (points + bonus === 0 && first)
    found.push({ kind: 'zero', text: `${first.id}, ${verdictWords[first.verdict]}: ${first.because}` });
  const firstInEachFile = problems.filter((it, place) => problems.findIndex(({ file }) => file === it.file) === place);
  for (const { file, line, text } of firstInEachFile)
    found.push({ kind: text === GAVE_UP ? 'stopped' : 'rejected', text: `${file}${line ? `:${line}` : ''}: ${text}.` });
  if (upload.kind === 'found') {
    for (const text of upload.choices) found.push({ kind: 'choice', text });
    for (const text of upload.remarks) found.push({ kind: 'ignored', text });
  }
  return found;
}

/** One for each violation whose cap has no harm to show, and takes points that no other cap would. */
function capConcerns(parts: readonly PartResult[], harmSearchRuns: number | undefined): Concern[] {
  const caps = parts.flatMap(({ id, cap }) => (cap?.atStake ? { ...cap, atStake: cap.atStake, capped: id } : []));
  const search =
    harmSearchRuns === undefined
      ? 'There was no search for harm beyond the tests.'
      : `The search for harm made ${plural(harmSearchRuns, 'run')}.`;
  return [...groupBy(caps, ({ part, rule }) => `part ${part}, ${rule}`)].map(([cause, group]) => {
    const [cap] = group;
    const found = parts.find(({ id }) => id === cap?.part);
    const rule = found && [...found.properties, ...found.charges].find(({ id }) => id === cap?.rule);
    const shares = group.map(({ capped, atStake }) => `${plural(atStake, 'point')} in part ${capped}`);
    const sentences = [
      `${cause}: the cap costs ${listOf(shares)}.`,
      rule?.because,
      cap?.hasOurPeers && 'We saw this guarantee fail only next to nodes that the test provides.',
      search,
    ];
    return { kind: 'unproven', text: sentences.filter(Boolean).join(' ') };
  });
}

function partConcerns({ id, bonus, properties, cap }: PartResult): Concern[] {
  const hasMistake = cap?.cause === 'exception' || properties.some((it) => it.points < it.of && !isOpen(it));
  const unlessStopped = hasMistake ? 'hidden' : 'open';
  return properties.filter(isOpen).map((it) => ({
    kind: it.verdict === 'stopped' ? 'stopped' : unlessStopped,
    text: `part ${id}, ${it.id}, ${plural(it.of, bonus ? 'bonus point' : 'point')}: ${it.because}`,
  }));
}

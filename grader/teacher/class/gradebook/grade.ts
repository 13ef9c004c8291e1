/** Turns the points from the tests into a grade, by applying the late policy and the adjustments. */
import { plural } from '../../../views/reports/style.ts';
import { NOBODY } from '../../../web/desk/api.ts';
import { formatTime } from '../../course/time.ts';
import { csvOf } from '../csv.ts';
import type { Member } from '../roster/roster.ts';
import { type Adjustment, prevailingAdjustment, type When, withFullStop } from './adjustments.ts';
import { type Lateness, latenessOf, PERHAPS_LATE, type Terms, type Timed } from './lateness.ts';

/** Everything about a student's work that the grade depends on. JSON data, saved for `gradebook`. */
export interface Work extends Omit<Member, 'entry' | 'platformId'>, Timed {
  readonly isEnrolled: boolean;
  /** `missing`: there is no upload. Undefined: there is one, but it has no points. */
  readonly score: { readonly points: number; readonly of: number; readonly bonus: number } | 'missing' | undefined;
  /** The path of the upload that counts. */
  readonly upload?: string | undefined;
  /** Present if several programs could be the one that counts, and their points differ: "30", "100 + 20" or "?". */
  readonly versions?: readonly { readonly path: string; readonly points: string }[] | undefined;
  /** If there is no upload: the paths of uploads that belong to nobody, and could be this student's. */
  readonly unclaimed?: readonly string[] | undefined;
  /** The uploads of nobody that resemble this student's name, and no other more. Both lists start with the closest. */
  readonly closest?: readonly string[] | undefined;
  /** Uploads that seem to be this student's, but do not count until a person confirms that. `why`: the doubt. */
  readonly guesses?: readonly { readonly path: string; readonly why: string }[] | undefined;
  /** Present if this is such an upload, listed under its own name. A sentence that says whose it may be. */
  readonly unconfirmed?: string | undefined;
  readonly byHand?: ByHand | undefined;
}

/** A grade on the platform that did not come from Lockstep. */
export interface ByHand {
  /** As the platform shows it, and out of how many. */
  readonly grade: string;
  readonly maximum: number;
  /** The result of `decisionOf` before that grade was seen. Any later decision settles the matter. */
  readonly decision: string;
}

export type Doubt =
  | 'versions'
  | 'guessed'
  | 'unconfirmed'
  | 'closest'
  | 'another'
  | 'unclaimed'
  | 'freeDays'
  | 'absent'
  | 'missing'
  | 'draft'
  | 'byHand'
  | 'untimed'
  | 'deadline'
  | 'overridden'
  | 'unused'
  | 'replaced';

export interface Grade {
  /** `pending`: a person must decide. Only `graded` has points; the term's total counts `missing` as 0. */
  readonly status: 'graded' | 'excused' | 'missing' | 'pending';
  /** Out of 100, with at most two decimals, like the bonus. */
  readonly points: number | undefined;
  readonly bonus: number;
  readonly isOverridden: boolean;
  /** See `Lateness`. */
  readonly late: string;
  /** How many free late days it uses. Undefined if that is not known yet. */
  readonly freeDays: number | undefined;
  /** What people have set for this student, in ascending order of precedence: marks, and times of submission. */
  readonly overrides: readonly string[];
  readonly times: readonly When[];
  /** Present if points were added or deducted: the grade without them, and each line, as "-5 ada REASON". */
  readonly added?: { readonly to: number; readonly lines: readonly string[] };
  /** Sentences for the student: everything that makes the grade differ from the tests' points, and the comments. */
  readonly notes: readonly string[];
  /** For the teacher only. */
  readonly doubts: readonly { readonly kind: Doubt; readonly text: string; readonly line?: string }[];
}

/** The end of every doubt that has a `line`. */
export const ADD_THIS = 'add this to the adjustments:';

/** To two decimals. The small term keeps a half, such as 1.005, from rounding down for lack of an exact binary form. */
export const rounded = (points: number): number => Math.round(100 * points + 1e-7) / 100;

/** Whether a platform shows this grade like that, given that it may round. */
export function isShownAs(grade: number, shown: string): boolean {
  const [whole, decimals = ''] = shown.split(/[.,]/);
  return Math.abs(grade - Number(`${whole}.${decimals}`)) <= 0.5 / 10 ** Math.min(2, decimals.length) + 1e-7;
}

/** A string that changes when an override or an excuse is added, or its points change. */
export function decisionOf(own: readonly Adjustment[]): string {
  const decisions = own.filter(({ kind }) => kind === 'override' || kind === 'excuse');
  return decisions.map((it) => (it.kind === 'override' ? it.points : it.kind)).join();
}

/** `own`: the student's adjustments, in ascending order of precedence. Throws a UsageError. */
export function gradeOf(work: Work, terms: Terms, own: readonly Adjustment[]): Grade {
  const { score, byHand } = work;
  const doubts: Grade['doubts'][number][] = [];
  const advise = (kind: Doubt, text: string, remedy: Adjustment['kind'], value: string, student = work.id) =>
    doubts.push({
      kind,
      text: `${text} ${ADD_THIS}`,
      line: csvOf([[terms.name, student, remedy, value, 'REASON']]).trim(),
    });
  const comments = own.flatMap((it) => (it.kind === 'comment' ? `Comment: ${withFullStop(it.text)}` : []));
  const lateness = latenessOf(score === 'missing' ? { extension: work.extension } : work, terms, own);
  const tested = typeof score === 'object' ? score : undefined;
  const scaled = tested && (100 * tested.points) / tested.of;
  const earned = scaled === undefined ? undefined : rounded(scaled * lateness.share);
  const decision = prevailingAdjustment(own, 'override', 'excuse');
  const overriddenBonus = decision?.kind === 'override' ? decision.bonus : undefined;
  const bonus = rounded(overriddenBonus ?? (tested?.bonus ?? 0) * lateness.share);
  const scaling =
    tested && tested.of !== 100 ? [`The ${tested.of} points for the assigned parts are scaled to 100.`] : [];
  const notes = [...lateness.notes, ...(decision === undefined ? [...scaling, ...lateness.penalty] : [])];
  const additions = own.filter((it) => it.kind === 'points');
  const conclude = (status: Grade['status'], points?: number): Grade => {
    // A line for the whole class is not meant for those who are excused, or who handed in nothing.
    if (decision !== undefined || status === 'missing')
      for (const { place } of additions.filter(({ student }) => student !== '*')) {
        const why = decision === undefined ? 'nothing was handed in' : `the ${decision.kind} is final`;
        doubts.push({ kind: 'unused', text: `The points at ${place} do not count, because ${why}.` });
      }
    // The tests' own grade is never a surprise, even if this folder has not exported it.
    const differs =
      byHand !== undefined &&
      !(points !== undefined && isShownAs(rounded((points * byHand.maximum) / 100), byHand.grade));
    const isDisputed = differs && byHand.decision === decisionOf(own);
    if (differs && !isDisputed && points !== undefined)
      doubts.push({
        kind: 'replaced',
        text: `${decision?.place ?? 'The export'} replaces the platform's ${byHand.grade}.`,
      });
    if (differs && isDisputed) {
      const ours = points === undefined ? 'no grade' : `${points} of 100`;
      const text = `The platform has ${byHand.grade}, and Lockstep has ${ours}. To keep the platform's,`;
      if (/\d/.test(byHand.grade))
        advise('byHand', text, 'override', `${byHand.grade.replace(',', '.')} of ${byHand.maximum}`);
      else advise('byHand', text, 'excuse', '');
    }
    const isFinal = status === 'graded' && !isDisputed;
    return {
      status: isDisputed ? 'pending' : status,
      points: isFinal ? points : undefined,
      bonus: isFinal ? bonus : 0,
      isOverridden: decision?.kind === 'override',
      late: lateness.late,
      freeDays: freeDaysUsed(lateness, decision?.kind),
      overrides: own.flatMap((it) => (it.kind === 'override' ? `${it.student} ${it.points} + ${it.bonus}` : [])),
      times: own.flatMap((it) => (it.kind === 'submitted' ? it.when : [])),
      notes: [...notes, ...comments],
      doubts,
    };
  };

  if (work.unconfirmed !== undefined) {
    doubts.push({ kind: 'unconfirmed', text: work.unconfirmed });
    return conclude('pending');
  }
  if (decision?.kind === 'excuse') {
    notes.splice(0, notes.length, `Excused from this lab: ${withFullStop(decision.reason)}`);
    return conclude('excused');
  }
  if (decision !== undefined) {
    const points = rounded(decision.points);
    notes.push(`Grade set to ${points} of 100: ${withFullStop(decision.reason)}`);
    if (overriddenBonus === undefined && bonus < (tested?.bonus ?? 0))
      notes.push(...lateness.penalty, 'That penalty applies only to the bonus.');
    else if (lateness.freeDays > 0) notes.push(`This lab still uses ${plural(lateness.freeDays, 'free late day')}.`);
    if (overriddenBonus === undefined && bonus > 0 && lateness.lacks !== undefined) {
      const text = `The bonus of ${bonus} counts in full, because its late penalty is not known. To set it yourself,`;
      advise('deadline', text, 'override', `${points} + BONUS`);
    }
    if (earned !== undefined && earned > points)
      doubts.push({ kind: 'overridden', text: `${decision.place} gives ${points}, but the tests give ${earned}.` });
    return conclude('graded', points);
  }
  const claim = prevailingAdjustment(own, 'upload');
  if (claim !== undefined) notes.push(`Your teacher chose the upload that counts: ${withFullStop(claim.reason)}`);
  for (const { path, why } of work.guesses ?? []) {
    const instead = work.upload === undefined ? '' : ` instead of ${work.upload}`;
    advise('guessed', `${path} may be theirs. ${why} To count it${instead},`, 'upload', path);
  }
  if (work.upload !== undefined && claim === undefined && work.closest !== undefined) {
    for (const path of work.closest.filter((it) => !work.guesses?.some(({ path }) => path === it)))
      advise('another', `No name on the roster is closer to ${path} than theirs. To count it instead,`, 'upload', path);
    if (work.guesses === undefined) advise('another', `To keep ${work.upload},`, 'upload', work.upload);
  }
  const adviseIfNotTheirs = (kind: Doubt, paths: readonly string[]) => {
    const [path = '', another] = paths;
    if (another === undefined) advise(kind, 'If it is from nobody in the class,', 'upload', path, NOBODY);
    else advise(kind, 'If one of them is from nobody in the class,', 'upload', 'PATH', NOBODY);
    advise(kind, 'If you know that they handed in nothing,', 'override', '0');
  };
  if (work.guesses !== undefined && score === 'missing') {
    adviseIfNotTheirs(
      'guessed',
      work.guesses.map(({ path }) => path),
    );
    return conclude('pending');
  }
  if (work.guesses !== undefined && work.upload !== undefined && work.versions === undefined) {
    advise('guessed', `To keep ${work.upload},`, 'upload', work.upload);
    // Their real work is probably the other upload: this one may be just the skeleton.
    if (tested?.points === 0) return conclude('pending');
  }
  if (work.versions !== undefined) {
    for (const { path, points } of work.versions)
      advise(
        'versions',
        `${path} ${points === '?' ? 'has no result' : `gets ${points}`}. To count it,`,
        'upload',
        path,
      );
    return conclude('pending');
  }
  if (work.unclaimed?.[0] !== undefined) {
    const { closest = [] } = work;
    const kind = closest.length > 0 ? 'closest' : 'unclaimed';
    for (const path of closest)
      advise(kind, `No name on the roster is closer to ${path} than theirs. If it is their upload,`, 'upload', path);
    const others = work.unclaimed.filter((path) => !closest.includes(path));
    const paths = others.slice(0, 3).join(' or ');
    if (others.length > 0) advise(kind, `If ${paths} is theirs,`, 'upload', others.length === 1 ? paths : 'PATH');
    adviseIfNotTheirs(kind, work.unclaimed);
    return conclude('pending');
  }
  if (score === 'missing' && (work.submitted === undefined || work.isDraft)) {
    doubts.push({ kind: 'missing', text: 'Nothing was handed in.' });
    return conclude('missing');
  }
  if (score === 'missing') {
    const text = 'The roster has a time of submission, but there are no files. Was the attempt reopened?';
    advise('absent', `${text} Add the files, or`, 'override', 'POINTS');
  }
  if (earned === undefined) return conclude('pending');
  if (work.isDraft && !terms.acceptsDrafts && prevailingAdjustment(own, 'submitted') === undefined) {
    notes.push('Your work is a draft that was never submitted.');
    const accept = work.submitted ? formatTime(work.submitted.clock) : 'on time';
    advise('draft', `The tests give it ${rounded(scaled ?? 0)}. To accept it,`, 'submitted', accept);
    return conclude('pending');
  }
  if (lateness.late === PERHAPS_LATE) {
    const text = `The word "late" in ${work.upload} may be part of a name. Look up the time (or write "on time"), and`;
    advise(lateness.lacks === 'time' ? 'untimed' : 'deadline', text, 'submitted', 'TIME');
    if (lateness.lacks === 'time') return conclude('pending');
  }
  if (lateness.lacks === 'time') {
    const cause = work.isAdded || work.hasLater ? `${work.upload} needs its own time of submission` : 'It is late';
    const why = work.isUnsubmitted
      ? 'The roster is older than this upload. Download it again, or'
      : `${cause}. Look up the time, and`;
    const stale = prevailingAdjustment(own, 'submitted');
    if (stale !== undefined)
      doubts.push({
        kind: 'untimed',
        text: `${stale.place} has the time of an earlier upload. This one's must differ.`,
      });
    advise('untimed', why, 'submitted', 'TIME');
    return conclude('pending');
  }
  if (lateness.lacks === 'freeDays') {
    const earlier = terms.freeDays?.waitsFor.map((name) => `lab ${name}`).join(' and ');
    const text = `It is ${lateness.late}. Finish grading ${earlier} first, without --out.`;
    doubts.push({ kind: 'freeDays', text });
    return conclude('pending');
  }
  doubts.push(...lateness.doubts.map((text) => ({ kind: 'deadline' as const, text })));
  if (additions.length === 0) return conclude('graded', earned);
  const sum = rounded(additions.reduce((total, it) => total + it.points, earned));
  const limited = Math.min(100, Math.max(0, sum));
  notes.push(...additions.map(additionWords));
  if (limited !== sum) notes.push(`A grade cannot be ${limited === 0 ? 'below' : 'above'} ${limited}.`);
  const lines = additions.map(({ student, points, reason }) => `${points} ${student} ${reason}`);
  return { ...conclude('graded', limited), added: { to: earned, lines } };
}

const additionWords = ({ points, reason }: Adjustment & { kind: 'points' }): string =>
  `${plural(Math.abs(points), 'point')} ${points > 0 ? 'added' : 'deducted'}: ${withFullStop(reason)}`;

/** An override does not return the days, or an appeal in one lab would change the grade in another. */
function freeDaysUsed({ lacks, freeDays }: Lateness, decision: 'override' | 'excuse' | undefined): number | undefined {
  if (decision === 'excuse' || (decision === 'override' && lacks === 'time')) return 0;
  return lacks === undefined ? freeDays : undefined;
}

/** The points, or a word that says why there are none. */
export const gradeCell = (grade: Grade | undefined): string | number => grade?.points ?? grade?.status ?? 'unlisted';

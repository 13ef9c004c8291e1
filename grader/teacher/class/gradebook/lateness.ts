/** How late a student's work is, and what that costs. */
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../grading/course/errors.ts';
import { plural } from '../../../views/reports/style.ts';
import type { Assignment } from '../../course/assignments.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import type { LatePolicy } from '../../course/late-policy.ts';
import { farFrom } from '../../course/period.ts';
import { DAY, formatTime, GAP_MAX, localTime, MINUTE, type Time } from '../../course/time.ts';
import type { Timing } from '../roster/roster.ts';
import { type Adjustment, type When, withFullStop } from './adjustments.ts';

/** The rules that apply to one assignment. */
export interface Terms
  extends Pick<Assignment, 'name' | 'due' | 'release' | 'solution'>,
    Partial<Pick<CourseFile, 'late' | 'acceptsDrafts' | 'period'>> {
  /** See `localTime`. */
  readonly zone?: string | number | undefined;
  /** What one student has left. Undefined if this assignment uses none. */
  readonly freeDays?: FreeDays | undefined;
}

/** A range, because it may not be known yet how many free late days an earlier assignment has used. */
export interface FreeDays {
  readonly least: number;
  readonly most: number;
  /** The names of such assignments. */
  readonly waitsFor: readonly string[];
}

/** `typed`: the deadline that `--due` gave. One in the course file takes precedence. */
export function termsOf(
  { name, due, release, solution }: Assignment,
  course: CourseFile | undefined,
  typed?: Time,
): Terms {
  const given = due === undefined ? typed : { clock: due };
  const zone = course?.timeZone ?? given?.offset;
  return {
    name,
    due: given && localTime(given, zone),
    zone,
    release,
    solution,
    period: course?.period,
    late: course?.late,
    acceptsDrafts: course?.acceptsDrafts ?? false,
  };
}

/** A sentence if nobody can mean this time of submission or this extension, and otherwise undefined. */
export function mistakeInTime(kind: 'submitted' | 'extension', when: When, terms: Terms): string | undefined {
  const { name, due, release = '' } = terms;
  if ('after' in when) {
    if (when.after > GAP_MAX) return `That is more than ${GAP_MAX / DAY} days after the deadline.`;
    if (kind === 'extension') return when.after === 0 ? 'An extension must be at least 1 hour.' : undefined;
    const isIgnored = when.after > 0 && due === undefined && terms.late !== undefined;
    return isIgnored ? `Lab ${name} has no deadline, so nothing is late. Set "due" in ${COURSE_FILE}.` : undefined;
  }
  const clock = localTime(when, terms.zone) ?? when.clock;
  const time = formatTime(clock);
  if (due !== undefined && Math.abs(clock - due) > GAP_MAX)
    return `${time} is far from the deadline of lab ${name}, ${formatTime(due)}. Is the year right?`;
  if (kind === 'extension' && due !== undefined && clock <= due)
    return `An extension until ${time} has no effect, because lab ${name} is due at ${formatTime(due)}.`;
  if (time < release) return `${time} is before lab ${name} was released, on ${release}.`;
  return farFrom(terms.period, clock);
}

export interface Timed extends Timing {
  /** The times that were given for the uploads that this one replaces. They say nothing about this one. */
  readonly staleTimes?: readonly When[] | undefined;
}

export const PERHAPS_LATE = 'perhaps late';

export interface Lateness {
  /** The fraction of the points that is left. */
  readonly share: number;
  /** "2 days late", "late" if it is not known by how much, `PERHAPS_LATE`, or '' if the work was on time. */
  readonly late: string;
  /** What the late policy needs but does not have: the time of submission, or the number of free late days left. */
  readonly lacks?: 'time' | 'freeDays' | undefined;
  /** How many free late days the work uses. */
  readonly freeDays: number;
  /** Sentences for the student: about extensions, and about how late the work is. */
  readonly notes: readonly string[];
  readonly penalty: readonly string[];
  /** Sentences for the teacher. */
  readonly doubts: readonly string[];
}

/** The times that count for a student. `when`, the time of submission, is undefined if it is not known. */
export function timesOf(work: Timed, terms: Terms, own: readonly Adjustment[]) {
  const { due } = terms;
  const extensions = [
    ...(work.extension && clockOf(work.extension, terms) > (due ?? 0) ? [{ when: work.extension, reason: '' }] : []),
    ...own.flatMap((it) => (it.kind === 'extension' ? it : [])),
  ];
  // The longest counts, so that an extension for one student does not cut short a later one for everyone.
  const extension = extensions.sort((a, b) => clockOf(a.when, terms) - clockOf(b.when, terms)).at(-1);
  const isStale = (when: When | undefined) => work.staleTimes?.some((it) => isDeepStrictEqual(it, when));
  const corrected = own.filter((it) => it.kind === 'submitted').findLast(({ when }) => !isStale(when));
  const deadline = Math.max(due ?? 0, extension ? clockOf(extension.when, terms) : 0);
  const isInDoubt = work.hasLater && work.submitted !== undefined && clockOf(work.submitted, terms) > deadline;
  const when = corrected?.when ?? (isInDoubt || isStale(work.submitted) ? undefined : work.submitted);
  return { extension, corrected, deadline, isInDoubt, when };
}

/** `own`: the student's adjustments. Throws a UsageError if the times cannot be compared. */
export function latenessOf(work: Timed, terms: Terms, own: readonly Adjustment[]): Lateness {
  const { due, late: policy, release = '', solution } = terms;
  const { extension, corrected, deadline, isInDoubt, when } = timesOf(work, terms, own);
  const because = (reason: string) => (reason === '' ? '.' : `: ${withFullStop(reason)}`);
  const notes = [
    ...(extension ? [`Extension until ${describeWhen(extension.when, terms)}${because(extension.reason)}`] : []),
    ...(corrected
      ? [`Counted as handed in at ${describeWhen(corrected.when, terms)}${because(corrected.reason)}`]
      : []),
  ];
  const isDecided = own.some(({ kind }) => kind === 'extension' || kind === 'submitted');
  if (due === undefined || when === undefined) {
    const isMarked = work.isLate || work.mayBeLate;
    const needsTime = isMarked || work.isUnsubmitted || work.isAdded || isInDoubt;
    const isUnknown = due !== undefined && policy !== undefined && needsTime;
    const mark = work.isLate ? 'late' : PERHAPS_LATE;
    return {
      share: 1,
      late: isMarked && (isUnknown || !isDecided) ? mark : '',
      lacks: isUnknown ? 'time' : undefined,
      freeDays: 0,
      notes,
      penalty: [],
      doubts: [],
    };
  }
  const at = clockOf(when, terms);
  const isOnTime = at - deadline <= (policy?.graceMinutes ?? 0) * MINUTE;
  const days = isOnTime ? 0 : Math.ceil((at - deadline) / DAY);
  const handedIn = `Handed in at ${formatTime(at)}`;
  const late = days === 0 ? '' : `${plural(days, 'day')} late`;
  const { least = 0, most = 0 } = terms.freeDays ?? {};
  const { percent, freeDays } = costOf(days, least, policy);
  if (costOf(days, most, policy).freeDays !== freeDays)
    return { share: 1, late, lacks: 'freeDays', freeDays, notes, penalty: [`${handedIn}, ${late}.`], doubts: [] };
  const costs: string[] = [];
  if (freeDays > 0)
    costs.push(`uses ${plural(freeDays, 'free late day')}${least === most ? ` (${least - freeDays} left)` : ''}`);
  if (percent > 0) costs.push(`costs ${+percent.toFixed(2)} %`);
  const penalty =
    days === 0 ? [] : [`${handedIn}, ${late}${costs.length === 0 ? '' : ', which '}${costs.join(' and ')}.`];
  const doubts: string[] = [];
  // The platform counts seconds, and may be right about the deadline's own minute.
  const platformDisagrees = (work.isLate === true && at < deadline) || (work.isLate === false && at > deadline);
  if (!isDecided && !work.isDraft && platformDisagrees)
    doubts.push(
      `${handedIn} and due at ${formatTime(deadline)}, but the platform calls it ` +
        `${work.isLate ? 'late' : 'on time'}. Does it have another deadline or time zone?`,
    );
  if (!isDecided && work.mayBeLate && at <= deadline)
    doubts.push(`${handedIn}, which is on time, but the upload's name has the word "late". Is that the right time?`);
  if (formatTime(at) < release) doubts.push(`${handedIn}, before the lab was released. Is this the right roster?`);
  if (solution !== undefined && formatTime(at) > solution && percent < 100)
    doubts.push(`${handedIn}, when the solution was already out.`);
  return { share: (100 - percent) / 100, late, freeDays, notes, penalty, doubts };
}

/** What it costs to be this many days late, with `left` free late days. None is spent if the penalty is 100 %. */
function costOf(days: number, left: number, policy: LatePolicy | undefined): { percent: number; freeDays: number } {
  if (policy === undefined) return { percent: 0, freeDays: 0 };
  const freeDays = Math.min(days, left);
  const percent = (days - freeDays) * policy.percentPerDay;
  return days > policy.days || percent >= 100 ? { percent: 100, freeDays: 0 } : { percent, freeDays };
}

/** On the course's clock. Without a deadline, the result is only good for sorting. */
export function clockOf(when: When, { due, zone }: Terms): number {
  if ('after' in when) return (due ?? 0) + when.after;
  const clock = localTime(when, zone);
  if (clock !== undefined || due === undefined) return clock ?? when.clock;
  throw new UsageError(
    `The submission times have a time zone, but the deadline has none. Set "timeZone" in ${COURSE_FILE}, or ` +
      'write --due 2027-03-01T23:59-08:00.',
  );
}

/** A date and time, or "2 days after the deadline" if there is no deadline. */
export function describeWhen(when: When, terms: Terms): string {
  if (!('after' in when) || terms.due !== undefined) return formatTime(clockOf(when, terms));
  const hours = (24 * when.after) / DAY;
  if (hours === 0) return 'the deadline';
  return `${hours % 24 === 0 ? plural(hours / 24, 'day') : plural(hours, 'hour')} after the deadline`;
}

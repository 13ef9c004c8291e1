/** How late a student's work is, and what that costs. */
import { UsageError } from '#grading';
import { plural } from '#views';
import {
  COURSE_FILE,
  type CourseFile,
  DAY,
  formatTime,
  localTime,
  MINUTE,
  type Time,
} from '../../course-file/index.ts';
import type { Timing } from '../roster/roster.ts';
import { type Adjustment, lastOf, sentence, type When } from './adjustments.ts';

/** The rules that apply to one lab. */
export interface Terms extends Partial<Pick<CourseFile, 'late' | 'acceptsDrafts'>> {
  readonly lab: string;
  /** On the course's clock. */
  readonly due?: number | undefined;
  /** See `localTime`. */
  readonly zone?: string | number | undefined;
  /** The days on which the lab and its solution are handed out. */
  readonly release?: string | undefined;
  readonly solution?: string | undefined;
}

/** `due` replaces the deadline in the course file. */
export function termsOf(lab: string, course: CourseFile | undefined, due?: Time): Terms {
  const assignment = course?.labs.find((it) => it.lab.id === lab);
  const zone = course?.timeZone ?? due?.offset;
  return {
    lab,
    due: due === undefined ? assignment?.due : localTime(due, zone),
    zone,
    release: assignment?.release,
    solution: assignment?.solution,
    late: course?.late,
    acceptsDrafts: course?.acceptsDrafts ?? false,
  };
}

export interface Lateness {
  /** The fraction of the points that is left. */
  readonly share: number;
  /** "2 days late", "late" if it is not known by how much, or '' if the work was on time. */
  readonly late: string;
  /** Whether the late policy needs a time that nobody has given. */
  readonly isUnknown: boolean;
  /** Sentences for the student: about extensions, and about how late the work is. */
  readonly notes: readonly string[];
  readonly penalty: readonly string[];
  /** Sentences for the teacher. */
  readonly doubts: readonly string[];
}

/** `own`: the student's adjustments. Throws a UsageError if the times cannot be compared. */
export function latenessOf(work: Timing, terms: Terms, own: readonly Adjustment[]): Lateness {
  const { due, late: policy, release = '', solution } = terms;
  const extensions = [
    ...(work.extension ? [{ when: work.extension, reason: '' }] : []),
    ...own.flatMap((it) => (it.kind === 'extension' ? it : [])),
  ];
  // The longest counts, so that an extension for one student does not cut short a later one for everyone.
  const extension = extensions.sort((a, b) => clockOf(a.when, terms) - clockOf(b.when, terms)).at(-1);
  const corrected = lastOf(own, 'submitted');
  const because = (reason: string) => (reason === '' ? '.' : `: ${sentence(reason)}`);
  const notes = [
    ...(extension ? [`Extension until ${wordsOf(extension.when, terms)}${because(extension.reason)}`] : []),
    ...(corrected ? [`Counted as handed in at ${wordsOf(corrected.when, terms)}${because(corrected.reason)}`] : []),
  ];
  const isDecided = own.some(({ kind }) => kind === 'extension' || kind === 'submitted');
  const when = corrected?.when ?? work.submitted;
  if (due === undefined || when === undefined) {
    const isLate = work.isLate === true && corrected === undefined;
    const isUnknown = due !== undefined && policy !== undefined && (isLate || work.isUnsubmitted === true);
    return {
      share: 1,
      late: isLate && (isUnknown || !isDecided) ? 'late' : '',
      isUnknown,
      notes,
      penalty: [],
      doubts: [],
    };
  }
  const at = clockOf(when, terms);
  const deadline = Math.max(due, extension ? clockOf(extension.when, terms) : due);
  const days = at - deadline <= (policy?.graceMinutes ?? 0) * MINUTE ? 0 : Math.ceil((at - deadline) / DAY);
  const percent = policy === undefined ? 0 : days > policy.days ? 100 : Math.min(100, days * policy.percentPerDay);
  const handedIn = `Handed in at ${formatTime(at)}`;
  const late = days === 0 ? '' : `${plural(days, 'day')} late`;
  const penalty =
    days === 0 ? [] : [`${handedIn}, ${late}${percent === 0 ? '' : `, which costs ${+percent.toFixed(2)} %`}.`];
  const doubts: string[] = [];
  // The platform counts seconds, and may be right about the deadline's own minute.
  if (!isDecided && !work.isDraft && at !== deadline && work.isLate === at < deadline)
    doubts.push(
      `${handedIn} and due at ${formatTime(deadline)}, but the platform calls it ` +
        `${work.isLate ? 'late' : 'on time'}. Does it have another deadline or time zone?`,
    );
  if (formatTime(at) < release) doubts.push(`${handedIn}, before the lab was released. Is this the right roster?`);
  if (solution !== undefined && formatTime(at) > solution && percent < 100)
    doubts.push(`${handedIn}, when the solution was already out.`);
  return { share: (100 - percent) / 100, late, isUnknown: false, notes, penalty, doubts };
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

function wordsOf(when: When, terms: Terms): string {
  if (!('after' in when) || terms.due !== undefined) return formatTime(clockOf(when, terms));
  const hours = (24 * when.after) / DAY;
  if (hours === 0) return 'the deadline';
  return `${hours % 24 === 0 ? plural(hours / 24, 'day') : plural(hours, 'hour')} after the deadline`;
}

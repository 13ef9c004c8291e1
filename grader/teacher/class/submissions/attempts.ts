/** Reads the programs in an attempt, and chooses the attempt that counts. */
import { harmless } from '../../../engine/trace/text.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { ARCHIVE, type Entry } from '../../../grading/work/entries.ts';
import { type Found, isSameProgram, versionsIn } from '../../../grading/work/versions.ts';
import { soughtLab } from '../../../student/hand-in/hand-in.ts';
import { normalText } from '../csv.ts';
import type { Member } from '../roster/roster.ts';
import type { Attempt, Upload } from './layouts.ts';

/** One program in an attempt. Paths start with the `label` of a part. */
export interface NamedVersion {
  readonly found: Found;
  /** A path that leads only to this version. */
  readonly path: string;
  /** All files that do. */
  readonly files: readonly string[];
}

export interface ReadAttempt extends Attempt {
  readonly label: string;
  readonly upload: Upload;
  /** The likeliest comes first. */
  readonly versions: readonly [NamedVersion, ...NamedVersion[]];
}

export interface OwnedAttempt extends ReadAttempt {
  /** The same for all attempts that one person uploaded. */
  readonly author: string;
  readonly students: readonly Member[];
}

/** Whether `path` is `folder` or is inside it. Either may have been typed. */
export function isBelow(folder: string, path: string): boolean {
  const normal = (text: string) => normalText(harmless(text)).replaceAll('\\', '/').replace(/\/*$/, '/');
  return normal(path).startsWith(normal(folder));
}

export function readAttempt(attempt: Attempt, lab: Manifest): ReadAttempt {
  const { parts } = attempt;
  const paths = new Map<Entry, string>();
  for (const { top, label, upload, entries } of parts.toReversed()) {
    // Platforms put the student's name into the upload's name, and feedback for a group must not show it.
    const head = upload.file ?? (upload.feedbackName === undefined && ARCHIVE.test(top) ? top : []);
    for (const entry of entries) {
      const rest = entry.path.slice(1);
      paths.set({ ...entry, path: [head, rest].flat() }, [label, ...rest].join('/'));
    }
  }
  const all = versionsIn([...paths.keys()], soughtLab(lab)).map(({ found, entries }) => ({
    found,
    files: entries.flatMap((it) => paths.get(it) ?? []),
  }));
  const [{ label, upload }] = parts;
  const versions = all.map((version): NamedVersion => {
    const others = all.flatMap((it) => (it === version ? [] : it.files));
    const [file = label] = version.files;
    const names = [label, file.replace(/\/[^/]*$/, '')].filter((it) => parts.some((part) => isBelow(part.label, it)));
    const path = names.find((it) => isBelow(it, file) && !others.some((other) => isBelow(it, other))) ?? file;
    return { ...version, path: harmless(path) };
  });
  const isLate = parts.some((it) => it.upload.isLate) || upload.isLate;
  // `versionsIn` never returns an empty list.
  return { ...attempt, label, upload: { ...upload, isLate }, versions: versions as [NamedVersion, ...NamedVersion[]] };
}

export interface Choice {
  readonly attempt: OwnedAttempt;
  readonly found: Found;
  /** The programs that could count, starting with `found`, and the attempts that they are in. */
  readonly versions: readonly NamedVersion[];
  readonly contenders: readonly OwnedAttempt[];
}

/** Canvas and Gradescope number their uploads in order, whichever export they are in. */
export function byAge(a: OwnedAttempt, b: OwnedAttempt): number {
  const isNumbered = a.platform === b.platform && (a.platform === 'canvas' || a.platform === 'gradescope');
  const byNumber = a.upload.number - b.upload.number;
  if (isNumbered) return byNumber || a.batch - b.batch;
  return a.batch - b.batch || (a.platform === b.platform ? byNumber : 0);
}

const foundOf = ({ versions }: ReadAttempt): Found => versions[0].found;

const hasWork = ({ versions: [{ found }] }: ReadAttempt): boolean => found.kind !== 'found' || !found.isSkeleton;

/** The last attempt, unless it is the untouched skeleton or a later batch merely repeats an earlier one. */
export function chooseAttempt(own: readonly OwnedAttempt[], group: string | undefined): Choice | undefined {
  const all = own.toSorted(byAge);
  const isSame = (a: ReadAttempt, b: ReadAttempt) =>
    a.versions.length === b.versions.length &&
    a.versions.every(({ found }) => b.versions.some((it) => isSameProgram(found, it.found)));
  const last = all.findLast(hasWork) ?? all.at(-1);
  if (last === undefined) return undefined;
  const repeated = all.filter((it) => isSame(it, last));
  const attempt = repeated.findLast((it) => it.batch === repeated[0]?.batch) ?? last;
  const others = all.filter((it) => it !== attempt);
  const rivals = others.filter((it) => hasWork(it) && !isSame(it, attempt));
  // The roster's groups may be tutorial groups, whose members work alone.
  const isComparable = (it: OwnedAttempt) => it.platform === attempt.platform || it.batch === attempt.batch;
  const fromOthers = rivals.filter(
    (it) => isComparable(it) && it.author !== attempt.author && foundOf(it).kind === 'found',
  );
  if (group !== undefined && fromOthers.length > 0) {
    const why = `Members of the group ${group} handed in different programs, and only one can count.`;
    const contenders = [attempt, ...fromOthers];
    const versions = contenders.flatMap((it) => it.versions);
    return { attempt, found: { kind: 'refused', why: harmless(why) }, versions, contenders };
  }
  const contenders = [attempt, ...rivals.filter((it) => byAge(it, last) === 0)];
  const why = others.every((it) => byAge(it, attempt) < 0) ? 'is the latest attempt and was' : 'was';
  const replaced = others.filter((it) => it.batch === attempt.batch || !isSame(it, attempt)).map((it) => it.label);
  const tries = replaced.length === 0 ? [] : [`${attempt.label} ${why} used instead of ${replaced.join(', ')}.`];
  const found = withChoices(foundOf(attempt), tries);
  return { attempt, found, versions: contenders.flatMap((it) => it.versions), contenders };
}

/** The attempt that an adjustment names. That line may be older than the student's last upload, so this says so. */
export function chooseClaimed(attempt: OwnedAttempt, own: readonly OwnedAttempt[]): Choice {
  const later = own.filter((it) => byAge(it, attempt) > 0);
  const choices = later.map(({ label }) => `${label} is newer, but an adjustment chooses ${attempt.label}.`);
  return { attempt, found: withChoices(foundOf(attempt), choices), versions: attempt.versions, contenders: [attempt] };
}

const withChoices = (found: Found, sentences: readonly string[]): Found =>
  found.kind === 'found'
    ? { ...found, choices: [...sentences, ...found.choices].map(harmless) }
    : { ...found, why: harmless([found.why, ...sentences].join(' ')) };

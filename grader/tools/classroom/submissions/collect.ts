/** Reads the submissions of a class from a folder or an export. */

import { harmless } from '#engine';
import type { Manifest } from '#grading';
import { UsageError } from '#grading';
import { quoted } from '#views';
import { canvasSheet } from '../roster/canvas.ts';
import { moodleSheet } from '../roster/moodle.ts';
import type { Roster, Sheet } from '../roster/roster.ts';
import { isHandInName, wantsOf } from './hand-in.ts';
import { layoutOf, METADATA, type Platform, type Uploader } from './layouts.ts';
import { ownersOn } from './owners.ts';
import { type Attempt, type Submission, submissionsOf } from './submission.ts';
import { type Entry, inNaturalOrder, limits, readTree } from './tree.ts';

export interface Collected {
  readonly platform: Platform;
  /** Sorted by name. With a roster, everyone on it has one, even without an upload. */
  readonly submissions: readonly Submission[];
  /** The names of entries that are not uploads. */
  readonly strays: readonly string[];
  readonly roster: Roster | undefined;
  /** Undefined if no platform could import these grades. */
  readonly sheet: Sheet | undefined;
}

export interface CollectOptions {
  readonly lab: Manifest;
  /** Called when the uploads are known, so that it can look for a roster that fits them. */
  readonly rosterFor?: (platform: Platform, uploaders: readonly Uploader[]) => Roster | undefined;
}

/** `shown`: the path as the user typed it. Throws a UsageError if it contains no submission. */
export async function collect(path: string, shown: string, { lab, rosterFor }: CollectOptions): Promise<Collected> {
  const wants = wantsOf(lab);
  const all = await readTree(
    path,
    shown,
    (name, size, path) => (name === METADATA && size <= limits.packed) || wants(name, size, path),
  );
  const entries = unwrapped(all, lab);
  const { platform, uploadOf } = layoutOf(entries);
  const strays: string[] = [];
  const byAuthor = new Map<string, Attempt>();
  for (const [top, own] of byTop(entries)) {
    const isFolder = own.some(({ path, problem }) => path.length > 1 || problem !== undefined);
    const upload = uploadOf(top, isFolder);
    if (upload === undefined && top !== METADATA && !/^\.[^.]/.test(top)) strays.push(harmless(top));
    if (upload === undefined) continue;
    // Moodle and Canvas export an attempt's files separately.
    const key = upload.feedbackName === undefined && upload.file === undefined ? top : `/${upload.students[0]?.id}`;
    byAuthor.set(key, [...(byAuthor.get(key) ?? []), { top, upload, entries: own }]);
  }
  const attempts = [...byAuthor.values()];
  const unmatched = submissionsOf(attempts, { lab, platform });
  if (!unmatched.some(({ found }) => found.kind === 'found')) assertIsClass(unmatched, strays, shown, lab);

  const uploaders = attempts.flatMap(([first]) => first?.upload.students ?? []);
  const roster = rosterFor?.(platform, uploaders);
  const submissions = roster
    ? submissionsOf(attempts, { lab, platform, members: roster.members, owners: ownersOn(roster, platform, uploaders) })
    : unmatched;
  const usual = platform === 'moodle' ? moodleSheet() : canvasSheet(lab);
  const sheet = roster?.sheet ?? (submissions.some(({ entry }) => entry) ? usual : undefined);
  return { platform, submissions, strays, roster, sheet };
}

/** If no student has a program, the path or the lab is probably wrong. */
function assertIsClass(
  submissions: readonly Submission[],
  strays: readonly string[],
  shown: string,
  { id, handIn }: Manifest,
): void {
  const [first, second] = submissions;
  if (strays.some((name) => handIn.includes(name)))
    throw new UsageError(
      `${shown} is a single submission. Pass the folder that contains all of them, or grade this one: ` +
        `npx lockstep grade ${id.slice(0, 2)} --path ${quoted(shown)}`,
    );
  if (first === undefined)
    throw new UsageError(
      `${shown} contains no submissions. Expected a folder, zip or tar archive for each student, or an export from ` +
        'Moodle, Canvas or Gradescope.',
    );
  if (second !== undefined && first.found.kind === 'refused')
    throw new UsageError(
      `None of the ${submissions.length} submissions in ${shown} can be graded. Is ${id} the right lab?\n` +
        `${first.name}: ${first.found.why}`,
    );
}

function byTop(entries: readonly Entry[]): Map<string, Entry[]> {
  const groups = new Map<string, Entry[]>();
  for (const entry of inNaturalOrder(entries)) {
    const [top = ''] = entry.path;
    if (!groups.has(top)) groups.set(top, []);
    groups.get(top)?.push(entry);
  }
  return groups;
}

/**
 * Strips a folder that wraps the whole class. It is not a student's folder if it contains an export or several
 * students' programs.
 */
function unwrapped(entries: readonly Entry[], lab: Manifest): readonly Entry[] {
  if (new Set(entries.map(({ path }) => path[0])).size !== 1) return entries;
  const inner = entries.flatMap((it) => (it.path[1] ? [{ ...it, path: it.path.slice(1) }] : []));
  if (inner.length === 0 || layoutOf(entries).platform !== 'folders') return entries;
  const isTelling = (name = '') => name === METADATA || isHandInName(name, lab);
  const telling = inner.filter(({ path, bytes }) => bytes && isTelling(path.at(-1)));
  const owners = new Set(telling.map(({ path }) => (path.length > 1 ? path[0] : '')));
  if (layoutOf(inner).platform !== 'folders') return inner;
  if (owners.has('') || owners.has('labs')) return entries;
  const deeper = owners.size > 1 ? inner : unwrapped(inner, lab);
  return owners.size > 1 || deeper !== inner ? deeper : entries;
}

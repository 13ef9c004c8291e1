/** Reads the submissions of a class from one or more folders or exports. */

import { didYouMean } from '../../../engine/base/nearest.ts';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { quoted } from '../../../views/reports/commands.ts';
import type { Assignment } from '../../course/assignments.ts';
import { canvasSheet } from '../roster/canvas.ts';
import { moodleSheet } from '../roster/moodle.ts';
import type { Roster, Sheet } from '../roster/roster.ts';
import { isBelow, type ReadAttempt, readAttempt } from './attempts.ts';
import { type Batch, readBatch, type Source, type Stray } from './batch.ts';
import type { Attempt, Platform } from './layouts.ts';
import { type Owners, ownersOn } from './owners.ts';
import { type Claim, type Claims, type Submission, submissionsOf } from './submission.ts';

export interface Collected {
  /** That of the first batch that is an export. */
  readonly platform: Platform;
  readonly batches: readonly Omit<Batch, 'attempts' | 'strays'>[];
  /** Sorted by name. With a roster, everyone on it has one, even without an upload. */
  readonly submissions: readonly Submission[];
  /** The labels of the top-level entries that belong to uploads, and the other entries. */
  readonly labels: readonly string[];
  readonly strays: readonly Stray[];
  readonly roster: Roster | undefined;
  /** Undefined if no platform could import these grades. */
  readonly sheet: Sheet | undefined;
}

export interface CollectOptions {
  readonly assignment: Assignment;
  /** Gets the attempts that are known so far, so that it can look for a roster that fits them. */
  readonly rosterFor?: (attempts: readonly Attempt[]) => Roster | undefined;
  readonly claimsOf?: (students: readonly Submission[]) => Claims;
  /** The uploads that are from nobody in the class. They are set aside before anything is matched. */
  readonly dismissals?: readonly Claim[];
}

/** `sources`: the batches, oldest first. Throws a UsageError if one contains no submission. */
export async function collect(sources: readonly Source[], options: CollectOptions): Promise<Collected> {
  const { assignment, rosterFor, claimsOf, dismissals = [] } = options;
  const { lab } = assignment;
  const batches: Batch[] = [];
  const all: ReadAttempt[] = [];
  for (const source of sources) {
    const earlier = all.flatMap(({ upload }) => upload.students.map(({ id }) => id));
    let known: Roster | undefined;
    const batch = await readBatch(source, batches.length, {
      lab,
      earlier,
      roster: () => (known ??= rosterFor?.(all)),
    });
    const read = batch.attempts.map((it) => readAttempt(it, lab));
    assertIsClass(batch, read, lab);
    batches.push(batch);
    all.push(...read);
  }
  const skipped = batches.flatMap((it) => it.strays);
  const dismissed = dismissedAmong(all, skipped, dismissals);
  const attempts = all.filter(({ label }) => !dismissed.has(label));
  const strays = [
    ...skipped.filter(({ label }) => !dismissed.has(label)),
    ...[...dismissed.keys()].map((label): Stray => ({ label, kind: 'dismissed' })),
  ];
  const roster = rosterFor?.(attempts);
  const matching = { strays, ...(roster && ownersOn(roster, attempts)) };
  const matched = submissionsOf(attempts, matching);
  const claims = claimsOf?.(matched);
  assertUnowned(all, dismissed, matching.owners, claims);
  const submissions = claims?.size ? submissionsOf(attempts, { ...matching, claims }) : matched;
  const platform = batches.find((it) => it.platform !== 'folders')?.platform ?? 'folders';
  const usual = platform === 'moodle' ? moodleSheet() : canvasSheet(assignment);
  return {
    platform,
    batches: batches.map(({ attempts, strays, ...rest }) => rest),
    submissions,
    labels: attempts.flatMap(({ parts }) => parts.toReversed().map(({ label }) => label)),
    strays,
    roster,
    sheet: roster?.sheet ?? (submissions.some(({ entry }) => entry) ? usual : undefined),
  };
}

/** The label of each entry that is dismissed → the place of that line. Throws a UsageError if a line names none. */
function dismissedAmong(attempts: readonly Attempt[], strays: readonly Stray[], dismissals: readonly Claim[]) {
  const uploads = [...attempts.map(({ parts }) => parts), ...strays.map((it) => [it])];
  const dismissed = new Map<string, string>();
  for (const { path, place } of dismissals) {
    const entries = uploads.find((it) => it.some(({ label }) => isBelow(label, path)));
    if (entries === undefined) {
      const known = uploads.flat().map(({ label }) => harmless(label));
      throw new UsageError(
        `${place}: There is no upload "${path}".${didYouMean(path, known)} If you have removed it, delete the line.`,
      );
    }
    for (const { label } of entries) dismissed.set(label, place);
  }
  return dismissed;
}

/** A line must not cost a student their work, as it would if they joined the roster after it was written. */
function assertUnowned(
  attempts: readonly ReadAttempt[],
  dismissed: ReadonlyMap<string, string>,
  owners: Owners | undefined,
  claims: Claims = new Map(),
): void {
  for (const { label, upload, platform, parts } of attempts.filter((it) => dismissed.has(it.label))) {
    const onRoster = upload.students.flatMap((uploader) => {
      const ownership = owners?.(uploader, platform);
      return ownership?.kind === 'certain' ? ownership.members.map(({ id }) => id) : [];
    });
    const claimants = [...claims].flatMap(([id, { path }]) => (parts.some((it) => isBelow(it.label, path)) ? id : []));
    const [owner] = [...onRoster, ...claimants];
    if (owner !== undefined)
      throw new UsageError(
        `${dismissed.get(label)}: ${harmless(label)} cannot be dismissed, because it belongs to ${harmless(owner)}. ` +
          'Delete the line.',
      );
  }
}

/** If no student has a program, the path or the lab is probably wrong. */
function assertIsClass({ shown, strays }: Batch, attempts: readonly ReadAttempt[], { id, handIn }: Manifest): void {
  if (attempts.some(({ versions }) => versions[0].found.kind === 'found')) return;
  const [first, second] = attempts;
  if (strays.some(({ label }) => handIn.includes(label.replace(/.*\//, ''))))
    throw new UsageError(
      `${shown} is a single submission. Pass the folder that contains all of them, or grade this one: ` +
        `npx lockstep grade ${id.slice(0, 2)} --path ${quoted(shown)}`,
    );
  if (first === undefined)
    throw new UsageError(
      `${shown} contains no submissions. Expected a folder, zip or tar archive for each student, or an export from ` +
        'Moodle, Canvas or Gradescope.',
    );
  const [{ found }] = first.versions;
  if (second !== undefined && found.kind === 'refused')
    throw new UsageError(
      `None of the ${attempts.length} submissions in ${shown} can be graded. Is ${id} the right lab?\n` +
        `${first.label}: ${found.why}`,
    );
}

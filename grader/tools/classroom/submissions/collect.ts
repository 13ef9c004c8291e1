/** Reads the submissions of a class from a folder or an export. */

import { harmless } from '#engine';
import type { Manifest } from '#grading';
import { UsageError } from '#grading';
import { quoted } from '#views';
import { type Found, findHandIn, wantsOf } from './hand-in.ts';
import { layoutOf, METADATA, type Platform, type Student, type Upload } from './layouts.ts';
import { ARCHIVE, type Entry, inNaturalOrder, limits, readTree } from './tree.ts';

export interface Submission extends Student {
  /**
   * The name of this student's feedback folder: safe on every file system, and unique even on case-insensitive ones.
   */
  readonly folder: string;
  /** The id from which the seeds are drawn: the same for all members of a group. */
  readonly team: string;
  readonly isLate: boolean;
  /** See `Upload`. */
  readonly feedbackName: string | undefined;
  readonly found: Found;
}

export interface Collected {
  readonly platform: Platform;
  /** Sorted by name. */
  readonly submissions: readonly Submission[];
  /** The names of entries that belong to no student. */
  readonly strays: readonly string[];
}

export interface CollectOptions {
  readonly lab: Manifest;
  /** In ms since 1970. */
  readonly due?: number | undefined;
}

interface Part {
  readonly top: string;
  readonly upload: Upload;
  readonly entries: readonly Entry[];
}

/** `shown`: the path as the user typed it. Throws a UsageError if it contains no submission. */
export async function collect(path: string, shown: string, options: CollectOptions): Promise<Collected> {
  const wants = wantsOf(options.lab);
  const all = await readTree(
    path,
    shown,
    (name, size) => (name === METADATA && size <= limits.packed) || wants(name, size),
  );
  const entries = unwrapped(all);
  const layout = layoutOf(entries, options.due);
  const strays: string[] = [];
  const byStudent = new Map<string, { student: Student; parts: Part[] }>();
  for (const [top, own] of byTop(entries)) {
    const isFolder = own.some(({ path, problem }) => path.length > 1 || problem !== undefined);
    const upload = layout.uploadOf(top, isFolder);
    if (upload === undefined && top !== METADATA && !/^\.[^.]/.test(top)) strays.push(harmless(top));
    if (upload === undefined) continue;
    for (const student of upload.students) {
      const parts = [...(byStudent.get(student.id)?.parts ?? []), { top, upload, entries: own }];
      byStudent.set(student.id, { student, parts });
    }
  }
  const taken = new Set<string>();
  const keyOf = ({ student }: { student: Student }) => `${student.name.toLowerCase()}\0${student.id}`;
  const submissions = [...byStudent.values()]
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
    .map(({ student, parts }) => ({
      name: harmless(student.name).trim(),
      id: harmless(student.id),
      folder: folderOf(student, taken),
      ...submissionOf(parts, options),
    }));
  const collected = { platform: layout.platform, submissions, strays };
  if (!submissions.some(({ found }) => found.kind === 'found')) assertIsClass(collected, shown, options.lab);
  return collected;
}

/** If no student has a program, the path or the lab is probably wrong. */
function assertIsClass({ submissions, strays }: Collected, shown: string, { id, handIn }: Manifest): void {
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
function unwrapped(entries: readonly Entry[]): readonly Entry[] {
  if (new Set(entries.map(({ path }) => path[0])).size !== 1) return entries;
  const inner = entries.flatMap((it) => (it.path[1] ? [{ ...it, path: it.path.slice(1) }] : []));
  if (inner.length === 0 || layoutOf(entries, undefined).platform !== 'folders') return entries;
  const owners = new Set(inner.flatMap(({ path, bytes }) => (bytes ? [path.length > 1 ? path[0] : ''] : [])));
  if (layoutOf(inner, undefined).platform !== 'folders') return inner;
  if (owners.has('') || owners.has('labs')) return entries;
  const deeper = owners.size > 1 ? inner : unwrapped(inner);
  return owners.size > 1 || deeper !== inner ? deeper : entries;
}

function submissionOf(given: readonly Part[], { lab }: CollectOptions) {
  const parts = given.toSorted((a, b) => a.upload.number - b.upload.number);
  const { upload: last, top } = parts.at(-1) as Part; // every student has at least one part
  const counted = parts.filter(({ upload }) => upload.file !== undefined || upload.number === last.number);
  const entries = counted.flatMap(({ top, upload, entries }) => {
    // Platforms put the student's name into the upload's name, and feedback for a group must not show it.
    const head =
      upload.file ?? (upload.feedbackName === undefined && (counted.length > 1 || ARCHIVE.test(top)) ? top : []);
    return entries.map((entry) => ({ ...entry, path: [head, entry.path.slice(1)].flat() }));
  });
  const found = findHandIn(entries, lab);
  const earlier = parts.filter((part) => !counted.includes(part)).map((part) => part.top);
  const tries =
    earlier.length === 0 ? [] : [`${top} is the latest attempt and was used instead of ${earlier.join(', ')}.`];
  return {
    team: teamOf(last.students.map(({ id }) => id)),
    isLate: counted.some(({ upload }) => upload.isLate),
    feedbackName: last.feedbackName,
    found:
      found.kind === 'found'
        ? { ...found, choices: [...tries, ...found.choices].map(harmless) }
        : { ...found, why: harmless([found.why, ...tries].join(' ')) },
  };
}

/** An id that `officialKeyOf` accepts, whatever the names contain. */
export const teamOf = (ids: readonly string[]): string =>
  (ids.map((id) => id.toLowerCase()).sort()[0] ?? '').replace(/[\p{C}\p{Zl}\p{Zp}\ufffd]/gu, '?').trim() || '?';

function folderOf({ name, id }: Student, taken: Set<string>): string {
  const safe = (text: string) =>
    [...text.replace(/[^\p{L}\p{M}\p{N}@._-]+/gu, '-')]
      .slice(0, 30)
      .join('')
      .replace(/^[.-]+|[.-]+$/g, '');
  const base = [...new Set([safe(name), safe(id)])].filter((it) => it !== '').join('-') || 'student';
  // Windows reserves these for devices.
  let folder = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i.test(base) ? `_${base}` : base;
  for (let nth = 2; taken.has(folder.toLowerCase()); nth++) folder = `${base}-${nth}`;
  taken.add(folder.toLowerCase());
  return folder;
}

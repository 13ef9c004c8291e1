/** Turns uploads into one submission per student: chooses the attempt that counts, and adds what the roster knows. */
import { isDeepStrictEqual } from 'node:util';
import { harmless } from '#engine';
import type { Manifest } from '#grading';
import type { Member, Student } from '../roster/roster.ts';
import { type Found, findHandIn } from './hand-in.ts';
import type { Platform, Upload, Uploader } from './layouts.ts';
import type { Owners } from './owners.ts';
import { ARCHIVE, type Entry } from './tree.ts';

export interface Submission extends Member {
  /** False if there is a roster, and this student is not on it. */
  readonly isEnrolled: boolean;
  /** Without a roster: the other uploads whose names suggest the same student. */
  readonly lookalikes: readonly string[];
  /** Whether the upload is that of Moodle's default group, which has everyone who is not in exactly one group. */
  readonly isDefaultGroup?: boolean;
  /** The name of this student's feedback folder: safe on every file system, and unique even if case is ignored. */
  readonly folder: string;
  /** The id from which the seeds are drawn: the same for all members of a group. */
  readonly team: string;
  /**
   * The feedback to upload to the platform: the `feedbackName` of the upload, and the folder that it comes from. In a
   * group, only one member has this, and the folder is the group's own, because all members see it.
   */
  readonly returned: { readonly name: string; readonly folder: string } | undefined;
  readonly found: Found | { readonly kind: 'missing'; readonly why: string };
}

interface Part {
  readonly top: string;
  readonly upload: Upload;
  readonly entries: readonly Entry[];
}

/** Top-level entries that were handed in together. Never empty. */
export type Attempt = readonly Part[];

interface Options {
  readonly lab: Manifest;
  readonly platform: Platform;
  readonly members?: readonly Member[];
  readonly owners?: Owners;
}

type Read = ReturnType<typeof read> & { readonly students: readonly Member[] };

/** Sorted by name. */
export function submissionsOf(attempts: readonly Attempt[], options: Options): Submission[] {
  const { lab, platform, members = [], owners } = options;
  const byId = new Map(members.map((member) => [member.id, { member, isEnrolled: true, own: [] as Read[] }]));
  for (const attempt of attempts.map((it) => read(it, lab))) {
    const students = attempt.upload.students.flatMap((uploader) => {
      const known = owners?.(uploader) ?? [];
      if (known.length > 0) return known.map((member) => ({ member, isEnrolled: true }));
      // "ada/" and "ada.zip" may be two people, and an id from an export may be somebody else's on the roster.
      let { id } = uploader;
      const isTaken = () => byId.has(id) && (platform === 'folders' || members.some((it) => it.id === id));
      for (let nth = 2; isTaken(); nth++) id = `${uploader.id} #${nth}`;
      return [{ member: { name: uploader.name, id, aliases: [] }, isEnrolled: owners === undefined }];
    });
    const all = [...new Map(students.map((it) => [it.member.id, it])).values()];
    const shared = { ...attempt, students: all.map(({ member }) => member) };
    for (const it of all) byId.set(it.member.id, { ...it, own: [...(byId.get(it.member.id)?.own ?? []), shared] });
  }

  const keyOf = ({ member }: { member: Student }) => `${member.name.toLowerCase()}\0${member.id}`;
  const sorted = [...byId.values()].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  const stemOf = (own: readonly Read[]) => (owners ? undefined : own[0]?.upload.students[0]?.stem?.toLowerCase());
  const taken = new Set<string>();
  const answered = new Set<Read>();
  return sorted.map(({ member, isEnrolled, own }): Submission => {
    const alike = sorted.filter((it) => it.own !== own && stemOf(own) && stemOf(it.own) === stemOf(own));
    const student = {
      ...member,
      name: harmless(member.name).trim(),
      id: harmless(member.id),
      isEnrolled,
      lookalikes: alike.map((it) => harmless(it.own[0]?.top ?? '')),
      folder: folderOf(member, taken),
    };
    const chosen = choose(own, member.group);
    if (chosen === undefined) {
      const found = { kind: 'missing', why: 'Nothing was handed in.' } as const;
      return { ...student, group: undefined, team: teamOf([member.id]), returned: undefined, found };
    }
    const { attempt, found } = chosen;
    const { upload, students } = attempt;
    const name = upload.feedbackName;
    const group = students.length > 1 ? member.group : undefined;
    const returned =
      name && isEnrolled && !answered.has(attempt)
        ? { name, folder: group === undefined ? student.folder : folderOf({ name: 'group', id: group }, taken) }
        : undefined;
    answered.add(attempt);
    const keys = students.length === 1 && isEnrolled ? (upload.students[0] as Uploader).keys : undefined;
    return {
      ...student,
      group: group && harmless(group),
      entry: member.entry ?? (keys && { keys }),
      submitted: upload.submitted ?? member.submitted ?? students.find((it) => it.submitted)?.submitted,
      isLate: attempt.isLate ?? member.isLate,
      team: teamOf(students.map(({ id }) => id)),
      isDefaultGroup: name === '',
      returned,
      found,
    };
  });
}

function read(attempt: Attempt, lab: Manifest) {
  const parts = attempt.toSorted((a, b) => a.upload.number - b.upload.number);
  const { upload, top } = parts.at(-1) as Part; // an attempt is never empty
  const entries = parts.flatMap(({ top, upload, entries }) => {
    // Platforms put the student's name into the upload's name, and feedback for a group must not show it.
    const head = upload.file ?? (upload.feedbackName === undefined && ARCHIVE.test(top) ? top : []);
    return entries.map((entry) => ({ ...entry, path: [head, entry.path.slice(1)].flat() }));
  });
  const isLate = parts.some((it) => it.upload.isLate) || upload.isLate;
  return { top, upload, isLate, found: findHandIn(entries, lab) };
}

/** The last attempt, unless it is the untouched skeleton and an earlier one is not. */
function choose(
  own: readonly Read[],
  group: string | undefined,
): { readonly attempt: Read; readonly found: Found } | undefined {
  const all = own.toSorted((a, b) => a.upload.number - b.upload.number);
  const attempt = all.findLast(({ found }) => found.kind !== 'found' || !found.isSkeleton) ?? all.at(-1);
  if (attempt === undefined) return undefined;
  const { top, upload, found } = attempt;
  const others = all.filter((it) => it !== attempt);
  // The roster's groups may be tutorial groups, whose members work alone.
  const authorOf = ({ upload: { students } }: Read) => (students[0]?.stem ?? students[0]?.id)?.toLowerCase();
  const isRival = (it: Read) =>
    authorOf(it) !== authorOf(attempt) &&
    it.found.kind === 'found' &&
    !it.found.isSkeleton &&
    !(found.kind === 'found' && isDeepStrictEqual(it.found.handIn, found.handIn));
  if (group !== undefined && others.some(isRival)) {
    const why = `Members of the group ${group} handed in different programs, and only one can count.`;
    return { attempt, found: { kind: 'refused', why: harmless(why) } };
  }
  const why = others.every((it) => it.upload.number < upload.number) ? 'is the latest attempt and was' : 'was';
  const tries = others.length === 0 ? [] : [`${top} ${why} used instead of ${others.map((it) => it.top).join(', ')}.`];
  return {
    attempt,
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

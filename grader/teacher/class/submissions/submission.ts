/** Turns uploads into one submission per student: chooses the attempt that counts, and adds what the roster knows. */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Found } from '../../../grading/work/versions.ts';
import { teamOf } from '../../../student/hand-in/team.ts';
import type { Member, Student, Timing } from '../roster/roster.ts';
import {
  byAge,
  type Choice,
  choose,
  chooseClaimed,
  isBelow,
  type NamedVersion,
  type OwnedAttempt,
  type ReadAttempt,
} from './attempts.ts';
import type { Stray } from './batch.ts';
import { type Owners, readingsOf } from './owners.ts';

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
  /** The label of the upload that counts. */
  readonly upload?: string | undefined;
  /** The labels of all of this student's entries, by what became of them. */
  readonly entries?: { readonly used: readonly string[]; readonly superseded: readonly string[] };
  /** Present if more than one program could count. Unless `found` is refused, it is the first of them. */
  readonly versions?: readonly NamedVersion[] | undefined;
  /** See `Work`. */
  readonly unclaimed?: readonly string[] | undefined;
}

/** Student id → the path that an adjustment names as that student's upload, and the place of its line. */
export type Claims = ReadonlyMap<string, { readonly path: string; readonly place: string }>;

interface Options {
  readonly members?: readonly Member[] | undefined;
  readonly owners?: Owners | undefined;
  readonly strays: readonly Stray[];
  readonly claims?: Claims;
}

interface Owner {
  readonly member: Member;
  /** `roster`: on it, or there is none. `maybe`: perhaps on it under another name. */
  readonly enrolment: 'roster' | 'maybe' | 'no';
  readonly own: readonly OwnedAttempt[];
  readonly claimed?: OwnedAttempt;
}

/** Sorted by name. Throws a UsageError if a claim names no upload. */
export function submissionsOf(attempts: readonly ReadAttempt[], options: Options): Submission[] {
  const keyOf = ({ member }: Owner) => `${member.name.toLowerCase()}\0${member.id}`;
  const all = withClaims(ownersOf(attempts, options), options).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  const unclaimed = [
    ...all.flatMap(({ enrolment, own }) => (enrolment === 'maybe' ? own : [])),
    ...options.strays.filter(({ kind }) => kind === 'work'),
  ].map(({ label }) => harmless(label));
  const stems = all.map(({ member }) => readingsOf(member.name).at(-1)?.stem.toLowerCase());
  const isFolder = ({ own }: Owner) => own[0]?.platform === 'folders';
  const taken = new Set<string>();
  const answered = new Set<string>();
  return all.map((owner, place): Submission => {
    const { member, own, claimed } = owner;
    const isEnrolled = owner.enrolment === 'roster';
    const alike = all.filter((it, nth) => it !== owner && stems[nth] === stems[place] && [it, owner].some(isFolder));
    const student = {
      ...member,
      name: harmless(member.name).trim(),
      id: harmless(member.id),
      group: member.group && harmless(member.group),
      isEnrolled,
      lookalikes: options.owners ? [] : alike.map((it) => harmless(it.own[0]?.label ?? '')),
      folder: folderOf(member, taken),
    };
    const chosen = claimed ? chooseClaimed(claimed, own) : choose(own, member.group);
    if (chosen === undefined) {
      const found = { kind: 'missing', why: 'Nothing was handed in.' } as const;
      const doubts = unclaimed.length === 0 ? {} : { unclaimed };
      return { ...student, ...doubts, team: teamOf([member.id]), returned: undefined, found };
    }
    const { attempt, found, versions, contenders } = chosen;
    const { students } = attempt;
    // Work that came by email is still answered through the platform, if there is an earlier upload there.
    const { upload } = [attempt, ...own].find((it) => it.platform !== 'folders') ?? attempt;
    const name = upload.feedbackName;
    const group = students.length > 1 ? member.group : undefined;
    const returned =
      name && isEnrolled && !answered.has(name)
        ? { name, folder: group === undefined ? student.folder : folderOf({ name: 'group', id: group }, taken) }
        : undefined;
    answered.add(name ?? '');
    const keys = students.length === 1 && isEnrolled ? upload.students[0]?.keys : undefined;
    const used = labelsOf(contenders);
    return {
      ...student,
      ...timingOf(chosen, owner),
      entry: member.entry ?? (keys && { keys }),
      team: teamOf(students.map(({ id }) => id)),
      isDefaultGroup: name === '' && group !== undefined,
      returned,
      found,
      upload: harmless(attempt.label),
      entries: { used, superseded: labelsOf(own).filter((it) => !used.includes(it)) },
      versions: versions.length > 1 ? versions : undefined,
    };
  });
}

const labelsOf = (attempts: readonly ReadAttempt[]): string[] =>
  attempts.flatMap(({ parts }) => parts.map(({ label }) => label));

function timingOf({ attempt }: Choice, { member, own, claimed }: Owner): Timing {
  const { upload, students, batch, platform } = attempt;
  return {
    submitted: upload.submitted ?? member.submitted ?? students.find((it) => it.submitted)?.submitted,
    isLate: upload.isLate ?? member.isLate,
    isAdded: batch > 0 && (platform !== 'canvas' || upload.isLate),
    hasLater: claimed !== undefined && upload.submitted === undefined && own.some((it) => byAge(it, claimed) > 0),
  };
}

/** Everyone on the roster, and a student for each upload that is nobody's. */
function ownersOf(attempts: readonly ReadAttempt[], { members = [], owners }: Options): Owner[] {
  const byId = new Map<string, Owner>(members.map((member) => [member.id, { member, enrolment: 'roster', own: [] }]));
  for (const attempt of attempts) {
    const { platform, batch } = attempt;
    let { upload } = attempt;
    let author = upload.students[0]?.id ?? '';
    const students = new Map<string, Omit<Owner, 'own'>>();
    for (const uploader of upload.students) {
      const { members: known = [], isCertain, reading } = owners?.(uploader, platform) ?? {};
      for (const member of known) students.set(member.id, { member, enrolment: 'roster' });
      if (known.length > 0 && reading !== undefined && platform === 'folders') {
        upload = { ...upload, number: reading.number, isLate: reading.isLate || undefined };
        author = reading.stem;
      }
      if (known.length > 0) continue;
      // "ada/" and "ada.zip" may be two people, and an id from an export may be somebody else's on the roster.
      let { id } = uploader;
      const isAnother = (it: OwnedAttempt) => it.batch === batch && platform !== 'gradescope';
      const isTaken = () => members.some((it) => it.id === id) || byId.get(id)?.own.some(isAnother);
      for (let nth = 2; isTaken(); nth++) id = `${uploader.id} #${nth}`;
      const enrolment = owners === undefined ? 'roster' : isCertain ? 'no' : 'maybe';
      students.set(id, { member: byId.get(id)?.member ?? { name: uploader.name, id, aliases: [] }, enrolment });
    }
    const owned = {
      ...attempt,
      upload,
      author: author.toLowerCase(),
      students: [...students.values()].map((it) => it.member),
    };
    for (const [id, it] of students) byId.set(id, { ...it, own: [...(byId.get(id)?.own ?? []), owned] });
  }
  return [...byId.values()];
}

function withClaims(all: readonly Owner[], { claims, owners }: Options): Owner[] {
  const attempts = all.flatMap(({ own }) => own);
  const claimOf = ({ member }: Owner) => claims?.get(harmless(member.id));
  const adopted = new Set<OwnedAttempt>();
  const updated = all.map((owner): Owner => {
    const claim = claimOf(owner);
    if (claim === undefined) return owner;
    const { path, place } = claim;
    const attempt = attempts.find(({ parts }) => parts.some(({ label }) => isBelow(label, path)));
    const named = attempt?.versions.filter(({ files }) => files.some((file) => isBelow(path, file))) ?? [];
    const isWhole = attempt?.parts.some(({ label }) => isBelow(path, label));
    const [first, ...rest] = named.length === 0 && isWhole ? (attempt?.versions ?? []) : named;
    if (attempt === undefined || first === undefined) {
      const known = attempts.flatMap(({ versions }) => versions.map((it) => it.path));
      throw new UsageError(
        `${place}: No upload has a program at "${path}".${didYouMean(path, known)} uploads.csv lists the uploads. ` +
          'A single file must be put in a folder first.',
      );
    }
    const claimed: OwnedAttempt = { ...attempt, versions: [first, ...rest] };
    if (owner.own.includes(attempt)) return { ...owner, claimed };
    adopted.add(attempt);
    // The time belongs to the upload, whoever gets its grade.
    const upload = { ...attempt.upload };
    upload.submitted ??= attempt.students.find((it) => it.submitted)?.submitted;
    if (attempt.platform === 'folders' && readingsOf(attempt.author).at(-1)?.isLate) upload.isLate = true;
    const partners = all.filter(({ own, enrolment }) => owners && enrolment === 'roster' && own.includes(attempt));
    const students = [...partners, ...all.filter((it) => claimOf(it)?.path === path)].map((it) => it.member);
    return { ...owner, claimed: { ...claimed, upload, students } };
  });
  // Such a student was only the name of an upload, which has turned out to be someone else's.
  const isOnlyAName = ({ enrolment, own, claimed }: Owner) =>
    (owners === undefined ? own[0]?.platform === 'folders' : enrolment !== 'roster') &&
    claimed === undefined &&
    own.every((it) => adopted.has(it));
  return updated.filter((it) => !isOnlyAName(it));
}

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

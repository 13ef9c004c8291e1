/** Turns uploads into one submission per student: chooses the attempt that counts, and adds what the roster knows. */
import { posix } from 'node:path';
import { didYouMean } from '../../../engine/base/nearest.ts';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Found } from '../../../grading/work/versions.ts';
import type { Work } from '../gradebook/grade.ts';
import { byNameAndId, type Member, type Student, type Timing } from '../roster/roster.ts';
import {
  byAge,
  type Choice,
  chooseAttempt,
  chooseClaimed,
  isBelow,
  type NamedVersion,
  type OwnedAttempt,
  type ReadAttempt,
} from './attempts.ts';
import type { Stray } from './batch.ts';
import { suggestionsFor, type Unmatched } from './likeness.ts';
import { caseless, folded, lateMarkIn, namesBoth, readingsOf } from './names.ts';
import type { Owners } from './owners.ts';
import { teamOf } from './team.ts';

export interface Submission extends Member, Pick<Work, 'unclaimed' | 'closest' | 'guesses' | 'unconfirmed'> {
  /** False if there is a roster, and this student is not known to be on it. */
  readonly isEnrolled: boolean;
  /** Without a roster: the other uploads whose names suggest the same student. */
  readonly lookalikes: readonly string[];
  /** For an upload that may be from anyone on the roster: the students whose names are closest, if any is close. */
  readonly closestStudents?: readonly Student[] | undefined;
  /** Whether the upload is that of Moodle's default group, which has everyone who is not in exactly one group. */
  readonly isDefaultGroup?: boolean;
  /** The name of this student's feedback folder: safe on every file system, and unique even if case is ignored. */
  readonly folder: string;
  /** The same for all members of a group. If an older folder has seeds for each student, they come from it. */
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
}

/** The path that an adjustment of the kind `upload` names, and the place of its line. */
export interface Claim {
  readonly path: string;
  readonly place: string;
}

/** By student id. */
export type Claims = ReadonlyMap<string, Claim>;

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
  /** Only the attempts that are certainly theirs. */
  readonly own: readonly OwnedAttempt[];
  /** The attempts that seem to be theirs. Until it is claimed, each belongs to a stand-in who is not on the roster. */
  readonly guessed?: readonly { readonly attempt: OwnedAttempt; readonly why: string }[] | undefined;
  /** For such a stand-in. See `Work`. */
  readonly unconfirmed?: string | undefined;
  readonly claimed?: OwnedAttempt;
  /** Whether `claimed` is another student's own upload. */
  readonly isBorrowed?: boolean;
}

/** Sorted by name. Throws a UsageError if a claim names no upload. */
export function submissionsOf(attempts: readonly ReadAttempt[], options: Options): Submission[] {
  const all = withClaims(ownersOf(attempts, options), options).sort((a, b) => byNameAndId(a.member, b.member));
  const suggestions = suggestionsFor(
    unmatchedIn(all, options),
    all.flatMap(({ enrolment, member }) => (enrolment === 'roster' ? member : [])),
  );
  const stems = all.map(({ member }) => folded(readingsOf(member.name).at(-1)?.stem ?? ''));
  const isFolder = ({ own }: Owner) => own[0]?.platform === 'folders';
  const taken = new Set<string>();
  // The folder that has a student's name must not go to a stranger with a similar one.
  const enrolledOwners = all.filter(({ enrolment }) => enrolment === 'roster');
  const folders = new Map(enrolledOwners.map((it) => [it, takeFileName(it.member, taken)]));
  const answered = new Set<string>();
  return all.map((owner, place): Submission => {
    const { member, own, claimed } = owner;
    const isEnrolled = owner.enrolment === 'roster';
    const alike = all.filter((it, nth) => it !== owner && stems[nth] === stems[place] && [it, owner].some(isFolder));
    const unclaimed = suggestions.pathsFor(member);
    const closest = unclaimed.filter((path) => suggestions.closestTo(path).includes(member));
    const student = {
      ...member,
      name: harmless(member.name).trim(),
      id: harmless(member.id),
      group: member.group && harmless(member.group),
      isEnrolled,
      lookalikes: options.owners ? [] : alike.map((it) => harmless(it.own[0]?.label ?? '')),
      folder: folders.get(owner) ?? takeFileName(member, taken),
      guesses: guessesOf(owner),
      unconfirmed: owner.unconfirmed,
      ...(closest.length > 0 && { closest }),
    };
    const chosen = claimed ? chooseClaimed(claimed, own) : chooseAttempt(own, member.group);
    if (chosen === undefined) {
      const paths = student.guesses?.map(({ path }) => path).join(' or ');
      const why = paths
        ? `If ${paths} is theirs, confirm that with an adjustment of the kind "upload".`
        : 'Nothing was handed in.';
      const found = { kind: 'missing', why } as const;
      const doubts = unclaimed.length === 0 ? {} : { unclaimed };
      return { ...student, ...doubts, team: teamOf([member.id]), returned: undefined, found };
    }
    const { attempt, found, versions, contenders } = chosen;
    // Once a co-author has been confirmed, the whole group is one team.
    const confirmed = all.find((it) => it.isBorrowed && it.claimed?.label === attempt.label)?.claimed;
    const { students } = options.owners && confirmed && attempt.upload.students.length > 1 ? confirmed : attempt;
    // Work that came by email is still answered through the platform, if there is an earlier upload there.
    const { upload } = (owner.isBorrowed ? own : [attempt, ...own]).find((it) => it.platform !== 'folders') ?? {};
    const name = upload?.feedbackName;
    const group = students.length > 1 ? member.group : undefined;
    let returned: Submission['returned'];
    if (name && isEnrolled && !answered.has(name)) {
      const folder = group === undefined ? student.folder : takeFileName({ name: 'group', id: group }, taken);
      returned = { name, folder };
    }
    answered.add(name ?? '');
    const keys = students.length === 1 && isEnrolled ? upload?.students[0]?.keys : undefined;
    const used = labelsOf(contenders);
    const namesakes = owner.enrolment === 'maybe' ? suggestions.closestTo(harmless(attempt.label)) : [];
    return {
      ...student,
      ...timingOf(chosen, owner, options),
      entry: member.entry ?? (keys && { keys }),
      team: teamOf(students.map(({ id }) => id)),
      isDefaultGroup: name === '' && group !== undefined,
      returned,
      found,
      upload: harmless(attempt.label),
      entries: { used, superseded: labelsOf(own).filter((it) => !used.includes(it)) },
      versions: versions.length > 1 ? versions : undefined,
      ...(namesakes.length > 0 && { closestStudents: namesakes.map(({ name, id }) => ({ name, id })) }),
    };
  });
}

/** The uploads and stray files that could be the work of anyone who has none. */
function unmatchedIn(all: readonly Owner[], { strays }: Options): Unmatched[] {
  const uploads = all
    .filter(({ enrolment }) => enrolment === 'maybe')
    .flatMap(({ member, own }) => own.map(({ label }) => ({ path: harmless(label), name: member.name })));
  const files = strays
    .filter(({ kind }) => kind === 'work')
    .map(({ label }) => ({ path: harmless(label), name: posix.parse(label).name }));
  return [...uploads, ...files];
}

const labelsOf = (attempts: readonly ReadAttempt[]): string[] =>
  attempts.flatMap(({ parts }) => parts.map(({ label }) => label));

/** Each version has a path of its own, so that confirming the owner does not choose one unnoticed. */
function guessesOf({ guessed = [] }: Owner): Work['guesses'] {
  const guesses = guessed.flatMap(({ attempt: { label, versions }, why }) =>
    versions.map(({ path }) => ({ path: versions.length > 1 ? path : harmless(label), why })),
  );
  return guesses.length === 0 ? undefined : guesses;
}

function timingOf({ attempt }: Choice, { member, own, claimed, enrolment }: Owner, { owners }: Options): Timing {
  const { upload, students, batch, platform } = attempt;
  // Otherwise the student's name was taken from this upload, and cannot explain anything in it.
  const isNameKnown = owners ? enrolment === 'roster' : !labelsOf(own).includes(attempt.label);
  const mark = lateMarkIn(upload.students[0]?.name ?? '', platform, isNameKnown ? students : []);
  const isLate = mark.isLate ?? upload.isLate ?? member.isLate;
  return {
    submitted: upload.submitted ?? member.submitted ?? students.find((it) => it.submitted)?.submitted,
    isLate,
    mayBeLate: isLate ? undefined : mark.mayBeLate,
    isAdded: batch > 0 && (platform !== 'canvas' || isLate),
    hasLater: claimed !== undefined && upload.submitted === undefined && own.some((it) => byAge(it, claimed) > 0),
  };
}

/** Everyone on the roster, and a student for each uploader who is not certainly one of them. */
function ownersOf(attempts: readonly ReadAttempt[], { members = [], owners }: Options): Owner[] {
  const byId = new Map<string, Owner>(members.map((member) => [member.id, { member, enrolment: 'roster', own: [] }]));
  const guesses = new Map<Member, Owner['guessed']>();
  for (const attempt of attempts) {
    const { platform } = attempt;
    let { upload } = attempt;
    let author = upload.students[0]?.id ?? '';
    const students = new Map<string, Omit<Owner, 'own'>>();
    const candidates = new Map<Member, string>();
    for (const uploader of upload.students) {
      const ownership = owners?.(uploader, platform);
      if (ownership?.kind === 'certain') {
        for (const member of ownership.members) students.set(member.id, { member, enrolment: 'roster' });
        upload = { ...upload, number: ownership.reading?.number ?? upload.number };
        author = ownership.reading?.stem ?? author;
        continue;
      }
      const id = freeIdOf(uploader, attempt, byId, members);
      const member = byId.get(id)?.member ?? { name: uploader.name, id, aliases: [] };
      if (ownership === undefined) students.set(id, { member, enrolment: 'roster' });
      else if (ownership.kind === 'unknown')
        students.set(id, { member, enrolment: ownership.isUnlisted ? 'no' : 'maybe' });
      else {
        const names = ownership.candidates.map((it) => it.name).join(' or ');
        students.set(id, { member, enrolment: 'maybe', unconfirmed: harmless(`It may belong to ${names}.`) });
        const from = platform === 'gradescope' ? `It is from ${uploader.name}, ${uploader.id}. ` : '';
        for (const it of ownership.candidates) candidates.set(it, harmless(from + ownership.why));
      }
    }
    const owned = {
      ...attempt,
      upload,
      author: author.toLowerCase(),
      students: [...students.values()].map((it) => it.member),
    };
    for (const [id, it] of students) byId.set(id, { ...it, own: [...(byId.get(id)?.own ?? []), owned] });
    for (const [member, why] of candidates)
      if (!students.has(member.id)) guesses.set(member, [...(guesses.get(member) ?? []), { attempt: owned, why }]);
  }
  return [...byId.values()].map((it) => ({ ...it, guessed: guesses.get(it.member) }));
}

/** The uploader's id, with " #2" if the student who already has it may be somebody else. */
function freeIdOf(
  uploader: Student,
  { platform, batch }: ReadAttempt,
  byId: ReadonlyMap<string, Owner>,
  members: readonly Member[],
): string {
  // "ada/" and "ada.zip" may be two people. A later "ada/" could then be from either.
  const hasTwins = platform === 'folders' && byId.has(`${uploader.id} #2`);
  const isAnother = (it: OwnedAttempt) => {
    if (it.batch === batch) return platform !== 'gradescope';
    return hasTwins || (platform !== it.platform && ![platform, it.platform].includes('folders'));
  };
  const isTaken = (id: string) => members.some((it) => it.id === id) || byId.get(id)?.own.some(isAnother);
  let { id } = uploader;
  for (let nth = 2; isTaken(id); nth++) id = `${uploader.id} #${nth}`;
  return id;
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
    const partners = all.filter(({ own, enrolment }) => owners && enrolment === 'roster' && own.includes(attempt));
    const students = [...partners, ...all.filter((it) => claimOf(it)?.path === path)].map((it) => it.member);
    return {
      ...owner,
      claimed: { ...claimed, upload, students },
      isBorrowed: owners === undefined || partners.length > 0,
    };
  });
  const hasUnnamedAuthor = (attempt: OwnedAttempt) => {
    const isAuthor = (it: Owner) => it.own.includes(attempt) || it.claimed?.label === attempt.label;
    return updated.filter((it) => it.enrolment === 'roster' && isAuthor(it)).length < attempt.upload.students.length;
  };
  // Such a student was only the name of an upload, which has turned out to be someone else's. An unknown co-author
  // stays, because nobody else would be asked about them.
  const isOnlyAName = ({ enrolment, own, claimed, unconfirmed }: Owner) =>
    (owners === undefined ? own[0]?.platform === 'folders' : enrolment !== 'roster') &&
    claimed === undefined &&
    own.every((it) => adopted.has(it) && (unconfirmed !== undefined || !hasUnnamedAuthor(it)));
  return updated.filter((it) => !isOnlyAName(it)).map((it) => ({ ...it, guessed: openGuessesOf(it, updated) }));
}

/** Giving an upload to one student says nothing about those who may have worked on it with them. */
function openGuessesOf({ member, own, claimed, guessed = [] }: Owner, all: readonly Owner[]): Owner['guessed'] {
  if (claimed !== undefined) return [];
  const isTeammate = (it: Owner) => member.group !== undefined && it.member.group === member.group;
  const open = guessed.filter(({ attempt: { label, upload } }) => {
    const takers = all.filter((it) => it.claimed?.label === label);
    const isShared = takers.some((it) => isTeammate(it) || namesBoth(label, member, it.member));
    return takers.length === 0 || upload.students.length > 1 || isShared;
  });
  if (own.length + open.length > 0) return open;
  const attempt = all.find((it) => isTeammate(it) && it.claimed !== undefined)?.claimed;
  return attempt && [{ attempt, why: 'It counts for another member of their group.' }];
}

/** A file name for the student that is safe on every system, and is then added to `taken`. */
export function takeFileName({ name, id }: Student, taken: Set<string>): string {
  const safe = (text: string) =>
    [...text.normalize('NFC').replace(/[^\p{L}\p{M}\p{N}@._-]+/gu, '-')]
      .slice(0, 30)
      .join('')
      .replace(/^[.-]+|[.-]+$/g, '');
  const base = [...new Set([safe(name), safe(id)])].filter((it) => it !== '').join('-') || 'student';
  // Windows reserves these for devices.
  let folder = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i.test(base) ? `_${base}` : base;
  for (let nth = 2; taken.has(caseless(folder)); nth++) folder = `${base}-${nth}`;
  taken.add(caseless(folder));
  return folder;
}

/**
 * Decides whose work an upload is. Only a certain owner gets it. A guess is just a question for the teacher, so nothing
 * that grades a student's work or returns it needs to know about guesses.
 */
import { UsageError } from '../../../grading/course/errors.ts';
import { idsOf, lookupBy, type Member, type Roster } from '../roster/roster.ts';
import type { Attempt, Platform, Upload, Uploader } from './layouts.ts';
import {
  allNamesOf,
  folded,
  fullNamesOf,
  handlesOf,
  hasSameLetters,
  loginOf,
  mentions,
  ownNamesOf,
  paddedWords,
  type Reading,
  readingsOf,
  resembles,
} from './names.ts';

export type Ownership =
  /** `members`: one student, or a whole group. `reading`: how a folder's name was understood. */
  | { readonly kind: 'certain'; readonly members: readonly Member[]; readonly reading?: Reading | undefined }
  /** `candidates`: everyone whose upload it seems to be. `why`: sentences that say why that is not certain. */
  | { readonly kind: 'guessed'; readonly candidates: readonly Member[]; readonly why: string }
  /** `isUnlisted`: the platform's ids prove that the uploader is not on the roster under another name. */
  | { readonly kind: 'unknown'; readonly isUnlisted: boolean };

export type Owners = (uploader: Uploader, platform: Platform) => Ownership;

/**
 * `members`: those of the roster, without their groups if the export shows that they did not hand in as groups. Throws
 * a UsageError if the roster seems to belong to another class or assignment.
 */
export function ownersOn(roster: Roster, attempts: readonly Attempt[]): { owners: Owners; members: readonly Member[] } {
  const all = attempts.flatMap(({ platform, parts }) => parts[0].upload.students.map((it) => ({ ...it, platform })));
  const platforms = [...new Set(all.map(({ platform }) => platform))];
  const uploadersOn = (platform: Platform) => all.filter((it) => it.platform === platform);
  const grouped = withRealGroups(roster, platforms.includes('moodle') ? uploadersOn('moodle') : all);
  const matchers = new Map(platforms.map((it) => [it, ownershipOn(grouped, it, uploadersOn(it))]));
  const owners: Owners = (uploader, platform) => matchers.get(platform)?.(uploader) ?? NOBODY;
  const unknown = all.filter((it) => owners(it, it.platform).kind === 'unknown');
  if (unknown.length <= all.length / 2) return { owners, members: grouped.members };
  const layout = unknown[0]?.platform === 'canvas' ? ' If they are not from Canvas, add --layout folders.' : '';
  throw new UsageError(
    `${unknown.length} of the ${all.length} uploads belong to nobody in ${roster.shown}, such as ` +
      `"${unknown[0]?.name}". ${adviceOnUnknown(unknown)}${layout}`,
  );
}

function adviceOnUnknown(uploaders: readonly (Uploader & { readonly platform: Platform })[]): string {
  if (uploaders[0]?.platform === 'moodle')
    return "Each assignment has its own grading worksheet. Download this one's, and pass it with --roster.";
  if (uploaders.every(({ name }) => name === 'anon'))
    return 'The export is anonymous. Post the grades in Canvas to reveal the names, and download it again.';
  return "An upload's name must contain a student's id, or be their name or their group's.";
}

/**
 * Moodle itself decides who hands in together, and then its export has the groups' names. Otherwise, the column that
 * looks like the group is the marker.
 */
function withRealGroups(roster: Roster, uploaders: readonly Uploader[]): Roster {
  const { members, sheet } = roster;
  if (sheet?.platform !== 'moodle') return roster;
  const byGroup = groupIndexOf(members);
  const groups = uploaders.filter(({ name }) => byGroup(name).length > 0);
  if (groups.length === uploaders.length || groups.some((it) => participantsOf(it, members).length === 0))
    return roster;
  return { ...roster, members: members.map((it) => ({ ...it, group: undefined })) };
}

/** A group's id could be a participant number on another worksheet, so the name must fit, unless marking is blind. */
const participantsOf = ({ id, name }: Uploader, members: readonly Member[]): Member[] =>
  members.filter((it) => it.platformId === id && (it.name === it.entry?.keys[0] || resembles(it.name, name)));

/** Moodle escapes a group's name for HTML and then drops the &, so "R&D" becomes "Ramp;D". */
const asMoodleWrites = (name: string): string =>
  name
    .normalize('NFC')
    .replace(/(amp|lt|gt|quot);|[&<>"`|':\\/]/g, '')
    .replace(/[_\s]+/g, ' ')
    .trim();

const groupIndexOf = (members: readonly Member[]) =>
  lookupBy(members, ({ group }) => (group === undefined ? [] : [group]), [
    asMoodleWrites,
    (it) => folded(asMoodleWrites(it)),
  ]);

/** Whether the roster knows the name of this folder. */
export const isOnRoster = (roster: Roster, { students }: Upload): boolean =>
  students.map(ownershipOn(roster, 'folders', students)).some(({ kind }) => kind !== 'unknown');

const NOBODY: Ownership = { kind: 'unknown', isUnlisted: false };

/** The students whom an uploader's name or id points to. `doubt`: why that proves nothing, if it does not. */
interface Evidence {
  readonly found: readonly Member[];
  readonly doubt?: string | undefined;
  readonly reading?: Reading | undefined;
  /** Whether the roster has the platform's own id of every student. */
  readonly isConclusive?: boolean;
}

type Search = (uploader: Uploader) => Evidence;

const doubts = {
  several: 'The name fits more than one student or group.',
  namesake: 'Another upload has the same name, or nearly the same.',
  spelling: 'The roster spells the name differently.',
  part: 'Only part of the name fits the roster.',
  surname: '"Late" could be the surname of somebody else.',
  email: 'The name fits, but the roster has a different email address.',
  gradescope: 'Only the name fits. A column "email" in the roster would settle it.',
  moodle: "Only the name fits. Moodle's grading worksheet, passed with --roster, would settle it.",
  canvas: "Only the name fits. Canvas's gradebook, passed with --roster, would settle it.",
};

/** The one place that calls an owner certain, guessed or unknown. `uploaders`: all of those on this platform. */
export function ownershipOn(
  roster: Roster,
  platform: Platform,
  uploaders: readonly Uploader[],
): (it: Uploader) => Ownership {
  const search = searchFor(roster, platform, uploaders);
  const groupOrSelf = (it: Member) => it.group ?? it;
  return (uploader) => {
    const { found, doubt, reading, isConclusive = false } = search(uploader);
    if (found.length === 0) return { kind: 'unknown', isUnlisted: isConclusive };
    const teams = new Set(found.map(groupOrSelf));
    const members = roster.members.filter((it) => teams.has(groupOrSelf(it)));
    const why = teams.size > 1 ? doubts.several : doubt;
    return why === undefined ? { kind: 'certain', members, reading } : { kind: 'guessed', candidates: members, why };
  };
}

function searchFor({ members, sheet }: Roster, platform: Platform, uploaders: readonly Uploader[]): Search {
  if (platform === 'folders') return byFolderName(members, uploaders);
  if (platform !== sheet?.platform) return byAccount(members, platform, uploaders);
  if (platform === 'canvas')
    return ({ id }) => ({ found: members.filter((it) => it.platformId === id), isConclusive: true });
  if (members.some(({ group }) => group !== undefined)) return byMoodleGroup(members, uploaders);
  return (it) => ({ found: participantsOf(it, members), isConclusive: true });
}

/** The worksheet has only the groups' names, not their ids. */
function byMoodleGroup(members: readonly Member[], uploaders: readonly Uploader[]): Search {
  const byGroup = groupIndexOf(members);
  const hasNamesake = namesakesAmong(uploaders, asMoodleWrites);
  return (uploader) => {
    const found = byGroup(uploader.name);
    if (hasNamesake(uploader)) return { found, doubt: doubts.namesake };
    const isExact = found.every(({ group = '' }) => asMoodleWrites(group) === asMoodleWrites(uploader.name));
    return { found, doubt: isExact ? undefined : doubts.spelling };
  };
}

/** For a roster that the platform did not write. An account has an identity, so its name alone proves nothing. */
function byAccount(
  members: readonly Member[],
  platform: Exclude<Platform, 'folders'>,
  uploaders: readonly Uploader[],
): Search {
  const byId = lookupBy(members, idsOf, [(it) => it.toLowerCase()]);
  const byName = lookupBy(members, allNamesOf, [(it) => folded(asMoodleWrites(it))]);
  const hasNamesake = namesakesAmong(uploaders, folded);
  const hasEmail = (it: Member) => idsOf(it).some((id) => id.includes('@'));
  return (uploader) => {
    const { id, name, studentNumber = '' } = uploader;
    const isEmail = platform === 'gradescope';
    if (isEmail && byId(id).length > 0) return { found: byId(id) };
    // A login or a number may be somebody else's id by chance, but hardly together with their name.
    const numbered = [loginOf(id), studentNumber].flatMap(byId);
    const agreeing = numbered.filter((it) => hasSameLetters(it.name, name));
    const found = agreeing.length > 0 ? agreeing : [...byName(name), ...(isEmail ? numbered : [])];
    if (isEmail && found.some(hasEmail)) return { found, doubt: doubts.email };
    if (hasNamesake(uploader)) return { found, doubt: doubts.namesake };
    return { found, doubt: agreeing.length > 0 ? undefined : doubts[platform] };
  };
}

/** A folder has no identity but its name. */
function byFolderName(members: readonly Member[], uploaders: readonly Uploader[]): Search {
  const exactly = exactIndexOf(members, uploaders);
  const byHandle = lookupBy(members, handlesOf, [(it) => it.normalize('NFC').toLowerCase()]);
  const byFullName = lookupBy(members, fullNamesOf, [asFileName]);
  const byWordOfName = lookupBy(members, ({ name }) => paddedWords(name).split(' '), [folded]);
  const roughly = lookupBy(members, allNamesOf, [folded]);
  const stems = new Set(uploaders.flatMap(({ name }) => readingsOf(name).map(({ stem }) => stem)));
  const spellingsOf = lookupBy([...stems], (it) => [it], [folded]);
  const hasNamesake = namesakesAmong(uploaders, (it) => it);
  const byPart = byIdInName(members, uploaders);

  const byStem = (stem: string): Evidence => {
    if (exactly(stem).length > 0) return { found: exactly(stem) };
    const found = [...byHandle(stem), ...byFullName(stem)];
    if (found.length === 0) return { found: roughly(stem), doubt: doubts.spelling };
    // "Martin" is as likely to be Martin Field's first name as the id martin.
    const rivals = byHandle(stem).length > 0 ? byWordOfName(stem) : [];
    return { found: [...found, ...rivals], doubt: spellingsOf(stem).length > 1 ? doubts.namesake : undefined };
  };
  const byWholeName = ({ name }: Uploader): Evidence | undefined => {
    const all = readingsOf(name).map((reading) => ({ ...byStem(reading.stem), reading }));
    const best = all.find(({ doubt }) => doubt === undefined) ?? all.find(({ found }) => found.length > 0);
    if (best === undefined) return undefined;
    // "Tom v2" may be one student's name, and another's second attempt.
    const found = all.flatMap((it) => it.found);
    const hasSurname = name.slice(best.reading.stem.length).includes('Late');
    return { ...best, found, doubt: hasSurname ? doubts.surname : best.doubt };
  };
  return (uploader) => {
    const evidence = byWholeName(uploader) ?? byPart(uploader);
    return hasNamesake(uploader) ? { ...evidence, doubt: doubts.namesake } : evidence;
  };
}

/** People write "Zoe O'Neill" as zoe_o_neill. */
const asFileName = (name: string): string =>
  name
    .normalize('NFC')
    .toLowerCase()
    .replace(/[\s_.,'’-]+/g, ' ')
    .trim();

/** How many students' folders must be named alike, as in lab-1-ID, for that to be a convention. */
const CONVENTION_MIN = 3;

/** "2" can be one student's id and another's group. If all folders are named in one of these ways, that settles it. */
function exactIndexOf(members: readonly Member[], uploaders: readonly Uploader[]): (stem: string) => Member[] {
  const kinds = [handlesOf, ownNamesOf, ({ group = '' }: Member) => [group]];
  const ways = kinds.map((namesOf) => lookupBy(members, namesOf, [(it) => it.normalize('NFC')]));
  const fitting = uploaders
    .map(({ name }) => ways.filter((way) => readingsOf(name).some(({ stem }) => way(stem).length > 0)))
    .filter((it) => it.length > 0);
  const common = ways.filter((way) => fitting.every((it) => it.includes(way)));
  const chosen = fitting.length >= CONVENTION_MIN && common.length > 0 ? common : ways;
  return (stem) => chosen.flatMap((way) => way(stem));
}

/** An id that is only part of a folder's name needs support: "martin" is also in "Martin Field". */
function byIdInName(members: readonly Member[], uploaders: readonly Uploader[]): Search {
  const ids = members.flatMap((member) => idsOf(member).map((id) => ({ member, words: paddedWords(id) })));
  // A short id could be part of anything: "lab 1", "try 2".
  const long = ids.filter(({ words }) => words.trim().length > 3);
  const names = members
    .flatMap((member) => ownNamesOf(member).map((it) => ({ member, words: paddedWords(it) })))
    .filter((it) => it.words !== ' ');
  const hitsIn = (name: string, among: typeof ids) => {
    const whole = paddedWords(name);
    const stem = paddedWords(readingsOf(name).at(-1)?.stem ?? name);
    return among
      .filter(({ words }) => whole.includes(words))
      .map((it) => ({ ...it, pattern: stem.replace(it.words, '*') }));
  };
  const byPattern = lookupBy(
    uploaders.flatMap(({ name }) => hitsIn(name, ids)),
    ({ pattern }) => [pattern],
    [(it) => it],
  );
  const isConvention = (pattern: string) =>
    pattern !== '*' && new Set(byPattern(pattern).map(({ member }) => member)).size >= CONVENTION_MIN;

  return ({ name }) => {
    const hits = hitsIn(name, long);
    const named = hitsIn(name, names);
    const isSupported = ({ member, words, pattern }: (typeof hits)[number]) => {
      const isStudentNumber = /\d{5}/.test(words);
      const hasNameToo = named.some((it) => it.member === member && it.pattern.replace('*', ' ').includes(words));
      return isStudentNumber || hasNameToo || isConvention(pattern);
    };
    if (!hits.some(isSupported)) return { found: [...hits, ...named].map(({ member }) => member), doubt: doubts.part };
    // A namesake is no rival, but somebody else's name next to the id is.
    const spellings = hits.flatMap(({ member }) => ownNamesOf(member).map(paddedWords));
    const rivals = named.filter(({ words }) => !spellings.some((it) => it.includes(words)));
    const found = [...hits, ...rivals].map(({ member }) => member);
    const own = found.flatMap(allNamesOf).filter((it) => mentions(name, it));
    return { found, reading: readingsOf(name).findLast(({ stem }) => own.every((it) => mentions(stem, it))) };
  };
}

/** The roster may list only one of two uploaders whose names are the same in this form. */
function namesakesAmong(uploaders: readonly Uploader[], form: (name: string) => string): (it: Uploader) => boolean {
  const byName = lookupBy(uploaders, ({ name }) => [name], [form]);
  return ({ name, id }) => byName(name).some((it) => it.id !== id);
}

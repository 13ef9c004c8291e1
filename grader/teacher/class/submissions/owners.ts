/** Decides whose work an upload is. If in doubt, it is nobody's: that gets noticed, and a wrong guess does not. */
import { UsageError } from '../../../grading/course/errors.ts';
import { idsOf, indexOf, lettersOf, type Member, type Roster } from '../roster/roster.ts';
import type { Attempt, Platform, Upload, Uploader } from './layouts.ts';

export interface Match {
  /** The students on the roster whom the uploader stands for, including the rest of their group. */
  readonly members: readonly Member[];
  /** If there are none: whether the name fits several students or groups. */
  readonly isAmbiguous?: boolean;
  /** If there are none: whether the platform's ids prove that, so that it is not just a misspelled name. */
  readonly isCertain?: boolean;
  readonly reading?: Reading;
}

export type Owners = (uploader: Uploader, platform: Platform) => Match;

/** Throws a UsageError if the roster seems to belong to another class or assignment. */
export function ownersOn(roster: Roster, attempts: readonly Attempt[]): Owners {
  const all = attempts.flatMap(({ platform, parts }) => parts[0].upload.students.map((it) => ({ ...it, platform })));
  const platforms = [...new Set(all.map(({ platform }) => platform))];
  const uploadersOn = (platform: Platform) => all.filter((it) => it.platform === platform);
  const grouped = withRealGroups(roster, platforms.includes('moodle') ? uploadersOn('moodle') : all);
  const matchers = new Map(platforms.map((it) => [it, matcherFor(grouped, it, uploadersOn(it))]));
  const owners: Owners = (uploader, platform) => matchers.get(platform)?.(uploader) ?? { members: [] };
  const unknown = all.filter((it) => !isKnown(owners(it, it.platform)));
  if (unknown.length <= all.length / 2) return owners;
  const advice =
    unknown[0]?.platform === 'moodle'
      ? "Each assignment has its own grading worksheet. Download this one's, and pass it with --roster."
      : unknown.every(({ name }) => name === 'anon')
        ? 'The export is anonymous. Post the grades in Canvas to reveal the names, and download it again.'
        : "An upload's name must contain a student's id, or be their name or their group's.";
  const layout = unknown[0]?.platform === 'canvas' ? ' If they are not from Canvas, add --layout folders.' : '';
  throw new UsageError(
    `${unknown.length} of the ${all.length} uploads belong to nobody in ${roster.shown}, such as ` +
      `"${unknown[0]?.name}". ${advice}${layout}`,
  );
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

const groupIndexOf = (members: readonly Member[]) =>
  indexOf(members, ({ group }) => (group === undefined ? [] : [group]), spellings);

const isKnown = ({ members, isAmbiguous = false }: Match): boolean => members.length > 0 || isAmbiguous;

/** Whether the roster knows the name of this folder. */
export const isOnRoster = (roster: Roster, { students }: Upload): boolean =>
  students.map(matcherFor(roster, 'folders', students)).some(isKnown);

/** A folder's name, split into a stem and an ending such as "-try2", " (2)" or "_late". */
export interface Reading {
  readonly stem: string;
  /** Later attempts have higher numbers. */
  readonly number: number;
  readonly isLate: boolean;
}

/** From the longest stem to the shortest. Only a roster can say which is right: someone may be called Tom Late. */
export function readingsOf(name: string): Reading[] {
  // A longer number is a student number.
  const ending = /^(.+?)(?:([-_ ]late)| ?\((\d\d?)\)|[-_ ](?:try|attempt|v)[-_ ]?(\d\d?))$/is;
  const readings = [{ stem: name, number: 0, isLate: false }];
  // The loop also visits what it adds.
  for (const { stem, number, isLate } of readings) {
    const [, shorter, late, copy, attempt] = ending.exec(stem) ?? [];
    if (shorter === undefined) break;
    const step = late === undefined ? Number(copy ?? attempt) : 100;
    readings.push({ stem: shorter, number: number + step, isLate: isLate || late !== undefined });
  }
  return readings;
}

/** What may be left of a name in a file name, from the most to the least. */
const spellings: readonly ((name: string) => string)[] = [
  (name) => name,
  (name) => name.toLowerCase(),
  // Moodle escapes a group's name for HTML and then drops the &, so "R&D" becomes "Ramp;D".
  (name) => name.replace(/(amp|lt|gt|quot);|[&<>"`|':\\/]/g, '').replaceAll('_', ' '),
  (name) => lettersOf(name.replace(/(amp|lt|gt|quot);/g, '')),
];

function matcherFor(roster: Roster, platform: Platform, uploaders: readonly Uploader[]): (it: Uploader) => Match {
  const { members, sheet } = roster;
  const teamOf = (it: Member) => it.group ?? it;
  const matchOf = (found: readonly Member[]): Match => {
    const teams = new Set(found.map(teamOf));
    return teams.size > 1
      ? { members: [], isAmbiguous: true }
      : { members: members.filter((it) => teams.has(teamOf(it))) };
  };
  const byGroup = groupIndexOf(members);

  if (sheet?.platform === 'moodle' && platform === 'moodle') {
    if (members.some(({ group }) => group !== undefined))
      return (it) => (hasNamesake(it, uploaders) ? { members: [], isAmbiguous: true } : matchOf(byGroup(it.name)));
    return (it) => ({ members: participantsOf(it, members), isCertain: true });
  }
  if (sheet?.platform === 'canvas' && platform === 'canvas')
    return ({ id }) => ({ ...matchOf(members.filter((it) => it.platformId === id)), isCertain: true });

  const anyCase = spellings.slice(1, 2);
  const byId = indexOf(members, idsOf, anyCase);
  const byLogin = indexOf(members, (it) => idsOf(it).flatMap((id) => /^.+(?=@)/.exec(id) ?? []), anyCase);
  const ways = [byId, byLogin, indexOf(members, ({ name }) => [name], spellings), byGroup];
  const readingsFor = (name: string) => readingsOf(name).slice(0, platform === 'folders' ? undefined : 1);
  const fits = (way: typeof byId, { name }: Uploader) => readingsFor(name).some(({ stem }) => way(stem).length > 0);
  // One word can be an id, a name and a group. If all uploads are named in one way, that settles it.
  const named = uploaders.filter((it) => ways.some((way) => fits(way, it)));
  const common = ways.filter((way) => named.every((it) => fits(way, it)));

  return (uploader) => {
    const { id, name } = uploader;
    // Moodle's and Canvas's own numbers mean nothing on another roster.
    if (platform === 'gradescope' && byId(id).length > 0) return matchOf(byId(id));
    // The roster may list only one of two students with this name.
    if (hasNamesake(uploader, uploaders)) return { members: [] };
    const readings = readingsFor(name);
    for (const reading of readings) {
      const preferred = common.flatMap((way) => way(reading.stem));
      const found = preferred.length > 0 ? preferred : ways.flatMap((way) => way(reading.stem));
      if (found.length > 0) return { ...matchOf(found), reading };
    }
    // A short id could be part of anything: "lab 1", "try 2".
    const contains = (text: string, part: string) => ` ${wordsOf(text)} `.includes(` ${wordsOf(part)} `);
    const found = members.filter((it) => idsOf(it).some((id) => wordsOf(id).length > 3 && contains(name, id)));
    // The id "martin" is also in the name "Martin Schmidt".
    const mentioned = members.filter((it) => contains(name, it.name));
    const isInName = (id: string) => mentioned.some((it) => !found.includes(it) && contains(it.name, id));
    if (found.flatMap(idsOf).some(isInName)) return { members: [], isAmbiguous: true };
    const own = found.flatMap((it) => [it.name, it.group ?? [], idsOf(it)].flat()).filter((it) => contains(name, it));
    const reading = readings.findLast(({ stem }) => own.every((it) => contains(stem, it)));
    return { ...matchOf(found), ...(reading && { reading }) };
  };
}

const hasNamesake = ({ name, id }: Uploader, all: readonly Uploader[]): boolean =>
  all.some((it) => it.name === name && it.id !== id);

const wordsOf = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, ' ')
    .trim();

/** Moodle may leave out a middle name, and orders the parts of a name by language. */
function resembles(one: string, other: string): boolean {
  const sorted = (name: string) => [...lettersOf(name)].sort().join('');
  const words = wordsOf(other).split(' ');
  return (
    sorted(one) === sorted(other) ||
    wordsOf(one)
      .split(' ')
      .some((it) => it.length > 1 && words.includes(it))
  );
}

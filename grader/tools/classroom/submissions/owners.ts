/** Decides whose work an upload is. If in doubt, it is nobody's: that gets noticed, and a wrong guess does not. */
import { UsageError } from '#grading';
import { idsOf, lettersOf, type Member, type Roster } from '../roster/roster.ts';
import type { Platform, Uploader } from './layouts.ts';

/** The students on the roster whom the uploader stands for, including the rest of their group. */
export type Owners = (uploader: Uploader) => readonly Member[];

/** Throws a UsageError if the roster seems to belong to another class or assignment. */
export function ownersOn(roster: Roster, platform: Platform, uploaders: readonly Uploader[]): Owners {
  const owners = ownersBy(roster, platform, uploaders);
  const unknown = uploaders.filter((it) => owners(it).length === 0);
  if (unknown.length <= uploaders.length / 2) return owners;
  const advice =
    platform === 'moodle'
      ? "Each assignment has its own grading worksheet. Download this one's, and pass it with --roster."
      : unknown.every(({ name }) => name === 'anon')
        ? 'The export is anonymous. Post the grades in Canvas to reveal the names, and download it again.'
        : "An upload's name must contain a student's id, or be their name or their group's.";
  throw new UsageError(
    `${unknown.length} of the ${uploaders.length} uploads belong to nobody in ${roster.shown}, such as ` +
      `"${unknown[0]?.name}". ${advice}`,
  );
}

function ownersBy({ members, sheet }: Roster, platform: Platform, uploaders: readonly Uploader[]): Owners {
  const one = (found: readonly Member[]) => (found.length === 1 ? found : []);
  const withGroup = (found: readonly Member[]) =>
    members.filter((it) => found.some((own) => it === own || (it.group !== undefined && it.group === own.group)));
  const groupNamed = (name: string) => {
    // Moodle escapes a group's name for HTML and then drops the &, so "R&D" becomes "Ramp;D".
    const letters = lettersOf(name.replace(/(amp|lt|gt|quot);/g, ''));
    const found = members.filter(({ group }) => group !== undefined && lettersOf(group) === letters);
    return new Set(found.map(({ group }) => group)).size === 1 ? found : [];
  };
  const isNamed = (name: string) => (it: Member) => lettersOf(it.name) === lettersOf(name) && lettersOf(name) !== '';

  if (sheet?.platform === 'moodle' && platform === 'moodle') {
    // Moodle itself decides who hands in together, and then its export has the groups' ids.
    // Those could also be participant numbers on another worksheet, so the name must fit, unless marking is blind.
    const numbered = ({ id, name }: Uploader) =>
      members.flatMap((it) =>
        it.platformId === id && (it.name === it.entry?.keys[0] || resembles(it.name, name))
          ? { ...it, group: undefined }
          : [],
      );
    const isByGroup = uploaders.some((it) => groupNamed(it.name).length > 0 && numbered(it).length === 0);
    return isByGroup ? ({ name }) => groupNamed(name) : numbered;
  }
  if (sheet?.platform === 'canvas' && platform === 'canvas')
    return ({ id }) => withGroup(members.filter((it) => it.platformId === id));

  const hasId = (word: string) => (it: Member) => idsOf(it).includes(word.toLowerCase());
  const exactly = (word: string) => {
    const hasLogin = (it: Member) => idsOf(it).some((id) => id.startsWith(`${word.toLowerCase()}@`));
    const found = [hasId(word), hasLogin, isNamed(word)].map((it) => members.filter(it)).find((it) => it.length > 0);
    return found === undefined ? groupNamed(word) : one(found);
  };
  const containingId = (name: string) => {
    const words = ` ${wordsOf(name)} `;
    // A short id could be part of anything: "lab 1", "try 2".
    return members.filter((it) => idsOf(it).some((id) => id.length > 3 && words.includes(` ${wordsOf(id)} `)));
  };
  return ({ id, name, stem = name }) => {
    // Moodle's and Canvas's own numbers mean nothing on another roster.
    const byId = platform === 'gradescope' ? one(members.filter(hasId(id))) : [];
    const ways = [byId, exactly(name), exactly(stem), one(containingId(name))];
    const found = ways.find((it) => it.length > 0) ?? [];
    // The roster may list only one of two students with this name.
    const isNamesake = platform !== 'folders' && uploaders.some((it) => it.name === name && it.id !== id);
    return byId.length === 0 && isNamesake ? [] : withGroup(found);
  };
}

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

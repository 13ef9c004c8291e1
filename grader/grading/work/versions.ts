/** Finds the hand-in files among everything that a student has uploaded. */

import { nearest } from '../../engine/base/nearest.ts';
import { LAB_FOLDER } from '../course/manifest.ts';
import type { Problem } from '../loader/program.ts';
import { handInOf } from '../loader/program-files.ts';
import { SIZE_MAX, type TextFile } from '../loader/text-file.ts';
import {
  ARCHIVE,
  type Entry,
  escaping,
  inNaturalOrder,
  limits,
  linked,
  roughTextOf,
  tooLarge,
  type Wants,
} from './entries.ts';
import type { SoughtLab } from './lab.ts';
import { codeOf, todosIn } from './skeleton.ts';
import { UploadedFiles, type UploadedProgram, withoutNumber } from './uploaded-files.ts';

/** JSON data that can be sent to other machines. */
export interface HandIn {
  readonly files: readonly (readonly [name: string, text: string])[];
  readonly problems: readonly Problem[];
}

export type Found =
  | {
      readonly kind: 'found';
      readonly handIn: HandIn;
      /** A sentence for each ambiguity in the upload and how it was resolved. */
      readonly choices: readonly string[];
      /** Sentences about links, damaged archives and the like, which were ignored. */
      readonly remarks: readonly string[];
      /** None of the files contains any work. */
      readonly isSkeleton: boolean;
    }
  | { readonly kind: 'refused'; readonly why: string };

export const unnumbered = (name: string): string => withoutNumber(name.toLowerCase());

/** A platform may put the student's name in front. A copy of the course has its skeletons in NAME.ts.txt. */
export const isHandInName = (name: string, { handIn }: Pick<SoughtLab, 'handIn'>): boolean =>
  handIn.some((file) => name === `${file}.txt` || [name, unnumbered(name)].some((it) => it.endsWith(file)));

/** A copy of the course has megabytes of TypeScript in these folders, and a class has hundreds of copies. */
const COURSE_CODE =
  /(^|\/)(grader\/(cli|cluster|dev|engine|grading|student|teacher|tools|views|web)|(labs|solutions)\/\d\d-[^/]+\/(tests|evidence))\//;

/** Any TypeScript file may turn out to be one that the program imports. */
export const wantsOf =
  (lab: Pick<SoughtLab, 'handIn'>): Wants =>
  (name, size, path) =>
    size <= SIZE_MAX && (isHandInName(name, lab) || (name.endsWith('.ts') && !COURSE_CODE.test(path)));

/**
 * How likely a file is to be the student's work. `unstarted`: it differs from the skeleton, but its folder still has
 * every todo, as an earlier version of the skeleton would.
 */
const ranks = { empty: 0, skeleton: 1, unstarted: 2, unreadable: 3, own: 4 };

/** A file that has the name of a hand-in file. */
interface Candidate {
  readonly name: string;
  readonly entry: Entry;
  readonly rank: number;
}

const REMARKS_MAX = 5;

/** Archives that `readTree` does not open. */
export const UNOPENED = /\.(rar|7z|xz|bz2|zst)$/i;

/** How many files are tried as the start of a version. */
const CANDIDATES_MAX = 200;

/** The paths of `entries` are relative to the upload. */
export function likeliestIn(entries: readonly Entry[], lab: SoughtLab): Found {
  return versionOf(searchUpload(entries, lab), lab).found;
}

export interface Version {
  readonly found: Found;
  readonly program: UploadedProgram;
  /** The files that lead to this version, and to no other. Empty if the upload has no work in it. */
  readonly entries: readonly Entry[];
}

/**
 * Every different program that the student may have meant, as in final/ and old/. The likeliest comes first. If the
 * upload has only notes and beginnings, they count as one unless `listsUnstarted`.
 */
export function versionsIn(entries: readonly Entry[], lab: SoughtLab, { listsUnstarted = false } = {}): Version[] {
  const search = searchUpload(entries, lab);
  const likeliest = versionOf(search, lab);
  const readable = search.folders.flat().filter(({ entry }) => entry.problem === undefined);
  const started = readable.filter(({ rank }) => rank === ranks.own);
  const own = started.length === 0 && listsUnstarted ? readable : started;
  const versions = [{ ...likeliest, entries: [] as Entry[] }];
  const hasRivals = new Set(own.map(({ name }) => name)).size < own.length;
  for (const candidate of own.slice(0, CANDIDATES_MAX)) {
    const { found, program } = hasRivals ? versionOf(search, lab, candidate) : likeliest;
    const same = versions.find((it) => isSameProgram(it.found, found));
    if (same === undefined) versions.push({ found, program, entries: [candidate.entry] });
    else same.entries.push(candidate.entry);
  }
  return versions.filter((it) => it.entries.length > 0 || it.found.kind === 'refused' || own.length === 0);
}

export const isSameProgram = (a: Found, b: Found): boolean =>
  a.kind === 'found' && b.kind === 'found' ? JSON.stringify(a.handIn) === JSON.stringify(b.handIn) : a.kind === b.kind;

function searchUpload(entries: readonly Entry[], lab: SoughtLab) {
  const files = inNaturalOrder(entries).filter(({ path }) => path.at(-1) !== '');
  const uploaded = new UploadedFiles(files, lab);
  return { entries, files, uploaded, folders: foldersOf(uploaded.withoutOwnFiles(), lab) };
}

type Search = ReturnType<typeof searchUpload>;

function versionOf(search: Search, lab: SoughtLab, preferred?: Candidate): Omit<Version, 'entries'> {
  const selection = selectFiles(search, lab, preferred);
  return { found: foundIn(search, selection, lab), program: selection.program };
}

/** `preferred`: a file to use, together with those that seem to belong to it. */
function selectFiles({ uploaded, folders }: Search, lab: SoughtLab, preferred?: Candidate) {
  const best = folders.find((it) => preferred === undefined || it.includes(preferred)) ?? [];
  const numberOf = ({ name, entry }: Candidate) => fileNameOf(entry).slice(name.length - '.ts'.length);
  const alike = preferred ? [preferred, ...best.filter((it) => numberOf(it) === numberOf(preferred))] : [];
  const candidates = [...new Set([...alike, ...best, ...folders.flat()])];
  // The sort is stable, so the better folder wins among files of the same rank.
  const usable = candidates.filter((it) => it.entry.problem === undefined || best.includes(it));
  const chosen = lab.handIn.flatMap(
    (name) => usable.filter((it) => it.name === name).sort((a, b) => b.rank - a.rank)[0] ?? [],
  );
  return { best, candidates, usable, chosen, program: uploaded.programOf(chosen) };
}

function foundIn({ entries, files }: Search, selection: ReturnType<typeof selectFiles>, lab: SoughtLab): Found {
  const { best, candidates, usable, chosen, program } = selection;
  const unread = files.filter(({ problem }) => problem !== undefined);
  const isHuge = entries.reduce((sum, { size }) => sum + size, 0) > limits.unpacked;
  const fatal = unread.find((it) => program.entries.some((entry) => it === entry || taints(it, entry)));
  if (fatal !== undefined) return refused(describeProblem(fatal));
  const problems = unread.slice(0, REMARKS_MAX).map(describeProblem);
  if (chosen.length === 0) {
    const others = files.length === unread.length && unread.length > 0 ? [] : [noFiles(files, lab)];
    return refused([...(isHuge ? [`The upload ${tooLarge}.`] : []), ...problems, ...others].join(' '));
  }
  if (chosen.every(({ rank }) => rank === ranks.empty))
    return refused(`There is nothing in ${chosen.map(({ entry }) => shownPath(entry.path)).join(', ')}.`);
  const isSkeleton = chosen.every(({ rank }) => rank <= ranks.unstarted);
  // The student's work may be in there.
  const closed = unread.find((it) => ARCHIVE.test(fileNameOf(it)) || candidates.some(({ entry }) => entry === it));
  if (isSkeleton && closed) return refused(`${describeProblem(closed)} The other files are the untouched skeleton.`);
  const remarks = [
    ...(isHuge ? [`The upload ${tooLarge}. Only the hand-in files were read.`] : []),
    ...problems.map((it) => `${it} It was ignored.`),
    ...(unread.length > REMARKS_MAX ? [`In all, ${unread.length} such files were ignored.`] : []),
  ];
  const choices = [...describeChoices(chosen, usable, best, lab), ...program.choices];
  return { kind: 'found', handIn: handInFrom(program.files, chosen, files, lab), choices, remarks, isSkeleton };
}

/**
 * The candidates of each folder, best first: the folder with the student's own work, then the one with more of the
 * files, then the shallower one, and then the later one. Within a folder, the later file comes first.
 */
function foldersOf(files: readonly Entry[], lab: SoughtLab): Candidate[][] {
  const skeleton = new Map(Object.entries(lab.skeleton).map(([name, text]) => [name, codeOf(text)]));
  const copies = files.filter((it) => it.bytes && folderOf(it).endsWith('tests/skeleton'));
  const shipped = new Set([...skeleton.values(), ...copies.map(codeIn)]);
  const folders = new Map<string, { name: string; entry: Entry; code: string | undefined }[]>();
  for (const entry of files.toReversed()) {
    const name = lab.handIn.find((it) => [fileNameOf(entry), unnumbered(fileNameOf(entry))].includes(it));
    if (name === undefined || isCourseFile(entry.path, lab)) continue;
    if (!folders.has(folderOf(entry))) folders.set(folderOf(entry), []);
    folders.get(folderOf(entry))?.push({ name, entry, code: codeIn(entry) });
  }
  const ranked = [...folders].map(([folder, all]) => {
    const keepsTodos = ({ name, code }: (typeof all)[number]) => todosIn(code) >= todosIn(skeleton.get(name));
    const isUnstarted = all.every(keepsTodos) && all.some(({ name }) => todosIn(skeleton.get(name)) > 0);
    const rankOf = (file: (typeof all)[number]) => {
      const { name, entry, code } = file;
      // A link counts as the student's file, so that it is refused instead of an older version being graded.
      if (entry.problem !== undefined) return entry.problem === linked ? ranks.own : ranks.unreadable;
      if (roughTextOf(entry)?.trim() === '') return ranks.empty;
      if (code !== undefined && shipped.has(code)) return ranks.skeleton;
      return isUnstarted || (todosIn(skeleton.get(name)) > 0 && keepsTodos(file)) ? ranks.unstarted : ranks.own;
    };
    const candidates = all.map((it) => ({ name: it.name, entry: it.entry, rank: rankOf(it) }));
    return {
      candidates,
      rank: candidates.reduce((most, { rank }) => Math.max(most, rank), 0),
      fit: new Set(all.map(({ name }) => name)).size + (`/${folder}`.endsWith(`/labs/${lab.id}`) ? 0.5 : 0),
      depth: folder === '' ? 0 : folder.split('/').length,
    };
  });
  return ranked.sort((a, b) => b.rank - a.rank || b.fit - a.fit || a.depth - b.depth).map((it) => it.candidates);
}

/** Nothing is trusted in an archive that tries to write outside its folder. */
function taints({ path, problem }: Entry, other: Entry): boolean {
  const archive = path.slice(0, path.slice(0, -1).findLastIndex((part) => ARCHIVE.test(part)) + 1);
  return problem === escaping && archive.every((part, place) => other.path[place] === part);
}

function handInFrom(
  found: ReadonlyMap<string, TextFile>,
  chosen: readonly Candidate[],
  files: readonly Entry[],
  lab: SoughtLab,
): HandIn {
  const fixOf = (name: string) => {
    const folders = chosen.map(({ entry }) => folderOf(entry));
    const others = files.filter((it) => folders.includes(folderOf(it)) && !lab.handIn.includes(fileNameOf(it)));
    const near = nearest(name, others.map(fileNameOf));
    return near === undefined
      ? `Hand in all of these: ${lab.handIn.join(', ')}.`
      : `Found ${near}: rename it to ${name}.`;
  };
  const { files: texts, problems = [] } = handInOf(found, fixOf);
  return { files: [...texts], problems };
}

function describeChoices(
  chosen: readonly Candidate[],
  all: readonly Candidate[],
  best: readonly Candidate[],
  { verb }: SoughtLab,
): string[] {
  const pathOf = ({ entry }: Candidate) => shownPath(entry.path);
  const [instead] = chosen.flatMap((taken) => {
    const differs = ({ name, entry, rank }: Candidate) =>
      name === taken.name && rank > ranks.skeleton && roughTextOf(entry) !== roughTextOf(taken.entry);
    const other = all.find(differs);
    return other ? `${pathOf(taken)} was ${verb} instead of ${pathOf(other)}, which has different contents.` : [];
  });
  const isSpread = chosen.some((it) => !best.includes(it));
  const spread = `The files that were ${verb} are in different folders: ${chosen.map(pathOf).join(', ')}.`;
  // These could be several students' folders, so even identical copies are mentioned.
  const work = chosen.find(({ rank }) => rank === ranks.own);
  const copies = all.filter(({ name, rank }) => name === work?.name && rank === ranks.own).map(pathOf);
  const repeated = `The upload has ${copies.length} copies of this program, such as ${copies[0]} and ${copies[1]}.`;
  const choices: string[] = [];
  if (instead !== undefined) choices.push(instead);
  else if (copies.length > 1) choices.push(repeated);
  if (isSpread) choices.push(spread);
  return choices;
}

const codeIn = (entry: Entry): string | undefined => entry.bytes && codeOf(roughTextOf(entry) ?? '');
const describeProblem = ({ path, problem }: Entry): string => `${shownPath(path) || 'The upload'} ${problem}.`;
const refused = (why: string): Found => ({ kind: 'refused', why });
const shownPath = (path: readonly string[]): string => path.join('/').slice(-200);
const fileNameOf = ({ path }: Entry): string => path.at(-1) ?? '';
const folderOf = ({ path }: Entry): string => path.slice(0, -1).join('/');

/** Students hand in their whole copy of the course, where several labs have a server.ts. */
export const isCourseFile = (path: readonly string[], { id, labs }: SoughtLab): boolean =>
  path.some(
    (part, place) =>
      (part !== id && (labs.includes(part) || (path[place - 1] === 'labs' && LAB_FOLDER.test(part)))) ||
      (part === id && path[place + 1] === 'tests') ||
      (part === 'solutions' && path[place + 1] === id) ||
      (part === 'grader' && place < path.length - 2),
  );

function noFiles(files: readonly Entry[], { id, handIn }: SoughtLab): string {
  if (files.length === 0) return 'The upload is empty.';
  const likely = files.filter((it) => fileNameOf(it).endsWith('.ts') && !it.path.includes('grader'));
  const listed = (likely.length > 0 ? likely : files).slice(0, 3).map(({ path }) => shownPath(path));
  const more = files.length > listed.length ? ` and ${files.length - listed.length} more` : '';
  const unopened = files.some((it) => UNOPENED.test(fileNameOf(it)));
  return (
    `The upload has none of the files for lab ${id.slice(0, 2)} (${handIn.join(', ')}), only ` +
    `${listed.join(', ')}${more}.${unopened ? ' Only zip, tar and tar.gz archives are opened.' : ''}`
  );
}

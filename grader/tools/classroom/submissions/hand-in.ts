/** Finds the hand-in files among everything that a student has uploaded. */

import { nearest } from '#engine';
import type { Manifest, Problem } from '#grading';
import { decodeText, handInOf, LAB_FOLDER, labFolders, SIZE_MAX, tooLargeFile } from '#grading';
import { type Entry, inNaturalOrder, limits, tooLarge, type Wants } from './tree.ts';

/** JSON data that can be sent to other machines. */
export interface HandIn {
  readonly files: readonly (readonly [name: string, text: string])[];
  readonly problems: readonly Problem[];
}

export type Found =
  /** `choices` has a sentence for each ambiguity in the upload and how it was resolved. */
  | { readonly kind: 'found'; readonly handIn: HandIn; readonly choices: readonly string[] }
  | { readonly kind: 'refused'; readonly why: string };

/** Browsers and Canvas number a file that they receive twice: "server (1).ts", "server-1.ts". */
const unnumbered = (name: string): string => name.toLowerCase().replace(/(-\d+| ?\(\d+\))(?=\.ts$)/, '');

/** A platform may put the student's name in front. */
export const wantsOf =
  ({ handIn }: Manifest): Wants =>
  (name, size) =>
    size <= SIZE_MAX && handIn.some((file) => [name, unnumbered(name)].some((it) => it.endsWith(file)));

/**
 * The paths of `entries` are relative to the upload. If two folders match equally well, the shallower one wins, and
 * then the later one.
 */
export function findHandIn(entries: readonly Entry[], lab: Manifest): Found {
  const hostile = entries.find(({ problem }) => problem !== undefined);
  if (hostile !== undefined) return refused(`${shown(hostile.path) || 'The upload'} ${hostile.problem}.`);
  if (entries.reduce((sum, { size }) => sum + size, 0) > limits.unpacked) return refused(`The upload ${tooLarge}.`);
  const files = inNaturalOrder(entries).filter(({ path }) => path.at(-1) !== '');
  const folders = new Map<string, Map<string, Entry>>();
  const labs = labFolders();
  const candidates = files.flatMap((entry) => {
    const name = lab.handIn.find((it) => [nameOf(entry), unnumbered(nameOf(entry))].includes(it));
    return name === undefined || isCourseFile(entry.path, lab, labs) ? [] : [{ name, entry }];
  });
  for (const { name, entry } of candidates)
    folders.set(folderOf(entry), (folders.get(folderOf(entry)) ?? new Map()).set(name, entry));
  const fitOf = ([folder, found]: [string, Map<string, Entry>]) =>
    found.size + (`/${folder}`.endsWith(`/labs/${lab.id}`) ? 0.5 : 0);
  const depthOf = ([folder]: [string, unknown]) => (folder === '' ? 0 : folder.split('/').length);
  const [folder, chosen] = [...folders].sort((a, b) => fitOf(a) - fitOf(b) || depthOf(b) - depthOf(a)).at(-1) ?? [];
  if (chosen === undefined) return refused(noFiles(files, lab));
  if ([...chosen.values()].every(({ bytes }) => bytes?.toString().trim() === ''))
    return refused(`There is nothing in ${[...chosen.values()].map(({ path }) => shown(path)).join(', ')}.`);
  const textOf = (name: string) => {
    const entry = chosen.get(name);
    return entry === undefined ? ({ kind: 'missing' } as const) : entry.bytes ? decodeText(entry.bytes) : tooLargeFile;
  };
  const fixOf = (name: string) => {
    const elsewhere = candidates.find((it) => it.name === name)?.entry;
    const others = files.filter((it) => folderOf(it) === folder && !lab.handIn.includes(nameOf(it))).map(nameOf);
    const near = nearest(name, others);
    if (elsewhere !== undefined) return `Found ${shown(elsewhere.path)}: put all files in one folder.`;
    return near === undefined
      ? `Hand in all of these: ${lab.handIn.join(', ')}.`
      : `Found ${near}: rename it to ${name}.`;
  };
  const { files: texts, problems = [] } = handInOf(lab, textOf, fixOf);
  const differs = ({ name, entry }: (typeof candidates)[number]) =>
    chosen.has(name) && String(entry.bytes) !== String(chosen.get(name)?.bytes);
  const other = candidates.find(differs);
  const taken = other && shown(chosen.get(other.name)?.path ?? []);
  const choices = other
    ? [`${taken} was graded instead of ${shown(other.entry.path)}, which has different contents.`]
    : [];
  return { kind: 'found', handIn: { files: [...texts], problems }, choices };
}

const refused = (why: string): Found => ({ kind: 'refused', why });
const shown = (path: readonly string[]): string => path.join('/').slice(-200);
const nameOf = ({ path }: Entry): string => path.at(-1) ?? '';
const folderOf = ({ path }: Entry): string => path.slice(0, -1).join('/');

/** Students hand in their whole copy of the course, where several labs have a server.ts. */
const isCourseFile = (path: readonly string[], { id }: Manifest, labs: readonly string[]): boolean =>
  path.some(
    (part, place) =>
      (part !== id && (labs.includes(part) || (path[place - 1] === 'labs' && LAB_FOLDER.test(part)))) ||
      (part === id && path[place + 1] === 'tests') ||
      (part === 'solutions' && path[place + 1] === id) ||
      (part === 'grader' && place < path.length - 2),
  );

function noFiles(files: readonly Entry[], { id, handIn }: Manifest): string {
  if (files.length === 0) return 'The upload is empty.';
  const likely = files.filter((it) => nameOf(it).endsWith('.ts') && !it.path.includes('grader'));
  const listed = (likely.length > 0 ? likely : files).slice(0, 3).map(({ path }) => shown(path));
  const more = files.length > listed.length ? ` and ${files.length - listed.length} more` : '';
  const unopened = files.some((it) => /\.(rar|7z|xz|bz2|zst)$/i.test(nameOf(it)));
  return (
    `The upload has none of the files for lab ${id.slice(0, 2)} (${handIn.join(', ')}), only ` +
    `${listed.join(', ')}${more}.${unopened ? ' Only zip, tar and tar.gz archives are opened.' : ''}`
  );
}

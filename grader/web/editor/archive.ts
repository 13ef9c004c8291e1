/** Packs a lab's files into a zip archive that `lockstep class` accepts, and finds them in one as `class` does. */
import { strToU8, unzipSync, zipSync } from 'fflate';
import { decodeText, reasonOf, SIZE_MAX, type TextFile } from '../../grading/loader/text-file.ts';
import {
  ARCHIVE,
  type Entry,
  entriesOf,
  limits,
  type Member,
  type Needs,
  needing,
  withNfcPath,
} from '../../grading/work/entries.ts';
import type { SoughtLab } from '../../grading/work/lab.ts';
import { isCourseFile, type Version, versionsIn, wantsOf } from '../../grading/work/versions.ts';
import type { Files } from '../lab/page-data.ts';

export function zipOf(lab: string, files: Files): Uint8Array<ArrayBuffer> {
  const entries = Object.entries(files).map(([name, text]) => [`${lab}/${name}`, strToU8(text)]);
  return zipSync(Object.fromEntries(entries)).slice(); // the copy has the type of buffer that a Blob accepts
}

export interface ZippedVersion {
  /** The path of a file that sets it apart from the other versions. */
  readonly label: string;
  /** `notes`: sentences about what was guessed or ignored. Throws an Error whose message is for the student. */
  open(): { readonly files: Files; readonly notes: readonly string[] };
}

/**
 * The different programs in an archive, which may hold just a lab's files, their folder, or a whole copy of the course.
 * There is at least one, and the likeliest comes first. Throws an Error whose message is for the student.
 */
export async function versionsInZip(zip: Uint8Array, lab: SoughtLab): Promise<ZippedVersion[]> {
  const needs = needing(wantsOf(lab));
  const entries = (await entriesOf(zipMembers(zip, needs), (inner) => zipMembers(inner, needs))).map(withNfcPath);
  const versions = versionsIn(entries, lab, { listsUnstarted: true });
  return versions.map((version) => ({
    label: distinguishingPath(version, versions),
    open: () => openVersion(version, entries, lab),
  }));
}

function distinguishingPath({ entries, program }: Version, all: readonly Version[]): string {
  const isShared = (entry: Entry) => all.every((it) => it.program.entries.includes(entry));
  const entry = entries.find((it) => !isShared(it)) ?? entries[0] ?? program.entries[0];
  return entry?.path.join('/') ?? '';
}

function openVersion({ found, program }: Version, entries: readonly Entry[], lab: SoughtLab) {
  if (found.kind === 'refused') {
    const other = program.entries.length === 0 ? otherLabIn(entries, lab) : undefined;
    throw new Error(other === undefined ? found.why : `It contains lab ${other}. Open it on that lab's page.`);
  }
  const texts = [...draftsBeside(program.entries, entries, lab), ...program.files]
    .filter(([, file]) => file.kind !== 'missing')
    .map(([name, file]) => [name, usableText(name, file)] as const);
  if (texts.reduce((sum, [, text]) => sum + text.length, 0) > SIZE_MAX)
    throw new Error(`Its TypeScript files add up to more than ${SIZE_MAX / 1_000_000} MB. Zip only the lab's folder.`);
  return { files: Object.fromEntries(texts), notes: [...found.choices, ...found.remarks] };
}

/** The student's files in the program's folder that nothing imports yet. They are not graded, but they are work. */
function draftsBeside(used: readonly Entry[], entries: readonly Entry[], lab: SoughtLab): Map<string, TextFile> {
  const folder = used[0]?.path.slice(0, -1) ?? [];
  const drafts = new Map<string, TextFile>();
  for (const entry of entries) {
    const { path, bytes } = entry;
    if (bytes === undefined || used.includes(entry) || isCourseFile(path, lab)) continue;
    const rest = path.slice(folder.length);
    const isInFolder = folder.every((part, place) => path[place] === part) && !rest.some((it) => ARCHIVE.test(it));
    if (isInFolder && lab.isOwnPath(rest.join('/'))) drafts.set(rest.join('/'), decodeText(bytes));
  }
  return drafts;
}

const otherLabIn = (entries: readonly Entry[], { id, labs }: SoughtLab): string | undefined =>
  labs.find((other) => other !== id && entries.some(({ path }) => path.includes(other)));

/** Throws an Error whose message is for the student. */
export function usableText(name: string, file: TextFile): string {
  if (file.kind === 'unusable') throw new Error(`${name} ${reasonOf(file)}.`);
  return file.kind === 'text' ? file.text : '';
}

/** Unpacks only what is needed, and never enough to exhaust the tab's memory. */
function zipMembers(zip: Uint8Array, needs: Needs): Member[] {
  const members: Member[] = [];
  let unpacked = 0;
  const filter = ({ name, originalSize: size }: { name: string; originalSize: number }) => {
    const member: Member = { name, size, kind: /[/\\]$/.test(name) ? 'folder' : 'file' };
    if (ARCHIVE.test(name) && !/\.zip$/i.test(name)) {
      members.push({ ...member, content: 'is a tar archive, which this page cannot open' });
      return false;
    }
    members.push(member);
    if (member.kind !== 'file' || !needs(member)) return false;
    unpacked += size;
    return unpacked <= limits.packed;
  };
  let contents: Map<string, Uint8Array>;
  try {
    contents = new Map(Object.entries(unzipSync(zip, { filter })));
  } catch {
    throw new Error('It is not a zip archive, or it is damaged or encrypted.');
  }
  if (unpacked > limits.packed) throw new Error("It is far too large for a program. Zip only the lab's folder.");
  return members.map((member) => {
    const content = contents.get(member.name);
    return content === undefined ? member : { ...member, content };
  });
}

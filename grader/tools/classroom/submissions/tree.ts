/** Lists the contents of a folder or an archive, including nested archives, and flags hostile entries. */
import { statSync } from 'node:fs';
import { describeFileError, UsageError } from '#grading';
import { inArchive, inFolder, type Member, type Needs } from './archives.ts';

export interface Entry {
  /** Folders and name. An archive counts as a folder, and the path of a folder ends in ''. */
  readonly path: readonly string[];
  /** In bytes, unpacked. */
  readonly size: number;
  /** Present only if the file is wanted. */
  readonly bytes?: Buffer;
  /** Why its owner's submission is refused. Continues a sentence that starts with its path. */
  readonly problem?: string;
}

/** Whether to read the file with this name and size. */
export type Wants = (name: string, size: number) => boolean;

export const ARCHIVE = /\.(zip|tar|tar\.gz|tgz)$/i;

/** Limits for one archive, including nested ones. A whole course with its node_modules stays far below them. */
export const limits = {
  packed: 200_000_000,
  unpacked: 1_000_000_000,
  retained: 20_000_000,
  files: 200_000,
  depth: 3,
  parts: 100,
};

const isClutter = (part: string): boolean => /^(node_modules|\.git|\.lockstep|__MACOSX|\.DS_Store|\._.*)$/.test(part);
const partsOf = (name: string): string[] =>
  name
    .normalize('NFC')
    .split(/[/\\]/)
    .filter((part) => part !== '' && part !== '.');

/** `shown`: the path as the user typed it. Throws a UsageError if it cannot be read at all. */
export async function readTree(path: string, shown: string, wants: Wants): Promise<Entry[]> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError(`There is no folder or archive ${shown}.`);
  const needs = needing(wants);
  try {
    if (!stats.isDirectory() && !stats.isFile()) throw new Error('a pipe or a device');
    return await entriesOf(
      stats.isDirectory() ? inFolder(Buffer.from(path), needs) : inArchive(path, needs),
      wants,
      [],
      undefined,
    );
  } catch (error) {
    throw new UsageError(
      (error as NodeJS.ErrnoException).syscall === undefined // only system errors have this field
        ? `${shown} is neither a folder nor a valid zip or tar archive. Was the download interrupted?`
        : `${shown} cannot be read: ${describeFileError(error)}.`,
    );
  }
}

/** "try2" comes before "try10", and "server.ts" before "server (1).ts". */
export function inNaturalOrder(entries: readonly Entry[]): Entry[] {
  const keyOf = (part: string) =>
    `${part.replace(/\.\w+$/, '').replace(/\d+/g, (it) => it.padStart(12, '0'))}\x01${part}`;
  const keyed = entries.map((entry) => ({ entry, key: entry.path.map(keyOf).join('\0') }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0)).map(({ entry }) => entry);
}

const needing =
  (wants: Wants): Needs =>
  ({ name, kind, size }) => {
    const parts = partsOf(name);
    if (parts.some(isClutter)) return false;
    return kind === 'folder' || (ARCHIVE.test(name) ? size <= limits.packed : wants(parts.at(-1) ?? '', size));
  };

/** How much of each limit an archive has used. */
type Used = Record<'unpacked' | 'retained' | 'files', number>;

class Bomb extends Error {}

export const tooLarge = `unpacks to more than ${limits.unpacked / 1e9} GB, far too much for a program`;

/** `used`: undefined for the folder or export that the teacher passed in. */
async function entriesOf(
  members: Iterable<Member> | AsyncIterable<Member>,
  wants: Wants,
  above: readonly string[],
  used: Used | undefined,
): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const { name, kind, size, content } of members) {
    const parts = partsOf(name);
    const path = [...above, ...parts.slice(0, limits.parts)];
    const isArchive = kind === 'file' && ARCHIVE.test(name);
    if (used !== undefined) {
      used.unpacked += size;
      used.retained += path.join().length + (content === undefined || isArchive ? 0 : size);
      if (used.unpacked > limits.unpacked) throw new Bomb(tooLarge);
      if (++used.files > limits.files || used.retained > limits.retained) throw new Bomb('contains far too many files');
    }
    const refuse = (why: string) => entries.push({ path, size, problem: why });
    if (/^([/\\]|[a-z]:[/\\])/i.test(name) || parts.includes('..')) refuse('has a path that points outside its folder');
    else if (parts.length === 0 || parts.some(isClutter)) continue;
    else if (path.length >= limits.parts) refuse('is nested in too many folders');
    else if (kind === 'special') refuse('is a link or a special file');
    else if (kind === 'folder') entries.push({ path: [...path, ''], size });
    else if (typeof content === 'string') refuse(content);
    else if (!isArchive) entries.push({ path, size, ...(content && { bytes: content }) });
    else if (content === undefined) refuse(`is larger than ${limits.packed / 1e6} MB, far too much for a program`);
    else if (above.filter((part) => ARCHIVE.test(part)).length >= limits.depth)
      refuse('is nested in too many archives');
    else {
      try {
        const own = used ?? { unpacked: 0, retained: 0, files: 0 };
        for (const entry of await entriesOf(inArchive(content, needing(wants)), wants, path, own)) entries.push(entry);
        entries.push({ path: [...path, ''], size: 0 });
      } catch (error) {
        if (error instanceof Bomb && used !== undefined) throw error; // the outermost archive is to blame
        refuse(error instanceof Bomb ? error.message : 'is damaged, or is not a zip or tar archive');
      }
    }
  }
  return entries;
}

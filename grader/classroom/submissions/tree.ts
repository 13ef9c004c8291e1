/** Lists what a folder or an archive holds, also in the archives inside it, and notes what is hostile. */
import { statSync } from 'node:fs';
import { UsageError } from '../../course/errors.ts';
import { describeFileError } from '../../course/save.ts';
import { inArchive, inFolder, type Member, type Needs } from './archives.ts';

export interface Entry {
  /** Folders and name. An archive counts as a folder, and the path of a folder ends in ''. */
  readonly path: readonly string[];
  /** In bytes, unpacked. */
  readonly size: number;
  /** Only if it is wanted. */
  readonly bytes?: Buffer;
  /** Why its owner's submission is refused. Continues a sentence that begins with its path. */
  readonly fault?: string;
}

/** Whether to read the file with this name and size. */
export type Wants = (name: string, size: number) => boolean;

export const ARCHIVE = /\.(zip|tar|tar\.gz|tgz)$/i;

/** For one archive with those inside it. A whole course with its node_modules stays far below them. */
export const limits = {
  packed: 200_000_000,
  unpacked: 1_000_000_000,
  kept: 20_000_000,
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
      (error as NodeJS.ErrnoException).syscall === undefined // any error has this field, or lacks it
        ? `${shown} is no folder, and no sound zip or tar archive. Was its download cut short?`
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

/** What an archive has used of the limits. */
type Used = Record<'unpacked' | 'kept' | 'files', number>;

class Bomb extends Error {}

export const tooLarge = `unpacks to more than ${limits.unpacked / 1e9} GB, far too much for a program`;

/** `used`: undefined for the folder or export that the teacher has named. */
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
      used.kept += path.join().length + (content === undefined || isArchive ? 0 : size);
      if (used.unpacked > limits.unpacked) throw new Bomb(tooLarge);
      if (++used.files > limits.files || used.kept > limits.kept) throw new Bomb('holds far too many files');
    }
    const fault = (why: string) => entries.push({ path, size, fault: why });
    if (/^([/\\]|[a-z]:[/\\])/i.test(name) || parts.includes('..')) fault('has a path that leaves its folder');
    else if (parts.length === 0 || parts.some(isClutter)) continue;
    else if (path.length >= limits.parts) fault('lies in too many folders');
    else if (kind === 'special') fault('is a link, or no ordinary file');
    else if (kind === 'folder') entries.push({ path: [...path, ''], size });
    else if (typeof content === 'string') fault(content);
    else if (!isArchive) entries.push({ path, size, ...(content && { bytes: content }) });
    else if (content === undefined) fault(`is larger than ${limits.packed / 1e6} MB, far too much for a program`);
    else if (above.filter((part) => ARCHIVE.test(part)).length >= limits.depth) fault('lies in too many archives');
    else {
      try {
        const own = used ?? { unpacked: 0, kept: 0, files: 0 };
        for (const entry of await entriesOf(inArchive(content, needing(wants)), wants, path, own)) entries.push(entry);
        entries.push({ path: [...path, ''], size: 0 });
      } catch (error) {
        if (error instanceof Bomb && used !== undefined) throw error; // the outermost archive is at fault
        fault(error instanceof Bomb ? error.message : 'is damaged, or no zip or tar archive');
      }
    }
  }
  return entries;
}

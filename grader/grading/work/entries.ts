/** Lists the contents of a folder or an archive, including nested archives, and flags what it cannot read. */

/** What a folder or an archive contains, before it is checked. */
export interface Member {
  /** Its path according to the archive. Do not trust it. */
  readonly name: string;
  /** `special`: a link, a device or a pipe. */
  readonly kind: 'file' | 'folder' | 'special';
  /** In bytes, unpacked. */
  readonly size: number;
  /** Present only if it is needed. A string says why it cannot be read: "is encrypted". */
  readonly content?: Uint8Array | string;
  /** It has to be unpacked even if it is not needed, to reach the next member. */
  readonly isStreamed?: boolean;
}

/** Whether to read a file, or to enter a folder. */
export type Needs = (member: Member) => boolean;

type Members = Iterable<Member> | AsyncIterable<Member>;

export interface Entry {
  /** Folders and name. An archive counts as a folder, and the path of a folder ends in ''. */
  readonly path: readonly string[];
  /** In bytes, unpacked. */
  readonly size: number;
  /** Present only if the file is wanted. */
  readonly bytes?: Uint8Array;
  /** Why it was not read. Continues a sentence that starts with its path. */
  readonly problem?: string;
}

const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

/** Only for comparing: bytes that are not UTF-8 are replaced. Undefined if the file was not read. */
export const roughTextOf = ({ bytes }: Entry): string | undefined => bytes && lenient.decode(bytes);

/** Whether to read the file with this name and size. `path` starts at the innermost archive, if there is one. */
export type Wants = (name: string, size: number, path: string) => boolean;

export const ARCHIVE = /\.(zip|tar|tar\.gz|tgz)$/i;

/**
 * Limits for one archive. `unpacked` counts only the bytes that have to be unpacked. A whole course with its
 * node_modules stays far below them.
 */
export const limits = {
  packed: 200_000_000,
  unpacked: 1_000_000_000,
  retained: 20_000_000,
  files: 200_000,
  depth: 3,
  parts: 100,
};

/** The archives inside an archive may together use this multiple of the limits. */
const NESTED_FACTOR = 3;
/** In bytes: what it costs to pass over a member. */
const HEADER = 512;

const isSkipped = (part: string): boolean =>
  /^(node_modules|site-packages|__pycache__|\.git|\.lockstep|__MACOSX|\.DS_Store|\._.*)$/.test(part) ||
  /^(Thumbs\.db|desktop\.ini)$/i.test(part);
const partsOf = (name: string): string[] => name.split(/[/\\]/).filter((part) => part !== '' && part !== '.');

/** "try2" comes before "try10", and "server.ts" before "server (1).ts". */
export function inNaturalOrder(entries: readonly Entry[]): Entry[] {
  const sortKeyOf = (part: string) =>
    `${part.replace(/\.\w+$/, '').replace(/\d+/g, (it) => it.padStart(12, '0'))}\x01${part}`;
  const keyed = entries.map((entry) => ({ entry, key: entry.path.map(sortKeyOf).join('\0') }));
  keyed.sort((a, b) => {
    if (a.key === b.key) return 0;
    return a.key < b.key ? -1 : 1;
  });
  return keyed.map(({ entry }) => entry);
}

/** Some systems write ë as one character, and others as two. */
export const withNfcPath = (entry: Entry): Entry => ({ ...entry, path: entry.path.map((it) => it.normalize('NFC')) });

export const needing =
  (wants: Wants): Needs =>
  ({ name, kind, size }) => {
    const parts = partsOf(name);
    if (parts.some(isSkipped)) return false;
    if (kind === 'folder') return true;
    if (ARCHIVE.test(name)) return size <= limits.packed;
    return wants(parts.at(-1) ?? '', size, parts.join('/'));
  };

/** How much of each limit an archive has used. */
type Used = Record<'unpacked' | 'retained' | 'files', number>;

class ArchiveBomb extends Error {}

export const tooLarge = `unpacks to more than ${limits.unpacked / 1e9} GB, far too much for a program`;
export const linked = 'is a link or a special file';
export const escaping = 'has a path that points outside its folder';

const unused = (): Used => ({ unpacked: 0, retained: 0, files: 0 });

/** Throws a Bomb, and charges nothing, if the cost does not fit. */
function charge(used: Used, cost: Used, factor: number): void {
  const keys = ['unpacked', 'retained', 'files'] as const;
  const over = keys.find((key) => used[key] + cost[key] > factor * limits[key]);
  if (over !== undefined) throw new ArchiveBomb(over === 'unpacked' ? tooLarge : 'contains far too many files');
  for (const key of keys) used[key] += cost[key];
}

/**
 * `open` lists an archive among the members, and throws if it is damaged. `nested`: what the archives inside the
 * outermost one have used. Undefined for what the user passed in.
 */
export async function entriesOf(
  members: Members,
  open: (archive: Uint8Array) => Members,
  above: readonly string[] = [],
  nested?: Used,
): Promise<Entry[]> {
  const entries: Entry[] = [];
  const used = unused();
  const depth = above.filter((part) => ARCHIVE.test(part)).length;
  for await (const { name, kind, size, content, isStreamed } of members) {
    const parts = partsOf(name);
    const path = [...above, ...parts.slice(0, limits.parts)];
    const isArchive = kind === 'file' && ARCHIVE.test(name);
    const escapes = /^([/\\]|[a-z]:[/\\])/i.test(name) || parts.includes('..');
    const isListed = escapes || (parts.length > 0 && !parts.some(isSkipped));
    if (nested !== undefined) {
      const cost = {
        unpacked: HEADER + (isStreamed || content !== undefined ? size : 0),
        retained: isListed ? path.join().length + (content === undefined || isArchive ? 0 : size) : 0,
        files: isListed ? 1 : 0,
      };
      charge(used, cost, 1);
      if (depth > 1) charge(nested, cost, NESTED_FACTOR);
    }
    const refuse = (why: string) => entries.push({ path, size, problem: why });
    if (!isListed) continue;
    if (escapes) refuse(escaping);
    else if (path.length >= limits.parts) refuse('is nested in too many folders');
    else if (kind === 'special') refuse(linked);
    else if (kind === 'folder') entries.push({ path: [...path, ''], size });
    else if (typeof content === 'string') refuse(content);
    else if (!isArchive) entries.push({ path, size, ...(content && { bytes: content }) });
    else if (content === undefined) refuse(`is larger than ${limits.packed / 1e6} MB, far too much for a program`);
    else if (depth >= limits.depth) refuse('is nested in too many archives');
    else {
      try {
        for (const entry of await entriesOf(open(content), open, path, nested ?? unused())) entries.push(entry);
        entries.push({ path: [...path, ''], size: 0 });
      } catch (error) {
        refuse(error instanceof ArchiveBomb ? error.message : 'is damaged, or is not a zip or tar archive');
      }
    }
  }
  return entries;
}

/** Reads a text file, or says why it cannot be used. Editors and downloads do not always produce clean UTF-8. */
import { readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { sep } from 'node:path';

export type TextFile = { readonly kind: 'text'; readonly text: string } | { readonly kind: 'missing' } | Unusable;

export interface Unusable {
  readonly kind: 'unusable';
  /** 1-based; 0 means the whole file. */
  readonly line: number;
  /** Continues a sentence that starts with the name of the file. */
  readonly why: string;
  /** What to do, as a sentence without the full stop. */
  readonly fix: string;
}

/** Why a file of the course cannot be used; continues a sentence that starts with its name. */
export const reasonOf = ({ line, why, fix }: Unusable): string =>
  `${why}${line === 0 ? '' : ` (see line ${line})`}. ${fix}`;

/** The largest file that is read, in bytes: far larger than any hand-in file, but not enough to slow down a build. */
export const SIZE_MAX = 1_000_000;

const unusable = (why: string, fix: string, line = 0): Unusable => ({ kind: 'unusable', line, why, fix });

export const tooLargeFile = unusable(
  `is larger than ${SIZE_MAX / 1_000_000} MB, too large for a program`,
  'Replace it with the correct file',
);

const saveAgain = 'Save it again as UTF-8';
const fileItself = 'Replace it with the actual file';

/**
 * Returns the text with no byte order mark and with LF line endings. A symbolic link may not point outside `within`.
 */
export function readText(path: string, within?: string): TextFile {
  let bytes: Uint8Array;
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return { kind: 'missing' };
    const wrong = notTextFile(stats) ?? (within === undefined ? undefined : outside(path, within));
    if (wrong !== undefined) return wrong;
    bytes = readFileSync(path);
  } catch (error) {
    return whyUnreadable(error);
  }
  return decodeText(bytes);
}

/** As `readText`, for bytes that come from elsewhere. */
export function decodeText(bytes: Uint8Array): TextFile {
  if ((bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[0] === 0xfe && bytes[1] === 0xff)) {
    return unusable('is saved as UTF-16', `${saveAgain}: PowerShell's \`>\` and some editors write UTF-16`);
  }
  const text = decode(bytes);
  if (text === undefined) {
    return unusable('is not UTF-8', `${saveAgain}: an editor may have used an older encoding`, lineOfBadByte(bytes));
  }
  return { kind: 'text', text: text.replace(/\r\n?/g, '\n') };
}

function notTextFile(stats: Stats): Unusable | undefined {
  if (stats.isDirectory()) return unusable('is a folder, but must be a file', fileItself);
  // Reading a pipe or a device might never end.
  if (!stats.isFile()) return unusable('is not an ordinary file', fileItself);
  return stats.size > SIZE_MAX ? tooLargeFile : undefined;
}

/** Error messages show lines of the source, so a link out of a submission could reveal other people's files. */
function outside(path: string, within: string): Unusable | undefined {
  const folder = realpathSync(within);
  const inside = realpathSync(path).startsWith(folder.endsWith(sep) ? folder : `${folder}${sep}`);
  return inside ? undefined : unusable('is a link that points outside its folder', fileItself);
}

const permit = 'Close any program that locks it, or give yourself permission to read it and its folder';
const words: { readonly [code: string]: readonly [why: string, fix: string] } = {
  EACCES: ['cannot be read: permission denied', permit],
  EPERM: ['cannot be read: permission denied', permit],
  ELOOP: ['is a link that points to itself', fileItself],
  EMFILE: ['cannot be opened: too many files are open', 'Close some programs and try again'],
};

function whyUnreadable(error: unknown): TextFile {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  if (code === 'ENOENT' || code === 'ENOTDIR') return { kind: 'missing' };
  return unusable(...(words[code] ?? ([`cannot be read (${code})`, 'Copy it again'] as const)));
}

function decode(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes); // drops the byte order mark
  } catch {
    return undefined;
  }
}

/** The first line that is not valid UTF-8. A character's bytes never span two lines. */
function lineOfBadByte(bytes: Uint8Array): number {
  let line = 1;
  let start = 0;
  for (let i = 0; i <= bytes.length; i++) {
    if (i < bytes.length && bytes[i] !== 0x0a) continue;
    if (decode(bytes.subarray(start, i)) === undefined) return line;
    start = i + 1;
    line++;
  }
  return line;
}

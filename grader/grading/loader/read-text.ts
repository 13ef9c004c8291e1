/** Reads a text file from disk, or says why it cannot be used. */
import { readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { sep } from 'node:path';
import { decodeText, SIZE_MAX, type TextFile, tooLargeFile, type Unusable, unusable } from './text-file.ts';

const fileItself = 'Replace it with the actual file';

/**
 * Returns the text with no byte order mark and with LF line endings. A symbolic link may not point outside `within`.
 */
export function readText(path: string, within?: string): TextFile {
  let bytes: Uint8Array;
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return { kind: 'missing' };
    const wrong = notTextFile(stats) ?? (within === undefined ? undefined : linkOutside(path, within));
    if (wrong !== undefined) return wrong;
    bytes = readFileSync(path);
  } catch (error) {
    return whyUnreadable(error);
  }
  return decodeText(bytes);
}

function notTextFile(stats: Stats): Unusable | undefined {
  if (stats.isDirectory()) return unusable('is a folder, but must be a file', fileItself);
  // Reading a pipe or a device might never end.
  if (!stats.isFile()) return unusable('is not an ordinary file', fileItself);
  return stats.size > SIZE_MAX ? tooLargeFile : undefined;
}

/** Error messages show lines of the source, so a link out of a submission could reveal other people's files. */
function linkOutside(path: string, within: string): Unusable | undefined {
  const folder = realpathSync(within);
  const inside = realpathSync(path).startsWith(folder.endsWith(sep) ? folder : `${folder}${sep}`);
  return inside ? undefined : unusable('is a link that points outside its folder', fileItself);
}

const permit = 'Close any program that locks it, or give yourself permission to read it and its folder';
const adviceByCode: { readonly [code: string]: readonly [why: string, fix: string] } = {
  EACCES: ['cannot be read: permission denied', permit],
  EPERM: ['cannot be read: permission denied', permit],
  ELOOP: ['is a link that points to itself', fileItself],
  EMFILE: ['cannot be opened: too many files are open', 'Close some programs and try again'],
};

function whyUnreadable(error: unknown): TextFile {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  if (code === 'ENOENT' || code === 'ENOTDIR') return { kind: 'missing' };
  return unusable(...(adviceByCode[code] ?? ([`cannot be read (${code})`, 'Copy it again'] as const)));
}

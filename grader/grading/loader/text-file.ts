/** The text of a file, or why it cannot be used. Editors and downloads do not always produce clean UTF-8. */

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

export const unusable = (why: string, fix: string, line = 0): Unusable => ({ kind: 'unusable', line, why, fix });

export const tooLargeFile = unusable(
  `is larger than ${SIZE_MAX / 1_000_000} MB, too large for a program`,
  'Replace it with the correct file',
);

const saveAgain = 'Save it again as UTF-8';

/** Returns the text with no byte order mark and with LF line endings. */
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

/** The records as text: JSON that a teacher can read, with a version and a checksum. */
import { createHash } from 'node:crypto';
import type { Records } from './records.ts';

/** Increase it when an older Lockstep would misread the records, and convert the older versions in `decode`. */
const VERSION = 1;

/** It ignores layout, because Git and editors may change line endings. Later versions must not change it. */
const checksumOf = (version: unknown, records: unknown): string =>
  createHash('sha256')
    .update(JSON.stringify([version, records]))
    .digest('hex');

export function encode(records: Records, version = VERSION): Buffer {
  const about = "Lockstep's records for this folder. Back them up, keep them from students, and do not edit them.";
  return Buffer.from(
    `${JSON.stringify({ about, version, checksum: checksumOf(version, records), records }, null, 2)}\n`,
  );
}

/** `newer`: intact, but written by a later version of Lockstep. */
export function decode(bytes: Buffer): Records | 'damaged' | 'newer' {
  try {
    const { version, checksum, records } = JSON.parse(new TextDecoder().decode(bytes));
    if (checksum !== checksumOf(version, records)) return 'damaged';
    return version === VERSION ? records : 'newer';
  } catch {
    return 'damaged';
  }
}

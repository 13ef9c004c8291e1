/**
 * A node's write-ahead log: one file of checksummed records.
 *
 * A record has a 12-byte header (the payload's length, its CRC-32, and the CRC-32 of those eight bytes) and a payload,
 * which is a JSON array of writes. Every fsync is followed by a **sync marker**, a record without a payload. A bad
 * record with no marker after it is a torn tail, and is dropped. A bad record before a marker was once durable: that is
 * damage, and the log is refused. A record's own checksum cannot tell the two apart (Alagappan et al., "Protocol-Aware
 * Recovery for Consensus-Based Storage", 2018). Damage that also destroys every later marker looks like a torn tail.
 */
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import type { StoredWrite } from '#engine';

const HEADER = 12;
/** In bytes. The log is compacted once it is this long, and twice as long as after its last compaction. */
const COMPACT_AT = 4 << 20;
const WRITES_PER_RECORD = 256;

function recordOf(payload: Buffer): Buffer {
  const header = Buffer.alloc(HEADER);
  header.writeUInt32LE(payload.length, 0);
  header.writeUInt32LE(crc32(payload), 4);
  header.writeUInt32LE(crc32(header.subarray(0, 8)), 8);
  return Buffer.concat([header, payload]);
}

/** JSON contains no zero bytes, so no stored value can imitate it. */
const MARKER = recordOf(Buffer.alloc(0));

/** The valid records from the start of the file, and the offset at which they end. */
function scan(bytes: Buffer): { readonly payloads: Buffer[]; readonly end: number } {
  const payloads: Buffer[] = [];
  let end = 0;
  while (end + HEADER <= bytes.length && crc32(bytes.subarray(end, end + 8)) === bytes.readUInt32LE(end + 8)) {
    const length = bytes.readUInt32LE(end);
    const payload = bytes.subarray(end + HEADER, end + HEADER + length);
    if (payload.length < length || crc32(payload) !== bytes.readUInt32LE(end + 4)) break;
    payloads.push(payload);
    end += HEADER + length;
  }
  return { payloads, end };
}

export class DamagedLog extends Error {}

/** Calls `restore` for each write in a log, and returns whether it has a torn tail. Throws a `DamagedLog`. */
export function replay(path: string, restore: (write: StoredWrite) => void): boolean {
  if (!existsSync(path)) throw new DamagedLog(`${path} is missing`);
  const bytes = readFileSync(path);
  const { payloads, end } = scan(bytes);
  // A log is created atomically, with a marker at its end.
  if (bytes.includes(MARKER, end) || !payloads.some(({ length }) => length === 0))
    throw new DamagedLog(`${path} is damaged at byte ${end} of ${bytes.length}`);
  for (const payload of payloads) if (payload.length > 0) JSON.parse(payload.toString()).forEach(restore);
  return end < bytes.length;
}

/** All methods throw what the file system throws. After that, the log must be replayed again. */
export class Wal {
  private readonly path: string;
  private readonly checkpoint: () => readonly StoredWrite[];
  private fd = -1;
  private size = 0;
  private compactAt = COMPACT_AT;

  /** `checkpoint` returns writes that are equivalent to all writes so far. Replaces the file with those. */
  constructor(path: string, checkpoint: () => readonly StoredWrite[]) {
    this.path = path;
    this.checkpoint = checkpoint;
    // An old file is never appended to. After a crash or a failed fsync, parts of it may exist only in the page cache.
    this.compact();
  }

  /** If `isDurable`, these writes and all earlier ones are on the disk when it returns. */
  append(writes: readonly StoredWrite[], isDurable: boolean): void {
    if (this.size >= this.compactAt) return this.compact();
    this.writeRecords(writes);
    if (!isDurable) return;
    fdatasyncSync(this.fd);
    this.write(MARKER);
  }

  close(): void {
    if (this.fd >= 0) closeSync(this.fd);
    this.fd = -1;
  }

  private writeRecords(writes: readonly StoredWrite[]): void {
    for (let from = 0; from < writes.length; from += WRITES_PER_RECORD)
      this.write(recordOf(Buffer.from(JSON.stringify(writes.slice(from, from + WRITES_PER_RECORD)))));
  }

  private write(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; ) at += writeSync(this.fd, bytes, at, bytes.length - at, this.size + at);
    this.size += bytes.length;
  }

  /** A crash at any point leaves either the old file or the new one. */
  private compact(): void {
    const draft = `${this.path}.new`;
    this.close(); // Windows cannot replace an open file
    this.fd = openSync(draft, 'w');
    this.size = 0;
    try {
      this.writeRecords(this.checkpoint());
      this.write(MARKER);
      fsyncSync(this.fd);
    } catch (error) {
      rmSync(draft); // it may be what filled the disk
      throw error;
    } finally {
      this.close();
    }
    renameSync(draft, this.path);
    syncFolder(dirname(this.path));
    this.fd = openSync(this.path, 'r+');
    this.compactAt = Math.max(COMPACT_AT, 2 * this.size);
  }
}

/** Makes the names in a folder durable. Windows cannot do that. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  const fd = openSync(folder, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/**
 * Does to a closed log what a power failure may do: drops everything after the last sync marker, except for a torn
 * piece of the next record.
 */
export function dropUnsynced(path: string): void {
  if (!existsSync(path)) return;
  const bytes = readFileSync(path);
  const marker = bytes.lastIndexOf(MARKER);
  if (marker >= 0) truncateSync(path, Math.min(bytes.length, marker + HEADER + HEADER + 1));
}

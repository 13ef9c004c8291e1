/**
 * A node's write-ahead log: one file of checksummed records.
 *
 * A record has a 12-byte header (the payload's length, its CRC-32, and the CRC-32 of those eight bytes) and a JSON
 * payload. Every fsync is followed by a **sync marker**, a record without a payload. A bad record with no marker after
 * it is a torn tail, and is dropped. A bad record before a marker was once durable: that is damage, and the log is
 * refused. A record's own checksum cannot tell the two apart (Alagappan et al., "Protocol-Aware Recovery for
 * Consensus-Based Storage", 2018).
 *
 * A log that has lost its end, or is an older copy, looks intact. So the `Position` of its last fsync is also kept
 * elsewhere: in a small **position file**, and in the logs of its peers. A log must contain every such position.
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { NodeId } from '#contract';
import type { StoredWrite } from '../../engine/simulator/standalone.ts';
import { syncFolder } from '../../grading/loader/save.ts';

const HEADER = 12;
/** In bytes. The log is compacted once it is this long, and twice as long as after its last compaction. */
const COMPACT_AT = 4 << 20;
const WRITES_PER_RECORD = 256;
/** The file grows by this many zeros at a time. An fsync that does not change its length takes half as long. */
const PADDING = Buffer.alloc(256 << 10);

/** Whose a log is. `owner` describes the cluster, the program and the data folder in words. */
export interface Identity {
  readonly node: NodeId;
  readonly owner: string;
}

/** How many records a node has written in one boot. Boots have random ids, so two copies of a log never share one. */
export interface Position {
  readonly boot: string;
  /** Which boot of the node it is, counting from 1. */
  readonly nth: number;
  readonly records: number;
}

/** What a log contains besides the program's writes. */
export interface Metadata {
  /** How many of the node's boots came before its log was replaced. The log stands for all of those. */
  readonly replaced: number;
  /** Boot → how many of its records the log contains. */
  readonly boots: { readonly [boot: string]: number };
  /** The latest position that each peer has reported. */
  readonly peers: { readonly [node: NodeId]: Position };
}

export const noMetadata: Metadata = { replaced: 0, boots: {}, peers: {} };

/** The payload of a file's first record. */
type Head = Identity & Metadata;

/** The payload of every other record. `records` counts this one too, unless it is part of a checkpoint. */
interface Body extends Omit<Position, 'nth'> {
  readonly writes: readonly StoredWrite[];
  readonly peers: Metadata['peers'] | undefined;
}

function recordOf(json: string): Buffer {
  const record = Buffer.allocUnsafe(HEADER + Buffer.byteLength(json));
  const payloadLength = record.write(json, HEADER);
  record.writeUInt32LE(payloadLength, 0);
  record.writeUInt32LE(crc32(json), 4);
  record.writeUInt32LE(crc32(record.subarray(0, 8)), 8);
  return record;
}

/** JSON contains no zero bytes, so no stored value can imitate it. */
const MARKER = recordOf('');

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

/** The node cannot go on with this log, because it might forget what it has promised. */
export class UnusableLog extends Error {}

/** In a folder of its own, so that copying `s2.*` from a backup does not replace it too. */
export const positionFileOf = (log: string): string => join(dirname(log), 'synced', basename(log, '.wal'));

/** Writes do not sync the file, so after a power failure it may be behind, torn or missing. That is harmless. */
function syncedPosition(log: string): Position | undefined {
  const path = positionFileOf(log);
  const [payload] = existsSync(path) ? scan(readFileSync(path)).payloads : [];
  return payload && JSON.parse(payload.toString());
}

const contains = ({ replaced, boots }: Metadata, { boot, nth, records }: Position): boolean =>
  nth <= replaced || (boots[boot] ?? -1) >= records;

/** Calls `restore` for each write in a log. `isTorn`: a torn tail was dropped. Throws an `UnusableLog`. */
export function replay(
  path: string,
  identity: Identity,
  restore: (write: StoredWrite) => void,
): Metadata & { readonly isTorn: boolean } {
  if (!existsSync(path)) throw new UnusableLog(`${path} is missing`);
  const bytes = readFileSync(path);
  const { payloads, end } = scan(bytes);
  // A log is created atomically, with a marker at its end.
  if (bytes.includes(MARKER, end) || !payloads.some(({ length }) => length === 0))
    throw new UnusableLog(`${path} is damaged at byte ${end} of ${bytes.length}`);
  const [first, ...bodies] = payloads.filter(({ length }) => length > 0);
  const head: Partial<Head> = JSON.parse(first?.toString() ?? '{}');
  if (head.owner === undefined) throw new UnusableLog(`${path} was written by an older version of Lockstep`);
  if (head.owner !== identity.owner) throw new UnusableLog(`${path} belongs to another cluster: ${head.owner}`);
  if (head.node !== identity.node) throw new UnusableLog(`${path} is the log of ${head.node}`);

  const boots = { ...head.boots };
  const peers = { ...head.peers };
  for (const payload of bodies) {
    const body: Body = JSON.parse(payload.toString());
    for (const write of body.writes) restore(write);
    boots[body.boot] = body.records;
    Object.assign(peers, body.peers);
  }
  const metadata = { replaced: head.replaced ?? 0, boots, peers };
  const synced = syncedPosition(path);
  if (synced !== undefined && !contains(metadata, synced))
    throw new UnusableLog(
      `${path} lacks writes that ${identity.node} had synced. It is new, an older copy, or has been cut short`,
    );
  return { ...metadata, isTorn: bytes.subarray(end).some((byte) => byte !== 0) };
}

/** One boot's log. All methods throw what the file system throws. After that, the log must be replayed again. */
export class Wal {
  /** As of the last fsync. It is the same object for as long as it does not change. */
  synced: Position;
  private readonly path: string;
  private readonly identity: Identity;
  private readonly earlier: Metadata;
  private readonly peers: { [node: NodeId]: Position };
  private readonly checkpoint: () => readonly StoredWrite[];
  /** The peers' positions that are not in the file yet. */
  private unwritten: Metadata['peers'] | undefined;
  private isSyncDue = false;
  private records = 0;
  private fd = -1;
  private positionFd = -1;
  private inode = -1;
  /** In bytes: of the records, and of the file with its padding. */
  private size = 0;
  private fileSize = 0;
  /** The header of the last record that is not a marker, and its offset. */
  private last: { readonly header: Buffer; readonly at: number } = { header: MARKER, at: 0 };
  private compactAt = COMPACT_AT;

  /** `checkpoint` returns writes that are equivalent to all writes so far. Replaces the file with those. */
  constructor(path: string, identity: Identity, earlier: Metadata, checkpoint: () => readonly StoredWrite[]) {
    this.path = path;
    this.identity = identity;
    this.earlier = earlier;
    this.peers = { ...earlier.peers };
    const nth = earlier.replaced + Object.keys(earlier.boots).length + 1;
    this.synced = { boot: randomBytes(6).toString('hex'), nth, records: 0 };
    this.checkpoint = checkpoint;
    // An old file is never appended to. After a crash or a failed fsync, parts of it may exist only in the page cache.
    this.compact();
    mkdirSync(dirname(positionFileOf(path)), { recursive: true });
    this.positionFd = openSync(positionFileOf(path), 'w');
    this.notePosition();
    // A power failure must not bring back the position of a log that this one replaces. `replay` would insist on it.
    if (Object.keys(earlier.boots).length === 0) fsyncSync(this.positionFd);
  }

  /** Whether the log has everything up to a position that somebody remembers. */
  contains(position: Position): boolean {
    return contains(this.metadata(), position);
  }

  /** From now on, `replay` refuses any log without this position, even while the peer that remembers it is down. */
  require(position: Position): void {
    this.writePosition(position);
    fsyncSync(this.positionFd);
    // The file and its folder may be as new as this boot.
    syncFolder(dirname(positionFileOf(this.path)));
    syncFolder(dirname(this.path));
  }

  positionOf(peer: NodeId): Position | undefined {
    return this.peers[peer];
  }

  /** The next `append` writes it. Only a new boot is worth an fsync of its own. */
  remember(peer: NodeId, position: Position): void {
    this.isSyncDue ||= position.boot !== this.peers[peer]?.boot;
    this.peers[peer] = position;
    this.unwritten = { ...this.unwritten, [peer]: position };
  }

  /** If `isDurable`, these writes and all earlier ones are on the disk when it returns. Throws an `UnusableLog` too. */
  append(writes: readonly StoredWrite[], isDurable: boolean): void {
    if (writes.length === 0 && this.unwritten === undefined) return;
    this.verify();
    if (this.size >= this.compactAt) {
      this.records++;
      this.compact();
    } else {
      for (const batch of batchesOf(writes)) this.writeBody(++this.records, batch);
      if (!isDurable && !this.isSyncDue) return;
      this.pad();
      fdatasyncSync(this.fd);
      this.write(MARKER);
    }
    this.isSyncDue = false;
    this.notePosition();
  }

  /** Writes to a deleted file succeed, but nobody would ever read them. Throws an `UnusableLog`. */
  verify(): void {
    const stats = statSync(this.path, { throwIfNoEntry: false });
    if (stats === undefined) throw new UnusableLog(`${this.path} was deleted or moved while it was in use`);
    const header = Buffer.alloc(HEADER);
    readSync(this.fd, header, 0, HEADER, this.last.at);
    if (stats.ino !== this.inode || stats.size < this.size || !header.equals(this.last.header))
      throw new UnusableLog(`${this.path} was changed by another program while it was in use`);
  }

  close(): void {
    this.closeLog();
    closeSync(this.positionFd);
  }

  private metadata(): Metadata {
    const { replaced, boots } = this.earlier;
    return { replaced, boots: { ...boots, [this.synced.boot]: this.records }, peers: this.peers };
  }

  private notePosition(): void {
    this.synced = { ...this.synced, records: this.records };
    this.writePosition(this.synced);
  }

  private writePosition(position: Position): void {
    writeAll(this.positionFd, recordOf(JSON.stringify(position)), 0);
  }

  private writeBody(records: number, writes: readonly StoredWrite[]): void {
    const body: Body = { boot: this.synced.boot, records, writes, peers: this.unwritten };
    const record = recordOf(JSON.stringify(body));
    this.last = { header: record.subarray(0, HEADER), at: this.size };
    this.write(record);
    this.unwritten = undefined;
  }

  private write(bytes: Buffer): void {
    writeAll(this.fd, bytes, this.size);
    this.size += bytes.length;
  }

  private pad(): void {
    if (this.size + HEADER <= this.fileSize) return;
    writeAll(this.fd, PADDING, this.size);
    this.fileSize = this.size + PADDING.length;
  }

  private closeLog(): void {
    if (this.fd >= 0) closeSync(this.fd);
    this.fd = -1;
  }

  /** A crash at any point leaves either the old file or the new one. */
  private compact(): void {
    const draft = `${this.path}.new`;
    this.closeLog(); // Windows cannot replace an open file
    this.fd = openSync(draft, 'w');
    this.size = 0;
    this.fileSize = 0;
    try {
      const head: Head = { ...this.identity, ...this.metadata() };
      this.write(recordOf(JSON.stringify(head)));
      for (const batch of batchesOf(this.checkpoint())) this.writeBody(this.records, batch);
      this.write(MARKER);
      fsyncSync(this.fd);
    } catch (error) {
      rmSync(draft); // it may be what filled the disk
      throw error;
    } finally {
      this.closeLog();
    }
    renameSync(draft, this.path);
    syncFolder(dirname(this.path));
    this.fd = openSync(this.path, 'r+');
    this.inode = fstatSync(this.fd).ino;
    this.compactAt = Math.max(COMPACT_AT, 2 * this.size);
  }
}

function writeAll(fd: number, bytes: Buffer, offset: number): void {
  let written = 0;
  while (written < bytes.length) written += writeSync(fd, bytes, written, bytes.length - written, offset + written);
}

/** At least one, which may be empty. */
function batchesOf(writes: readonly StoredWrite[]): StoredWrite[][] {
  const batches = [];
  for (let from = 0; from === 0 || from < writes.length; from += WRITES_PER_RECORD)
    batches.push(writes.slice(from, from + WRITES_PER_RECORD));
  return batches;
}

/**
 * Does to a closed log what a power failure may do: drops everything after the last sync marker, except for a torn
 * piece of the next record.
 */
export function dropUnsynced(path: string): void {
  if (!existsSync(path)) return;
  const bytes = readFileSync(path);
  const marker = bytes.lastIndexOf(MARKER);
  if (marker < 0) return;
  const syncedEnd = marker + MARKER.length;
  const tornBytes = HEADER + 1;
  truncateSync(path, Math.min(bytes.length, syncedEnd + tornBytes));
}

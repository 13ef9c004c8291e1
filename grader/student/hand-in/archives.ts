/**
 * Walks a folder, a zip archive or a tar archive through one interface. Nothing is unpacked to disk, and no link is
 * followed.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, createReadStream, lstatSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { sep } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { Parser } from 'tar';
import * as yauzl from 'yauzl';
import { describeFileError } from '../../grading/loader/save.ts';
import type { Member, Needs } from '../../grading/work/entries.ts';

/** Paths are bytes here, since an old tool may have unpacked names in an encoding other than UTF-8. */
export function* inFolder(folder: Buffer, needs: Needs, above = ''): Generator<Member> {
  for (const each of readdirSync(folder, 'buffer').sort(Buffer.compare)) {
    const path = Buffer.concat([folder, Buffer.from(sep), each]);
    const name = above + each.toString(isUtf8(each) ? 'utf8' : 'latin1');
    try {
      const stats = lstatSync(path);
      const kind = memberKind({ isFolder: stats.isDirectory(), isFile: stats.isFile() });
      const member = { name, kind, size: kind === 'file' ? stats.size : 0 } as const;
      yield kind === 'file' && needs(member) ? { ...member, content: readFileSync(path) } : member;
      if (kind === 'folder' && needs(member)) yield* inFolder(path, needs, `${name}/`);
    } catch (error) {
      yield { name, kind: 'file', size: 0, content: `cannot be read: ${describeFileError(error)}` };
    }
  }
}

/** `source`: the archive's bytes, or its path. Its first bytes determine the format. Throws if it is damaged. */
export function inArchive(source: Uint8Array | string, needs: Needs): AsyncIterable<Member> {
  const archive = typeof source === 'string' ? source : Buffer.from(source.buffer, source.byteOffset, source.length);
  const magic = (typeof archive === 'string' ? headOf(archive) : archive).toString('latin1', 0, 2);
  if (magic === 'PK') return inZip(archive, needs);
  const stream = typeof archive === 'string' ? createReadStream(archive) : Readable.from([archive]);
  return inTar(magic === '\x1f\x8b' ? pipeline(stream, createGunzip(), () => {}) : stream, needs);
}

function memberKind({ isFolder, isFile }: { readonly isFolder: boolean; readonly isFile: boolean }): Member['kind'] {
  if (isFolder) return 'folder';
  return isFile ? 'file' : 'special';
}

function headOf(path: string): Buffer {
  const file = openSync(path, 'r');
  const head = Buffer.alloc(2);
  readSync(file, head);
  closeSync(file);
  return head;
}

async function* inZip(archive: Buffer | string, needs: Needs): AsyncGenerator<Member> {
  // With decodeStrings, one bad name would abort reading a whole class.
  const options = { decodeStrings: false, autoClose: false };
  const zip = await (typeof archive === 'string'
    ? yauzl.openPromise(archive, options)
    : yauzl.fromBufferPromise(archive, options));
  try {
    for await (const entry of zip.eachEntry()) {
      const { generalPurposeBitFlag: flags, fileNameRaw: raw, extraFields } = entry;
      // Many programs write UTF-8 without saying so.
      const name = isUtf8(raw) ? raw.toString() : yauzl.getFileNameLowLevel(flags, raw, extraFields, false);
      // The upper half of the attributes is the Unix mode, which starts with the type of file.
      const isLink = ((entry.externalFileAttributes >>> 16) & 0o170000) === 0o120000;
      const kind = isLink ? 'special' : memberKind({ isFolder: /[/\\]$/.test(name), isFile: true });
      const member = { name, kind, size: entry.uncompressedSize } as const;
      if (kind !== 'file' || !needs(member)) yield member;
      else if (entry.isEncrypted()) yield { ...member, content: 'is encrypted' };
      else {
        // Fails if there are more bytes than the entry claims.
        const reading = zip.openReadStreamPromise(entry).then(buffer);
        yield { ...member, content: await reading.catch(() => 'is damaged, or packed in an unusual way') };
      }
    }
  } finally {
    zip.close();
  }
}

/** In bytes: the overhead that a tar archive may have, per file and in total. */
const HEADERS_MAX = 4096;
const PADDING_MAX = 16_000_000;

async function* inTar(chunks: AsyncIterable<Buffer>, needs: Needs): AsyncGenerator<Member> {
  const ready: Member[] = [];
  let unexplained = 0;
  let failure: unknown;
  const parser = new Parser({
    strict: true,
    onReadEntry(entry) {
      const { path: name, type, size } = entry;
      const kind = memberKind({ isFolder: type === 'Directory', isFile: /^(Old|Contiguous)?File$/.test(type) });
      const member = { name, kind, size, isStreamed: true } as const;
      unexplained -= size + HEADERS_MAX;
      if (kind === 'file' && needs(member)) {
        const parts: Buffer[] = [];
        entry.on('end', () => ready.push({ ...member, content: Buffer.concat(parts) }));
        entry.on('data', (part) => parts.push(part));
      } else {
        ready.push(member);
        entry.resume();
      }
    },
  });
  parser.on('error', (error) => {
    failure = error;
  });
  let isFirst = true;
  let isOver = false;
  parser.on('eof', () => {
    isOver = true; // the rest is only counted, and checked by gzip
  });
  for await (const chunk of chunks) {
    // The parser would unpack a second layer of gzip or zstd automatically, bypassing our size limits.
    if (isFirst && /^(1f8b|28b52ffd)/.test(chunk.toString('hex', 0, 4))) throw new Error('not a tar archive');
    isFirst = false;
    if (!isOver) parser.write(chunk);
    yield* ready.splice(0);
    unexplained += chunk.length;
    if (failure !== undefined || unexplained > PADDING_MAX) throw failure ?? new Error('bytes that belong to no file');
  }
  parser.end();
  yield* ready;
  if (failure !== undefined) throw failure;
}

/** Writes zip archives. They have no dates, so the same entries give the same bytes on every run. */
import { once } from 'node:events';
import { createWriteStream, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { deflateRawSync } from 'node:zlib';
import { Zip, ZipPassThrough } from 'fflate';
import { describeFileError, discard, draftFor, renameDurably } from '../../grading/loader/save.ts';
import { type Content, isScript, Unwritten } from '../../student/hand-in/files.ts';

/** Content given as a function is produced on demand, so that a large archive is never all in memory. */
export type ZipEntry = readonly [path: string, content: Content | (() => Promise<Content>)];

/** Larger archives need ZIP64, which fflate does not write. */
const ENTRIES_MAX = 0xfffe;
const BYTES_MAX = 0xfffffffe;

const UNIX = 3;
const DEFLATE = 8;

/** Takes its content in one piece. fflate's own compressor is far slower than Node's on many small files. */
class DeflatedFile extends ZipPassThrough {
  override compression = DEFLATE;

  protected override process(content: Uint8Array): void {
    this.ondata(null, deflateRawSync(content), true);
  }
}

async function* chunksOf(entries: Iterable<ZipEntry>): AsyncGenerator<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let count = 0;
  let size = 0;
  const zip = new Zip((error, chunk) => {
    if (error) throw error;
    size += chunk.length;
    chunks.push(chunk);
  });
  for (const [path, given] of entries) {
    if (/^([a-z]:|[/\\])|(^|[/\\])\.\.([/\\]|$)/i.test(path)) throw new Error(`${path} would be outside the archive`);
    const content = typeof given === 'function' ? await given() : given;
    const file = new DeflatedFile(path);
    file.mtime = new Date(2000, 0, 1); // an archive stores local time, so this is the same in every time zone
    file.os = UNIX;
    file.attrs = (isScript(content) ? 0o100755 : 0o100644) << 16;
    zip.add(file);
    file.push(Buffer.from(content), true);
    count++;
    if (count > ENTRIES_MAX || size > BYTES_MAX) throw new Error('an archive can hold only 65,534 files and 4 GB');
    yield* chunks.splice(0);
  }
  zip.end();
  yield* chunks;
}

export const zipOf = (entries: Iterable<ZipEntry>): Promise<Buffer> => buffer(chunksOf(entries));

/** Writes the archive atomically. Throws an `Unwritten`. */
export async function writeZip(path: string, entries: Iterable<ZipEntry>): Promise<void> {
  let draft: string | undefined;
  try {
    mkdirSync(dirname(path), { recursive: true });
    draft = draftFor(path);
    const stream = createWriteStream(draft);
    // Otherwise, after an early error, the stream could create the draft when it has already been discarded.
    await once(stream, 'open');
    await pipeline(chunksOf(entries), stream);
    renameDurably(draft, path);
  } catch (error) {
    if (draft !== undefined) discard(draft);
    throw new Unwritten(path, describeFileError(error));
  }
}

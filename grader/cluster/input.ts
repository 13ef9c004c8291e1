/** Reads the input files of a batch job. */
import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../grading/course/errors.ts';
import { describeFileError } from '../grading/loader/save.ts';

/** In bytes. With much more, a node's messages would overflow its connections. */
const INPUT_MAX = 2 << 20;

/** Returns the text of each file. Throws a UsageError if one is unusable, or if they are too large. */
export function readInput(cwd: string, paths: readonly string[]): string[] {
  let bytes = 0;
  return paths.map((path) => {
    const refuse = (why: string) => new UsageError(`The input ${path} ${why}`);
    let content: Buffer;
    try {
      const stats = statSync(resolve(cwd, path));
      bytes += stats.size;
      if (!stats.isFile()) throw refuse('is not a file. Name the text files themselves.');
      if (bytes > INPUT_MAX) throw refuse(`takes the total above ${INPUT_MAX >> 20} MiB. Name fewer or smaller files.`);
      content = readFileSync(resolve(cwd, path));
    } catch (error) {
      throw error instanceof UsageError ? error : refuse(`cannot be read: ${describeFileError(error)}.`);
    }
    if (content.includes(0) || !isUtf8(content))
      throw refuse('is not a UTF-8 text file. Save it as one, or leave it out.');
    return content.toString().replace(/^\uFEFF/, '');
  });
}

/**
 * Bundles the grader's own code, for a guest or a worker: one file from an entry text and everything it imports. A guest may
 * read nothing but that file, and a worker started from it needs no TypeScript loader.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BundleRequest, cachedBundle } from './bundle-cache.mjs';
import { makeTempFolder } from './temp-folder.ts';

/** Code → file. */
const files = new Map<string, string>();
let folder: string | undefined;

/**
 * The file is this process's own copy and never changes: a guest that starts late must play the same worlds as its judge, whatever
 * has happened to the cache meanwhile.
 */
export async function bundleEntry(request: BundleRequest): Promise<{ readonly file: string; readonly code: string }> {
  const { code } = await cachedBundle(request);
  let file = files.get(code);
  if (file === undefined) {
    folder ??= makeTempFolder();
    file = join(folder, `${files.size}-${request.outFile}`);
    writeFileSync(file, code);
    files.set(code, file);
  }
  return { file, code };
}

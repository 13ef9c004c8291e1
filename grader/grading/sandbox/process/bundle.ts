/**
 * Bundles an entry module of the grader and all its imports into one file. A guest may read only that file, and a
 * worker started from it needs no TypeScript loader.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BundleRequest, cachedBundle } from './bundle-cache.mjs';
import { makeTempFolder } from './temp-folder.ts';

/** Code → file. */
const files = new Map<string, string>();
let folder: string | undefined;

/**
 * The file is this process's private copy and never changes, because a guest that starts late must simulate the same
 * worlds as its judge even if the cache has changed since.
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

/** How an entry's source imports this file. Pass a `new URL(…)` literally, so that `loader/imports.ts` sees it. */
export const specifierOf = (file: URL): string => JSON.stringify(fileURLToPath(file));

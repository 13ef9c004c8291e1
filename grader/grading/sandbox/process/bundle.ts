/**
 * Bundles an entry module of the grader and all its imports into one file. A guest may read only that file, and a
 * worker started from it needs no TypeScript loader.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BundleRequest, cachedBundle } from './bundle-cache.mjs';
import { makeTempFolder } from './temp-folder.ts';

/** The hash of the code → file. */
const files = new Map<string, string>();
let folder: string | undefined;

export interface Bundle {
  /**
   * This process's private copy. It never changes, because a guest that starts late must simulate the same worlds as
   * its judge even if the cache has changed since.
   */
  readonly file: string;
  /** The copy that later commands start from. Undefined if the bundle was not cached. */
  readonly cachedFile: string | undefined;
  readonly code: string;
  /** Of the code. */
  readonly hash: string;
}

export async function bundleEntry(request: BundleRequest): Promise<Bundle> {
  const { code, hash, file: cachedFile } = await cachedBundle(request);
  let file = files.get(hash);
  if (file === undefined) {
    folder ??= makeTempFolder();
    file = join(folder, `${files.size}-${request.outFile}`);
    writeFileSync(file, code);
    files.set(hash, file);
  }
  return { file, cachedFile, code, hash };
}

/** How an entry's source imports this file. Pass a `new URL(…)` literally, so that `loader/imports.ts` sees it. */
export const specifierOf = (file: URL): string => JSON.stringify(fileURLToPath(file));

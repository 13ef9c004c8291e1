/** Builds a script or a style sheet for the browser, including everything it imports. */
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedBundle } from '../../grading/sandbox/process/bundle-cache.mjs';

const built = new Map<string, Promise<string>>();

/** Each entry is read from the cache, or built, once per process. */
export function bundle(entry: URL): Promise<string> {
  const text = built.get(entry.href) ?? build(fileURLToPath(entry));
  built.set(entry.href, text);
  return text;
}

async function build(file: string): Promise<string> {
  const outFile = basename(file);
  const keyword = outFile.endsWith('.css') ? '@import' : 'import';
  const entry = `${keyword} './${outFile}';`;
  return (await cachedBundle({ entry, resolveDir: dirname(file), outFile, forBrowser: true })).code;
}

/**
 * Evaluates the command line's bundle with V8's code cache, which saves every command from parsing megabytes of code.
 * Node has such a cache of its own only from version 22.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Script } from 'node:vm';
import { tryToWrite } from '../grading/sandbox/process/bundle-cache.mjs';

/** `import()` throws in a script that V8 has restored from its cache, so the bundle must call this function instead. */
export const IMPORT_FUNCTION = 'importFromOutside';

const DIGEST_BYTES = 32;

/**
 * Returns the exports of a CommonJS bundle. The cache is one file beside the bundle's; if it is missing, damaged or
 * outdated, that costs only time.
 *
 * @param {{ code: string, hash: string, file: string }} bundle
 */
export function evaluateBundle({ code, hash, file }) {
  const cacheFile = `${file}.v8`;
  // V8 compares only the length of the source, and may crash on damaged data.
  const digestOf = (/** @type {Buffer} */ data) =>
    createHash('sha256').update(`${hash} ${process.version}`).update(data).digest();
  const saved = readOrEmpty(cacheFile);
  const data = saved.subarray(DIGEST_BYTES);
  const isValid = digestOf(data).equals(saved.subarray(0, DIGEST_BYTES));

  const script = new Script(`(function (module, exports, require, ${IMPORT_FUNCTION}) {${code}\n})`, {
    filename: file,
    ...(isValid && { cachedData: data }),
  });
  // Before the script runs, because `tuneEngine` changes V8's flags, and V8 rejects a cache made under other flags.
  if (!isValid || script.cachedDataRejected) {
    const fresh = script.createCachedData();
    tryToWrite(cacheFile, Buffer.concat([digestOf(fresh), fresh]));
  }
  const module = { exports: /** @type {any} */ ({}) };
  script.runInThisContext()(module, module.exports, createRequire(file), (/** @type {string} */ name) => import(name));
  return module.exports;
}

/** @param {string} file */
function readOrEmpty(file) {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

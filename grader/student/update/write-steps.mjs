/**
 * Carries out the writes of an update. A half-updated grader may not load, so `update.ts` first saves a copy of this
 * file together with the steps, and `cli/bin.mjs` runs that copy if it is still there. That is why this is plain
 * JavaScript that imports nothing but Node.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * @typedef {object} Step
 * @property {string} path Relative to the course, with `/` as the separator.
 * @property {string | null} before The `digestAt` that path when the update was planned.
 * @property {string | null} after The new content, in base64. Null deletes the file.
 */

/** @param {Buffer} bytes */
const digestOf = (bytes) => createHash('sha256').update(bytes).digest('hex');

/**
 * Null if there is no such file.
 *
 * @param {string} file
 */
export const digestAt = (file) =>
  fs.existsSync(file) && fs.statSync(file).isFile() ? digestOf(fs.readFileSync(file)) : null;

/**
 * Skips the steps that are already done, so it can be repeated. A file that has been edited since the steps were
 * planned stays as it is, and its new content is saved next to it. Returns the paths of the files saved that way.
 * Throws what the file system throws, with the step's path as `path`.
 *
 * @param {string} root
 * @param {readonly Step[]} steps
 * @returns {string[]}
 */
export function writeSteps(root, steps) {
  return steps.flatMap(({ path, before, after }) => {
    try {
      const now = digestAt(join(root, path));
      const content = after === null ? null : Buffer.from(after, 'base64');
      const isEdited = now !== null && now !== before;
      if (content === null) {
        if (!isEdited) remove(root, path, now !== null);
        return [];
      }
      if (now === digestOf(content)) return [];
      write(join(root, isEdited ? `${path}.new` : path), content);
      return isEdited ? [`${path}.new`] : [];
    } catch (error) {
      throw Object.assign(/** @type {Error} */ (error), { path });
    }
  });
}

/**
 * Atomic. The temporary file always has the same name, so the next attempt reuses one that was left behind.
 *
 * @param {string} path
 * @param {Buffer} content
 */
function write(path, content) {
  const file = fs.existsSync(path) ? fs.realpathSync(path) : path;
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(`${file}.update.tmp`, content, { mode: content.toString('latin1', 0, 2) === '#!' ? 0o777 : 0o666 });
  fs.renameSync(`${file}.update.tmp`, file);
}

/**
 * Also removes the folders that this leaves empty.
 *
 * @param {string} root
 * @param {string} path
 * @param {boolean} isThere
 */
function remove(root, path, isThere) {
  if (isThere) fs.rmSync(join(root, path));
  for (let up = dirname(path); up !== '.'; up = dirname(up)) {
    const folder = join(root, up);
    if (fs.existsSync(folder) && fs.lstatSync(folder).isDirectory() && fs.readdirSync(folder).length === 0)
      fs.rmdirSync(folder);
  }
}

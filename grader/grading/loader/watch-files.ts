/**
 * Watches the program in a folder. Editors save in many ways: in place, by renaming a new file over the old one,
 * or twice in a row. Some file systems report no changes at all (network drives, shared folders of a container or of
 * WSL), so the files are also polled.
 */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { watch as chokidar } from 'chokidar';
import type { Manifest } from '../course/manifest.ts';
import { suiteHash } from './hash.ts';
import { programFilesIn } from './read-program.ts';
import { readText } from './read-text.ts';
import { pendingUpdatePath, recordPath } from './student-copy.ts';

export interface FileWatch {
  close(): Promise<void>;
}

const pollMs = 250;

/** Reading a suite takes a few milliseconds, and an update needs a moment to finish. */
const testsPollMs = 1000;

/**
 * Calls `onChange` when the tests of the current lab, or the version of the student copy, have changed and have stopped
 * changing, as after `update` or `git pull`. Returns a function that stops watching.
 */
export function watchTests(root: string, currentLab: () => string, onChange: () => void): () => void {
  // The record changes with any file that is handed out: the grader, a given file, or a lab that is opened only later.
  const recordNow = () => JSON.stringify(readText(join(root, recordPath)));
  const firstRecord = recordNow();
  const first = new Map<string, string>();
  let previous: string | undefined;
  const look = () => {
    if (existsSync(join(root, pendingUpdatePath))) return;
    const lab = currentLab();
    const record = recordNow();
    const version = versionOf(lab, root);
    if (version !== undefined && !first.has(lab)) first.set(lab, version);
    const hasChanged = record !== firstRecord || (version !== undefined && version !== first.get(lab));
    if (hasChanged && record + version === previous) onChange();
    previous = record + version;
  };
  look();
  const timer = setInterval(look, testsPollMs);
  return () => clearInterval(timer);
}

/** Undefined while the lab cannot be read, as in the middle of an update. */
function versionOf(lab: string, root: string): string | undefined {
  try {
    return JSON.stringify([suiteHash(lab, root), readText(join(root, 'labs', lab, 'lab.json'))]);
  } catch {
    return undefined;
  }
}

/** Calls `onChange` when the content of a file changes, or when the program gains or loses a file. */
export function watchFiles(folder: string, lab: Manifest, onChange: () => void): FileWatch {
  const contents = () => JSON.stringify([...programFilesIn(folder, lab)]);
  let known = contents();
  const look = () => {
    const before = known;
    known = contents();
    if (known !== before) onChange();
  };
  const watcher = chokidar(folder, {
    depth: 0, // polling finds the changes in the student's own folders
    ignoreInitial: true,
    // Ignores the temporary and backup files of editors. These paths have forward slashes, even on Windows.
    ignored: (path) => relative(folder, path) !== '' && !path.endsWith('.ts'),
  });
  watcher.on('all', look).on('raw', look);
  watcher.on('error', () => {}); // too many watchers on this machine: polling still works
  const timer = setInterval(look, pollMs);
  return {
    close() {
      clearInterval(timer);
      return watcher.close();
    },
  };
}

/**
 * Watches the hand-in files of a folder. Editors save in many ways: in place, by renaming a new file over the old one,
 * or twice in a row. Some file systems report no changes at all (network drives, shared folders of a container or of
 * WSL), so the files are also polled.
 */
import { basename, join } from 'node:path';
import { watch as chokidar } from 'chokidar';
import { readText } from '#grading';

export interface FileWatch {
  close(): Promise<void>;
}

const pollMs = 250;

/** Calls `onChange` when the content of a file changes. */
export function watchFiles(folder: string, files: readonly string[], onChange: () => void): FileWatch {
  const contents = () => JSON.stringify(files.map((file) => readText(join(folder, file))));
  let known = contents();
  const look = () => {
    const before = known;
    known = contents();
    if (known !== before) onChange();
  };
  const watcher = chokidar(folder, {
    depth: 0,
    ignoreInitial: true,
    // Ignores the temporary and backup files of editors.
    ignored: (path) => path !== folder && !files.includes(basename(path)),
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

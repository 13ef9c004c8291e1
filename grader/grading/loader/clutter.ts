/** Lists folders without the files that operating systems, file managers and editors leave in them. */
import { readdirSync } from 'node:fs';

const clutter = [
  /^\./, // .DS_Store, ._client.ts, Vim's .client.ts.swp, Emacs's .#client.ts
  /^(Thumbs\.db|ehthumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information)$/i,
  /^(__MACOSX|Icon\r|lost\+found)$/,
  /^#.*#$|^~\$|~$|\.(bak|orig|rej|swp)$|___jb_\w+___$/i, // backups and lock files of editors and merge tools
];

/** `name`: one segment of a path. */
export const isClutter = (name: string): boolean => clutter.some((pattern) => pattern.test(name));

/** Sorted paths relative to the folder, with `/` as the separator on every system. Throws as `readdirSync` does. */
export const listFolder = (folder: string, { recursive = false } = {}): string[] =>
  readdirSync(folder, { recursive, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => !path.split('/').some(isClutter))
    .sort();

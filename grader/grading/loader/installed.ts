/**
 * Tells the folders that a course has installed from the kit (`teacher/course/`) from its own. The record of an
 * installed folder is a comment in its .gitignore, so a folder is installed exactly as long as Git ignores it.
 */
import { join } from 'node:path';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';

export const INSTALL_RECORD = '.gitignore';

export interface InstallRecord {
  /** The hash of everything that the folder was made from. */
  readonly source: string;
  /** Path within the folder → the hash of the file as it was installed. */
  readonly files: { readonly [path: string]: string };
}

export const installRecordText = (record: InstallRecord): string =>
  '# Lockstep installed this folder. To make it part of your repository, see `npx lockstep help adopt`.\n' +
  `*\n# installed: ${JSON.stringify(record)}\n`;

/** Undefined if the folder is missing or is the course's own. */
export function readInstallRecord(folder: string): InstallRecord | undefined {
  const file = readText(join(folder, INSTALL_RECORD));
  const json = file.kind === 'text' ? /^# installed: (.*)$/m.exec(file.text)?.[1] : undefined;
  if (json === undefined) return undefined;
  try {
    return JSON.parse(json);
  } catch {
    return { source: '', files: {} }; // damaged, so any file that differs from the kit's counts as edited
  }
}

/** Whether the lab is a copy of one of the kit's, possibly with other points. */
export const isInstalledLab = (lab: string, root: string = courseRoot): boolean =>
  readInstallRecord(join(root, 'labs', lab)) !== undefined;

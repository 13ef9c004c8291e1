/**
 * `work/` makes the decisions about a student's files that a lab's page and the CLI must make alike: which files in an
 * upload are the program (`versions.ts`), what carries over from an earlier lab (`carry-plan.ts`), how a new
 * skeleton is merged (`merge.ts`), and which earlier versions are kept (`history.ts`). Nothing here reads or writes:
 * the callers use a disk, or the browser's storage.
 */
import type { Manifest } from '../course/manifest.ts';
import type { TextFile } from '../loader/text-file.ts';

/** Path in the lab's folder → text. */
export type Texts = { readonly [path: string]: string };

export const areSameFiles = (a: Texts, b: Texts): boolean =>
  Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);

/** Reads from these texts as `readText` does from a disk. */
export const readerOf =
  (texts: Texts) =>
  (path: string): TextFile => {
    const text = texts[path];
    return text === undefined ? { kind: 'missing' } : { kind: 'text', text };
  };

/** What these decisions need to know about a lab. */
export interface LabLayout extends Pick<Manifest, 'id' | 'handIn' | 'continues'> {
  readonly skeleton: Texts;
  /** Whether a student's own file can have this path. */
  readonly isOwnPath: (path: string) => boolean;
}

/** A lab whose files are looked for in an upload. */
export interface SoughtLab extends LabLayout {
  /** The ids of the course's labs. A folder with another lab's name holds no work for this one. */
  readonly labs: readonly string[];
  /** What happens to the files, for messages. */
  readonly verb: 'graded' | 'opened';
}

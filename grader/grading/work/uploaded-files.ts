/** Finds a student's own files in an upload, where a platform may have renamed them or dropped their folders. */
import { normalisePath, programFiles } from '../loader/program-files.ts';
import { decodeText, type TextFile, tooLargeFile } from '../loader/text-file.ts';
import { type Entry, roughTextOf } from './entries.ts';
import type { SoughtLab } from './lab.ts';

/** Browsers and Canvas number a file that they receive twice: "server (1).ts", "server-1.ts", "server 2.ts". */
export const withoutNumber = (name: string): string => name.replace(/([- ]\d+| ?\(\d+\))(?=\.ts$)/, '');

export interface UploadedProgram {
  /** Path in the lab's folder → contents. */
  readonly files: ReadonlyMap<string, TextFile>;
  /** The entries that they come from, starting with the hand-in files. */
  readonly entries: readonly Entry[];
  /** A sentence for each own file that was found under another name, or in several versions. */
  readonly choices: readonly string[];
}

const pathOf = ({ path }: Entry): string => path.join('/');

// A browser does not have `node:path`. The top folder is ''.
const dirname = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
const basename = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const join = (folder: string, path: string): string => normalisePath(`${folder}/${path}`);

export class UploadedFiles {
  private readonly all: readonly Entry[];
  private readonly lab: SoughtLab;
  private readonly folders = new Set(['']);
  private readonly byPath: ReadonlyMap<string, Entry>;
  /** Path without a number → the last version of that file. */
  private readonly latest: ReadonlyMap<string, Entry>;

  /** `all`: in natural order. */
  constructor(all: readonly Entry[], lab: SoughtLab) {
    this.all = all;
    this.lab = lab;
    for (const entry of all)
      for (let up = dirname(pathOf(entry)); !this.folders.has(up); up = dirname(up)) this.folders.add(up);
    this.byPath = new Map(all.map((entry) => [pathOf(entry), entry]));
    this.latest = new Map(all.map((entry) => [withoutNumber(pathOf(entry)), entry]));
  }

  /** An own file such as "server-2.ts", or a "server.ts" in a subfolder, is not a version of a hand-in file. */
  withoutOwnFiles(): Entry[] {
    const handIn = [...this.byPath.values()].flatMap((entry) => {
      const name = entry.path.at(-1) ?? '';
      return this.lab.handIn.includes(name) ? { name, entry } : [];
    });
    const own = new Set(handIn.flatMap((it) => this.programOf([it]).entries.filter((entry) => entry !== it.entry)));
    return this.all.filter((entry) => !own.has(entry));
  }

  /** The program that has these hand-in files. Its own files are looked for in their folders. */
  programOf(handIn: readonly { readonly name: string; readonly entry: Entry }[]): UploadedProgram {
    const folders = [...new Set(handIn.map(({ entry }) => dirname(pathOf(entry))))];
    const entries = new Map(handIn.map(({ name, entry }) => [name, entry]));
    const readFile = (path: string): TextFile => {
      const entry = this.lab.handIn.includes(path) ? entries.get(path) : this.find(path, folders);
      if (entry === undefined) return { kind: 'missing' };
      entries.set(path, entry);
      return entry.bytes ? decodeText(entry.bytes) : tooLargeFile;
    };
    const files = programFiles(this.lab, readFile, this.lab.isOwnPath);
    const used = [...entries.values()];
    const choices = [...entries].flatMap(([path, entry]) => {
      if (this.lab.handIn.includes(path)) return [];
      if (!`/${pathOf(entry)}`.endsWith(`/${path}`)) return `${pathOf(entry)} was ${this.lab.verb} as ${path}.`;
      const other = this.latest.get(pathOf(entry)) ?? entry;
      if (used.includes(other) || roughTextOf(other) === roughTextOf(entry)) return [];
      return `${pathOf(entry)} was ${this.lab.verb} instead of ${pathOf(other)}, which has different contents.`;
    });
    return { files, entries: used, choices };
  }

  private find(path: string, folders: readonly string[]): Entry | undefined {
    // Most platforms take single files, without their folders.
    const hasFolder = folders.some((folder) => this.folders.has(join(folder, dirname(path))));
    const names = hasFolder ? [path] : [basename(path)].filter(this.lab.isOwnPath);
    const places = names.flatMap((name) => folders.map((folder) => join(folder, name)));
    return places.flatMap((place) => this.byPath.get(place) ?? this.latest.get(place) ?? [])[0];
  }
}

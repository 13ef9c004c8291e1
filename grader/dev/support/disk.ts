/**
 * A model of a disk that forgets what has not been synced. It follows a real folder, and promises only what POSIX does:
 * syncing a file makes its contents durable but not its name, and syncing a folder makes its names durable but not
 * their contents. It knows files and folders, and leaves symbolic links alone. `failing-writes.ts` drives it.
 */
import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** A folder: name → a file's contents, or another folder. */
export type Snapshot = ReadonlyMap<string, Buffer | Snapshot>;

const entriesOf = (folder: string) => readdirSync(folder, { withFileTypes: true }).filter((it) => !it.isSymbolicLink());

export function snapshotOf(folder: string): Snapshot {
  const snapshot = new Map<string, Buffer | Snapshot>();
  for (const entry of entriesOf(folder)) {
    const path = join(folder, entry.name);
    snapshot.set(entry.name, entry.isDirectory() ? snapshotOf(path) : readFileSync(path));
  }
  return snapshot;
}

/** Makes the folder equal to the snapshot. `present`: what it has now. */
export function restore(folder: string, snapshot: Snapshot, present = snapshotOf(folder)): void {
  for (const name of new Set([...present.keys(), ...snapshot.keys()])) {
    const path = join(folder, name);
    const old = present.get(name);
    const wanted = snapshot.get(name);
    if (Buffer.isBuffer(old) && Buffer.isBuffer(wanted) && old.equals(wanted)) continue;
    if (old instanceof Map && wanted instanceof Map) {
      restore(path, wanted, old);
      continue;
    }
    rmSync(path, { recursive: true, force: true });
    if (Buffer.isBuffer(wanted)) writeFileSync(path, wanted);
    else if (wanted !== undefined) {
      mkdirSync(path);
      restore(path, wanted);
    }
  }
}

/** Path, with `/` as the separator → contents. */
export const filesIn = (snapshot: Snapshot, prefix = ''): Map<string, Buffer> =>
  new Map(
    [...snapshot].flatMap(([name, it]): [string, Buffer][] =>
      Buffer.isBuffer(it) ? [[prefix + name, it]] : [...filesIn(it, `${prefix}${name}/`)],
    ),
  );

/** What a power failure does to each change that has not been synced. */
export interface Fate {
  /** Whether a name keeps its creation, replacement or removal. */
  readonly keepsName: () => boolean;
  readonly contentsOf: (synced: Buffer, current: Buffer) => Buffer;
}

type File = { readonly kind: 'file'; current: Buffer; synced: Buffer };
type Folder = { readonly kind: 'folder'; readonly current: Map<string, Inode>; synced: ReadonlyMap<string, Inode> };
type Inode = File | Folder;

const newFolder = (): Folder => ({ kind: 'folder', current: new Map(), synced: new Map() });

/** Paths are relative to the root. Call each method after the real operation has succeeded. */
export class Disk {
  private readonly root: string;
  private readonly top = newFolder();

  /** What the folder has now counts as synced. */
  constructor(root: string) {
    this.root = root;
    follow(root, this.top);
    const syncAll = (inode: Inode): void => {
      sync(inode);
      if (inode.kind === 'folder') inode.current.forEach(syncAll);
    };
    syncAll(this.top);
  }

  /** Something was created, written or removed there. */
  changed(path: string): void {
    const parent = this.inodeAt(dirname(path));
    if (parent?.kind === 'folder') followEntry(join(this.root, path), parent);
    else this.changed(dirname(path));
  }

  renamed(from: string, to: string): void {
    const inode = this.inodeAt(from);
    const parent = this.inodeAt(dirname(to));
    if (inode === undefined || parent?.kind !== 'folder')
      throw new Error(`The disk missed a write to ${from} or ${to}.`);
    parent.current.set(basename(to), inode);
    this.changed(from);
    this.changed(to);
  }

  synced(path: string): void {
    const inode = this.inodeAt(path);
    if (inode === undefined) throw new Error(`The disk missed the creation of ${path}.`);
    sync(inode);
  }

  /** What the folder would contain if the power failed now. */
  afterPowerFailure(fate: Fate): Snapshot {
    return remainsOf(this.top, fate);
  }

  private inodeAt(path: string): Inode | undefined {
    if (path === '.') return this.top;
    const parent = this.inodeAt(dirname(path));
    return parent?.kind === 'folder' ? parent.current.get(basename(path)) : undefined;
  }
}

function sync(inode: Inode): void {
  if (inode.kind === 'file') inode.synced = inode.current;
  else inode.synced = new Map(inode.current);
}

/** Brings `current` up to date with the real file or folder. */
function follow(path: string, inode: Inode): void {
  if (inode.kind === 'file') inode.current = readFileSync(path);
  else
    for (const name of new Set([...inode.current.keys(), ...readdirSync(path)])) followEntry(join(path, name), inode);
}

function followEntry(path: string, parent: Folder): void {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined || stats.isSymbolicLink()) {
    parent.current.delete(basename(path));
    return;
  }
  const empty = Buffer.alloc(0);
  const fresh: Inode = stats.isDirectory() ? newFolder() : { kind: 'file', current: empty, synced: empty };
  const inode = parent.current.get(basename(path)) ?? fresh;
  parent.current.set(basename(path), inode);
  follow(path, inode);
}

function remainsOf({ current, synced }: Folder, fate: Fate): Snapshot {
  const remains = new Map<string, Buffer | Snapshot>();
  for (const name of [...new Set([...synced.keys(), ...current.keys()])].sort()) {
    // Windows cannot sync a folder, so there we have to rely on the journal of its file system.
    const isKept = current.get(name) === synced.get(name) || process.platform === 'win32' || fate.keepsName();
    const inode = (isKept ? current : synced).get(name);
    if (inode?.kind === 'folder') remains.set(name, remainsOf(inode, fate));
    else if (inode !== undefined)
      remains.set(
        name,
        inode.current.equals(inode.synced) ? inode.synced : fate.contentsOf(inode.synced, inode.current),
      );
  }
  return remains;
}

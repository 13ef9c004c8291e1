/**
 * A student's files for one lab, saved after every change. The invariant: text is only ever replaced by an edit of that
 * very text. Whatever else replaces it (another tab, a zip, a reset, a new skeleton) first keeps it as a backup.
 */
import { type Static, Type } from '@sinclair/typebox';
import { merge } from 'node-diff3';
import type { Manifest } from '../../grading/course/manifest.ts';
import { matches } from '../../grading/judge/checked.ts';
import { carriedFile } from '../../grading/work/carried-file.ts';
import type { Files } from '../lab/page-data.ts';
import type { LessonProgress } from '../lab/progress.ts';
import type { Lifetime, Store } from './store.ts';

const Texts = Type.Record(Type.String(), Type.String());
/** `skeleton`: the one that the files are based on. */
const Saved = Type.Object({ files: Texts, skeleton: Texts });
/** `at`: ms since 1970. `reason` completes "The files from before …". */
const Backups = Type.Array(Type.Object({ at: Type.Number(), reason: Type.String(), files: Texts }));
export type Backup = Static<typeof Backups>[number];
const Progress = Type.Object({ done: Type.Array(Type.String()), next: Type.Optional(Type.String()) });

const BACKUPS_MAX = 20;

function parsed<Schema extends typeof Saved | typeof Backups | typeof Progress>(
  schema: Schema,
  json = 'null',
): Static<Schema> | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return matches(schema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}

const areEqual = (a: Files, b: Files): boolean => Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);

export interface Lab {
  readonly manifest: Pick<Manifest, 'id' | 'handIn' | 'continues'>;
  readonly skeleton: Files;
  /** Tells this course from others on the same host: the path of its site. */
  readonly course: string;
  /** Whether a student's own file can have this path. */
  readonly isOwnPath: (path: string) => boolean;
}

export class Work {
  files: Files;
  /** What the student should know about how the files came to be as they are. */
  readonly notices: string[] = [];
  private readonly lab: Lab;
  private readonly store: Store;
  private readonly key: string;
  /** The shared value that `files` come from. If it has changed unnoticed, another tab has written it. */
  private seen: string | undefined;

  constructor(lab: Lab, store: Store) {
    this.lab = lab;
    this.store = store;
    this.key = this.keyOf(lab.manifest.id);
    this.seen = store.lifetimeOf(this.key) === 'browser' ? store.shared(this.key) : undefined;
    const saved = parsed(Saved, store.get(this.key));
    this.files = saved?.files ?? this.start;
    if (saved !== undefined) this.adopt(saved.skeleton);
    else if (!areEqual(this.files, lab.skeleton))
      this.notices.push(`This lab starts from your code for lab ${lab.manifest.continues?.lab.slice(0, 2)}.`);
  }

  /** What the lab starts with: the skeleton, combined with the program of the lab that it continues. */
  get start(): Files {
    const { manifest, skeleton, isOwnPath } = this.lab;
    const { continues } = manifest;
    const earlier = continues && parsed(Saved, this.store.get(this.keyOf(continues.lab)));
    if (continues === undefined || earlier === undefined) return skeleton;
    const carried = Object.entries(earlier.files)
      .filter(([name]) => continues.files.includes(name) || (!(name in earlier.skeleton) && isOwnPath(name)))
      .map(([name, own]) => [name, carriedFile(continues.lab, name, own, skeleton[name]).text]);
    return { ...skeleton, ...Object.fromEntries(carried) };
  }

  /** How long the files and their backups will last. */
  get lifetime(): Lifetime {
    const lifetimes = [this.key, `${this.key} backups`].map((key) => this.store.lifetimeOf(key));
    return lifetimes.find((it) => it === 'page') ?? lifetimes.find((it) => it === 'tab') ?? 'browser';
  }

  /** Newest first. If storage was full, this tab has backups that the others lack, and the other way round. */
  get backups(): readonly Backup[] {
    const key = `${this.key} backups`;
    const all = [this.store.get(key), this.store.shared(key)].flatMap((json) => parsed(Backups, json) ?? []);
    return all
      .sort((a, b) => b.at - a.at)
      .filter(({ files }, place) => all.findIndex((it) => areEqual(it.files, files)) === place);
  }

  get progress(): LessonProgress {
    return parsed(Progress, this.store.get(`${this.key} progress`)) ?? { done: [] };
  }

  set progress(progress: LessonProgress) {
    this.store.set(`${this.key} progress`, JSON.stringify(progress));
  }

  edit(name: string, text: string): void {
    this.save({ ...this.files, [name]: text });
  }

  /** `reason` completes "The files from before …". */
  replace(files: Files, reason: string): void {
    if (!areEqual(files, this.files)) this.backUp(this.files, reason);
    this.save(files);
  }

  /** Loads what another tab has saved. Returns whether the files have changed. */
  refresh(): boolean {
    const shared = this.store.shared(this.key);
    const saved = parsed(Saved, shared);
    // Unless this tab's files were shared, the other tab has not seen them. `save` then keeps both.
    if (this.store.lifetimeOf(this.key) !== 'browser') return false;
    const before = this.files;
    // Until the first edit, the lab follows the one that it continues.
    if (shared === undefined && this.seen === undefined) this.files = this.start;
    if (shared !== this.seen && saved !== undefined) {
      this.seen = shared;
      this.files = saved.files;
    }
    return !areEqual(before, this.files);
  }

  private keyOf(lab: string): string {
    return `lockstep ${this.lab.course} ${lab}`;
  }

  private save(files: Files): void {
    const shared = this.store.shared(this.key);
    const unseen = shared === this.seen ? undefined : parsed(Saved, shared);
    if (unseen !== undefined && !areEqual(unseen.files, files)) this.backUp(unseen.files, 'an edit in another tab');
    this.files = files;
    this.store.set(this.key, JSON.stringify({ files, skeleton: this.lab.skeleton }));
    this.seen = this.store.shared(this.key);
  }

  private backUp(files: Files, reason: string): void {
    if (areEqual(files, this.lab.skeleton)) return;
    const backups = [{ at: Date.now(), reason, files }, ...this.backups.filter((it) => !areEqual(it.files, files))];
    this.store.set(`${this.key} backups`, JSON.stringify(backups.slice(0, BACKUPS_MAX)));
  }

  /** Merges the teacher's changes since the `old` skeleton into the files, as `lockstep update` does. */
  private adopt(old: Files): void {
    const { skeleton } = this.lab;
    if (areEqual(old, skeleton)) return;
    const files = { ...this.files };
    for (const [name, theirs] of Object.entries(skeleton)) {
      const mine = files[name];
      const base = old[name] ?? '';
      if (mine === undefined || mine === base) {
        files[name] = theirs;
        continue;
      }
      if (theirs === base) continue;
      const { conflict, result } = merge(mine.split('\n'), base.split('\n'), theirs.split('\n'));
      if (!conflict) files[name] = result.join('\n');
      this.notices.push(
        conflict
          ? `Your teacher has changed a part of ${name} that you also edited, so your file was left as it is. ` +
              'To see the new skeleton, reset the file: your version will be kept as a backup.'
          : `Your teacher has changed the skeleton of ${name}. The changes were merged into your file.`,
      );
    }
    this.replace(files, 'the skeleton changed');
  }
}

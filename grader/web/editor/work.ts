/**
 * A student's files for one lab, saved after every change. The invariant: text is only ever replaced by an edit of that
 * very text. Whatever else replaces it (another tab, a zip, a reset, a new skeleton) first keeps it as a backup.
 *
 * Files are always stored with the skeleton that they are based on. What a tab shows is derived from what is stored, by
 * merging the newest skeleton and carrying over the earlier lab. Hearing from another tab never causes a write, so two
 * tabs cannot keep correcting each other.
 */
import { type Static, Type } from '@sinclair/typebox';
import { handInOf, programFiles } from '../../grading/loader/program-files.ts';
import { type Carried, type Obstacle, planCarryOver } from '../../grading/work/carry-plan.ts';
import { areSameFiles, type LabLayout, readerOf } from '../../grading/work/lab.ts';
import { type BasedFiles, mergeSkeleton } from '../../grading/work/merge.ts';
import type { Files } from '../lab/page-data.ts';
import {
  carriedNotice,
  conflictNotice,
  mergedNotice,
  nothingToCarryNotice,
  OUTDATED_NOTICE,
  obstacleNotice,
  RESTORE_NOTICE,
} from './notices.ts';
import { parseAs, Texts } from './schemas.ts';
import { type Lifetime, labKey, type Store } from './store.ts';

/**
 * `skeleton`: the one that the files are based on. `copies`: what was last carried over, if the lab uses that program
 * unchanged. Visitors have values from earlier versions of this page, so a new field must be optional.
 */
export const StoredWork = Type.Object({ files: Texts, skeleton: Texts, copies: Type.Optional(Texts) });
export type StoredWork = Static<typeof StoredWork>;
/** `at`: ms since 1970. `reason` completes "The files from before …". */
const Backups = Type.Array(
  Type.Object({ at: Type.Number(), reason: Type.String(), files: Texts, skeleton: Type.Optional(Texts) }),
);
export type Backup = Static<typeof Backups>[number];

const BACKUPS_MAX = 20;
const NEW_SKELETON = 'the skeleton changed';

const carriedFiles = ({ files }: Carried): Files => Object.fromEntries(files.map(({ name, text }) => [name, text]));

/** The files, apart from `copies` that the student has left alone. */
const withoutCopies = ({ files, copies }: StoredWork): Files =>
  Object.fromEntries(Object.entries(files).filter(([name, text]) => text !== copies?.[name]));

export interface Lab extends LabLayout {
  /** Tells this course from others on the same host: the path of its site. */
  readonly course: string;
}

/** A student's files for the lab that this one continues, and the names of those that the lab asked for. */
interface EarlierWork {
  readonly files: Files;
  readonly handIn: readonly string[];
}

export class Work {
  /** What the student should know about how the files came to be as they are. */
  notices: readonly string[] = [];
  private readonly lab: Lab;
  private readonly store: Store;
  private readonly key: string;
  /** What this tab last read or wrote. Until the first edit, it is the skeleton. */
  private saved: StoredWork;
  private current: StoredWork;
  /** The shared value that `saved` comes from. If it has changed unnoticed, another tab has written it. */
  private seen: string | undefined;
  /** Each page announces its skeleton when it loads. If this shared value changes, a later page has another one. */
  private readonly announced: string | undefined;

  constructor(lab: Lab, store: Store) {
    const { id, skeleton } = lab;
    this.lab = lab;
    this.store = store;
    this.key = labKey(lab.course, id);
    store.set(`${this.key} skeleton`, JSON.stringify(skeleton));
    this.announced = store.shared(`${this.key} skeleton`);
    this.seen = store.lifetimeOf(this.key) === 'browser' ? store.shared(this.key) : undefined;
    const saved = parseAs(StoredWork, store.get(this.key));
    this.saved = saved ?? { files: skeleton, skeleton };
    this.current = this.saved;
    this.bringUpToDate(this.saved);
    if (saved === undefined) return;
    if (!areSameFiles(saved.skeleton, skeleton) || !areSameFiles(saved.copies ?? {}, this.current.copies ?? {}))
      this.save();
  }

  /** The same object for as long as no file changes. */
  get files(): Files {
    return this.current.files;
  }

  /** What the lab starts with: the skeleton, combined with the program of the lab that it continues. */
  get start(): Files {
    const { skeleton } = this.current;
    const plan = this.carryPlan({ files: skeleton, skeleton });
    return plan?.kind === 'carried' ? { ...skeleton, ...carriedFiles(plan) } : skeleton;
  }

  /** How long the files and their backups will last. */
  get lifetime(): Lifetime {
    const lifetimes = [this.key, `${this.key} backups`].map((key) => this.store.lifetimeOf(key));
    if (lifetimes.includes('page')) return 'page';
    return lifetimes.includes('tab') ? 'tab' : 'browser';
  }

  /** Newest first. */
  get backups(): readonly Backup[] {
    return backupsIn(this.store, this.key);
  }

  /** The skeleton that `files` are based on. */
  get skeleton(): Files {
    return this.current.skeleton;
  }

  /** Whether the lab still waits for the program of the lab that it continues, of which this browser has nothing. */
  get lacksEarlierLab(): boolean {
    const { continues } = this.lab;
    const isWaiting = continues?.files.every((name) => this.files[name] === this.skeleton[name]) ?? false;
    return isWaiting && this.earlierWork === undefined;
  }

  edit(name: string, text: string): void {
    this.current = { ...this.current, files: { ...this.files, [name]: text } };
    this.save();
  }

  /** `reason` completes "The files from before …". `skeleton`: the one that `files` are based on, if it is known. */
  replace(files: Files, reason: string, skeleton = this.current.skeleton): void {
    this.load({ ...this.current, files, skeleton }, reason);
  }

  /** Like `replace`, for what another browser has saved. */
  load(saved: StoredWork, reason: string): void {
    const before = this.current;
    this.bringUpToDate(saved);
    if (this.files !== before.files) this.backUp(before, reason);
    this.save();
  }

  /** Merges what the teacher has changed since, unless that is the very merge that the student wants to undo. */
  restore({ files, skeleton, reason }: Backup): void {
    this.replace(files, 'you restored a backup', reason === NEW_SKELETON ? undefined : skeleton);
  }

  /**
   * Like `lockstep start` after a reset of the files in its way. `from`: the files of the earlier lab, by default those
   * in this browser. Returns what to tell the student.
   */
  carryOver(from = this.earlierWork): string {
    const earlier = this.lab.continues?.lab ?? '';
    const { skeleton } = this.current;
    const plan = this.carryPlan({ files: skeleton, skeleton }, from);
    if (plan === undefined) return nothingToCarryNotice(earlier);
    if (plan.kind !== 'carried') return obstacleNotice(plan, earlier);
    this.replace({ ...this.files, ...carriedFiles(plan) }, 'you carried over your code');
    return `Carried over ${plan.files.map(({ name }) => name).join(', ')}. ${RESTORE_NOTICE}`;
  }

  /** Loads what other tabs have saved. Returns whether the files have changed. */
  refresh(): boolean {
    const shared = this.store.shared(this.key);
    const saved = parseAs(StoredWork, shared);
    // Unless this tab's files were shared, the other tab has not seen them. `save` then keeps both.
    if (saved !== undefined && this.store.lifetimeOf(this.key) === 'browser') {
      this.seen = shared;
      this.saved = saved;
    }
    const before = this.files;
    this.bringUpToDate(this.saved);
    return this.files !== before;
  }

  private get earlierWork(): EarlierWork | undefined {
    const { course, continues } = this.lab;
    const saved = continues && parseAs(StoredWork, this.store.get(labKey(course, continues.lab)));
    return saved && { files: saved.files, handIn: Object.keys(saved.skeleton) };
  }

  private get newestSkeleton(): Files {
    const announced = this.store.shared(`${this.key} skeleton`);
    return (announced === this.announced ? undefined : parseAs(Texts, announced)) ?? this.lab.skeleton;
  }

  /** Brings the files up to date, as `lockstep update` and `lockstep start` do, without saving them. */
  private bringUpToDate(saved: StoredWork): void {
    const skeleton = this.newestSkeleton;
    // Merging into a copy would make it look edited, and it would stop following the earlier lab.
    const own = withoutCopies(saved);
    const copies = Object.fromEntries(Object.entries(saved.files).filter(([name]) => !(name in own)));
    const { files, merged, conflicts } = mergeSkeleton({ ...saved, files: own }, skeleton);
    const { work, notice } = this.withEarlierLab({ ...saved, files: { ...files, ...copies }, skeleton });
    this.current = areSameFiles(work.files, this.files) ? { ...work, files: this.files } : work;
    this.notices = [
      ...(areSameFiles(skeleton, this.lab.skeleton) ? [] : [OUTDATED_NOTICE]),
      ...merged.map(mergedNotice),
      ...conflicts.map(conflictNotice),
      ...(notice === undefined ? [] : [notice]),
    ];
  }

  /** Nobody has asked for this, so it replaces only skeletons, and `copies` that the student has left alone. */
  private withEarlierLab(work: StoredWork): { readonly work: StoredWork; readonly notice?: string } {
    const { continues } = this.lab;
    const plan = this.carryPlan({ ...work, files: withoutCopies(work) });
    if (continues === undefined || plan === undefined) return { work };
    const hasStarted = !continues.unchanged && continues.files.some((it) => work.files[it] !== work.skeleton[it]);
    // Editing the carried files is the point of most labs, so that needs no notice.
    if (plan.kind === 'edited' || (plan.kind === 'differs' && hasStarted)) return { work };
    if (plan.kind !== 'carried') return { work, notice: obstacleNotice(plan, continues.lab) };
    const name = plan.files.find((it) => it.replacesWork)?.name;
    if (name !== undefined) return { work, notice: obstacleNotice({ kind: 'differs', name }, continues.lab) };
    const copies = carriedFiles(plan);
    const next = { ...work, files: { ...work.files, ...copies }, ...(continues.unchanged && { copies }) };
    return areSameFiles(next.files, work.files) ? { work: next } : { work: next, notice: carriedNotice(continues.lab) };
  }

  /** Undefined if there is no earlier work in this browser. */
  private carryPlan({ files, skeleton }: BasedFiles, earlier = this.earlierWork): Carried | Obstacle | undefined {
    if (earlier === undefined) return undefined;
    const handIn = [...earlier.handIn];
    const isOwnPath = (path: string) => !handIn.includes(path);
    const program = handInOf(programFiles({ handIn }, readerOf(earlier.files), isOwnPath), () => undefined);
    return planCarryOver({ ...this.lab, skeleton }, { ...program, isOwnPath }, readerOf(files));
  }

  private save(): void {
    const shared = this.store.shared(this.key);
    const unseen = shared === this.seen ? undefined : parseAs(StoredWork, shared);
    if (unseen !== undefined && !areSameFiles(unseen.files, this.files)) this.backUp(unseen, 'an edit in another tab');
    if (!areSameFiles(this.saved.skeleton, this.current.skeleton) && !areSameFiles(this.saved.files, this.files))
      this.backUp(this.saved, NEW_SKELETON);
    this.saved = this.current;
    if (this.shareBackups()) this.store.set(this.key, JSON.stringify(this.saved));
    else this.store.setUnshared(this.key, JSON.stringify(this.saved));
    this.seen = this.store.shared(this.key);
  }

  /** Returns whether all backups are kept for good. If not, the shared files may be the only lasting copy of one. */
  private shareBackups(): boolean {
    const key = `${this.key} backups`;
    return this.store.lifetimeOf(key) === 'browser' || this.store.setShared(key, JSON.stringify(this.backups));
  }

  private backUp(work: BasedFiles, reason: string): void {
    if (!isUntouched(work))
      this.store.set(`${this.key} backups`, JSON.stringify(withBackup(this.backups, work, reason)));
  }
}

/**
 * Like `Work.load`, for the lab of another page. No warning about full storage would be seen there, so it returns
 * false, and leaves the files as they are, unless both versions can be kept for good.
 */
export function loadOtherLab(store: Store, key: string, saved: StoredWork, reason: string): boolean {
  const replaced = [store.shared(key), store.get(key)]
    .flatMap((json) => parseAs(StoredWork, json) ?? [])
    .filter((it) => !isUntouched(it) && !areSameFiles(it.files, saved.files));
  const backups = replaced.reduce((all, it) => withBackup(all, it, reason), backupsIn(store, key));
  if (replaced.length > 0 && !store.setShared(`${key} backups`, JSON.stringify(backups))) return false;
  return store.setShared(key, JSON.stringify(saved));
}

const isUntouched = ({ files, skeleton }: BasedFiles): boolean => areSameFiles(files, skeleton);

/** Newest first. If storage was full, this tab has backups that the others lack, and the other way round. */
function backupsIn(store: Store, labKey: string): readonly Backup[] {
  const key = `${labKey} backups`;
  const all = [store.get(key), store.shared(key)].flatMap((json) => parseAs(Backups, json) ?? []);
  all.sort((a, b) => b.at - a.at);
  return all.filter(({ files }, place) => all.findIndex((it) => areSameFiles(it.files, files)) === place);
}

function withBackup(backups: readonly Backup[], { files, skeleton }: BasedFiles, reason: string): readonly Backup[] {
  const others = backups.filter((it) => !areSameFiles(it.files, files));
  return [{ at: Date.now(), reason, files, skeleton }, ...others].slice(0, BACKUPS_MAX);
}

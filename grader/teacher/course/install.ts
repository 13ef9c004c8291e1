/**
 * Keeps a course's copies of the kit's folders up to date. A file is overwritten or deleted only if it is still exactly
 * as it was installed, so no edit is ever lost. After an interruption, the next command finishes the work.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { chaptersOfLab, namesChapter } from '../../grading/loader/chapters.ts';
import {
  INSTALL_RECORD,
  installRecordText,
  isInstalledLab,
  readInstallRecord,
} from '../../grading/loader/installed.ts';
import { labAmong, labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { hiddenEntry } from '../../grading/loader/load-suite.ts';
import { KIT_PACKAGE, kitOf } from '../../grading/loader/root.ts';
import { removeBelow, saveOrThrow } from '../../grading/loader/save.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { loadCourseFile } from './course-file.ts';
import { COURSE_FILE, readEntries, throwingMistakes } from './entries.ts';
import { isOwnFolder, markAdopted, ownIgnoreRules } from './ownership.ts';
import { filesIn, foldersOf, namesIn, type PlannedFolder, planFolders } from './plan.ts';

export interface InstallOptions {
  /** Returns the specification with the points of the lab as it is now installed. This is slow. */
  readonly refreshSpec: (lab: string, spec: string) => Promise<string>;
  /** Receives what the teacher should know about their edits. */
  readonly onNotice: (text: string) => void;
  /** Edits are neither reported nor an error, because `adopt` is the remedy for them. */
  readonly isAdopting?: boolean;
}

const SPEC = 'spec.md';

/** Throws a UsageError if course.yaml has a mistake, or if an edit stands in the way of an update. */
export async function installCourse(root: string, options: InstallOptions): Promise<void> {
  const { refreshSpec, onNotice, isAdopting } = options;
  const planned = throwingMistakes((refuse) => {
    const entries = readEntries(root, refuse);
    return entries && planFolders(entries, root, kitOf(root));
  });
  if (planned === undefined)
    throw new UsageError(`There is no ${COURSE_FILE} in ${root}. To start a course, run there: npx lockstep init .`);

  updateLabImports(root, onNotice);

  for (const folder of installedFolders(root)) {
    // A solution whose lab is the teacher's, as after an interrupted `adopt`.
    if (isOwnFolder(folder, root)) markAdopted(join(root, folder));
    else if (!planned.has(folder)) uninstall(root, folder, onNotice);
  }

  const outdated = [...planned].filter(([folder, plan]) => !isCurrent(join(root, folder), plan));
  // Before anything is written, so that a lab's folders are still of one version if the teacher adopts them.
  for (const [folder, plan] of outdated) {
    const conflict = conflictIn(join(root, folder), plan);
    if (conflict === undefined) continue;
    if (isAdopting) return;
    if (readInstallRecord(join(root, folder)) === undefined)
      throw new UsageError(
        `Lockstep cannot install its ${folder}, because your file ${folder}/${conflict} is in the way.\n` +
          `If you have written this whole lab or chapter yourself, run \`${adoptCommand(folder)}\`. ` +
          'Otherwise, rename or move the file.',
      );
    throw new UsageError(
      `You have edited ${folder}/${conflict}, and now ${COURSE_FILE} or a new version of Lockstep changes it too.\n` +
        adviceFor(folder),
    );
  }
  for (const [folder, plan] of outdated) {
    const files = new Map(plan.files);
    if (plan.hasOtherPoints) files.delete(SPEC);
    updateFolder(root, folder, plan, files, '');
  }
  // A specification comes last, because it is generated from the tests, which import other folders.
  for (const [folder, plan] of outdated) {
    const files = new Map<string, string>();
    if (plan.hasOtherPoints) files.set(SPEC, await refreshSpec(basename(folder), String(plan.files.get(SPEC))));
    updateFolder(root, folder, plan, files, planHash(plan));
  }

  if (isAdopting) return;
  for (const [folder, { lab }] of planned) {
    const edited = editedFiles(join(root, folder)).filter((path) => !lab?.handIn.includes(path));
    if (edited.length > 0)
      onNotice(`Git ignores your changes to ${edited.join(', ')} in ${folder}. ${adviceFor(folder)}`);
  }
  // The course file's other mistakes show only once the labs are there.
  for (const { lab } of loadCourseFile(root)?.assignments ?? []) assertHiddenTests(lab.id, root);
}

/** `init` has copied the meaning of `#lab/…` into the course's package.json, and in 1.0 that was another file. */
function updateLabImports(root: string, onNotice: InstallOptions['onNotice']): void {
  const old = '"./labs/*/tests/rules/index.ts"';
  const current = '"./labs/*/tests/index.ts"';
  const path = join(root, 'package.json');
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  if (!text.includes(old)) return;
  saveOrThrow(path, text.replace(old, current));
  onNotice(
    `Lockstep has changed "#lab/*" in package.json to ${current}, where its labs now have that file. Commit this. ` +
      `If you have written or adopted a lab, port it as ${KIT_PACKAGE}/grader/docs/changelog.md describes.`,
  );
}

/** Whether the lab is installed only because a chapter or another lab uses it. */
export const isOnlyADependency = (id: string, root: string): boolean =>
  isInstalledLab(id, root) && !loadCourseFile(root)?.assignments.some(({ lab }) => lab.id === id);

/** An adopted lab that has lost its hidden tests would look like one that never had any, and be graded without them. */
function assertHiddenTests(lab: string, root: string): void {
  const entry = hiddenEntry(lab, kitOf(root));
  if (entry !== undefined && hiddenEntry(lab, root) === undefined)
    throw new UsageError(
      `${entry} is missing, so lab ${shortLab(lab)} would be graded without its hidden tests.\n` +
        `Restore it from Git, or delete labs/${lab} and solutions/${lab} to go back to Lockstep's version. ` +
        'If you want no hidden tests, create the file with this line: export const hiddenTests = [];',
    );
}

/**
 * Makes folders the course's own, as they are now, and returns them. `typed`: a lab, which brings its
 * solution and chapters along, or a folder such as lectures/00-warm-up. Throws a UsageError.
 */
export function adopt(typed: string, root: string): string[] {
  const named = foldersNamedBy(typed.replaceAll('\\', '/').replace(/^\.\/|\/$/g, ''), root);
  const folders = foldersOf(root).filter((folder) => named.includes(folder) && !isOwnFolder(folder, root));
  if (folders.length === 0)
    throw new UsageError(`${typed} is already part of this course. You can edit and commit it.`);
  for (const folder of folders) markAdopted(join(root, folder));
  return folders;
}

function foldersNamedBy(path: string, root: string): string[] {
  const names = ['labs', 'lectures'].flatMap((top) => namesIn(join(root, top))).filter((it) => !it.includes('.'));
  // `labAmong` knows no letters, so it would take "00" for chapter 00b too.
  const exact = names.filter((it) => namesChapter(basename(path), it));
  const name = labAmong(path, [...new Set(exact.length > 0 ? exact : names)]);
  if (path.startsWith('lectures/')) return [`lectures/${name}`];
  const kit = kitOf(root);
  const chapters = labFolders(kit).includes(name) ? chaptersOfLab(loadManifest(name, kit)) : [name];
  return [`labs/${name}`, `solutions/${name}`, ...chapters.map((chapter) => `lectures/${chapter}`)];
}

const adoptCommand = (folder: string): string =>
  `npx lockstep adopt ${/^(labs|solutions)\/\d/.test(folder) ? shortLab(basename(folder)) : folder}`;

const adviceFor = (folder: string): string =>
  `To keep your version, run \`${adoptCommand(folder)}\`. To get Lockstep's version of a file, delete yours.`;

const installedFolders = (root: string): string[] =>
  foldersOf(root).filter((folder) => readInstallRecord(join(root, folder)) !== undefined);

const contentHash = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex').slice(0, 16);
const hashAt = (path: string): string | undefined => (existsSync(path) ? contentHash(readFileSync(path)) : undefined);

const planHash = ({ files }: PlannedFolder): string =>
  contentHash(JSON.stringify([...files].map(([path, content]) => [path, contentHash(content)])));

const isCurrent = (folder: string, plan: PlannedFolder): boolean =>
  readInstallRecord(folder)?.source === planHash(plan) &&
  [...plan.files.keys()].every((path) => existsSync(join(folder, path)));

/** Includes the files that the teacher has added. */
function editedFiles(folder: string): string[] {
  const record = readInstallRecord(folder);
  return filesIn(folder).filter((path) => hashAt(join(folder, path)) !== record?.files[path]);
}

/**
 * An edited file that the plan changes too. Keeping it would mean grading with a mixture of two versions, or with
 * points that differ from course.yaml. Hand-in files do not count, because they are there to be edited.
 */
function conflictIn(folder: string, plan: PlannedFolder): string | undefined {
  const record = readInstallRecord(folder);
  if (record?.source === planHash(plan)) return undefined; // only deleted files are being restored
  if (ownIgnoreRules(folder) !== '') return INSTALL_RECORD;
  // This goes by the plan's names, because on some systems a stray NOTES.md is the same file as notes.md.
  for (const [path, content] of plan.files) {
    const found = hashAt(join(folder, path));
    if (found === undefined || found === record?.files[path] || plan.lab?.handIn.includes(path)) continue;
    if (path === SPEC && plan.hasOtherPoints) return path;
    if (contentHash(content) !== record?.files[path] && contentHash(content) !== found) return path;
  }
  return undefined;
}

/** Writes these files and removes those that the plan no longer has. `source`: empty while more files are to come. */
function updateFolder(
  root: string,
  folder: string,
  plan: PlannedFolder,
  files: ReadonlyMap<string, string | Buffer>,
  source: string,
): void {
  const target = join(root, folder);
  const hashes = { ...readInstallRecord(target)?.files };
  const edited = editedFiles(target);
  // Without a record, a half-written folder would be in the way of the next attempt.
  saveOrThrow(join(target, INSTALL_RECORD), installRecordText({ source: '', files: hashes }));
  for (const path of Object.keys(hashes).filter((it) => !plan.files.has(it))) {
    if (hashAt(join(target, path)) === hashes[path]) removeBelow(target, path);
    delete hashes[path];
  }
  for (const [path, content] of files) {
    hashes[path] = contentHash(content);
    if (!edited.includes(path) && hashAt(join(target, path)) !== hashes[path]) saveOrThrow(join(target, path), content);
  }
  saveOrThrow(join(target, INSTALL_RECORD), installRecordText({ source, files: hashes }));
}

function uninstall(root: string, folder: string, onNotice: InstallOptions['onNotice']): void {
  const target = join(root, folder);
  for (const [path, hash] of Object.entries(readInstallRecord(target)?.files ?? {}))
    if (hashAt(join(target, path)) === hash) removeBelow(target, path);
  if (readdirSync(target).every((name) => name === INSTALL_RECORD)) {
    rmSync(target, { recursive: true });
    return;
  }
  mkdirSync(join(root, '.lockstep'), { recursive: true });
  const backup = join(mkdtempSync(join(root, '.lockstep/edited-')), basename(folder));
  renameSync(target, backup);
  onNotice(`The course no longer uses ${folder}. The files that you changed there are in ${relative(root, backup)}.`);
}

/**
 * Loads the course from disk: its labs, manifests, tests, programs and hashes. These functions read and validate, but
 * never run a test or print. They throw a UsageError for a user's mistake and a CourseError for a mistake in the
 * course. The last argument is always the course's root folder, which defaults to `courseRoot`.
 */
export { cacheKeyOf, codeHash, graderSources, testKeysOf } from './cache-key.ts';
export { carryOver, editedAmong, skeletonProblems } from './carry-over.ts';
export { isClutter, listFolder } from './clutter.ts';
export { checkedKey, KEY_FILE, makeCourseKey, readCourseKey } from './course-key.ts';
export { isDay } from './day.ts';
export { hashFiles, judgedFields, modulesOf, sourceHash, suiteHash } from './hash.ts';
export { INSTALL_RECORD, installRecordText, isInstalledLab, readInstallRecord } from './installed.ts';
export { dotFiles, kitVersion } from './kit.ts';
export { LAB_FOLDER, labAmong, labFolders, listLabs, resolveLab } from './labs.ts';
export { loadManifest } from './load-manifest.ts';
export { loadPlayground, loadSavedTest, playgroundEntry } from './load-playground.ts';
export {
  domainEntry,
  hiddenEntry,
  loadDomain,
  loadSuite,
  pictureEntry,
  publicEntry,
  stepsEntry,
  suiteEntries,
  suiteSource,
} from './load-suite.ts';
export { loadEquivalents, loadStepEdits, loadVariants, variantProblems } from './load-variants.ts';
export {
  brokenRule,
  currentLab,
  failedBefore,
  hintsUsed,
  hintsUsedIn,
  type Logbook,
  type LogbookEntry,
  logbookPath,
  partsDone,
  withEntries,
} from './logbook.ts';
export { ownPathsOf, testModulesOf } from './own-files.ts';
export { type Problem, type Program, wholeFile } from './program.ts';
export { applyEdits } from './program-edits.ts';
export { handInOf, programFiles, withStandIns } from './program-files.ts';
export {
  knownPrograms,
  type ProgramSource,
  programFilesIn,
  readProgram,
  withGiven,
} from './read-program.ts';
export { readText } from './read-text.ts';
export { courseRoot, foldersAround, isCourseFolder, KIT_PACKAGE, kitOf, kitRoot, rootFor, shownInKit } from './root.ts';
export {
  describeFileError,
  discard,
  draftFor,
  isDraft,
  removeBelow,
  removeDrafts,
  type Saved,
  save,
  saveOrThrow,
} from './save.ts';
export { editedFiles, readSkeleton, shippedSkeleton, skeletonPath, staleSkeletons } from './skeletons.ts';
export {
  builtGraph,
  builtTests,
  isStudentCopy,
  pendingUpdatePath,
  readRecord,
  recordIn,
  recordPath,
  type Selection,
  type StudentCopyRecord,
  withParts,
} from './student-copy.ts';
export { decodeText, reasonOf, SIZE_MAX, type TextFile, tooLargeFile } from './text-file.ts';
export type { Alternative, Equivalent, Variant } from './variants.ts';

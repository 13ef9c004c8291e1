/** One file with the code and the progress of all labs. Restoring it keeps whatever it replaces as a lab's backup. */
import { type Static, Type } from '@sinclair/typebox';
import { mayBeOwnPath } from '../../grading/loader/program-files.ts';
import { Passed, Progress, Records } from './records.ts';
import { Id, parseAs } from './schemas.ts';
import { labKey, type Store } from './store.ts';
import { isSummary } from './summary.ts';
import { type Lab, loadOtherLab, StoredWork, type Work } from './work.ts';

export const BACKUP_FORMAT = 'lockstep-backup';

const LabBackup = Type.Object({
  id: Id,
  work: StoredWork,
  progress: Progress,
  summary: Type.Optional(Type.Unknown()),
  passed: Type.Optional(Passed),
});
type LabBackup = Static<typeof LabBackup>;

/** Labs have two-digit numbers. */
const LABS_MAX = 100;

/** Students keep these files for a term, so a new field must be optional. */
const CourseBackup = Type.Object({
  format: Type.Literal(BACKUP_FORMAT),
  labs: Type.Array(LabBackup, { minItems: 1, maxItems: LABS_MAX }),
});

/** The file's text, and the ids of its labs: all that have code in this browser, even if the site has dropped one. */
export function backUpCourse(store: Store, course: string): { readonly text: string; readonly labs: string[] } {
  const prefix = labKey(course, '');
  const labs = store
    .keys()
    .sort()
    .flatMap((key): LabBackup[] => {
      const id = key.slice(prefix.length);
      const work = key.startsWith(prefix) && !id.includes(' ') ? parseAs(StoredWork, store.get(key)) : undefined;
      if (work === undefined) return [];
      const { progress, summary, passed } = new Records(store, course, id);
      return [{ id, work, progress, summary, ...(passed && { passed }) }];
    });
  return { text: JSON.stringify({ format: BACKUP_FORMAT, labs }), labs: labs.map(({ id }) => id) };
}

/** Ids of labs. Those that were `skipped` are unchanged, because storage is full or switched off. */
export interface Restored {
  readonly restored: readonly string[];
  readonly skipped: readonly string[];
}

const REASON = 'you restored all labs';

/** `lab` and `work`: those of this page. Throws an Error whose message is for the student, before changing anything. */
export function restoreCourse(text: string, store: Store, lab: Pick<Lab, 'id' | 'course'>, work: Work): Restored {
  const labs = parseAs(CourseBackup, text)?.labs;
  // A lab that is listed many times would push the student's own code out of its backups.
  if (labs === undefined || !labs.every(hasValidPaths) || new Set(labs.map(({ id }) => id)).size < labs.length)
    throw new Error('It is not a backup of all labs, or it is damaged.');
  const restored: string[] = [];
  const skipped: string[] = [];
  // All the code comes first, in case there is no room for the rest.
  for (const { id, work: saved } of labs) {
    if (id === lab.id) work.load(saved, REASON);
    const isRestored = id === lab.id || loadOtherLab(store, labKey(lab.course, id), saved, REASON);
    if (isRestored) restored.push(id);
    else skipped.push(id);
  }
  for (const { id, progress, summary, passed } of labs.filter((it) => restored.includes(it.id))) {
    const records = new Records(store, lab.course, id);
    records.results = undefined;
    records.progress = progress;
    records.summary = isSummary(summary) ? summary : undefined;
    if (passed !== undefined && records.passed === undefined) records.offerPassed(passed, false);
  }
  work.refresh(); // this lab may continue one of the others
  return { restored, skipped };
}

const hasValidPaths = ({ work, passed }: LabBackup): boolean =>
  Object.keys({ ...work.files, ...work.skeleton, ...passed?.files, ...passed?.skeleton }).every(mayBeOwnPath);

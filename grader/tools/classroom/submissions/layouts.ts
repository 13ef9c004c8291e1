/**
 * Works out which student each file belongs to, from the names used in Moodle, Canvas and Gradescope exports or in
 * ordinary folders.
 */
import { type Static, Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { parseAllDocuments } from 'yaml';
import { UsageError } from '#grading';
import { parseTime } from '../../course-file/index.ts';
import { canvasKeys } from '../roster/canvas.ts';
import { moodleKeys } from '../roster/moodle.ts';
import type { Student, Timing } from '../roster/roster.ts';
import { ARCHIVE, type Entry } from './tree.ts';

export type Platform = 'moodle' | 'canvas' | 'gradescope' | 'folders';

/** What the export or the folder name says about an upload's author. */
export interface Uploader extends Student {
  /** The name of a folder without an ending such as "-try2" or "_late". */
  readonly stem?: string | undefined;
  /** The cells by which the platform's gradebook recognises this student. */
  readonly keys?: readonly string[] | undefined;
}

/** What the name of a top-level entry tells us. */
export interface Upload extends Timing {
  /** More than one for a group. */
  readonly students: readonly Uploader[];
  /** The name that the student gave it, if it is one file of several. Undefined if it is a whole attempt. */
  readonly file?: string | undefined;
  /** Orders one student's uploads: later ones have higher numbers. */
  readonly number: number;
  /** The name that the platform expects for a feedback file. For Moodle, its prefix; '' if there is none. */
  readonly feedbackName?: string;
}

export interface Layout {
  readonly platform: Platform;
  /** Returns undefined if the entry belongs to no student. */
  readonly uploadOf: (name: string, isFolder: boolean) => Upload | undefined;
}

export const METADATA = 'submission_metadata.yml';

export function layoutOf(entries: readonly Entry[]): Layout {
  const metadata = entries.find(({ path }) => path.length === 1 && path[0] === METADATA)?.bytes;
  if (metadata !== undefined) return gradescope(metadata.toString());
  const names = [...new Set(entries.map(({ path }) => path[0] ?? ''))];
  if (names.some((name) => moodle.uploadOf(name, false))) return moodle;
  const students = names.flatMap((name) => canvas.uploadOf(name, false)?.students ?? []);
  // ada_2027_03_01.zip and bob_2027_03_01.zip only look like Canvas's, and so do lab_1_7_ada.zip and lab_1_8_bob.zip.
  const nameOf = new Map(students.map(({ id, name }) => [id, name]));
  const agree = students.every(({ id, name }) => nameOf.get(id) === name);
  const areSeveral = nameOf.size > 1 || names.filter((it) => ARCHIVE.test(it)).length < 2;
  // Students are counted, not files: one student may upload any number.
  return nameOf.size >= Math.max(1, names.length - students.length) && agree && areSeveral ? canvas : folders;
}

/**
 * "Ada Lovelace_123_assignsubmission_file", with a trailing "_" before Moodle 4.1, or with "_server.ts" without
 * folders. The default group has no number.
 */
const moodle: Layout = {
  platform: 'moodle',
  uploadOf(top) {
    // The first number must be Moodle's, or a student on Canvas could give a file such a name.
    const form = /^(?!(?:LATE_)?anon_)((?:[^_]|_(?!\d+_))*)_(\d+)_assignsubmission_[a-z0-9]+(?:_(.+)?)?$/s;
    const [, name, id, file] = form.exec(top) ?? /^([^_]+)()_assignsubmission_[a-z0-9]+(?:_(.+)?)?$/s.exec(top) ?? [];
    if (name === undefined) return undefined;
    if (!id) return { students: [{ name, id: name }], file, number: 0, feedbackName: '' };
    // Moodle reads only the number, but skips a file that starts with "." or "~". An archive treats "J:" as a drive.
    const safe = name.replace(/^[^\p{L}\p{N}]+/u, '').replace(/[:\\]/g, ' ') || 'Student';
    const feedbackName = `${safe}_${id}_assignsubmission_file_`;
    return { students: [{ name, id, keys: moodleKeys(name, id) }], file, number: 0, feedbackName };
  },
};

/**
 * "lovelaceada_LATE_1234_98765_server-1.ts": the numbers are the user's and the file's. Anonymous:
 * "LATE_anon_aB3xZ_98765_…".
 */
const canvas: Layout = {
  platform: 'canvas',
  uploadOf(top) {
    const found =
      /^(?<late>LATE_)?(?<name>anon)_(?<id>\w{5})_(?:(?<number>\d+)_(?<file>.+)|(?:text|link)\.html)$/s.exec(top) ??
      /^(?<name>.*?)_(?<late>LATE_|late_)?(?<id>\d+)_(?:(?<number>\d+)_(?<file>.+)|(?:text|link)\.html)$/s.exec(top);
    if (found === null) return undefined;
    const { name = '', id = '', late, number, file = 'text.html' } = found.groups ?? {};
    const upload = {
      // Canvas would read an anonymous id such as 12kQm as user 12.
      students: [{ name: name || id, id, keys: name === 'anon' ? undefined : canvasKeys(name || id, id) }],
      file,
      number: Number(number ?? 0),
      isLate: late !== undefined,
    };
    return number === undefined ? upload : { ...upload, feedbackName: top };
  },
};

const Text = Type.Optional(Type.String());
const Known = Type.Object({
  ':submitters': Type.Array(Type.Object({ ':name': Text, ':email': Text }), { minItems: 1 }),
  ':created_at': Text,
});

/** The metadata may span several YAML documents. All values are strings; Ruby writes some names in base64. */
function metadataIn(text: string): Record<string, unknown> {
  const binary = { tag: '!binary', resolve: (base64: string) => Buffer.from(base64, 'base64').toString() };
  const documents = parseAllDocuments(text, { schema: 'failsafe', customTags: [binary], logLevel: 'silent' });
  try {
    return Object.assign({}, ...documents.map((it) => it.toJS({ maxAliasCount: -1 })));
  } catch {
    throw new UsageError(
      `${METADATA} is damaged, so the submissions cannot be matched to students. Export them again.`,
    );
  }
}

/** Folders "submission_1001", and one file that maps them to students. */
function gradescope(metadata: string): Layout {
  const known = metadataIn(metadata);
  return {
    platform: 'gradescope',
    uploadOf(top) {
      const number = /^submission_(\d+)$/.exec(top)?.[1];
      if (number === undefined) return undefined;
      const entry = known[top];
      const { ':submitters': submitters, ':created_at': at = '' }: Static<typeof Known> = Value.Check(Known, entry)
        ? entry
        : { ':submitters': [{}] };
      const students = submitters.map((it) => ({ name: it[':name'] || top, id: it[':email'] || top }));
      return { students, number: Number(number), submitted: parseTime(at) };
    },
  };
}

/**
 * "ada/" or "ada.zip". "ada (2).zip", "ada-try2/" and "ada_late.zip" look like later attempts, but only a roster can
 * confirm that. A longer number is a student number.
 */
const folders: Layout = {
  platform: 'folders',
  uploadOf(top, isFolder) {
    if (!isFolder || top.startsWith('.')) return undefined;
    const name = top.replace(ARCHIVE, '');
    const ending = /^(.+?)([-_ ]late)?(?: ?\((\d\d?)\)|[-_ ](?:try|attempt|v)[-_ ]?(\d\d?))?([-_ ]late)?$/is;
    const [, stem, lateFirst, copy, attempt, late = lateFirst] = ending.exec(name) ?? [];
    const number = Number(copy ?? attempt ?? 0) + (late === undefined ? 0 : 100);
    return { students: [{ name, id: name, stem }], number, ...(late !== undefined && { isLate: true }) };
  },
};

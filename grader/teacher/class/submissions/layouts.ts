/**
 * Works out which student each file belongs to, from the names used in Moodle, Canvas and Gradescope exports or in
 * ordinary folders.
 */
import { type Static, Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { parseAllDocuments } from 'yaml';
import { UsageError } from '../../../grading/course/errors.ts';
import { ARCHIVE, type Entry } from '../../../grading/work/entries.ts';
import { parseTime } from '../../course/time.ts';
import { canvasKeys } from '../roster/canvas.ts';
import { moodleKeys } from '../roster/moodle.ts';
import type { Student, Timing } from '../roster/roster.ts';

export type Platform = 'moodle' | 'canvas' | 'gradescope' | 'folders';

/** What the export or the folder name says about an upload's author. */
export interface Uploader extends Student {
  /** The cells by which the platform's gradebook recognises this student. */
  readonly keys?: readonly string[] | undefined;
  /** Gradescope's "student ID", which students may have typed themselves. */
  readonly studentNumber?: string | undefined;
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

/** A top-level entry that belongs to an upload. */
export interface Part {
  readonly top: string;
  /** Its name in uploads.csv and in the adjustments: `top`, or "batch 2/" and `top`. Twins get " #2". */
  readonly label: string;
  readonly upload: Upload;
  readonly entries: readonly Entry[];
}

/** Entries that were handed in together. */
export interface Attempt {
  /** From 0. */
  readonly batch: number;
  readonly platform: Platform;
  /** The last one handed in comes first. */
  readonly parts: readonly [Part, ...Part[]];
}

export interface Layout {
  readonly platform: Platform;
  /** Returns undefined if the name is not of this platform's form. May throw a UsageError if it is ambiguous. */
  readonly uploadOf: (name: string) => Upload | undefined;
  /** The names of the entries that the export should have. */
  readonly listed?: readonly string[];
}

export const METADATA = 'submission_metadata.yml';

const metadataOf = (entries: readonly Entry[]) =>
  entries.find(({ path }) => path.length === 1 && path[0] === METADATA)?.bytes;

/** Whether the roster has this Canvas user id. */
export type IsUser = (id: string) => boolean;

/** Undefined if the names could be Canvas's or just look like them, and the choice would decide who gets a grade. */
export function platformOf(entries: readonly Entry[], isUser: IsUser): Platform | undefined {
  if (metadataOf(entries) !== undefined) return 'gradescope';
  const names = [...new Set(entries.map(({ path }) => path[0] ?? ''))];
  if (names.some((name) => moodle.uploadOf(name))) return 'moodle';
  if (names.flatMap(canvasReadings).some(({ id }) => isUser(id))) return 'canvas';
  const folders = new Set(
    entries.flatMap(({ path: [top = '', next] }) => (next === undefined || top.startsWith('.') ? [] : top)),
  );
  const readings = names.flatMap((name) => canvasReadings(name).at(-1) ?? []);
  // Outside Canvas, a single file is never an upload.
  if (readings.some(({ top }) => !folders.has(top) && /\.ts$|_(text|link)\.html$/.test(top))) return 'canvas';
  // Canvas has no folders, unless somebody has unpacked its archives.
  const packed = readings.filter(({ top }) => ARCHIVE.test(top));
  const otherwise = readings.some(({ isLate }) => isLate) ? undefined : 'folders';
  if (2 * packed.length <= folders.size) return otherwise;
  // ada_2027_10_01.zip and bob_2027_10_01.zip only look like Canvas's, and so do lab_1_7_ada.zip and lab_1_8_bob.zip.
  const namesById = new Map(packed.map(({ id, name }) => [id, name]));
  if (packed.some(({ id, name }) => namesById.get(id) !== name)) return otherwise;
  if (namesById.size === packed.length) return 'canvas';
  return namesById.size === 1 ? otherwise : undefined;
}

/** Throws a UsageError. */
export function layoutOf(platform: Platform, entries: readonly Entry[], isUser: IsUser): Layout {
  switch (platform) {
    case 'gradescope':
      return gradescope(new TextDecoder().decode(metadataOf(entries)));
    case 'moodle':
      return moodle;
    case 'canvas':
      return canvas(isUser);
    case 'folders':
      return { platform, uploadOf: () => undefined };
    default:
      return platform satisfies never;
  }
}

/** "ada/" or "ada.zip", which a teacher may also have added to an export. `suffix` tells twins apart. */
export function folderUpload(top: string, suffix = ''): Upload {
  const name = top.replace(ARCHIVE, '') || top;
  return { students: [{ name, id: name + suffix }], number: 0 };
}

/**
 * "Ada Lovelace_123_assignsubmission_file", with a trailing "_" before Moodle 4.1, or with "_server.ts" without
 * folders. The default group has no number.
 */
const moodle: Layout = {
  platform: 'moodle',
  uploadOf(top) {
    // The first number must be Moodle's, or a student on Canvas could give a file such a name.
    const form = /^(?!(?:LATE_)?anon_\w{5}_\d)((?:[^_]|_(?!\d+_))*)_(\d+)_assignsubmission_[a-z0-9]+(?:_(.+)?)?$/s;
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
 * "LATE_anon_aB3xZ_98765_…". There are two readings if the name could end in a number, or the file's start with one.
 */
function canvasReadings(top: string) {
  const rest = '_(?:(?<number>0|[1-9]\\d*)_(?<file>.+)|(?:text|link)\\.html)$';
  const anonymous = new RegExp(`^(?<late>LATE_)?(?<name>anon)_(?<id>[a-zA-Z\\d]{5})${rest}`, 's').exec(top);
  const named = (name: string) => new RegExp(`^(?<name>${name})_(?<late>LATE_)?(?<id>[1-9]\\d*)${rest}`, 's').exec(top);
  const first = anonymous ?? named('.*?');
  const { name = '', late } = first?.groups ?? {};
  const second = first === null || anonymous || late ? null : named(`.{${name.length}}_\\d+`);
  return [first, second].flatMap((found) => {
    if (found === null) return [];
    const { name = '', id = '', late, number, file = 'text.html' } = found.groups ?? {};
    return { top, name: name || id, id, isLate: late !== undefined, number, file, isAnonymous: found === anonymous };
  });
}

const canvas = (isUser: IsUser): Layout => ({
  platform: 'canvas',
  uploadOf(top) {
    const all = canvasReadings(top);
    const known = all.filter(({ id }) => isUser(id));
    const [reading, other] = known.length === 1 ? known : all;
    if (reading === undefined) return undefined;
    if (other !== undefined)
      throw new UsageError(
        `${top} could belong to Canvas's user ${reading.id} or ${other.id}. Pass Canvas's gradebook with --roster, ` +
          'or rename the file. If it is not from Canvas, add --layout folders.',
      );
    const { name, id, isLate, number, file, isAnonymous } = reading;
    // Canvas would read an anonymous id such as 12kQm as user 12.
    const students = [{ name, id, keys: isAnonymous ? undefined : canvasKeys(name, id) }];
    const upload = { students, file, number: Number(number ?? 0), isLate };
    return number === undefined ? upload : { ...upload, feedbackName: top };
  },
});

const Text = Type.Optional(Type.String());
const SubmissionMetadata = Type.Object({
  ':submitters': Type.Array(Type.Object({ ':name': Text, ':email': Text, ':sid': Text }), { minItems: 1 }),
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
    listed: Object.keys(known).filter((it) => /^submission_\d+$/.test(it)),
    uploadOf(top) {
      const number = /^submission_(\d+)$/.exec(top)?.[1];
      if (number === undefined) return undefined;
      const entry = known[top];
      const nameless: Static<typeof SubmissionMetadata> = { ':submitters': [{}] };
      const details = Value.Check(SubmissionMetadata, entry) ? entry : nameless;
      const { ':submitters': submitters, ':created_at': at = '' } = details;
      const students = submitters.map((it, nth) => ({
        name: it[':name'] || top,
        id: it[':email'] || (nth === 0 ? top : `${top} #${nth + 1}`),
        studentNumber: it[':sid'],
      }));
      return { students, number: Number(number), submitted: parseTime(at) };
    },
  };
}

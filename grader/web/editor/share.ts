/**
 * A share shows somebody else a student's code at one event of a run, as a link or as a file. It holds only inputs: the
 * reader's page runs the code again, so there is no verdict to forge. Whoever wrote it is not trusted.
 */
import { type Static, Type } from '@sinclair/typebox';
import { strToU8 } from 'fflate';
import { Action, Choice } from '../../grading/judge/checked.ts';
import { nullable } from '../../grading/judge/report-schemas.ts';
import { SIZE_MAX } from '../../grading/loader/text-file.ts';
import type { LabLayout } from '../../grading/work/lab.ts';
import { object, optional, type PlayedRun } from '../playground/frame.ts';
import { BACKUP_FORMAT } from './course-backup.ts';
import { pack, unpack } from './packed.ts';
import { Count, Id, Name, parseAs, ReportPosition, Request, Texts } from './schemas.ts';

export const SHARE_FORMAT = 'lockstep-share';

const Run = Type.Unsafe<PlayedRun>(
  object({
    test: Id,
    seed: Count,
    choices: Type.Optional(Type.Array(Choice)),
    rule: Type.Optional(nullable(Id)),
    actions: Type.Array(Action),
  }),
);

const View = Type.Union([
  object({ kind: Type.Literal('report'), request: Request, position: ReportPosition }),
  object({
    kind: Type.Literal('playground'),
    run: Run,
    position: object({ step: Count, steps: Count, now: Type.Number(), node: optional(Name) }),
  }),
]);

/** `tests`: the result of `testsIdOf` on the sender's page. `step`: the lesson's step that the sender had open. */
const Share = object({
  format: Type.Literal(SHARE_FORMAT),
  lab: Id,
  tests: Name,
  step: optional(Id),
  view: View,
  files: Texts,
});
export type Share = Static<typeof Share>;

/** Each file gets a button. */
const FILES_MAX = 200;
const TOO_LARGE = `It holds more than ${SIZE_MAX / 1_000_000} MB of code and actions, which is too much to share.`;

/** The text of the file. Throws an Error whose message is for the student, if no page would open it. */
export function shareText(share: Share): string {
  const text = JSON.stringify(share);
  shareInText(text);
  return text;
}

/** The link's fragment, "#share=…". A browser never sends that part to a server. Throws as `shareText` does. */
export const shareFragment = (share: Share): string => `#share=${pack(shareText(share))}`;

/** What follows `share=` in a fragment, if it has that. */
export const packedShareIn = (fragment: string): string | undefined =>
  new URLSearchParams(fragment.slice(1)).get('share') ?? undefined;

/** Throws an Error whose message is for the reader. */
function shareInText(text: string): Share {
  if (strToU8(text).length > SIZE_MAX) throw new Error(TOO_LARGE);
  const share = parseAs(Share, text);
  if (share === undefined) throw new Error('It is damaged, or it comes from another version of this site.');
  if (Object.keys(share.files).length > FILES_MAX) throw new Error(`It holds more than ${FILES_MAX} files.`);
  return share;
}

/**
 * Throws an Error whose message is for the reader. A backup is refused, because one that a student sent in place of a
 * share would replace the reader's work in every lab.
 */
export function shareInFile(text: string): Share {
  const format = parseAs(Type.Object({ format: Type.String() }), text)?.format;
  if (format === BACKUP_FORMAT)
    throw new Error('It is a backup. To replace your own work with it, choose "Restore all labs" in the Files menu.');
  if (format !== SHARE_FORMAT) throw new Error('It is neither a share nor a saved run, or it is damaged.');
  return shareInText(text);
}

/** `lab`: that of the page. Throws an Error whose message is for the reader. */
export function unpackShare(packed: string, lab: Pick<LabLayout, 'id' | 'handIn' | 'isOwnPath'>): Share {
  // Base64 adds a third to text that does not compress.
  if (packed.length > 2 * SIZE_MAX) throw new Error(TOO_LARGE);
  const unpacked = unpack(packed, SIZE_MAX);
  if (unpacked.kind === 'too-large') throw new Error(TOO_LARGE);
  if (unpacked.kind !== 'text')
    throw new Error('It is incomplete or damaged. Chat and mail programs often cut long links, so ask for a file.');
  const share = shareInText(unpacked.text);
  if (share.lab !== lab.id) throw new Error(`It is for lab ${share.lab}, but this page is for lab ${lab.id}.`);
  if (!Object.keys(share.files).every((name) => lab.handIn.includes(name) || lab.isOwnPath(name)))
    throw new Error('It holds a file that cannot be part of a program for this lab.');
  return share;
}

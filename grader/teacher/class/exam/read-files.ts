/** Reads a folder or an export with hand-ins, and finds out who uploaded each file. */
import { UsageError } from '../../../grading/course/errors.ts';
import { type Entry, inNaturalOrder, limits, roughTextOf } from '../../../grading/work/entries.ts';
import { readTree } from '../../../student/hand-in/tree.ts';
import type { StudentExam } from '../records/records.ts';
import type { Member, Roster } from '../roster/roster.ts';
import type { Source } from '../submissions/batch.ts';
import {
  folderUpload,
  type Layout,
  layoutOf,
  METADATA,
  platformOf,
  type Upload,
  type Uploader,
} from '../submissions/layouts.ts';
import { hasSameLetters } from '../submissions/names.ts';
import { ownershipOn } from '../submissions/owners.ts';
import { examOf } from './deal.ts';
import type { ReceivedFile } from './hand-ins.ts';

/** In bytes. A hand-in has every move that its student made, and this is enough for tens of thousands. */
const SIZE_MAX = 2_000_000;

/** `roster`: the platform's own, if there is one. Throws a UsageError if the source cannot be read at all. */
export async function readFiles(
  source: Source,
  exams: readonly StudentExam[],
  roster: Roster = { shown: '', members: exams, hasTermIds: true },
): Promise<ReceivedFile[]> {
  const wants = (name: string, size: number) => size <= (name === METADATA ? limits.packed : SIZE_MAX);
  const all = await readTree(source.path, source.shown, wants);
  let entries = inNaturalOrder(all.filter(({ path }) => path.at(-1) !== ''));
  let above = source.shown;
  let layout = layoutFor(entries, source, roster);
  while (isWrapped(entries, layout)) {
    above += `/${topOf(entries[0])}`;
    entries = entries.map((it) => ({ ...it, path: it.path.slice(1) }));
    layout = layoutFor(entries, source, roster);
  }
  const files = entries.filter((it) => topOf(it) !== METADATA);
  const uploaderOf = uploaderFinder(files, layout, roster, exams);
  return files.map((entry) => ({
    label: [above, ...entry.path].join('/'),
    text: roughTextOf(entry) ?? '',
    problem: entry.problem ?? (entry.size > SIZE_MAX ? 'is too large to be a hand-in' : undefined),
    uploader: uploaderOf(entry),
    returned: returnedFor(topOf(entry), layout),
  }));
}

const topOf = (entry: Entry | undefined): string => entry?.path[0] ?? '';

function layoutFor(entries: readonly Entry[], { layout }: Source, { members }: Roster): Layout {
  const isUser = (id: string) => members.some((it) => it.id === id);
  const platform = platformOf(entries, isUser);
  // `platformOf` recognises Canvas by archives and programs. Trying its layout does no harm to other names.
  return layoutOf(
    layout ?? (platform === 'moodle' || platform === 'gradescope' ? platform : 'canvas'),
    entries,
    isUser,
  );
}

/** Whether everything is in one folder that is not a platform's folder for a student. */
function isWrapped(entries: readonly Entry[], layout: Layout): boolean {
  const top = topOf(entries[0]);
  const isAllInside = entries.length > 0 && entries.every(({ path }) => path.length > 1 && path[0] === top);
  return isAllInside && platformAccountsOf(top, layout).length === 0;
}

/** Undefined if the name is not of the platform's form. */
function uploadOf(top: string, layout: Layout): Partial<Pick<Upload, 'students' | 'feedbackName'>> | undefined {
  try {
    return layout.uploadOf(top);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { students: [{ name: top, id: top }] }; // one student's choice of a file name must not stop the marking
  }
}

const platformAccountsOf = (top: string, layout: Layout): readonly Uploader[] => uploadOf(top, layout)?.students ?? [];

function returnedFor(top: string, layout: Layout): ReceivedFile['returned'] {
  const name = uploadOf(top, layout)?.feedbackName;
  return name ? { platform: layout.platform, name } : undefined;
}

/** A guess at an account's owner is good enough here, because the code in the file has to confirm it. */
function uploaderFinder(files: readonly Entry[], layout: Layout, roster: Roster, exams: readonly StudentExam[]) {
  const foldersOf = (entry: Entry) => (entry.path.length > 1 ? folderUpload(topOf(entry)).students : []);
  const allAccounts = files.flatMap((it) => platformAccountsOf(topOf(it), layout));
  const ownerOfAccount = ownershipOn(roster, layout.platform, allAccounts);
  const ownerOfFolder = ownershipOn(roster, 'folders', files.flatMap(foldersOf));
  const examsOf = (members: readonly Member[]) => members.flatMap((it) => examOf(it, exams) ?? []);
  const membersOf = (account: Uploader): readonly Member[] => {
    const owner = ownerOfAccount(account);
    if (owner.kind === 'certain') return owner.members;
    if (owner.kind === 'guessed') return owner.candidates;
    return roster.members.filter(({ name }) => hasSameLetters(name, account.name));
  };
  return (entry: Entry): ReceivedFile['uploader'] => {
    const accounts = platformAccountsOf(topOf(entry), layout);
    if (accounts.length > 0)
      return { name: accounts.map(({ name }) => name).join(' and '), exams: examsOf(accounts.flatMap(membersOf)) };
    // A folder may also be named after a room or a computer.
    const [owner] = foldersOf(entry).map(ownerOfFolder);
    return owner?.kind === 'certain' ? { name: topOf(entry), exams: examsOf(owner.members) } : undefined;
  };
}

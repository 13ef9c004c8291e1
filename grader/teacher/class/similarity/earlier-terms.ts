/** Reads the programs of earlier terms. Nobody is graded, so every version counts, wherever it is. */

import { addTo } from '../../../engine/base/groups.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { decodeText } from '../../../grading/loader/text-file.ts';
import { type Entry, inNaturalOrder, linked } from '../../../grading/work/entries.ts';
import { UploadedFiles } from '../../../grading/work/uploaded-files.ts';
import { isCourseFile, unnumbered, wantsOf } from '../../../grading/work/versions.ts';
import { soughtLab } from '../../../student/hand-in/hand-in.ts';
import { readTree } from '../../../student/hand-in/tree.ts';
import type { Program } from './fingerprints.ts';

export interface EarlierTerms {
  readonly programs: readonly Program[];
  /** A sentence for each archive or file that could not be read. */
  readonly unread: readonly string[];
}

/** `path`: a folder or an export, or a folder of these. `shown`: as the user typed it. Throws a UsageError. */
export async function readEarlier(path: string, shown: string, lab: Manifest): Promise<EarlierTerms> {
  const entries = inNaturalOrder(await readTree(path, shown, wantsOf(lab)));
  const sought = soughtLab(lab);
  const longestFirst = lab.handIn.toSorted((a, b) => b.length - a.length);
  const uploaded = new UploadedFiles(entries.map(inOwnFolder), sought);
  const byOwner = new Map<string, { name: string; entry: Entry }[]>();
  for (const entry of uploaded.withoutOwnFiles()) {
    const { path, bytes } = entry;
    const given = unnumbered(path.at(-1) ?? '');
    const name = longestFirst.find((it) => given.endsWith(it));
    if (name === undefined || bytes === undefined || isCourseFile(path, sought)) continue;
    // In other flat folders too, the student's name may precede the file's.
    const student = path
      .at(-1)
      ?.slice(0, given.length - name.length)
      .replace(/(_\d+)?_$/, '');
    const owner = [shown.replace(/[/\\]+$/, ''), ...path.slice(0, -1), ...(student ? [student] : [])].join('/');
    addTo(byOwner, owner, { name, entry });
  }
  const programs = [...byOwner].map(([owner, versions]) => {
    const handIn = versions.map(({ name, entry }) => [name, entry.bytes && decodeText(entry.bytes)] as const);
    const own = [...uploaded.programOf(versions).files].filter(([name]) => !lab.handIn.includes(name));
    const files = [...handIn, ...own].flatMap(([name, file]) =>
      file?.kind === 'text' ? [[name, file.text] as const] : [],
    );
    return { name: owner, files };
  });
  return {
    programs: programs.filter(({ files }) => files.length > 0),
    unread: entries.flatMap(({ path, problem }) =>
      problem === undefined || problem === linked ? [] : `${[shown, ...path].join('/')} ${problem}.`,
    ),
  };
}

/** In a flat export, the student's name precedes the file's. Canvas puts a number for each file between them. */
function inOwnFolder(entry: Entry): Entry {
  const name = entry.path.at(-1) ?? '';
  const parts = /^(.+?_assignsubmission_file)_(.+)$/.exec(name) ?? /^(.+?_\d+)_\d+_(.+)$/.exec(name);
  return parts === null ? entry : { ...entry, path: [...entry.path.slice(0, -1), ...parts.slice(1)] };
}

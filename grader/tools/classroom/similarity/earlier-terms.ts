/** Reads the programs of earlier terms. Nobody is graded, so every version counts, wherever it is. */
import { decodeText, labFolders, type Manifest } from '#grading';
import { isCourseFile, unnumbered, wantsOf } from '../submissions/hand-in.ts';
import { inNaturalOrder, linked, readTree } from '../submissions/tree.ts';
import type { Program } from './fingerprints.ts';

export interface EarlierTerms {
  readonly programs: readonly Program[];
  /** A sentence for each archive or file that could not be read. */
  readonly unread: readonly string[];
}

/** `path`: a folder or an export, or a folder of these. `shown`: as the user typed it. Throws a UsageError. */
export async function readEarlier(path: string, shown: string, lab: Manifest): Promise<EarlierTerms> {
  const entries = inNaturalOrder(await readTree(path, shown, wantsOf(lab)));
  const labs = labFolders();
  const longestFirst = lab.handIn.toSorted((a, b) => b.length - a.length);
  const byOwner = new Map<string, (readonly [string, string])[]>();
  for (const { path, bytes } of entries) {
    const given = unnumbered(path.at(-1) ?? '');
    const name = longestFirst.find((it) => given.endsWith(it));
    const file = bytes && decodeText(bytes);
    if (name === undefined || file?.kind !== 'text' || isCourseFile(path, lab, labs)) continue;
    // In a flat export, the student's name precedes the file's. Canvas puts a number for each file between them.
    const student = path
      .at(-1)
      ?.slice(0, given.length - name.length)
      .replace(/(_\d+)?_$/, '');
    const owner = [shown.replace(/[/\\]+$/, ''), ...path.slice(0, -1), ...(student ? [student] : [])].join('/');
    byOwner.set(owner, [...(byOwner.get(owner) ?? []), [name, file.text]]);
  }
  return {
    programs: [...byOwner].map(([name, files]) => ({ name, files })),
    unread: entries.flatMap(({ path, problem }) =>
      problem === undefined || problem === linked ? [] : `${[shown, ...path].join('/')} ${problem}.`,
    ),
  };
}

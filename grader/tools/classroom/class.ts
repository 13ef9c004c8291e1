/** Turns the submissions of a class into a folder of results. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { harmless } from '#engine';
import type { Manifest } from '#grading';
import { readProgram } from '#grading';
import { tryWriting } from './files.ts';
import { type ClassRequest, gradeClass } from './grading/grade-class.ts';
import { type Changed, notePoints, writeResults } from './results/folder.ts';
import { EDITED, replaceFiles } from './results/own-files.ts';
import type { Result } from './results/result.ts';
import { namesOf } from './results/tables.ts';
import { type Similarity, similarityOf, similarityText } from './similarity.ts';
import type { Collected } from './submissions/collect.ts';

export interface GradedClass extends Changed {
  readonly results: readonly Result[];
  readonly similarity: Similarity;
  /** Whether files that the teacher edited have been moved to edited/, in this run or an earlier one. */
  readonly hasEdited: boolean;
}

/** Returns undefined if interrupted. Write errors go to `onUnwritten`, and the results are still returned. */
export async function runClass(request: ClassRequest & Collected): Promise<GradedClass | undefined> {
  const { lab, out, graders, signal, onUnwritten } = request;
  const results = await gradeClass(request).finally(() => graders.close());
  if (results === undefined) return undefined;
  const changed = await tryWriting(() => notePoints(out, results), onUnwritten);
  await tryWriting(() => writeResults(out, { ...request, results }), onUnwritten);
  const similarity = await compare(lab, request);
  if (signal.aborted) return undefined;
  await tryWriting(
    () => replaceFiles(out, 'similarity', new Map([['similarity.txt', similarityText(similarity)]])),
    onUnwritten,
  );
  return { results, similarity, before: undefined, isNew: false, ...changed, hasEdited: existsSync(join(out, EDITED)) };
}

function compare(lab: Manifest, { submissions }: Collected): Promise<Similarity> {
  const nameOf = namesOf(submissions);
  const authors = submissions.flatMap(({ found, team, ...student }) =>
    found.kind === 'found' ? { name: harmless(nameOf(student)), team, files: found.handIn.files } : [],
  );
  const filesOf = (kind: 'skeleton' | 'solution') =>
    [...readProgram(lab.id, { kind }).files].filter(([name]) => lab.handIn.includes(name));
  return similarityOf(authors, filesOf('skeleton'), filesOf('solution'));
}

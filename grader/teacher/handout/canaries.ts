/**
 * Scans everything that is about to be handed out for material that students must not see. The canaries are passages of
 * the solutions and of the hidden tests, the course key, and a mark that a teacher may write into any file.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { solutionPath } from '../../grading/course/manifest.ts';
import { KEY_FILE, LENGTH_MIN, readCourseKey } from '../../grading/loader/course-key.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readText } from '../../grading/loader/read-text.ts';
import type { Selection } from '../../grading/loader/student-copy.ts';
import type { Files } from '../../student/hand-in/files.ts';
import { filesOfCourse } from './contents.ts';

const MARK = 'NOT-FOR-STUDENTS';

/** A passage is this many lines in a row, not counting the short ones and the imports. */
const PASSAGE = 5;
const LINE_MIN = 12;

/** Each passage with its line number, counted from 1. */
function passagesOf(text: string): [passage: string, line: number][] {
  const lines = text
    .split('\n')
    .map((line, place) => [line.replace(/\s+/g, ''), place + 1] as const)
    .filter(([line]) => line.length >= LINE_MIN && !/^import|^\w+,$/.test(line));
  return lines.slice(PASSAGE - 1).map((_, place) => {
    const passage = lines.slice(place, place + PASSAGE);
    return [passage.map(([line]) => line).join('\n'), passage[0]?.[1] ?? 0];
  });
}

const entities: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"' };
const withoutTags = (html: string): string =>
  html
    .replace(/<[^>]*>/g, '')
    .replace(/&(?:#(x?[\da-f]{1,4})|(\w+));/gi, (whole, code, name) =>
      code ? String.fromCharCode(Number(`0${code}`)) : (entities[name] ?? whole),
    );

const isTestCode = (place: string): boolean => /^solutions\/[^/]+\/tests\/|\.test\.ts:/.test(place);

/** Some alternatives are stored as edits: their code is the added lines. */
function readCode(path: string, root: string): string {
  const text = readFileSync(join(root, path), 'utf8');
  return path.endsWith('.diff') ? text.replace(/^(?:\+|.*)/gm, '') : text;
}

/**
 * The key in the file is still a secret when LOCKSTEP_KEY overrides it. But only the key in use has to be valid: an
 * assistant who sets the variable may not be allowed to read the file. Throws whatever `readCourseKey` does.
 */
export function keysToScanFor(root: string, env: Readonly<Record<string, string | undefined>>): string[] {
  const inUse = readCourseKey(root, env);
  const keys = new Set(inUse === undefined ? [] : [inUse]);
  const file = readText(join(root, KEY_FILE));
  const inFile = file.kind === 'text' ? file.text.trim() : '';
  // A shorter text is not a valid key, and may be an ordinary word.
  if (inFile.length >= LENGTH_MIN) keys.add(inFile);
  return [...keys];
}

/** Returns how many `canaries` were searched for, and in `leaks` a sentence for each file that contains one. */
export function scanForLeaks(
  files: Files,
  { solutions }: Pick<Selection, 'solutions'>,
  keys: readonly string[],
  root: string,
) {
  const course = filesOfCourse(root);
  const passagesIn = (isMeant: (path: string) => boolean) =>
    course
      .filter(isMeant)
      .flatMap((path) =>
        passagesOf(readCode(path, root)).map(([passage, line]) => [passage, `${path}:${line}`] as const),
      );
  const canaries = new Map(
    passagesIn((path) => /^(solutions|grader\/dev\/support\/models)\/.*(\.ts|alternatives\.diff)$/.test(path)),
  );
  const released = solutions.flatMap((id) => {
    const lab = loadManifest(id, root);
    return lab.handIn.map((name) => solutionPath(lab, name));
  });
  const isReleased = (path: string) => released.includes(path) && files.has(path);
  for (const [passage] of passagesIn(isReleased)) canaries.delete(passage);
  for (const [path, content] of files)
    if (path.includes('/skeleton/')) for (const [passage] of passagesOf(String(content))) canaries.delete(passage);
  const leaks = [...files].flatMap(([path, content]) => {
    const text = path.endsWith('.html') ? withoutTags(String(content)) : String(content);
    if (text.includes(MARK)) return `${path} is marked ${MARK}.`;
    if (keys.some((key) => text.includes(key))) return `${path} contains the course key.`;
    // Public and hidden tests naturally share some code, but any passage from a solution is a leak.
    const found = passagesOf(text).filter(([passage]) => canaries.has(passage));
    const [passage = '', line] =
      found.find(([it]) => !isTestCode(canaries.get(it) ?? '') || found.length > PASSAGE) ?? [];
    return line === undefined ? [] : `${path}:${line} repeats ${canaries.get(passage)}.`;
  });
  return { canaries: canaries.size, leaks };
}

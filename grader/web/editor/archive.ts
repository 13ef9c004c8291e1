/** Packs a lab's files into a zip archive that `lockstep class` accepts, and finds them in one. */
import { strToU8, unzipSync, zipSync } from 'fflate';
import { decodeText, reasonOf, SIZE_MAX } from '../../grading/loader/text-file.ts';
import type { Files } from '../lab/page-data.ts';
import type { Lab } from './work.ts';

export const zipOf = (lab: string, files: Files): Uint8Array<ArrayBuffer> =>
  zipSync(Object.fromEntries(Object.entries(files).map(([name, text]) => [`${lab}/${name}`, strToU8(text)]))).slice();

/** The folders of a whole course that hold the teacher's files, and not the student's. */
const NOT_WORK = /(^|\/)(node_modules|solutions|grader|tests|__MACOSX|\.lockstep)\//;

/**
 * The lab's files in an archive, which may hold just those, their folder, or a whole copy of the course. Throws an
 * Error whose message is for the student.
 */
export function filesInZip(zip: Uint8Array, { manifest, isOwnPath }: Pick<Lab, 'manifest' | 'isOwnPath'>): Files {
  const { id, handIn } = manifest;
  const sizes = new Map<string, number>();
  unpacked(zip, (path, size) => {
    sizes.set(path, size);
    return false;
  });
  const candidates = [...sizes.keys()].filter((path) => !NOT_WORK.test(path));
  const folder = folderAmong(candidates, id, handIn);
  const wanted = [...sizes].filter(([path]) => {
    const name = path.slice(folder.length);
    return path.startsWith(folder) && (handIn.includes(name) || isOwnPath(name));
  });
  if (wanted.reduce((sum, [, size]) => sum + size, 0) > SIZE_MAX)
    throw new Error(`Its TypeScript files add up to more than ${SIZE_MAX / 1_000_000} MB. Zip only the lab's folder.`);
  const entries = unpacked(zip, (path) => wanted.some(([it]) => it === path));
  return Object.fromEntries([...entries].map(([path, bytes]) => [path.slice(folder.length), textOf(path, bytes)]));
}

export function textOf(name: string, bytes: Uint8Array): string {
  const file = decodeText(bytes);
  if (file.kind === 'unusable') throw new Error(`${name} ${reasonOf(file)}.`);
  return file.kind === 'text' ? file.text : '';
}

/** The folder with the most hand-in files, and of those the shallowest. It is empty, or ends with a slash. */
function folderAmong(paths: readonly string[], lab: string, handIn: readonly string[]): string {
  const folders = paths.flatMap((path) => {
    const folder = path.replace(/[^/]*$/, '');
    return handIn.includes(path.slice(folder.length)) ? folder : [];
  });
  const labOf = (folder: string) => /(?:^|\/)(\d\d-[a-z][a-z0-9-]*)\/$/.exec(folder)?.[1] ?? lab;
  const countOf = (folder: string) => folders.filter((it) => it === folder).length;
  const [best] = folders
    .filter((it) => labOf(it) === lab)
    .sort((a, b) => countOf(b) - countOf(a) || a.length - b.length);
  if (best !== undefined) return best;
  const [other] = folders;
  throw new Error(
    other === undefined
      ? `It contains none of this lab's files: ${handIn.join(', ')}.`
      : `It contains lab ${labOf(other)}. Open it on that lab's page.`,
  );
}

/** Windows PowerShell writes paths with backslashes. */
function unpacked(zip: Uint8Array, isWanted: (path: string, size: number) => boolean): Map<string, Uint8Array> {
  const slashed = (path: string) => path.replaceAll('\\', '/');
  try {
    const entries = unzipSync(zip, { filter: ({ name, originalSize }) => isWanted(slashed(name), originalSize) });
    return new Map(Object.entries(entries).map(([path, bytes]) => [slashed(path), bytes]));
  } catch {
    throw new Error('It is not a zip archive, or it is damaged or encrypted.');
  }
}

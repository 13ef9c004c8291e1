/** Imports a module of the course by its path and returns one exported list. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { CourseError } from '../course/errors.ts';

/**
 * `file`: absolute path; `shown`: its name in messages; `name`: the export. Checks only that each entry has an id: the
 * type checker has checked the rest.
 */
export async function importList<T extends { readonly id: string }>(
  file: string,
  shown: string,
  name: string,
): Promise<readonly T[]> {
  if (!existsSync(file)) throw new CourseError(`${shown} is missing: it must export \`${name}\`.`);
  let module: { readonly [name: string]: unknown };
  try {
    module = await import(/* @vite-ignore */ pathToFileURL(file).href);
  } catch (error) {
    if (error instanceof CourseError) throw error;
    throw new CourseError(`${shown} cannot be loaded: ${error instanceof Error ? error.message : String(error)}`);
  }
  const list = module[name];
  if (!Array.isArray(list)) throw new CourseError(`${shown} must export a list called \`${name}\`.`);
  const place = list.findIndex((entry) => typeof entry !== 'object' || entry === null || typeof entry.id !== 'string');
  if (place >= 0) throw new CourseError(`${shown}: ${name}[${place}] has no id.`);
  return list;
}

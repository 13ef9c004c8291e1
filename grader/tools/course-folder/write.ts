/** Writes a file of a course folder. */
import { save, UsageError } from '#grading';

/** Atomic. Throws a UsageError. */
export function write(path: string, content: string | Buffer): void {
  const saved = save(path, content, { makeFolder: true });
  if (saved.kind === 'refused')
    throw new UsageError(`${path} cannot be written: ${saved.why}. Fix this and run the command again.`);
}

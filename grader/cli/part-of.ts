import { UsageError } from '../grading/course/errors.ts';
import type { Manifest } from '../grading/course/manifest.ts';

/** The part with this letter. Throws a `UsageError` that lists the parts of the lab when there is none. */
export function partOf(lab: Manifest, letter: string): Manifest['parts'][number] {
  const part = lab.parts.find(({ id }) => id === letter);
  if (part !== undefined) return part;
  const parts = lab.parts.map(({ id, title }) => `${id} (${title})`).join(', ');
  throw new UsageError(`Lab ${lab.id} has no part "${letter}". Available parts: ${parts}.`);
}

/**
 * Remembers that a version of a suite is valid. Validating a large one takes a tenth of a short grading, and every
 * worker of every command would repeat it.
 */
import { readText } from '../../loader/read-text.ts';
import type { Bundle } from '../../sandbox/process/bundle.ts';
import { tryToWrite } from '../../sandbox/process/bundle-cache.mjs';

export interface Validation {
  hasPassed(): boolean;
  pass(): void;
}

/** `key`: that of `bundlesKeyOf`. It is kept beside the judge's bundle; if it is lost, that costs only time. */
export function validationOf({ cachedFile }: Pick<Bundle, 'cachedFile'>, key: string): Validation {
  const file = cachedFile && `${cachedFile}.valid`;
  const saved = file === undefined ? undefined : readText(file);
  let hasPassed = saved?.kind === 'text' && saved.text === key;
  return {
    hasPassed: () => hasPassed,
    pass() {
      if (!hasPassed && file !== undefined) tryToWrite(file, key);
      hasPassed = true;
    },
  };
}

/** The secret from which the seeds of official runs are derived. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import { describeFileError } from './save.ts';

/** In the course's root folder. Git ignores it. */
export const KEY_FILE = '.course-key';

type Env = Readonly<Record<string, string | undefined>>;

/** From the variable LOCKSTEP_KEY, or else from the file; undefined if there is none yet. */
export function readCourseKey(root: string, env: Env): string | undefined {
  const file = join(root, KEY_FILE);
  return env.LOCKSTEP_KEY ?? (existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined);
}

export function makeCourseKey(root: string): string {
  const key = randomBytes(16).toString('hex');
  try {
    writeFileSync(join(root, KEY_FILE), `${key}\n`, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw new UsageError(
      `${KEY_FILE} cannot be written: ${describeFileError(error)}. ` +
        'Set the variable LOCKSTEP_KEY to a secret of your own.',
    );
  }
  return key;
}

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../grading/loader/root.ts';

/** The files that a commit of everything would contain, relative to the root. */
export function projectFiles(): string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const listed = execFileSync('git', args, { cwd: kitRoot, encoding: 'utf8' }).split('\0');
  return listed.filter((path) => path !== '' && existsSync(join(kitRoot, path)));
}

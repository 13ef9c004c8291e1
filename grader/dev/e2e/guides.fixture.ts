/** The README and the guides. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../grading/loader/root.ts';
import { groups } from '../conventions/rules.ts';

export const readInKit = (path: string): string => readFileSync(join(kitRoot, path), 'utf8');

const pagesIn = (folder: string) =>
  readdirSync(join(kitRoot, folder)).flatMap((name) => (name.endsWith('.md') ? `${folder}/${name}` : []));

export const guides = [
  'README.md',
  ...['lectures', 'solutions', 'findings'].map((folder) => `${folder}/README.md`),
  ...['grader/docs', 'labs', '.github'].flatMap(pagesIn),
  ...groups.map((group) => `grader/${group}/README.md`).filter((path) => existsSync(join(kitRoot, path))),
];

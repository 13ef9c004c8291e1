/** The students' guides in labs/, as the student copy and the site have them. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { shortLab } from '../../views/reports/commands.ts';

export const MAIN_GUIDE = 'labs/README.md';

/** In reading order. */
export const guideFiles = [MAIN_GUIDE, 'labs/typescript.md', 'labs/debugging.md', 'labs/testing.md', 'labs/cluster.md'];

/** The text of a guide, with only the labs that are released and with examples that work for those. */
export function releasedGuide(file: string, whole: string, labs: readonly Manifest[]): string {
  if (file !== MAIN_GUIDE) return whole;
  const rowOf = ({ id, title }: Manifest) =>
    whole.split('\n').find((line) => line.startsWith('|') && line.includes(`(${id}/README.md)`)) ??
    `| [${shortLab(id)} ${title}](${id}/README.md) | | 100 |`;
  const has = (number: string) => labs.some(({ id }) => id.startsWith(number));
  return whole
    .replace(/(^\| \[\d\d .*\n)+/m, () => `${labs.map(rowOf).join('\n')}\n`)
    .replace(/(?<=lockstep \w+ |labs\/)01\b/g, has('01') ? '01' : shortLab(labs[0]?.id ?? '01'))
    .replace(/^\| `npx lockstep (start 06|etcd)`.*\n/gm, (row) => (has('06') ? row : ''));
}

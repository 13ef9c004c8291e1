/** Writes the parts of a lab's page that the local server and the published site have in common. */
import { suiteHash } from '../../grading/loader/hash.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { shellOf } from '../page/shell.ts';
import type { LoadedLab } from '../playground/load-lab.ts';
import type { LabPageData } from './page-data.ts';

/** What does not depend on where the page is. */
export const labPageData = ({ manifest, playground }: LoadedLab): Omit<LabPageData, 'site' | 'chapters'> => ({
  manifest,
  suiteHash: suiteHash(manifest.id),
  menu: playground.menu,
});

/** `home`: HTML for a link to the course. `lesson`: HTML, which is shown until the page's script replaces it. */
export function labShell({ manifest, menu }: LabPageData, home: string, lesson: string): string {
  const playground = { id: 'playground', title: 'Playground', side: 'right' } as const;
  return shellOf(`${home}<p>Lab ${shortLab(manifest.id)} · ${escaped(manifest.title)}</p>`, [
    { id: 'lesson', title: 'Lesson', side: 'left', content: `<article class="lesson prose">${lesson}</article>` },
    { id: 'results', title: 'Results', side: 'left' },
    { id: 'code', title: 'Code', side: 'right' },
    { id: 'run', title: 'Run', side: 'right' },
    ...(menu.worlds.length === 0 ? [] : [playground]),
  ]);
}

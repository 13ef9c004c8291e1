/** Writes a page that has only the playground. It is one file, and loads nothing. */

import type { BuildCache } from '../../grading/compiler/build-program.ts';
import { sourceHash, suiteHash } from '../../grading/loader/hash.ts';
import type { Program } from '../../grading/loader/program.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { folderOfLines, shortLab } from '../../views/reports/commands.ts';
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';
import { shellOf } from '../page/shell.ts';
import type { PageProgram } from './inputs.ts';
import { buildFor, type LoadedLab, workerCode } from './load-lab.ts';
import type { PlaygroundPageData } from './page-data.ts';

/** Throws a CourseError. */
export async function standalonePage(
  lab: LoadedLab,
  content: Pick<PlaygroundPageData, 'program' | 'saved' | 'start'>,
): Promise<string> {
  const { manifest } = lab;
  const [style, script, code] = await Promise.all([
    bundle(new URL('./page/main.css', import.meta.url)),
    bundle(new URL('./page/main.browser.ts', import.meta.url)),
    workerCode(manifest, lab.tests),
  ]);
  const { id } = manifest;
  const title = `Lab ${shortLab(id)} · ${manifest.title}`;
  const data: PlaygroundPageData = {
    ...content,
    menu: lab.playground.menu,
    workerCode: code,
    lab: { id, suiteHash: suiteHash(id) },
  };
  const body = shellOf(`<h1>${escaped(title)}</h1>`, [
    {
      id: 'playground',
      title: 'Playground',
      side: 'right',
      content: '<noscript>The playground needs JavaScript.</noscript>',
    },
  ]);
  return singleFilePage({ title: `${title} · Playground`, body, style, script, data, runsPrograms: true });
}

export async function pageProgram(lab: LoadedLab, program: Program, cache?: BuildCache): Promise<PageProgram> {
  const { built, problems } = await buildFor(lab, program, cache);
  const { label } = program;
  return { label, folder: folderOfLines(lab.manifest.id, label), sourceHash: sourceHash(program), built, problems };
}

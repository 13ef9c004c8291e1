/**
 * A lab's page on the published site: `web/lab/` with `web/editor/`, which grades in workers. It is static files only,
 * and `lab-assets.ts` builds them.
 */

import { markupOf } from '../../views/picture/markup.ts';
import type { SiteLabData } from '../../web/editor/lab-data.ts';
import type { LessonData } from '../../web/lab/lesson-data.ts';
import { labShell } from '../../web/lab/page.ts';
import { dataScript, headOf } from '../../web/page/document.ts';
import { mark } from '../../web/page/mark.ts';
import { fontStyle } from './assets.ts';
import type { BuiltLab } from './lab-assets.ts';

export interface LabPlace {
  /** HTML. */
  readonly title: string;
  readonly course: string;
  readonly lesson: LessonData;
  /** HTML: the whole lesson, for a browser without JavaScript. */
  readonly plainLesson: string;
  /** The folders of the chapters on the site. */
  readonly chapters: readonly string[];
  /** The ids of the labs on the site. */
  readonly labs: readonly string[];
  /** The ids of the parts that the course assigns. Default: all. */
  readonly parts: readonly string[] | undefined;
}

const welcome = (hasHiddenTests: boolean): string =>
  `<p class="card">You can do this lab right here, with nothing to install. Your code stays in this browser, so
download it from the <b>Files</b> menu to hand it in.${
    hasHiddenTests ? '' : ' This site has only the public tests. Your teacher also runs hidden tests.'
  }</p>`;

/** The page at labs/ID.html. */
export function labPage({ data: built, hasHiddenTests }: BuiltLab, place: LabPlace): string {
  const { title, course, chapters, labs, parts = built.manifest.parts.map(({ id }) => id) } = place;
  const introduction = place.lesson.introduction.replace('</h1>', `</h1>${welcome(hasHiddenTests)}`);
  const lesson = { ...place.lesson, introduction };
  const nextLab = labs[labs.indexOf(built.manifest.id) + 1];
  const data: SiteLabData = { ...built, lesson, site: '../', chapters, labs, nextLab, parts };
  const home = `<a class="home" href="../index.html">${markupOf(mark)}${course}</a>`;
  return `<!doctype html>
<html lang="en">
<head>
${headOf(`${title} · ${course}`, { loadsFiles: true, runsPrograms: true })}
${fontStyle(`labs/${built.manifest.id}.html`)}
<link rel="stylesheet" href="../assets/editor/page.css?v=${data.version}">
<script defer src="../assets/editor/page.js?v=${data.version}"></script>
</head>
<body>
${labShell(data, home, `<noscript>${place.plainLesson}</noscript>`)}
${dataScript(data)}
</body>
</html>
`;
}

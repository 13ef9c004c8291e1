/** Writes the playground's page. It has everything in one file, and loads nothing from anywhere but its own server. */
import { type BuildCache, type Program, sourceHash, suiteHash } from '#grading';
import { bundle, escaped, renderProblems, shortLab, sourceFolder } from '#views';
import { buildFor, graphFile, type LoadedLab } from './load-lab.ts';
import type { PageData, PageProgram } from './page-data.ts';

export type PageContent = Pick<PageData, 'program' | 'saved' | 'start' | 'graphs'>;

/** The program is evaluated in the page's worker, which inherits this policy and so cannot reach any other site. */
const policy =
  "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; style-src 'unsafe-inline'; worker-src blob:; " +
  "connect-src 'self' data:; img-src data:";

const here = (name: string) => new URL(name, import.meta.url);

/** Builds the page's own files, once per process. Call it early, so that it overlaps with other work. */
export const pageAssets = () =>
  Promise.all(['./page/page.css', './page/worker.browser.ts', './page/main.browser.ts'].map((it) => bundle(here(it))));

export async function pageOf({ manifest, playground, code }: LoadedLab, content: PageContent): Promise<string> {
  const [style, worker, script] = await pageAssets();
  const { id } = manifest;
  const title = `Lab ${shortLab(id)} · ${manifest.title}`;
  const data: PageData = {
    ...content,
    lab: { id, title, suiteHash: suiteHash(id) },
    menu: playground.menu,
    labCode: code,
  };
  const json = (value: unknown) => JSON.stringify(value).replaceAll('<', '\\u003c');
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="content-security-policy" content="${policy}">
<title>${escaped(title)} · Playground</title>
<link rel="icon" href="data:,">
<style>${style}</style>
<body>
<noscript>The playground needs JavaScript.</noscript>
<script type="application/json" id="data">${json(data)}</script>
<script type="application/json" id="worker">${json(worker)}</script>
<script>${script}</script>
</body>
</html>
`;
}

export async function pageProgram(lab: LoadedLab, program: Program, cache?: BuildCache): Promise<PageProgram> {
  const { built, problems } = await buildFor(lab, program, cache);
  const { label } = program;
  const folder = sourceFolder(lab.manifest.id, label);
  const text = problems.length === 0 ? '' : renderProblems(problems, folder);
  return { label, folder, built, sourceHash: sourceHash(program), problems: text };
}

/** A page that needs no server: it includes the state graphs. Throws a CourseError. */
export async function standalonePage(lab: LoadedLab, content: PageContent): Promise<string> {
  const graphs: { [challenge: string]: string } = {};
  for (const { id } of lab.playground.menu.challenges) graphs[id] = (await graphFile(lab, id)).toString('base64');
  return pageOf(lab, { ...content, graphs });
}

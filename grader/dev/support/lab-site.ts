/** The labs' pages on a plain web server, and the student copy to compare them with. */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Page } from 'playwright-core';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { logbookPath } from '../../grading/loader/logbook.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { withRecord } from '../../student/update/record.ts';
import { courseFiles } from '../../teacher/handout/contents.ts';
import { linkPackages } from '../../teacher/handout/trial.ts';
import { buildLab, editorAssets } from '../../teacher/site/lab-assets.ts';
import { labPage } from '../../teacher/site/lab-page.ts';
import { contentTypeOf } from '../../web/page/loopback.ts';
import { started } from './commands.ts';

export type Files = { readonly [name: string]: string };
export type SiteFiles = ReadonlyMap<string, string | Uint8Array>;

/** It sets no special headers, and the site is not at the root, as on GitHub Pages. `files` may change. */
export async function serveFiles(files: SiteFiles) {
  let onPost = (_body: Promise<string>) => {};
  const posted = new Promise<string>((resolve) => {
    onPost = resolve;
  });
  const server = createServer((request, response) => {
    const { url = '', method } = request;
    if (method === 'POST') return onPost(text(request));
    const path = url.replace(/^\/course\/|\?.*/g, '');
    const content = files.get(path);
    response.writeHead(content === undefined ? 404 : 200, { 'content-type': contentTypeOf(path) }).end(content);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/course/`; // it listens on TCP
  return {
    address,
    /** The body of the first POST, with which a script in a page can report to a test. */
    posted,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** The page of one lab without its lesson, and its assets. This takes much less time than the whole site. */
export async function labFiles(lab: string): Promise<SiteFiles> {
  const built = await buildLab(loadManifest(lab), true);
  const page = labPage(built, {
    title: lab,
    course: 'Course',
    lesson: { reader: 'page', introduction: '', parts: [], steps: [], ending: '' },
    plainLesson: '',
    chapters: [],
    labs: [lab],
    parts: undefined,
  });
  const files = new Map<string, string | Uint8Array>(built.assets);
  for (const [path, make] of editorAssets) files.set(path, await make());
  return files.set(`labs/${lab}.html`, page);
}

export function handInFiles(lab: string, source: ProgramSource): Files {
  const { handIn } = loadManifest(lab);
  return Object.fromEntries([...readProgram(lab, source).files].filter(([name]) => handIn.includes(name)));
}

export async function chooseInMenu(page: Page, item: string | RegExp): Promise<void> {
  await page.getByRole('button', { name: 'Files', exact: true }).click();
  await page.locator('#files-menu').getByRole('button', { name: item }).click();
}

/** Opens these files in the page, as a student would with files on disk. */
export async function openFiles(page: Page, files: { readonly [name: string]: string | Buffer }): Promise<void> {
  const payloads = Object.entries(files).map(([name, it]) => ({ name, mimeType: '', buffer: Buffer.from(it) }));
  await page.getByRole('tab', { name: 'Code' }).click();
  for (const button of await page.getByRole('button', { name: 'OK', exact: true }).all()) await button.click();
  await page.locator('input[type=file]').setInputFiles(payloads);
  await page.locator('.code-pane .warning').waitFor();
}

export async function downloadFromMenu(page: Page, item: string): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent('download'), chooseInMenu(page, item)]);
  const file = join(makeTempFolder(), 'download');
  await download.saveAs(file);
  return readFileSync(file);
}

/** A student copy with these labs, in a temporary folder. */
export async function studentCopy(labs: readonly string[]) {
  const folder = makeTempFolder();
  const selection = { labs, solutions: [] };
  writeFiles(folder, withRecord(await courseFiles(selection, courseRoot), selection, courseRoot));
  linkPackages(folder);
  /** Puts the files into the lab's folder, and forgets earlier gradings. */
  const write = (lab: string, files: Files) => {
    for (const [name, code] of Object.entries(files)) writeFileSync(join(folder, 'labs', lab, name), code);
    for (const path of [logbookPath, '.lockstep']) rmSync(join(folder, path), { force: true, recursive: true });
  };
  const jsonReport = async (lab: string, files: Files): Promise<string> => {
    write(lab, files);
    await started(folder, ['grade', lab, '--format', 'json', '--out', 'report.json']).ended;
    return readFileSync(join(folder, 'report.json'), 'utf8');
  };
  return { folder, write, jsonReport };
}

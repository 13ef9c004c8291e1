/** Writes and serves the page of a lab's challenge, for `lockstep play`. It is one file, and has no solution in it. */
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import { text as bodyOf } from 'node:stream/consumers';
import { CourseError, errorMessage } from '../../../grading/course/errors.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import { bundle } from '../../page/bundle.ts';
import { singleFilePage } from '../../page/document.ts';
import { contentTypeOf, type LoopbackServer, listenOnLoopback } from '../../page/loopback.ts';
import { compileFlawed } from '../fix/read-flawed.ts';
import { flawedProgram, graphFile, type LoadedLab, labChallengesWorker, labFixWorker, repairOf } from '../load-lab.ts';
import { buildLabel, challengeMain, challengePath, stepFragment } from './markup.ts';
import { type ChallengeFileData, compilePath, FIX_WORKER } from './page-data.ts';

/** Where the page is: alone in a file, served with the lab's other challenges, or also with the lab's own page. */
export type PagePlace = 'file' | 'challenges' | 'lab';

/** Throws a CourseError. */
export async function challengePage(lab: LoadedLab, id: string, place: PagePlace = 'file'): Promise<string> {
  const { challenges } = lab.playground.menu;
  const index = challenges.findIndex((it) => it.id === id);
  const text = challenges[index];
  const next = challenges[index + 1];
  if (text === undefined) throw new CourseError(`This lab has no challenge called "${id}".`);
  const [workerCode, graph] = await Promise.all([labChallengesWorker(lab.manifest), graphFile(lab, id)]);
  const isServed = place !== 'file';
  const number = shortLab(lab.manifest.id);
  const { step } = lab.playground.challenge(id);
  const target = place === 'lab' ? { href: `../${stepFragment(step)}` } : { command: `npx lockstep play ${number}` };
  return challengeFile({
    id,
    text,
    workerCode,
    graph: graph.toString('base64'),
    repair: repairOf(lab, id),
    isServed,
    site: 'play',
    next: isServed && next ? { href: `../${challengePath(next.id)}`, text: next.title } : undefined,
    build: { text: buildLabel(number, step), ...target },
  });
}

export async function challengeFile(data: ChallengeFileData): Promise<string> {
  const [style, script] = await Promise.all([
    bundle(new URL('./page.css', import.meta.url)),
    bundle(new URL('./main.browser.ts', import.meta.url)),
  ]);
  const title = `${data.text.title} · Lockstep`;
  const policy = { runsPrograms: true, loadsFiles: data.isServed === true };
  return singleFilePage({ title, body: challengeMain(data.text), style, script, data, ...policy });
}

/** The pages of the lab's challenges, and what they ask for. Undefined for any other path. Throws a CourseError. */
export async function challengeContentAt(
  lab: LoadedLab,
  path: string,
  request: IncomingMessage,
  place: Exclude<PagePlace, 'file'>,
): Promise<string | undefined> {
  for (const { id } of lab.playground.menu.challenges) {
    const beside = (name: string) => posix.join(challengePath(id), '..', name);
    if (path === challengePath(id)) return challengePage(lab, id, place);
    if (path === beside(FIX_WORKER)) return labFixWorker(lab.manifest);
    const program = path === beside(compilePath(id)) ? flawedProgram(lab, id) : undefined;
    // This only compiles. The player's code runs in their browser.
    if (program !== undefined) return JSON.stringify(await compileFlawed(program, await bodyOf(request)));
  }
  return undefined;
}

/** Serves the lab's challenges, and nothing else. A `port` of 0 picks a free one. Throws a UsageError. */
export function serveChallengePages(lab: LoadedLab, port: number): Promise<LoopbackServer> {
  return listenOnLoopback(port, 'npx lockstep play', async (path, response, request) => {
    const send = (status: number, name: string, body: string) =>
      response.writeHead(status, { 'content-type': contentTypeOf(name), 'cache-control': 'no-store' }).end(body);
    try {
      const page = await challengeContentAt(lab, path, request, 'challenges');
      return page === undefined ? send(404, 'error.txt', 'There is no such page.') : send(200, path, page);
    } catch (error) {
      return send(500, 'error.txt', errorMessage(error));
    }
  });
}

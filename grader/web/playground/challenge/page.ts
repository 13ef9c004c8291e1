/** Writes and serves the page of a lab's challenge, for `lockstep play`. It is one file, and has no program in it. */
import { CourseError, errorMessage } from '../../../grading/course/errors.ts';
import { bundle } from '../../page/bundle.ts';
import { singleFilePage } from '../../page/document.ts';
import { contentTypeOf, type LoopbackServer, listenOnLoopback } from '../../page/loopback.ts';
import { graphFile, type LoadedLab, labChallengesWorker } from '../load-lab.ts';
import { challengeMain, challengePath } from './markup.ts';
import type { ChallengePageData } from './page-data.ts';

/** `hasNeighbours`: the pages of the lab's other challenges are beside it. Throws a CourseError. */
export async function challengePage(lab: LoadedLab, id: string, hasNeighbours = false): Promise<string> {
  const { challenges } = lab.playground.menu;
  const place = challenges.findIndex((it) => it.id === id);
  const [text, next] = [challenges[place], challenges[place + 1]];
  if (text === undefined) throw new CourseError(`This lab has no challenge called "${id}".`);
  const [workerCode, graph] = await Promise.all([labChallengesWorker(lab.manifest), graphFile(lab, id)]);
  return challengeFile({
    id,
    text,
    workerCode,
    graph: graph.toString('base64'),
    site: 'play',
    next: hasNeighbours && next ? { href: `../${challengePath(next.id)}`, text: next.title } : undefined,
  });
}

export async function challengeFile(data: ChallengePageData): Promise<string> {
  const [style, script] = await Promise.all([
    bundle(new URL('./page.css', import.meta.url)),
    bundle(new URL('./main.browser.ts', import.meta.url)),
  ]);
  const title = `${data.text.title} · Lockstep`;
  return singleFilePage({ title, body: challengeMain(data.text), style, script, data, runsPrograms: true });
}

/** Undefined unless `path` is the `challengePath` of one of the lab's challenges. Throws a CourseError. */
export async function challengePageAt(lab: LoadedLab, path: string): Promise<string | undefined> {
  const challenge = lab.playground.menu.challenges.find(({ id }) => path === challengePath(id));
  return challenge && challengePage(lab, challenge.id, true);
}

/** Serves the lab's challenges, and nothing else. A `port` of 0 picks a free one. Throws a UsageError. */
export function serveChallengePages(lab: LoadedLab, port: number): Promise<LoopbackServer> {
  return listenOnLoopback(port, 'npx lockstep play', async (path, response) => {
    const send = (status: number, name: string, body: string) =>
      response.writeHead(status, { 'content-type': contentTypeOf(name), 'cache-control': 'no-store' }).end(body);
    try {
      const page = await challengePageAt(lab, path);
      return page === undefined ? send(404, 'error.txt', 'There is no such page.') : send(200, path, page);
    } catch (error) {
      return send(500, 'error.txt', errorMessage(error));
    }
  });
}

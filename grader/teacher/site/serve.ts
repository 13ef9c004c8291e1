/** Serves the site locally, rebuilds it on every change, and notifies open pages. */
import type { ServerResponse } from 'node:http';
import { join, relative, sep } from 'node:path';
import { watch } from 'chokidar';
import { isClutter } from '../../grading/loader/clutter.ts';
import { bundle } from '../../web/page/bundle.ts';
import { contentTypeOf, EventStream, listenOnLoopback } from '../../web/page/loopback.ts';
import type { Built, Edition, Publisher } from './publisher.ts';
import { describeProblem } from './sources.ts';

export interface Serving {
  /** See `LoopbackServer`. */
  readonly address: string;
  close(): Promise<void>;
}

/** An editor saves in several writes, so a file is read only after it has been quiet for this many ms. */
const QUIET_MS = 15;

/**
 * Resolves when the first build is done. A `port` of 0 picks any free port. `onBuilt` receives the problems and remarks
 * of every build. Throws a `UsageError` if the port cannot be used.
 */
export async function serve(
  publisher: Publisher,
  edition: () => Edition,
  port: number,
  onBuilt: (built: Pick<Built, 'problems' | 'remarks'>) => void,
): Promise<Serving> {
  const live = await bundle(new URL('./live.browser.ts', import.meta.url));
  const pages = new EventStream<{ readonly version: number; readonly problems: readonly string[] }>();
  let files: Built['files'] | undefined;
  let problems: readonly string[] = [];
  let version = 0;

  const answer = async (path: string, response: ServerResponse): Promise<unknown> => {
    await building;
    const { base } = server;
    if (path === 'live') return pages.add(response, { version, problems });
    if (path === 'live.js') return response.writeHead(200, { 'content-type': contentTypeOf(path) }).end(live);
    if (files?.has(`${path}/index.html`))
      return response.writeHead(302, { location: encodeURI(`${base}${path}/`) }).end();
    const found = files?.get(path);
    const name = found === undefined ? 'missing.html' : path;
    response.writeHead(found === undefined ? 404 : 200, {
      'cache-control': 'no-store',
      'content-type': contentTypeOf(name),
    });
    const content =
      found ??
      '<!doctype html><html lang="en"><head><title>No such page</title></head><body><p>There is no such page. ' +
        `<a href="${base}">All chapters</a></p>`;
    const head = `<meta name="version" content="${version}"><script src="${base}live.js"></script></head>`;
    return response.end(name.endsWith('.html') ? String(content).replace('</head>', () => head) : content);
  };

  let building: Promise<void> = Promise.resolve();
  const server = await listenOnLoopback(port, 'npx lockstep lectures', answer);

  const { root } = publisher;
  const watcher = watch(join(root, 'lectures'), {
    ignoreInitial: true,
    ignored: (path) => relative(root, path).split(sep).some(isClutter),
  });
  const watched = new Set<string>();
  const build = async () => {
    const current = edition();
    const built = await publisher.build(current).catch((error: Error) => error);
    const told =
      built instanceof Error ? { problems: [{ file: 'lectures', line: 1, text: built.message }], remarks: [] } : built;
    // A problem may quote an answer.
    const shown = current.readers === 'students' ? { text: 'See the terminal.' } : {};
    problems = told.problems.map((problem) => describeProblem({ ...problem, ...shown }));
    // Keep the last good pages. If there are none, pages with gaps are better than none, where the edition has them.
    if (!(built instanceof Error) && (problems.length === 0 || files === undefined)) {
      files = built.files;
      version = version + 1;
    }
    pages.send({ version, problems });
    for (const file of built instanceof Error ? [] : built.outside) {
      if (!watched.has(file)) watcher.add(join(root, file));
      watched.add(file);
    }
    onBuilt(told);
  };
  let timer: NodeJS.Timeout | undefined;
  watcher.on('all', (_, path) => {
    if (!/notes(\.\w+)?\.md$/.test(path)) building = building.then(() => publisher.forget());
    clearTimeout(timer);
    timer = setTimeout(() => {
      building = building.then(build);
    }, QUIET_MS);
  });
  watcher.on('error', (error) => {
    onBuilt({ problems: [], remarks: [{ file: 'lectures', line: 1, text: `Changes may go unnoticed: ${error}` }] });
  });
  await new Promise<void>((resolve) => watcher.once('ready', resolve));
  building = building.then(build);
  await building;
  return {
    address: server.address,
    async close() {
      clearTimeout(timer);
      await building;
      await watcher.close();
      await server.close();
    },
  };
}

/** Serves the site locally, rebuilds it on every change, and notifies open pages. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, relative, sep } from 'node:path';
import { watch } from 'chokidar';
import { UsageError } from '#grading';
import { bundle } from '#views';
import type { Built, Edition, Publisher } from './publisher.ts';
import { describeProblem } from './sources.ts';

export interface Serving {
  /** "http://localhost:4300/" */
  readonly address: string;
  close(): Promise<void>;
}

const types: { readonly [ending: string]: string } = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml', // browsers recognise the fonts and other kinds of image automatically
};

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
  const live = `<script>${await bundle(new URL('./live.browser.ts', import.meta.url))}</script>`;
  const listeners = new Set<ServerResponse>();
  let files: Built['files'] | undefined;
  let problems: readonly string[] = [];
  let version = 0;
  const news = () => `data: ${JSON.stringify({ version, problems })}\n\n`;

  const answer = async (request: IncomingMessage, response: ServerResponse) => {
    // Prevents DNS rebinding: another site could point its own name at this machine and read the answers.
    if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(request.headers.host ?? '')) return response.writeHead(403).end();
    await building;
    const path = pathOf(request.url ?? '');
    if (path === 'live') {
      listeners.add(response.on('close', () => listeners.delete(response)));
      return response.writeHead(200, { 'content-type': 'text/event-stream' }).write(news());
    }
    if (files?.has(`${path}/index.html`)) return response.writeHead(302, { location: encodeURI(`/${path}/`) }).end();
    const found = files?.get(path);
    const type = found === undefined ? types['.html'] : types[extname(path)];
    response.writeHead(found === undefined ? 404 : 200, {
      'cache-control': 'no-store',
      ...(type && { 'content-type': type }),
    });
    const content =
      found ??
      '<!doctype html><html lang="en"><head><title>No such page</title></head><body><p>There is no such page. ' +
        '<a href="/">All chapters</a></p>';
    const head = `<meta name="version" content="${version}">${live}</head>`;
    return response.end(type === types['.html'] ? String(content).replace('</head>', () => head) : content);
  };

  let building: Promise<void> = Promise.resolve();
  const server = createServer(answer).listen(port, '127.0.0.1');
  await once(server, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    const why =
      code === 'EADDRINUSE' ? 'is in use; perhaps the notes are already being served' : `cannot be used (${code})`;
    throw new UsageError(
      `Port ${port} ${why}. Choose another one: ` +
        `npx lockstep lectures --port ${port < 1024 || port === 65535 ? 4301 : port + 1}`,
    );
  });

  const { root } = publisher;
  const watcher = watch(join(root, 'lectures'), {
    ignoreInitial: true,
    ignored: (path) => isEditorFile(relative(root, path)),
  });
  const watched = new Set<string>();
  const build = async () => {
    const built = await publisher.build(edition()).catch((error: Error) => error);
    const told =
      built instanceof Error ? { problems: [{ file: 'lectures', line: 1, text: built.message }], remarks: [] } : built;
    problems = told.problems.map(describeProblem);
    // Keep the last good pages. If there are none, pages with gaps are better than none.
    if (!(built instanceof Error) && (problems.length === 0 || files === undefined))
      [files, version] = [built.files, version + 1];
    for (const listener of listeners) listener.write(news());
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
    address: `http://localhost:${(server.address() as AddressInfo).port}/`, // it listens on TCP
    async close() {
      clearTimeout(timer);
      await building;
      await watcher.close();
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
}

/** Swap files and backups. */
const isEditorFile = (path: string): boolean => path.split(sep).some((name) => /^[.#]|~$/.test(name));

function pathOf(url: string): string {
  const path = url
    .replace(/[?#].*/, '')
    .replace(/\/$/, '/index.html')
    .slice(1);
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

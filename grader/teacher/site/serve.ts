/** Serves the site locally, rebuilds it on every change, and notifies open pages. */
import type { ServerResponse } from 'node:http';
import { join, relative, sep } from 'node:path';
import { watch } from 'chokidar';
import { errorMessage } from '../../grading/course/errors.ts';
import { isClutter } from '../../grading/loader/clutter.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { bundle } from '../../web/page/bundle.ts';
import { contentTypeOf, EventStream, listenOnLoopback } from '../../web/page/loopback.ts';
import { generalProblem, type LiveOptions, LiveSite, type Status } from './live-site.ts';
import type { Publisher } from './publisher.ts';
import type { Problem } from './sources.ts';

export interface ServeOptions extends LiveOptions {
  /** Default: any free port. */
  readonly port?: number;
  /** Called if a file cannot be watched. */
  readonly onRemark?: (remark: Problem) => void;
}

export interface Serving {
  /** See `LoopbackServer`. */
  readonly address: string;
  close(): Promise<void>;
}

/** An editor saves in several writes, so a file is read only after it has been quiet for this many ms. */
const QUIET_MS = 15;

/** Has no content from the course. `text` is HTML. */
const noticePage = (title: string, text: string): string =>
  `<!doctype html><html lang="en"><head><title>${title}</title></head><body><h1>${title}</h1><p>${text}</p>`;

const waitingPage = noticePage(
  'The site is not ready yet',
  'This page will reload when it is. The terminal shows the progress and any problems.',
);

/** Resolves as soon as the server listens, before anything is built. Throws a `UsageError` if the port is unusable. */
export async function serve(publisher: Publisher, options: ServeOptions): Promise<Serving> {
  const { root } = publisher;
  const pages = new EventStream<Status>();
  const watched = new Set<string>();
  const site = new LiveSite(publisher, {
    ...options,
    onStatus: (status) => pages.send(status),
    onSources(files) {
      for (const file of files) {
        if (!watched.has(file)) watcher.add(join(root, file));
        watched.add(file);
      }
    },
  });

  /** Every page gets the script that refreshes it, even an error page. `name` decides the content type. */
  const send = (response: ServerResponse, status: number, name: string, content: string | Uint8Array) => {
    const head = `<meta name="version" content="${site.status.version}"><script src="${server.base}live.js"></script>`;
    response.writeHead(status, { 'cache-control': 'no-store', 'content-type': contentTypeOf(name) });
    response.end(name.endsWith('.html') ? String(content).replace('</head>', (end) => head + end) : content);
  };

  const answer = async (path: string, response: ServerResponse): Promise<unknown> => {
    const { base } = server;
    if (path === 'live') return pages.add(response, site.status);
    if (path === 'live.js')
      return send(response, 200, path, await bundle(new URL('./live.browser.ts', import.meta.url)));
    if (!site.isAvailable) return send(response, 503, 'waiting.html', waitingPage);
    const found = await site.file(path);
    if (found !== undefined) return send(response, 200, path, found);
    if ((await site.file(`${path}/index.html`)) !== undefined)
      return response.writeHead(302, { location: encodeURI(`${base}${path}/`) }).end();
    return send(
      response,
      404,
      'missing.html',
      noticePage('There is no such page', `<a href="${base}">All chapters</a>`),
    );
  };

  const server = await listenOnLoopback(options.port ?? 0, 'npx lockstep lectures', (path, response) =>
    answer(path, response).catch((error) =>
      send(response, 500, 'error.html', noticePage('This page cannot be built', escaped(errorMessage(error)))),
    ),
  );

  const watcher = watch(join(root, 'lectures'), {
    ignoreInitial: true,
    // Without this, chokidar holds back a file's second change, such as a formatter's, for up to 50 ms.
    awaitWriteFinish: { stabilityThreshold: QUIET_MS, pollInterval: QUIET_MS / 3 },
    ignored: (path) => relative(root, path).split(sep).some(isClutter),
  });
  let timer: NodeJS.Timeout | undefined;
  watcher.on('all', (_, path) => {
    if (!/(notes|slides)(\.\w+)?\.md$/.test(path)) publisher.forget();
    clearTimeout(timer);
    timer = setTimeout(() => site.rebuild(), QUIET_MS);
  });
  watcher.on('error', (error) => options.onRemark?.(generalProblem(`Changes may go unnoticed: ${error}`)));
  await new Promise<void>((resolve) => watcher.once('ready', resolve));
  site.rebuild();
  return {
    address: server.address,
    async close() {
      clearTimeout(timer);
      site.stop();
      await Promise.all([watcher.close(), server.close()]);
    },
  };
}

/** Serves the desk on this machine. `loopback.ts` checks the token, the host and the origin of every request. */
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { basename } from 'node:path';
import { json } from 'node:stream/consumers';
import { errorMessage, UsageError } from '../../grading/course/errors.ts';
import type { DeskApi } from '../../web/desk/api.ts';
import { deskPage } from '../../web/desk/page.ts';
import { contentTypeOf, type LoopbackServer, listenOnLoopback } from '../../web/page/loopback.ts';
import { Conflict } from '../class/records/lock.ts';
import { Desk, type DeskOptions } from './desk.ts';

export interface ServeOptions extends DeskOptions {
  /** 0 picks a free one. */
  readonly port: number;
  /** A file of the course site, such as "labs/00-warm-up-spec.html"; undefined if there is none. */
  readonly siteFile: (path: string) => Promise<string | Uint8Array | undefined>;
}

/** The methods of `Desk` that a page may call. The type makes sure that the list is complete. */
const calls: Record<keyof DeskApi, true> = {
  overview: true,
  student: true,
  program: true,
  adjust: true,
  undoDismissal: true,
  assessment: true,
  question: true,
  mark: true,
  editRubric: true,
  editRow: true,
  attempts: true,
  position: true,
  run: true,
};

interface Content {
  /** Its ending decides the content type. */
  readonly name: string;
  readonly body: string | Uint8Array;
  /** Whether it shows what students wrote. Its scripts then get an origin of their own, and cannot call the desk. */
  readonly isSandboxed?: boolean;
}

/** Throws a UsageError if the port cannot be used. */
export function serveDesk(options: ServeOptions): Promise<LoopbackServer> {
  const desk = new Desk(options);
  return listenOnLoopback(options.port, 'npx lockstep desk', async (path, response, request) => {
    const send = (status: number, { name, body, isSandboxed }: Content) => {
      const sandbox = isSandboxed ? '; sandbox allow-scripts allow-popups allow-downloads' : '';
      const headers = {
        'content-type': contentTypeOf(name),
        'x-content-type-options': 'nosniff',
        'cache-control': 'no-store',
        'content-security-policy': `frame-ancestors 'self'${sandbox}`,
      };
      response.writeHead(status, headers).end(body);
    };
    try {
      const content = await contentAt(path, request, desk, options);
      send(content ? 200 : 404, content ?? { name: 'error.txt', body: 'There is no such page.' });
    } catch (error) {
      send(statusOf(error), { name: 'error.txt', body: errorMessage(error) });
    }
  });
}

function statusOf(error: unknown): number {
  if (error instanceof Conflict) return 409;
  return error instanceof UsageError ? 400 : 500;
}

async function contentAt(
  path: string,
  request: IncomingMessage,
  desk: Desk,
  { siteFile }: ServeOptions,
): Promise<Content | undefined> {
  const [first, ...rest] = path.split('/');
  const name = rest.join('/');
  const parameter = (key: string) => new URL(request.url ?? '', 'http://localhost').searchParams.get(key) ?? '';
  const page = (body: string | Uint8Array): Content => ({ name: 'page.html', body, isSandboxed: true });
  if (request.method === 'POST') {
    if (first !== 'api' || !Object.hasOwn(calls, name)) return undefined;
    const argument = (await json(request)) as never; // only our page knows the address
    return { name: 'result.json', body: JSON.stringify(await desk[name as keyof DeskApi](argument)) };
  }
  if (path === 'index.html') return { name: path, body: await deskPage() };
  if (path === 'report') return page(await desk.reportPage(parameter('lab'), parameter('id')));
  if (path === 'key')
    return page(
      await desk.keyPage({
        assessment: parameter('assessment'),
        question: parameter('question'),
        answer: parameter('answer'),
      }),
    );
  if (path === 'rejected')
    return { name: 'file.txt', body: desk.rejectedText(parameter('assessment'), parameter('text')), isSandboxed: true };
  if (path === 'file' && desk.isOffered(parameter('path')))
    return { name: basename(parameter('path')), body: await readFile(parameter('path')), isSandboxed: true };
  const body = first === 'site' ? await siteFile(name) : undefined;
  return body === undefined ? undefined : { name, body };
}

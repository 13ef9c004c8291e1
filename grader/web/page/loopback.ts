/**
 * What the servers of the lecture site, a lab's page and the desk have in common. They serve answers, grades and code,
 * which must not reach another machine, another user of this machine, or another web site in the same browser.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';

export interface LoopbackServer {
  /** The secret path below which everything is served: "/1f0c9a7e52d4/". */
  readonly base: string;
  /** "http://localhost:4300/1f0c9a7e52d4/" */
  readonly address: string;
  close(): Promise<void>;
}

/**
 * A `port` of 0 picks a free one. `answer` gets the decoded path below `base`, in which a folder stands for its
 * index.html. Throws a UsageError, which suggests running `command` with another port.
 */
export async function listenOnLoopback(
  port: number,
  command: string,
  answer: (path: string, response: ServerResponse, request: IncomingMessage) => unknown,
): Promise<LoopbackServer> {
  const base = `/${randomUUID().slice(-12)}/`;
  const server = createServer((request, response) => {
    const { url = '' } = request;
    const refuse = (status: number, text: string) =>
      response.writeHead(status, { 'content-type': contentTypeOf('error.txt') }).end(text);
    response.setHeader('cross-origin-resource-policy', 'same-origin');
    response.setHeader('referrer-policy', 'same-origin');
    if (isForeign(request)) refuse(403, 'Other sites may not load anything from this server.');
    else if (url.startsWith(base)) answer(requestedPath(url.slice(base.length - 1)), response, request);
    else refuse(404, `There is no such page. Use the whole address that \`${command}\` printed.`);
  }).listen(port, '127.0.0.1');
  await once(server, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    const why =
      code === 'EADDRINUSE' ? 'is in use; perhaps the command is already running' : `cannot be used (${code})`;
    const other = port < 1024 || port === 65535 ? 4301 : port + 1;
    throw new UsageError(`Port ${port} ${why}. Choose another one: ${command} --port ${other}`);
  });
  return {
    base,
    address: `http://localhost:${(server.address() as AddressInfo).port}${base}`, // it listens on TCP
    async close() {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
}

function isForeign({ headers, method }: IncomingMessage): boolean {
  // Prevents DNS rebinding: another site could point its own name at this machine.
  if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(headers.host ?? '')) return true;
  if (headers.origin !== undefined && headers.origin !== `http://${headers.host}`) return true;
  // A page that links to us cannot read what the link opens. Another port of localhost counts as "same-site".
  const isLink = method === 'GET' && headers['sec-fetch-mode'] === 'navigate';
  return !isLink && ['cross-site', 'same-site'].includes(String(headers['sec-fetch-site']));
}

function requestedPath(url: string): string {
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

const contentTypes: { readonly [ending: string]: string } = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.txt': 'text/plain; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** Browsers recognise fonts and the other kinds of image by their content. */
export const contentTypeOf = (name: string): string => contentTypes[extname(name)] ?? 'application/octet-stream';

/** Server-sent events, as JSON, to every open page. */
export class EventStream<Event> {
  private readonly pages = new Set<ServerResponse>();

  /** `first` goes to this page only. */
  add(page: ServerResponse, first: Event): void {
    this.pages.add(page);
    page.on('close', () => this.pages.delete(page));
    page.writeHead(200, { 'content-type': 'text/event-stream' }).write(encodeEvent(first));
  }

  send(value: Event): void {
    for (const page of this.pages) page.write(encodeEvent(value));
  }
}

const encodeEvent = (value: unknown): string => `data: ${JSON.stringify(value)}\n\n`;

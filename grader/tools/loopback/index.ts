/** What the lecture site's server and that of a lab's page have in common: only this machine can reach them. */
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { UsageError } from '#grading';

export interface LoopbackServer {
  /** "http://localhost:4300" */
  readonly origin: string;
  close(): Promise<void>;
}

/** A `port` of 0 picks a free one. Throws a UsageError, which suggests running `command` with another port. */
export async function listenOnLoopback(
  port: number,
  command: string,
  answer: RequestListener,
): Promise<LoopbackServer> {
  const server = createServer((request, response) => {
    // Prevents DNS rebinding: another site could point its own name at this machine and read the answers.
    if (/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(request.headers.host ?? '')) answer(request, response);
    else response.writeHead(403).end();
  }).listen(port, '127.0.0.1');
  await once(server, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    const why =
      code === 'EADDRINUSE' ? 'is in use; perhaps the command is already running' : `cannot be used (${code})`;
    const other = port < 1024 || port === 65535 ? 4301 : port + 1;
    throw new UsageError(`Port ${port} ${why}. Choose another one: ${command} --port ${other}`);
  });
  return {
    origin: `http://localhost:${(server.address() as AddressInfo).port}`, // it listens on TCP
    async close() {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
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
    this.pages.add(page.on('close', () => this.pages.delete(page)));
    page.writeHead(200, { 'content-type': 'text/event-stream' }).write(eventOf(first));
  }

  send(value: Event): void {
    for (const page of this.pages) page.write(eventOf(value));
  }
}

const eventOf = (value: unknown): string => `data: ${JSON.stringify(value)}\n\n`;

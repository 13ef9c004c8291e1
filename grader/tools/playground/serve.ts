/** Serves the playground's page, and sends it the program again whenever a file is saved. */
import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import type { BuildCache, Program } from '#grading';
import { EventStream, listenOnLoopback } from '../loopback/index.ts';
import { watchFiles } from '../watch/files.ts';
import type { PlayedRun } from './frame.ts';
import { graphFile, type LoadedLab, messageOf } from './load-lab.ts';
import { pageOf, pageProgram } from './page.ts';

export interface Serving {
  /** "http://localhost:41234/SECRET/" */
  readonly address: string;
  close(): Promise<void>;
}

export interface Served {
  readonly lab: LoadedLab;
  /** Reads the program from `folder`. */
  readonly read: () => Promise<Program>;
  readonly folder: string;
  readonly saved?: PlayedRun | undefined;
  /** 0 picks a free one. */
  readonly port: number;
}

const unreadable = (error: unknown) => ({ file: '', line: 0, column: 0, source: '', text: messageOf(error), fix: '' });

/** Throws a UsageError if the port cannot be used, or if the program cannot be read at first. */
export async function serve({ lab, read, folder, saved, port }: Served): Promise<Serving> {
  const cache: BuildCache = new Map();
  const first = await read();
  const programs = new EventStream();
  // The page contains the student's code, and other users of this machine can reach the port.
  const base = `/${randomUUID().slice(-12)}/`;
  const server = await listenOnLoopback(port, 'npx lockstep play', async ({ url = '' }, response) => {
    const send = (status: number, type: string, body: string | Buffer) =>
      response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' }).end(body);
    const challenge = lab.playground.menu.challenges.find(({ id }) => url === `${base}graphs/${id}`);
    try {
      if (url === base) send(200, 'text/html; charset=utf-8', await pageOf(lab, { saved }));
      else if (url === `${base}programs`) programs.add(response, await latest);
      else if (challenge !== undefined) send(200, 'application/gzip', await graphFile(lab, challenge.id));
      else send(404, 'text/plain', 'There is no such page. Use the whole address that the command printed.');
    } catch (error) {
      send(500, 'text/plain; charset=utf-8', messageOf(error));
    }
  });
  // The build starts once the caller has opened the browser, so that the two overlap.
  let latest = setImmediate().then(() => pageProgram(lab, first, cache));
  const watcher = watchFiles(folder, lab.manifest, () => {
    latest = latest.then(async (previous) => {
      const next = await read()
        .then((it) => pageProgram(lab, it, cache))
        .catch((error) => ({ ...previous, problems: [unreadable(error)] }));
      programs.send(next);
      return next;
    });
  });
  return {
    address: `${server.origin}${base}`,
    async close() {
      await Promise.all([watcher.close(), latest, server.close()]);
    },
  };
}

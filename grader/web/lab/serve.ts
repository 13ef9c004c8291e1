/** Serves a lab's page on this machine. It sends the program whenever a file is saved, and grades it on request. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import type { BuildCache } from '../../grading/compiler/build-program.ts';
import { errorMessage } from '../../grading/course/errors.ts';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { GradeOutcome, GradeRequest } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { ownFilesOf, type Program } from '../../grading/loader/program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { watchFiles } from '../../grading/loader/watch-files.ts';
import type { Baselines } from '../../grading/work/history.ts';
import { poolBaselines } from '../../grading/work/text-pool.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';
import { contentTypeOf, EventStream, listenOnLoopback } from '../page/loopback.ts';
import { challengeContentAt } from '../playground/challenge/page.ts';
import type { PlayedRun } from '../playground/frame.ts';
import { type LoadedLab, workerCode } from '../playground/load-lab.ts';
import { pageProgram } from '../playground/page.ts';
import type { LocalData, SavedProgram, ServedOutcome, ServerEvent } from './local-data.ts';
import { labPageData, labShell } from './page.ts';
import { askedOf, type Request } from './page-data.ts';

export interface Serving {
  /** "http://localhost:41234/SECRET/" */
  readonly address: string;
  close(): Promise<void>;
}

export interface ServeOptions {
  readonly lab: LoadedLab;
  /** Reads the program from `folder`. */
  readonly read: () => Promise<Program>;
  readonly folder: string;
  /** Calls never overlap. */
  readonly grade: (request: GradeRequest) => Promise<GradeOutcome>;
  /** Called once for each report, so it may also record what the program has passed. */
  readonly baselines: (program: Program, report: GradeReport) => Baselines | undefined;
  /** A file of the course site, such as "labs/00-warm-up.html"; undefined if there is none. */
  readonly siteFile: (path: string) => Promise<string | Uint8Array | undefined>;
  /** The folders of that site's chapters. */
  readonly chapters: readonly string[];
  /** A run for the playground to open with. */
  readonly run?: PlayedRun | undefined;
  /** 0 picks a free one. */
  readonly port: number;
}

const SITE = 'site/';

/** Builds the page's own files, once per process. Call it early, so that it overlaps with other work. */
export const pageAssets = () =>
  Promise.all([
    bundle(new URL('./lab-page.css', import.meta.url)),
    bundle(new URL('./local.browser.ts', import.meta.url)),
  ]);

/** Throws a UsageError if the port cannot be used, or if the program cannot be read at first. */
export async function serve(options: ServeOptions): Promise<Serving> {
  const { lab, read, folder, siteFile, port } = options;
  const cache: BuildCache = new Map();
  const first = await read();
  const events = new EventStream<ServerEvent>();
  const grader = new Grader(options, events);

  const contentAt = async (path: string, request: IncomingMessage): Promise<string | Uint8Array | undefined> => {
    if (path === 'index.html') return localPage(options);
    if (path === 'playground.js') return workerCode(lab.manifest, 'all');
    return path.startsWith(SITE) ? siteFile(path.slice(SITE.length)) : challengeContentAt(lab, path, request, 'lab');
  };
  const server = await listenOnLoopback(port, 'npx lockstep play', async (path, response, request) => {
    const send = (status: number, name: string, body: string | Uint8Array) =>
      response.writeHead(status, { 'content-type': contentTypeOf(name), 'cache-control': 'no-store' }).end(body);
    try {
      if (path === 'events') return events.add(response, await latest);
      if (path === 'grade') return send(200, 'outcome.json', JSON.stringify(await grader.answer(request, response)));
      const content = await contentAt(path, request);
      if (content !== undefined) return send(200, path, content);
      return send(404, 'error.txt', 'There is no such page.');
    } catch (error) {
      return send(500, 'error.txt', errorMessage(error));
    }
  });

  const savedEvent = async (program: Program): Promise<SavedProgram> => ({
    kind: 'saved',
    files: ownFilesOf(program),
    program: await pageProgram(lab, program, cache),
  });
  // The build starts once the caller has opened the browser, so that the two overlap.
  let latest: Promise<ServerEvent> = setImmediate().then(() => savedEvent(first));
  const watcher = watchFiles(folder, lab.manifest, () => {
    latest = latest.then(async () => {
      const next = await read()
        .then(savedEvent)
        .catch((error): ServerEvent => ({ kind: 'unreadable', text: errorMessage(error) }));
      events.send(next);
      return next;
    });
  });
  return {
    address: server.address,
    async close() {
      await Promise.all([watcher.close(), latest, server.close()]);
      await grader.idle;
    },
  };
}

async function localPage({ lab, chapters, run }: ServeOptions): Promise<string> {
  const [style, script] = await pageAssets();
  const data: LocalData = { ...labPageData(lab), site: SITE, chapters, run };
  const title = `Lab ${shortLab(lab.manifest.id)} · ${lab.manifest.title}`;
  const body = labShell(data, '', '<p>Loading the lesson …</p>');
  return singleFilePage({ title, body, style, script, data, loadsFiles: true, runsPrograms: true });
}

/** Grades for the open pages, one request at a time. */
class Grader {
  /** Resolves when the requests so far have been answered. */
  idle: Promise<unknown> = Promise.resolve();
  private readonly options: ServeOptions;
  private readonly events: EventStream<ServerEvent>;

  constructor(options: ServeOptions, events: EventStream<ServerEvent>) {
    this.options = options;
    this.events = events;
  }

  /** The page cancels a grading by closing its connection. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<ServedOutcome> {
    const abort = new AbortController();
    response.on('close', () => abort.abort());
    const asked = (await json(request)) as Request; // only our page knows the address
    const outcome = this.idle.then(() => this.outcomeOf(asked, abort.signal));
    this.idle = outcome.catch(() => {});
    return outcome;
  }

  private async outcomeOf(request: Request, signal: AbortSignal): Promise<ServedOutcome> {
    const interrupted = { kind: 'failed', text: 'Grading was interrupted.' } as const;
    if (signal.aborted) return interrupted;
    const { id: lab } = this.options.lab.manifest;
    const program = await this.options.read();
    const onProgress: GradeRequest['onProgress'] = ({ testsDone, tests, ended }) => {
      if (ended !== undefined) this.events.send({ kind: 'progress', done: testsDone, of: tests });
    };
    const [outcome, { typeErrors, warnings }] = await Promise.all([
      this.options.grade({ ...askedOf(request), lab, program, signal, onProgress }),
      diagnose(lab, program, courseRoot, signal),
    ]);
    if (outcome.kind === 'interrupted' || signal.aborted) return interrupted;
    if (outcome.kind === 'course-bug') return { kind: 'failed', text: `The course has a bug: ${outcome.text}` };
    const report = withWarnings(outcome.report, warnings);
    const baselines = poolBaselines(this.options.baselines(program, report));
    return { ...outcome, report, typeErrors, files: ownFilesOf(program), baselines };
  }
}

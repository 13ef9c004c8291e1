/**
 * The site that the server shows. Until a whole build has succeeded in the background, a file of the
 * instructors' edition is built when it is requested. The students' edition is only ever served from a whole build that
 * has passed every check.
 */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { errorMessage } from '../../grading/course/errors.ts';
import type { Edition } from './edition.ts';
import { canariesIn } from './leaks.ts';
import type { Publisher } from './publisher.ts';
import type { Built, Progress, SiteBuild } from './site-build.ts';
import { describeProblem, type Problem } from './sources.ts';

export interface LiveOptions {
  /** Called for each build, because the day may have changed. The readers must stay the same. */
  readonly edition: () => Edition;
  /** The students' edition must not contain them. */
  readonly courseKeys?: readonly string[];
  /** Called before each step of a whole build, until one has succeeded. The build waits for it. */
  readonly onProgress?: (progress: Progress) => unknown;
  /** Called after each whole build, and when a requested file cannot be built. */
  readonly onBuilt?: (built: Pick<Built, 'problems' | 'remarks'>) => void;
}

/** Sent to open pages, which refresh when `version` changes. */
export interface Status {
  readonly version: number;
  readonly problems: readonly string[];
}

interface Listeners {
  readonly onStatus: (status: Status) => void;
  /** See `SiteBuild.outside`. */
  readonly onSources: (files: readonly string[]) => void;
}

type Content = string | Uint8Array;

/**
 * A step can block this thread for seconds, and a page's scripts and fonts are requested just after the page. So the
 * background build waits until no new file has been requested for this many ms.
 */
const IDLE_MS = 500;

export class LiveSite {
  status: Status = { version: 0, problems: [] };
  private readonly publisher: Publisher;
  private readonly options: LiveOptions & Listeners;
  private readonly isForStudents: boolean;
  /** The files of the last successful build. */
  private files: Built['files'] | undefined;
  /** The build of the latest sources. Any other stops at its next step. */
  private latest: SiteBuild | undefined;
  private building: Promise<unknown> = Promise.resolve();
  /** Path → the answer from `latest`, for the requests that came before there were `files`. */
  private readonly requests = new Map<string, Promise<Content | undefined>>();
  private expectsRequests = false;

  constructor(publisher: Publisher, options: LiveOptions & Listeners) {
    this.publisher = publisher;
    this.options = options;
    this.isForStudents = options.edition().readers === 'students';
  }

  /** False if no build has succeeded yet, and nothing can be built on demand either. */
  get isAvailable(): boolean {
    return this.files !== undefined || (this.isOnDemand() && this.latest !== undefined);
  }

  /** Reads the sources, and starts to build them in the background. */
  rebuild(): void {
    this.latest = undefined;
    this.requests.clear();
    try {
      const build = this.publisher.open(this.options.edition());
      this.latest = build;
      this.options.onSources(build.outside);
      if (this.isOnDemand()) {
        this.expectsRequests = true;
        this.announce(build.problems, { hasChanged: true });
      }
      this.building = this.building
        .then(() => this.finish(build))
        .catch((error) => build === this.latest && this.fail(error));
    } catch (error) {
      this.fail(error);
    }
  }

  /** Undefined if the site has no such file. Rejects if the file cannot be built at all. */
  async file(path: string): Promise<Content | undefined> {
    if (this.isOnDemand()) {
      const content = this.requests.get(path) ?? this.buildFile(path);
      this.requests.set(path, content);
      return content;
    }
    // A save may replace the build that this request is waiting for.
    let awaited: Promise<unknown> | undefined;
    while (awaited !== this.building) {
      awaited = this.building;
      await awaited;
    }
    return this.files?.get(path);
  }

  /** The step in progress runs to its end, but nothing more is started or reported. */
  stop(): void {
    this.latest = undefined;
  }

  private isOnDemand(): boolean {
    return this.files === undefined && !this.isForStudents;
  }

  private async buildFile(path: string): Promise<Content | undefined> {
    const build = this.latest;
    if (build === undefined) return undefined;
    this.expectsRequests = true;
    const [result] = await Promise.allSettled([build.file(path)]);
    if (build !== this.latest) return this.file(path); // a save has made it out of date
    if (result.status === 'rejected') {
      this.requests.delete(path); // so that the next request tries again
      this.fail(result.reason);
      throw result.reason;
    }
    this.reportSoFar(build);
    return result.value;
  }

  private async finish(build: SiteBuild): Promise<void> {
    const built = await build.whole((progress) => this.beforeStep(build, progress));
    if (build !== this.latest) return;
    const needsScan = this.isForStudents && built.problems.length === 0;
    const leaks = needsScan ? canariesIn(built, this.options.courseKeys ?? [], this.publisher.root) : [];
    const problems = [
      ...built.problems,
      ...leaks.map((it) => generalProblem(`The site would leak secret material: ${it}`)),
    ];
    // Pages that were built on demand without a problem are up to date, and reloading would interrupt their readers.
    const isUpToDate = this.isOnDemand() && this.status.problems.length === 0;
    const hasChanged = problems.length === 0 && !isUpToDate;
    if (problems.length === 0) this.files = built.files;
    this.options.onSources(build.outside);
    this.announce(problems, { hasChanged });
    this.options.onBuilt?.({ problems, remarks: built.remarks });
  }

  private async beforeStep(build: SiteBuild, progress: Progress): Promise<void> {
    if (build === this.latest && this.files === undefined) {
      this.reportSoFar(build);
      await this.options.onProgress?.(progress);
    }
    await setImmediate(); // lets requests, saves and signals in
    while (build === this.latest && this.expectsRequests) {
      this.expectsRequests = false;
      await Promise.allSettled(this.requests.values());
      await setTimeout(IDLE_MS);
    }
    if (build !== this.latest) throw new Error('This build is no longer needed.');
  }

  private reportSoFar({ outside, problems }: SiteBuild): void {
    this.options.onSources(outside);
    if (problems.length > this.status.problems.length) this.announce(problems, { hasChanged: false });
  }

  private fail(error: unknown): void {
    const problems = [...(this.latest?.problems ?? []), generalProblem(errorMessage(error))];
    this.announce(problems, { hasChanged: false });
    this.options.onBuilt?.({ problems, remarks: [] });
  }

  private announce(problems: readonly Problem[], { hasChanged }: { readonly hasChanged: boolean }): void {
    // A problem may quote an answer.
    const redaction = this.isForStudents ? { text: 'See the terminal.' } : {};
    this.status = {
      version: this.status.version + (hasChanged ? 1 : 0),
      problems: problems.map((problem) => describeProblem({ ...problem, ...redaction })),
    };
    this.options.onStatus(this.status);
  }
}

/** A problem that belongs to no particular file. */
export const generalProblem = (text: string): Problem => ({ file: 'lectures', line: 1, text });

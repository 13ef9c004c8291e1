/** The main loop of `watch`: takes one event at a time and performs the effects that `next` returns. */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { Diagnostics } from '../../grading/diagnostics/type-checker.ts';
import type { Asked, GradeOutcome, GradeRequest, Progress } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { hashFiles } from '../../grading/loader/hash.ts';
import type { Logbook } from '../../grading/loader/logbook.ts';
import type { Program } from '../../grading/loader/program.ts';
import { type FileWatch, watchFiles } from '../../grading/loader/watch-files.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { topicsOf } from '../../views/reports/topics.ts';
import { EventQueue } from './event-queue.ts';
import type { Depth, Graded, SideEffect, Versions, View, WatchEffect, WatchEvent, WatchOutcome } from './events.ts';
import { open } from './grading.ts';
import { next } from './next.ts';
import type { WatchState } from './state.ts';

export interface WatchOptions {
  readonly labs: readonly Manifest[];
  readonly lessons?: WatchState['lessons'];
  readonly lab: Manifest;
  readonly part?: string | undefined;
  readonly logbook: Logbook;
  readonly view: View;
  /** Shown above the first report. */
  readonly notice?: string | undefined;
  /** Where the hand-in files are. */
  readonly folderOf: (lab: Manifest) => string;
  /** Reads the files as they are now. Throws when one cannot be read. */
  readonly read: (lab: Manifest) => Promise<Program>;
  /**
   * `quick` and `show` requests never overlap, nor do the longer ones, but the former do not wait for a longer run that
   * is being cancelled.
   */
  readonly grade: (request: GradeRequest, depth: Depth) => Promise<GradeOutcome>;
  /** Never rejects. */
  readonly diagnose: (lab: Manifest, program: Program, signal: AbortSignal) => Promise<Diagnostics>;
  /** Never throws. Unless the report `isEarly`, it also records what the program has passed. */
  readonly versions: (lab: Manifest, graded: { program: Program; report: GradeReport }, isEarly: boolean) => Versions;
  /** Resolves to a message for the student, if there is one. */
  readonly run: (sideEffect: SideEffect) => Promise<string | undefined>;
  readonly draw: (state: WatchState) => void;
  /** Receives a function that posts key presses and resize events. */
  readonly listen?: (post: (event: WatchEvent) => void) => void;
  readonly signal: AbortSignal;
}

/** The delay between a change and reading the files. An editor may write several times for one save. */
const settleMs = 30;
/** Throttles redrawing, because progress arrives much faster than anyone can read it. */
const drawMs = 30;

/** Runs until the user quits and grading has stopped, then returns the final state. */
export async function watchLab(options: WatchOptions): Promise<WatchState> {
  const { labs, lessons, logbook, view, signal } = options;
  const queue = new EventQueue<WatchEvent>();
  const post = (event: WatchEvent) => queue.post(event);
  const runner = new EffectRunner(options, post);
  const stop = () => post({ kind: 'stop' });
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  options.listen?.(post);
  if (options.notice !== undefined) post({ kind: 'notice', text: options.notice });
  let transition = open({ labs, lessons, logbook, view, latestGrading: 0 }, options.lab, options.part);
  let drawing: NodeJS.Timeout | undefined;
  const draw = () => {
    clearTimeout(drawing);
    drawing = undefined;
    options.draw(transition.state);
  };
  try {
    draw();
    for (;;) {
      for (const effect of transition.effects)
        if (!runner.perform(effect, transition.state.lab)) return transition.state;
      const event = await queue.take();
      transition = next(transition.state, event);
      if (event.kind === 'progress') drawing ??= setTimeout(draw, drawMs);
      else draw();
    }
  } finally {
    clearTimeout(drawing);
    signal.removeEventListener('abort', stop);
    await runner.end();
  }
}

type Grade = Extract<WatchEffect, { kind: 'grade' }>;

class EffectRunner {
  private readonly options: WatchOptions;
  private readonly post: (event: WatchEvent) => void;
  private files: FileWatch | undefined;
  private settling: NodeJS.Timeout | undefined;
  private diagnosed: { readonly key: string; readonly diagnostics: Diagnostics } | undefined;
  private abort: AbortController | undefined;
  /** These resolve when the last quick run and the last longer run have ended. */
  private readonly over = { quick: Promise.resolve(), longer: Promise.resolve() };

  constructor(options: WatchOptions, post: (event: WatchEvent) => void) {
    this.options = options;
    this.post = post;
  }

  /** Returns false when it is time to quit. */
  perform(effect: WatchEffect, lab: Manifest): boolean {
    switch (effect.kind) {
      case 'watch':
        void this.files?.close();
        this.files = watchFiles(this.options.folderOf(lab), lab, () => this.post({ kind: 'saved' }));
        return true;
      case 'settle':
        clearTimeout(this.settling);
        this.settling = setTimeout(() => this.post({ kind: 'settled' }), settleMs);
        return true;
      case 'grade':
        this.grade(effect, lab);
        return true;
      case 'abort':
        this.abort?.abort();
        return true;
      case 'side-effect':
        void this.options
          .run(effect.sideEffect)
          .catch(messageOf)
          .then((text) => {
            if (text !== undefined) this.post({ kind: 'notice', text });
          });
        return true;
      case 'quit':
        return false;
      default:
        return effect satisfies never;
    }
  }

  async end(): Promise<void> {
    clearTimeout(this.settling);
    this.abort?.abort();
    await Promise.all([this.files?.close(), this.over.quick, this.over.longer]);
  }

  private grade(effect: Grade, lab: Manifest): void {
    this.abort?.abort();
    this.abort = new AbortController();
    const { signal } = this.abort;
    const queue = effect.depth === 'quick' || effect.depth === 'show' ? 'quick' : 'longer';
    this.over[queue] = this.over[queue].then(async () => {
      if (signal.aborted) return;
      const outcome = await this.outcomeOf(effect, lab, signal).catch(
        (error): WatchOutcome => ({ kind: 'failed', text: messageOf(error) }),
      );
      this.post({ kind: 'finished', grading: effect.grading, outcome });
    });
  }

  /** One save leads to several gradings, which share the result. */
  private async diagnose(lab: Manifest, program: Program, signal: AbortSignal): Promise<Diagnostics> {
    const key = `${lab.id} ${hashFiles(program.files)}`;
    if (this.diagnosed?.key === key) return this.diagnosed.diagnostics;
    const diagnostics = await this.options.diagnose(lab, program, signal);
    if (!signal.aborted) this.diagnosed = { key, diagnostics };
    return diagnostics;
  }

  private async outcomeOf(
    { grading, depth, asked, failed }: Grade,
    lab: Manifest,
    signal: AbortSignal,
  ): Promise<WatchOutcome> {
    const program = await this.options.read(lab);
    const onProgress = (progress: Progress) => this.post({ kind: 'progress', grading, progress });
    // The type checker runs alongside the tests.
    const diagnosed = this.diagnose(lab, program, signal);
    const grade = async (more: Asked & Pick<GradeRequest, 'onProgress'>): Promise<WatchOutcome> => {
      const outcome = await this.options.grade({ ...asked, ...more, lab: lab.id, program, signal }, depth);
      if (outcome.kind !== 'graded') return outcome;
      const { typeErrors, warnings } = await diagnosed;
      return { ...outcome, report: withWarnings(outcome.report, warnings), asked, typeErrors };
    };
    const withVersions = (outcome: Graded, isEarly: boolean): Graded => ({
      ...outcome,
      ...this.options.versions(lab, { program, report: outcome.report }, isEarly),
    });
    if (depth === 'quick' && asked.test === undefined) {
      // These results are cached, so the whole quick run does not repeat them.
      const outcome = await grade({
        longTests: failed,
        onProgress: (progress) => {
          if (progress.ended?.why !== 'skipped') onProgress(progress);
        },
      });
      if (outcome.kind !== 'graded') return outcome;
      const [first] = topicsOf(outcome.report);
      const isWorkedOn = first?.kind === 'next-step' && !outcome.report.unstarted.includes(first.part.id);
      if (first?.kind === 'failure' || isWorkedOn)
        this.post({ kind: 'early', grading, outcome: withVersions(outcome, true) });
    }
    const outcome = await grade({ onProgress });
    // Cancelling ends the guests, which may look like a failure of the program.
    return outcome.kind === 'graded' && !signal.aborted ? withVersions(outcome, false) : outcome;
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

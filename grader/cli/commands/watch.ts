/**
 * `lockstep watch [lab]`: on a terminal, an interactive screen that redraws itself. With `--plain` or in a pipe, it
 * appends whatever is new.
 */
import { join } from 'node:path';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { CachedResults, Judge } from '../../grading/judge/api.ts';
import { readCache, writeCache } from '../../grading/judge/cache.ts';
import { loadLesson } from '../../grading/loader/load-lesson.ts';
import { watchTests } from '../../grading/loader/watch-files.ts';
import type { View } from '../../student/watch/events.ts';
import { splitKeys } from '../../student/watch/keys.ts';
import { plainRenderer } from '../../student/watch/plain.ts';
import { screen } from '../../student/watch/screen.ts';
import { isEarly, scoredReportOf, type WatchState } from '../../student/watch/state.ts';
import { type WatchOptions, watchLab as watchFolder } from '../../student/watch/watch.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { scoreWords } from '../../views/reports/text.ts';
import type { Context } from '../context.ts';
import { saveCounterexamples } from '../counterexamples.ts';
import { type ExitCode, exit } from '../exit.ts';
import { versionsFor } from '../history-file.ts';
import { labOrCurrent, readLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';
import { LabPages, runSideEffect } from '../side-effects.ts';
import { lookOf } from '../terminal.ts';

export interface WatchArguments {
  readonly lab: string | undefined;
  readonly part?: string | undefined;
  readonly plain?: boolean | undefined;
}

export async function watchLab(args: WatchArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const labs = await course.labs();
  const lab = await labOrCurrent(course, args.lab);
  if (args.part !== undefined) partOf(lab, args.part);
  const { grade, close } = await openJudges(context);
  const isWhole = terminal.interactive && !args.plain;
  const window = terminal.interactive ? terminal.openScreen(isWhole) : undefined;
  const viewNow = (): View => ({
    ...(args.plain ? { width: terminal.width, color: false, unicode: false } : lookOf(terminal)),
    height: isWhole ? window?.height() : undefined,
    diagrams: !args.plain,
    keys: window !== undefined,
  });
  const render = plainRenderer();
  const pages = new LabPages(context, (request) => grade(request, request.quick ? 'quick' : 'full'));
  const updated = new AbortController();
  let watched = lab.id;
  const stopWatching = watchTests(
    course.root,
    () => watched,
    () => updated.abort(),
  );
  let last: WatchState;
  try {
    last = await watchFolder({
      labs,
      lessons: new Map(labs.map(({ id }) => [id, loadLesson(id, course.root)])),
      lab,
      part: args.part,
      logbook: readLogbook(course.root),
      view: viewNow(),
      folderOf: ({ id }) => join(course.root, 'labs', id),
      read: (one) => course.program(one, { kind: 'handed-in' }),
      grade,
      diagnose: ({ id }, program, aborted) => diagnose(id, program, course.root, aborted),
      versions: (one, graded, early) => versionsFor(course.root, one, graded, early ? 'read' : 'record'),
      notice: context.isRestarted
        ? 'The course has changed, so your program is being graded with the new version.'
        : undefined,
      run: (it) => (it.kind === 'page' ? pages.open(it) : runSideEffect(it, course.root, context, window)),
      draw(state) {
        watched = state.lab.id;
        if (isWhole) window?.draw(screen(state));
        else (window?.print ?? terminal.out)(render(state));
      },
      listen(post) {
        window?.onInput((chunk) => {
          for (const text of splitKeys(chunk)) post({ kind: 'typed', text });
        });
        if (isWhole) window?.onResize(() => post({ kind: 'resized', view: viewNow() }));
      },
      signal: AbortSignal.any([signal, updated.signal]),
    });
  } finally {
    stopWatching();
    window?.close();
    await pages.close();
    await close();
  }
  // New tests may need a new grader, which only a new process can load.
  if (updated.signal.aborted && !signal.aborted)
    return context.restart([
      'watch',
      last.lab.id,
      ...(last.part ? ['--part', last.part] : []),
      ...(args.plain ? ['--plain'] : []),
    ]);
  // The report vanished when the screen closed, so print the result.
  const report = scoredReportOf(last);
  if (isWhole && report !== undefined && !isEarly(last))
    terminal.out(`${scoreWords(report)}. For the full report: npx lockstep grade ${shortLab(last.lab.id)}\n`);
  return signal.aborted ? exit.interrupted : exit.ok;
}

/**
 * Opens two judges, because a save kills the guests of a longer run while those of the quick run must stay warm. The
 * judge for longer runs has one worker, to keep the machine responsive.
 */
async function openJudges({ openJudge, cwd }: Context) {
  const quick = oneAtATime(await openJudge({ warm: true }));
  const longer = oneAtATime(await openJudge({ workers: 1 }));
  const caches = new Map<string, CachedResults>();
  const grade: WatchOptions['grade'] = async (request, depth) => {
    if (depth === 'more') return longer.grade(request);
    const cached = caches.get(request.lab) ?? readCache(cwd, request.lab);
    caches.set(request.lab, cached);
    const outcome = await (depth === 'full' ? longer : quick).grade({ ...request, cached });
    if (outcome.kind === 'graded') {
      saveCounterexamples(outcome.report, cwd);
      writeCache(cwd, request.lab, cached);
    }
    return outcome;
  };
  return { grade, close: () => Promise.all([quick.close(), longer.close()]) };
}

/** The lab's page uses the same judges as the terminal, so the second to ask finds its results in the cache. */
function oneAtATime(judge: Judge): Pick<Judge, 'grade' | 'close'> {
  let last: Promise<unknown> = Promise.resolve();
  return {
    grade(request) {
      const outcome = last.then(() =>
        request.signal?.aborted ? ({ kind: 'interrupted' } as const) : judge.grade(request),
      );
      last = outcome.catch(() => {});
      return outcome;
    },
    close: () => judge.close(),
  };
}

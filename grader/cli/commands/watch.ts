/**
 * `lockstep watch [lab]`: on a terminal a screen that redraws itself and listens to keys. With `--plain`, and in a pipe, it prints
 * what is new below what was there.
 */
import { join } from 'node:path';
import type { KeptResults } from '../../judge/api.ts';
import { scoreWords, shortLab } from '../../reports/index.ts';
import {
  keysIn,
  plainTeller,
  reportOf,
  screen,
  type View,
  type WatchOptions,
  type WatchState,
  watchLab as watchFolder,
} from '../../watch/index.ts';
import type { Context } from '../context.ts';
import { runErrand } from '../errands.ts';
import { type ExitCode, exit } from '../exit.ts';
import { keepFailingRuns } from '../failing-runs.ts';
import { readKept, writeKept } from '../kept-file.ts';
import { labOf, readLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';
import { lookOf } from '../terminal.ts';

export interface WatchArguments {
  readonly lab: string | undefined;
  readonly part?: string | undefined;
  readonly plain?: boolean | undefined;
}

export async function watchLab(args: WatchArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const [labs, lab] = [await course.labs(), await labOf(course, args.lab)];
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
  const tell = plainTeller();
  let last: WatchState;
  try {
    last = await watchFolder({
      labs,
      lab,
      part: args.part,
      logbook: readLogbook(course.root),
      view: viewNow(),
      folderOf: ({ id }) => join(course.root, 'labs', id),
      read: (one) => course.program(one, { kind: 'handed-in' }),
      grade,
      run: (errand) => runErrand(errand, course.root, context, window),
      draw: (state) => (isWhole ? window?.draw(screen(state)) : (window?.print ?? terminal.out)(tell(state))),
      listen(post) {
        window?.onInput((chunk) => {
          for (const text of keysIn(chunk)) post({ kind: 'typed', text });
        });
        if (isWhole) window?.onResize(() => post({ kind: 'resized', view: viewNow() }));
      },
      signal,
    });
  } finally {
    window?.close();
    await close();
  }
  // The screen has disappeared with its report: print the result.
  const report = reportOf(last);
  if (isWhole && report !== undefined)
    terminal.out(`${scoreWords(report)}. The whole report: npx lockstep grade ${shortLab(last.lab.id)}\n`);
  return signal.aborted ? exit.interrupted : exit.ok;
}

/**
 * Two judges: a save ends the guests of a longer grading, and those of the quick one must stay warm. The longer one has one
 * worker, so that the machine stays usable.
 */
async function openJudges({ openJudge, cwd }: Context) {
  const [quick, longer] = [await openJudge({ warm: true }), await openJudge({ workers: 1 })];
  const keptOf = new Map<string, KeptResults>();
  const grade: WatchOptions['grade'] = async (request, depth) => {
    if (depth === 'more') return longer.grade(request);
    const kept = keptOf.get(request.lab) ?? readKept(cwd, request.lab);
    keptOf.set(request.lab, kept);
    const outcome = await (depth === 'quick' ? quick : longer).grade({ ...request, kept });
    if (outcome.kind === 'graded') {
      keepFailingRuns(outcome.report, cwd);
      writeKept(cwd, request.lab, kept);
    }
    return outcome;
  };
  return { grade, close: () => Promise.all([quick.close(), longer.close()]) };
}

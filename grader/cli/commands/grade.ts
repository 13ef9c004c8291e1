/** `lockstep grade [lab]`: judges a program, prints the report and saves the counterexamples. */
import { resolve } from 'node:path';
import { didYouMean } from '../../engine/base/nearest.ts';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { type Diagnostics, diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { Asked, GradeOutcome, GradeRequest, Judge } from '../../grading/judge/api.ts';
import { readCache, writeCache } from '../../grading/judge/cache.ts';
import { unattemptedParts } from '../../grading/judge/lab/unattempted.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { failedBefore } from '../../grading/loader/logbook.ts';
import type { Program } from '../../grading/loader/program.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { type Saved, save } from '../../grading/loader/save.ts';
import { achievementsOf } from '../../student/watch/achievements.ts';
import { failureCommand, playCommand, shortLab } from '../../views/reports/commands.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { renderJson } from '../../views/reports/json.ts';
import { renderJunit } from '../../views/reports/junit.ts';
import { milestoneLines } from '../../views/reports/milestone.ts';
import { renderProblemList } from '../../views/reports/problem-list.ts';
import { styleOf } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import { renderHtml } from '../../web/report/html.ts';
import type { Context, Course } from '../context.ts';
import { saveCounterexamples } from '../counterexamples.ts';
import { type ExitCode, exit } from '../exit.ts';
import { historyUseOf, versionsFor } from '../history-file.ts';
import { labOrCurrent, readLogbook, writeLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';
import { progressOn } from '../progress.ts';
import { lookOf } from '../terminal.ts';

export interface GradeArguments
  extends Pick<Asked, 'part' | 'test' | 'seed' | 'seeds' | 'states' | 'runs' | 'official'> {
  readonly lab: string | undefined;
  readonly source: ProgramSource;
  readonly full?: boolean | undefined;
  /** The id of the failure to show, or of a test whose run to show. */
  readonly show?: string | undefined;
  readonly verbose?: boolean | undefined;
  readonly format: 'text' | 'json' | 'html' | 'junit' | 'problems';
  readonly out?: string | undefined;
}

export async function grade(args: GradeArguments, context: Context): Promise<ExitCode> {
  if (args.lab === undefined && isForPoints(args))
    throw new UsageError('With --path or --official, specify the lab: npx lockstep grade 01 …');
  if (args.format === 'html' && !/\.html?$/i.test(args.out ?? '.html'))
    throw new UsageError('With --format html, --out must be an HTML file, such as report.html.');
  const opening = context.openJudge(); // starts the guest process while the files are read
  opening.catch(() => {}); // awaited below; without this, an early rejection would count as unhandled
  try {
    const course = await context.course();
    const lab = await labOrCurrent(course, args.lab);
    const judge = await opening;
    await checkNames(args, lab, judge);
    const program = await course.program(lab, args.source);
    const cached = isForPoints(args) ? undefined : readCache(context.cwd, lab.id);
    const failed = isOwn(args) && !args.full ? failedBefore(readLogbook(course.root), lab.id) : [];
    const remembered = { ...(cached && { cached }), ...(failed.length > 0 && { failedBefore: failed }) };
    const outcome = await judge.grade({
      ...requestOf(args, lab, program, context),
      ...showOptions(args),
      ...remembered,
    });
    if (cached && outcome.kind === 'graded' && !context.signal.aborted) writeCache(context.cwd, lab.id, cached);
    context.terminal.status(null);
    return await conclude(outcome, { args, lab, course, program }, context);
  } finally {
    context.terminal.status(null);
    await opening.then((judge) => judge.close()).catch(() => {});
  }
}

/** Someone else's program always gets a full run, and nothing that a student could have edited is read for it. */
const isForPoints = ({ official, source }: GradeArguments): boolean =>
  official !== undefined || source.kind === 'folder';

/** Machine-readable formats, which must not be mixed with other output. */
const isData = ({ format }: GradeArguments): boolean => format !== 'text' && format !== 'html';

const isStudents = ({ source }: GradeArguments): boolean => source.kind === 'handed-in' || source.kind === 'folder';

/** The student's own program, which is the one that the logbook tracks. */
const isOwn = (args: GradeArguments): boolean => args.source.kind === 'handed-in' && !isForPoints(args);

/** Checks the part and test names before anything runs, so that a typo does not waste a minute. */
export async function checkNames(args: Pick<Asked, 'part' | 'test'>, lab: Manifest, judge: Judge): Promise<void> {
  if (args.part !== undefined) partOf(lab, args.part);
  if (args.test === undefined) return;
  const tests = await judge.tests(lab.id);
  const found = tests.find((test) => test.id === args.test);
  if (found === undefined) {
    const ids = tests.map((test) => test.id);
    throw new UsageError(
      `Lab ${lab.id} has no test "${args.test}".${didYouMean(args.test, ids)}\nAvailable tests: ${ids.join(', ')}.`,
    );
  }
  if (args.part !== undefined && found.part !== args.part) {
    throw new UsageError(
      `Test "${found.id}" belongs to part ${found.part}, not ${args.part}. Remove --part, or use --part ${found.part}.`,
    );
  }
}

/** JUnit has no counterexamples, but with --out the terminal still shows one. */
function showOptions({ format, show, out }: GradeArguments): Pick<Asked, 'show' | 'showsMore'> {
  if (format === 'junit' && out === undefined) return { show: 'none' };
  return {
    ...(show !== undefined && { show: { id: show } }),
    ...((format === 'json' || format === 'html') && { showsMore: true }),
  };
}

function requestOf(args: GradeArguments, lab: Manifest, program: Program, context: Context): GradeRequest {
  const { part, test, seed, seeds, states, runs, official } = args;
  // What the course's own programs print is of no interest, unless a run is asked for.
  const opensRun = official === undefined && !isData(args) && (isStudents(args) || (test ?? args.show) !== undefined);
  const onProgress = progressOn(context.terminal, context.now);
  return {
    lab: lab.id,
    program,
    signal: context.signal,
    ...(args.full || isForPoints(args) ? {} : { quick: true, failFast: true }),
    ...(opensRun && { opensRun }),
    part,
    test,
    seed,
    seeds,
    states,
    runs,
    official,
    ...(onProgress === undefined ? {} : { onProgress }),
  };
}

interface Graded {
  readonly args: GradeArguments;
  readonly lab: Manifest;
  readonly course: Course;
  readonly program: Program;
}

async function conclude(outcome: GradeOutcome, graded: Graded, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  // Ctrl-C may have ended the guest process first. That looks like a failure of the program, but is not one.
  if (outcome.kind === 'interrupted' || context.signal.aborted) {
    terminal.err('Interrupted: nothing was graded or written.\n');
    return exit.interrupted;
  }
  switch (outcome.kind) {
    case 'course-bug':
      throw new CourseError(outcome.text);
    case 'graded':
      return showReport(outcome, graded, context);
    default:
      return outcome satisfies never;
  }
}

/** Only a student's work is checked. An official report must not depend on whether TypeScript is installed. */
async function diagnosticsOf({ args, lab, course, program }: Graded, { signal }: Context): Promise<Diagnostics> {
  const isChecked = args.official === undefined && isStudents(args);
  return isChecked ? diagnose(lab.id, program, course.root, signal) : { typeErrors: [], warnings: [] };
}

async function showReport(
  outcome: Extract<GradeOutcome, { kind: 'graded' }>,
  graded: Graded,
  context: Context,
): Promise<ExitCode> {
  const { typeErrors, warnings } = await diagnosticsOf(graded, context);
  const report = withWarnings(outcome.report, warnings);
  const { args, course, lab, program } = graded;
  const { terminal } = context;
  const saving = saveCounterexamples(report, context.cwd);
  const versions = versionsFor(course.root, lab, { program, report }, historyUseOf(args.source, isForPoints(args)));
  const notes = { engineNotes: outcome.engineNotes, typeErrors, ...versions };
  const options = {
    saved: saving.kind === 'saved',
    show: args.show,
    verbose: args.verbose,
    listsPrinted: isStudents(args),
    ...notes,
  };
  const achieved = isOwn(args) ? await recordAchievements(report, graded, context) : { lines: [], logError: undefined };
  const text = renderText(report, { ...lookOf(terminal), ...options, linesAdded: achieved.lines.length });
  const code = exitCodeOf(report);
  const asData = isData(args);
  const file = () => {
    if (args.format === 'json') return renderJson(report);
    if (args.format === 'junit') return junitOf(report);
    if (args.format === 'problems') return renderProblemList(report, notes);
    return renderText(report, { width: 80, color: false, unicode: true, ...options });
  };
  const page = () =>
    renderHtml(report, {
      ...notes,
      show: args.show,
      runsFolder: options.saved ? '.lockstep' : undefined,
    });
  // With --out the file uses the --format format, and the terminal still shows the text.
  const result =
    args.format === 'html'
      ? deliverPage(text, await page(), code, graded, context)
      : deliver(asData && args.out === undefined ? file() : text, file, code, graded, context);
  if (saving.kind === 'refused') terminal.err(saving.text);
  if (achieved.lines.length > 0 && !isData(args)) terminal.out(`${achieved.lines.join('\n')}\n`);
  if (achieved.logError !== undefined) terminal.err(`${achieved.logError}\n`);
  return result;
}

function junitOf(report: GradeReport): string {
  const commands = new Map(report.failures.map((it) => [it.id, failureCommand(report, it)]));
  const { lab, parts, tests } = report;
  return renderJunit(lab.id, [{ name: lab.id, parts, tests, unattempted: unattemptedParts(report), commands }]);
}

/** Returns the lines that announce a finished part, and the error if the logbook cannot be written. */
async function recordAchievements(report: GradeReport, { lab, course }: Graded, { terminal }: Context) {
  const { entries, milestone } = achievementsOf(report, lab, await course.labs(), readLogbook(course.root));
  const logError = writeLogbook(course.root, entries);
  const lines = milestoneLines(milestone, styleOf(terminal), {
    start: (next) => `npx lockstep start ${next}`,
    play: playCommand(lab.id),
  });
  return { lines: lines.length === 0 ? [] : ['', ...lines], logError };
}

/** Prints `text`, and writes `file` to the --out path. The text is printed even when the file cannot be written. */
function deliver(
  text: string,
  file: () => string,
  code: ExitCode,
  { args }: Graded,
  { terminal, cwd }: Context,
): ExitCode {
  terminal.out(text);
  if (args.out === undefined) return code;
  // Write through the open stream, because the file behind it may already contain other output.
  if (args.out === '/dev/stdout' || args.out === '/dev/stderr') {
    const stream = args.out === '/dev/stdout' ? 'out' : 'err';
    terminal[stream](file());
    return code;
  }
  return tellSaved(save(resolve(cwd, args.out), file()), args.out, code, { terminal });
}

function tellSaved(saved: Saved, out: string, code: ExitCode, { terminal }: Pick<Context, 'terminal'>): ExitCode {
  if (saved.kind === 'saved') {
    terminal.err(`The report is in ${out}.\n`);
    return code;
  }
  terminal.err(
    `The report could not be written to ${out}: ${saved.why}.\nUse --out to choose an existing, writable folder. ` +
      'The result above is still valid.\n',
  );
  return exit.usage;
}

/** Prints `text`, and writes the report's page. */
function deliverPage(text: string, page: string, code: ExitCode, { args, lab }: Graded, context: Context): ExitCode {
  context.terminal.out(text);
  const { out = `.lockstep/${shortLab(lab.id)}-report.html` } = args;
  return tellSaved(save(resolve(context.cwd, out), page, { makeFolder: true }), out, code, context);
}

/** The exit code for a report. Bonus points count only when nothing but bonus parts was graded. */
export function exitCodeOf(report: GradeReport): ExitCode {
  const hasAllPoints = report.of > 0 ? report.points === report.of : report.bonus === report.bonusOf;
  const complete = report.asked.test === null ? hasAllPoints : report.tests.every((test) => test.verdict === 'passed');
  if (complete) return exit.ok;
  const graded =
    report.of > 0
      ? report.parts.filter((part) => !part.bonus).map((part) => part.id)
      : report.parts.map((part) => part.id);
  const tests = report.tests.filter((test) => graded.includes(test.part) && test.verdict !== 'passed');
  const undecided = tests.every((test) => test.verdict === 'not-established' || test.verdict === 'stopped');
  return undecided ? exit.notEstablished : exit.missing;
}

/**
 * `lockstep strength <lab>`: how many known-wrong programs the tests of a lab catch, and the smallest set of tests that
 * catches as many.
 */
import { join, resolve } from 'node:path';
import { shorten } from '../../engine/trace/text.ts';
import type { CellTable } from '../../grading/course/cells.ts';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { allTests } from '../../grading/course/suite.ts';
import { correctPrograms } from '../../grading/judge/runs/correct-programs.ts';
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { cachingFor } from '../../teacher/check/strength/caching-judge.ts';
import {
  type CellCoverage,
  cellsFile,
  coverageRows,
  coverageText,
  coverCells,
  loadCellTables,
} from '../../teacher/check/strength/cells.ts';
import { gradeAll, type Progress } from '../../teacher/check/strength/grade-all.ts';
import { renderPage, smallestSetSentences, strengthFile } from '../../teacher/check/strength/page.ts';
import { loadPrograms } from '../../teacher/check/strength/programs.ts';
import { measurementOf } from '../../teacher/check/strength/staleness.ts';
import { type Statistics, statisticsOf } from '../../teacher/check/strength/statistics.ts';
import { summaryPage } from '../../teacher/check/strength/summary.ts';
import { collateralText, surenessText } from '../../teacher/check/strength/variant-statistics.ts';
import { hang } from '../../views/reports/layout.ts';
import { count, plural, type Style, sanitised, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { progressBar } from '../progress.ts';

export interface StrengthArguments {
  readonly lab: string;
  readonly seeds: number;
  readonly jobs?: number | undefined;
  readonly fresh?: boolean | undefined;
  readonly out?: string | undefined;
  readonly cells?: boolean | undefined;
}

export async function strength(args: StrengthArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const lab = await course.lab(args.lab);
  const style = styleOf(terminal);
  const measurement = measurementOf(lab.id, course.root);
  const tables = await loadCellTables(lab.id, course.root);
  if (args.cells && tables === undefined)
    throw new UsageError(
      `Lab ${lab.id} declares no cells, because it has no ${cellsFile(lab.id)}. ` +
        'See "Cells" in grader/docs/lab-reference.md.',
    );
  const coverage = tables && (await coverageOf(lab, tables, context));
  if (signal.aborted) {
    terminal.err('Interrupted: nothing was graded or written.\n');
    return exit.interrupted;
  }
  const cellLines = coverage === undefined ? [] : coverageLines(coverage, style);
  const cellProblems = coverage?.problems.length ?? 0;
  if (args.cells) {
    terminal.out(`${[style.ink.bold(`Lab ${lab.id}`), ...cellLines].join('\n')}\n`);
    return cellProblems === 0 ? exit.ok : exit.course;
  }

  terminal.status('Making mutants …');
  const withCache = await cachingFor(lab, course.root, args.fresh === true);
  const programs = await loadPrograms(lab.id, signal, course.root);
  if (signal.aborted) return interrupted(context);

  const results = await gradeAll({
    programs,
    seeds: args.seeds,
    jobs: args.jobs ?? defaultJobs(),
    openJudge: async () => withCache(await context.openJudge({ warm: true, workers: 1 })),
    onProgress: (progress) => terminal.status(progressLine(progress, style)),
    signal,
  });
  terminal.status(null);
  if (results === undefined) return interrupted(context);

  const statistics = statisticsOf(programs, results, args.seeds);
  const smallestSet = smallestSetSentences(statistics).flatMap((line) => hang('  ', line, style.width));
  terminal.out(`${[...summary(statistics, style), ...cellLines, '', ...smallestSet].join('\n')}\n`);
  const page = args.out === undefined ? join(course.root, strengthFile(lab.id)) : resolve(context.cwd, args.out);
  saveOrThrow(page, renderPage(statistics, measurement, coverage));
  const written = [args.out ?? strengthFile(lab.id)];
  for (const [path, text] of args.out === undefined ? summaryPage(course.root) : []) {
    saveOrThrow(join(course.root, path), text);
    written.push(`the table in ${path}`);
  }
  terminal.out(`\nWritten: ${written.join(', and ')}\n`);
  return statistics.problems.length + cellProblems === 0 ? exit.ok : exit.course;
}

/** Undefined if it is interrupted. */
async function coverageOf(manifest: Manifest, tables: readonly CellTable[], { terminal, signal }: Context) {
  const coverage = await coverCells({
    manifest,
    tables,
    tests: allTests(await loadSuite(manifest.id)),
    correct: await correctPrograms(manifest.id),
    onProgress: (label, test) => terminal.status(`Counting cells: ${test}, ${label}`),
    signal,
  });
  terminal.status(null);
  return coverage;
}

function coverageLines(coverage: CellCoverage, style: Style): string[] {
  const rows = coverageRows(coverage).map(
    ([label, often, rarely, never]) => `${label}: ${often} that often, ${rarely} more rarely, ${never} never`,
  );
  return [
    ...hang('  ', `cells: ${coverageText(coverage)}`, style.width),
    ...rows.flatMap((row) => hang('    ', row, style.width)),
    ...problemLines(coverage.problems, style),
  ];
}

const problemLines = (problems: readonly string[], style: Style): string[] =>
  problems.flatMap((problem) => hang(`  ${style.mark('violated')} `, sanitised(problem, style.unicode), style.width));

function interrupted({ terminal }: Context): ExitCode {
  terminal.status(null);
  terminal.err('Interrupted. The results so far are saved. To resume, run the command again without --fresh.\n');
  return exit.interrupted;
}

function progressLine({ done, all, label }: Progress, { width, unicode, ellipsis }: Style): string {
  const bar = progressBar(all === 0 ? 0 : done / all, unicode);
  return shorten(`${bar} ${count(done)} of ${plural(all, 'job')}  ${label}`, width - 1, ellipsis);
}

function summary({ lab, mutants, variants, passing, problems, seeds }: Statistics, style: Style): string[] {
  const lines = [
    `${plural(passing.length, 'correct program')} (the solution, the alternatives) on ` +
      `${plural(seeds.passing, 'seed')} per storm`,
    `${plural(variants.length, 'known-wrong variant')}, caught: ${surenessText(variants)}`,
    `points lost on rules that they do not violate: ${collateralText(variants)}`,
    `${plural(mutants.made, 'mutant')}: ${mutants.killed} killed, ${mutants.survivors.length} survive, ` +
      `${mutants.explained.length} explained, ${mutants.refused} do not compile, ${mutants.ignored} in note()`,
    `mutation score ${mutants.score} %`,
  ];
  const left = mutants.survivors.map(
    ({ file, line, column, original, replacement }) =>
      `survives: ${file}:${line}:${column} ${original.replace(/\s+/g, ' ')} ${style.arrow} ` +
      `${replacement.replace(/\s+/g, ' ')}`,
  );
  return [
    style.ink.bold(`Lab ${lab}`),
    ...lines.flatMap((line) => hang('  ', line, style.width)),
    ...left.flatMap((line) => hang(`  ${style.mark('not-established')} `, sanitised(line, style.unicode), style.width)),
    ...problemLines(problems, style),
  ];
}

/** `lockstep grade all`: one line for each lab of the course. The failures themselves are shown by `grade NN`. */

import { CourseError, UsageError } from '../../grading/course/errors.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { failedBefore } from '../../grading/loader/logbook.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { leftAndRight } from '../../views/reports/layout.ts';
import { styleOf } from '../../views/reports/style.ts';
import { scoreWords } from '../../views/reports/text.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { readLogbook } from '../logbook-file.ts';
import { progressOn } from '../progress.ts';
import { exitCodeOf, type GradeArguments } from './grade.ts';

const forOneLab = ['part', 'test', 'seed', 'seeds', 'states', 'runs', 'official', 'out', 'show', 'verbose'] as const;

/** The name of the first flag that makes sense only for a single lab. */
function singleLabFlag(args: GradeArguments): string | undefined {
  const { kind } = args.source;
  if (kind === 'folder') return 'path';
  if (kind !== 'handed-in' && kind !== 'solution') return kind;
  if (args.format !== 'text') return 'format';
  return forOneLab.find((name) => args[name] !== undefined);
}

function checkArguments(args: GradeArguments): void {
  const flag = singleLabFlag(args);
  if (flag !== undefined)
    throw new UsageError(
      `--${flag} requires a single lab: npx lockstep grade 01 --${flag} …. ` +
        `"grade all" accepts only --solution and --full.`,
    );
}

export async function gradeAll(args: GradeArguments, context: Context): Promise<ExitCode> {
  checkArguments(args);
  const { terminal, signal } = context;
  const style = styleOf(terminal);
  const [course, judge] = await Promise.all([context.course(), context.openJudge()]);
  const reports: GradeReport[] = [];
  try {
    for (const lab of await course.labs()) {
      const program = await course.program(lab, args.source);
      const onProgress = progressOn(terminal, context.now);
      const request = { lab: lab.id, program, signal, show: 'none' as const, quick: !args.full, failFast: true };
      const isOwnAndQuick = args.source.kind === 'handed-in' && !args.full;
      const failed = isOwnAndQuick ? failedBefore(readLogbook(course.root), lab.id) : [];
      const outcome = await judge.grade({
        ...request,
        ...(failed.length > 0 && { failedBefore: failed }),
        ...(onProgress && { onProgress }),
      });
      terminal.status(null);
      if (outcome.kind === 'interrupted' || signal.aborted) {
        terminal.err('Interrupted: the other labs were not graded.\n');
        return exit.interrupted;
      }
      if (outcome.kind === 'course-bug') throw new CourseError(outcome.text);
      const { report } = outcome;
      reports.push(report);
      const isDone = exitCodeOf(report) === exit.ok;
      const name = `${isDone ? style.mark('passed') : ' '} ${shortLab(lab.id)}  ${lab.title}`;
      const score =
        (report.tests.some(({ why }) => why === 'skipped') && report.points > 0 ? 'so far  ' : '') +
        `${report.points} of ${report.of}` +
        `${report.bonusOf === 0 ? '' : ` + ${report.bonus} of ${report.bonusOf} ${style.unicode ? '★' : '*'}`}`;
      const line = leftAndRight(name, score, style.width, style.ellipsis);
      terminal.out(`${isDone ? style.ink.green(line) : line}\n`);
    }
  } finally {
    terminal.status(null);
    await judge.close();
  }
  const sum = (field: 'points' | 'of' | 'bonus' | 'bonusOf') => reports.reduce((total, it) => total + it[field], 0);
  const total = { points: sum('points'), of: sum('of'), bonus: sum('bonus'), bonusOf: sum('bonusOf') };
  const isPartial = reports.some(({ tests }) => tests.some(({ why }) => why === 'skipped'));
  const quickNote = isPartial ? ' (quick run, with tests skipped after a failure)' : ' (quick run)';
  terminal.out(`\n${scoreWords(total)}${args.full ? '' : quickNote}.\n`);
  const open = reports.filter((it) => exitCodeOf(it) !== exit.ok);
  const flags = `${args.source.kind === 'solution' ? ' --solution' : ''}${args.full ? ' --full' : ''}`;
  const next = (words: string, command: string) =>
    terminal.out(`${words.padEnd(22)} ${style.ink.cyan(`npx lockstep grade ${command}`)}\n`);
  if (open[0] !== undefined) next('See what fails', `${shortLab(open[0].lab.id)}${flags}`);
  else if (!args.full) next('Run all the seeds', `all${flags} --full`);
  if (open.length === 0) return exit.ok;
  return open.some((it) => exitCodeOf(it) === exit.missing) ? exit.missing : exit.notEstablished;
}

/** `lockstep check [lab]`: validates the course itself, and keeps its generated files up to date. */
import { join } from 'node:path';
import { shorten } from '../../engine/trace/text.ts';
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { isInstalledLab } from '../../grading/loader/installed.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { causesFile } from '../../teacher/check/causes.ts';
import { checkLabs } from '../../teacher/check/check-lab.ts';
import { type Generated, outdatedIn } from '../../teacher/check/generated.ts';
import { markedPage, staleness } from '../../teacher/check/strength/staleness.ts';
import { summaryPage } from '../../teacher/check/strength/summary.ts';
import { verdictsFile } from '../../teacher/check/verdicts.ts';
import { isOnlyADependency } from '../../teacher/course/install.ts';
import { quoted, shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { plural, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

export interface CheckArguments {
  readonly lab?: string | undefined;
  readonly update?: boolean | undefined;
  readonly full?: boolean | undefined;
  readonly sample?: string | undefined;
  readonly verbose?: boolean | undefined;
  readonly jobs?: number | undefined;
}

/** How many changed lines of a generated file are shown. */
const CHANGES_MAX = 10;

export async function check(args: CheckArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const labs =
    args.lab === undefined
      ? (await course.labs()).filter(({ id }) => !isOnlyADependency(id, course.root))
      : [await course.lab(args.lab)];
  const style = styleOf(terminal);
  let problems = 0;

  const print = (mark: string, text: string, ink = (line: string) => line) =>
    terminal.out(`${hang(`  ${mark} `, text, style.width).map(ink).join('\n')}\n`);
  const pass = (text: string) => print(style.mark('passed'), text);
  const fail = (text: string) => {
    problems++;
    print(style.mark('violated'), text, (line) => style.ink.red(line));
  };
  const compare = (generated: Generated, lab: string | undefined) => {
    const command = `npx lockstep check ${lab === undefined ? '' : `${shortLab(lab)} `}--update`;
    for (const { path, text, changes } of outdatedIn(generated)) {
      if (args.update) {
        saveOrThrow(join(course.root, path), text, path);
        pass(`Updated ${path}.`);
      } else if (changes === undefined && [verdictsFile(lab ?? ''), causesFile(lab ?? '')].includes(path)) {
        print('!', `The results are not recorded yet. To write ${path}, run: ${command}`);
      } else {
        fail(`${path} is ${changes ? 'out of date' : 'missing'}. If you meant to change the lab, run: ${command}`);
        if (changes === undefined || path.endsWith('.svg')) continue;
        for (const line of changes.slice(0, CHANGES_MAX)) terminal.out(`    ${line.replace(/ {3,}/g, '  ')}\n`);
        if (changes.length > CHANGES_MAX)
          terminal.out(`    and ${plural(changes.length - CHANGES_MAX, 'more line')}\n`);
      }
    }
  };

  const checked = checkLabs({
    labs: labs.map(({ id }) => id),
    isFull: args.full ?? false,
    sample: args.sample,
    jobs: args.jobs ?? defaultJobs(),
    openJudge: context.openJudge,
    signal,
    onProgram: (lab, label) =>
      terminal.status(shorten(`Checking lab ${shortLab(lab)}: ${label}`, style.width - 1, style.ellipsis)),
  });
  try {
    for await (const { lab, lines, summary, generated, verdicts } of checked) {
      terminal.status(null);
      terminal.out(`${style.ink.bold(`Lab ${lab}`)}\n`);
      for (const { ok, text } of lines) {
        if (!ok) fail(text);
        else if (args.verbose) pass(text);
      }
      if (summary !== undefined) pass(summary);
      // Its generated files belong to the kit, and course.yaml may have changed its points.
      if (isInstalledLab(lab, course.root)) continue;
      if (summary === undefined && args.update)
        print('!', `${verdictsFile(lab)} was not updated. Fix these problems first.`);
      compare(generated, lab);
      compare(markedPage(lab, course.root), lab);
      // Only a warning, because measuring again after every change to a test would take too long.
      const stale = verdicts && staleness(lab, verdicts, course.root);
      if (stale) print('!', stale);
    }
  } catch (error) {
    terminal.status(null);
    if (!signal.aborted) throw error;
    terminal.err('Interrupted. The results so far are saved. Run the same command again to resume.\n');
    return exit.interrupted;
  }
  compare(summaryPage(course.root), args.lab && labs[0]?.id);
  const scope = args.sample === undefined ? 'the course' : `the course, with --sample ${quoted(args.sample)}`;
  terminal.out(`\n${problems === 0 ? 'No problems found' : plural(problems, 'problem')} in ${scope}.\n`);
  return problems === 0 ? exit.ok : exit.course;
}

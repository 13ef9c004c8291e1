/** `lockstep check [lab]`: checks the course itself. */
import { hang, plural, styleOf } from '#views';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

export interface CheckArguments {
  readonly lab?: string | undefined;
  readonly seeds?: number | undefined;
}

export async function check(args: CheckArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const labs = args.lab === undefined ? await course.labs() : [await course.lab(args.lab)];
  const style = styleOf(terminal);
  const { checkLab } = await context.checker();
  const { staleness } = await context.strength();
  const judge = await context.openJudge();
  let problems = 0;
  try {
    for (const lab of labs) {
      terminal.out(`${style.ink.bold(`Lab ${lab.id}`)}\n`);
      await checkLab(judge, lab.id, {
        ...(args.seeds === undefined ? {} : { seeds: args.seeds }),
        signal,
        onLine({ ok, text }) {
          if (!ok) problems++;
          const lead = `  ${style.mark(ok ? 'passed' : 'violated')} `;
          terminal.out(
            `${hang(lead, text, style.width)
              .map((line) => (ok ? line : style.ink.red(line)))
              .join('\n')}\n`,
          );
          terminal.status(`Checking ${lab.id} …`);
        },
      });
      terminal.status(null);
      if (signal.aborted) break;
      // Stale statistics are only a warning, because measuring them again after every change to a test takes too long.
      const stale = await staleness(lab.id, course.root);
      if (stale !== undefined) terminal.out(`${hang('  ! ', stale, style.width).join('\n')}\n`);
    }
  } finally {
    terminal.status(null);
    await judge.close();
  }
  if (signal.aborted) {
    terminal.err('Interrupted: only part of the course was checked.\n');
    return exit.interrupted;
  }
  terminal.out(
    `\n${problems === 0 ? 'No problems found in the course.' : `${plural(problems, 'problem')} in the course.`}\n`,
  );
  return problems === 0 ? exit.ok : exit.course;
}

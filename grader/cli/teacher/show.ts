/** `lockstep show <lab> --until …`: the shortest run of the solution in which something happens. */
import { resolve } from 'node:path';
import { refOf } from '../../engine/trace/events.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { save } from '../../grading/loader/save.ts';
import { runUntil } from '../../teacher/site/figures/until.ts';
import { diagram } from '../../views/diagram/diagram.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { plural, styleOf } from '../../views/reports/style.ts';
import { svgFile } from '../../web/page/pages.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

export interface ShowArguments {
  readonly lab: string;
  readonly until: string;
  readonly test?: string;
  /** Default: svg if `out` ends in .svg. */
  readonly format?: 'text' | 'svg';
  readonly out?: string;
}

export async function show(args: ShowArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const lab = await (await context.course()).lab(args.lab);
  if (/\.(png|jpe?g|pdf)$/i.test(args.out ?? ''))
    throw new UsageError(
      'Lockstep writes a run as text or as SVG: --out run.svg. You can print the SVG to PDF from a browser.',
    );
  terminal.status('Searching …');
  const { test, seed, nodes, events, what, isShortest } = await runUntil(lab.id, args.until, args.test);
  terminal.status(null);
  const last = events.at(-1)?.n ?? 0;
  const isUntimed = test.kind === 'model-check';
  const origin = isUntimed ? `the world ${test.id}` : `${test.id}, seed ${seed}`;
  const how = isShortest
    ? `No schedule of ${origin} gets there in fewer steps.`
    : `This run of ${origin} is short, but perhaps not the shortest: not every schedule could be tried.`;
  const about =
    `Lab ${shortLab(lab.id)}, the solution, ${plural(events.length, 'event')}, until: ${what.replace(/\.$/, '')}. ` +
    `${how}`;
  const { width, unicode } = args.out === undefined ? styleOf(terminal) : { width: 100, unicode: true };
  const lines = [
    ...hang('', about, width),
    '',
    ...diagram(events, nodes, { width, unicode, isUntimed, facts: [refOf(last, 0)] }),
  ];
  const isSvg = (args.format ?? args.out?.slice(-3).toLowerCase()) === 'svg';
  const text = isSvg ? await svgFile({ nodes, events, isUntimed, marks: [last] }, about) : `${lines.join('\n')}\n`;
  if (args.out === undefined) {
    terminal.out(text);
    return exit.ok;
  }
  const saved = save(resolve(context.cwd, args.out), text);
  if (saved.kind === 'refused')
    throw new UsageError(`${args.out} cannot be written: ${saved.why}. Use --out to choose a writable folder.`);
  terminal.out(`${hang('', about, terminal.width).join('\n')}\nThe run is in ${args.out}.\n`);
  return exit.ok;
}

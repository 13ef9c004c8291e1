/**
 * `lockstep hint [lab] [part]`: shows one more hint each time, starting with the gentlest. The logbook remembers how
 * many have been used, including in `watch`.
 */

import type { Manifest } from '#grading';
import { hintsUsed, type Logbook, UsageError } from '#grading';
import { ends, hang, plural, type Style, shortLab, styleOf } from '#views';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOf, log, readLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';

export interface HintArguments {
  readonly lab: string | undefined;
  readonly part?: string | undefined;
  readonly level?: number | undefined;
  readonly all?: boolean | undefined;
}

export async function hint(args: HintArguments, { terminal, course }: Context): Promise<ExitCode> {
  const known = await course();
  const lab = await labOf(known, args.lab);
  const style = styleOf(terminal);
  const logbook = readLogbook(known.root);
  if (args.part === undefined) {
    terminal.out(`${contents(lab, args, logbook, style).join('\n')}\n`);
    return exit.ok;
  }
  const part = partOf(lab, args.part);
  const used = hintsUsed(logbook, lab.id, part.id);
  const count = part.hints.length;
  const last = args.all ? count : (args.level ?? Math.min(used + 1, count));
  if (last > count)
    throw new UsageError(
      `Part ${part.id} of lab ${lab.id} has ${plural(count, 'hint')}. To see the last one: ` +
        `npx lockstep hint ${shortLab(lab.id)} ${part.id} --level ${count}`,
    );
  const logError = last > used && log(known.root, [{ kind: 'hints', lab: lab.id, part: part.id, used: last }]);
  // The same command shows the next hint only if this one is the last one recorded in the logbook.
  const next = `npx lockstep hint ${shortLab(lab.id)} ${part.id}${logError || last < used ? ` --level ${last + 1}` : ''}`;
  const lines = [style.ink.bold(`Part ${part.id}  ${part.title}`), ''];
  for (let n = args.all ? 1 : (args.level ?? 1); n <= last; n++)
    lines.push(
      ...hang(`  ${n} of ${count}  `, part.hints[n - 1] ?? '', style.width).map(
        n < last && !args.all ? style.ink.dim : String,
      ),
    );
  const notes = lab.lecture ? ` See the lecture notes: ${style.ink.cyan(`lectures/${lab.lecture}/notes.md`)}` : '';
  lines.push('', last < count ? `Still stuck? ${style.ink.cyan(next)}` : `That was the last hint.${notes}`);
  terminal.out(`${lines.join('\n')}\n`);
  return exit.ok;
}

function contents(lab: Manifest, args: HintArguments, logbook: Logbook, style: Style): string[] {
  if (args.level !== undefined || args.all)
    throw new UsageError(
      `Specify which part you want hints for: npx lockstep hint ${shortLab(lab.id)} ${lab.parts[0]?.id ?? 'A'}`,
    );
  const lines = lab.parts.map(({ id, title, hints }) => {
    const used = hintsUsed(logbook, lab.id, id);
    const words = `${plural(hints.length, 'hint')}${used === 0 ? '' : `, ${used} used`}`;
    return ends(`  ${id}  ${title}`, words, style.width, style.ellipsis);
  });
  return [
    style.ink.bold(lab.title),
    ...lines,
    '',
    'To get the next hint for a part: ' +
      `${style.ink.cyan(`npx lockstep hint ${shortLab(lab.id)} ${lab.parts[0]?.id ?? 'A'}`)}`,
  ];
}

/**
 * `lockstep hint [lab] [about]`: shows one more hint each time, starting with the gentlest. The hints for a part are
 * about the rule that it broke when it was last graded. The logbook remembers that rule, and how many hints have been
 * used, including in `watch`.
 */

import { nearest } from '../../engine/base/nearest.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { type Hints, hintsOf } from '../../grading/course/hints.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { brokenRule, hintsUsed, hintsUsedIn, type Logbook } from '../../grading/loader/logbook.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { hintCommand, lessonPath, whereCommand } from '../../views/reports/commands.ts';
import { ends, hang } from '../../views/reports/layout.ts';
import { plural, type Style, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOf, log, readLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';

export interface HintArguments {
  readonly lab: string | undefined;
  /** A part's letter, or a rule's id. */
  readonly about?: string | undefined;
  readonly level?: number | undefined;
  readonly all?: boolean | undefined;
  readonly where?: boolean | undefined;
  readonly source: ProgramSource;
}

export async function hint(args: HintArguments, context: Context): Promise<ExitCode> {
  const { terminal, course } = context;
  const known = await course();
  const lab = await labOf(known, args.lab);
  if (args.where) {
    const { hintWhere } = await import('./hint-where.ts');
    return hintWhere(lab, subjectOf(args.about, lab), args.source, context);
  }
  if (args.source.kind !== 'handed-in')
    throw new UsageError(
      'The written hints are the same for every program. To find out where to look in this one, ' + 'add --where.',
    );
  const style = styleOf(terminal);
  const logbook = readLogbook(known.root);
  if (args.about === undefined) {
    terminal.out(`${contents(lab, args, logbook, style).join('\n')}\n`);
    return exit.ok;
  }
  const { part, rule, id, texts } = hintsAbout(args.about, lab, args.all ? '' : logbook);
  const command = hintCommand(lab.id, rule ?? part.id);
  const used = hintsUsed(logbook, lab.id, id);
  const count = texts.length;
  const last = args.all ? count : (args.level ?? Math.min(used + 1, count));
  if (last > count)
    throw new UsageError(
      `${rule === undefined ? `Part ${part.id}` : `The rule ${rule}`} of lab ${lab.id} has ${plural(count, 'hint')}. ` +
        `To see the last one: ${command} --level ${count}`,
    );
  const logError = last > used && log(known.root, [{ kind: 'hints', lab: lab.id, hints: id, used: last }]);
  // The same command shows the next hint only if this one is the last one recorded in the logbook.
  const next = `${command}${logError || last < used ? ` --level ${last + 1}` : ''}`;
  const lines = [style.ink.bold(`Part ${part.id}  ${rule === undefined ? part.title : `The rule ${rule}`}`), ''];
  for (let n = args.all ? 1 : (args.level ?? 1); n <= last; n++)
    lines.push(
      ...hang(`  ${n} of ${count}  `, texts[n - 1] ?? '', style.width).map(
        n < last && !args.all ? style.ink.dim : String,
      ),
    );
  const notes = lab.lecture ? ` See the lecture notes: ${style.ink.cyan(`lectures/${lab.lecture}/notes.md`)}` : '';
  const further =
    rule === undefined ? notes : ` For the whole part: ${style.ink.cyan(`${hintCommand(lab.id, part.id)} --all`)}`;
  lines.push('', last < count ? `Still stuck? ${style.ink.cyan(next)}` : `That was the last hint.${further}`);
  lines.push(`Where to look in your code: ${style.ink.cyan(whereCommand(lab.id, args.about, 'handed in'))}`);
  terminal.out(`${lines.join('\n')}\n`);
  return exit.ok;
}

function subjectOf(about: string | undefined, lab: Manifest) {
  if (about === undefined) return {};
  const { part } = hintsAbout(about, lab, ''); // refuses a name that the lab does not have
  return about.length === 1 ? { part: part.id } : { part: part.id, rule: about };
}

function hintsAbout(about: string, lab: Manifest, logbook: Logbook): Hints {
  if (about.length === 1) {
    const part = partOf(lab, about.toUpperCase());
    return hintsOf(lab, part, brokenRule(logbook, lab.id, part.id));
  }
  const step = about.replace(/^step-/, '').toUpperCase();
  if (/^[A-Z]\d$/.test(step))
    throw new UsageError(
      `Steps have no hints of their own: ${lessonPath(lab.id)} explains each one. ` +
        `For a hint about the whole part: ${hintCommand(lab.id, partOf(lab, step.charAt(0)).id)}`,
    );
  const part = lab.parts.find(({ points }) => Object.hasOwn(points, about));
  if (part !== undefined) return hintsOf(lab, part, about);
  const near = nearest(
    about,
    lab.parts.flatMap(({ points }) => Object.keys(points)),
  );
  throw new UsageError(
    `Lab ${lab.id} has no rule "${about}".${near === undefined ? '' : ` Did you mean "${near}"?`} ` +
      `You can also name a part: ${hintCommand(lab.id, lab.parts[0]?.id ?? 'A')}`,
  );
}

function contents(lab: Manifest, args: HintArguments, logbook: Logbook, style: Style): string[] {
  const broken = lab.parts.find(({ id }) => brokenRule(logbook, lab.id, id) !== undefined);
  const command = hintCommand(lab.id, (broken ?? lab.parts[0])?.id ?? 'A');
  if (args.level !== undefined || args.all) throw new UsageError(`Specify which part you want hints for: ${command}`);
  const lines = lab.parts.map(({ id, title, hints }) => {
    const used = Math.min(hints.length, hintsUsedIn(logbook, lab.id, id)); // one hint may serve several rules
    const words = `${plural(hints.length, 'hint')}${used === 0 ? '' : `, ${used} used`}`;
    return ends(`  ${id}  ${title}`, words, style.width, style.ellipsis);
  });
  return [style.ink.bold(lab.title), ...lines, '', `To get the next hint for a part: ${style.ink.cyan(command)}`];
}

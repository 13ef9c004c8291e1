/**
 * `lockstep hint [lab] [about]`: shows one more hint each time, starting with the gentlest. The hints for a part are
 * about the rule or step that it failed when it was last graded. The logbook remembers that, and how many hints have
 * been used, including in `watch`.
 */

import { didYouMean } from '../../engine/base/nearest.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { type Hints, hintsOf, stepHints } from '../../grading/course/hints.ts';
import type { Lesson } from '../../grading/course/lesson.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { loadLesson } from '../../grading/loader/load-lesson.ts';
import { brokenRule, currentStep, hintsUsed, hintsUsedIn, type Logbook } from '../../grading/loader/logbook.ts';
import { hintLines } from '../../student/watch/lesson-lines.ts';
import { hintCommand, lessonPath, shortLab } from '../../views/reports/commands.ts';
import { leftAndRight } from '../../views/reports/layout.ts';
import { plural, type Style, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOrCurrent, readLogbook, writeLogbook } from '../logbook-file.ts';
import { partOf } from '../part-of.ts';

export interface HintArguments {
  readonly lab: string | undefined;
  /** A part's letter, or the id of a step or a rule. */
  readonly about?: string | undefined;
  readonly level?: number | undefined;
  readonly all?: boolean | undefined;
  /** Known only in order to say that it was removed. */
  readonly where?: boolean | undefined;
}

export async function hint(args: HintArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const course = await context.course();
  const lab = await labOrCurrent(course, args.lab);
  if (args.where)
    throw new UsageError(`--where was removed. The report now shows the lines: npx lockstep grade ${shortLab(lab.id)}`);
  const lesson = loadLesson(lab.id, course.root);
  const style = styleOf(terminal);
  const logbook = readLogbook(course.root);
  if (args.about === undefined) {
    terminal.out(`${contents(lab, lesson, args, logbook, style).join('\n')}\n`);
    return exit.ok;
  }
  const hints = hintsAbout(args.about, lab, lesson, args.all ? '' : logbook);
  const { part, rule, step, id, texts } = hints;
  const subject = step ? `Step ${step.id}` : rule && `The rule ${rule}`;
  const command = hintCommand(lab.id, step?.id ?? rule ?? part.id);
  const used = hintsUsed(logbook, lab.id, id);
  const count = texts.length;
  const last = args.all ? count : (args.level ?? Math.min(used + 1, count));
  if (last > count)
    throw new UsageError(
      `${subject ?? `Part ${part.id}`} of lab ${lab.id} has ${plural(count, 'hint')}. ` +
        `To see the last one: ${command} --level ${count}`,
    );
  const logError = last > used && writeLogbook(course.root, [{ kind: 'hints', lab: lab.id, hints: id, used: last }]);
  // The same command shows the next hint only if this one is the last one recorded in the logbook.
  const next = `${command}${logError || last < used ? ` --level ${last + 1}` : ''}`;
  const lines = [style.ink.bold(step ? `${subject}  ${step.title}` : `Part ${part.id}  ${subject ?? part.title}`), ''];
  for (let n = args.all ? 1 : (args.level ?? 1); n <= last; n++)
    lines.push(
      ...(step !== undefined && lines.at(-1) !== '' ? [''] : []),
      ...hintLines(`  ${n} of ${count}  `, hints, n, lab.id, style).map(n < last && !args.all ? style.ink.dim : String),
    );
  const notes = lab.lecture ? ` See the lecture notes: ${style.ink.cyan(`lectures/${lab.lecture}/notes.md`)}` : '';
  const further =
    subject === undefined ? notes : ` For the whole part: ${style.ink.cyan(`${hintCommand(lab.id, part.id)} --all`)}`;
  lines.push('', last < count ? `Still stuck? ${style.ink.cyan(next)}` : `That was the last hint.${further}`);
  terminal.out(`${lines.join('\n')}\n`);
  return exit.ok;
}

function hintsAbout(about: string, lab: Manifest, lesson: Lesson, logbook: Logbook): Hints {
  if (about.length === 1) {
    const part = partOf(lab, about.toUpperCase());
    const rule = brokenRule(logbook, lab.id, part.id);
    const step = rule === undefined ? currentStep(logbook, lab.id, part.id) : undefined;
    return (step && stepHints(lesson, part, step)) ?? hintsOf(lab, part, rule);
  }
  const id = /^(?:STEP-)?([A-Z]\d)(?:-\d+)?$/.exec(about.toUpperCase())?.[1];
  if (id !== undefined) {
    const part = partOf(lab, id.charAt(0));
    const current = currentStep(logbook, lab.id, part.id);
    const hints = stepHints(lesson, part, current?.id === id ? current : { id });
    if (hints !== undefined) return hints;
    throw new UsageError(
      `${lessonPath(lab.id)} has no step ${id}. For a hint about its part: ${hintCommand(lab.id, part.id)}`,
    );
  }
  const part = lab.parts.find(({ points }) => Object.hasOwn(points, about));
  if (part !== undefined) return hintsOf(lab, part, about);
  const rules = lab.parts.flatMap(({ points }) => Object.keys(points));
  throw new UsageError(
    `Lab ${lab.id} has no rule "${about}".${didYouMean(about, rules)} ` +
      `You can also name a part: ${hintCommand(lab.id, lab.parts[0]?.id ?? 'A')}`,
  );
}

function contents(lab: Manifest, lesson: Lesson, args: HintArguments, logbook: Logbook, style: Style): string[] {
  const broken = lab.parts.find(({ id }) => brokenRule(logbook, lab.id, id) ?? currentStep(logbook, lab.id, id));
  const command = hintCommand(lab.id, (broken ?? lab.parts[0])?.id ?? 'A');
  if (args.level !== undefined || args.all) throw new UsageError(`Specify which part you want hints for: ${command}`);
  const lines = lab.parts.map(({ id, title, hints: own }) => {
    const hints = [...own, ...lesson.steps.flatMap((step) => (step.id.startsWith(id) ? step.hints : []))];
    const used = Math.min(hints.length, hintsUsedIn(logbook, lab.id, id)); // one hint may serve several rules
    const words = `${plural(hints.length, 'hint')}${used === 0 ? '' : `, ${used} used`}`;
    return leftAndRight(`  ${id}  ${title}`, words, style.width, style.ellipsis);
  });
  return [style.ink.bold(lab.title), ...lines, '', `To get the next hint for a part: ${style.ink.cyan(command)}`];
}

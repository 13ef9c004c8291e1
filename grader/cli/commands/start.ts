/**
 * `lockstep start [lab]`: makes a lab the current one, and carries over the program that it continues. It replaces only
 * skeletons, and old copies of a program that the lab uses unchanged, which it backs up. Without a lab, as `npm start`
 * runs it in the student copy, it only leads to the current one, or to the next if that is done.
 */
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { partOfStep, todoOwnersIn } from '../../grading/course/lesson-steps.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { carryOver } from '../../grading/start/carry-over.ts';
import { lessonPath, shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { recordStart } from '../history-file.ts';
import { labOrCurrent, labToWorkOn, readLogbook, writeLogbook } from '../logbook-file.ts';
import { resetFiles } from './reset.ts';

export interface StartArguments {
  readonly lab: string | undefined;
  readonly from: 'own' | 'reference';
}

export async function startLab(args: StartArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const course = await context.course();
  const lab = await labOrCurrent(course, args.lab);
  const { ink, width } = styleOf(terminal);
  const say = (text: string) => terminal.out(`${hang('', text, width).join('\n')}\n`);
  const step = (verb: string, text: string) => terminal.out(`  ${verb.padEnd(5)}  ${ink.cyan(text)}\n`);
  if (args.lab === undefined) {
    if (args.from !== 'own')
      throw new UsageError(`With --from, specify the lab: npx lockstep start NN --from ${args.from}`);
    const next = labToWorkOn(await course.labs(), lab, readLogbook(course.root)) ?? lab;
    const lead = next.id === lab.id ? 'Your current lab is' : `Lab ${shortLab(lab.id)} is done. Your next lab is`;
    say(`${lead} ${shortLab(next.id)} (${next.title}).`);
    terminal.out('\n');
    step('Read', lessonPath(next.id));
    step('Run', `npx lockstep watch ${shortLab(next.id)}`);
    terminal.out('\n');
    say('To see all labs and your progress, run `npx lockstep list`.');
    return exit.ok;
  }
  const files = carryOver(lab, args.from === 'own' ? 'handed-in' : 'solution', course.root);
  const isUnchanged = lab.continues?.unchanged === true;
  const replaced = files.filter((it) => it.replacesWork).map(({ name }) => name);
  if (replaced.length > 0) say(resetFiles(course.root, lab, replaced));
  for (const { name, text, steps } of files) {
    const path = `labs/${lab.id}/${name}`;
    saveOrThrow(join(course.root, path), text, path);
    const source = `${args.from === 'own' ? 'labs' : 'solutions'}/${lab.continues?.lab}/${name}`;
    const how = steps?.isInClass ? '' : ', as a comment: move them into your class';
    say(`Copied ${source} to ${path}${steps ? `, and added the new steps at line ${steps.line}${how}` : ''}.`);
  }
  if (files.length > 0) recordStart(course.root, lab, Object.fromEntries(files.map(({ name, text }) => [name, text])));
  const earlier = lab.continues?.lab ?? '';
  const labs = await course.labs();
  if (args.from === 'own' && files.some(({ own }) => hasRequiredTodo(own, earlier, labs)))
    say(
      `Your code from lab ${shortLab(earlier)} still has a todo. To start from the reference solution instead, ` +
        (isUnchanged ? '' : `run \`npx lockstep reset ${shortLab(lab.id)}\` and `) +
        'repeat this command with --from reference.',
    );
  const isExtended = files.length > 0 && !isUnchanged;
  if (isExtended) say('Some types may have been extended. The compiler will show what else needs to change.');
  const logError = writeLogbook(course.root, [{ kind: 'current', lab: lab.id }]);
  say(logError ?? `Lab ${shortLab(lab.id)} is now your current lab. Commands use it by default.`);
  terminal.out('\n');
  step('Read', lessonPath(lab.id));
  if (isExtended) step('Check', 'npx tsc');
  step('Run', `npx lockstep watch ${shortLab(lab.id)}`);
  return exit.ok;
}

/** `source`: a file of the lab with the id `owner`. The todos of a bonus part may stay, in any lab. */
function hasRequiredTodo(source: string, owner: string, labs: readonly Manifest[]): boolean {
  return todoOwnersIn(source).some(({ lab = shortLab(owner), step = '' }) => {
    const parts = labs.find(({ id }) => shortLab(id) === lab)?.parts;
    return !parts?.some(({ id, bonus }) => bonus === true && id === partOfStep(step));
  });
}

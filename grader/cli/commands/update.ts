/**
 * `lockstep update <version>`, in the student copy: installs a new version of the course, or undoes the last update.
 */
import { resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { type Change, carryOut, type Plan, planUndo, planUpdate } from '../../student/update/update.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { plural } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import type { Terminal } from '../terminal.ts';

export interface UpdateArguments {
  readonly source: string | undefined;
  readonly undo: boolean | undefined;
}

export async function update({ source, undo }: UpdateArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  if ((source === undefined) !== Boolean(undo))
    throw new UsageError('Specify the zip archive or folder from your teacher, or use --undo.');
  const course = await context.course();
  const options = { labs: await course.labs(), signal };
  const plan = await (source === undefined
    ? planUndo(course.root, options)
    : planUpdate(course.root, resolve(context.cwd, source), source, options));
  if (plan.steps.length === 0) {
    terminal.out('Your copy is already up to date.\n');
    return exit.ok;
  }
  const report = describePlan(plan, options.labs, terminal);
  const beside = carryOut(course.root, plan, report);
  terminal.out(report);
  for (const path of beside)
    terminal.out(paragraph(terminal, ...describeChange({ path, kind: 'conflict', content: '' })));
  return exit.ok;
}

const ERRORS_SHOWN = 3;

function describePlan(
  { isUndo: undo, changes, breakages }: Plan,
  before: readonly Manifest[],
  terminal: Terminal,
): string {
  let report = '';
  const say = (text: string, lead = '') => {
    report += paragraph(terminal, text, lead);
  };
  say(`${undo ? 'The update was undone' : 'The course was updated'}: ${plural(changes.length, 'file')} changed.`);
  const added = changes.flatMap(({ path, content }) =>
    content === undefined ? [] : (/^labs\/([^/]+)\/lab\.json$/.exec(path)?.[1] ?? []),
  );
  const fresh = added.filter((lab) => !before.some(({ id }) => id === lab));
  for (const lab of fresh) say(`labs/${lab}/README.md`, '  New lab   ');
  const gone = before.filter(({ id }) =>
    changes.some((it) => it.path === `labs/${id}/lab.json` && it.content === undefined),
  );
  for (const { id } of gone) say(`lab ${id}; your work there has not been deleted.`, '  Removed   ');
  for (const change of changes) {
    const isOfOldLab = before
      .filter((lab) => !gone.includes(lab))
      .some(({ id }) => change.path.startsWith(`labs/${id}/`));
    if (change.kind !== 'taken' || isOfOldLab) say(...describeChange(change));
  }
  for (const { lab, errors } of breakages) {
    const program = `Your program for lab ${shortLab(lab)}`;
    if (errors === undefined)
      say(
        `${program} may no longer compile. TypeScript is not installed: run \`npm ci\`, then \`npx tsc\`.`,
        '  Check     ',
      );
    else
      say(
        `${program} no longer compiles: it has ${plural(errors.length, 'new type error')}. \`npx tsc\` lists all errors.`,
        '  Broken    ',
      );
    for (const { file, line, text } of errors?.slice(0, ERRORS_SHOWN) ?? [])
      say(`${file}:${line}: ${text}`, ' '.repeat(12));
  }
  if (changes.some(({ path }) => path === 'package-lock.json')) say('The packages have changed too: run `npm ci` now.');
  const [next] = fresh.map(shortLab).sort();
  if (next !== undefined) say(`When you are ready for lab ${next}: npx lockstep start ${next}`);
  if (!undo) say('To undo this: npx lockstep update --undo');
  return report;
}

function describeChange({ path, kind, content }: Change): [text: string, lead: string] {
  switch (kind) {
    case 'taken':
      return [
        path.replace(/^labs\/(\d\d).*\/tests\/hidden\.js$/, 'the hidden tests of lab $1'),
        content === undefined ? '  Removed   ' : '  Changed   ',
      ];
    case 'merged':
      return [`${path} now has both your changes and the course's.`, '  Merged    '];
    case 'replaced':
      return [`${path} belongs to the course, so your changes to it were overwritten.`, '  Replaced  '];
    case 'conflict':
      return [
        `${path.replace(/\.\w+$/, '')} is unchanged. ` +
          `It could not be merged with the course's version, which was saved as ${path}.`,
        '  Compare   ',
      ];
    case 'unmerged':
      return [
        `${path.replace(/\.\w+$/, '')} is unchanged. ` +
          `Merging it with the course's version would cause type errors, so that version was saved as ${path}.`,
        '  Compare   ',
      ];
    default:
      return kind satisfies never;
  }
}

/** `lockstep list`: lists the labs in order, with their parts, points, hours and deadlines, and the progress so far. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { currentLab, hintsUsedIn, partsDone } from '../../grading/loader/logbook.ts';
import { type Overview, readRecord } from '../../grading/loader/student-copy.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { leftAndRight } from '../../views/reports/layout.ts';
import { isLabDone } from '../../views/reports/milestone.ts';
import { plural, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { labOrCurrent, labToWorkOn, readLogbook } from '../logbook-file.ts';
import { readOverview } from '../overview.ts';
import { paragraph } from '../say.ts';

export async function list(context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const course = await context.course();
  const labs = await course.labs();
  const current = await labOrCurrent(course, undefined);
  const logbook = readLogbook(course.root);
  const assignedParts = readRecord(course.root)?.parts;
  const overview = await readOverview(context);
  const style = styleOf(terminal);
  const { ink, width, ellipsis } = style;
  const star = style.unicode ? '★' : '*';
  const lines: string[] = [];
  if (overview?.title !== undefined) lines.push(ink.bold(paragraph(terminal, overview.title).trimEnd()), '');
  for (const lab of labs) {
    const done = partsDone(logbook, lab.id);
    let standing = '';
    if (isLabDone(lab, done)) standing = '  (done)';
    else if (lab.id === currentLab(logbook)) standing = '  (current)';
    // Only the whole lab has an estimate.
    const scope = assignedParts?.[lab.id] === undefined ? '' : 'whole lab: ';
    const hours = `${scope}about ${plural(lab.hours, 'hour')}`;
    lines.push(ink.bold(leftAndRight(`${shortLab(lab.id)}  ${lab.title}${standing}`, hours, width, ellipsis)));
    for (const part of lab.parts) {
      const isDone = done.includes(part.id);
      const used = hintsUsedIn(logbook, lab.id, part.id);
      const points = `${Object.values(part.points).reduce((a, b) => a + b, 0)} points`;
      const name = `  ${isDone ? style.mark('passed') : ' '} ${part.id} ${part.bonus ? star : ' '} ${part.title}`;
      const line = leftAndRight(name, used === 0 ? points : `${plural(used, 'hint')} used, ${points}`, width, ellipsis);
      lines.push(isDone ? ink.green(line) : line);
    }
    for (const text of deadlinesOf(lab, overview)) lines.push(paragraph(terminal, text, '    ').trimEnd());
    lines.push(ink.dim(`    labs/${lab.id}/README.md`), '');
  }
  if (labs.some((lab) => lab.parts.some((part) => part.bonus)))
    lines.push(`${star} bonus: extra points on top of the lab's total`);
  const next = labToWorkOn(labs, current, logbook);
  if (next !== undefined)
    lines.push(`${logbook === '' ? 'Start' : 'Continue'}: npx lockstep watch ${shortLab(next.id)}`);
  terminal.out(`${lines.join('\n')}\n`);
  return exit.ok;
}

/** Earliest first. A deadline names its parts, unless it is for all of those that are listed. */
function deadlinesOf(lab: Manifest, overview: Overview | undefined): string[] {
  const zone = overview?.timeZone === undefined ? '' : ` (${overview.timeZone} time)`;
  return (overview?.deadlines ?? [])
    .filter((deadline) => deadline.lab === lab.id)
    .toSorted((a, b) => Number(a.due > b.due) - Number(a.due < b.due))
    .map(({ parts, due }) => {
      if (lab.parts.every(({ id }) => parts.includes(id))) return `Due ${due}${zone}`;
      return `${parts.length === 1 ? 'Part' : 'Parts'} ${parts.join(', ')} due ${due}${zone}`;
    });
}
